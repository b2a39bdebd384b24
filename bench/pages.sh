#!/bin/sh
# Measures the pages of a cluster that ./shareddb up has started: first page, large tables, results and values, memory.
# Usage: bench/pages.sh [--parts fill,first,large,sessions,memory] [--minutes 60]; --help tells the rest.
set -eu
home=$(cd "$(dirname "$0")/.." && pwd)
target=$home/shareddb-server/shareddb-integration-tests/target
# Not "package": the nodes run from these jars.
mvn -B -q -Pfull -f "$home/pom.xml" -pl :shareddb-integration-tests -am test-compile dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath -Dmdep.includeScope=test
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$target/test-classes:$(cat "$target/test.classpath")" \
    io.shareddb.server.endtoend.PageFigures "$@"
