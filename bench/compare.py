#!/usr/bin/python3
"""Compares Shared DB with its peers: throughput, p99 latency, CPU time, and the pause and the errors of a failover.

Each round runs a workload once on each disk against every target, in rotating order. README.md describes the systems
and the packages that they need. The results are Markdown tables on standard output.
"""
import argparse
import collections
import contextlib
import functools
import importlib
import itertools
import pathlib
import sys
import threading
import time
import typing

import cpu_split
import disk
import report
import results
from harness import Testbed, cpu_seconds, current_commit, pause_trees, reach_steady_state, rotated, say

FAMILIES = ("mysql", "postgresql", "mongodb")
WRITERS = 4  # for each target, during a fault
WRITE_INTERVAL_SECONDS = 0.02
RETRY_SECONDS = 0.1
WARM_UP_RUN_SECONDS = 2
FAULTS = (report.KILL, report.SILENT_LOSS)


class Outcome(typing.NamedTuple):
    pause_s: float  # the longest time between two acknowledged writes of one client
    errors: int  # of all clients together


def warm_up(family, targets, cases):
    """Runs each case on each target. A cluster of Shared DB repeats them until its code is compiled."""
    def load(group):
        for target, case in itertools.product(group, cases):
            family.run(target.port(), *case, WARM_UP_RUN_SECONDS)

    for system, group in itertools.groupby(targets, lambda target: target.system):
        sharing = list(group)
        if sharing[0].runs_on_jvm:
            reach_steady_state(system, functools.partial(load, sharing))
        else:
            load(sharing)
            system.catch_up()


def load_data(family, targets):
    for target in {target.system: target for target in reversed(targets)}.values():
        family.load(target.system)
        target.system.catch_up()


def measure_run(family, target, case, seconds):
    port, pids = target.port(), target.system.pids()
    splits = report.has_cpu_split(case_name(case), target.name)
    meter = cpu_split.Meter(target.system) if splits else None
    before = cpu_seconds(*pids)
    sample = family.run(port, *case, seconds)
    target.system.catch_up()  # Otherwise the next target would pay for this one's replicas.
    used = cpu_seconds(*pids) - before
    parts_us = meter.microseconds(sample.transactions) if meter else None
    if target.port() != port:
        raise RuntimeError(f"{target.name}: the leader changed during a measurement")
    return sample._replace(cpu_ms=used * 1000 / sample.transactions, parts_us=parts_us)


def measure_throughput(family, storage, targets, cases, options):
    """Returns one sample for each round, by disk, case and target."""
    say("loading the data and warming up")
    load_data(family, targets)
    warm_up(family, targets, cases)
    load_data(family, targets)  # All systems start the rounds with the same data.
    samples = collections.defaultdict(list)
    for number, case, condition in itertools.product(range(options.rounds), cases, options.disks):
        storage.select(condition)
        for target in rotated(targets, number):
            storage.verify(target.system)
            sample = measure_run(family, target, case, options.seconds)
            samples[condition, case_name(case), target.name].append(sample)
            say(f"round {number + 1}, {case_name(case)}, {condition} disk, {target.name}: {sample.rate:.0f}/s")
    return samples


def throughput_figures(run, targets, samples):
    """A ratio refers to the baseline's node in the same role, or else to the first target."""
    names = [target.name for target in targets]
    for (condition, case, name), rounds in samples.items():
        for metric in "rate", "p99_ms", "cpu_ms":
            yield run.figure(condition, case, name, metric, [getattr(sample, metric) for sample in rounds])
        for metric in rounds[0].parts_us or ():
            yield run.figure(condition, case, name, metric, [sample.parts_us[metric] for sample in rounds])
        baseline = name.replace("Shared DB", "Baseline")
        reference = baseline if baseline.startswith("Baseline") and baseline in names else names[0]
        if name != reference:
            pairs = zip(rounds, samples[condition, case, reference])
            yield run.figure(condition, case, name, results.RATIO, [ours.rate / other.rate for ours, other in pairs])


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
    return {name: Outcome(max(writer.longest_pause() for writer in group), sum(writer.errors for writer in group))
            for name, group in writers.items()}


