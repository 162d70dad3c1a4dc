"""Starts the daemon as people do: in the background, from a directory, with relative paths, and with its log in syslog."""

import dataclasses
import subprocess

from .daemon import BINARY
from .syslog import Syslog

DIRECTORY = "/run/lab/site"
CONFIG = "keepalived.conf"
PID_FILE = "/run/keepalived.pid"


@dataclasses.dataclass
class Result:
    status: int
    output: str
    errors: str


class Shell:
    """Runs commands as root in a directory of the node. `syslog` has the log of the daemons that they start."""

    def __init__(self, node, directory=DIRECTORY):
        self.node, self.directory = node, directory
        node.namespace.path(directory).mkdir(parents=True, exist_ok=True)
        self.syslog = Syslog(node.namespace, node.lab.watch)

    def path(self, name):
        """The path from outside of a file, whose name may be relative."""
        return self.node.namespace.path(self._absolute(name))

    def write(self, name, text, mode=0o644):
        self.node.namespace.write(self._absolute(name), text, mode)

    def command(self, line):
        """The words that run a line of the shell, in which $DAEMON is the daemon's program."""
        return self.node.namespace.command("env", "-C", self.directory, f"DAEMON={BINARY}", "sh", "-c", line)

    def run(self, line):
        """Waits until the line has ended and its output is closed, as `$(...)` does."""
        done = subprocess.run(self.command(line), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)
        self.node.lab.watch.drain()
        return Result(done.returncode, done.stdout, done.stderr)

    def start(self, text, options=""):
        """Starts the daemon with this configuration, which has to succeed without a word."""
        self.write(CONFIG, text)
        result = self.run(f"$DAEMON -f {CONFIG} {options}")
        assert result == Result(0, "", ""), result

    def reload(self, text, pid_file=PID_FILE):
        self.write(CONFIG, text)
        assert self.run(f"kill -HUP $(cat {pid_file})").status == 0

    def stop(self, pid_file=PID_FILE):
        """Sends SIGTERM, and waits until the pid file is gone."""
        assert self.run(f"kill $(cat {pid_file})").status == 0
        self.node.lab.watch.poll(lambda: not self.path(pid_file).exists(), 20, f"{self.node.name}: the stop")

    def has_daemon(self):
        """Whether any process of a daemon runs in the node."""
        states = self.node.run("ps", "-o", "stat=", "-C", "keepalived", check=False).split()
        return any(not state.startswith("Z") for state in states)

    def close(self):
        self.syslog.close()

    def _absolute(self, name):
        return name if name.startswith("/") else f"{self.directory}/{name}"
