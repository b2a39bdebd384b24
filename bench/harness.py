"""Starts and stops the processes of a benchmark.

    with Testbed() as testbed:
        cluster = Cluster(testbed)
        sql(cluster.follower().port, "CREATE DATABASE shop")
        cluster.leader().kill()

All servers listen on loopback, on consecutive ports from BENCH_PORT (default 23300), and accept USER with PASSWORD.
Needs Linux.
"""
import base64
import contextlib
import getpass
import itertools
import json
import os
import pathlib
import pwd
import shutil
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
CLIENT_TIMEOUT_SECONDS = 3  # for a login or a write during a fault
MAX_WARM_UP_SECONDS = 1800
STEADY_COMPILER_SHARE = 0.03  # of one core, for all operators together. README.md states the rule.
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


def require_program(name):
    if not (path := shutil.which(name)):
        sys.exit(f"{name} is not installed. bench/README.md lists the required packages.")
    return pathlib.Path(path)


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
        self.environment = {}  # added to that of each process that `spawn` starts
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
        options["env"] = options.get("env", os.environ) | self.environment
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
                self.show_logs(8)
                raise RuntimeError(f"waiting for {what}: " + (f"{failed} failed" if failed else "timeout"))
            time.sleep(interval)
        return value

    def show_logs(self, last_lines):
        for log in sorted(self.directory.glob("*.log")):
            say("\n  ".join([log.name, *log.read_text(errors="replace").splitlines()[-last_lines:]]))

    def _stop_processes(self):
        for process in self._processes:
            process.terminate()
            process.send_signal(signal.SIGCONT)
        for process in self._processes:
            process.wait()


def unprivileged_directory(testbed, name):
    """Creates a directory for a server that refuses root. Returns it, and the options for the server's processes."""
    directory = testbed.directory / name
    directory.mkdir()
    options = {"cwd": directory, "env": os.environ | {"HOME": str(directory)}}
    if os.getuid() == 0:
        user = pwd.getpwnam("nobody")
        testbed.directory.chmod(0o711)
        os.chown(directory, user.pw_uid, user.pw_gid)
        options |= {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
    return directory, options


class Node:
    """An operator and its engine. Clients connect to `port`. Changes to `environment` apply at the next start."""

    API_TIMEOUT_SECONDS = 60

    def __init__(self, testbed, cluster_name, name, checkout):
        self.name, self.directory = name, testbed.directory / cluster_name / name
        self.port, self.admin_port, self.cluster_port = (testbed.next_port() for _ in range(3))
        self.environment = {
            "NODE_NAME": name, "DATA_DIR": self.directory, "DB_INIT_PASS": PASSWORD,
            "CLUSTER_SECRET": f"the secret of the benchmark's {cluster_name}, on loopback only",
            "CLIENT_PORT": self.port, "ADMIN_PORT": self.admin_port, "CLUSTER_PORT": self.cluster_port}
        self._testbed, self._log_name, self._checkout = testbed, f"{cluster_name}-{name}", checkout
        self._process = None
        self.log = testbed.directory / f"{self._log_name}.log"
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
        with urllib.request.urlopen(request, timeout=self.API_TIMEOUT_SECONDS) as response:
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
                 start=True, cache_classes=True):
        """`environment` contains settings and other variables for all operators."""
        self._testbed, checkout = testbed, pathlib.Path(checkout).resolve()
        family = (environment or {}).get("ENGINE_FAMILY", "mysql")
        # This command builds once, instead of in each node.
        run(checkout / "shareddb", "prepare", "--engine", family, *(() if cache_classes else ("--help",)),
            *(("--engine-binary", engine_binary) if engine_binary else ()))
        self.nodes = [self._create_node(name, number + 1, checkout) for number in range(size)]
        common = {"CLUSTER_SIZE": size, "PEERS": ",".join(f"{HOST}:{node.cluster_port}" for node in self.nodes)}
        if "ENGINE_HOST" not in (environment or {}):  # The nodes share this machine.
            common["ENGINE_MEMORY"] = "512MiB" if family == "mongodb" else "128MiB"
        if engine_binary:
            common["ENGINE_BINARY"] = engine_binary
        for node in self.nodes:
            node.environment |= common | (environment or {})
        if start:
            self.start()

    def _create_node(self, cluster_name, number, checkout):
        return Node(self._testbed, cluster_name, f"node{number}", checkout)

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

    @property
    def port(self):
        return self.leader().port

    def pids(self):
        return [node.pid for node in self.nodes]

    def engine_binary(self):
        return os.readlink(f"/proc/{self.nodes[0].engine_pid}/exe")

    def recover(self, lost):
        lost.start()
        self.wait_until_ready()

    def catch_up(self):
        """Waits until every node has applied all committed transactions."""
        committed = int(self.leader().status()["committedSeq"])
        for node in self.nodes:
            self._testbed.wait_for(f"{node.name} to catch up", lambda: node.applied() >= committed, 900, 0.05)


