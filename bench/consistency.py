#!/usr/bin/python3
"""Measures what the read consistency levels cost, as ratios to the first level.

Readers use both followers of one cluster. Each case runs either the readers or the writers at full speed, and holds the
other side at a fixed rate. Otherwise, slower reads would leave more CPU time to the writers and hide their loss.
"""
import argparse
import collections
import concurrent.futures
import os
import re
import statistics
import time
import typing

from harness import HOST, PASSWORD, USER, Cluster, Testbed, require_program, run, say, sql

CONNECTIONS = 12  # of the readers together, and of the writers together
DEMAND_SECONDS = 1.2  # A follower suspends its batching for a second after a read has waited.
SCRIPT = """
sysbench.cmdline.options = {statement = {"The statement to repeat", ""}}
function prepare() sysbench.sql.driver():connect():query(sysbench.opt.statement) end
function thread_init() connection = sysbench.sql.driver():connect() end
function event() connection:query(sysbench.opt.statement) end
"""
FULL_SPEED = 0


class Case(typing.NamedTuple):
    title: str
    reads: int  # per second
    writes: int | None
    spread: bool = False  # whether the writers use all nodes instead of the leader


CASES = {
    "reads": Case("Reads alone", FULL_SPEED, None),
    "reads-beside": Case("Reads beside 150 inserts/s on the leader", FULL_SPEED, 150),
    "writes-beside": Case("Inserts on the leader beside 600 reads/s", 600, FULL_SPEED),
    "reads-spread": Case("Reads beside 150 inserts/s on all nodes", FULL_SPEED, 150, spread=True),
    "writes-spread": Case("Inserts on all nodes beside 600 reads/s", 600, FULL_SPEED, spread=True)}


class Load:
    def __init__(self, testbed, family):
        self._driver, self._database = ("mysql", "bench") if family == "mysql" else ("pgsql", "postgres")
        self._script = testbed.directory / "repeat.lua"
        self._script.write_text(SCRIPT)
        self._cluster = Cluster(testbed, cache_classes=False, environment={"ENGINE_FAMILY": family, "DB_USER": USER})
        if family == "mysql":
            sql(self._cluster.port, "CREATE DATABASE bench")
        for statement in "CREATE TABLE t (id SERIAL PRIMARY KEY, v INT)", "INSERT INTO t (v) VALUES (1)":
            self._sysbench(self._cluster.leader(), statement, "prepare")

    def _sysbench(self, node, statement, *arguments):
        login = {"host": HOST, "port": node.port, "user": USER, "password": PASSWORD, "db": self._database}
        options = "-c default_transaction_read_only=on" if statement.startswith("SELECT") else ""
        return run(require_program("sysbench"), self._script, f"--db-driver={self._driver}", f"--statement={statement}",
                   *(f"--{self._driver}-{name}={value}" for name, value in login.items()), *arguments,
                   env=os.environ | {"PGOPTIONS": options, "PGSSLMODE": "disable"})

    def measure(self, case, level, seconds):
        """Returns the statements per second of the side that runs at full speed."""
        self._cluster.catch_up()
        time.sleep(DEMAND_SECONDS)
        sides = [(case.reads, self._cluster.followers(),
                  f"SELECT /* shareddb: consistency={level} */ v FROM t WHERE id = 1"),
                 (case.writes, self._cluster.nodes if case.spread else [self._cluster.leader()],
                  "INSERT INTO t (v) VALUES (1)")]
        with concurrent.futures.ThreadPoolExecutor(2 * len(self._cluster.nodes)) as pool:
            runs = [(rate, pool.submit(self._sysbench, node, statement, f"--threads={CONNECTIONS // len(nodes)}",
                                       f"--rate={rate // len(nodes)}", f"--time={seconds}", "run"))
                    for rate, nodes, statement in sides if rate is not None for node in nodes]
        outputs = [(rate, future.result()) for rate, future in runs]
        return sum(float(re.search(r"transactions: +\d+ +\((\S+) per sec", output)[1])
                   for rate, output in outputs if rate == FULL_SPEED)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("family", choices=("mysql", "postgresql"))
    parser.add_argument("--levels", nargs="+", default=["node", "strong"], help="the levels to compare")
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES), help="the cases to run")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each case and level")
    parser.add_argument("--seconds", type=int, default=10, help="duration of a run")
    parser.add_argument("--warm-up", type=int, default=180, help="seconds of load before the first run")
    options = parser.parse_args()
    cases, levels = [CASES[name] for name in options.cases], options.levels

    rates = collections.defaultdict(list)
    with Testbed() as testbed:
        load = Load(testbed, options.family)
        for level in levels:
            load.measure(Case("", FULL_SPEED, FULL_SPEED, spread=True), level, max(1, options.warm_up // len(levels)))
        for number in range(options.rounds):
            first = number % len(levels)
            for case in cases:
                for level in levels[first:] + levels[:first]:
                    rates[case, level].append(load.measure(case, level, options.seconds))
                    say(f"{case.title}, {level}: {rates[case, level][-1]:.0f}/s")

    print("| Case |", *(f"`{level}` |" for level in levels), end="\n|---|" + "--:|" * len(levels) + "\n")
    for case in cases:
        base = rates[case, levels[0]]
        ratios = [[rate / other for rate, other in zip(rates[case, level], base)] for level in levels[1:]]
        print(f"| {case.title} | {statistics.median(base):,.0f}/s |",
              *(f"{statistics.median(row):.2f} ({min(row):.2f} to {max(row):.2f}) |" for row in ratios))


if __name__ == "__main__":
    main()
