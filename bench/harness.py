"""Starts the systems that the benchmarks measure, runs sysbench against them, and reads their CPU time.

    with Testbed() as testbed:
        cluster = Cluster(testbed)
        leader = cluster.leader()
        load_tables(leader.port)
        before = cpu_seconds(leader.pid)
        result = sysbench(leader.port, "insert", threads=16, seconds=5)
        cluster.catch_up()
        print(result.rate, (cpu_seconds(leader.pid) - before) / result.transactions)

All servers listen on loopback, on consecutive ports from BENCH_PORT (default 23300), and accept root with PASSWORD.
Needs Linux and the mariadb client; sysbench, HAProxy and a C compiler are needed only where they are used.
"""
import base64
import contextlib
import getpass
import itertools
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
import typing
import urllib.request

BENCH = pathlib.Path(__file__).resolve().parent
CHECKOUT = BENCH.parent
HOST = "127.0.0.1"
PASSWORD = "bench"
TABLE_ROWS = 20_000
USER = "root"
AUTHORIZATION = {"Authorization": "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()}


def say(text):
    """Reports progress on standard error, so that standard output contains only results."""
    print(text, file=sys.stderr, flush=True)


def run(*command, **options):
    """Runs a command and returns its output. Fails with that output if the command fails."""
    done = subprocess.run([str(part) for part in command], capture_output=True, text=True, **options)
    if done.returncode != 0:
        lines = [line[:300] for line in (done.stdout + done.stderr).splitlines()[-20:]]
        raise RuntimeError("\n".join([f"{command[0]} exited with {done.returncode}:", *lines]))
    return done.stdout


def sql(port, statements):
    """Runs statements in a new session, and returns the rows as lists of strings."""
    output = run("mariadb", "--no-defaults", "--batch", "--skip-column-names", "--skip-ssl", f"--host={HOST}",
                 f"--port={port}", "--user=root", f"--password={PASSWORD}", input=statements)
    return [line.split("\t") for line in output.splitlines()]


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


class Testbed(contextlib.ExitStack):
    """Owns the directory, ports and processes of a benchmark. Stops the processes on exit, also after SIGTERM."""

    def __init__(self, directory=None, parent=None):
        """Keeps the data in the given directory, or else in a temporary one that is deleted on exit. Shares the range
        of ports with `parent`.
        """
        super().__init__()
        directory = directory or self.enter_context(tempfile.TemporaryDirectory(prefix="shareddb-bench."))
        self.directory = pathlib.Path(directory).resolve()
        self.directory.mkdir(parents=True, exist_ok=True)
        self._ports = parent._ports if parent else itertools.count(int(os.environ.get("BENCH_PORT", 23300)))
        self._processes = []
        self.callback(self._stop_processes)
        signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(128 + number))

    def next_port(self):
        port = next(self._ports)
        if is_listening(port):
            raise RuntimeError(f"port {port} is in use; set BENCH_PORT to the start of a free range")
        return port

    def spawn(self, name, command, **options):
        """Starts a process that appends its output to the file NAME.log."""
        with open(self.directory / f"{name}.log", "a") as log:
            process = subprocess.Popen([str(part) for part in command], **{"stdout": log, "stderr": log, **options})
        self._processes.append(process)
        return process

    def stop(self, process):
        self._processes.remove(process)
        process.terminate()
        process.wait()

    def wait_for(self, what, condition, seconds=180, interval=0.1):
        """Polls until the condition returns a true value, and returns it. Fails early if a process has failed."""
        deadline = time.monotonic() + seconds
        while not (value := condition()):
            failed = [process.args for process in self._processes if (process.poll() or 0) > 0]
            if failed or time.monotonic() > deadline:
                for log in sorted(self.directory.glob("*.log")):
                    say("\n  ".join([log.name, *log.read_text(errors="replace").splitlines()[-8:]]))
                raise RuntimeError(f"waiting for {what}: " + (f"{failed} failed" if failed else "timeout"))
            time.sleep(interval)
        return value

    def _stop_processes(self):
        for process in self._processes:
            process.terminate()
        for process in self._processes:
            process.wait()


