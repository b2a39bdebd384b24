#!/usr/bin/python3
"""Compares Shared DB's PostgreSQL family with native synchronous replication and with Patroni behind HAProxy.

The part "throughput" runs pgbench against each target in interleaved rounds. The part "failover" measures the seconds
without a write when the leader's node is killed, and in a switchover. The results are Markdown tables.

Needs these Debian packages: postgresql python3-psycopg2 patroni python3-etcd etcd-server haproxy.
"""
import argparse
import collections
import itertools
import pathlib
import random
import re
import threading
import time
import typing
from statistics import median

import psycopg2

from harness import Testbed, run, say
from postgresql_systems import Native, Patroni, SharedDb, connection_string, session, sql

TARGETS = {"native": "native", "patroni": "Patroni", "leader": "Shared DB", "follower": "Shared DB"}  # their systems
INSERT = "INSERT INTO inserts (client, payload) VALUES (:client_id, repeat('x', 100));\n"
PATRONI_LOOP_SECONDS = 10


class Sample(typing.NamedTuple):
    rate: float  # transactions per second
    cpu_micros: dict  # per transaction, by process group


def print_table(title, header, rows):
    print(f"\n{title}\n")
    for row in header, ["---"] * len(header), *rows:
        print("|", " | ".join(map(str, row)), "|", flush=True)


def median_and_range(values):
    return f"{median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


class Throughput:
    def __init__(self, testbed, systems, targets, options):
        self._systems, self._targets, self._options = systems, targets, options
        self._cases = list(itertools.product(options.workloads, options.clients))
        self._samples = collections.defaultdict(list)  # one per round, by case and target
        script = testbed.directory / "insert.sql"
        script.write_text(INSERT)
        self._scripts = {"tpcb": "--builtin=tpcb-like", "insert": f"--file={script}"}

    def run(self):
        targets = self._targets
        self._warm_up([target for target in targets if TARGETS[target] == "Shared DB"])
        for target in targets:
            self._load(target)  # All systems start the rounds with the same data.
        for number, case in itertools.product(range(self._options.rounds), self._cases):
            first = number % len(targets)
            for target in targets[first:] + targets[:first]:
                sample = self._measure(target, *case, self._options.seconds)
                self._samples[case, target].append(sample)
                say(f"round {number + 1}, {case[0]}, {case[1]} clients, {target}: {sample.rate:.0f}/s")
        self._print_rates()
        self._print_cpu()

    def _port(self, target):
        system = self._systems[TARGETS[target]]
        if isinstance(system, SharedDb):
            return (system.leader() if target == "leader" else system.follower()).port
        return system.port

    def _pgbench(self, port, *arguments):
        return run(self._options.programs / "pgbench", *arguments, connection_string(port))

    def _load(self, target):
        say(f"loading the tables of {TARGETS[target]}")
        port = self._port(target)
        self._pgbench(port, "--initialize", "--quiet", f"--scale={self._options.scale}")
        sql(port, "DROP TABLE IF EXISTS inserts")
        sql(port, "CREATE TABLE inserts (id bigserial PRIMARY KEY, client int, payload text)")
        self._systems[TARGETS[target]].catch_up()

    def _warm_up(self, targets):
        if not targets or not self._options.warm_up:
            return
        self._load(targets[0])
        say("warming up the JVMs")
        runs = itertools.cycle(itertools.product(self._cases, targets))
        end = time.monotonic() + self._options.warm_up
        while time.monotonic() < end:
            case, target = next(runs)
            self._measure(target, *case, seconds=3)

    def _measure(self, target, workload, clients, seconds):
        system, port = self._systems[TARGETS[target]], self._port(target)
        before = system.cpu()
        output = self._pgbench(port, self._scripts[workload], "--no-vacuum", f"--client={clients}",
                               f"--time={seconds}", f"--protocol={self._options.protocol}")
        system.catch_up()
        after = system.cpu()
        if self._port(target) != port:
            raise RuntimeError("the leader changed during a measurement")
        transactions = int(re.search(r"actually processed: (\d+)", output)[1])
        return Sample(float(re.search(r"tps = (\S+)", output)[1]),
                      {group: (after[group] - before[group]) * 1e6 / transactions for group in after})

    def _print_rates(self):
        targets = self._targets
        pairs = [(ours, other) for other in ("native", "patroni") for ours in ("leader", "follower")
                 if ours in targets and other in targets]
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
        print_table("CPU time per transaction in µs, including logins and catching up: median",
                    ["Workload", "Clients", "Target", "Total", *groups], rows)


def compare_throughput(testbed, systems, options):
    """Measures the leader before the follower, because a read shortens a follower's batches for a whole minute."""
    others = [target for target in options.targets if TARGETS[target] != "Shared DB"]
    for ours in [[node] for node in ("leader", "follower") if node in options.targets] or [[]]:
        Throughput(testbed, systems, others + ours, options).run()


