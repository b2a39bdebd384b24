#!/usr/bin/env python3
"""Measures the CPU time and the wake-ups of an idle cluster.

    bench/idle.py [--settle 120] [--seconds 30] [--checkout DIR] [--engine-binary PATH]

Starts three nodes, leaves them alone for a while, and then prints the share of one core that each process uses. It
also lists the busiest threads of each operator. The JIT compilers work for many minutes after the start, so each
operator's figure is also given without them.
"""
import argparse
import collections
import time

from harness import CHECKOUT, Cluster, Testbed, cpu_seconds, say, thread_usage

COMPILER_THREADS = ("C1 Compiler", "C2 Compiler", "Sweeper")
LISTED_THREADS = 14


def usage_by_name(before, after):
    """Returns the CPU seconds and the context switches between two samples, each by thread name."""
    cpu, switches = collections.Counter(), collections.Counter()
    for thread_id, thread in after.items():
        earlier = before.get(thread_id)
        cpu[thread.name] += thread.cpu_seconds - (earlier.cpu_seconds if earlier else 0)
        switches[thread.name] += thread.switches - (earlier.switches if earlier else 0)
    return cpu, switches


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--settle", type=int, default=120, help="seconds between the start and the measurement")
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--checkout", default=CHECKOUT)
    parser.add_argument("--engine-binary")
    options = parser.parse_args()
    with Testbed() as testbed:
        processes = Cluster(testbed, checkout=options.checkout, engine_binary=options.engine_binary).processes()
        say(f"The cluster is ready. Measuring in {options.settle} s.")
        time.sleep(options.settle)
        before = {pid: (cpu_seconds(pid), thread_usage(pid)) for pid in processes.values()}
        time.sleep(options.seconds)
        after = {pid: (cpu_seconds(pid), thread_usage(pid)) for pid in processes.values()}

    def line(name, cpu, switches):
        return f"{name:<22}{100 * cpu / options.seconds:6.2f} %{switches / options.seconds:7.1f} wake-ups/s"

    for name, pid in processes.items():
        total = after[pid][0] - before[pid][0]
        cpu, switches = usage_by_name(before[pid][1], after[pid][1])
        print(line(name, total, sum(switches.values())))
        if name.endswith("operator"):
            compilers = [thread for thread in cpu if thread.startswith(COMPILER_THREADS)]
            print(line("  without compilers", total - sum(cpu[thread] for thread in compilers),
                       sum(count for thread, count in switches.items() if thread not in compilers)))
            for thread, seconds in cpu.most_common(LISTED_THREADS):
                print(line(f"    {thread}", seconds, switches[thread]))


if __name__ == "__main__":
    main()
