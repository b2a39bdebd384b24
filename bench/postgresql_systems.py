"""The systems and the clients with which compare.py measures the PostgreSQL family: Shared DB and Patroni.

Each system has three servers on the same binaries, and a commit waits until two of them have synced it.
"""
import contextlib
import itertools
import json
import pathlib
import random
import re
import select
import time
import urllib.request

import psycopg2

from harness import (CHECKOUT, CLIENT_TIMEOUT_SECONDS, HOST, PASSWORD, USER, Cluster, HAProxy, Sample, Target,
                     kill_trees, node_targets, require_equal_settings, require_program, run, unprivileged_directory)

INSERT = "INSERT INTO inserts (client, payload) VALUES (:client_id, repeat('x', 100));\n"
PATRONI_LOOP_SECONDS = 10
# Patroni copies these settings from Shared DB's engine, because they affect the cost of a write.
SHARED_SETTINGS = ("shared_buffers", "max_wal_size", "checkpoint_timeout", "wal_compression", "wal_log_hints",
                   "wal_level", "wal_keep_size", "max_connections", "shared_preload_libraries")
ACCESS_RULES = [f"host {database} all all scram-sha-256" for database in ("all", "replication")]


def connection_string(*ports):
    return (f"host={','.join([HOST] * len(ports))} port={','.join(map(str, ports))} user={USER} password={PASSWORD}"
            " dbname=postgres sslmode=disable connect_timeout=10")


@contextlib.contextmanager
def session(*ports, read_only=False):
    """Yields a cursor in autocommit mode, on the first port that accepts the login."""
    options = {"options": "-c default_transaction_read_only=on"} if read_only else {}
    with contextlib.closing(psycopg2.connect(connection_string(*ports), **options)) as connection:
        connection.autocommit = True
        yield connection.cursor()


def sql(port, statement):
    """Returns the first column of the result."""
    with session(port) as cursor:
        cursor.execute(statement)
        return [row[0] for row in cursor] if cursor.description else []


def try_sql(port, statement):
    """Returns no rows while the server is unavailable."""
    try:
        return sql(port, statement)
    except psycopg2.OperationalError:
        return []


def engine_settings(port):
    return {name: sql(port, f"SHOW {name}")[0] for name in SHARED_SETTINGS}


def standby_states(port):
    return try_sql(port, "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming' ORDER BY 1")


def wait_for_replay(testbed, port):
    [position] = sql(port, "SELECT pg_current_wal_flush_lsn()")
    testbed.wait_for("the standbys", lambda: sql(
        port, f"SELECT count(*) FROM pg_stat_replication WHERE replay_lsn >= '{position}'") == [2])


class SharedDb(Cluster):
    """Three nodes with the default settings."""

    def __init__(self, testbed, programs, name="cluster", checkout=CHECKOUT, **settings):
        super().__init__(testbed, name, checkout, engine_binary=programs / "postgres", cache_classes=False,
                         environment={"ENGINE_FAMILY": "postgresql", "DB_USER": USER, **settings})


class PatroniNode:
    """A Patroni process and its PostgreSQL server. The timing has Patroni's defaults."""

    def __init__(self, testbed, name, programs, settings, etcd_address, host=HOST):
        self.name, self.host, self.port, self.api_port = name, host, testbed.next_port(), testbed.next_port()
        self._testbed, self._process = testbed, None
        self._directory, self._options = unprivileged_directory(testbed, name)
        self._options["env"]["PATRONI_CONFIGURATION"] = json.dumps({
            "scope": "bench", "name": name, "etcd3": {"host": etcd_address}, "watchdog": {"mode": "off"},
            "restapi": {"listen": f"{host}:{self.api_port}", "connect_address": f"{host}:{self.api_port}"},
            "bootstrap": {
                "dcs": {"synchronous_mode": True, "synchronous_mode_strict": True,
                        "postgresql": {"parameters": settings}},
                "initdb": ["data-checksums", {"locale": "C.UTF-8"}, {"encoding": "UTF8"}]},
            "postgresql": {
                "listen": f"{host}:{self.port}", "connect_address": f"{host}:{self.port}", "bin_dir": str(programs),
                "data_dir": str(self._directory / "data"), "use_pg_rewind": True, "pg_hba": ACCESS_RULES,
                "basebackup": {"checkpoint": "fast"},
                "parameters": {"unix_socket_directories": str(self._directory)},
                "authentication": {"superuser": {"username": USER, "password": PASSWORD},
                                   "replication": {"username": "replicator", "password": PASSWORD}}}})

    def start(self):
        self._process = self._testbed.spawn(self.name, [require_program("patroni")], **self._options)

    def stop(self):
        if self._process:
            self._testbed.stop(self._process)
            self._process = None

    def kill(self):
        kill_trees(self.pid, self.engine_pid)
        self.stop()

    @property
    def pid(self):
        return self._process.pid

    @property
    def engine_pid(self):
        return int((self._directory / "data/postmaster.pid").read_text().split()[0])

    def has_role(self, role):
        try:
            urllib.request.urlopen(f"http://{self.host}:{self.api_port}/{role}", timeout=60).close()
            return True
        except OSError:
            return False


