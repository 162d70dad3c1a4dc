"""Runs keepalivedctl inside a node that has the program bound at CTL."""

import os
import signal
import subprocess

from lab import operator_view
from lab.namespace import children

CTL = "/run/lab/keepalivedctl"
SOCKET = "/run/keepalived/status.sock"
ctl_beside = operator_view.ctl_beside


def ctl(node, *words, user=0):
    """Exit status, standard output and error of keepalivedctl, by default as root."""
    become = ("setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups") if user else ()
    done = subprocess.run(node.namespace.command(*become, CTL, *words), capture_output=True, text=True, timeout=60)
    return done.returncode, done.stdout, done.stderr


def output_of_ctl(node, *words):
    """The standard output of a command that has to succeed."""
    status, output, errors = ctl(node, *words)
    assert status == 0, output + errors
    return output


def wait_health(node, text, within=20, *, lacking=False, program=CTL):
    """Waits until the output of `health` has the text, or lacks it. A host that follows a guide names its own program."""
    node.lab.watch.poll(lambda: (text in node.run(program, "health", check=False)) != lacking, within,
                        f"the health of {node.name} {'lacks' if lacking else 'has'} {text!r}", 0.2)


class Command:
    """A keepalivedctl that runs in the background while the laboratory keeps watching."""

    def __init__(self, node, *words, program=(CTL,)):
        self._watch, self._output = node.lab.watch, b""
        self._process = subprocess.Popen(node.namespace.command(*program, *words), stdin=subprocess.DEVNULL,
                                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self._watch.add(self._process.stdout, self._read)

    @property
    def pid(self):
        """The process that has entered the node, and whose child is the command."""
        return self._process.pid

    def wait_output(self, text, within=30):
        self._watch.until(lambda: text.encode() in self._output, within, f"keepalivedctl prints {text!r}")

    def result(self, within=20):
        """Returns the exit status and all output."""
        self._watch.until(lambda: self._process.stdout.closed, within, "keepalivedctl ends")
        return self._process.wait(timeout=10), self._output.decode()

    def kill(self):
        for process in (*children(self._process.pid), self._process.pid):
            os.kill(process, signal.SIGKILL)
        self.result()

    def _read(self):
        part = os.read(self._process.stdout.fileno(), 65536)
        self._output += part
        if not part:
            self._watch.remove(self._process.stdout)
            self._process.stdout.close()
        return True
