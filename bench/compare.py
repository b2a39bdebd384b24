#!/usr/bin/env python3
"""Compares the throughput of Shared DB with a plain engine and with semi-synchronous replication.

Each round runs sysbench once against every target, in rotating order, and waits for the target's replicas to catch up.
The result is a set of Markdown tables with the medians of the rounds. Read the ratios, not the rates.

targets:
  plain                 one durable engine
  haproxy               the same engine behind HAProxy
  semisync              a durable MariaDB with two semi-synchronous replicas that do not sync, behind HAProxy
  leader, follower      that node of a three-node cluster
  hop                   the leader's node behind HAProxy, which is the upper limit for a follower
  netty-semisync        semisync with a minimal Netty relay (Relay.java) instead of HAProxy
  netty-hop             the leader's node behind that relay, with TLS between the two
  baseline-leader, baseline-follower
                        the same for the checkout that --baseline names

workloads:
  point_select, read_write, write_only, insert
                        sysbench's oltp_* scripts
  connect               a new connection for each point select
  select_local_writes   point selects, while four other connections insert 200 rows a second through the same node
  select_remote_writes  the same, with the inserts through the leader

Needs sysbench, the mariadb client, HAProxy for its targets, and a C compiler for --delay.
"""
import argparse
import itertools
import json
import math
import os
import pathlib
import shutil
import sys
import time

import chart
from harness import Cluster, Engine, NettyRelay, Network, Testbed, cpu_seconds, run, say
from targets import NAMES, start_targets

ATTEMPTS = 3


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    option = parser.add_argument
    option("--rounds", type=int, default=3, help="default: 3")
    option("--seconds", type=int, default=5, help="the duration of one run; default: 5")
    option("--warm-up", type=int, default=20, metavar="SECONDS", help="for each target that runs on a JVM; default: 20")
    option("--threads", type=lambda text: [int(count) for count in text.split()], default="1 16 64",
           help='the numbers of connections; default: "%(default)s"')
    option("--workloads", type=str.split, default="point_select read_write write_only insert",
           help='default: "%(default)s"')
    option("--targets", type=str.split, help="ratios refer to the first target; default: all that can run")
    option("--baseline", metavar="DIRECTORY", help="another checkout of Shared DB")
    option("--engine-binary", metavar="PATH", help="mariadbd or mysqld; default: the packaged MariaDB")
    option("--delay", type=float, metavar="MS", help="also measure with this round-trip time between servers")
    option("--json", type=pathlib.Path, metavar="FILE", help="write every run to this file, for chart.py")
    options = parser.parse_args()
    possible = possible_targets(options)
    options.targets = options.targets or possible
    if not set(options.targets) <= set(possible):
        parser.error(f"--targets: with these options and the installed programs, choose from {' '.join(possible)}")
    return options


def possible_targets(options):
    excluded = set()
    if not options.baseline:
        excluded |= {"baseline-leader", "baseline-follower"}
    if not shutil.which("haproxy"):
        excluded |= {"haproxy", "semisync", "netty-semisync", "hop"}
    if options.engine_binary and "MariaDB" not in run(options.engine_binary, "--version"):
        excluded |= {"semisync", "netty-semisync"}
    return [name for name in NAMES if name not in excluded]


def with_retries(target, action):
    """Repeats an action that failed, for example during an election. Returns its result and the number of failures."""
    for failures in range(ATTEMPTS):
        try:
            return action(), failures
        except RuntimeError as error:
            if failures + 1 == ATTEMPTS:
                raise
            say(f"{target.name} failed, and runs again: {error}")
            target.system.catch_up()


def create_tables(targets, workloads):
    """Creates the tables once for each system, although several targets can share a system."""
    for target in {target.system: target for target in targets}.values():
        with_retries(target, lambda: target.create_tables(workloads))


def warm_up(target, options):
    """Lets the JVMs compile the code for every cell. The other targets only need to start their threads."""
    cells = list(itertools.product(options.workloads, options.threads))
    seconds = math.ceil(options.warm_up / len(cells))
    if not isinstance(target.proxy or target.system, Cluster | NettyRelay):
        cells, seconds = cells[-1:], min(seconds, 1)
    for workload, threads in cells if seconds else ():  # sysbench would take 0 seconds as unlimited
        with_retries(target, lambda: target.run(workload, threads, seconds))
    target.system.catch_up()


def measure(target, workload, threads, seconds):
    pids = target.processes()
    cpu_before = {name: cpu_seconds(pid) for name, pid in pids.items()}
    throughput = target.run(workload, threads, seconds)
    ended = time.monotonic()
    target.system.catch_up()
    return throughput._asdict() | {
        "catch_up_seconds": round(time.monotonic() - ended, 3),
        "cpu_seconds": {name: round(cpu_seconds(pid) - cpu_before[name], 4) for name, pid in pids.items()}}


def measure_all(targets, network, options):
    """Yields the result of each run."""
    variants = [(target, 0) for target in targets]
    if network:
        variants += [(target, options.delay) for target in targets if not isinstance(target.system, Engine)]
    for workload, threads in itertools.product(options.workloads, options.threads):
        if workload == "insert":  # discards earlier rows, of which a faster or longer warmed system has more
            create_tables(targets, [workload])
        for number in range(options.rounds):
            for target, delay in variants:
                if network:
                    network.set_round_trip(delay)
                figures, failures = with_retries(target, lambda: measure(target, workload, threads, options.seconds))
                say(f"{workload}, {threads} connections, round {number + 1}, {chart.label(target.name, delay)}:"
                    f" {figures['rate']:.0f}/s, caught up after {figures['catch_up_seconds']:.2f} s")
                yield {"workload": workload, "threads": threads, "round": number + 1, "target": target.name,
                       "delay_ms": delay, "failures": failures} | figures
            variants.append(variants.pop(0))


def main():
    options = parse_options()
    results = {"arguments": sys.argv[1:], "cores": len(os.sched_getaffinity(0)), "targets": options.targets, "runs": []}
    with Testbed() as testbed:
        network = Network(testbed) if options.delay else None
        targets = start_targets(testbed, options.targets, options.engine_binary, options.baseline, network)
        say("loading the tables")
        create_tables(targets, options.workloads)
        for target in targets:
            say(f"warming up {target.name}")
            warm_up(target, options)
        for result in measure_all(targets, network, options):
            results["runs"].append(result)
            if options.json:  # after each run, so that an interruption loses nothing
                options.json.write_text(json.dumps(results) + "\n")
    print(chart.tables(chart.Results(results)))


if __name__ == "__main__":
    main()
