#!/usr/bin/python3
"""Runs a disaster drill on three nodes with a small cache, and prints the duration of each step.

The drill loads a table, creates a backup, kills the leader, cuts the power, reseeds a node, deletes all nodes, and
rebuilds the cluster from its bucket. A client commits throughout. The drill fails if the rebuilt data differs, or if it
lacks more than the last 10 s of commits. A plain engine then provides the baselines.

Needs SeaweedFS (weed) and the family's driver: python3-pymysql, python3-psycopg2 or python3-pymongo. Only root can
discard unsynced data at the power cut. The disk needs ten times the size of the table.
"""
import argparse
import contextlib
import fcntl
import itertools
import json
import os
import pathlib
import re
import shutil
import statistics
import struct
import subprocess
import sys
import threading
import time
import urllib.request
import uuid

from drill_families import APP_PASSWORD, APP_USER, BATCH_ROWS, FAMILIES, ROWS_PER_MEGABYTE
from harness import HOST, Cluster, Testbed, is_listening, kill_trees, run, say

TARGET = "s3://drill/cluster"
ACCESS_KEY, SECRET_KEY = "drill", "the-secret-of-the-drill"
MAX_LOSS_SECONDS = 10
MAX_BULK_MEGABYTES = 250
STEP_TIMEOUT_SECONDS = 4 * 3600


