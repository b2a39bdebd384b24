"""The replicated PostgreSQL systems that postgresql.py compares: Shared DB, native replication and Patroni.

Each system has three servers on the same binaries, and a commit waits until two of them have synced it. Each has the
methods `cpu` and `catch_up`. The systems with automatic failover also have `ports`, `leader` and `switch_over`.
"""
import contextlib
import json
import os
import pwd
import urllib.request

import psycopg2

from harness import HOST, PASSWORD, USER, Cluster, cpu_seconds, kill_trees, run, tree_cpu_seconds

# The other systems copy these settings from Shared DB's engine, because they affect the cost of a write.
SHARED_SETTINGS = ("shared_buffers", "max_wal_size", "checkpoint_timeout", "wal_compression", "wal_log_hints")
ACCESS_RULES = [f"host {database} all {HOST}/32 scram-sha-256" for database in ("all", "replication")]


def connection_string(*ports):
    return (f"host={','.join([HOST] * len(ports))} port={','.join(map(str, ports))} user={USER} password={PASSWORD}"
            " dbname=postgres sslmode=disable connect_timeout=10")


@contextlib.contextmanager
def session(*ports):
    """Yields a cursor in autocommit mode, on the first port that accepts the login."""
    with contextlib.closing(psycopg2.connect(connection_string(*ports))) as connection:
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


def standby_states(port):
    return try_sql(port, "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming' ORDER BY 1")


def wait_for_replay(testbed, port):
    [position] = sql(port, "SELECT pg_current_wal_flush_lsn()")
    testbed.wait_for("the standbys", lambda: sql(
        port, f"SELECT count(*) FROM pg_stat_replication WHERE replay_lsn >= '{position}'") == [2])


