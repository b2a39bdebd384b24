#!/usr/bin/python3
"""Counts the round trips between nodes for which a client waits, on the leader and on each follower.

A relay in front of each cluster port delays the traffic. Meanwhile, every node serves the reads of another client. The
results are Markdown tables on standard output.
"""
import argparse
import asyncio
import concurrent.futures
import contextlib
import functools
import re
import threading
import time

import pymysql

import disk
import postgresql_systems
import report
import results
from harness import HOST, PASSWORD, USER, Cluster, Testbed, current_commit, say

ROUND_TRIP_SECONDS = 0.08
WARM_UP_RUNS, RUNS = 3, 9
WARM_UP_CLIENTS, WARM_UP_ROWS = 8, 60  # on each node, and for each client
READ_INTERVAL_SECONDS = 0.05
SECOND_FOLLOWER = "Shared DB second follower"
LOGIN = object()  # As the first step, it gives an operation a new connection.
INSERT, QUERY = "INSERT INTO trips.items (amount) VALUES (7)", "SELECT amount FROM trips.items WHERE id = 1"
OTHER_QUERY = "SELECT amount FROM trips.constants WHERE id = 1"
WRITING = ["BEGIN", INSERT, "COMMIT"]
READING = ["START TRANSACTION READ ONLY", QUERY, QUERY, QUERY, "COMMIT"]
OPERATIONS = {
    "Insert": [INSERT],
    "Login, `SET NAMES`, insert": [LOGIN, "SET NAMES 'utf8'", INSERT],
    "`BEGIN`, insert, `COMMIT`": WRITING,
    "Query": [QUERY],
    "A read-only transaction with three queries": READING,
    "Insert, query": [INSERT, QUERY],
    "Insert, query of another table": [INSERT, OTHER_QUERY]}
READ_ONLY_OPERATIONS = {"Query in a read-only session": [QUERY]}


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


# Each family has a product name, a default session, and a session that reads on its own node.
FAMILIES = {"mysql": ("MariaDB", mysql_session, mysql_session),
            "postgresql": ("PostgreSQL", postgresql_systems.session,
                           functools.partial(postgresql_systems.session, read_only=True))}


def start_cluster(testbed, network, family):
    cluster = Cluster(testbed, environment={"ENGINE_FAMILY": family, "DB_USER": USER}, start=False, cache_classes=False)
    relays = {node: testbed.next_port() for node in cluster.nodes}
    peers = ",".join(f"{HOST}:{port}" for port in relays.values())
    for node, port in relays.items():
        network.relay(port, node.cluster_port)
        node.environment |= {"ADVERTISE_CLUSTER_PORT": port, "PEERS": peers}
    cluster.start()
    return cluster


@contextlib.contextmanager
def serving_reads(session, nodes):
    """Repeats a query of an unchanged table on each node while the context lasts. Fails if a query has failed."""
    def repeat(cursor):
        while not ended.wait(READ_INTERVAL_SECONDS):
            cursor.execute(OTHER_QUERY)

    ended = threading.Event()
    with contextlib.ExitStack() as stack:
        cursors = [stack.enter_context(session(node.port)) for node in nodes]
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(len(nodes)))
        stack.callback(ended.set)
        readers = [pool.submit(repeat, cursor) for cursor in cursors]
        yield
    for reader in readers:
        reader.result()


def count_trips(log_in, cursor, steps):
    with contextlib.ExitStack() as sessions:
        start = time.monotonic()
        for step in steps:
            if step is LOGIN:
                cursor = sessions.enter_context(log_in())
            else:
                cursor.execute(step)
        return (time.monotonic() - start) / ROUND_TRIP_SECONDS


def warm_up(session, nodes):
    """Runs the write path until it is no longer interpreted, which would add a large part of a round trip."""
    def insert_rows(node):
        with session(node.port) as cursor:
            for _ in range(WARM_UP_ROWS):
                cursor.execute(INSERT)

    clients = [node for node in nodes for _ in range(WARM_UP_CLIENTS)]
    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(insert_rows, clients))


def measure_node(log_in, operations):
    """Yields each operation with the round trips of its runs."""
    with log_in() as cursor:
        for operation, steps in operations.items():
            trips = [count_trips(log_in, cursor, steps) for _ in range(WARM_UP_RUNS + RUNS)]
            yield operation, trips[WARM_UP_RUNS:]


def measure_family(testbed, network, family, commit):
    product, session, local_session = FAMILIES[family]
    say(f"measuring {product}")
    cluster = start_cluster(testbed, network, family)
    nodes = dict(zip((report.LEADER, report.FOLLOWER, SECOND_FOLLOWER), (cluster.leader(), *cluster.followers())))
    with session(cluster.port) as cursor:
        cursor.execute("CREATE SCHEMA trips")
        cursor.execute("CREATE TABLE trips.items (id SERIAL PRIMARY KEY, amount INT)")
        cursor.execute("CREATE TABLE trips.constants (id INT PRIMARY KEY, amount INT)")
        cursor.execute("SELECT version()")
        version = re.search(r"\d[\d.]+", cursor.fetchone()[0])[0]
    cluster.catch_up()
    run = results.Run(family, commit, f"{product} {version}",
                      f"runs={RUNS} round-trip-ms={ROUND_TRIP_SECONDS * 1000:.0f}")
    groups = [(session, OPERATIONS)]
    if local_session is not session:
        groups.append((local_session, READ_ONLY_OPERATIONS))
    with serving_reads(local_session, cluster.nodes):
        warm_up(session, cluster.nodes)
        figures = [run.figure(disk.LOCAL, operation, target, "round_trips", trips)
                   for target, node in nodes.items() for log_in, operations in groups
                   for operation, trips in measure_node(functools.partial(log_in, node.port), operations)]
    if cluster.leader() is not nodes[report.LEADER]:
        raise RuntimeError("the leader changed during a measurement")
    return figures


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--family", choices=FAMILIES, help="measure only one family")
    parser.add_argument("--publish", action="store_true", help="store the figures, and rewrite the pages' tables")
    options, commit, network = parser.parse_args(), current_commit(), SlowNetwork()
    with Testbed() as ports:
        for family in [options.family] if options.family else FAMILIES:
            with Testbed(parent=ports) as testbed:
                report.deliver(results.ROUND_TRIPS, measure_family(testbed, network, family, commit), options.publish)


if __name__ == "__main__":
    main()