class Network:
    """Simulates latency between servers, with one relay process (delay.c) for each port that they connect to."""

    def __init__(self, testbed):
        self._testbed, self._program, self._relays = testbed, testbed.directory / "delay", []
        run("cc", "-O2", "-pthread", "-o", self._program, BENCH / "delay.c")

    def route(self, port):
        """Returns a port that leads to the given one through a relay."""
        relay_port = self._testbed.next_port()
        self._relays.append(self._testbed.spawn(
            "delay", [self._program, relay_port, port], stdin=subprocess.PIPE, bufsize=0))
        self._testbed.wait_for("a relay", lambda: is_listening(relay_port), interval=0.01)
        return relay_port

    def set_round_trip(self, milliseconds):
        for relay in self._relays:
            relay.stdin.write(b"%d\n" % round(milliseconds * 1000))


class Node:
    """An operator and its engine. Clients connect to `port`. Changes to `environment` apply at the next start."""

    def __init__(self, testbed, cluster_name, name, checkout):
        self.name, self.directory = name, testbed.directory / cluster_name / name
        self.port, self.admin_port, self.cluster_port = (testbed.next_port() for _ in range(3))
        self.environment = {
            "NODE_NAME": name, "DATA_DIR": self.directory, "DB_INIT_PASS": PASSWORD,
            "CLUSTER_SECRET": f"the secret of the benchmark's {cluster_name}, on loopback only",
            "CLIENT_PORT": self.port, "ADMIN_PORT": self.admin_port, "CLUSTER_PORT": self.cluster_port}
        self._testbed, self._log_name, self._checkout = testbed, f"{cluster_name}-{name}", checkout
        self._process = None
        self.authorization = AUTHORIZATION

    def start(self):
        """Starts the operator without waiting for it. The operator stops by itself if the benchmark is killed."""
        self.directory.mkdir(parents=True, exist_ok=True)
        self._process = self._testbed.spawn(
            self._log_name, [self._checkout / "shareddb", "server", "--stop-with-standard-input"],
            stdin=subprocess.PIPE, env=os.environ | {name: str(value) for name, value in self.environment.items()})

    def stop(self):
        self._testbed.stop(self._process)

    def kill(self):
        """Kills the operator and the engine."""
        kill_trees(self.pid, self.engine_pid)
        self.stop()

    @property
    def pid(self):
        return self._process.pid

    @property
    def engine_pid(self):
        return int((self.directory / "engine.pid").read_text())

    def api(self, path, body=None, method=None):
        """Calls the management API and returns the parsed response. The default is GET, or POST with a body."""
        request = urllib.request.Request(
            f"http://{HOST}:{self.admin_port}{path}", None if body is None else json.dumps(body).encode(),
            self.authorization | {"Content-Type": "application/json"}, method=method)
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.load(response)

    def status(self):
        """Returns the node's own entry of /v1/cluster, or an empty dictionary while the node does not answer."""
        try:
            return next((node for node in self.api("/v1/cluster")["nodes"] if node["name"] == self.name), {})
        except OSError:
            return {}

    def applied(self):
        """Returns the sequence number of the last transaction in the engine, or -1 if it is unknown."""
        return int(self.status().get("appliedSeq") or -1)