def unprivileged_directory(testbed, name):
    """Creates a directory. Returns it, and the options for processes that work in it. PostgreSQL refuses root."""
    directory = testbed.directory / name
    directory.mkdir()
    options = {"cwd": directory, "env": os.environ | {"HOME": str(directory)}}
    if os.getuid() == 0:
        user = pwd.getpwnam("nobody")
        testbed.directory.chmod(0o711)
        os.chown(directory, user.pw_uid, user.pw_gid)
        options |= {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
    return directory, options


class SharedDb(Cluster):
    """Three nodes with the default settings. A client lists all of them in its connection string."""

    def __init__(self, testbed, programs):
        super().__init__(testbed, engine_binary=programs / "postgres",
                         environment={"ENGINE_FAMILY": "postgresql", "DB_USER": USER})

    def engine_settings(self):
        port = self.leader().port
        return {name: sql(port, f"SHOW {name}")[0] for name in SHARED_SETTINGS}

    def ports(self):
        """Lists the leader first, so that a client loses its connection when the leader is killed."""
        return [node.port for node in (self.leader(), *self.followers())]


class Native:
    """A primary that waits for either of two standbys. It has no proxy and no failover."""

    def __init__(self, testbed, programs, settings):
        self._testbed, self.port = testbed, testbed.next_port()
        directory, options = unprivileged_directory(testbed, "native")
        settings = settings | {"listen_addresses": HOST, "unix_socket_directories": "",
                               "synchronous_standby_names": "ANY 1 (*)"}

        def start(name, port):
            return testbed.spawn(f"native-{name}", [programs / "postgres", "-D", name, "-p", port, *(
                f"--{setting}={value}" for setting, value in settings.items())], **options).pid

        (directory / "password").write_text(PASSWORD)
        (directory / "password").chmod(0o644)
        run(programs / "initdb", "primary", "--username", USER, "--pwfile=password", "--auth=scram-sha-256",
            "--data-checksums", "--no-locale", "--encoding=UTF8", **options)
        self._primary, self._standbys = start("primary", self.port), []
        testbed.wait_for("the primary", lambda: try_sql(self.port, "SELECT 1"))
        for name in "standby1", "standby2":
            run(programs / "pg_basebackup", "--pgdata", name, "--dbname", connection_string(self.port),
                "--write-recovery-conf", "--checkpoint=fast", **options)
            self._standbys.append(start(name, testbed.next_port()))
        testbed.wait_for("the standbys", lambda: standby_states(self.port) == ["quorum", "quorum"])

    def cpu(self):
        return {"primary": tree_cpu_seconds(self._primary), "standbys": sum(map(tree_cpu_seconds, self._standbys))}

    def catch_up(self):
        wait_for_replay(self._testbed, self.port)


class PatroniNode:
    """A Patroni process and its PostgreSQL server. The timing has Patroni's defaults."""

    def __init__(self, testbed, name, programs, settings, etcd_port):
        self.name, self.port, self.api_port = name, testbed.next_port(), testbed.next_port()
        self._testbed, self._process = testbed, None
        self._directory, self._options = unprivileged_directory(testbed, name)
        self._options["env"]["PATRONI_CONFIGURATION"] = json.dumps({
            "scope": "bench", "name": name, "etcd3": {"host": f"{HOST}:{etcd_port}"}, "watchdog": {"mode": "off"},
            "restapi": {"listen": f"{HOST}:{self.api_port}", "connect_address": f"{HOST}:{self.api_port}"},
            "bootstrap": {
                "dcs": {"synchronous_mode": True, "synchronous_mode_strict": True},
                "initdb": ["data-checksums", "no-locale", {"encoding": "UTF8"}]},
            "postgresql": {
                "listen": f"{HOST}:{self.port}", "connect_address": f"{HOST}:{self.port}", "bin_dir": str(programs),
                "data_dir": str(self._directory / "data"), "use_pg_rewind": True, "pg_hba": ACCESS_RULES,
                "basebackup": {"checkpoint": "fast"},
                "parameters": settings | {"unix_socket_directories": str(self._directory)},
                "authentication": {"superuser": {"username": USER, "password": PASSWORD},
                                   "replication": {"username": "replicator", "password": PASSWORD}}}})

    def start(self):
        self._process = self._testbed.spawn(self.name, ["patroni"], **self._options)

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

    def request(self, path, body=None):
        urllib.request.urlopen(f"http://{HOST}:{self.api_port}{path}", body and json.dumps(body).encode(), 60).close()

    def has_role(self, role):
        try:
            self.request(f"/{role}")
            return True
        except OSError:
            return False


class Patroni:
    """Three nodes in strict synchronous mode behind HAProxy.

    Two choices favor Patroni: the single etcd server never fails, and HAProxy checks the nodes every second.
    """

    def __init__(self, testbed, programs, settings):
        self._testbed, self.port, etcd_port = testbed, testbed.next_port(), testbed.next_port()
        self._etcd = self._start_etcd(etcd_port)
        self.nodes = [PatroniNode(testbed, f"patroni{number}", programs, settings, etcd_port) for number in (1, 2, 3)]
        for node in self.nodes:
            node.start()
            testbed.callback(node.stop)  # before etcd, for which Patroni would wait
            self.leader()
        self._haproxy = self._start_haproxy()
        self.wait_until_ready()

    def _start_etcd(self, port):
        client_url, peer_url = f"http://{HOST}:{port}", f"http://{HOST}:{self._testbed.next_port()}"
        etcd = self._testbed.spawn("etcd", [
            "etcd", "--data-dir", self._testbed.directory / "etcd", "--listen-client-urls", client_url,
            "--advertise-client-urls", client_url, "--listen-peer-urls", peer_url])
        return etcd.pid

    def _start_haproxy(self):
        config = self._testbed.directory / "haproxy.cfg"
        config.write_text(f"""
            global
                nbthread 1
                maxconn 2000
            listen primary
                mode tcp
                timeout connect 5s
                timeout check 5s
                timeout client 10m
                timeout server 10m
                bind {HOST}:{self.port}
                option httpchk GET /primary
                default-server check inter 1s fall 2 rise 1 on-marked-down shutdown-sessions\n""" + "".join(
            f"server {node.name} {HOST}:{node.port} port {node.api_port}\n" for node in self.nodes))
        return self._testbed.spawn("haproxy", ["haproxy", "-db", "-f", config]).pid

    def _node_with(self, role):
        return self._testbed.wait_for(
            f"Patroni's {role} node", lambda: [node for node in self.nodes if node.has_role(role)], interval=0.5)[0]

    def leader(self):
        return self._node_with("primary")

    def ports(self):
        return [self.port]

    def wait_until_ready(self):
        self._testbed.wait_for("Patroni", lambda: standby_states(self.port) == ["async", "sync"], interval=0.5)
        self._node_with("synchronous")

    def switch_over(self):
        leader = self.leader()
        leader.request("/switchover", {"leader": leader.name, "candidate": self._node_with("synchronous").name})

    def cpu(self):
        leader = self.leader()
        return {"primary": tree_cpu_seconds(leader.engine_pid),
                "standbys": sum(tree_cpu_seconds(node.engine_pid) for node in self.nodes if node is not leader),
                "HAProxy": cpu_seconds(self._haproxy),
                "Patroni and etcd": cpu_seconds(self._etcd) + sum(cpu_seconds(node.pid) for node in self.nodes)}

    def catch_up(self):
        wait_for_replay(self._testbed, self.port)
