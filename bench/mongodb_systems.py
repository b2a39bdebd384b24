"""The systems that mongodb.py compares: Shared DB and a plain replica set. Both have three members and one binary."""
import secrets

import pymongo

from harness import HOST, PASSWORD, USER, Cluster, HAProxy, cpu_seconds, is_listening, kill_trees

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

    def __init__(self, testbed, mongod):
        super().__init__(testbed, engine_binary=mongod,
                         environment={"ENGINE_FAMILY": "mongodb", "ENGINE_MEMORY": f"{CACHE_MEGABYTES}MiB"})
        self._admin = testbed.enter_context(self.connect())

    def connect(self, **options):
        return connect(self.follower().port, **options)

    def catch_up(self):
        """Also waits for the archive, which trails the acknowledged writes."""
        wait_for_secondaries(self._testbed, self._admin)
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
        self._proxy = HAProxy(testbed, self.leader().port)
        self.port = self._proxy.port

    def connect(self, **options):
        return connect(*(node.port for node in self.nodes), replicaSet="plain", **options)

    def _nodes_with(self, flag):
        return [node for node in self.nodes if node.reports(flag)]

    def leader(self):
        return self._testbed.wait_for("a primary", lambda: self._nodes_with("isWritablePrimary"))[0]

    def wait_until_ready(self):
        self.leader()
        self._testbed.wait_for("the secondaries", lambda: len(self._nodes_with("secondary")) == 2)
        for node in self._nodes_with("secondary"):
            node.client.admin.command("replSetFreeze", 0)  # A member that has stepped down may be elected again.

    def switch_over(self):
        self.leader().client.admin.command("replSetStepDown", 60)

    def cpu(self):
        leader = self.leader()
        return {"primary": cpu_seconds(leader.pid),
                "standbys": sum(cpu_seconds(node.pid) for node in self.nodes if node is not leader),
                "HAProxy": cpu_seconds(self._proxy.pid)}

    def catch_up(self):
        wait_for_secondaries(self._testbed, self.leader().client)