class Cluster:
    """A Shared DB cluster that runs from a checkout."""

    def __init__(self, testbed, name="cluster", checkout=CHECKOUT, size=3, engine_binary=None, environment=None,
                 start=True, network=None, archive_classes=True):
        """`environment` contains settings and other variables for all operators. With a `network`, the nodes reach
        each other through its relays.
        """
        self._testbed, checkout = testbed, pathlib.Path(checkout).resolve()
        family = (environment or {}).get("ENGINE_FAMILY", "mysql")
        # This command builds once, instead of in each node.
        run(checkout / "shareddb", "prepare", "--engine", family, *(() if archive_classes else ("--help",)),
            *(("--engine-binary", engine_binary) if engine_binary else ()))
        self.nodes = [Node(testbed, name, f"node{number + 1}", checkout) for number in range(size)]
        for node in self.nodes if network else ():
            node.environment |= {"ADVERTISE_CLIENT_PORT": network.route(node.port),
                                 "ADVERTISE_CLUSTER_PORT": network.route(node.cluster_port)}
        peers = (node.environment.get("ADVERTISE_CLUSTER_PORT", node.cluster_port) for node in self.nodes)
        common = {"CLUSTER_SIZE": size, "PEERS": ",".join(f"{HOST}:{port}" for port in peers)}
        if "ENGINE_HOST" not in (environment or {}):  # The nodes share this machine.
            common["ENGINE_MEMORY"] = "512MiB" if family == "mongodb" else "128MiB"
        if engine_binary:
            common["ENGINE_BINARY"] = engine_binary
        for node in self.nodes:
            node.environment |= common | (environment or {})
        if start:
            self.start()

    def start(self):
        for node in self.nodes:
            node.start()
        self.wait_until_ready()
        self.use_token()

    def use_token(self):
        """Checking a password is a read, which would shorten the batches of every follower that is polled."""
        token = self.leader().api("/v1/tokens", {"name": f"bench-{time.time_ns()}", "scope": "admin"})["token"]
        for node in self.nodes:
            node.authorization = {"Authorization": f"Bearer {token}"}
        self.wait_until_ready()

    def wait_until_ready(self, seconds=180):
        expected = ["FOLLOWING"] * (len(self.nodes) - 1) + ["LEADING"]
        self._testbed.wait_for(
            "the cluster", lambda: sorted(node.status().get("state", "") for node in self.nodes) == expected,
            seconds, interval=0.25)

    def leader(self):
        return self._testbed.wait_for("a leader", lambda: self._nodes_in("LEADING"))[0]

    def follower(self):
        return self._testbed.wait_for("a follower", self.followers)[0]

    def followers(self):
        return self._nodes_in("FOLLOWING")

    def _nodes_in(self, state):
        return [node for node in self.nodes if node.status().get("state") == state]

    def switch_over(self):
        self.leader().api("/v1/cluster/switchover", {"to": self.follower().name})

    def cpu(self):
        """Returns the CPU seconds of each group of processes."""
        leader = self.leader()
        followers = [node for node in self.nodes if node is not leader]
        return {"primary": tree_cpu_seconds(leader.engine_pid),
                "standbys": sum(tree_cpu_seconds(node.engine_pid) for node in followers),
                "leader's operator": cpu_seconds(leader.pid),
                "followers' operators": sum(cpu_seconds(node.pid) for node in followers)}

    def engine_binary(self):
        return os.readlink(f"/proc/{self.nodes[0].engine_pid}/exe")

    def processes(self):
        """Returns the pids of all operators and engines by a name that contains their current role."""
        self.wait_until_ready()
        roles = {"leader": self.leader()} | {f"follower {n + 1}": node for n, node in enumerate(self.followers())}
        return {f"{role} {program}": pid for role, node in roles.items()
                for program, pid in (("operator", node.pid), ("engine", node.engine_pid))}

    def catch_up(self):
        """Waits until every node has applied all committed transactions."""
        committed = int(self.leader().status()["committedSeq"])
        for node in self.nodes:
            self._testbed.wait_for(f"{node.name} to catch up", lambda: node.applied() >= committed, 900, 0.05)


class Engine:
    """A MariaDB or MySQL server without an operator. It has a row binlog, and is durable unless `options` differ."""

    def __init__(self, testbed, binary, name="plain", options=()):
        self.name, self.port = name, testbed.next_port()
        self.version = run(binary, "--version").strip()
        data = testbed.directory / name
        command = [binary, "--no-defaults", f"--user={getpass.getuser()}", f"--datadir={data}"]
        if "MariaDB" in self.version:
            command += self._install_mariadb(binary, command, data)
        else:
            command += self._install_mysql(command, data)
        init_file = testbed.directory / f"{name}.sql"
        init_file.write_text(f"SET sql_log_bin = 0;\n"
                             f"CREATE USER IF NOT EXISTS root@'{HOST}';\n"
                             f"ALTER USER root@'{HOST}' IDENTIFIED BY '{PASSWORD}';\n"
                             f"GRANT ALL ON *.* TO root@'{HOST}';\n")
        self.pid = testbed.spawn(name, [
            *command, f"--init-file={init_file}", f"--port={self.port}", f"--bind-address={HOST}",
            f"--socket={data}.sock", "--skip-name-resolve", f"--server-id={self.port}", "--log-bin=binlog",
            "--binlog-format=ROW", "--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1",
            "--innodb-buffer-pool-size=128M", "--performance-schema=OFF", "--max-connections=600", *options]).pid
        testbed.wait_for(f"the engine {name}", lambda: is_listening(self.port))

    @staticmethod
    def _install_mariadb(binary, command, data):
        """Creates the system tables without mariadb-install-db, which the packaged engine lacks. Returns options."""
        base = pathlib.Path(binary).resolve().parent.parent
        script = next(file for share in ("share", "share/mariadb", "share/mysql")
                      for file in base.glob(f"{share}/m*_system_tables.sql"))
        options = [f"--basedir={base}", f"--lc-messages-dir={script.parent}", "--skip-ssl"]
        if not data.exists():
            data.mkdir()
            parts = (script.with_name(script.name.replace("system_tables", part)).read_text()
                     for part in ("system_tables", "performance_tables", "system_tables_data"))
            run(*command, *options, "--bootstrap", input="CREATE DATABASE mysql;\nUSE mysql;\n" + "".join(parts))
        return options

    @staticmethod
    def _install_mysql(command, data):
        """Creates the system tables. Returns options."""
        if not data.exists():
            run(*command, "--initialize-insecure", "--skip-log-bin", "--auto-generate-certs=OFF")
        return ["--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--mysqlx=OFF", "--tls-version=",
                "--auto-generate-certs=OFF", "--secure-file-priv="]

    def processes(self):
        return {"engine": self.pid}

    def catch_up(self):
        """Returns at once, because a single engine has no replicas."""


