#!/bin/sh
# Injects faults into a cluster of real processes, and verifies the results reported to clients.
# Usage: .ci/checks/chaos.sh [--engine FAMILY] [--engine-binary PATH] [--seed N] [--duration 30m] [--faults a,b,…]
# --help lists all options.
set -eu
cd "$(dirname "$0")/../.."
mvn -B -q -DskipTests -pl :shareddb-integration-tests -am package dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath -Dmdep.includeScope=test
family=$(echo " $*" | sed -n 's/.* --engine[ =]\([a-z]*\).*/\1/p')
./shareddb prepare --engine "${family:-mysql}" || true # records the class cache, with which operators restart faster
cd shareddb-server/shareddb-integration-tests
exec java -Xmx512m -XX:+UseSerialGC -Dshareddb.launcher=../shareddb-launcher/target/shareddb-server.jar \
    -cp "target/test-classes:$(cat target/test.classpath)" io.shareddb.server.chaos.Chaos "$@"
