#!/usr/bin/env python3
"""Shows what a transaction costs in each process and thread, and how long each stage of its commit takes.

After a warm-up, runs one sysbench workload and waits for the replicas to catch up. Prints the CPU time and context
switches per transaction, with threads grouped by name. For a cluster, it also prints the leader's commit stages.
See `compare.sh --help` for the targets and workloads.
"""
import argparse
import collections
import re
import urllib.request

from harness import AUTHORIZATION, HOST, Cluster, Testbed, cpu_seconds, say, thread_usage
from targets import NAMES, start_targets

MIN_MICROS = 0.5  # A group of threads that uses less CPU time per transaction gets no row of its own.


def stage_totals(node):
    """Returns the count and the sum of seconds for each stage. Unlike percentiles, totals can be subtracted."""
    request = urllib.request.Request(f"http://{HOST}:{node.admin_port}/metrics", headers=AUTHORIZATION)
    with urllib.request.urlopen(request) as response:
        samples = re.findall(r'commit_stage_seconds_(count|sum)\{.*?stage="(\w+)".*?} (\S+)', response.read().decode())
    return {(stage, total): float(value) for total, stage, value in samples}


def usage(pids):
    return {process: (cpu_seconds(pid), thread_usage(pid)) for process, pid in pids.items()}


def thread_groups(before, after):
    """Returns the CPU seconds and the switches between two readings, by thread name without numbers."""
    seconds, switches = collections.Counter(), collections.Counter()
    for thread_id, thread in after.items():
        earlier = before.get(thread_id)
        name = re.sub(r"(?<=[-#_ ])\d+", "N", thread.name)
        seconds[name] += thread.cpu_seconds - (earlier.cpu_seconds if earlier else 0)
        switches[name] += thread.switches - (earlier.switches if earlier else 0)
    return seconds, switches


def print_usage(before, after, transactions):
    def row(process, threads, seconds, switches):
        micros = seconds / transactions * 1e6
        print(f"| {process:<19} | {threads:<17} | {micros:7.1f} | {switches / transactions:8.2f} |")

    print(f"| {'Process':<19} | {'Threads':<17} | CPU, µs | Switches |\n|---|---|--:|--:|")
    total_seconds = total_switches = 0
    for process, (cpu_after, threads_after) in after.items():
        cpu_before, threads_before = before[process]
        seconds, switches = thread_groups(threads_before, threads_after)
        row(process, "all", cpu_after - cpu_before, switches.total())
        seconds["exited threads"] = cpu_after - cpu_before - seconds.total()  # their switches are unknown
        groups = [name for name, spent in seconds.most_common() if spent / transactions * 1e6 >= MIN_MICROS]
        for name in groups if len(groups) > 1 else ():
            row("", name, seconds[name], switches[name])
        total_seconds += cpu_after - cpu_before
        total_switches += switches.total()
    row("total", "", total_seconds, total_switches)


def print_stages(before, after, percentiles, transactions):
    print("\n| Stage on the leader | Per transaction | Mean, µs | Median since the start | 99th percentile |")
    print("|---|--:|--:|--:|--:|")
    for stage, lifetime in percentiles.items():
        count, seconds = (after[stage, total] - before[stage, total] for total in ("count", "sum"))
        if count:
            print(f"| {stage:<19} | {count / transactions:15.2f} | {seconds / count * 1e6:8.0f}"
                  f" | {lifetime['p50']:22} | {lifetime['p99']:15} |")


def profile(target, workload, threads, seconds):
    leader = target.system.leader() if isinstance(target.system, Cluster) else None
    pids = target.processes()
    stages_before = leader and stage_totals(leader)
    before = usage(pids)
    result = target.run(workload, threads, seconds)
    target.system.catch_up()
    after = usage(pids)
    print(f"{target.name}, {workload}, {threads} connections: {result.rate:,.0f} transactions/s,"
          f" mean {result.mean_ms:.2f} ms, median {result.median_ms:.2f} ms. Per transaction:\n")
    print_usage(before, after, result.transactions)
    if leader:
        print_stages(stages_before, stage_totals(leader), leader.api("/v1/timings"), result.transactions)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    option = parser.add_argument
    option("--target", choices=[name for name in NAMES if not name.startswith("baseline-")], default="leader")
    option("--workload", default="insert", help="default: insert")
    option("--threads", type=int, default=1, help="the number of connections; default: 1")
    option("--seconds", type=int, default=10, help="default: 10")
    option("--warm-up", type=int, metavar="SECONDS", help="default: 60 for a cluster, otherwise 2")
    option("--engine-binary", metavar="PATH", help="mariadbd or mysqld; default: the packaged MariaDB")
    options = parser.parse_args()
    with Testbed() as testbed:
        [target] = start_targets(testbed, [options.target], options.engine_binary)
        target.create_tables([options.workload])
        if options.warm_up != 0:
            say("warming up")
            default_seconds = 60 if isinstance(target.system, Cluster) else 2
            target.run(options.workload, options.threads, options.warm_up or default_seconds)
        target.system.catch_up()
        profile(target, options.workload, options.threads, options.seconds)


if __name__ == "__main__":
    main()
