"""A keepalived-compatible daemon in a node, with its log and its processes."""

import contextlib
import os
import re
import signal
import subprocess

from .namespace import children, descendants, signal_each, status_of

BINARY = "/run/lab/keepalived"
CONFIG = "/run/lab/keepalived.conf"
OPTIONS = ("--dont-fork", "--log-console", "--log-detail")
# With these options, a pause of the machine does not end the wait for a notify script.
PATIENT = (*OPTIONS, "--notify-wait=60")
# With this prefix, the daemon sees a read-only /proc/sys, as in a container.
READ_ONLY = ("unshare", "--mount", "sh", "-ec", 'mount --bind -o ro /proc/sys /proc/sys; exec "$@"', "sh")
TIMESTAMP = re.compile(r"^\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}: ")
SANITIZER = re.compile(r"(ERROR|WARNING): \w+Sanitizer|runtime error:")
ENTERING = re.compile(r"\((?P<instance>[^)]+)\) Entering (?P<state>MASTER|BACKUP|FAULT) STATE")
STARTING_CHILD = re.compile(r"Starting (?P<kind>\w+) child process, pid=(?P<pid>\d+)")


class Daemon:
    """One run of the daemon; `log` has its log lines so far."""

    def __init__(self, node, watch, options=OPTIONS, binary=BINARY, prefix=()):
        self.node = node
        self.log = []
        self._watch = watch
        self._rest = b""
        # The newest child of each kind, by its pid in the daemon's namespace.
        self._started = {}
        self._process = subprocess.Popen(
            node.command(*prefix, binary, "-f", CONFIG, *options),
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd="/")
        os.set_blocking(self._process.stdout.fileno(), False)
        watch.add(self._process.stdout, self._read)

    @property
    def pid(self):
        """The parent process, as seen from outside; None once it is gone."""
        return next(iter(children(self._process.pid)), None)

    @property
    def exit_code(self):
        """None while it runs; negative for the signal that ended it."""
        return self._process.poll()

    def child(self, kind="VRRP", within=10):
        """Waits until the "VRRP", "Healthcheck" or "BFD" child runs, and returns its pid as seen from outside."""
        self._watch.drain()
        self._watch.until(lambda: self._running_child(kind), within, f"{self.node.name}: the {kind} child")
        return self._running_child(kind)

    def processes(self):
        """The parent and the children that it supervises. The parent also forks short-lived processes at any time, to read
        a file or resolve a name, so a test must not take its list of children for this."""
        self._watch.drain()
        return [self.pid, *filter(None, map(self._running_child, self._started))]

    def logged(self, pattern):
        """The first log line that matches the regular expression."""
        return next((line for line in self.log if re.search(pattern, line)), None)

    def states(self, instance="VI_1"):
        """Returns the states entered so far, according to the log."""
        found = filter(None, map(ENTERING.search, self.log))
        return [match["state"] for match in found if match["instance"] == instance]

    def wait_logged(self, pattern, within=10):
        self._watch.until(lambda: self.logged(pattern), within, f"{self.node.name}: log line {pattern!r}")

    def wait_state(self, state, within=10):
        self._watch.until(lambda: self.states()[-1:] == [state], within, f"{self.node.name}: state {state}")

    def wait_states(self, states, within=5):
        """Waits until exactly these states have been entered. The log may lag behind the wire."""
        self._watch.until(lambda: self.states() == states, within, f"{self.node.name}: states {states}")

    def wait_exit(self, within=10):
        """Returns the exit status; the log is complete then."""
        self._watch.until(lambda: self._process.stdout is None or self._process.stdout.closed, within,
                          f"{self.node.name}: exit")
        return self._process.wait(timeout=within)

    def wait_parent_exit(self, within=10):
        """With --handover a child keeps running, so the log stays open."""
        return self._process.wait(timeout=within)

    def stop_without_successor(self, within=15):
        """Stops a daemon with --handover that has no successor."""
        self.signal(signal.SIGTERM)
        return self.wait_exit(within)

    def signal(self, number):
        """Signals the parent, unless it has just exited."""
        parent = self.pid
        if parent is not None:
            signal_each((parent,), number)

    def signal_all(self, number):
        """Signals the parent and everything below it, scripts too. `nsenter` suspends itself with the parent, so any
        signal but SIGSTOP resumes it."""
        if self.exit_code is None:
            signal_each(descendants(self._process.pid), number)
            if number != signal.SIGSTOP:
                self._process.send_signal(signal.SIGCONT)

    def reload(self):
        self.signal(signal.SIGHUP)

    def stop(self, within=10):
        """SIGTERM, then wait for the end; returns the exit status."""
        self.signal(signal.SIGTERM)
        return self.wait_exit(within)

    def kill(self):
        """Sends SIGKILL to all its processes, as in a machine crash, so that no priority 0 advert is sent."""
        parent = self.pid
        doomed = (*children(parent), parent)
        # No process may run in between, because a surviving parent would start a new child, which cleans up.
        with contextlib.suppress(PermissionError):
            os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
        try:
            signal_each(doomed, signal.SIGKILL)
        finally:
            os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
        self.wait_exit()

    def freeze(self):
        """Suspends all its processes until thaw()."""
        parent = self.pid
        signal_each((parent, *children(parent)), signal.SIGSTOP)

    def thaw(self):
        """Also resumes `nsenter`, which is suspended together with its child."""
        parent = self.pid
        signal_each((*children(parent), parent, self._process.pid), signal.SIGCONT)

    def close(self):
        """Ends it if it still runs; a sanitizer's finding in the log is an error."""
        if self.exit_code is None:
            self.stop(30)
        self._process.wait(timeout=10)
        findings = [line for line in self.log if SANITIZER.search(line)]
        assert not findings, "\n".join(self.log)

    def _running_child(self, kind):
        for pid in children(self.pid):
            status = status_of(pid)
            if status and status["NSpid"].split()[-1] == self._started.get(kind) and not status["State"].startswith("Z"):
                return pid
        return None

    def _read(self):
        data = os.read(self._process.stdout.fileno(), 65536)
        if not data:
            self._watch.remove(self._process.stdout)
            self._process.stdout.close()
            return True
        *lines, self._rest = (self._rest + data).split(b"\n")
        texts = [TIMESTAMP.sub("", line.decode(errors="replace")) for line in lines]
        self.log += texts
        self._started.update(match.group("kind", "pid") for match in filter(None, map(STARTING_CHILD.search, texts)))
        return True
