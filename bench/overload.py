#!/usr/bin/python3
"""Checks that a cluster with too little CPU time keeps its leader, and still replaces a killed leader quickly.

Starts three nodes. From its first instruction, each operator shares a CPU cgroup with its engine. The script runs
sysbench through all nodes, and prints what the nodes have logged about their leadership. It then kills the leader and
prints how long writes paused. Exits with 1 if the leadership changed before the kill. Needs root and sysbench.
"""
import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import re
import sys
import time

from harness import CHECKOUT, Cluster, Testbed, load_tables, say, sql, sysbench

PERIOD_MICROS = 100_000  # the default of Docker and Kubernetes
EVENT = re.compile("is the leader|no longer the leader|transfers leadership|cannot lead|considers the leader"
                   "|starts an election|extends the leader timeout")


@contextlib.contextmanager
def cpu_cgroup(name, cores):
    """Creates a cgroup that is limited to the given number of cores, and yields its directory."""
    root, quota = pathlib.Path("/sys/fs/cgroup"), round(cores * PERIOD_MICROS)
    if (root / "cgroup.subtree_control").exists():  # version 2
        (root / "cgroup.subtree_control").write_text("+cpu")
        group, limits = root / name, {"cpu.max": f"{quota} {PERIOD_MICROS}"}
    else:
        group, limits = root / "cpu" / name, {"cpu.cfs_period_us": PERIOD_MICROS, "cpu.cfs_quota_us": quota}
    group.mkdir()
    try:
        for file, value in limits.items():
            (group / file).write_text(str(value))
        yield group
    finally:
        group.rmdir()


def run_load(node, threads, seconds):
    """Returns the number of transactions. Starts sysbench again if it loses a connection."""
    transactions, deadline = 0, time.monotonic() + seconds
    while (remaining := round(deadline - time.monotonic())) > 0:
        try:
            transactions += sysbench(node.port, "read_write", threads, min(remaining, 60)).transactions
        except RuntimeError as failure:
            say(f"{node.name}: {str(failure).splitlines()[-1]}")
            time.sleep(1)
    return transactions


def can_write(node):
    try:
        sql(node.port, "UPDATE sbtest.sbtest1 SET k = k + 1 WHERE id = 1")
        return True
    except RuntimeError:
        return False


def epoch(node):
    return int(node.api("/v1/cluster")["epoch"])


def leadership_events(testbed):
    lines = (line for log in testbed.directory.glob("cluster-*.log") for line in log.read_text().splitlines())
    return sorted(filter(EVENT.search, lines))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--duration", type=int, default=1800, help="seconds of load (default: %(default)s)")
    parser.add_argument("--cores", type=float, default=0.5, help="cores per node (default: %(default)s)")
    parser.add_argument("--threads", type=int, default=16, help="connections per node (default: %(default)s)")
    parser.add_argument("--checkout", default=CHECKOUT, help="the checkout to run (default: this one)")
    parser.add_argument("--dir", help="an empty directory that keeps the data and the logs")
    arguments = parser.parse_args()

    with contextlib.ExitStack() as cgroups, Testbed(arguments.dir) as testbed:
        cluster = Cluster(testbed, checkout=arguments.checkout, start=False)
        for node in cluster.nodes:
            group = cgroups.enter_context(cpu_cgroup(f"shareddb-{os.getpid()}-{node.name}", arguments.cores))
            node.start()
            (group / "cgroup.procs").write_text(str(node.pid))
        cluster.wait_until_ready()
        first_epoch = epoch(cluster.leader())
        print(f"epoch before the first write: {first_epoch}", flush=True)

        load_tables(cluster.leader().port)
        with concurrent.futures.ThreadPoolExecutor(len(cluster.nodes)) as pool:
            total = sum(pool.map(lambda node: run_load(node, arguments.threads, arguments.duration), cluster.nodes))
        cluster.catch_up()
        leader = cluster.leader()
        last_epoch, events = epoch(leader), leadership_events(testbed)
        print(*events, f"epoch after {total} transactions in {arguments.duration} s: {last_epoch}", sep="\n")

        survivor = next(node for node in cluster.nodes if node is not leader)
        leader.kill()
        killed = time.monotonic()
        testbed.wait_for("a write", lambda: can_write(survivor), interval=0.02)
        print(f"write pause after killing the leader: {time.monotonic() - killed:.2f} s")

    # A split vote may raise the first epoch, but it deposes no leader.
    return int(last_epoch != first_epoch or any("no longer the leader" in event for event in events))


if __name__ == "__main__":
    sys.exit(main())
