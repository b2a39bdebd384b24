"""The endpoints that compare.py and cpu-profile.py measure, by name."""
import concurrent.futures
import functools
import pathlib
import typing

from harness import CHECKOUT, Cluster, Engine, HAProxy, NettyRelay, SemiSync, load_tables, say, sysbench

NAMES = ("plain", "haproxy", "semisync", "netty-semisync", "baseline-leader", "leader", "baseline-follower", "follower",
         "hop", "netty-hop")


class Target(typing.NamedTuple):
    """An endpoint of a system. The ports are functions, because the leader of a cluster can change."""

    name: str
    system: Engine | SemiSync | Cluster
    port: typing.Callable[[], int]
    source_port: typing.Callable[[], int]  # the endpoint of the same system that is nearest to the writable engine
    proxy: HAProxy | NettyRelay | None = None  # a proxy that is not part of the system

    def processes(self):
        return self.system.processes() | ({"extra proxy": self.proxy.pid} if self.proxy else {})

    def create_tables(self, workloads):
        """Inserts get their own tables, which start empty. The tables of the other workloads thus keep their size."""
        if "insert" in workloads:
            load_tables(self.source_port(), "inserts", rows=0)
        if set(workloads) != {"insert"}:
            load_tables(self.source_port())
        self.system.catch_up()

    def run(self, workload, threads, seconds):
        if workload == "insert":
            return sysbench(self.port(), workload, threads, seconds, database="inserts")
        writer_port = {"select_local_writes": self.port, "select_remote_writes": self.source_port}.get(workload)
        if not writer_port:
            return sysbench(self.port(), workload, threads, seconds)
        with concurrent.futures.ThreadPoolExecutor() as background:
            writers = background.submit(sysbench, writer_port(), "insert", 4, seconds, "--rate=200")
            readers = sysbench(self.port(), "point_select", threads, seconds)
            writers.result()
            return readers


def start_targets(testbed, names, engine_binary=None, baseline=None, network=None):
    """Starts the systems that the named targets need, all with the same engine program, and returns the targets."""

    @functools.cache
    def cluster(name):
        say(f"starting the {name}")
        return Cluster(testbed, name, baseline if name == "baseline" else CHECKOUT, engine_binary=engine_binary,
                       network=network)

    def binary():
        packaged = sorted(pathlib.Path.home().glob(".cache/shareddb/mariadb-*/bin/mariadbd"))
        if engine_binary or (packaged and not {"leader", "follower", "hop", "netty-hop"} & set(names)):
            return engine_binary or packaged[-1]
        return cluster("cluster").engine_binary()

    @functools.cache
    def plain():
        return Engine(testbed, binary())

    @functools.cache
    def semisync():
        return SemiSync(testbed, binary(), network)

    def target(name):
        if name in ("plain", "haproxy", "semisync", "netty-semisync"):
            system = semisync() if name.endswith("semisync") else plain()
            proxy = HAProxy(testbed, system.port) if name == "haproxy" else None
            if name == "netty-semisync":
                proxy = NettyRelay(testbed, system.source.port)
            port = (proxy or system).port
            return Target(name, system, lambda: port, lambda: port, proxy)
        system = cluster("baseline" if name.startswith("baseline-") else "cluster")
        if name.endswith("hop"):
            port = system.leader().port
            proxy = HAProxy(testbed, port) if name == "hop" else NettyRelay(testbed, port, tls=True)
            return Target(name, system, lambda: proxy.port, lambda: system.leader().port, proxy)
        node = system.leader if name.endswith("leader") else system.follower
        return Target(name, system, lambda: node().port, lambda: system.leader().port)

    return [target(name) for name in names]