def start_bucket(testbed):
    """Starts SeaweedFS with one bucket, and returns the settings that lead to it."""
    data, config = testbed.directory / "bucket", testbed.directory / "s3.json"
    data.mkdir()
    config.write_text(json.dumps({"identities": [{
        "name": "drill", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}]}]}))
    ports = {f"{part}.port{kind}": testbed.next_port()
             for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
    server = testbed.spawn("seaweedfs", [
        "weed", "server", f"-dir={data}", f"-ip={HOST}", f"-ip.bind={HOST}", "-s3", f"-s3.config={config}",
        "-s3.port.iceberg=0", "-master.telemetry=false", "-master.volumeSizeLimitMB=1024", "-volume.max=1000",
        *(f"-{name}={port}" for name, port in ports.items())], cwd=data)
    testbed.callback(server.kill)  # A clean stop takes many seconds.

    def create_bucket():
        with contextlib.suppress(OSError):
            urllib.request.urlopen(f"http://{HOST}:{ports['s3.port']}/status").close()
            url = f"http://{HOST}:{ports['filer.port']}/buckets/drill/"
            return urllib.request.urlopen(urllib.request.Request(url, method="POST")).status

    testbed.wait_for("SeaweedFS", create_bucket)
    return {"BACKUP_TARGET": TARGET, "BACKUP_KEY": "the passphrase of the drill", "BACKUP_VERIFY": "false",
            "BACKUP_S3_ENDPOINT": f"http://{HOST}:{ports['s3.port']}",
            "BACKUP_S3_ACCESS_KEY": ACCESS_KEY, "BACKUP_S3_SECRET_KEY": SECRET_KEY}


class Machine:
    """The disk and the boot ID that all nodes share, so that they lose their power together."""

    EXT4_IOC_SHUTDOWN, NOLOGFLUSH = 0x8004587D, 2

    def __init__(self, directory):
        self.path, self.boot_file = directory / "disk", directory / "boot"
        self._image = directory / "disk.img"
        self.path.mkdir()
        self.boot_file.write_text(str(uuid.uuid4()))
        with open(self._image, "wb") as image:
            image.truncate(max(shutil.disk_usage(directory).free, 20 << 30))
        try:
            run("mkfs.ext4", "-q", "-m", "0", "-T", "largefile", "-E", "lazy_journal_init=1", self._image)
            self._mount()
        except (OSError, RuntimeError):
            say("no file system can be mounted, so the power cut keeps unsynced data")

    def _mount(self):
        run("mount", "-o", "loop,discard,noinit_itable", self._image, self.path)

    def cut_power(self):
        if self.path.is_mount():
            descriptor = os.open(self.path, os.O_RDONLY)
            fcntl.ioctl(descriptor, self.EXT4_IOC_SHUTDOWN, struct.pack("I", self.NOLOGFLUSH))
            os.close(descriptor)

    def boot(self, testbed):
        if self.path.is_mount():
            testbed.wait_for("the unmount", lambda: subprocess.run(
                ["umount", self.path], capture_output=True).returncode == 0)
            self._mount()
        self.boot_file.write_text(str(uuid.uuid4()))

    def close(self):
        if self.path.is_mount():
            run("umount", "--lazy", self.path)


class Writer(threading.Thread):
    """Commits numbered rows, and moves to the next port after an error. `acknowledged` maps numbers to times."""

    def __init__(self, family, ports, first=0):
        super().__init__(daemon=True)
        self._family, self._ports, self._numbers = family, itertools.cycle(ports), itertools.count(first)
        self.acknowledged, self.stopped = {}, threading.Event()
        self.start()

    def run(self):
        while not self.stopped.wait(0.01):
            if not is_listening(port := next(self._ports)):  # A driver might wait for the port.
                continue
            with contextlib.suppress(self._family.errors), self._family.connect(port) as connection:
                while not self.stopped.wait(0.01):
                    number = next(self._numbers)
                    self._family.commit(connection, number)
                    self.acknowledged[number] = time.monotonic()

    def wait_for_commit(self, testbed):
        count = len(self.acknowledged)  # One commit may have been acknowledged without being counted yet.
        testbed.wait_for("a commit", lambda: len(self.acknowledged) > count + 1, STEP_TIMEOUT_SECONDS, 0.01)

    def longest_pause(self, testbed, action):
        """Returns the longest time between two commits while the action runs."""
        self.wait_for_commit(testbed)
        first = len(self.acknowledged) - 1
        action()
        self.wait_for_commit(testbed)
        return max(later - earlier for earlier, later in itertools.pairwise(list(self.acknowledged.values())[first:]))


def require(condition, problem):
    if not condition:
        sys.exit(f"drill: {problem}")


def report(what, value, unit="s"):
    print(f"| {what}, {unit} | {value:.{2 if value < 10 else 0}f} |", flush=True)


@contextlib.contextmanager
def timed(what):
    began = time.monotonic()
    yield
    report(what, time.monotonic() - began)


class Drill:
    def __init__(self, testbed, machine, family, options):
        self._testbed, self._machine, self._family, self._options = testbed, machine, family, options
        self._rows, self._peak_megabytes = options.megabytes * ROWS_PER_MEGABYTE, 0
        self._settings = family.settings | start_bucket(testbed) | {
            "HISTORY_RETENTION_SIZE": "512MB", "CLUSTER_SECRET": "the secret of the drill, which is for loopback only",
            "JAVA_TOOL_OPTIONS": f"{os.environ.get('JAVA_TOOL_OPTIONS', '')} -Dshareddb.bootIdFile={machine.boot_file}"}
        self._cluster = self._create_cluster("lost", {})
        self._cluster.start()
        self._prepare(self._cluster.leader().port)
        self._writer = Writer(family, [node.port for node in self._cluster.nodes])
        testbed.callback(self._writer.stopped.set)

    def _create_cluster(self, name, settings):
        cluster = Cluster(self._testbed, name, engine_binary=self._family.binary, start=False,
                          environment=self._settings | settings, cache_classes=not self._options.tiny)
        for node in cluster.nodes:
            node.directory = node.environment["DATA_DIR"] = self._machine.path / name / node.name
        return cluster

    def _prepare(self, port):
        self._family.prepare(port)
        with self._family.connect(port) as connection:
            self._family.create_table(connection, "pulse")

    def _settle(self):
        """Waits until all nodes have caught up, and records the operators' peak memory."""
        self._cluster.wait_until_ready(STEP_TIMEOUT_SECONDS)
        self._cluster.catch_up()
        for node in self._cluster.nodes:
            peak = re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{node.pid}/status").read_text())
            self._peak_megabytes = max(self._peak_megabytes, int(peak[1]) / 1000)

    def _operate(self, path, body):
        leader = self._cluster.leader()
        progress = "/v1/operations/" + leader.api(path, body)["operation"]["id"]
        self._testbed.wait_for(path, lambda: leader.api(progress)["state"] != "running", STEP_TIMEOUT_SECONDS, 0.25)
        require(leader.api(progress)["state"] == "done", leader.api(progress))

    def _archive(self):
        return self._cluster.leader().api("/v1/cluster")["archive"] or {}

    def _wait_for_archive(self):
        committed = int(self._cluster.leader().status()["committedSeq"])
        self._testbed.wait_for("the archive", lambda: int(self._archive().get("toSeq") or -1) >= committed,
                               STEP_TIMEOUT_SECONDS, 0.5)

    def _fill(self, connection, table, rows):
        self._family.create_table(connection, table)
        for first in range(0, rows, BATCH_ROWS):
            self._family.insert_batch(connection, table, first)

    def _bulk_load(self, port, writer, settle=lambda: None):
        """Returns the slowest small commit during a load in batches, and during a load in one statement."""
        rows = min(self._rows // 2, MAX_BULK_MEGABYTES * ROWS_PER_MEGABYTE)
        with self._family.connect(port) as connection:
            pauses = [writer.longest_pause(self._testbed, lambda: self._fill(connection, "batches", rows))]
            self._family.create_table(connection, "copies")
            settle()
            pauses += [writer.longest_pause(
                self._testbed, lambda: self._family.copy_table(connection, "batches", "copies"))]
            for table in "batches", "copies":
                self._family.drop_table(connection, table)
        return pauses

    def load(self):
        self._wait_for_archive()
        port = self._cluster.leader().port
        if not self._options.tiny:
            self._bulk_pauses = self._bulk_load(port, self._writer, self._settle)
            self._settle()
        with timed("Load"), self._family.connect(port) as connection:
            self._fill(connection, "items", self._rows)
            self._settle()

    def back_up(self):
        """Then changes data, an account, a secret and a token, which only the archived log can bring back."""
        with timed("Backup into the bucket"):
            self._operate("/v1/backups", {"verify": False})
        with self._family.connect(self._cluster.leader().port) as connection:
            self._family.change(connection, min(self._rows // 10, 20_000))
            self._family.create_account(connection)
            self._checksum = self._family.checksum(connection)
        self._cluster.leader().api("/v1/secrets/drill", {"value": APP_PASSWORD}, "PUT")
        self._cluster.use_token()

    def kill_leaders(self):
        pauses, restarts = [], []
        for _ in range(1 if self._options.tiny else 3):
            self._settle()
            leader = self._cluster.leader()
            pauses.append(self._writer.longest_pause(self._testbed, leader.kill))
            began = time.monotonic()
            leader.start()
            self._settle()
            restarts.append(time.monotonic() - began)
        report("Pause after `kill -9` of the leader", statistics.median(pauses))
        report("Restart of that node", statistics.median(restarts))

    def _kill_all(self, meanwhile=lambda: None):
        nodes = self._cluster.nodes
        kill_trees(*(pid for node in nodes for pid in (node.pid, node.engine_pid)), while_paused=meanwhile)
        for node in nodes:
            node.stop()

    def cut_power(self):
        self._kill_all(self._machine.cut_power)
        self._machine.boot(self._testbed)
        with timed("First commit after a power cut"):
            for node in self._cluster.nodes:
                node.start()
            self._writer.wait_for_commit(self._testbed)
        self._settle()
        acknowledged = set(self._writer.acknowledged)
        with self._family.connect(self._cluster.leader().port) as connection:
            require(acknowledged <= self._family.commits(connection), "an acknowledged commit is lost")

    def reseed(self):
        with timed("Reseed"):
            self._operate(f"/v1/nodes/{self._cluster.follower().name}/reseed", {})
            self._settle()

    def rebuild(self):
        archive = self._testbed.wait_for("the state of the archive", self._archive)
        require(archive["gaps"] == 0, f"the archive is incomplete: {archive}")
        token, lost_at = self._cluster.nodes[0].authorization, time.monotonic()
        self._kill_all()
        self._writer.stopped.set()
        self._writer.join()
        shutil.rmtree(self._machine.path / "lost")
        os.sync()
        self._cluster = self._create_cluster("rebuilt", {"REBUILD_FROM": TARGET})
        writer, began = Writer(self._family, [node.port for node in self._cluster.nodes], 10**9), time.monotonic()
        for node in self._cluster.nodes:
            node.authorization = token
            node.start()
        writer.wait_for_commit(self._testbed)
        self._rebuild_seconds = time.monotonic() - began
        writer.stopped.set()
        report("Rebuild, until the first commit", self._rebuild_seconds)
        self._settle()
        report("Rebuild, until all nodes are ready", time.monotonic() - began)
        report("Peak memory of an operator", self._peak_megabytes, "MB")
        self._compare(lost_at)

    def _compare(self, lost_at):
        with self._family.connect(self._cluster.leader().port, APP_USER, APP_PASSWORD) as connection:
            found = self._family.commits(connection)
        require(self._cluster.leader().api("/v1/secrets/drill")["value"] == APP_PASSWORD, "the secret differs")
        missing = sorted(set(self._writer.acknowledged) - found)
        require(not missing or not found & set(range(missing[0], missing[-1])), "commits are missing in the middle")
        loss = lost_at - self._writer.acknowledged[missing[0]] if missing else 0
        report("Commits that the rebuilt cluster lacks", loss)
        require(loss <= MAX_LOSS_SECONDS, "the rebuilt cluster lacks too many commits")
        for node in self._cluster.nodes:
            with self._family.connect(node.status()["engine"]["port"]) as connection:
                require(self._family.checksum(connection) == self._checksum, f"the data of {node.name} differs")
        self._wait_for_archive()  # The new cluster has taken over the bucket.

    def measure_baselines(self):
        """Keeps only the leader, which serves the dump."""
        leader, binary = self._cluster.leader(), self._cluster.engine_binary()
        source_port = leader.status()["engine"]["port"]
        for node in self._cluster.followers():
            node.kill()
            shutil.rmtree(node.directory)
        with Testbed(self._machine.path, self._testbed) as testbed:
            port = self._family.start_plain(testbed, binary)
            self._prepare(port)
            writer = Writer(self._family, [port])
            testbed.callback(writer.stopped.set)
            plain_pauses = self._bulk_load(port, writer)
            for shape, ours, plain in zip(("batches", "one statement"), self._bulk_pauses, plain_pauses):
                report(f"Slowest small commit during a load in {shape}", ours)
                report("The same on a plain engine", plain)
            writer.stopped.set()
            if hasattr(self._family, "reload_seconds"):
                seconds = self._family.reload_seconds(source_port, port, self._machine.path / "dump.sql")
                report("Load of the dump into a plain engine", seconds)
                report("Rebuild compared with that load", self._rebuild_seconds / seconds, "ratio")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("family", choices=FAMILIES)
    parser.add_argument("--megabytes", type=int, default=500, help="the size of the table (default: 500)")
    parser.add_argument("--tiny", action="store_true", help="only test the steps, with 10 MB and no baselines")
    parser.add_argument("--engine-binary", help="the server program, instead of the family's default")
    parser.add_argument("--dir", help="an empty directory that keeps the logs, instead of a temporary one")
    options = parser.parse_args()
    if options.tiny:
        options.megabytes = 10
        os.environ |= {"BACKUP_ARCHIVE_DELAY": "2s", "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1"}
    family = FAMILIES[options.family]()
    family.binary = options.engine_binary or family.binary
    with Testbed(options.dir) as outer, contextlib.closing(Machine(outer.directory)) as machine, \
            Testbed(outer.directory, outer) as testbed:
        outer.directory.chmod(0o711)  # PostgreSQL runs as another user if the drill runs as root.
        print(f"| {options.family} | {options.megabytes} MB |\n|---|--:|", flush=True)
        drill = Drill(testbed, machine, family, options)
        for step in drill.load, drill.back_up, drill.kill_leaders, drill.cut_power, drill.reseed, drill.rebuild:
            step()
        if not options.tiny:
            drill.measure_baselines()


if __name__ == "__main__":
    main()
