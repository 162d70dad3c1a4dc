"""NetworkManager in a node, with a bus of the node's own."""

from .bus import Bus, installed_policy

BINARY = "/usr/sbin/NetworkManager"
LAYERS = ("/etc",)
PID = "/run/NetworkManager.pid"
CONNECTION = "lan"
SETTINGS = """[main]
plugins=keyfile
auth-polkit=root-only
dns=none
hostname-mode=none
no-auto-default=*
"""


class NetworkManager:
    """Gives eth0 the node's usual addresses by the profile CONNECTION. The node needs LAYERS, and no addresses."""

    def __init__(self, node):
        self._node = node
        self._bus = Bus(node, installed_policy("org.freedesktop.NetworkManager.conf"))
        node.namespace.hide("/etc/NetworkManager", "/etc/netplan", "/usr/lib/NetworkManager/conf.d", "/var/lib/NetworkManager")
        # This /sys has the node's links. Because it is read-only, NetworkManager does not wait for udev.
        node.run("mount", "-t", "sysfs", "-o", "ro", "sysfs", "/sys")
        node.namespace.write("/etc/NetworkManager/NetworkManager.conf", SETTINGS)
        self._start()
        self.nmcli("connection", "add", "type", "ethernet", "con-name", CONNECTION, "ifname", "eth0",
                   "ipv4.method", "manual", "ipv4.addresses", f"10.9.0.{node.number}/24",
                   "ipv6.method", "manual", "ipv6.addresses", f"fd00:9::{node.number}/64")
        self.up()

    def nmcli(self, *words):
        return self._node.run("nmcli", *words)

    def up(self):
        self.nmcli("connection", "up", CONNECTION)

    def down(self):
        self.nmcli("connection", "down", CONNECTION)

    def reapply(self):
        self.nmcli("device", "reapply", "eth0")

    def restart(self):
        pid = self._node.namespace.path(PID).read_text().strip()
        self._node.run("kill", pid)
        self._node.lab.watch.poll(lambda: not self._node.namespace.path(f"/proc/{pid}").exists(), 30, "NetworkManager ends")
        self._start()

    def close(self):
        self._bus.close()

    def _start(self):
        self._node.namespace.launch(BINARY, f"--pid-file={PID}")
        self._node.run("nm-online", "--wait-for-startup", "--timeout=50")
