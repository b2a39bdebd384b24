#!/usr/bin/python3
"""Compares Shared DB's PostgreSQL family with native synchronous replication and with Patroni behind HAProxy.

The part "throughput" runs pgbench against each target in interleaved rounds. The part "failover" measures the seconds
without a write when the leader's node is killed, and in a switchover. The results are Markdown tables.

Needs these Debian packages: postgresql python3-psycopg2 patroni python3-etcd etcd-server haproxy.
"""
import itertools
import pathlib
import random
import re
import time

import psycopg2

from comparison import Parser, Rounds, Sample, Writer, compare_failover
from harness import Testbed, run, say
from postgresql_systems import Native, Patroni, SharedDb, connection_string, session, sql

TARGETS = {"native": "native", "patroni": "Patroni", "leader": "Shared DB", "follower": "Shared DB"}  # their systems
INSERT = "INSERT INTO inserts (client, payload) VALUES (:client_id, repeat('x', 100));\n"
PATRONI_LOOP_SECONDS = 10


class Throughput(Rounds):
    INCLUDED = "logins and catching up"

    def __init__(self, testbed, systems, targets, options):
        super().__init__(targets, options)
        self._systems = systems
        script = testbed.directory / "insert.sql"
        script.write_text(INSERT)
        self._scripts = {"tpcb": "--builtin=tpcb-like", "insert": f"--file={script}"}

    def run(self):
        ours = [target for target in self._targets if TARGETS[target] == "Shared DB"]
        if ours and self._options.warm_up:
            self._load(ours[0])
            self.warm_up(ours)
        for target in self._targets:
            self._load(target)  # All systems start the rounds with the same data.
        self.compare()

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


def compare_throughput(testbed, systems, options):
    """Measures the leader before the follower, because a read shortens a follower's batches for a whole minute."""
    others = [target for target in options.targets if TARGETS[target] != "Shared DB"]
    for ours in [[node] for node in ("leader", "follower") if node in options.targets] or [[]]:
        Throughput(testbed, systems, others + ours, options).run()


class RowWriter(Writer):
    """Inserts a row every 10 ms, and reconnects after an error."""

    def __init__(self, ports):
        super().__init__()
        self._ports = ports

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


def measure_pause(testbed, system, fault):
    """Returns the longest time between two acknowledged writes. Fails if one of those writes is lost."""
    system.wait_until_ready()
    leader = system.leader()
    sql(leader.port, "DROP TABLE IF EXISTS writes")
    sql(leader.port, "CREATE TABLE writes (id int PRIMARY KEY)")
    if isinstance(system, Patroni):  # Otherwise each fault would come just after the leader has renewed its lease.
        time.sleep(random.uniform(0, PATRONI_LOOP_SECONDS))
    with RowWriter(system.ports()) as writer:
        writer.wait_for_progress(testbed)
        if fault == "kill -9":
            leader.kill()
        else:
            system.switch_over()
        testbed.wait_for("another leader", lambda: system.leader() is not leader)
        writer.wait_for_progress(testbed)
    writer.verify(sql(system.leader().port, "SELECT id FROM writes"))
    if fault == "kill -9":
        leader.start()
    return writer.longest_pause()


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
    parser = Parser(__doc__)
    option, subset = parser.option, parser.subset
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
    return parser.parse_args()


def main():
    options = parse_options()
    with Testbed(options.directory) as testbed:
        systems = start_systems(testbed, options)
        if "throughput" in options.parts:
            compare_throughput(testbed, systems, options)
        if "failover" in options.parts:
            systems.pop("native", None)
            compare_failover(testbed, systems, ("switchover", "kill -9"), options.faults, measure_pause)


if __name__ == "__main__":
    main()
