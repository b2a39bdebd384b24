#!/usr/bin/env python3
"""Compares Shared DB's MongoDB family with a plain replica set.

The part "throughput" loads each target in interleaved rounds, and reaches the plain set through HAProxy. The part
"failover" measures the seconds without a write when the primary fails or is replaced. The results are Markdown tables.

Needs mongod, HAProxy and PyMongo 4.
"""
import contextlib
import itertools
import os
import shutil
import signal
import time

import pymongo

from comparison import NODES, Parser, Rounds, Sample, Writer, compare_failover
from harness import TABLE_ROWS, Testbed, run, say
from mongodb_load import DATABASE, PAYLOAD, WORKLOADS, Load
from mongodb_systems import Plain, SharedDb

TARGETS = {"plain": "plain", "leader": "Shared DB", "follower": "Shared DB"}  # their systems
STALL_TIMEOUTS = {"socketTimeoutMS": 1000, "connectTimeoutMS": 1000}


class Throughput(Rounds):
    def __init__(self, systems, options):
        super().__init__(options.targets, options)
        self._systems = systems

    def run(self):
        ours = [target for target in self._targets if target in NODES]
        if ours and self._options.warm_up:
            self._load(self._systems["Shared DB"])
            self.warm_up(ours)
        for system in self._systems.values():
            self._load(system)  # All systems start the rounds with the same data.
        self.compare()

    @staticmethod
    def _load(system):
        with system.connect() as client:
            client.drop_database(DATABASE)
            client[DATABASE].create_collection("inserts")
            client[DATABASE].items.insert_many({"_id": key, "n": 0, "payload": PAYLOAD} for key in range(TABLE_ROWS))
        system.catch_up()

    def _measure(self, target, workload, clients, seconds):
        system = self._systems[TARGETS[target]]
        leader = system.leader()
        server = system if target == "plain" else leader if target == "leader" else system.follower()
        with Load(server.port, clients) as load:
            before = system.cpu() | {"client": time.thread_time()}
            operations, rate = load.run(workload, seconds)
            client = time.thread_time()
            if workload != "read":
                system.catch_up()
            after = system.cpu() | {"client": client}
        if system.leader() is not leader:
            raise RuntimeError("the leader changed during a measurement")
        return Sample(rate, {group: (after[group] - before[group]) * 1e6 / operations for group in after})


class DocumentWriter(Writer):
    """Inserts a document every 10 ms."""

    def __init__(self, collection):
        super().__init__()
        self._collection, self.failures = collection, 0

    def run(self):
        keys = itertools.count()
        while not self._closed.wait(0.01):
            try:
                key = self._collection.insert_one({"_id": next(keys)}).inserted_id
                self.acknowledged[key] = time.monotonic()
            except pymongo.errors.PyMongoError:
                self.failures += 1


def inject(testbed, system, fault, repairs):
    leader = system.leader()
    if fault == "switchover":
        system.switch_over()
        testbed.wait_for("another leader", lambda: system.leader() is not leader)
    elif fault == "stall":
        for pid in {leader.pid, leader.engine_pid}:
            os.kill(pid, signal.SIGSTOP)
            repairs.callback(os.kill, pid, signal.SIGCONT)
    elif fault == "kill-engine" and isinstance(system, SharedDb):
        os.kill(leader.engine_pid, signal.SIGKILL)  # The operator restarts it.
    else:
        leader.kill()
        repairs.callback(leader.start)


def measure_pause(testbed, system, fault):
    """Returns the longest time between two acknowledged writes. Fails if one of those writes is lost."""
    name = f"writes_{time.time_ns()}"
    with system.connect() as checker, system.connect(**STALL_TIMEOUTS if fault == "stall" else {}) as client:
        checker[DATABASE].command("create", name, writeConcern={"w": 3})  # Each member replicates again.
        with contextlib.ExitStack() as repairs, DocumentWriter(client[DATABASE][name]) as writer:
            writer.wait_for_progress(testbed)
            inject(testbed, system, fault, repairs)
            writer.wait_for_progress(testbed)
        system.wait_until_ready()
        writer.verify(checker[DATABASE][name].distinct("_id"))
    if writer.failures:
        say(f"{fault}: {writer.failures} inserts failed despite the driver's retry")
    return writer.longest_pause()


def parse_options():
    parser = Parser(__doc__)
    option, subset = parser.option, parser.subset
    installed = shutil.which("mongod")
    option("--engine-binary", installed, "the path of mongod", required=not installed, type=os.path.abspath)
    subset("--parts", ["throughput", "failover"], "the measurements")
    subset("--targets", list(TARGETS), "the servers to which the client connects")
    subset("--workloads", list(WORKLOADS), "single inserts, reads by key, or 80%% reads with inserts and updates")
    option("--clients", [1, 16], "the numbers of connections", nargs="+", type=int)
    option("--warm-up", 70, "the seconds of load on Shared DB before the first round", type=int)
    option("--rounds", 3, "the runs for each target and case", type=int)
    option("--seconds", 2, "the duration of one run", type=float)
    subset("--kinds", ["switchover", "kill-engine", "kill-node", "stall"], "the faults of the primary")
    option("--faults", 2, "the number of faults of each kind for each system", type=int)
    return parser.parse_args()


def main():
    options = parse_options()
    print(run(options.engine_binary, "--version").splitlines()[0])
    wanted = {TARGETS[target] for target in options.targets}
    with Testbed(options.directory) as testbed:
        say("starting " + ", ".join(sorted(wanted)))
        systems = {name: start(testbed, options.engine_binary)
                   for name, start in (("Shared DB", SharedDb), ("plain", Plain)) if name in wanted}
        if "throughput" in options.parts:
            Throughput(systems, options).run()
        if "failover" in options.parts:
            compare_failover(testbed, systems, options.kinds, options.faults, measure_pause)


if __name__ == "__main__":
    main()
