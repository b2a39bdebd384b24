#!/usr/bin/python3
"""Checks pg_recvlogical and Debezium against the table, across crashes of the leader and a reseed.

A client inserts numbered rows throughout. Each consumer must receive exactly the rows that the table has at the end.
It may receive a row twice. Needs psycopg2, Maven, and the programs of an installed PostgreSQL 17 or newer.
"""
import argparse
import itertools
import json
import pathlib
import re
import sys
import threading
import time

import psycopg2

CHECKS = pathlib.Path(__file__).resolve().parent
sys.path.append(str(CHECKS.parents[1] / "bench"))  # contains the harness

from harness import HOST, PASSWORD, USER, Cluster, Testbed, run, say


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("postgres", type=lambda text: pathlib.Path(text).resolve(), help="the program postgres")
    parser.add_argument("--crashes", type=int, default=20)
    options = parser.parse_args()
    with Testbed() as testbed:
        testbed.directory.chmod(0o711)  # PostgreSQL runs as another user if the check runs as root.
        classpath = testbed.directory / "classpath"
        run("mvn", "-q", "-f", CHECKS / "debezium/pom.xml", "dependency:build-classpath",
            f"-Dmdep.outputFile={classpath}")
        cluster = Cluster(testbed, engine_binary=options.postgres,
                          environment={"ENGINE_FAMILY": "postgresql", "DB_USER": USER, "LEADER_TIMEOUT": "2s"})
        entry = cluster.follower()  # Debezium knows only one address, so this node is never killed.
        address = f"host={HOST} port={entry.port} dbname=postgres user={USER} password={PASSWORD}"

        def query(text):
            connection = psycopg2.connect(address)
            connection.autocommit = True
            with connection.cursor() as cursor:
                cursor.execute(text)
                rows = cursor.fetchall() if cursor.description else []
            connection.close()
            return rows

        query("CREATE TABLE events (id INT PRIMARY KEY)")
        receiver = [options.postgres.with_name("pg_recvlogical"), "--dbname", address, "--slot", "plain"]
        run(*receiver, "--create-slot", "--plugin", "test_decoding")
        testbed.spawn("recvlogical", [*receiver, "--start", "--status-interval=1", "--fsync-interval=1",
                                      "--file", testbed.directory / "plain.txt"])
        properties = {
            "name": "bench", "topic.prefix": "bench",
            "connector.class": "io.debezium.connector.postgresql.PostgresConnector", "database.hostname": HOST,
            "database.port": entry.port, "database.user": USER, "database.password": PASSWORD,
            "database.dbname": "postgres", "plugin.name": "pgoutput", "publication.autocreate.mode": "filtered",
            "table.include.list": "public.events", "offset.storage.file.filename": testbed.directory / "offsets",
            "offset.flush.interval.ms": 1000, "retriable.restart.connector.wait.ms": 1000,
            "converter.schemas.enable": "false"}
        testbed.spawn("debezium", ["java", "-XX:TieredStopAtLevel=1", "-cp", classpath.read_text(),
                                   CHECKS / "debezium/Consume.java", *(f"{k}={v}" for k, v in properties.items())])
        testbed.wait_for("the consumers", lambda: len(query("SELECT 1 FROM pg_replication_slots WHERE active")) == 3)

        stop = threading.Event()

        def write():
            cursor = None
            for number in itertools.takewhile(lambda _: not stop.wait(0.01), itertools.count()):
                try:
                    cursor = cursor or psycopg2.connect(address).cursor()
                    cursor.execute(f"INSERT INTO events VALUES ({number})")
                    cursor.connection.commit()
                except psycopg2.Error:
                    cursor = None

        writer = threading.Thread(target=write, daemon=True)
        writer.start()
        others = [node for node in cluster.nodes if node is not entry]
        for crash in range(1, options.crashes + 1):
            if crash == options.crashes // 2:
                reseeded = next(node for node in others if node is not cluster.leader())
                reseeded.api(f"/v1/nodes/{reseeded.name}/reseed", {})
                testbed.wait_for("the reseed", lambda: reseeded.status().get("state") == "RESEEDING", interval=0.02)
                cluster.wait_until_ready()
                others.sort(key=lambda node: node is not reseeded)
            if cluster.leader() is entry or crash == options.crashes // 2:
                entry.api("/v1/cluster/switchover", {"to": others[0].name})
                testbed.wait_for("the switchover", lambda: cluster.leader() is others[0])
                cluster.wait_until_ready()
            time.sleep(2)
            leader = cluster.leader()
            leader.kill()
            leader.start()
            cluster.wait_until_ready()
            say(f"crash {crash}: {leader.name}")
        stop.set()
        writer.join()

        stored = {row[0] for row in query("SELECT id FROM events")}
        consumers = {
            "pg_recvlogical": lambda: [int(number) for number in re.findall(
                r"INSERT: id\[integer\]:(\d+)", (testbed.directory / "plain.txt").read_text())],
            "Debezium": lambda: [json.loads(line)["after"]["id"] for line in
                                 (testbed.directory / "debezium.log").read_text().split("\n")[:-1] if line[:1] == "{"]}
        correct = True
        for name, read in consumers.items():
            testbed.wait_for(f"{name} to catch up", lambda: max(stored) in read(), 90, 1)
            received = read()
            missing, extra = stored - set(received), set(received) - stored
            print(f"{name}: {len(stored)} rows, {len(missing)} missing, {len(extra)} not committed,"
                  f" {len(received) - len(set(received))} repeated")
            correct &= not (missing or extra)
        sys.exit(not correct)


if __name__ == "__main__":
    main()
