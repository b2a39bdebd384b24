"""The parts that postgresql.py and mongodb.py share: interleaved rounds, write pauses, tables and options."""
import abc
import argparse
import collections
import itertools
import threading
import time
import typing
from statistics import median

from harness import say

NODES = ("leader", "follower")  # the targets that belong to Shared DB


class Sample(typing.NamedTuple):
    rate: float  # transactions per second
    cpu_micros: dict  # per transaction, by process group


def print_table(title, header, rows):
    print(f"\n{title}\n")
    for row in header, ["---"] * len(header), *rows:
        print("|", " | ".join(map(str, row)), "|", flush=True)


def median_and_range(values):
    return f"{median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


class Rounds(abc.ABC):
    """Measures each workload on each target once in a round, and rotates the targets' order from round to round."""

    INCLUDED = "catching up"  # the additional work that the CPU time contains

    def __init__(self, targets, options):
        self._targets, self._options = targets, options
        self._cases = list(itertools.product(options.workloads, options.clients))
        self._samples = collections.defaultdict(list)  # one per round, by case and target

    @abc.abstractmethod
    def _measure(self, target, workload, clients, seconds):
        """Returns a Sample."""

    def warm_up(self, targets):
        say("warming up the JVMs")
        runs = itertools.cycle(itertools.product(self._cases, targets))
        end = time.monotonic() + self._options.warm_up
        while time.monotonic() < end:
            case, target = next(runs)
            self._measure(target, *case, seconds=3)

    def compare(self):
        targets = self._targets
        for number, case in itertools.product(range(self._options.rounds), self._cases):
            first = number % len(targets)
            for target in targets[first:] + targets[:first]:
                sample = self._measure(target, *case, self._options.seconds)
                self._samples[case, target].append(sample)
                say(f"round {number + 1}, {case[0]}, {case[1]} clients, {target}: {sample.rate:.0f}/s")
        self._print_rates()
        self._print_cpu()

    def _print_rates(self):
        targets = self._targets
        pairs = [(ours, other) for other in targets if other not in NODES for ours in NODES if ours in targets]
        rows = []
        for case in self._cases:
            rates = {target: [sample.rate for sample in self._samples[case, target]] for target in targets}
            ratios = ([a / b for a, b in zip(rates[ours], rates[other])] for ours, other in pairs)
            rows.append([*case, *(round(median(rates[target])) for target in targets), *map(median_and_range, ratios)])
        print_table("Transactions per second, and their ratios within a round: median (range)",
                    ["Workload", "Clients", *targets, *map(" / ".join, pairs)], rows)

    def _print_cpu(self):
        groups = list(dict.fromkeys(group for samples in self._samples.values() for group in samples[0].cpu_micros))
        rows = []
        for (case, target), samples in self._samples.items():
            micros = {group: round(median(sample.cpu_micros[group] for sample in samples))
                      for group in samples[0].cpu_micros}
            rows.append([*case, target, sum(micros.values()), *(micros.get(group, "") for group in groups)])
        print_table(f"CPU time per transaction in µs, including {self.INCLUDED}: median",
                    ["Workload", "Clients", "Target", "Total", *groups], rows)


class Writer(threading.Thread):
    """A client that writes while it is open as a context. A subclass implements `run`."""

    def __init__(self):
        super().__init__(daemon=True)
        self.acknowledged = {}  # the time of each acknowledgement, by key
        self._closed = threading.Event()

    def verify(self, stored_keys):
        if lost := self.acknowledged.keys() - set(stored_keys):
            raise RuntimeError(f"{len(lost)} acknowledged writes are lost")

    def longest_pause(self):
        return max(later - earlier for earlier, later in itertools.pairwise(self.acknowledged.values()))

    def wait_for_progress(self, testbed):
        goal = len(self.acknowledged) + 50
        testbed.wait_for("writes", lambda: len(self.acknowledged) >= goal)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *failure):
        self._closed.set()
        self.join(30)


def compare_failover(testbed, systems, faults, rounds, measure_pause):
    pauses = collections.defaultdict(list)
    for name in systems:
        for _, fault in itertools.product(range(rounds), faults):
            pauses[fault, name].append(measure_pause(testbed, systems[name], fault))
            say(f"{name}, {fault}: {pauses[fault, name][-1]:.2f} s")
    print_table("Seconds without a write: median (range). No acknowledged write was lost.", ["Fault", *systems],
                [[fault, *(median_and_range(pauses[fault, name]) for name in systems)] for fault in faults])


class Parser(argparse.ArgumentParser):
    def __init__(self, description):
        super().__init__(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
        self.add_argument("--directory", help="a new directory in which the data and the logs are kept")

    def option(self, name, default, text, **details):
        self.add_argument(name, default=default, help=f"{text} (default: %(default)s)", **details)

    def subset(self, name, choices, text):
        self.option(name, choices, text, nargs="+", choices=choices)
