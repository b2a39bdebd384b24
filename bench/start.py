#!/usr/bin/env python3
"""Measures the first start of a cluster of three nodes, and the restart of a node after kill -9.

    bench/start.py [--baseline DIR] [--rounds 1] [--engine-binary PATH]

The first start ends when each node has accepted a write. A restart ends when the node returns a row that was written
while it was down. The CPU time is that of one operator and its child processes. The nodes have a class archive, an
unpacked engine and a generated cluster secret, as after `shareddb up`. DIR is another built checkout to compare with.
"""
import argparse
import pathlib
import secrets
import statistics
import time

from harness import CHECKOUT, Cluster, Testbed, cpu_seconds, is_listening, sql


def node_cpu_seconds(node):
    exited_children = pathlib.Path(f"/proc/{node.pid}/stat").read_text().rsplit(")")[-1].split()[13:15]
    return cpu_seconds(node.pid) + cpu_seconds(node.engine_pid) + sum(map(int, exited_children)) / 100


def await_result(testbed, node, statements, expected):
    def succeeds():
        try:
            return is_listening(node.port) and sql(node.port, statements) == expected
        except RuntimeError:
            return False

    testbed.wait_for(f"{node.name} to serve", succeeds, interval=0.02)


def measure(checkout, engine_binary):
    """Returns the wall time and the CPU time of each case."""
    with Testbed() as testbed:
        cluster = Cluster(testbed, checkout=checkout, engine_binary=engine_binary, start=False,
                          environment={"CLUSTER_SECRET": "key:" + secrets.token_hex(32)})
        began = time.monotonic()
        for node in cluster.nodes:
            node.start()
        for node in cluster.nodes:
            await_result(testbed, node, "CREATE DATABASE IF NOT EXISTS bench", [])
        results = {"first start": (time.monotonic() - began, statistics.mean(map(node_cpu_seconds, cluster.nodes)))}

        await_result(testbed, cluster.nodes[0], "CREATE TABLE IF NOT EXISTS bench.t (role CHAR(8) PRIMARY KEY)", [])
        for role in ("follower", "leader"):
            cluster.wait_until_ready()
            node = cluster.leader() if role == "leader" else cluster.followers()[0]
            node.kill()
            survivor = next(other for other in cluster.nodes if other is not node)
            await_result(testbed, survivor, f"REPLACE INTO bench.t VALUES ('{role}')", [])
            began = time.monotonic()
            node.start()
            await_result(testbed, node, f"SELECT role FROM bench.t WHERE role = '{role}'", [[role]])
            results[f"killed {role}"] = (time.monotonic() - began, node_cpu_seconds(node))
        for node in cluster.nodes:
            node.kill()  # faster than a graceful stop
        return results


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--baseline", type=pathlib.Path)
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--engine-binary")
    options = parser.parse_args()
    checkouts = [CHECKOUT] + ([options.baseline] if options.baseline else [])
    rounds = [[measure(checkout, options.engine_binary) for checkout in checkouts] for _ in range(options.rounds)]
    print(f"{'median':24}{'now':>10}" + (f"{'baseline':>10}{'ratio':>8}" if options.baseline else ""))
    for case in rounds[0][0]:
        for index, kind in enumerate(("wall", "CPU")):
            medians = [statistics.median(results[case][index] for results in column) for column in zip(*rounds)]
            print(f"{case + ', ' + kind:24}" + "".join(f"{seconds:8.2f} s" for seconds in medians)
                  + (f"{medians[0] / medians[1]:8.2f}" if options.baseline else ""))


if __name__ == "__main__":
    main()
