#!/usr/bin/python3
"""Counts the round trips between nodes for which a client waits, on the leader and on a follower.

A relay in front of each cluster port delays the traffic. The result is a Markdown table on standard output.
"""
import argparse
import asyncio
import contextlib
import functools
import threading
import time

import pymysql

import postgresql_systems
import report
from harness import HOST, PASSWORD, USER, Cluster, Testbed, current_commit, say

ROUND_TRIP_SECONDS = 0.08
WARM_UP_RUNS, RUNS = 3, 9
LOGIN = object()  # As the first step, it gives an operation a new connection.
INSERT, QUERY = "INSERT INTO trips.items (amount) VALUES (7)", "SELECT amount FROM trips.items WHERE id = 1"
WRITING = ["BEGIN", INSERT, "COMMIT"]
READING = ["START TRANSACTION READ ONLY", QUERY, QUERY, QUERY, "COMMIT"]
OPERATIONS = {
    "Insert": [INSERT],
    "Login, `SET NAMES`, insert": [LOGIN, "SET NAMES 'utf8'", INSERT],
    "`BEGIN`, insert, `COMMIT`": WRITING,
    "Query": [QUERY],
    "A read-only transaction with three queries": READING,
    "Insert, query": [INSERT, QUERY]}


class SlowNetwork:
    """Relays that deliver all bytes half a round trip late. Opening a connection takes a whole round trip."""

    def __init__(self):
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def relay(self, port, destination):
        server = asyncio.start_server(functools.partial(self._serve, destination), HOST, port)
        asyncio.run_coroutine_threadsafe(server, self._loop).result()

    async def _serve(self, destination, from_caller, to_caller):
        await asyncio.sleep(ROUND_TRIP_SECONDS)
        with contextlib.closing(to_caller), contextlib.suppress(OSError):
            from_node, to_node = await asyncio.open_connection(HOST, destination)
            await asyncio.gather(self._copy(from_caller, to_node), self._copy(from_node, to_caller))

    async def _copy(self, source, sink):
        def deliver(data):
            if not sink.is_closing():
                sink.write(data)

        with contextlib.suppress(OSError):
            while data := await source.read(65536):
                self._loop.call_later(ROUND_TRIP_SECONDS / 2, deliver, data)
        await asyncio.sleep(ROUND_TRIP_SECONDS / 2)
        sink.close()


@contextlib.contextmanager
def mysql_session(port):
    with pymysql.connect(host=HOST, port=port, user=USER, password=PASSWORD, autocommit=True,
                         ssl_disabled=True) as connection:
        yield connection.cursor()


FAMILIES = {"mysql": ("MariaDB", mysql_session), "postgresql": ("PostgreSQL", postgresql_systems.session)}


def start_cluster(testbed, network, family):
    cluster = Cluster(testbed, environment={"ENGINE_FAMILY": family, "DB_USER": USER}, start=False, cache_classes=False)
    relays = {node: testbed.next_port() for node in cluster.nodes}
    peers = ",".join(f"{HOST}:{port}" for port in relays.values())
    for node, port in relays.items():
        network.relay(port, node.cluster_port)
        node.environment |= {"ADVERTISE_CLUSTER_PORT": port, "PEERS": peers}
    cluster.start()
    return cluster


def count_trips(log_in, cursor, steps):
    with contextlib.ExitStack() as sessions:
        start = time.monotonic()
        for step in steps:
            if step is LOGIN:
                cursor = sessions.enter_context(log_in())
            else:
                cursor.execute(step)
        return (time.monotonic() - start) / ROUND_TRIP_SECONDS


def measure_node(log_in):
    """Yields a cell of the table for each operation."""
    with log_in() as cursor:
        for steps in OPERATIONS.values():
            trips = [count_trips(log_in, cursor, steps) for _ in range(WARM_UP_RUNS + RUNS)]
            yield report.summary(trips[WARM_UP_RUNS:], "{:.1f}".format)


def measure_family(testbed, network, family):
    """Returns the columns of the table by their titles."""
    product, session = FAMILIES[family]
    say(f"measuring {product}")
    cluster = start_cluster(testbed, network, family)
    nodes = {"leader": cluster.leader(), "follower": cluster.follower()}
    with session(cluster.port) as cursor:
        cursor.execute("CREATE SCHEMA trips")
        cursor.execute("CREATE TABLE trips.items (id SERIAL PRIMARY KEY, amount INT)")
    columns = {f"{product} {role}": list(measure_node(functools.partial(session, node.port)))
               for role, node in nodes.items()}
    if cluster.leader() is not nodes["leader"]:
        raise RuntimeError("the leader changed during a measurement")
    return columns


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--family", choices=FAMILIES, help="measure only one family")
    choice.add_argument("--publish", action="store_true", help="replace the table of README.md")
    options, commit, network, columns = parser.parse_args(), current_commit(), SlowNetwork(), {}
    with Testbed() as ports:
        for family in [options.family] if options.family else FAMILIES:
            with Testbed(parent=ports) as testbed:
                columns |= measure_family(testbed, network, family)
    text = (f"{report.table(['Operation', *columns], zip(OPERATIONS, *columns.values()))}\nCommit `{commit}`,"
            f" round trips of {ROUND_TRIP_SECONDS * 1000:.0f} ms. Medians and ranges of {RUNS} runs.\n")
    print(text)
    if options.publish:
        report.publish({"round trips": text})


if __name__ == "__main__":
    main()