class HAProxy:
    """A TCP proxy in front of one server."""

    def __init__(self, testbed, server_port):
        self.port = testbed.next_port()
        config = testbed.directory / f"haproxy-{self.port}.cfg"
        config.write_text(f"""
            global
                nbthread 1
                maxconn 2000
            listen mysql
                mode tcp
                timeout connect 5s
                timeout client 10m
                timeout server 10m
                bind {HOST}:{self.port}
                server engine {HOST}:{server_port}\n""")
        self.pid = testbed.spawn(config.stem, ["haproxy", "-db", "-f", config]).pid
        testbed.wait_for("HAProxy", lambda: is_listening(self.port))


class NettyRelay:
    """Relay.java in front of one server, with an operator's JVM flags. With `tls`, it encrypts the server's side."""

    def __init__(self, testbed, server_port, tls=False):
        self.port = testbed.next_port()
        target = CHECKOUT / "shareddb-server/shareddb-launcher/target"
        self.pid = testbed.spawn(f"relay-{self.port}", [
            "java", f"@{target}/operator.jvm", "-cp", f"{target}/lib/*", BENCH / "Relay.java", self.port, server_port,
            *(["tls"] if tls else [])]).pid
        testbed.wait_for("the relay", lambda: is_listening(self.port))


class SemiSync:
    """MariaDB's own replication behind HAProxy: a durable source, and two semi-synchronous replicas that do not sync.

    A commit becomes visible after one replica has received it (AFTER_SYNC), and never falls back to asynchronous
    replication. Each replica writes a binlog, so that it could replace the source.
    """

    SOURCE = ["--rpl-semi-sync-master-enabled=1", "--rpl-semi-sync-master-wait-point=AFTER_SYNC",
              "--rpl-semi-sync-master-timeout=3600000"]
    REPLICA = ["--rpl-semi-sync-slave-enabled=1", "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2",
               "--log-slave-updates", "--slave-parallel-threads=4", "--slave-parallel-mode=optimistic"]

    def __init__(self, testbed, binary, network=None):
        if "MariaDB" not in run(binary, "--version"):
            raise RuntimeError("the semi-synchronous setup needs MariaDB")
        self.source = Engine(testbed, binary, "source", self.SOURCE)
        self.replicas = [Engine(testbed, binary, f"replica{number}", self.REPLICA) for number in (1, 2)]
        source_port = network.route(self.source.port) if network else self.source.port
        for replica in self.replicas:
            sql(replica.port, f"CHANGE MASTER TO master_host='{HOST}', master_port={source_port},"
                              f" master_user='root', master_password='{PASSWORD}', master_use_gtid=slave_pos,"
                              " master_ssl=0; START SLAVE")
        testbed.wait_for("the replicas", lambda: sql(
            self.source.port, "SHOW STATUS LIKE 'Rpl_semi_sync_master_clients'")[0][1] == "2")
        self.proxy = HAProxy(testbed, self.source.port)
        self.port = self.proxy.port

    def processes(self):
        return {"haproxy": self.proxy.pid} | {engine.name: engine.pid for engine in (self.source, *self.replicas)}

    def catch_up(self):
        """Waits until both replicas have applied all committed transactions."""
        [[position, unacknowledged]] = sql(self.source.port, """
            SELECT @@gtid_binlog_pos, variable_value FROM information_schema.global_status
            WHERE variable_name = 'Rpl_semi_sync_master_no_tx'""")
        if unacknowledged != "0":
            raise RuntimeError(f"the source committed {unacknowledged} transactions without a replica")
        for replica in self.replicas:
            if sql(replica.port, f"SELECT MASTER_GTID_WAIT('{position}', 900)") != [["0"]]:
                raise RuntimeError(f"{replica.name} did not catch up")


