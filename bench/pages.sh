#!/bin/sh
# Benchmarks the web UI of a cluster that ./shareddb up has started: first page, large tables, results, values, memory.
# Usage: bench/pages.sh [--parts fill,first,large,sessions,memory] [--minutes 60]; --help lists all options.
set -eu
home=$(cd "$(dirname "$0")/.." && pwd)
target=$home/shareddb-server/shareddb-integration-tests/target
# Avoids the "package" phase, which would replace the jars of the running nodes.
mvn -B -q -Pfull -f "$home/pom.xml" -pl :shareddb-integration-tests -am test-compile dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath -Dmdep.includeScope=test
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$target/test-classes:$(cat "$target/test.classpath")" \
    io.shareddb.server.endtoend.PageFigures "$@"
