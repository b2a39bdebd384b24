"""The systems of outages.py, each on three machines: Shared DB with each engine, Galera and Patroni."""
import contextlib
import http.client
import typing

import mysql_systems
import postgresql_systems
from harness import CHECKOUT, HOST, PASSWORD, USER, Cluster, Engine, Node, require_program, run, sql
from machines import CLIENT_ADDRESS
from outage_clients import PATIENCE_SECONDS, MongoSession, MySqlSession, PostgresSession

HAPROXY_FILE = CHECKOUT / "docs/deploy/haproxy.cfg"
HAPROXY_PORT, CLIENT_PORT, ADMIN_PORT = 3306, 3307, 8008  # as in that file


class EngineChoice(typing.NamedTuple):
    family: str
    session_class: type
    program: str | None  # None selects the packaged engine.
    settings: dict

    @property
    def binary(self):
        return self.program and require_program(self.program).resolve()

    def prepare(self):
        """Builds the jars, and caches their classes as an installation does. A build needs the real network."""
        run(CHECKOUT / "shareddb", "prepare", "--engine", self.family,
            *(("--engine-binary", self.binary) if self.binary else ()))


ENGINES = {
    # A cluster that exposes the packaged MariaDB has a permanent warning, so it would never be fully healthy.
    "MariaDB": EngineChoice("mysql", MySqlSession, "mariadbd-10.11", {}),
    "MySQL": EngineChoice("mysql", MySqlSession, "mysqld", {}),
    "PostgreSQL": EngineChoice("postgresql", PostgresSession, None, {"DB_USER": USER}),
    # Without a limit, the clients could not use up the engine's connections.
    "MongoDB": EngineChoice("mongodb", MongoSession, "mongod", {"ENGINE_OPTIONS": "--maxConns=100"})}


def _read_counters(session_class, address):
    with contextlib.closing(session_class(address, PATIENCE_SECONDS)) as session:
        return session.counters()


class MachineNode(Node):
    """A node that has a machine to itself, with a second disk for its engine."""

    API_TIMEOUT_SECONDS = 3

    def __init__(self, machine, cluster_name, name, checkout):
        super().__init__(machine, cluster_name, name, checkout)
        self.machine, self.port, self.admin_port = machine, CLIENT_PORT, ADMIN_PORT
        self.client_address, self.engine_disk = (machine.service_address, self.port), self.directory / "data"
        self.environment |= {"BIND_ADDRESS": "0.0.0.0", "ADVERTISE_HOST": machine.name, "CLIENT_PORT": self.port,
                             "ADMIN_PORT": self.admin_port}
        machine.mount_disk(self.engine_disk)

    def kill(self):
        self.machine.kill_all()
        self.stop()

    def restart_if_exited(self):
        """Does the work of a supervisor."""
        if self._process.poll() is not None:
            self.kill()
            self.start()

    def api(self, path, body=None, method=None):
        """Calls from the node's machine with the node's own token, which needs neither the network nor an engine."""
        self.authorization = {"Authorization": "Bearer " + (self.directory / "api.token").read_text().strip()}
        with self.machine.entered():
            return super().api(path, body, method)

    def _try_get(self, path):
        with contextlib.suppress(OSError, http.client.HTTPException):
            return self.api(path)

    def view(self):
        """Returns the response to GET /v1/cluster, or None while the node does not answer."""
        return self._try_get("/v1/cluster")

    def is_primary(self):
        with contextlib.closing(http.client.HTTPConnection(self.machine.service_address, self.admin_port, 2)) as check:
            try:
                check.request("GET", "/primary")
                return check.getresponse().status == 200
            except (OSError, http.client.HTTPException):
                return False


