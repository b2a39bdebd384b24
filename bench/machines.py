"""Simulates separate machines with the kernel's own network and disks. Needs root, iproute2 and nftables.

Each machine is a network namespace with a host name and its own file systems. The namespace of the calling program
routes between them, and holds the clients.
"""
import contextlib
import ctypes
import fcntl
import os
import pathlib
import queue
import select
import shutil
import signal
import struct
import subprocess
import threading
import time

from disk import Disk
from harness import Testbed, run, send_signal

CLIENT_ADDRESS = "10.0.0.254"
_PEER_NETWORK = "10.1.0.0/16"
_NAMESPACES = pathlib.Path("/run/netns")
_CLONE_NEWNS, _CLONE_NEWNET = 0x20000, 0x40000000
_LIBC = ctypes.CDLL(None, use_errno=True)


def call_libc(function, *arguments):
    if getattr(_LIBC, function)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function}: {os.strerror(ctypes.get_errno())}")


def _ip(*commands):
    run("ip", "-batch", "-", input="\n".join(commands) + "\n")


def _configure_ipv4(settings):
    for name, value in settings.items():
        pathlib.Path("/proc/sys/net/ipv4", name).write_text(str(value))


@contextlib.contextmanager
def _own_network_restored():
    with open("/proc/thread-self/ns/net") as own:
        try:
            yield
        finally:
            call_libc("setns", own.fileno(), _CLONE_NEWNET)


def make_mounts_private():
    """Hides this program's mounts from all others, and lets the kernel remove them. Call it before a thread starts."""
    call_libc("unshare", _CLONE_NEWNS)
    run("mount", "--make-rprivate", "/")
    _NAMESPACES.mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "tmpfs", _NAMESPACES)


class Network:
    """A new network around the calling thread, until the testbed closes. Needs `make_mounts_private`."""

    def __init__(self, testbed):
        testbed.enter_context(_own_network_restored())
        call_libc("unshare", _CLONE_NEWNET)
        _ip("link set lo up", f"address add {CLIENT_ADDRESS} dev lo", f"route add blackhole {_PEER_NETWORK}")
        _configure_ipv4({"ip_forward": 1, "conf/all/rp_filter": 0, "conf/default/rp_filter": 0})
        # The clients notice a silent machine within seconds, so only a running node can make them wait for long. The
        # machines keep the kernel's default timers.
        _configure_ipv4({"tcp_keepalive_time": 2, "tcp_keepalive_intvl": 1, "tcp_keepalive_probes": 3,
                         "tcp_retries2": 4, "tcp_syn_retries": 1})
        run("nft", "add table ip faults; add chain ip faults drops { type filter hook prerouting priority 0; }")
        self._hosts = self._replace_file(testbed, "/etc/hosts")
        self._replace_file(testbed, "/etc/resolv.conf")
        self._addresses = {"localhost": "127.0.0.1", os.uname().nodename: "127.0.0.1"}

    @staticmethod
    def _replace_file(testbed, path):
        replacement = testbed.directory / pathlib.Path(path).name
        replacement.touch()
        replacement.chmod(0o644)
        run("mount", "--bind", replacement, path)
        testbed.callback(run, "umount", "--lazy", path)
        return replacement

    def publish(self, name, address):
        self._addresses[name] = address
        self._hosts.write_text("".join(f"{address} {name}\n" for name, address in self._addresses.items()))

    def cut(self, links):
        """Returns a context that drops the packets from the first machine of each pair to the second."""
        return self._dropping(f"iifname {source.name} ip daddr {target.address}" for source, target in links)

    def silence(self, machine):
        """Returns a context that drops all packets of a machine, including those to the clients."""
        return self._dropping([f"iifname {machine.name}"])

    @staticmethod
    @contextlib.contextmanager
    def _dropping(matches):
        try:
            run("nft", "; ".join(f"add rule ip faults drops {match} drop" for match in matches))
            yield
        finally:
            run("nft", "flush chain ip faults drops")

    @staticmethod
    @contextlib.contextmanager
    def delay(machines, seconds):
        """Delays each packet between the machines."""
        rules = [f"iif {machine.name} to {_PEER_NETWORK} table 1" for machine in machines]
        with contextlib.closing(_DelayLine(seconds)):
            _ip(f"link set {_DelayLine.NAME} up", f"route add default dev {_DelayLine.NAME} table 1",
                *(f"rule add {rule}" for rule in rules))
            try:
                yield
            finally:
                _ip(*(f"rule delete {rule}" for rule in rules))


