"""In a machine that has booted with systemd: hosts on the laboratory's wire that can follow a guide.

One host is the machine itself, so that it loads modules and boots as a real one does. Others are containers in it.
"""

import functools
import pathlib
import shlex

from lab.addresses import Addresses
from lab.checks import put
from lab.namespace import Namespace
from lab.systemd_host import SystemdHost

# guest_init mounts this directory.
UNCHANGED_ROOT = "/mnt/unchanged"
# The interface exists from the boot on, and has a carrier once its port is on the wire.
LINK_UNIT = """[Unit]
DefaultDependencies=no
Before=network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip link add eth0 type veth peer name {port}
ExecStart=ip address add {address} dev eth0
ExecStart=ip link set eth0 up
[Install]
WantedBy=multi-user.target
"""


class Entered(Namespace):
    """The namespaces of a process that is already running."""

    def __init__(self, name, pid):
        self.name, self.pid = name, pid


class Machine(SystemdHost):
    """The machine itself. After the first boot, its name and its interface come from the files that it has kept."""

    def __init__(self, lab, name, address):
        self.watch = lab.watch
        port, unit, wire = f"p-{name}", pathlib.Path("/etc/systemd/system/eth0.service"), lab.network.namespace
        if not unit.exists():
            put(unit, LINK_UNIT.format(port=port, address=address))
            self.run(f"echo {name} >/etc/hostname; hostname {name}; systemctl enable --now eth0")
        self.run(f"ip link set {port} netns {wire.pid}")
        wire.run("ip", "link", "set", port, "master", "br0", "up")
        lab.capture.name_port(port, name)

    def first_process(self):
        return 1


class GuideHost:
    """Gives a SystemdHost that has booted the members of a Node that lab/guide.py uses."""

    def __init__(self, lab, name, system):
        self.lab, self.name = lab, name
        self.namespace = Entered(name, system.first_process())
        self.addresses = Addresses(self.namespace, lab.watch)
        self.shell = system.run
        self.show = functools.partial(system.show, "keepalived")

    def run(self, *arguments, check=True):
        output = self.shell(shlex.join(arguments) + ("" if check else " || :"))
        return output + "\n" if output else ""

    def holds(self, address):
        self.lab.watch.drain()
        return address in self.addresses.held
