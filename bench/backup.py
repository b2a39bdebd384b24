#!/usr/bin/python3
"""Times backup, restore, branch and preview, and compares them with dumping and loading by mariadb-dump.

    bench/backup.py [--rows 6000000]

Starts three nodes and a plain durable engine. 6,000,000 rows are 1 GB of SQL. Needs python3-pymysql and mariadb-client;
takes about ten minutes and 15 GB of disk.
"""
import argparse
import base64
import concurrent.futures
import json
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


def operate(path, **body):
    """Returns the seconds until the request and its operation, if any, have finished."""
    settle()
    began = time.monotonic()
    operation = call(path, body).get("operation", {"state": "done"})
    while operation["state"] == "running":
        time.sleep(0.2)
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


def run(home, rows, processes):
    plain = plain_engine(home, [], processes)
    await_port(plain)
    nodes = {node["state"]: node for node in start(home / "cluster", 3, [], processes).values()}
    leader = int(nodes["LEADING"]["mysql"].rsplit(":", 1)[1])
    print("| measurement | Shared DB | baseline | ratio |\n|---|--:|--:|--:|")
    fill(leader, CHANGED_ROWS)
    rollback(leader, CHANGED_ROWS)
    fill(leader, rows)
    dump = (f"mariadb-dump {LOGIN} -P{nodes['FOLLOWING']['engine']['port']} --single-transaction --databases {SCHEMA}"
            f" | gzip -1 > {home}/dump.gz")
    row("backup beside mariadb-dump with gzip -1, s", operate("/v1/backups", name="first"), shell(dump))
    row("branch, s", operate("/v1/branches", seconds=1))
    rollback(leader, rows)
    commits_per_second(leader, lambda: time.sleep(30))  # warms up
    row("commits per second during a backup, beside none", commits_per_second(leader, lambda: operate("/v1/backups")),
        commits_per_second(leader, lambda: time.sleep(10)))
    load = shell(f"gunzip -c {home}/dump.gz | mariadb {LOGIN} -P{plain}")
    with connect(leader) as c:
        ask(c, f"DROP DATABASE {SCHEMA}")
    row("restore on three nodes, beside a load into one plain engine, s", operate("/v1/backups/first/restore"), load)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=6_000_000)
    options = parser.parse_args()
    home = pathlib.Path(tempfile.mkdtemp(prefix="shareddb-backup."))
    processes = []
    try:
        run(home, options.rows, processes)
    finally:
        for process in reversed(processes):
            stop(process)
        shutil.rmtree(home)


if __name__ == "__main__":
    main()
