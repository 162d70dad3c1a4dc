"""Runs keepalivedctl from outside against the daemons in the nodes."""

import os
import pathlib
import re
import subprocess

SOCKET = "/run/keepalived/status.sock"
TIME = re.compile(r"\b\d+(\.\d)?[dhms](\d+[hms])?\b")
# A mock of ssh that enters the node with the host's name.
STAND_IN = """#!/bin/sh
PATH=/run/lab/bin:$PATH
while [ $# -gt 2 ]; do shift; done
case $1 in
{cases}
*) echo "ssh: connect to host $1 port 22: No route to host" >&2; exit 255 ;;
esac
"""


def ctl_beside(daemon):
    """Returns the path of the keepalivedctl that was built with this daemon, or installed with it."""
    directory = pathlib.Path(daemon).resolve().parent
    return directory.parent / "bin/keepalivedctl" if directory.name == "sbin" else directory / "ctl/keepalivedctl"


class Operator:
    """Runs the keepalivedctl that was built with the daemon `binary`. `directory` gets what it needs."""

    def __init__(self, binary, directory):
        self.program = ctl_beside(binary)
        self._directory = directory

    def ask(self, node, *words):
        """Returns (exit status, standard output) of a command to the node's daemon."""
        return self._run("-s", node.namespace.path(SOCKET), *words)

    def ask_all(self, nodes, *words, also=()):
        """The same for several nodes at once, by ssh; `also` are unreachable hosts."""
        cases = "\n".join(f'{node.name}) exec {" ".join(node.namespace.command("/bin/sh", "-c"))} "$2" ;;' for node in nodes)
        stand_in = self._directory / "ssh"
        stand_in.write_text(STAND_IN.format(cases=cases))
        stand_in.chmod(0o755)
        return self._run("-H", ",".join([*(node.name for node in nodes), *also]), *words)

    def _run(self, *words):
        done = subprocess.run([self.program, *words], capture_output=True, text=True, timeout=60, check=False,
                              env={**os.environ, "PATH": f"{self._directory}:{os.environ['PATH']}"})
        return done.returncode, done.stdout + done.stderr


def masked(text):
    """Without what differs from run to run: times, and the widths of columns with them."""
    lines = (re.sub(r"(?<=\S) {2,}", "  ", TIME.sub("T", line)) for line in text.splitlines())
    return "\n".join(lines) + "\n"