def measure_failover(testbed, family, storage, targets, options):
    """Returns one outcome for each repetition, by disk, fault and target."""
    outcomes = collections.defaultdict(list)
    for system, group in itertools.groupby((t for t in targets if t.failover_ports), lambda target: target.system):
        sharing = list(group)
        faults = (*FAULTS, report.SWITCHOVER) if sharing[0].runs_on_jvm else FAULTS
        faults = [fault for fault in faults if fault == report.KILL or not options.crashes_only]
        for _, fault, condition in itertools.product(range(options.faults), faults, options.disks):
            storage.select(condition)
            storage.verify(system)
            for name, outcome in measure_fault(testbed, family, sharing, fault).items():
                outcomes[condition, fault, name].append(outcome)
                say(f"{fault}, {condition} disk, {name}: {outcome.pause_s:.2f} s, {outcome.errors} errors")
    return outcomes


def failover_figures(run, outcomes):
    return [run.figure(*key, metric, [getattr(outcome, metric) for outcome in repetitions])
            for key, repetitions in outcomes.items() for metric in Outcome._fields]


def family_class(name):
    return importlib.import_module(f"{name}_systems").Family


def case_name(case):
    return f"{case[0]}:{case[1]}"


def matches(case, name):
    return name in (case[0], case_name(case))


def compare(name, commit, options):
    with Testbed() as testbed:
        say(f"starting the systems of the family {name}")
        storage, family = disk.Disk(testbed), family_class(name)(testbed, options.engine_binary)
        targets = family.targets(options.baseline)
        if unknown := [text for text in options.without if not any(text in target.name for target in targets)]:
            sys.exit(f"--without: the family {name} has no target {', '.join(unknown)}")
        targets = [target for target in targets if not any(text in target.name for text in options.without)]
        workloads = report.shown_cases(name) if options.shown else options.workloads
        cases = [case for case in family.CASES if any(matches(case, w) for w in workloads or [case[0]])]
        if options.rounds:
            run = results.Run(name, commit, family.version(), f"rounds={options.rounds} seconds={options.seconds}")
            samples = measure_throughput(family, storage, targets, cases, options)
            report.deliver(results.THROUGHPUT, list(throughput_figures(run, targets, samples)), options.publish)
        if outcomes := measure_failover(testbed, family, storage, targets, options):
            run = results.Run(name, commit, family.version(), f"faults={options.faults}")
            report.deliver(results.FAILOVER, failover_figures(run, outcomes), options.publish)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)

    def number(name, default, text):
        parser.add_argument(name, type=int, default=default, metavar="N", help=f"{text} (default: {default})")

    parser.add_argument("families", nargs="*", metavar="FAMILY", help=f"{', '.join(FAMILIES)} (default: all)")
    number("--rounds", 5, "the runs for each target, case and disk; 0 omits the throughput")
    number("--seconds", 10, "the duration of one run")
    number("--faults", 3, "the faults of each kind for each system and disk; 0 omits the failovers")
    parser.add_argument("--crashes-only", action="store_true", help="omit the silent losses and the switchovers")
    disk.add_option(parser)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--workloads", nargs="+", default=[], metavar="NAME[:CONNECTIONS]",
                        help="for example insert or insert:16 (default: all)")
    choice.add_argument("--shown", action="store_true", help="run only the workloads that the pages show")
    parser.add_argument("--without", nargs="+", default=[], metavar="TEXT",
                        help="omit the targets whose name contains a text, for example Galera or leader")
    parser.add_argument("--engine-binary", type=pathlib.Path, metavar="PATH",
                        help="the mariadbd, postgres or mongod of one family (default: the installed one)")
    parser.add_argument("--baseline", type=pathlib.Path, metavar="DIRECTORY",
                        help="another checkout of Shared DB, which replaces the peers")
    parser.add_argument("--publish", action="store_true",
                        help="store the measured figures, keep all others, and rewrite the pages' tables")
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
    if options.publish and options.baseline:
        parser.error("--publish needs the peers, not a baseline")
    if options.publish and options.rounds:
        if options.rounds < 3 or options.seconds < 5:
            parser.error("--publish needs at least 3 rounds of 5 seconds")
        for reference in (report.REFERENCES[name] for name in options.families or FAMILIES):
            if any(text in reference for text in options.without):
                parser.error(f"--publish needs the target {reference}, to which the ratios refer")
    return options


def main():
    options, commit = parse_options(), current_commit()
    for name in options.families or FAMILIES:
        compare(name, commit, options)


if __name__ == "__main__":
    main()
