#!/bin/sh
# Fuzzes one parser with Jazzer.
# Usage: .ci/checks/fuzz.sh codec|lexer|binlog|dump|postgresql_codec|postgresql_lexer|mongodb_codec [SECONDS]
# Jazzer writes a failing input to target/fuzz in the integration test module. After the fix, add that input to the
# target's .hex file in src/test/resources/io/shareddb/server/fuzz, which the unit tests replay.
set -eu
target=${1:?expected: codec, lexer, binlog, dump, postgresql_codec, postgresql_lexer or mongodb_codec}
cd "$(dirname "$0")/../.."
mvn -B -q -Pfuzz -DskipTests -pl :shareddb-integration-tests -am package dependency:build-classpath \
    -Dmdep.outputFile=target/fuzz.classpath -Dmdep.includeScope=test
cd shareddb-server/shareddb-integration-tests
classpath=target/test-classes:$(cat target/fuzz.classpath)
java -cp "$classpath" io.shareddb.server.fuzz.Fuzzer "$target" "target/fuzz/$target"
exec java -Xmx512m -cp "$classpath" com.code_intelligence.jazzer.Jazzer \
    --target_class=io.shareddb.server.fuzz.Fuzzer --target_args="$target" --instrumentation_includes='io.shareddb.**' \
    --custom_hook_includes='io.shareddb.**' --reproducer_path=target/fuzz \
    --disabled_hooks=com.code_intelligence.jazzer.sanitizers.RegexRoadblocks \
    -artifact_prefix=target/fuzz/ -max_len=4096 -timeout=20 -max_total_time="${2:-600}" \
    "target/fuzz/$target"
