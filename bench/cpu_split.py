"""Divides the CPU time of a replicated system among its parts, and between user space and the kernel."""
import collections
import contextlib
import os
import pathlib
import re
import typing

from harness import Cluster, process_trees

LEADER_ENGINE, FOLLOWER_ENGINES, PROXIES = "leader_engine", "follower_engines", "proxies"
LEADER_LOG, FOLLOWER_LOGS, RELAYS, JVM, OTHER = "leader_log", "follower_logs", "relays", "jvm", "other"
TITLES = {LEADER_ENGINE: "The leader's engine", FOLLOWER_ENGINES: "The followers' engines", PROXIES: "Proxies",
          LEADER_LOG: "The leader's capture and Raft log", FOLLOWER_LOGS: "The followers' Raft logs",
          RELAYS: "Relays to the followers' engines", JVM: "Garbage collection and JIT compilation",
          OTHER: "Monitoring and all other work"}
USER, KERNEL = "user", "kernel"

Ticks = collections.Counter[tuple[str, str]]  # by part, and by USER or KERNEL


class Server(typing.Protocol):
    @property
    def engine_pid(self) -> int: ...


class System(typing.Protocol):
    @property
    def nodes(self) -> typing.Sequence[Server]: ...

    def leader(self) -> Server: ...

    def pids(self) -> list[int]: ...


def metric(part: str, mode: str) -> str:
    return f"{part}_{mode}_us"


def _part_of_thread(name: str, leads: bool) -> str:
    """The kernel keeps only the first 15 characters of a name."""
    patterns = {PROXIES: r"proxy-\d", LEADER_LOG if leads else FOLLOWER_LOGS: "shareddb-log",
                RELAYS: r"relay-|\w+-relay", JVM: r"VM Thread|C\d Compiler"}
    return next((part for part, pattern in patterns.items() if re.match(pattern, name)), OTHER)


def _read(directory: pathlib.Path, with_children: bool) -> tuple[str, int, int]:
    """Returns the name of a process or thread, and its ticks in user space and in the kernel."""
    head, _, tail = (directory / "stat").read_text().rpartition(")")
    user, kernel, children_user, children_kernel = map(int, tail.split()[11:15])
    name = head.partition("(")[2]
    return (name, user + children_user, kernel + children_kernel) if with_children else (name, user, kernel)


class Meter:
    """Measures from its creation. The system's leader must not change meanwhile."""

    def __init__(self, system: System) -> None:
        leader = system.leader()
        self._pids = system.pids()
        self._engines = {node.engine_pid: LEADER_ENGINE if node is leader else FOLLOWER_ENGINES
                         for node in system.nodes}
        self._operators = {node.pid: node is leader for node in system.nodes} if isinstance(system, Cluster) else {}
        self._start = self._ticks()

    def _ticks(self) -> Ticks:
        ticks: Ticks = collections.Counter()

        def add(part: str, user: int, kernel: int) -> None:
            ticks.update({(part, USER): user, (part, KERNEL): kernel})

        parts = {pid: part for engine, part in self._engines.items() for pid in process_trees(engine)}
        for pid in set(process_trees(*self._pids)):
            with contextlib.suppress(OSError):  # the process has just exited
                name, user, kernel = _read(pathlib.Path(f"/proc/{pid}"), with_children=True)
                add(parts.get(pid, PROXIES if name == "haproxy" else OTHER), user, kernel)
        for pid, leads in self._operators.items():
            for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
                with contextlib.suppress(OSError):  # the thread has just exited
                    name, user, kernel = _read(thread, with_children=False)
                    add(_part_of_thread(name, leads), user, kernel)
                    add(OTHER, -user, -kernel)  # The loop above has counted the whole process there.
        return ticks

    def microseconds(self, transactions: int) -> dict[str, float]:
        """Returns the time for each transaction, by metric."""
        now, tick = self._ticks(), 1e6 / os.sysconf("SC_CLK_TCK")
        return {metric(*key): max(0, now[key] - self._start[key]) * tick / transactions for key in now}
