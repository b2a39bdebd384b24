#!/bin/sh
# Breaks a cluster of real processes for as long as one likes and checks what its clients were told.
# Usage: bench/chaos.sh [--seed N] [--duration 30m] [--faults a,b,…] [--without a,b,…] [--engine-binary PATH]; --help tells the rest.
set -eu
cd "$(dirname "$0")/.."
mvn -B -q -DskipTests -pl :shareddb-integration-tests -am package dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath -Dmdep.includeScope=test
./shareddb prepare # records the class archive, with which operators restart faster
cd shareddb-server/shareddb-integration-tests
exec java -Xmx512m -XX:+UseSerialGC -Dshareddb.launcher=../shareddb-launcher/target/shareddb-server.jar \
    -cp "target/test-classes:$(cat target/test.classpath)" io.shareddb.server.chaos.Chaos "$@"