class Engine:
    """A MariaDB or MySQL server without an operator. It has a row binlog, and is durable unless `options` differ."""

    def __init__(self, testbed, binary, name="plain", options=(), unprivileged=False):
        self.name, self.port = name, testbed.next_port()
        self.version = run(binary, "--version").strip()
        home, self._options = unprivileged_directory(testbed, name) if unprivileged else (testbed.directory, {})
        self._testbed, self._process, data = testbed, None, home / name
        command = [binary, "--no-defaults", f"--user={getpass.getuser()}", f"--datadir={data}"]
        if "MariaDB" in self.version:
            command += self._install_mariadb(binary, command, data)
        else:
            command += self._install_mysql(command, data)
        init_file = testbed.directory / f"{name}.sql"
        init_file.write_text(f"SET sql_log_bin = 0;\n"
                             f"CREATE USER IF NOT EXISTS root@'{HOST}';\n"
                             f"ALTER USER root@'{HOST}' IDENTIFIED BY '{PASSWORD}';\n"
                             f"GRANT ALL ON *.* TO root@'{HOST}' WITH GRANT OPTION;\n")
        self._command = [
            *command, f"--port={self.port}", f"--bind-address={HOST}",
            f"--socket={data}.sock", "--skip-name-resolve", f"--server-id={self.port}", "--log-bin=binlog",
            "--binlog-format=ROW", "--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1",
            "--innodb-buffer-pool-size=128M", "--performance-schema=OFF", "--max-connections=600", *options]
        if "user" in self._options:
            run("chown", "-R", f"{self._options['user']}:{self._options['group']}", data)
        self.start(f"--init-file={init_file}")

    def start(self, *options):
        self._process = self._testbed.spawn(self.name, [*self._command, *options], **self._options)
        self._testbed.wait_for(f"the engine {self.name}", lambda: is_listening(self.port))

    def stop(self):
        self._testbed.stop(self._process)

    def kill(self):
        kill_trees(self.pid)
        self.stop()

    @property
    def pid(self):
        return self._process.pid

    engine_pid = pid

    def pids(self):
        return [self.pid]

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

    def catch_up(self):
        """Returns at once, because a single engine has no replicas."""


class HAProxy:
    """A TCP proxy. `lines` name its servers and their checks."""

    CHECKS = "default-server check inter 1s fall 2 rise 1 on-marked-down shutdown-sessions"

    def __init__(self, testbed, lines):
        self.port = testbed.next_port()
        config = testbed.directory / f"haproxy-{self.port}.cfg"
        config.write_text(f"""
            global
                nbthread 1
                maxconn 2000
            listen database
                mode tcp
                timeout connect 5s
                timeout check 2s
                timeout client 10m
                timeout server 10m
                bind {HOST}:{self.port}\n""" + "".join(f"{line}\n" for line in lines))
        self.pid = testbed.spawn(config.stem, [require_program("haproxy"), "-db", "-f", config]).pid
        testbed.wait_for("HAProxy", lambda: is_listening(self.port))


