"""OpenSSH between the nodes of a laboratory, on links of its own, so that it outlives any fault of their network."""

import shutil
import subprocess

from lab import rights

BIN, HOME, SSHD = "/run/lab/bin", "/run/lab/ssh", "/usr/sbin/sshd"
PATH = f"{BIN}:/usr/sbin:/usr/bin:/sbin:/bin"
SERVER = f"""ListenAddress {{address}}
HostKey {HOME}/key
AuthorizedKeysFile {HOME}/key.pub
StrictModes no
UsePAM no
PidFile none
SetEnv PATH={PATH} HOME={HOME}
"""
# The default key exchange takes most of the CPU time of a login.
CLIENT = f"""IdentityFile {HOME}/key
UserKnownHostsFile {HOME}/known_hosts
StrictHostKeyChecking accept-new
LogLevel ERROR
KexAlgorithms curve25519-sha256
"""


def obstacle():
    """Returns why sshd cannot run in a node, or None."""
    if rights.has_one_user():
        return "sshd needs a second user, and this user namespace has only one"
    return None if shutil.which(SSHD) else "sshd is not installed"


class SshSite:
    """`origin` is the node on which the operator types. It has keepalivedctl in BIN, and logs in to `nodes` as root."""

    def __init__(self, origin, nodes):
        self.origin = origin
        origin.namespace.write(f"{BIN}/ssh", f'#!/bin/sh\nexec /usr/bin/ssh -F {HOME}/config "$@"\n', 0o755)
        # No route leads to this host, and no name is looked up.
        hosts = "".join(f"Host {node.name}\nHostName 172.31.{node.number}.2\n" for node in nodes) + "Host *\nHostName 172.30.0.1\n"
        origin.namespace.write(f"{HOME}/config", CLIENT + hosts)
        origin.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{HOME}/key")
        for node in nodes:
            self._connect(node)
            self._serve(node)

    def _connect(self, node):
        near, network = f"to{node.number}", f"172.31.{node.number}"
        subprocess.run(["ip", "link", "add", near, "netns", str(self.origin.namespace.pid), "type", "veth",
                        "peer", "name", "admin", "netns", str(node.namespace.pid)], check=True, timeout=60)
        self.origin.run("sh", "-ec", f"ip address add {network}.1/24 dev {near}; ip link set {near} up")
        node.run("sh", "-ec", f"ip address add {network}.2/24 dev admin; ip link set admin up")

    def _serve(self, node):
        for name in ("key", "key.pub"):
            node.namespace.write(f"{HOME}/{name}", self.origin.namespace.path(f"{HOME}/{name}").read_text(), 0o600)
        node.namespace.write(f"{HOME}/server", SERVER.format(address=f"172.31.{node.number}.2"))
        # sshd refuses an account that is locked, as root is on many hosts.
        node.namespace.write(f"{HOME}/shadow", "root:*:1::::::\n", 0o600)
        node.run("sh", "-ec", f"mkdir -m 755 /run/sshd; mount --bind {HOME}/shadow /etc/shadow")
        node.namespace.launch(SSHD, "-f", f"{HOME}/server")
        node.lab.watch.poll(lambda: ":22 " in node.run("ss", "-ltn"), 10, f"sshd listens on {node.name}")

    def ctl(self, hosts, *words):
        """Returns the exit status, the standard output and the standard error of `keepalivedctl -H`."""
        command = self.origin.namespace.command("env", f"PATH={PATH}", "keepalivedctl", "-H", hosts, *words)
        done = subprocess.run(command, capture_output=True, text=True, timeout=150, check=False)
        return done.returncode, done.stdout, done.stderr
