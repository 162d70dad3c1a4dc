"""A node of the laboratory that boots a Debian with systemd, in a container of systemd-nspawn."""

import os
import pathlib
import shutil
import signal
import subprocess

from lab.checks import run
from lab.namespace import signal_each
from lab.systems import processes_named
from lab.user_manager import own_control_group, remove_control_group

PROGRAMS = ("systemd-nspawn", "findmnt")
PACKAGES = ("systemd", "systemd-sysv", "dbus", "iproute2", "procps", "curl")
# The changes of the container stay in the node's memory, and its systemd sees no control group but the one made for it.
# The kernel refuses to mount cgroup2 directly over itself, so a tmpfs lies between the two.
BOOT = """system=$1 group=$2
mkdir /tmp/changes /tmp/work /tmp/root
mount -t overlay -o "lowerdir=$system,upperdir=/tmp/changes,workdir=/tmp/work" overlay /tmp/root
echo 0 >"$group/cgroup.procs"
exec unshare --cgroup --pid --fork --mount-proc sh -ec 'mount -t tmpfs tmpfs /sys/fs/cgroup
mount -t cgroup2 cgroup /sys/fs/cgroup
exec systemd-nspawn --quiet --boot --directory=/tmp/root --register=no --keep-unit --console=pipe --link-journal=no \\
  --resolv-conf=off --capability=CAP_NET_ADMIN --network-namespace-path=/proc/1/ns/net'
"""
POWER_OFF = signal.SIGRTMIN + 4
ON_FAILURE = "trap '[ $? = 0 ] || journalctl --lines=30' EXIT; "


def dependencies(packages):
    """Returns the names of the packages on which these .deb files depend."""
    return sorted({word.split()[0] for package in packages for word in run("dpkg-deb", "--field", package, "Depends").split(",")})


class SystemdHost:
    """`system` is the root directory, which stays unchanged."""

    def __init__(self, lab, name, system, addresses=None):
        self.node, self.watch = lab.node(name, addresses=addresses), lab.watch
        self.group = own_control_group() / f"sempervivum-{os.getpid()}-{name}"
        self.group.mkdir()
        self.process = subprocess.Popen(self.node.namespace.command("sh", "-ec", BOOT, "boot", system, self.group),
                                        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)

    def first_process(self):
        """Returns the outer pid of the container's systemd, or None."""
        return next(iter(processes_named("systemd", self.process.pid)), None)

    def wait_booted(self):
        self.watch.poll(lambda: self.first_process() and self.path("/run/systemd/private").exists(), 180, "systemd starts")
        self.run("systemctl is-system-running --wait || :")

    def path(self, inside):
        return pathlib.Path(f"/proc/{self.first_process()}/root{inside}")

    def run(self, script):
        """Returns the output of a shell script that has to succeed. It has no terminal and no input."""
        return run("nsenter", "--target", self.first_process(), "--mount", "--pid", "--net", "--uts", "--ipc", "--root", "--wd",
                   "env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive", "sh", "-ec", ON_FAILURE + script,
                   start_new_session=True, timeout=300).strip()

    def install(self, package):
        shutil.copy(package, self.path("/root/package.deb"))
        return self.run("apt-get install -y /root/package.deb")

    def show(self, unit, name):
        return self.run(f"systemctl show --value --property={name} {unit}")

    def close(self):
        signal_each(filter(None, [self.first_process()]), POWER_OFF)
        self.process.wait(timeout=180)
        remove_control_group(self.group)
