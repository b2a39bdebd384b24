"""The systems and the clients with which compare.py measures the MySQL family. All systems run the same MariaDB."""
import contextlib
import functools
import itertools
import re

import pymysql

from harness import (CHECKOUT, CLIENT_TIMEOUT_SECONDS, HOST, PASSWORD, TABLE_ROWS, USER, Cluster, Engine, HAProxy,
                     Sample, Target, node_targets, require_equal_settings, require_program, run, sql)

GALERA_LIBRARY = "/usr/lib/galera/libgalera_smm.so"
# The peers copy these settings from Shared DB's engine, because they affect the cost of a statement.
SHARED_SETTINGS = ("character_set_server", "collation_server", "innodb_buffer_pool_size", "innodb_log_file_size",
                   "performance_schema", "binlog_row_image", "binlog_row_metadata", "binlog_checksum",
                   "binlog_annotate_row_events", "binlog_file_cache_size", "max_binlog_size")


def engine_settings(port):
    [values] = sql(port, "SELECT " + ", ".join(f"@@global.{name}" for name in SHARED_SETTINGS))
    return dict(zip(SHARED_SETTINGS, values))


def status(port, name):
    """Returns a status variable, or None while the server refuses the query."""
    with contextlib.suppress(RuntimeError):
        return sql(port, f"SHOW STATUS LIKE '{name}'")[0][1]


class SemiSync:
    """MariaDB's own replication behind HAProxy: a durable source, and two semi-synchronous replicas that do not sync.

    A commit becomes visible after one replica has received it (AFTER_SYNC), and never falls back to asynchronous
    replication. Each replica writes a binlog, so that it could replace the source.
    """

    SOURCE = ["--rpl-semi-sync-master-enabled=1", "--rpl-semi-sync-master-wait-point=AFTER_SYNC",
              "--rpl-semi-sync-master-timeout=3600000"]
    REPLICA = ["--rpl-semi-sync-slave-enabled=1", "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2",
               "--log-slave-updates", "--slave-parallel-threads=4", "--slave-parallel-mode=optimistic"]

    def __init__(self, testbed, binary, options):
        self._source = Engine(testbed, binary, "source", options + self.SOURCE)
        self._replicas = [Engine(testbed, binary, f"replica{number}", options + self.REPLICA) for number in (1, 2)]
        for replica in self._replicas:
            sql(replica.port, f"CHANGE MASTER TO master_host='{HOST}', master_port={self._source.port},"
                              f" master_user='{USER}', master_password='{PASSWORD}', master_use_gtid=slave_pos,"
                              " master_ssl=0; START SLAVE")
        testbed.wait_for("the replicas", lambda: status(self._source.port, "Rpl_semi_sync_master_clients") == "2")
        self._proxy = HAProxy(testbed, [f"server source {HOST}:{self._source.port}"])
        self.port = self._proxy.port
        self.nodes = [self._source, *self._replicas]

    def pids(self):
        return [server.pid for server in (self._proxy, *self.nodes)]

    def leader(self):
        return self._source

    def catch_up(self):
        if (unacknowledged := status(self._source.port, "Rpl_semi_sync_master_no_tx")) != "0":
            raise RuntimeError(f"the source committed {unacknowledged} transactions without a replica")
        [[position]] = sql(self._source.port, "SELECT @@gtid_binlog_pos")
        for replica in self._replicas:
            if sql(replica.port, f"SELECT MASTER_GTID_WAIT('{position}', 900)") != [["0"]]:
                raise RuntimeError(f"{replica.name} did not catch up")


def galera_options(name, members, group, incremental, snapshot):
    """The last three arguments are the node's addresses for the group, and for the two kinds of state transfer."""
    return ["--skip-log-bin", "--innodb-autoinc-lock-mode=2", "--wsrep-on", "--wsrep-slave-threads=4",
            f"--wsrep-provider={GALERA_LIBRARY}", f"--wsrep-cluster-address=gcomm://{','.join(members)}",
            f"--wsrep-node-address={group}", f"--wsrep-node-name={name}",
            f"--wsrep-provider-options=gmcast.listen_addr=tcp://{group};ist.recv_addr={incremental}",
            f"--wsrep-sst-receive-address={snapshot}"]


def galera_proxy(testbed, servers):
    """Sends all clients to the first server that is up. `servers` maps names to addresses."""
    return HAProxy(testbed, ["option mysql-check user haproxy post-41", HAProxy.CHECKS, *(
        f"server {name} {address}{' backup' if position else ''}"
        for position, (name, address) in enumerate(servers.items()))])


