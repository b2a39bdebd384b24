#!/usr/bin/python3
"""Times backup, restore, branch and preview, and compares them with dumping and loading by mariadb-dump.

    bench/backup.py [--rows 6000000] [--only-restore] [--dir DIR]

Starts three nodes and a plain durable engine. 6,000,000 rows are 1 GB of SQL. Needs python3-pymysql and mariadb-client;
takes about ten minutes and 15 GB of disk. For the restore, it also prints the duration of each phase and the processor
time of each process. With --only-restore and --dir, the nodes and the backup are kept for the next run.
"""
import argparse
import base64
import concurrent.futures
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import time
import urllib.request

from large import SCHEMA, await_port, connect, fill, plain_engine, settle, start, stop
from reseed import PASSWORD, UI, ask

CHANGED_ROWS = 100_000
LOGIN = f"--no-defaults --skip-ssl -h127.0.0.1 -uroot -p{PASSWORD}"


def call(path, body=None):
    headers = {"Content-Type": "application/json",
               "Authorization": "Basic " + base64.b64encode(f"root:{PASSWORD}".encode()).decode()}
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(f"http://127.0.0.1:{UI}{path}", data, headers)) as answer:
        return json.load(answer)


def operate(path, on_phase=lambda phase: None, **body):
    """Returns the seconds until the request and its operation, if any, have finished."""
    settle()
    began = time.monotonic()
    operation = call(path, body).get("operation", {"state": "done"})
    while operation["state"] == "running":
        on_phase(operation.get("phase"))
        time.sleep(1)
        operation = call("/v1/operations/" + operation["id"])
    assert operation["state"] == "done", operation
    return time.monotonic() - began


def shell(command):
    began = time.monotonic()
    subprocess.run(["bash", "-o", "pipefail", "-c", command], check=True)
    return time.monotonic() - began


def commits_per_second(port, work):
    """Returns the commit rate of one client while work runs."""
    with connect(port) as c, concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(work)
        time.sleep(1)
        began, commits = time.monotonic(), 0
        while not running.done():
            ask(c, f"INSERT INTO {SCHEMA}.pulse (v) VALUES (1)")
            commits += 1
        running.result()
        return commits / (time.monotonic() - began)


def row(what, ours, other=None):
    print(f"| {what} | {ours:.1f} | " + (f"{other:.1f} | {ours / other:.2f} |" if other else "| |"), flush=True)


def rollback(port, rows):
    with connect(port) as c:
        seq = str(ask(c, "SELECT @@shareddb_seq")[0][0])
        ask(c, f"UPDATE {SCHEMA}.items SET k = k + 1 WHERE id < {CHANGED_ROWS}")
    row(f"preview of a rollback of {CHANGED_ROWS:,} of {rows:,} rows, s", operate("/v1/restore?dryRun=true", toSeq=seq))
    row("that rollback, s", operate("/v1/restore", toSeq=seq))


def processor_seconds(pid, ended_children=False):
    """Returns the user and system time of a process, or of its children that have ended."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return sum(map(int, fields[13:15] if ended_children else fields[11:13])) / os.sysconf("SC_CLK_TCK")


class Phases:
    """Records the time, and the processor time of each engine and operator, whenever a new phase begins."""

    def __init__(self, nodes):
        self.pids = [pid for node in nodes for pid in (node["engine"]["pid"], node["operatorPid"])]
        self.samples = []

    def begin(self, phase):
        if not self.samples or self.samples[-1][0] != phase:
            self.samples.append((phase, [time.monotonic(), *map(processor_seconds, self.pids)]))

    def print(self):
        print("\n| phase | s | leader: engine | operator |" + " follower: engine | operator |" * 2)
        print("|---|" + "--:|" * 7)
        spans = [*zip(self.samples, self.samples[1:]), (("total", self.samples[0][1]), self.samples[-1])]
        for (phase, before), (_, after) in spans:
            print(f"| {phase} |" + "".join(f" {end - begin:.1f} |" for begin, end in zip(before, after)))


def restore(home, plain, plain_pid, nodes):
    """Restores the first backup after its database was dropped. The first of the nodes is the leader."""
    for port in plain, client_port(nodes[0]):
        with connect(port) as c:
            ask(c, f"DROP DATABASE IF EXISTS {SCHEMA}")
    settle()
    plain_seconds = -processor_seconds(plain_pid)
    load = shell(f"gunzip -c {home}/dump.gz | mariadb {LOGIN} -P{plain}")
    plain_seconds += processor_seconds(plain_pid)
    scratch_seconds = -processor_seconds(nodes[0]["operatorPid"], ended_children=True)
    phases = Phases(nodes)
    row("restore on three nodes, beside a load into one plain engine, s",
        operate("/v1/backups/first/restore", phases.begin), load)
    phases.begin("afterwards, until the followers have caught up")
    settle()
    phases.begin("end")
    phases.print()
    scratch_seconds += processor_seconds(nodes[0]["operatorPid"], ended_children=True)
    print(f"\nprocessor time: scratch engine {scratch_seconds:.1f} s, plain engine {plain_seconds:.1f} s")


def client_port(node):
    return int(node["clientAddress"].rsplit(":", 1)[1])


def run(home, options, processes):
    plain = plain_engine(home, [], processes)
    plain_pid = processes[-1].pid
    await_port(plain)
    nodes = sorted(start(home / "cluster", 3, [], processes).values(), key=lambda node: node["state"] != "LEADING")
    leader = client_port(nodes[0])
    print("| measurement | Shared DB | baseline | ratio |\n|---|--:|--:|--:|")
    if not options.only_restore:
        fill(leader, CHANGED_ROWS)
        rollback(leader, CHANGED_ROWS)
    if not (home / "dump.gz").exists():
        fill(leader, options.rows)
        dump = (f"mariadb-dump {LOGIN} -P{nodes[1]['engine']['port']} --single-transaction --databases {SCHEMA}"
                f" | gzip -1 > {home}/dump.gz")
        row("backup beside mariadb-dump with gzip -1, s", operate("/v1/backups", name="first"), shell(dump))
    if not options.only_restore:
        row("branch, s", operate("/v1/branches", seconds=1))
        rollback(leader, options.rows)
        commits_per_second(leader, lambda: time.sleep(30))  # warms up
        row("commits per second during a backup, beside none",
            commits_per_second(leader, lambda: operate("/v1/backups")),
            commits_per_second(leader, lambda: time.sleep(10)))
    restore(home, plain, plain_pid, nodes)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=6_000_000)
    parser.add_argument("--only-restore", action="store_true")
    parser.add_argument("--dir", type=pathlib.Path)
    options = parser.parse_args()
    if options.dir and not options.only_restore:
        parser.error("--dir requires --only-restore")
    home = options.dir or pathlib.Path(tempfile.mkdtemp(prefix="shareddb-backup."))
    home.mkdir(parents=True, exist_ok=True)
    processes = []
    try:
        run(home, options, processes)
    finally:
        for process in reversed(processes):
            stop(process)
        if not options.dir:
            shutil.rmtree(home)


if __name__ == "__main__":
    main()
