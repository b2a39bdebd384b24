#!/usr/bin/python3
"""Measures what hiding a failover costs the clients of a follower, as ratios of sysbench's throughput.

The clusters run in interleaved rounds. "default" resolves interrupted commits, and "replay" has TRANSACTION_REPLAY.
The workload write_only shows the cost of a traced commit and of the journal. The workload insert shows the cost of the
transaction around an autocommit write.
"""
import argparse
import re
import statistics
import time

from harness import BENCH, CHECKOUT, HOST, PASSWORD, TABLE_ROWS, USER, Cluster, Testbed, run, sql

CASES = [("write_only", 1), ("write_only", 16), ("insert", 1), ("insert", 16)]
INSERT = "INSERT INTO sbtest1 (k, c, pad) VALUES (1, 'c', 'pad')"
# These scripts model a design that was rejected. They omit its cost of waiting for the answer before logging it.
CARRYING_INSERT = {"mysql": f"BEGIN; {INSERT}; SAVEPOINT answer_{'0' * 50}; COMMIT",
                   "postgresql": f"{INSERT}; SELECT pg_logical_emit_message(true, 'answer', '{'0' * 50}')"}


def sysbench(family, port, workload, *arguments):
    driver, database = ("mysql", "sbtest") if family == "mysql" else ("pgsql", "postgres")
    script = workload if "/" in workload else f"oltp_{workload}"
    return run("sysbench", script, "--tables=4", f"--table-size={TABLE_ROWS}", "--rand-type=uniform",
               f"--db-driver={driver}", f"--{driver}-host={HOST}", f"--{driver}-port={port}", f"--{driver}-user={USER}",
               f"--{driver}-password={PASSWORD}", f"--{driver}-db={database}", "--db-ps-mode=disable", *arguments)


def throughput(family, cluster, workload, threads, seconds):
    output = sysbench(family, cluster.follower().port, workload, f"--threads={threads}", f"--time={seconds}", "run")
    cluster.catch_up()
    return float(re.search(r"transactions: +\d+ +\((\S+) per sec", output)[1])


def script_seconds(family, cluster, script, clients=16, runs=400):
    """Returns the time in which each client sends the script `runs` times, each time in one round trip."""
    port, began = cluster.follower().port, time.monotonic()
    if family == "mysql":
        run("mariadb-slap", "--no-defaults", "--skip-ssl", f"--host={HOST}", f"--port={port}", f"--user={USER}",
            f"--password={PASSWORD}", "--create-schema=sbtest", "--delimiter=#", f"--query={script}",
            f"--concurrency={clients}", f"--number-of-queries={clients * runs}")
    else:
        run("pgbench", "--no-vacuum", "--file=-", f"--client={clients}", f"--transactions={runs}",
            f"postgresql://{USER}:{PASSWORD}@{HOST}:{port}/postgres", input=script.replace(";", "\\;"))
    seconds = time.monotonic() - began
    cluster.catch_up()
    return seconds


def compare_in_one_cluster(family, cluster, rounds, seconds):
    """Compares variants of a workload in the same processes, which is less noisy than comparing clusters."""
    def report(name, ratio):
        ratios = sorted(ratio() for _ in range(rounds + 1))
        print(f"{name}: {statistics.median(ratios):.2f} ({ratios[0]:.2f} to {ratios[-1]:.2f})", flush=True)

    report("insert with its answer in the log / plain insert, 16", lambda: (
        script_seconds(family, cluster, INSERT) / script_seconds(family, cluster, CARRYING_INSERT[family])))
    if family == "mysql":
        report("traced / untraced commit, 16", lambda: (
            throughput(family, cluster, "write_only", 16, seconds)
            / throughput(family, cluster, str(BENCH / "untraced_commit.lua"), 16, seconds)))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("family", choices=("mysql", "postgresql"))
    parser.add_argument("--baseline", help="a checkout that does not resolve commits, for the cost of the default")
    parser.add_argument("--one-cluster", action="store_true", help="compare variants of the workload instead")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=2)
    parser.add_argument("--warm-up", type=int, default=20, help="seconds for each cluster (default: 20)")
    options = parser.parse_args()
    family = options.family
    variants = {"baseline": (options.baseline, {})} if options.baseline else {}
    variants["default"] = CHECKOUT, {}
    if not options.one_cluster:
        variants["replay"] = CHECKOUT, {"TRANSACTION_REPLAY": "true"}
    with Testbed() as testbed:
        testbed.directory.chmod(0o711)  # PostgreSQL runs as another user if the benchmark runs as root.
        clusters = {}
        for name, (checkout, settings) in variants.items():
            cluster = clusters[name] = Cluster(
                testbed, name, checkout, environment={"ENGINE_FAMILY": family, "DB_USER": USER} | settings)
            if family == "mysql":
                sql(cluster.leader().port, "CREATE DATABASE sbtest")
            sysbench(family, cluster.leader().port, "write_only", "prepare")
            throughput(family, cluster, "write_only", 16, options.warm_up)
        if options.one_cluster:
            compare_in_one_cluster(family, clusters["default"], options.rounds, options.seconds)
            return
        pairs = list(zip(clusters, list(clusters)[1:]))
        print("| Workload, connections |", *(f"{later} / {earlier} |" for earlier, later in pairs))
        print("|---|" + "--:|" * len(pairs))
        for workload, threads in CASES:
            rounds = [{name: throughput(family, cluster, workload, threads, options.seconds)
                       for name, cluster in clusters.items()} for _ in range(options.rounds)]
            print(f"| {workload}, {threads} |", *(
                f"{statistics.median(rates[later] / rates[earlier] for rates in rounds):.2f} |"
                for earlier, later in pairs), flush=True)


if __name__ == "__main__":
    main()