class _DelayLine:
    """A network device that returns each packet after a delay. It replaces netem, which some kernels lack."""

    NAME = "delay"
    _TUNSETIFF, _IFF_TUN, _IFF_NO_PI = 0x400454CA, 0x1, 0x1000

    def __init__(self, seconds):
        self._device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self._device, self._TUNSETIFF,
                    struct.pack("16sH22x", self.NAME.encode(), self._IFF_TUN | self._IFF_NO_PI))
        self._seconds, self._closed = seconds, threading.Event()
        self._packets = queue.Queue(maxsize=10_000)
        self._threads = [threading.Thread(target=task, daemon=True) for task in (self._receive, self._send)]
        for thread in self._threads:
            thread.start()

    def _receive(self):
        while not self._closed.is_set():
            if select.select([self._device], [], [], 0.1)[0]:
                self._packets.put((time.monotonic() + self._seconds, os.read(self._device, 65536)))
        self._packets.put(None)

    def _send(self):
        for due, packet in iter(self._packets.get, None):
            time.sleep(max(0, due - time.monotonic()))
            os.write(self._device, packet)

    def close(self):
        self._closed.set()
        for thread in self._threads:
            thread.join()
        os.close(self._device)


class Machine(Testbed):
    """A testbed whose processes have their own network, and whose directory is a file system of its own.

    The other machines reach it under `name`, which resolves to `address`. Clients use `service_address`, which never
    changes. The output of its processes is on its disk.
    """

    def __init__(self, parent, network, number):
        self.name, self.service_address = f"db{number}", f"10.0.0.{number}"
        super().__init__(parent.directory / self.name, parent)
        parent.enter_context(self)
        parent.directory.chmod(0o711)  # Some servers run as another user.
        self._parent, self._network, self._number = parent, network, number
        self._generation, self.file_systems = 0, []
        self.mount_disk(self.directory)
        self.disk = Disk(self)
        self._connect()
        self.callback(self._disconnect)

    @property
    def address(self):
        return f"10.1.{self._number}.{self._generation}"

    def mount_disk(self, path):
        image = self._parent.directory / f"{self.name}-{len(self.file_systems)}.img"
        with open(image, "wb") as file:
            file.truncate(16 << 30)
        run("mkfs.ext4", "-q", "-m", "0", "-T", "largefile", "-J", "size=32", "-E", "lazy_journal_init=1", image)
        path.mkdir(parents=True, exist_ok=True)
        run("mount", "-o", "loop,noatime,noinit_itable", image, path)
        self.callback(run, "umount", "--lazy", path)
        self.file_systems.append(path)

    def _connect(self):
        self._generation += 1
        _ip(f"netns add {self.name}", f"link add {self.name} up type veth peer eth0 netns {self.name}",
            f"route add {self.address} dev {self.name}", f"route add {self.service_address} dev {self.name}")
        with self.entered():
            _ip("link set lo up", "link set eth0 up", f"address add {self.address} dev eth0",
                f"address add {self.service_address} dev eth0",
                f"route add default via {CLIENT_ADDRESS} dev eth0 onlink src {self.address}")
        self._network.publish(self.name, self.address)

    def _disconnect(self):
        self.kill_all()
        _ip(f"link delete {self.name}", f"netns delete {self.name}")

    def move(self):
        """Keeps only the name and the disks, as a pod does on another machine. The former address stays silent."""
        self._disconnect()
        self._connect()

    @contextlib.contextmanager
    def entered(self):
        """Moves the calling thread into the machine's network, where loopback is that of the machine."""
        with _own_network_restored(), open(_NAMESPACES / self.name) as namespace:
            call_libc("setns", namespace.fileno(), _CLONE_NEWNET)
            yield

    def spawn(self, name, command, **options):
        with self.entered():
            return super().spawn(name, command, **options)

    def pids(self):
        return [int(pid) for pid in run("ip", "netns", "pids", self.name).split()]

    def kill_all(self):
        def kill_remaining():
            pids = self.pids()
            send_signal(pids, signal.SIGSTOP)  # No process may react to the end of another.
            send_signal(pids, signal.SIGKILL)
            return not pids

        self._parent.wait_for(f"the end of all processes on {self.name}", kill_remaining, 60, 0.02)

    def copy_logs(self, directory):
        directory.mkdir(parents=True, exist_ok=True)
        for log in (*self.directory.glob("*.log"), *self.directory.glob("*/*/engine.log")):
            shutil.copyfile(log, directory / f"{self.name}-{log.name}")


@contextlib.contextmanager
def frozen(file_systems):
    """Blocks all writes to the file systems. Not even SIGKILL ends a process that waits for one."""
    try:
        for path in file_systems:
            run("fsfreeze", "--freeze", path)
        yield
    finally:
        for path in file_systems:
            subprocess.run(["fsfreeze", "--unfreeze", path])
