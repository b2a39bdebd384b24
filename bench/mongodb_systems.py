"""The systems and the clients with which compare.py measures the MongoDB family: Shared DB and a plain replica set."""
import contextlib
import itertools
import secrets

import pymongo

from harness import (CHECKOUT, CLIENT_TIMEOUT_SECONDS, HOST, PASSWORD, TABLE_ROWS, USER, Cluster, HAProxy, Target,
                     is_listening, kill_trees, node_targets, require_program, run)
from mongodb_load import DATABASE, PAYLOAD, WORKLOADS, Load

CACHE_MEGABYTES = 512


def connect(*ports, **options):
    return pymongo.MongoClient([f"{HOST}:{port}" for port in ports],
                               **{"username": USER, "password": PASSWORD, **options})


def wait_for_secondaries(testbed, primary):
    """Waits until both secondaries have applied everything that the primary has written."""
    def positions():
        return [member["optime"]["ts"] for member in primary.admin.command("replSetGetStatus")["members"]]

    newest = max(positions())
    testbed.wait_for("the secondaries", lambda: min(positions()) >= newest, interval=0.05)


class SharedDb(Cluster):
    """Three nodes with the default timing."""

    def __init__(self, testbed, mongod, name="cluster", checkout=CHECKOUT):
        super().__init__(testbed, name, checkout, engine_binary=mongod, cache_classes=False,
                         environment={"ENGINE_FAMILY": "mongodb", "REPLICA_SET_NAME": "off",
                                      "ENGINE_MEMORY": f"{CACHE_MEGABYTES}MiB"})

    def connect(self, ports=None, **options):
        return connect(*ports or [self.port], **options)

    def catch_up(self):
        """Also waits for the archive, which trails the acknowledged writes."""
        with self.connect() as client:
            wait_for_secondaries(self._testbed, client)
        leader, seqs = self.leader(), [None]

        def is_archived():
            seqs.append(leader.status()["committedSeq"])
            return seqs[-1] == seqs[-2]

        self._testbed.wait_for("the archive", is_archived, interval=0.6)


class Member:
    """A mongod without an operator."""

    def __init__(self, testbed, mongod, name, key_file):
        self._testbed, self._name, self.port, self._process = testbed, name, testbed.next_port(), None
        data = testbed.directory / name
        data.mkdir()
        self._command = [mongod, f"--dbpath={data}", f"--port={self.port}", f"--bind_ip={HOST}", "--nounixsocket",
                         "--quiet", "--replSet=plain", f"--keyFile={key_file}",
                         f"--wiredTigerCacheSizeGB={CACHE_MEGABYTES / 1024}",
                         "--setParameter=shutdownTimeoutMillisForSignaledShutdown=0"]
        self.start()
        self.client = testbed.enter_context(connect(
            self.port, username="__system", password=key_file.read_text(), authSource="local", directConnection=True))

    def start(self):
        self._process = self._testbed.spawn(self._name, self._command)

    def kill(self):
        kill_trees(self.pid)
        self._testbed.stop(self._process)

    @property
    def pid(self):
        return self._process.pid

    engine_pid = pid

    def reports(self, flag):
        try:
            return is_listening(self.port) and self.client.admin.command("hello")[flag]
        except pymongo.errors.ConnectionFailure:
            return False


class Plain:
    """A replica set with the default timing. `port` leads through HAProxy to its first primary."""

    def __init__(self, testbed, mongod):
        self._testbed = testbed
        key_file = testbed.directory / "plain.key"
        key_file.touch(0o600)
        key_file.write_text(secrets.token_hex())
        self.nodes = [Member(testbed, mongod, f"plain{number}", key_file) for number in (1, 2, 3)]
        testbed.wait_for("the members", lambda: all(is_listening(node.port) for node in self.nodes))
        self.nodes[0].client.admin.command("replSetInitiate", {"_id": "plain", "members": [
            {"_id": number, "host": f"{HOST}:{node.port}"} for number, node in enumerate(self.nodes)]})
        self.wait_until_ready()
        admin = self.leader().client.admin
        admin.command("createUser", USER, pwd=PASSWORD, roles=["root"])
        admin.command("setDefaultRWConcern", defaultWriteConcern={"w": "majority"})
        self._proxy = HAProxy(testbed, [f"server primary {HOST}:{self.leader().port}"])
        self.port = self._proxy.port

    def pids(self):
        return [server.pid for server in (self._proxy, *self.nodes)]

    def connect(self, ports=None, **options):
        """Ignores the ports, because the driver discovers the primary itself."""
        return connect(*(node.port for node in self.nodes), replicaSet="plain", **options)

    def _nodes_with(self, flag):
        return [node for node in self.nodes if node.reports(flag)]

    def leader(self):
        return self._testbed.wait_for("a primary", lambda: self._nodes_with("isWritablePrimary"))[0]

    def wait_until_ready(self):
        self.leader()
        self._testbed.wait_for("the secondaries", lambda: len(self._nodes_with("secondary")) == 2)

    def recover(self, lost):
        lost.start()
        self.wait_until_ready()

    def catch_up(self):
        wait_for_secondaries(self._testbed, self.leader().client)


@contextlib.contextmanager
def writer(system, ports):
    timeout = CLIENT_TIMEOUT_SECONDS * 1000
    with system.connect(ports, socketTimeoutMS=timeout, connectTimeoutMS=timeout) as client:
        yield lambda key: client[DATABASE].writes.insert_one({"_id": key})


class Family:
    CASES = list(itertools.product(WORKLOADS, (1, 16)))
    ERRORS = pymongo.errors.PyMongoError

    def __init__(self, testbed, binary):
        self._testbed, self._binary = testbed, require_program(binary or "mongod").resolve()

    def version(self):
        return "MongoDB " + run(self._binary, "--version").split()[2].lstrip("v")

    def targets(self, baseline):
        ours = node_targets("Shared DB", SharedDb(self._testbed, self._binary))
        if baseline:
            return node_targets("Baseline", SharedDb(self._testbed, self._binary, "baseline", baseline)) + ours
        return [Target.of("Replica set", Plain(self._testbed, self._binary), fails_over=True), *ours]

    @staticmethod
    def load(system):
        with system.connect() as client:
            client.drop_database(DATABASE)
            client[DATABASE].create_collection("inserts")
            client[DATABASE].items.insert_many({"_id": key, "n": 0, "payload": PAYLOAD} for key in range(TABLE_ROWS))

    @staticmethod
    def run(port, workload, connections, seconds):
        with Load(port, connections) as load:
            return load.run(workload, seconds)

    @staticmethod
    def prepare_fault(system):
        with system.connect() as client:
            client[DATABASE].writes.drop()
            client[DATABASE].command("create", "writes", writeConcern={"w": 3})  # Each member replicates again.

    @staticmethod
    def connections(system, ports):
        """Gives the driver all ports at once, because it changes the server by itself."""
        return (writer(system, ports) for _ in itertools.count())

    @staticmethod
    def stored_keys(system):
        with system.connect() as client:
            return client[DATABASE].writes.distinct("_id")