class Writer(threading.Thread):
    """Inserts a row every 10 ms while it is open as a context, and reconnects after an error."""

    def __init__(self, ports):
        super().__init__(daemon=True)
        self.acknowledged = {}  # the time of each acknowledgement, by row
        self._ports, self._closed = ports, threading.Event()

    def run(self):
        rows = itertools.count()
        while not self._closed.is_set():
            try:
                with session(*self._ports) as cursor:
                    while not self._closed.wait(0.01):
                        row = next(rows)
                        cursor.execute("INSERT INTO writes VALUES (%s)", [row])
                        self.acknowledged[row] = time.monotonic()
            except psycopg2.Error:
                time.sleep(0.05)

    def wait_for_progress(self, testbed):
        goal = len(self.acknowledged) + 50
        testbed.wait_for("writes", lambda: len(self.acknowledged) >= goal)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *failure):
        self._closed.set()
        self.join(30)


def measure_pause(testbed, system, fault):
    """Returns the longest time between two acknowledged writes. Fails if one of those writes is lost."""
    system.wait_until_ready()
    leader = system.leader()
    sql(leader.port, "DROP TABLE IF EXISTS writes")
    sql(leader.port, "CREATE TABLE writes (id int PRIMARY KEY)")
    if isinstance(system, Patroni):  # Otherwise each fault would come just after the leader has renewed its lease.
        time.sleep(random.uniform(0, PATRONI_LOOP_SECONDS))
    with Writer(system.ports()) as writer:
        writer.wait_for_progress(testbed)
        if fault == "kill -9":
            leader.kill()
        else:
            system.switch_over()
        testbed.wait_for("another leader", lambda: system.leader() is not leader)
        writer.wait_for_progress(testbed)
    if lost := writer.acknowledged.keys() - set(sql(system.leader().port, "SELECT id FROM writes")):
        raise RuntimeError(f"{len(lost)} acknowledged rows are lost")
    if fault == "kill -9":
        leader.start()
    return max(later - earlier for earlier, later in itertools.pairwise(writer.acknowledged.values()))


def compare_failover(testbed, systems, rounds):
    names, faults = [name for name in systems if name != "native"], ("switchover", "kill -9")
    pauses = collections.defaultdict(list)
    for name in names:
        for _, fault in itertools.product(range(rounds), faults):
            pauses[fault, name].append(measure_pause(testbed, systems[name], fault))
            say(f"{name}, {fault}: {pauses[fault, name][-1]:.2f} s")
    print_table("Seconds without a write: median (range). No acknowledged write was lost.", ["Fault", *names],
                [[fault, *(median_and_range(pauses[fault, name]) for name in names)] for fault in faults])


def start_systems(testbed, options):
    wanted, systems, settings = {TARGETS[target] for target in options.targets}, {}, {}
    say("starting " + ", ".join(sorted(wanted)))
    if "Shared DB" in wanted:
        systems["Shared DB"] = SharedDb(testbed, options.programs)
        settings = systems["Shared DB"].engine_settings()
    if "native" in wanted and "throughput" in options.parts:
        systems["native"] = Native(testbed, options.programs, settings)
    if "Patroni" in wanted:
        systems["Patroni"] = Patroni(testbed, options.programs, settings)
        print(run("patroni", "--version").strip())
    print(run(options.programs / "postgres", "--version").strip(), *map("=".join, settings.items()))
    return systems


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)

    def option(name, default, text, **details):
        parser.add_argument(name, default=default, help=f"{text} (default: %(default)s)", **details)

    def subset(name, choices, text):
        option(name, choices, text, nargs="+", choices=choices)

    installed = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin"), default=None)
    option("--programs", installed, "the directory of postgres and pgbench", required=not installed,
           type=lambda text: pathlib.Path(text).resolve())
    subset("--parts", ["throughput", "failover"], "the measurements")
    subset("--targets", list(TARGETS), "the servers to which the client connects")
    subset("--workloads", ["tpcb", "insert"], "pgbench's default script, or a single insert")
    option("--clients", [1, 16], "the numbers of connections", nargs="+", type=int)
    option("--protocol", "simple", "pgbench's query mode", choices=["simple", "extended", "prepared"])
    option("--scale", 16, "pgbench's scale factor", type=int)
    option("--warm-up", 120, "the seconds of load on a node of Shared DB before its first round", type=int)
    option("--rounds", 5, "the runs of pgbench for each target and case", type=int)
    option("--seconds", 3, "the duration of one run", type=int)
    option("--faults", 2, "the number of kills, and of switchovers, for each system", type=int)
    parser.add_argument("--directory", help="a new directory in which the data and the logs are kept")
    return parser.parse_args()


def main():
    options = parse_options()
    with Testbed(options.directory) as testbed:
        systems = start_systems(testbed, options)
        if "throughput" in options.parts:
            compare_throughput(testbed, systems, options)
        if "failover" in options.parts:
            compare_failover(testbed, systems, options.faults)


if __name__ == "__main__":
    main()
