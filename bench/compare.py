#!/usr/bin/python3
"""Compares Shared DB with its peers: throughput, p99 latency, CPU time, and the pause and the errors of a failover.

Each round runs a workload once against every target, in rotating order. README.md describes the systems and the
packages that they need. The results are Markdown tables on standard output.
"""
import argparse
import collections
import contextlib
import importlib
import itertools
import os
import pathlib
import sys
import threading
import time

import report
from harness import BENCH, Testbed, cpu_seconds, current_commit, pause_trees, say

FAMILIES = ("mysql", "postgresql", "mongodb")
WRITERS = 4  # for each target, during a fault
WRITE_INTERVAL_SECONDS = 0.02
RETRY_SECONDS = 0.1
WARM_UP_RUN_SECONDS = 3


def warm_up(family, targets, cases, seconds):
    """Runs each case on each target. A target on a JVM repeats them for `seconds`, so that its code is compiled."""
    for target in targets:
        runs = max(len(cases), seconds // WARM_UP_RUN_SECONDS if target.runs_on_jvm else 0)
        for case in itertools.islice(itertools.cycle(cases), runs):
            family.run(target.port(), *case, WARM_UP_RUN_SECONDS)
        target.system.catch_up()


def load_data(family, targets):
    for target in {target.system: target for target in reversed(targets)}.values():
        family.load(target.system)
        target.system.catch_up()


def measure_run(family, target, case, seconds):
    port, pids = target.port(), target.system.pids()
    before = cpu_seconds(*pids)
    sample = family.run(port, *case, seconds)
    target.system.catch_up()  # Otherwise the next target would pay for this one's replicas.
    used = cpu_seconds(*pids) - before
    if target.port() != port:
        raise RuntimeError(f"{target.name}: the leader changed during a measurement")
    return sample._replace(cpu_ms=used * 1000 / sample.transactions)


def measure_throughput(family, targets, cases, options):
    """Returns one sample for each round, by case and target."""
    say("loading the data and warming up")
    load_data(family, targets)
    warm_up(family, targets, cases, options.warm_up)
    load_data(family, targets)  # All systems start the rounds with the same data.
    samples = collections.defaultdict(list)
    for number, case in itertools.product(range(options.rounds), cases):
        first = number % len(targets)
        for target in targets[first:] + targets[:first]:
            sample = measure_run(family, target, case, options.seconds)
            samples[case, target.name].append(sample)
            say(f"round {number + 1}, {case[0]}, {case[1]} connections, {target.name}: {sample.rate:.0f}/s")
    return samples


class Writer(threading.Thread):
    """A client that inserts numbered rows while it is open as a context, and reconnects after an error."""

    def __init__(self, family, target, keys):
        super().__init__(daemon=True)
        self.acknowledged = {}  # the time of each acknowledgement, by key
        self.errors = 0
        self._family, self._keys, self._closed = family, keys, threading.Event()
        self._connections = family.connections(target.system, target.failover_ports())

    def run(self):
        while not self._closed.is_set():
            try:
                with next(self._connections) as insert:
                    while not self._closed.wait(WRITE_INTERVAL_SECONDS):
                        key = next(self._keys)
                        insert(key)
                        self.acknowledged[key] = time.monotonic()
            except self._family.ERRORS:
                self.errors += 1
                self._closed.wait(RETRY_SECONDS)

    def longest_pause(self):
        return max(later - earlier for earlier, later in itertools.pairwise(self.acknowledged.values()))

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *failure):
        self._closed.set()
        self.join(60)


def measure_fault(testbed, family, targets, fault):
    """Changes the leader of the targets' system. Returns an outcome for each target, and fails if a write is lost."""
    def await_progress():
        goals = [len(writer.acknowledged) + 50 for writer in everyone]
        testbed.wait_for("writes", lambda: all(len(w.acknowledged) >= goal for w, goal in zip(everyone, goals)))

    system, keys = targets[0].system, itertools.count()
    family.prepare_fault(system)
    leader = system.leader()
    with contextlib.ExitStack() as running:
        writers = {target.name: [running.enter_context(Writer(family, target, keys)) for _ in range(WRITERS)]
                   for target in targets}
        everyone = [writer for group in writers.values() for writer in group]
        await_progress()
        if fault == report.KILL:
            leader.kill()
        elif fault == report.SWITCHOVER:
            leader.api("/v1/cluster/switchover", {})
            testbed.wait_for("the switchover", lambda: system.leader() is not leader, interval=1)
        else:
            running.callback(leader.kill)
            pause_trees(leader.pid, leader.engine_pid)
        await_progress()
    if fault == report.SWITCHOVER:
        system.wait_until_ready()
    else:
        system.recover(leader)
    if lost := {key for writer in everyone for key in writer.acknowledged} - set(family.stored_keys(system)):
        raise RuntimeError(f"{targets[0].name} has lost {len(lost)} acknowledged writes")
    return {name: report.Outcome(max(writer.longest_pause() for writer in group),
                                 sum(writer.errors for writer in group)) for name, group in writers.items()}


