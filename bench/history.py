#!/usr/bin/python3
"""Measures the response times of queries for the transaction history.

    bench/history.py [--rows 10000000] [--transactions 1000000]

Starts one node, loads rows in transactions of 10,000, then commits single rows. After each phase it times the newest
page immediately, and all queries once the index has caught up. Needs python3-pymysql and the packaged MariaDB.
"""
import argparse
import concurrent.futures
import json
import pathlib
import statistics
import tempfile
import time

from api import get, node_of
from large import connect, start, stop
from reseed import MYSQL, ask, say

PIECE, WRITERS, REPEATS, QUIET_SECONDS = 10_000, 50, 7, 5
QUESTIONS = {
    "newest page": "",
    "a table that changed once": "?table=bench.rare",
    "history of a row": "?table=bench.items&key=4711",
    "an account": "?account=root",
    "an account without commits": "?account=nobody",
    "histogram": "/histogram?range=1h",
}


def measure(name, query):
    """Continues a search that reaches its time limit, and counts all its requests as one search."""
    millis = []
    with node_of(0) as node:
        for _ in range(REPEATS):
            began = time.monotonic()
            page = json.load(get(node, f"/v1/transactions{query}", "*/*"))
            while not page.get("complete", True):
                page = json.load(get(node, f"/v1/transactions{query or '?limit=50'}&before={page['before']}", "*/*"))
            millis.append((time.monotonic() - began) * 1000)
    print(f"  {name}: median {statistics.median(millis):.0f} ms, first {millis[0]:.0f} ms", flush=True)


def megabytes(directory):
    return sum(file.stat().st_size for file in directory.glob("*")) / 1e6


def report(title, node):
    print(title, flush=True)
    began, size = time.monotonic(), -1
    measure("newest page, at once", "")
    while size != (size := megabytes(node / "archive/history")):
        time.sleep(QUIET_SECONDS)
    print(f"  index: {size:.0f} MB after {time.monotonic() - began - QUIET_SECONDS:.0f} s;"
          f" log: {megabytes(node / 'log'):.0f} MB; origins: {megabytes(node / 'archive/origins'):.1f} MB")
    for name, query in QUESTIONS.items():
        measure(name, query)


def commit_rows(count):
    """Runs the loop in the engine, because a client would be the bottleneck."""
    with connect(MYSQL) as connection:
        for _ in range(count // 100):
            ask(connection, "CALL bench.hundred()")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--transactions", type=int, default=1_000_000)
    options = parser.parse_args()
    processes = []
    with tempfile.TemporaryDirectory() as temporary:
        home = pathlib.Path(temporary) / "cluster"
        try:
            start(home, 1, [], processes, "--set", "HISTORY_RETENTION_SIZE=20GB")
            with connect(MYSQL) as connection:
                ask(connection, "CREATE DATABASE bench")
                ask(connection, "CREATE TABLE bench.rare (id INT PRIMARY KEY) SELECT 1 AS id")
                ask(connection, "CREATE TABLE bench.items (id INT PRIMARY KEY AUTO_INCREMENT, k INT, name CHAR(32))")
                ask(connection, "CREATE PROCEDURE bench.hundred() FOR i IN 1..100 DO"
                                " INSERT INTO items (k, name) VALUES (i, MD5(RAND())); END FOR")
                say("loading")
                for first in range(1, options.rows, PIECE):
                    ask(connection, "INSERT INTO bench.items SELECT seq, seq, MD5(seq)"
                                    f" FROM bench.seq_{first}_to_{first + PIECE - 1}")
            report(f"{options.rows} rows", home / "node1")
            with concurrent.futures.ThreadPoolExecutor(WRITERS) as threads:
                list(threads.map(commit_rows, [options.transactions // WRITERS] * WRITERS))
            report(f"and {options.transactions} transactions", home / "node1")
        finally:
            for process in processes:
                stop(process)


if __name__ == "__main__":
    main()
