"""What goes wrong in node a: system calls that fail, real limits, and processes that stall or die.

`applied(testbed)` is a context manager: the failure is in force inside it. Its value is a list that afterwards has one
line for each time that the failure has struck.
"""

import contextlib
import dataclasses
import errno
import itertools
import os
import resource
import shutil
import signal
import subprocess

from faults.scenarios import TRACKED
from faults.testbed import MAIN, NAMES
from lab.kernel import SETTINGS
from lab.namespace import GONE, status_of, threads_of
from lab.tracer import detach

# Each kind of system call, and the errors that its manual page gives for a shortage. "?" marks what some architectures
# lack. EAGAIN of a send is left to the stalls, which fill the sockets for real: if it is injected, no event ever says
# that there is room again.
CALLS = {
    "socket": ("socket,socketpair", "EMFILE ENFILE ENOBUFS ENOMEM"),
    "descriptor": ("?pipe,pipe2,eventfd2,timerfd_create,memfd_create,epoll_create1,inotify_init1,signalfd4,pidfd_open",
                   "EMFILE ENFILE ENOMEM"),
    "open": ("?open,openat", "EMFILE ENFILE ENOMEM"),
    "stat": ("?stat,?lstat,?newfstatat,statx,?access,faccessat,faccessat2,?readlink,readlinkat", "ENOMEM"),
    "accept": ("?accept,accept4", "EMFILE ENFILE ENOBUFS ENOMEM"),
    "fork": ("?fork,?vfork,clone,clone3", "EAGAIN ENOMEM"),
    "exec": ("execve,execveat", "EAGAIN ENOMEM EMFILE ENFILE"),
    "send": ("sendto,sendmsg,sendmmsg", "ENOBUFS ENOMEM"),
    "receive": ("recvfrom,recvmsg,recvmmsg", "ENOMEM"),
    "poll": ("?poll,ppoll", "ENOMEM"),
    "epoll": ("epoll_ctl", "ENOSPC ENOMEM"),
    "inotify": ("inotify_add_watch", "ENOSPC ENOMEM"),
    "option": ("setsockopt", "ENOBUFS ENOMEM"),
    "bind": ("bind,getsockname", "ENOBUFS ENOMEM"),
    "connect": ("connect", "EAGAIN"),
    "port": ("connect", "EADDRNOTAVAIL"),
    "store": ("fsync,fdatasync,?rename,?renameat,renameat2,?mkdir,mkdirat,?link,linkat", "ENOSPC EDQUOT"),
    "lock": ("flock", "ENOLCK"),
    "memory": ("mmap,mremap,mprotect", "ENOMEM"),
    "read": ("read,pread64", "ENOMEM"),
    "write": ("write,pwrite64,writev,ftruncate", "ENOSPC ENOMEM EDQUOT"),
}
# Reads and writes fail for these files only, because no shortage affects an eventfd or a signalfd. Files with
# temporary names are left to FullDisk.
FILES = (TRACKED, MAIN, "/run/vrrp.pid", "/run/checkers.pid", "/run/bfd.pid", "/run/vrrp.pid.kept",
         *(f"/memfd:{name}" for name in ("keepalived.conf", "estate")),
         *(f"/proc/sys/net/{setting.replace('*', link)}" for setting in SETTINGS for link in ("all", "eth0", "vrrp.1", "vrrp.250")))
# The shell that runs the notify script inherits the limit, and moves the script to descriptor 10.
LOWEST_LIMIT = 12
FILE_SYSTEMS = ("/run", "/tmp")


def unavailable_reason():
    """The reason why this machine cannot inject failures, or None."""
    if os.geteuid() != 0:
        return "network namespaces need root"
    if not shutil.which("strace"):
        return "strace is not installed"
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as subject, \
            subprocess.Popen(["strace", "-o", os.devnull, "-p", str(subject.pid)], stderr=subprocess.PIPE, text=True) as tracer:
        first_line = tracer.stderr.readline().strip()
        subject.terminate()
    return None if first_line.endswith("attached") else f"ptrace is impossible here: {first_line}"


def is_traced(pid, tracer):
    """Whether all of its threads are; None if it has ended."""
    if living := [thread for thread in map(status_of, threads_of(pid)) if thread.get("State", "Z")[0] not in "ZX"]:
        return all(thread["TracerPid"] == str(tracer) for thread in living)


def is_attached(pids, tracer):
    found = [is_traced(pid, tracer) for pid in pids]
    return any(found) and False not in found


