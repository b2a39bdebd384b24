#!/usr/bin/python3
"""Measures the duration of one large transaction, and how long it delays other clients.

    bench/large.py [--rows 5000000] [--statements "update insert load"] [--dir DIR] [--engine-binary PATH]

Starts three nodes and a plain durable engine of the same kind, and fills a table on both. Then changes all rows in one
statement while another client commits single rows. Prints the statement's duration, the longest latency of the small
commits, and the operators' peak resident memory. The UPDATE of 5,000,000 rows writes 1.6 GB of binlog. With --dir, the
tables are kept for the next run. Needs python3-pymysql; the default size takes several minutes and 15 GB of disk.
"""
import argparse
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

import pymysql

from reseed import API, HOME, MYSQL, NOT_PLAIN, PASSWORD, UI, ask, await_state, cluster, forget_peak, peak, say

SCHEMA = "bench"
PIECE = 50_000
READY = ("LEADING", "FOLLOWING")
STATEMENTS = {
    "update": "UPDATE items SET k = k + 1",
    "insert": "INSERT INTO copies SELECT * FROM items",
    "load": "LOAD DATA LOCAL INFILE '{file}' INTO TABLE copies",
}


def connect(port):
    return pymysql.connect(host="127.0.0.1", port=port, user="root", password=PASSWORD, autocommit=True, local_infile=True,
                           read_timeout=900)


def start(directory, nodes, engine, processes, *more):
    """Starts a cluster and waits until its nodes are ready."""
    with open(directory.with_suffix(".log"), "w") as log:
        processes.append(subprocess.Popen(
            [HOME / "shareddb", "up", "--nodes", str(nodes), "--dir", directory, "--password", PASSWORD, *engine, *more,
             "--client-port", str(MYSQL), "--admin-port", str(UI), "--cluster-port", str(API)], stdout=log, stderr=log))
    for _ in range(600):
        ready = await_state({f"node{n + 1}": READY for n in range(nodes)}, 300, processes)
        if any(node["state"] == "LEADING" for node in ready.values()):
            return ready
        time.sleep(0.1)
    sys.exit("large: the cluster has no leader")


def stop(process):
    process.send_signal(signal.SIGTERM)
    process.wait()


def plain_engine(home, engine, processes):
    """Runs a separate node's engine without its operator. Commits are durable, but need no acknowledgement."""
    command_file = home / "plain.command"
    if not command_file.exists():
        nodes = start(home / "plain", 1, engine, processes)
        pid = nodes["node1"]["engine"]["pid"]
        command_file.write_bytes(pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())
        stop(processes.pop())
    command = [a for a in command_file.read_text().split("\0")[:-1] if not a.startswith(NOT_PLAIN)]
    with open(home / "plain-engine.log", "w") as log:
        processes.append(subprocess.Popen([*command, "--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1"], stdout=log, stderr=log))
    return next(int(a.split("=")[1]) for a in command if a.startswith("--port="))


def await_port(port):
    for _ in range(600):
        try:
            return connect(port).close()
        except pymysql.err.OperationalError:
            time.sleep(0.1)
    sys.exit(f"large: no engine responds on port {port}")


def fill(port, rows):
    with connect(port) as c:
        if ask(c, f"SHOW DATABASES LIKE '{SCHEMA}'"):
            ask(c, f"USE {SCHEMA}")
            if ask(c, "SELECT COUNT(*) FROM items")[0][0] == rows:
                return
            ask(c, f"DROP DATABASE {SCHEMA}")
        ask(c, f"CREATE DATABASE {SCHEMA}")
        ask(c, f"USE {SCHEMA}")
        ask(c, "CREATE TABLE numbers (n INT PRIMARY KEY)")
        ask(c, "INSERT INTO numbers VALUES " + ",".join(f"({n})" for n in range(PIECE)))
        ask(c, "CREATE TABLE items (id INT PRIMARY KEY, k INT NOT NULL, c VARCHAR(160) NOT NULL)")
        ask(c, "CREATE TABLE copies LIKE items")
        ask(c, "CREATE TABLE pulse (id BIGINT AUTO_INCREMENT PRIMARY KEY, v INT)")
        for begin in range(0, rows, PIECE):
            ask(c, f"INSERT INTO items SELECT n + {begin}, 0, CONCAT(REPEAT(MD5(n + {begin}), 4), LEFT(MD5(n), 20)) FROM numbers"
                   f" WHERE n < {rows - begin}")