class Galera:
    """Three durable nodes without a binlog, with Galera's default timing. HAProxy sends all clients to one node."""

    def __init__(self, testbed, binary, options):
        self._testbed = testbed
        self._nodes = [Engine(testbed, binary, f"galera{number}", options, unprivileged=True) for number in (1, 2, 3)]
        sql(self.leader().port, f"CREATE USER haproxy@'{HOST}'")
        self._addresses = {node: [f"{HOST}:{testbed.next_port()}" for _ in range(3)] for node in self._nodes}
        for node in self._nodes:
            node.stop()
            self._start(node, *["--wsrep-new-cluster"] * (node is self.leader()))
        self._proxy = galera_proxy(testbed, {node.name: f"{HOST}:{node.port}" for node in self._nodes})
        self.port = self._proxy.port
        self._await_proxy()

    def pids(self):
        return [server.pid for server in (self._proxy, *self._nodes)]

    def _start(self, node, *options):
        members = [addresses[0] for addresses in self._addresses.values()]
        node.start(*galera_options(node.name, members, *self._addresses[node]), *options)
        self._testbed.wait_for(node.name, lambda: status(node.port, "wsrep_local_state_comment") == "Synced")

    def _await_proxy(self):
        def reaches_leader():
            with contextlib.suppress(RuntimeError):
                return sql(self.port, "SELECT @@port") == [[str(self.leader().port)]]

        self._testbed.wait_for("HAProxy", reaches_leader)

    def leader(self):
        return self._nodes[0]

    def node_ports(self):
        """Returns the ports of the nodes themselves, beginning with the one that HAProxy uses."""
        return [node.port for node in self._nodes]

    def recover(self, lost):
        self._start(lost)
        self._await_proxy()

    def catch_up(self):
        for node in self._nodes:
            sql(node.port, "SET wsrep_sync_wait = 1; SELECT 1 FROM mysql.db")


@contextlib.contextmanager
def writer(port):
    with contextlib.closing(pymysql.connect(
            host=HOST, port=port, user=USER, password=PASSWORD, autocommit=True, ssl_disabled=True,
            connect_timeout=CLIENT_TIMEOUT_SECONDS, read_timeout=CLIENT_TIMEOUT_SECONDS)) as connection:
        yield functools.partial(connection.cursor().execute, "INSERT INTO faults.writes VALUES (%s)")


def sysbench(port, workload, *arguments):
    """Inserts have their own tables, which start empty. The tables of the other workloads thus keep their size."""
    database, rows = ("inserts", 0) if workload == "insert" else ("sbtest", TABLE_ROWS)
    return run("sysbench", f"oltp_{workload}", "--tables=4", f"--table-size={rows}", "--db-driver=mysql",
               f"--mysql-host={HOST}", f"--mysql-port={port}", f"--mysql-user={USER}", f"--mysql-password={PASSWORD}",
               f"--mysql-db={database}", "--db-ps-mode=disable", "--rand-type=uniform", *arguments)


class Family:
    CASES = [*itertools.product(("insert", "write_only", "read_write"), (1, 16, 64)), ("point_select", 16)]
    ERRORS = pymysql.MySQLError

    def __init__(self, testbed, binary):
        self._testbed, self.binary = testbed, require_program(binary or "/usr/sbin/mariadbd")

    def version(self):
        return "MariaDB " + re.search(r"Ver ([\d.]+)", run(self.binary, "--version"))[1]

    def targets(self, baseline):
        def cluster(name, checkout):
            return Cluster(self._testbed, name, checkout, engine_binary=self.binary, cache_classes=False)

        ours = node_targets("Shared DB", cluster("cluster", CHECKOUT))
        if baseline:
            return node_targets("Baseline", cluster("baseline", baseline)) + ours
        settings = engine_settings(ours[0].port())
        options = [f"--{name}={value}" for name, value in settings.items()]
        peers = [system(self._testbed, self.binary, options=options) for system in (SemiSync, Galera, Engine)]
        for peer in peers:
            require_equal_settings(type(peer).__name__, engine_settings(peer.port), settings)
        semi_sync, galera, single = peers
        return [Target.of("Semi-sync", semi_sync), Target.of("Galera", galera, fails_over=True), *ours,
                Target.of("One server", single)]

    @staticmethod
    def load(system):
        for database, workload in ("sbtest", "read_write"), ("inserts", "insert"):
            sql(system.port, f"DROP DATABASE IF EXISTS {database}; CREATE DATABASE {database}")
            # Galera numbers rows in steps of three, but the workloads expect consecutive keys.
            sysbench(system.port, workload, f"--auto-inc={'on' if workload == 'insert' else 'off'}", "prepare")

    @staticmethod
    def run(port, workload, connections, seconds):
        output = sysbench(port, workload, f"--threads={connections}", f"--time={seconds}", "--percentile=99", "run")
        figures = re.search(r"transactions: +(\d+) +\((\S+) per sec.*percentile: +(\S+)", output, re.DOTALL)
        return Sample(int(figures[1]), float(figures[2]), float(figures[3]))

    @staticmethod
    def prepare_fault(system):
        sql(system.port, "DROP DATABASE IF EXISTS faults; CREATE DATABASE faults;"
                         " CREATE TABLE faults.writes (id INT PRIMARY KEY)")
        system.catch_up()

    @staticmethod
    def connections(system, ports):
        return map(writer, itertools.cycle(ports))

    @staticmethod
    def stored_keys(system):
        return [int(key) for [key] in sql(system.port, "SELECT id FROM faults.writes")]
