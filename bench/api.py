#!/usr/bin/python3
"""Measures how much monitoring through the management API slows down writes.

    bench/api.py [--rounds 5] [--seconds 8] [--threads 16]

Starts three nodes and measures inserts per second at the leader, alternately without and with monitoring: ten clients
that poll once a second and fifty open event streams, spread over the nodes. Prints each round and the median ratio.
Needs sysbench and python3-pymysql.
"""
import argparse
import base64
import concurrent.futures
import contextlib
import http.client
import itertools
import pathlib
import re
import statistics
import subprocess
import tempfile
import threading

from large import SCHEMA, connect, start, stop
from reseed import PASSWORD, UI, ask, say

POLLERS, STREAMS, WARM_UP_SECONDS = 10, 50, 150
PATHS = ["/v1/cluster", "/v1/sessions", "/v1/statements", "/v1/operations", "/metrics"]
LOGIN = {"Authorization": "Basic " + base64.b64encode(f"root:{PASSWORD}".encode()).decode()}


def node_of(client):
    return contextlib.closing(http.client.HTTPConnection("127.0.0.1", UI + client % 3, timeout=30))


def get(node, path, accept):
    node.request("GET", path, headers={**LOGIN, "Accept": accept})
    response = node.getresponse()
    if response.status != 200:
        raise RuntimeError(f"{path}: {response.status} {response.read()}")
    return response


def poll(client, done):
    with node_of(client) as node:
        for turn in itertools.count(client):
            get(node, PATHS[turn % len(PATHS)], "*/*").read()
            if done.wait(1):
                return


def listen(client, done):
    with node_of(client) as node:
        stream = get(node, "/v1/events", "text/event-stream")
        while not done.is_set():
            if not stream.read1():
                raise RuntimeError("an event stream ended")


@contextlib.contextmanager
def watchers():
    done = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(POLLERS + STREAMS) as threads:
        clients = [threads.submit(poll if n < POLLERS else listen, n, done) for n in range(POLLERS + STREAMS)]
        try:
            yield
        finally:
            done.set()
        for client in clients:
            client.result()  # a failed client would understate the overhead


def sysbench(port, *arguments):
    return subprocess.run(
        ["sysbench", "oltp_insert", "--mysql-host=127.0.0.1", f"--mysql-port={port}", "--mysql-user=root",
         f"--mysql-password={PASSWORD}", f"--mysql-db={SCHEMA}", *arguments],
        check=True, capture_output=True, text=True).stdout


def inserts(port, threads, seconds):
    output = sysbench(port, f"--threads={threads}", f"--time={seconds}", "run")
    return float(re.search(r"transactions:.*\(([\d.]+) per sec", output).group(1))


def measure(port, options):
    with connect(port) as connection:
        ask(connection, f"CREATE DATABASE {SCHEMA}")
    sysbench(port, "prepare")
    say("warming up")
    with watchers():
        inserts(port, options.threads, WARM_UP_SECONDS)
    print("| inserts/s alone | watched | ratio |\n|--:|--:|--:|")
    ratios = []
    for turn in range(options.rounds):
        rates = {}
        for watched in (True, False) if turn % 2 else (False, True):
            with watchers() if watched else contextlib.nullcontext():
                rates[watched] = inserts(port, options.threads, options.seconds)
        ratios.append(rates[True] / rates[False])
        print(f"| {rates[False]:.0f} | {rates[True]:.0f} | {ratios[-1]:.2f} |", flush=True)
    print(f"\nmedian ratio: {statistics.median(ratios):.2f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=8)
    parser.add_argument("--threads", type=int, default=16)
    options = parser.parse_args()
    processes = []
    with tempfile.TemporaryDirectory(prefix="shareddb-api.") as home:
        try:
            nodes = start(pathlib.Path(home, "cluster"), 3, [], processes)
            leader = next(node for node in nodes.values() if node["state"] == "LEADING")
            measure(int(leader["clientAddress"].rsplit(":", 1)[1]), options)
        finally:
            for process in processes:
                stop(process)


if __name__ == "__main__":
    main()