def measure_failover(testbed, family, targets, options):
    """Returns one outcome for each repetition, by fault and target."""
    outcomes = collections.defaultdict(list)
    for _, group in itertools.groupby((t for t in targets if t.failover_ports), lambda target: target.system):
        sharing = list(group)
        faults = (*report.FAULTS, report.SWITCHOVER) if sharing[0].runs_on_jvm else report.FAULTS
        for _, fault in itertools.product(range(options.faults), faults):
            for name, outcome in measure_fault(testbed, family, sharing, fault).items():
                outcomes[fault, name].append(outcome)
                say(f"{fault}, {name}: {outcome.pause:.2f} s, {outcome.errors} errors")
    return outcomes


def family_class(name):
    return importlib.import_module(f"{name}_systems").Family


def matches(case, name):
    return name in (case[0], f"{case[0]}:{case[1]}")


def compare(name, commit, options):
    with Testbed() as testbed:
        say(f"starting the systems of the family {name}")
        family = family_class(name)(testbed, options.engine_binary)
        targets = family.targets(options.baseline)
        if unknown := [text for text in options.without if not any(text in target.name for target in targets)]:
            sys.exit(f"--without: the family {name} has no target {', '.join(unknown)}")
        targets = [target for target in targets if not any(text in target.name for text in options.without)]
        cases = [case for case in family.CASES if any(matches(case, w) for w in options.workloads or [case[0]])]
        samples = measure_throughput(family, targets, cases, options) if options.rounds else {}
        outcomes = measure_failover(testbed, family, targets, options)
    results, sections = report.Results([target.name for target in targets], samples, outcomes), {}
    caption = f"Commit `{commit}`, {family.version()}, {len(os.sched_getaffinity(0))} cores. Medians and ranges of"
    if samples:
        sections[f"{name} load"] = (f"{results.load_table()}\n{caption} {options.rounds} rounds of {options.seconds} s,"
                                    f" after {options.warm_up} s of warm-up.\n")
    if outcomes:
        sections[f"{name} failover"] = f"{results.failover_table()}\n{caption} {options.faults} faults.\n"
    print(*sections.values(), sep="\n", flush=True)
    if options.publish:
        (BENCH / f"{name}.svg").write_text(results.svg())
        report.publish(sections)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)

    def number(name, default, text):
        parser.add_argument(name, type=int, default=default, metavar="N", help=f"{text} (default: {default})")

    parser.add_argument("families", nargs="*", metavar="FAMILY", help=f"{', '.join(FAMILIES)} (default: all)")
    number("--warm-up", 120, "the seconds of load on each target of Shared DB before the first round")
    number("--rounds", 5, "the runs for each target and case; 0 omits the throughput")
    number("--seconds", 10, "the duration of one run")
    number("--faults", 3, "the faults of each kind for each system; 0 omits the failovers")
    parser.add_argument("--workloads", nargs="+", default=[], metavar="NAME[:CONNECTIONS]",
                        help="for example insert or insert:16 (default: all)")
    parser.add_argument("--without", nargs="+", default=[], metavar="TEXT",
                        help="omit the targets whose name contains a text, for example Galera or leader")
    parser.add_argument("--engine-binary", type=pathlib.Path, metavar="PATH",
                        help="the mariadbd, postgres or mongod of one family (default: the installed one)")
    parser.add_argument("--baseline", type=pathlib.Path, metavar="DIRECTORY",
                        help="another checkout of Shared DB, which replaces the peers")
    parser.add_argument("--publish", action="store_true", help="replace the charts and the tables of README.md")
    options = parser.parse_args()
    if not set(options.families) <= set(FAMILIES):
        parser.error(f"FAMILY: choose from {', '.join(FAMILIES)}")
    if options.engine_binary and len(options.families) != 1:
        parser.error("--engine-binary needs exactly one family")
    for name in (options.families or FAMILIES) if options.workloads else ():
        known = family_class(name).CASES
        if not all(any(matches(case, workload) for case in known) for workload in options.workloads):
            parser.error(f"--workloads: the family {name} has only " + ", ".join(f"{w}:{n}" for w, n in known))
    if options.baseline and not (options.baseline / "shareddb").is_file():
        parser.error(f"--baseline: {options.baseline} is not a checkout of Shared DB")
    if not options.rounds and not options.faults:
        parser.error("--rounds and --faults cannot both be 0")
    if options.publish and (options.baseline or options.rounds < 3 or options.seconds < 10):
        parser.error("--publish needs the peers, and at least 3 rounds of 10 seconds")
    return options


def main():
    options, commit = parse_options(), current_commit()
    for name in options.families or FAMILIES:
        compare(name, commit, options)


if __name__ == "__main__":
    main()