@contextlib.contextmanager
def traced(testbed, sign, *options):
    """Attaches strace to the daemon's processes and to those that they start, and collects its lines that contain `sign`.
    It detaches from a script at the exec, so a script that has started works."""
    pids = testbed.daemon_processes()
    output, struck = testbed.directory / "trace", []
    command = ["strace", "-f", "-b", "execve", "-qq", "-e", "signal=none", "-o", output, *options]
    tracer = subprocess.Popen([*command, *(f"--attach={pid}" for pid in pids)], stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        testbed.lab.watch.poll(lambda: is_attached(testbed.daemon_processes(), tracer.pid), 10, "strace attaches", 0.01)
        yield struck
        assert tracer.poll() in (None, 0), f"strace has ended with status {tracer.returncode}"
    finally:
        detach(tracer, testbed.processes)
    with open(output, errors="replace") as lines:
        struck += [line.rstrip() for line in lines if sign in line]


class Failure:
    """The absence of a failure, and the base of the others."""

    name = "none"
    # The process that is killed.
    victim = None

    def applied(self, testbed):
        return contextlib.nullcontext([])


@dataclasses.dataclass(frozen=True)
class FailingCalls(Failure):
    kind: str
    error: str

    @property
    def name(self):
        return f"{self.kind}-{self.error}"

    def applied(self, testbed):
        calls = CALLS[self.kind][0]
        injections = ["-e", f"inject={calls}:error={self.error}"]
        if self.kind == "memory":
            # brk has no error number: it fails by returning less than was asked for.
            calls, injections = f"{calls},brk", [*injections, "-e", "inject=brk:retval=0"]
        if self.kind in ("read", "write"):
            injections += [f"--trace-path={path}" for path in FILES]
        return traced(testbed, "(INJECTED)", "-e", f"trace={calls}", *injections)


class DescriptorLimit(Failure):
    """RLIMIT_NOFILE at the lowest descriptor that each process has free. The status and fetch processes are left out:
    they belong to another user, so their limit needs CAP_SYS_RESOURCE, which containers lack."""

    name = "rlimit-nofile"

    @contextlib.contextmanager
    def applied(self, testbed):
        with traced(testbed, " EMFILE ", "-Z") as struck:
            pids = [pid for pid in testbed.daemon_processes() if self._limit(pid) and pid not in map(testbed.process, NAMES)]
            before = {pid: self._limit(pid) for pid in pids}
            lowered = {self._lower(pid) for pid in pids}
            try:
                yield struck
            finally:
                # Processes that have started meanwhile have inherited the limit, and may pass it on.
                while short := [pid for pid in testbed.processes() if self._limit(pid) in lowered]:
                    for pid in short:
                        self._set(pid, before.get(pid, before[pids[0]]))

    def _lower(self, pid):
        used = set()
        with contextlib.suppress(*GONE):
            used = set(map(int, os.listdir(f"/proc/{pid}/fd")))
        limit = max(LOWEST_LIMIT, next(number for number in itertools.count() if number not in used))
        self._set(pid, limit)
        return limit

    @staticmethod
    def _limit(pid):
        with contextlib.suppress(*GONE, PermissionError):
            return resource.prlimit(pid, resource.RLIMIT_NOFILE)[0]

    @staticmethod
    def _set(pid, soft):
        """A new fetch process may have changed its user meanwhile. It has then raised the limit itself."""
        with contextlib.suppress(*GONE, PermissionError):
            resource.prlimit(pid, resource.RLIMIT_NOFILE, (soft, resource.prlimit(pid, resource.RLIMIT_NOFILE)[1]))


@dataclasses.dataclass(frozen=True)
class FullDisk(Failure):
    """/run, /tmp and /var/lib are really out of blocks or of inodes."""

    lacks: str

    @property
    def name(self):
        return f"no-{self.lacks}"

    @contextlib.contextmanager
    def applied(self, testbed):
        with traced(testbed, " ENOSPC ", "-Z") as struck:
            fillers = [testbed.a.namespace.path(f"{mount_point}/filler") for mount_point in FILE_SYSTEMS]
            for mount_point, filler in zip(FILE_SYSTEMS, fillers):
                testbed.a.run("mount", "-o", "remount,size=2m,nr_inodes=256", mount_point)
                filler.mkdir()
                self._fill(filler)
            try:
                yield struck
            finally:
                for filler in fillers:
                    shutil.rmtree(filler)

    def _fill(self, filler):
        try:
            for number in itertools.count():
                (filler / str(number)).write_bytes(bytes(1 << 20 if self.lacks == "blocks" else 0))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise


@dataclasses.dataclass(frozen=True)
class Signalled(Failure):
    """A process is stopped for the length of the failure, or killed at its beginning."""

    role: str
    dies: bool

    @property
    def name(self):
        return f"{self.role}-{'dies' if self.dies else 'stalls'}"

    @property
    def victim(self):
        return self.role if self.dies else None

    @contextlib.contextmanager
    def applied(self, testbed):
        pid = testbed.process(self.role)
        assert pid, f"the {self.role} process is missing before the failure"
        # nsenter stops when the parent does, and has to be continued as well.
        handles = [os.pidfd_open(one) for one in (pid, *[int(status_of(pid)["PPid"])] * (self.role == "parent"))]
        try:
            signal.pidfd_send_signal(handles[0], signal.SIGKILL if self.dies else signal.SIGSTOP)
            testbed.lab.watch.poll(lambda: status_of(pid).get("State", "Z")[0] in "TZ", 10, f"{self.name}", 0.005)
            yield [f"{self.name}: process {pid}"]
        finally:
            for handle in handles:
                with contextlib.suppress(ProcessLookupError):
                    signal.pidfd_send_signal(handle, signal.SIGCONT)
                os.close(handle)


NONE = Failure()
FAILURES = {one.name: one for one in (
    NONE, DescriptorLimit(), FullDisk("blocks"), FullDisk("inodes"),
    *(FailingCalls(kind, error) for kind, (_, errors) in CALLS.items() for error in errors.split()),
    *(Signalled(role, dies) for role in ("parent", "vrrp", "checkers", "fetch", "bfd", "status") for dies in (False, True)),
)}
