"""A working cluster for the tests of `keepalivedctl -H ... reload`. lb1 is the master, and the operator types there."""

import json
import socket

from lab import config
from lab.daemon import CONFIG
from system.support.ssh_cluster import CTL, Cluster

VIP, OTHER_VIP = "10.9.0.100", "10.9.0.101"
TRACK = config.block("track_script", "chk")
PREVIOUS = "/var/lib/keepalived/previous"
PORT = 8080


def password(word):
    return config.block("authentication", "auth_type PASS", f"auth_pass {word}")


def check(command, *lines):
    return config.block("vrrp_script chk", f'script "{command}"', *lines)


def files(*lines, before="", vips=(VIP,), step=50, vrid=51):
    """Returns the function that gives the file of node 1, 2, ... Each has a priority that is `step` below the last."""
    addresses = config.block("virtual_ipaddress", *(f"{vip}/24" for vip in vips))
    return lambda number: before + config.instance(f"priority {150 - step * (number - 1)}", "advert_int 1", *lines, addresses, vrid=vrid)


def states(report):
    return [node["state"] for node in report["nodes"]]


def add_filter(node, rule):
    node.run("nft", f"add table inet site; add chain inet site in {{ type filter hook input priority 0; }}; add rule inet site in {rule}")


class Site(Cluster):
    """`moves` lists what happens to the VIP after the start."""

    def __init__(self, lab, binaries, file_of, count=2, **how):
        super().__init__(lab, binaries, *["ours"] * count, binds=how.pop("binds", lambda number: {}))
        self.hosts = ",".join(node.name for node in self.nodes)
        self.start(*(file_of(node.number) for node in self.nodes), **how)
        for node in self.nodes[1:]:
            node.daemon.wait_logged("follows")
        self.origin.wait_holds(VIP)
        for node in self.nodes:
            node.addresses.changes.clear()

    def edit(self, file_of, nodes=None):
        for node in nodes or self.nodes:
            node.namespace.write(CONFIG, file_of(node.number))

    def reload(self, *words, hosts=None):
        return self.begin(hosts or self.hosts, "reload", *words).result(within=140)

    def report(self, *words, hosts=None):
        status, text = self.reload("--json", *words, hosts=hosts)
        report = json.loads(text)
        assert status == (0 if report["ok"] else 1), text
        return report

    def reloaded(self):
        self.origin.lab.watch.drain()
        return [node.name for node in self.nodes if node.daemon.logged("Reload complete")]

    def moves(self):
        self.origin.lab.watch.drain()
        return [(node.name, change.added) for node in self.nodes for change in node.addresses.changes if change.address == VIP]

    def running(self):
        """Returns for each node whether it runs its "file", the last good "copy", or an "older" file."""
        reloads = [json.loads(node.run(CTL, "show", "--json"))["reload"] for node in self.nodes]
        return ["copy" if one.get("undone") else "older" if one["file_is_newer"] else "file" for one in reloads]

    def copies(self):
        return [node.name for node in self.nodes if list(node.namespace.path(PREVIOUS).parent.glob("previous*"))]

    def listen(self, node, family=socket.AF_INET):
        """Returns a listener at PORT of all addresses. The kernel completes its handshakes."""
        with node.namespace.network():
            return socket.create_server(("", PORT), family=family)

    def connect(self, node, vip=VIP):
        with node.namespace.network():
            return socket.create_connection((vip, PORT), 10)
