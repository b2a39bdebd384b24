#!/bin/sh
# Benchmarks the replicated log alone: three processes on loopback, entries of 1 KB, and fdatasync on every node.
# The same run measures a minimal quorum write as the baseline. For entries of 64 KB or more, which large transactions
# produce, it prints MB/s instead.
# Usage: bench/log.sh [seconds per measurement, 10] [entry bytes, 1024] [tls or plain, tls]
set -eu
cd "$(dirname "$0")/.."
seconds=${1:-10}
bytes=${2:-1024}
mode=${3:-tls}
first_port=${LOG_BENCH_PORT:-21150}
work=${LOG_BENCH_DIR:-shareddb-replication/shareddb-log/target/bench-log}

mvn -B -q -pl :shareddb-log -am test-compile dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath -Dmdep.includeScope=test
classpath="shareddb-replication/shareddb-log/target/test-classes:shareddb-replication/shareddb-log/target/classes:$(cat shareddb-replication/shareddb-log/target/test.classpath)"

rm -rf "$work" 2>/dev/null || true
mkdir -p "$work"
followers=""
trap 'for pid in $followers; do kill "$pid" 2>/dev/null || true; done' EXIT INT TERM
run() {
    exec java -Xms256m -Xmx256m -XX:+UseSerialGC -Dshareddb.tests.level=${LOG_BENCH_LEVEL:-WARN} -cp "$classpath" \
        io.shareddb.log.bench.LogBenchmark "$1" "$work/n$1" "$first_port" "$seconds" "$bytes" "$mode"
}
for node in 2 3; do
    (run "$node") >"$work/n$node.out" 2>&1 &
    followers="$followers $!"
done
uptime
(run 1)
rm -rf "$work" 2>/dev/null || true