class Patroni:
    """Three nodes in strict synchronous mode behind HAProxy.

    Two choices favor Patroni: the single etcd server never fails, and HAProxy checks the nodes every second.
    """

    ETCD_HOST = HOST

    def __init__(self, testbed, programs, settings):
        self._testbed, etcd_address = testbed, f"{self.ETCD_HOST}:{testbed.next_port()}"
        self._etcd = self._start_etcd(etcd_address)
        self.nodes = [self._create_node(number, programs, settings, etcd_address) for number in (1, 2, 3)]
        for node in self.nodes:
            node.start()
            testbed.callback(node.stop)  # before etcd, for which Patroni would wait
            self.leader()
        self._proxy = HAProxy(testbed, ["option httpchk GET /primary", HAProxy.CHECKS, *(
            f"server {node.name} {node.host}:{node.port} port {node.api_port}" for node in self.nodes)])
        self.port = self._proxy.port
        self.wait_until_ready()
        require_equal_settings("Patroni", engine_settings(self.port), settings)

    def pids(self):
        return [self._proxy.pid, self._etcd.pid, *(pid for node in self.nodes for pid in (node.pid, node.engine_pid))]

    def _create_node(self, number, *arguments):
        return PatroniNode(self._testbed, f"patroni{number}", *arguments)

    def _start_etcd(self, address):
        client_url, peer_url = f"http://{address}", f"http://{HOST}:{self._testbed.next_port()}"
        return self._testbed.spawn("etcd", [
            "etcd", "--data-dir", self._testbed.directory / "etcd", "--listen-client-urls", client_url,
            "--advertise-client-urls", client_url, "--listen-peer-urls", peer_url])

    def _node_with(self, role):
        return self._testbed.wait_for(
            f"Patroni's {role} node", lambda: [node for node in self.nodes if node.has_role(role)], interval=0.5)[0]

    def leader(self):
        return self._node_with("primary")

    def is_healthy(self):
        return standby_states(self.port) == ["async", "sync"]

    def wait_until_ready(self):
        self._testbed.wait_for("Patroni", self.is_healthy, interval=0.5)
        self._node_with("synchronous")

    def recover(self, lost):
        lost.start()
        self.wait_until_ready()

    def catch_up(self):
        wait_for_replay(self._testbed, self.port)


def complete(connection, timeout=CLIENT_TIMEOUT_SECONDS):
    """Waits for the current operation. Unlike a blocking connection, it gives up on a silent server."""
    while (state := connection.poll()) != psycopg2.extensions.POLL_OK:
        reading = state == psycopg2.extensions.POLL_READ
        if not any(select.select([connection] * reading, [connection] * (not reading), [], timeout)):
            raise psycopg2.OperationalError("the server does not answer")


@contextlib.contextmanager
def writer(port):
    def insert(key):
        cursor.execute("INSERT INTO writes VALUES (%s)", [key])
        complete(connection)

    with contextlib.closing(psycopg2.connect(connection_string(port), async_=True)) as connection:
        complete(connection)
        cursor = connection.cursor()
        yield insert


class Family:
    CASES = list(itertools.product(("insert", "tpcb-like"), (1, 16, 64))) + [("login", 1)]
    ERRORS = psycopg2.Error

    def __init__(self, testbed, binary):
        installed = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"), default="postgres")
        self._testbed, self.programs = testbed, require_program(binary or installed).resolve().parent
        insert = testbed.directory / "insert.sql"
        insert.write_text(INSERT)
        self._scripts = {"insert": [f"--file={insert}"], "tpcb-like": ["--builtin=tpcb-like"],
                         "login": ["--builtin=select-only", "--connect"]}

    def version(self):
        return "PostgreSQL " + run(self.programs / "postgres", "--version").split()[2]

    def targets(self, baseline):
        cluster = SharedDb(self._testbed, self.programs)
        ours = node_targets("Shared DB", cluster)
        if baseline:
            return node_targets("Baseline", SharedDb(self._testbed, self.programs, "baseline", baseline)) + ours
        patroni = Patroni(self._testbed, self.programs, engine_settings(cluster.port))
        return [Target.of("Patroni", patroni, fails_over=True), *ours]

    def _pgbench(self, port, *arguments):
        return run(self.programs / "pgbench", *arguments, connection_string(port))

    def load(self, system):
        self._pgbench(system.port, "--initialize", "--quiet", "--scale=16")
        sql(system.port, "DROP TABLE IF EXISTS inserts;"
                         " CREATE TABLE inserts (id bigserial PRIMARY KEY, client int, payload text)")

    def run(self, port, workload, connections, seconds):
        """Repeats the run for longer if the logins, which pgbench counts as part of its duration, leave too little."""
        directory, transactions = self._testbed.directory, 0
        for duration in itertools.count(seconds + connections // 32, 2):
            output = self._pgbench(
                port, *self._scripts[workload], "--no-vacuum",
                f"--client={connections}", f"--time={duration}", "--log", f"--log-prefix={directory / 'latencies'}")
            [log] = directory.glob("latencies.*")
            latencies = [int(line.split()[2]) / 1000 for line in log.read_text().splitlines()]
            log.unlink()
            transactions += len(latencies)
            rate = re.search(r"tps = (\S+)", output)
            if rate and len(latencies) / float(rate[1]) > seconds / 2:
                return Sample.of(float(rate[1]), latencies)._replace(transactions=transactions)

    @staticmethod
    def prepare_fault(system):
        sql(system.port, "DROP TABLE IF EXISTS writes; CREATE TABLE writes (id int PRIMARY KEY)")
        system.catch_up()
        if isinstance(system, Patroni):
            sql(system.port, "CHECKPOINT")  # A rewound leader needs the WAL since then, which the next one may delete.
            # Otherwise each fault would come just after the leader has renewed its lease.
            time.sleep(random.uniform(0, PATRONI_LOOP_SECONDS))

    @staticmethod
    def connections(system, ports):
        return map(writer, itertools.cycle(ports))

    @staticmethod
    def stored_keys(system):
        return sql(system.port, "SELECT id FROM writes")