class Writer(threading.Thread):
    """Commits single rows in a loop and records the longest latency."""

    def __init__(self, port):
        super().__init__(daemon=True)
        self.port, self.stopped, self.longest = port, threading.Event(), 0.0

    def run(self):
        with connect(self.port) as c:
            ask(c, f"USE {SCHEMA}")
            while not self.stopped.is_set():
                began = time.monotonic()
                ask(c, "INSERT INTO pulse (v) VALUES (1)")
                self.longest = max(self.longest, time.monotonic() - began)
                time.sleep(0.01)


def measure(port, statement):
    """Returns the statement's duration and the longest wait of another client, in seconds."""
    with connect(port) as c:
        ask(c, f"USE {SCHEMA}")
        ask(c, "TRUNCATE copies")
        writer = Writer(port)
        writer.start()
        began = time.monotonic()
        ask(c, statement)
        seconds = time.monotonic() - began
        writer.stopped.set()
        writer.join()
        return seconds, writer.longest


def binlog_bytes(port):
    with connect(port) as c:
        return sum(int(row[1]) for row in ask(c, "SHOW BINARY LOGS"))


def settle():
    """Waits until the followers have caught up, so that they take no CPU time from the next measurement."""
    while True:
        nodes = cluster().values()
        committed = max((node["committedSeq"] for node in nodes), default=-1)
        if len(nodes) == 3 and all(node["appliedSeq"] == committed for node in nodes):
            return
        time.sleep(0.5)


def run(home, options, engine, processes):
    plain = plain_engine(home, engine, processes)
    await_port(plain)
    say(f"filling a plain engine with {options.rows} rows")
    fill(plain, options.rows)
    nodes = start(home / "cluster", 3, engine, processes)
    leader = next(int(node["clientAddress"].rsplit(":", 1)[1]) for node in nodes.values() if node["state"] == "LEADING")
    say("filling three nodes")
    fill(leader, options.rows)
    file = home / "rows.txt"
    with connect(plain) as c, open(file, "w") as out:
        ask(c, f"USE {SCHEMA}")
        for begin in range(0, min(options.rows, 1_750_000), PIECE):
            out.writelines(f"{i}\t{k}\t{text}\n" for i, k, text in
                           ask(c, f"SELECT * FROM items WHERE id >= {begin} AND id < {begin + PIECE}"))
    for node in nodes.values():
        forget_peak(node["operatorPid"])
    print("| statement | binlog MB | plain s | others wait | leader s | others wait | ratio | MB/s more |\n|---|--:|--:|--:|--:|--:|--:|--:|")
    for name in options.statements.split():
        statement = STATEMENTS[name].format(file=file)
        before = binlog_bytes(plain)
        alone, alone_waits = measure(plain, statement)
        megabytes = (binlog_bytes(plain) - before) / 1e6
        settle()
        seconds, waits = measure(leader, statement)
        print(f"| {name} | {megabytes:.0f} | {alone:.1f} | {alone_waits:.1f} | {seconds:.1f} | {waits:.1f} | {seconds / alone:.2f}"
              f" | {megabytes / max(waits - alone_waits, 0.001):.0f} |", flush=True)
        settle()
    print("\npeak resident memory of operators: "
          + ", ".join(f"{node['state'].lower()} {peak(node['operatorPid']):.0f} MB" for node in nodes.values()))
    print(subprocess.run(["uptime"], capture_output=True, text=True).stdout.strip())


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=5_000_000)
    parser.add_argument("--statements", default=" ".join(STATEMENTS))
    parser.add_argument("--dir", type=pathlib.Path)
    parser.add_argument("--engine-binary")
    options = parser.parse_args()
    home = options.dir or pathlib.Path(tempfile.mkdtemp(prefix="shareddb-large."))
    home.mkdir(parents=True, exist_ok=True)
    processes = []
    try:
        run(home, options, ["--engine-binary", options.engine_binary] if options.engine_binary else [], processes)
    finally:
        for process in reversed(processes):
            stop(process)
        if not options.dir:
            shutil.rmtree(home)


if __name__ == "__main__":
    main()
