"""The unit of contrib/systemd under a systemd of a node's own. That is a user manager, so nothing has to boot."""

import errno
import os
import pathlib
import re
import signal
import subprocess

from .daemon import BINARY, CONFIG
from .laboratory import project_root
from .namespace import signal_each

SYSTEMD = "/lib/systemd/systemd"
LOG = "/run/lab/service.log"
OPTIONS_FILE = "/run/lab/default/sempervivum"
ENVIRONMENT = ("XDG_RUNTIME_DIR=/run/lab/user", "SYSTEMD_UNIT_PATH=/run/lab/units", "SYSTEMD_GENERATOR_PATH=/none",
               "SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/none")
# The manager sees no control group but the one made for it.
BOOT = f"mount -t cgroup2 cgroup /sys/fs/cgroup && exec {SYSTEMD} --user --unit=idle.target --log-target=null"
DROP_IN = f"""[Unit]
DefaultDependencies=no
[Service]
Environment="DAEMON_ARGS=--log-console -f {CONFIG}"
StandardError=append:{LOG}
LimitCORE=0
"""


def own_control_group():
    """Returns the directory of this process in the unified hierarchy, or None if it cannot have subgroups."""
    mounts = subprocess.run(["findmnt", "-n", "-t", "cgroup2", "-o", "TARGET"], capture_output=True, text=True, check=False).stdout.split()
    own = pathlib.Path("/proc/self/cgroup").read_text().rpartition("0::")[2].strip()
    return pathlib.Path(mounts[0] + own) if mounts and os.access(mounts[0] + own, os.W_OK) else None


def remove_control_group(group):
    for directory, _, _ in os.walk(group, topdown=False):
        os.rmdir(directory)


def members_of(group):
    """Returns the processes of a control group and its subgroups. systemd may remove an empty subgroup meanwhile."""
    members = []
    for directory, _, _ in os.walk(group):
        try:
            members += map(int, pathlib.Path(directory, "cgroup.procs").read_text().split())
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.ENODEV):
                raise
    return members


def is_available():
    return os.path.exists(SYSTEMD) and own_control_group() is not None


class UserManager:
    """Scripts of the service reach this manager with `systemctl --user`."""

    def __init__(self, node, as_in_debian=False):
        self._node = node
        unit = (project_root() / "contrib/systemd/keepalived.service.in").read_text()
        if as_in_debian:
            more = (project_root() / "contrib/debian/end-programs").read_text().replace("/usr/sbin", "@sbindir@")
            unit += "[Service]\n" + more
        for path, text in {"/run/lab/units/keepalived.service": re.sub(r"@\w+@", os.path.dirname(BINARY), unit),
                           "/run/lab/units/keepalived.service.d/lab.conf": DROP_IN,
                           "/run/lab/units/idle.target": "[Unit]\nDefaultDependencies=no\n", LOG: ""}.items():
            node.namespace.write(path, text)
        node.run("mkdir", "-p", "/run/systemd/system", "/run/lab/user")
        self._group = own_control_group() / f"sempervivum-{os.getpid()}-{node.name}"
        self._group.mkdir()
        inside = node.namespace.command("unshare", "--cgroup", "env", *ENVIRONMENT, "sh", "-c", BOOT)
        self._process = subprocess.Popen(["sh", "-ec", 'echo 0 >"$0/cgroup.procs"; exec "$@"', self._group, *inside],
                                         stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        node.lab.watch.poll(lambda: self._systemctl("is-active", "idle.target", check=False) == "active", 30, "systemd starts")

    def start(self, config, options=""):
        self._node.namespace.write(CONFIG, config)
        self._node.namespace.write(OPTIONS_FILE, f'SEMPERVIVUM_ARGS="{options}"\n')
        self.request("start")

    def request(self, verb, check=True):
        self._systemctl(verb, "keepalived", check=check)

    def show(self, name):
        return self._systemctl("show", "--value", f"--property={name}", "keepalived")

    def count_logged(self, pattern):
        return len(re.findall(pattern, self._node.namespace.path(LOG).read_text()))

    def close(self):
        self._node.lab.watch.poll(self._kill_members, 30, "an empty control group")
        self._process.wait(timeout=30)
        remove_control_group(self._group)

    def _kill_members(self):
        """Returns whether the manager and all that it has started are gone."""
        signal_each(members_of(self._group), signal.SIGKILL)
        return "populated 0" in (self._group / "cgroup.events").read_text()

    def _systemctl(self, *words, **options):
        return self._node.run("env", *ENVIRONMENT, "systemctl", "--user", *words, **options).strip()
