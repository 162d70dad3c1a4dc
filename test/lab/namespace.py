"""A machine of its own: namespaces held by one process and gone with it.

Nothing is named in /run/netns and nothing outlives the test, even if that is
killed: the holder ends when its standard input does, and with the first process
of a PID namespace the kernel ends all others.
"""

import contextlib
import ctypes
import fcntl
import os
import pathlib
import signal
import subprocess
import time

CLONE_NEWNET = 0x40000000
PR_SET_PDEATHSIG = 1
# What reading /proc/PID raises if the process has ended.
GONE = (FileNotFoundError, ProcessLookupError)

FIRST_PROCESS = pathlib.Path(__file__).with_name("machine.sh")
# This program comes first in each new network namespace, and runs its arguments.
IPV4_SETTINGS = pathlib.Path(__file__).with_name("ipv4_settings.sh")
NAMESPACES = ("--net", "--mount", "--uts", "--ipc", "--pid")
# Debian 13's keepalived does not start without its build options. It finds them under its own path with this suffix.
BUILD_OPTIONS = ".config-opts"


def with_build_options(binds):
    beside = {inside + BUILD_OPTIONS: f"{outer}{BUILD_OPTIONS}" for inside, outer in binds.items()}
    return {**binds, **{inside: outer for inside, outer in beside.items() if os.path.exists(outer)}}


class Namespace:
    """`pid` is the first process, as seen from outside. What is written below the
    directories `layers` is seen in here only; `binds` maps paths in here (in /run, in a
    layer, or existing) to the outer files that appear there."""

    def __init__(self, name, binds=None, layers=()):
        self.name = name
        pairs = [f"{inside}={os.path.abspath(outer)}" for inside, outer in with_build_options(binds or {}).items()]
        self._holder = subprocess.Popen(
            ["unshare", *NAMESPACES, "--fork", "--mount-proc", "--kill-child",
             IPV4_SETTINGS, "/bin/sh", FIRST_PROCESS, name, *layers, *pairs],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd="/")
        if self._holder.stdout.readline() != b"ready\n":
            raise RuntimeError(f"{name}: cannot make namespaces; test/lab/probe names the cause")
        self.pid = only_child(self._holder.pid)

    def command(self, *arguments):
        """The command line that runs `arguments` in here."""
        return ["nsenter", "--target", str(self.pid), "--net", "--mount", "--uts", "--ipc", "--pid",
                "--root", "--wd", "--", *map(str, arguments)]

    def command_from_outside(self, *arguments):
        """The command line that runs `arguments` with our network, but the outer files."""
        return ["nsenter", "--target", str(self.pid), "--net", "--", *map(str, arguments)]

    def run(self, *arguments, check=True, **options):
        """Runs a short command to its end and returns its output."""
        done = subprocess.run(self.command(*arguments), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=60, **options)
        if check and done.returncode != 0:
            raise RuntimeError(f"{self.name}: {' '.join(map(str, arguments))}: {done.stdout}")
        return done.stdout

    def launch(self, *arguments):
        """Runs a command that leaves a service behind, which would hold an output pipe open."""
        subprocess.run(self.command(*arguments), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, timeout=60, check=True)

    def path(self, inside):
        """The path from outside of the file `inside`."""
        return pathlib.Path(f"/proc/{self.pid}/root{inside}")

    def lease(self, inside):
        """Returns the file, opened with a lease. Until it is closed, an exec of it waits and a non-blocking open fails
        with EAGAIN."""
        file = open(self.path(inside))
        fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)  # The default signal would end the test.
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        return file

    def write(self, inside, text, mode=0o644):
        """Puts a file in place as a whole."""
        fresh = self.path(inside + ".fresh")
        fresh.parent.mkdir(parents=True, exist_ok=True)
        fresh.write_text(text, errors="surrogateescape")
        fresh.chmod(mode)
        fresh.rename(self.path(inside))

    def hide(self, *directories):
        """Puts an empty directory over each of these that exists, so that the host's files are neither read nor changed."""
        for directory in directories:
            if self.path(directory).is_dir():
                self.run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", directory)

    def add_named_network(self, name):
        """Adds a network namespace that `ip netns` knows in here, where the sources may be hidden."""
        self.run("ip", "netns", "add", name)
        self.run("nsenter", f"--net=/run/netns/{name}", "sh", "-c", IPV4_SETTINGS.read_text())

    def switch_off_ipv6(self):
        """Writes from a process in the namespace, because /proc/sys/net belongs to the namespace of the opener."""
        self.run("sysctl", "-q", "-w", *(f"net.ipv6.conf.{kind}.disable_ipv6=1" for kind in ("all", "default")))

    @contextlib.contextmanager
    def network(self):
        """Within this context, new sockets of this thread belong to our network."""
        with network_of(self.pid):
            yield

    def end(self):
        """Ends all processes in here, and does not wait for that. The first process must not be suspended."""
        self._holder.stdin.close()

    def close(self):
        self.end()
        self._holder.stdout.close()
        self._holder.wait(timeout=30)


@contextlib.contextmanager
def network_of(pid):
    """Within this context, new sockets and processes of this thread belong to the network of `pid`."""
    with open("/proc/self/ns/net") as own, open(f"/proc/{pid}/ns/net") as other:
        set_namespace(other)
        try:
            yield
        finally:
            set_namespace(own)


def set_namespace(namespace):
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.setns(namespace.fileno(), CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


def end_with_parent():
    """Makes this process end with its parent, however the parent ends."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def cpu_time(pid):
    """Seconds of CPU time of a process and its threads, to the nanosecond (clock_getcpuclockid(3))."""
    return time.clock_gettime((~pid << 3) | 2)


def threads_of(pid):
    """The ids of the threads of `pid`; none if the process is gone."""
    try:
        return [int(thread) for thread in os.listdir(f"/proc/{pid}/task")]
    except GONE:
        return []


def children(pid):
    """The processes `pid` has started, oldest first."""
    found = []
    for thread in threads_of(pid):
        with contextlib.suppress(*GONE):
            found += map(int, pathlib.Path(f"/proc/{pid}/task/{thread}/children").read_text().split())
    return found


def descendants(pid):
    """The processes below `pid`, each before its children."""
    return [one for child in children(pid) for one in (child, *descendants(child))]


def status_of(pid):
    """The fields of /proc/PID/status; none if the process is gone."""
    try:
        lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    except GONE:
        return {}
    return {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}


def signal_each(pids, number):
    """Signals those of the processes that still exist."""
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def only_child(pid):
    (child,) = children(pid)
    return child