class Throughput(typing.NamedTuple):
    transactions: int
    rate: float  # per second
    mean_ms: float
    median_ms: float


def _sysbench(port, database, workload, *arguments, rows=TABLE_ROWS):
    """A workload is the name of a Lua script in this directory, or of one of sysbench's oltp_* scripts."""
    script = BENCH / f"{workload}.lua"
    test = [script] if script.exists() else [f"oltp_{workload}", "--tables=4", f"--table-size={rows}"]
    return run("sysbench", *test, "--db-driver=mysql", f"--mysql-host={HOST}", f"--mysql-port={port}",
               "--mysql-user=root", f"--mysql-password={PASSWORD}", f"--mysql-db={database}", "--db-ps-mode=disable",
               "--rand-type=uniform", *arguments)


def load_tables(port, database="sbtest", rows=TABLE_ROWS):
    """Replaces the database by one with sysbench's four tables."""
    sql(port, f"DROP DATABASE IF EXISTS {database}; CREATE DATABASE {database}")
    _sysbench(port, database, "read_write", "prepare", rows=rows)


def sysbench(port, workload, threads, seconds, *options, database="sbtest"):
    """Runs a workload such as insert, write_only, read_write or point_select for a whole number of seconds."""
    output = _sysbench(port, database, workload, f"--threads={threads}", f"--time={seconds}", "--percentile=50",
                       *options, "run")
    figures = re.search(r"transactions: +(\d+) +\((\S+) per sec.*avg: +(\S+).*percentile: +(\S+)", output, re.DOTALL)
    return Throughput(int(figures[1]), *map(float, figures.groups()[1:]))


def cpu_seconds(pid):
    """Returns the CPU time of a process, including its exited threads. /proc/PID/stat would round it to 10 ms."""
    return time.clock_gettime(~pid << 3 | 2)  # the clock id that clock_getcpuclockid(3) returns on Linux


def _stat(pid):
    """Returns the fields of /proc/PID/stat that follow the program's name."""
    return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()


def process_trees(*pids):
    """Returns the given pids, followed by those of their descendants."""
    parents = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):  # the process has just exited
            parents[int(pid)] = int(_stat(pid)[1])
    found = list(pids)
    for parent in found:
        found += [pid for pid in parents if parents[pid] == parent and pid not in found]
    return found


def kill_trees(*pids, while_paused=lambda: None):
    """Kills processes and their descendants. Pauses them first, so that none can react to the end of another."""
    def send(number):
        for pid in process_trees(*pids):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    send(signal.SIGSTOP)
    while_paused()
    send(signal.SIGKILL)


def tree_cpu_seconds(root):
    """Returns the CPU time of a process and its descendants, including those that have exited."""
    def reaped_ticks():
        return sum(map(int, _stat(root)[13:15]))

    while True:  # A child that exits during the scan would be missed or counted twice.
        reaped = reaped_ticks()
        with contextlib.suppress(OSError):
            live = sum(map(cpu_seconds, process_trees(root)))
            if reaped == reaped_ticks():
                return live + reaped / os.sysconf("SC_CLK_TCK")


class ThreadUsage(typing.NamedTuple):
    name: str
    cpu_seconds: float
    switches: int  # voluntary and involuntary context switches


def thread_usage(pid):
    """Returns the usage of each live thread of a process since the thread started, by thread id."""
    threads = {}
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has just exited
            nanos, _, switches = map(int, (task / "schedstat").read_text().split())
            threads[int(task.name)] = ThreadUsage((task / "comm").read_text().strip(), nanos / 1e9, switches)
    return threads