class SharedDb(Cluster):
    """Three nodes with the default timing, and HAProxy with the file that the documentation supplies."""

    def __init__(self, testbed, network, machines, engine):
        self.network, self._machines = network, machines
        self.family, self.session_class = engine.family, engine.session_class
        super().__init__(testbed, engine_binary=engine.binary, start=False, cache_classes=False,
                         environment={"ENGINE_FAMILY": engine.family, **engine.settings})
        self.observed_nodes, self.haproxy_address = self.nodes, (HOST, HAPROXY_PORT)
        for node in self.nodes:
            node.environment["PEERS"] = ",".join(f"{peer.machine.name}:{peer.cluster_port}" for peer in self.nodes)
            node.start()
        self.wait_until_ready()
        testbed.spawn("haproxy", [require_program("haproxy"), "-db", "-f", HAPROXY_FILE])

    def _create_node(self, cluster_name, number, checkout):
        return MachineNode(self._machines[number - 1], cluster_name, f"node{number}", checkout)

    def version(self):
        engine = self.leader().status()["engine"]
        return f"{engine['product']} {engine['version']}"

    def epoch(self):
        return int(self.leader().api("/v1/cluster")["epoch"])

    def process_ids(self):
        return {pid for node in self.nodes for pid in (node.pid, node.engine_pid)}

    def supervise(self):
        for node in self.nodes:
            node.restart_if_exited()

    def is_healthy(self):
        views = [node.view() for node in self.nodes]
        return all(view and view["health"]["level"] == "ok" and view["quorum"]["canLose"] == 1 for view in views)

    def describe_health(self):
        return "; ".join(f"{node.name}: {(node.view() or {}).get('health')}" for node in self.nodes)

    def counters_of(self, node):
        port = node.status()["engine"]["port"]
        with node.machine.entered():
            return _read_counters(self.session_class, (HOST, port))


class Peer:
    """Another product. Its only client uses HAProxy."""

    observed_nodes = ()

    def supervise(self):
        """Does nothing, because the faults of the peers end no process."""

    def describe_health(self):
        return "see the logs"

    def counters_of(self, node):
        return _read_counters(self.session_class, (node.machine.address, node.port))


class GaleraNode(Engine):
    def __init__(self, machine, binary):
        self.machine = machine
        with machine.entered():
            super().__init__(machine, binary, "galera", ["--bind-address=0.0.0.0"], unprivileged=True)
            sql(self.port, f"CREATE USER haproxy; GRANT ALL ON *.* TO {USER} IDENTIFIED BY '{PASSWORD}'")

    def join(self, machines, *options):
        members = [f"{machine.address}:4567" for machine in machines]
        addresses = [f"{self.machine.address}:{port}" for port in (4567, 4568, 4444)]
        self.stop()
        with self.machine.entered():
            self.start(*mysql_systems.galera_options(self.machine.name, members, *addresses), *options)
        self.machine.wait_for(f"Galera on {self.machine.name}", self.is_synced)

    def is_synced(self):
        with self.machine.entered():
            return mysql_systems.status(self.port, "wsrep_local_state_comment") == "Synced"


class Galera(Peer):
    """The Galera cluster of compare.py."""

    family, session_class = "mysql", MySqlSession

    def __init__(self, testbed, network, machines):
        self.network, self._engine = network, mysql_systems.Family(testbed, None)
        self.nodes = [GaleraNode(machine, self._engine.binary) for machine in machines]
        for node in self.nodes:
            node.join(machines, *["--wsrep-new-cluster"] * (node is self.leader()))
        servers = {node.machine.name: f"{node.machine.address}:{node.port}" for node in self.nodes}
        self.haproxy_address = HOST, mysql_systems.galera_proxy(testbed, servers).port

    def version(self):
        return self._engine.version()

    def leader(self):
        return self.nodes[0]

    def is_healthy(self):
        return all(node.is_synced() for node in self.nodes)


class Patroni(Peer, postgresql_systems.Patroni):
    """The Patroni cluster of compare.py. Its etcd server runs beside the clients, where no fault reaches it."""

    family, session_class = "postgresql", PostgresSession
    ETCD_HOST = CLIENT_ADDRESS

    def __init__(self, testbed, network, machines):
        self.network, self._machines, self._engine = network, machines, postgresql_systems.Family(testbed, None)
        super().__init__(testbed, self._engine.programs, settings={})
        self.haproxy_address = HOST, self.port

    def _create_node(self, number, *arguments):
        machine = self._machines[number - 1]
        node = postgresql_systems.PatroniNode(machine, f"patroni{number}", *arguments, host=machine.address)
        node.machine = machine
        return node

    def version(self):
        return self._engine.version()


PEERS = {"Galera": Galera, "Patroni": Patroni}
PEER_FAULTS = ("network-outage", "frozen-disk")


def start_system(name, testbed, network, machines):
    if name in PEERS:
        return PEERS[name](testbed, network, machines)
    return SharedDb(testbed, network, machines, ENGINES[name])