class Sample(typing.NamedTuple):
    transactions: int
    rate: float  # transactions per second
    p99_ms: float
    cpu_ms: float | None = None  # of all servers for each transaction; a client cannot measure it
    parts_us: dict | None = None  # the shares of that time, by the metrics of cpu_split.py

    @staticmethod
    def of(rate, latencies_ms):
        return Sample(len(latencies_ms), rate, sorted(latencies_ms)[len(latencies_ms) * 99 // 100])


class Target(typing.NamedTuple):
    """A way to reach a system. The ports are functions, because the leader of a cluster can change."""

    name: str
    system: object  # has `port`, `pids` and `catch_up`, and for a failover also `leader` and `recover`
    port: typing.Callable[[], int]
    failover_ports: typing.Callable[[], list] | None  # the ports that a client tries in turn; None without a failover

    @staticmethod
    def of(name, system, fails_over=False):
        return Target(name, system, lambda: system.port, (lambda: [system.port]) if fails_over else None)

    @property
    def runs_on_jvm(self):
        return isinstance(self.system, Cluster)


def node_targets(name, cluster):
    """Returns the targets for the clients of the leader's node, which know all nodes, and for those of a follower."""
    return [Target(f"{name} leader", cluster, lambda: cluster.leader().port,
                   lambda: [node.port for node in (cluster.leader(), *cluster.followers())]),
            Target(f"{name} follower", cluster, lambda: cluster.follower().port, lambda: [cluster.follower().port])]


def rotated(targets, round_number):
    """Returns the order of one round, so that no target always runs first."""
    first = round_number % len(targets)
    return targets[first:] + targets[:first]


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


def cpu_seconds(*pids):
    """Returns the user and system time of processes and their descendants, including those that have exited."""
    ticks = 0
    for pid in process_trees(*pids):
        with contextlib.suppress(OSError):  # the process has just exited
            ticks += sum(map(int, _stat(pid)[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def _compiler_ticks(cluster):
    """Returns the CPU time of each thread of the operators' JIT compilers."""
    ticks = {}
    for thread in (thread for pid in cluster.pids() for thread in pathlib.Path(f"/proc/{pid}/task").iterdir()):
        with contextlib.suppress(OSError):  # the thread has just exited
            if "CompilerThre" in (thread / "comm").read_text():
                ticks[thread] = sum(map(int, _stat(f"{thread.parts[2]}/task/{thread.name}")[11:13]))
    return ticks


def reach_steady_state(cluster, load):
    """Repeats `load` until the operators' JIT compilers are almost idle during it."""
    began = time.monotonic()
    while time.monotonic() - began < MAX_WARM_UP_SECONDS:
        start, before = time.monotonic(), _compiler_ticks(cluster)
        load()
        ticks = sum(now - before.get(thread, 0) for thread, now in _compiler_ticks(cluster).items())
        share = ticks / os.sysconf("SC_CLK_TCK") / (time.monotonic() - start)
        say(f"warming up for {time.monotonic() - began:.0f} s: the compilers use {share:.1%} of a core")
        if share < STEADY_COMPILER_SHARE:
            cluster.catch_up()
            return
    raise RuntimeError(f"the compilers are still busy after {MAX_WARM_UP_SECONDS} s")


def require_equal_settings(name, actual, expected):
    if different := [f"{key}={actual[key]} (expected: {value})" for key, value in expected.items()
                     if actual[key] != value]:
        raise RuntimeError(f"{name} runs with {', '.join(different)}")


def current_commit():
    """Marks a commit with uncommitted changes, unless they are only in documents and published results."""
    changed = run("git", "status", "--porcelain", "--untracked-files=no", "--", ":!*.md", ":!*.csv", cwd=CHECKOUT)
    return run("git", "rev-parse", "--short=8", "HEAD", cwd=CHECKOUT).strip() + "-dirty" * bool(changed)


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def pause_trees(*pids):
    """Stops processes and their descendants. Their connections stay open, but nothing answers on them."""
    send_signal(process_trees(*pids), signal.SIGSTOP)


def kill_trees(*pids, while_paused=lambda: None):
    """Kills processes and their descendants. Pauses them first, so that none can react to the end of another."""
    pause_trees(*pids)
    while_paused()
    send_signal(process_trees(*pids), signal.SIGKILL)
