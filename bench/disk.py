"""Simulates a slow disk for the servers of a testbed, with the preloaded library slow-sync.c.

The library misses the syncs of etcd, because Go bypasses the C library. No commit of Patroni waits for etcd.
"""
import contextlib
import os
import pathlib
import re
import struct
import time

from harness import BENCH, process_trees, require_program, run

LOCAL, SLOW = "local", "slow"
DELAY_MICROSECONDS = {LOCAL: 0, SLOW: 1000}
INDEFINITELY = -1  # a delay that lasts until the next change


def add_option(parser):
    parser.add_argument("--disks", nargs="+", choices=DELAY_MICROSECONDS, default=list(DELAY_MICROSECONDS),
                        help="the disk as it is, or with 1 ms added to every sync (default: both)")


class Disk:
    """The disk of all servers that the testbed starts from now on. Its condition can change while they run."""

    def __init__(self, testbed):
        self._delay_file, library = testbed.directory / "sync-delay", testbed.directory / "slow-sync.so"
        self._delay_file.touch()
        self.select(LOCAL)
        run(require_program("cc"), "-O2", "-Wall", "-shared", "-fPIC", f'-DDELAY_FILE="{self._delay_file}"',
            "-o", library, BENCH / "slow-sync.c", "-ldl")
        testbed.directory.chmod(0o711)  # Some servers run as another user.
        for file in self._delay_file, library:
            file.chmod(0o644)
        testbed.environment["LD_PRELOAD"] = f"{library} {os.environ.get('LD_PRELOAD', '')}".strip()

    def select(self, condition):
        self.delay_syncs(DELAY_MICROSECONDS[condition])

    def delay_syncs(self, microseconds):
        with open(self._delay_file, "r+b") as file:  # Truncating a mapped file would crash the servers.
            file.write(struct.pack("i", microseconds))

    def verify(self, system):
        """Fails if a process of the system can sync without the delay."""
        for pid in process_trees(*system.pids()):
            process = pathlib.Path(f"/proc/{pid}")
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the process has just exited
                if self._problem(process):
                    time.sleep(1)  # A new process may still be loading its libraries.
                if problem := self._problem(process):
                    raise RuntimeError(f"{(process / 'comm').read_text().strip()} (pid {pid}) {problem}")

    def _problem(self, process):
        maps = (process / "maps").read_text()
        if maps and str(self._delay_file) not in maps:  # A zombie has no mappings.
            return "runs without slow-sync.so"
        if re.search(r"\[(aio|io_uring)]", maps) and any(map(_is_synchronous, (process / "fdinfo").iterdir())):
            return "uses both asynchronous I/O and O_DSYNC, which slow-sync.so cannot delay"
        return None


def _is_synchronous(fdinfo):
    try:
        return int(re.search(r"flags:\s+(\d+)", fdinfo.read_text())[1], 8) & os.O_DSYNC
    except FileNotFoundError:  # the file has just been closed
        return False
