"""Follows the tasks of keepalivedctl.md that concern a whole cluster, from a desk, with unicast adverts."""

import re

import pytest

from lab import config, guide, ssh_site
from lab.daemon import BINARY
from lab.operator_view import ctl_beside
from system.support.keepalivedctl import Command
from system.support.reload_site import VIP, files
from system.support.ssh_cluster import CTL

pytestmark = [pytest.mark.extra_tools, pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle()))]
FILE = "/etc/keepalived/keepalived.conf"
# The nodes have no systemd. A reboot stops the daemon, empties its directory in /run, and changes the boot id.
STOP = "pid=$(cat /run/keepalived.pid); kill $pid; while [ -e /run/keepalived.pid ]; do sleep 0.1; done"
STAND_INS = {
    "systemctl": f'if [ "$1" = enable ]; then {BINARY}; else {STOP}; fi',
    "reboot": f"({STOP}; rm -r /run/keepalived; cat /proc/sys/kernel/random/uuid >/run/lab/boot; {BINARY}) >/dev/null 2>&1 &",
}


class Estate:
    def __init__(self, lab, binaries, running):
        programs = {CTL: ctl_beside(binaries["ours"])}
        self.lab = lab
        self.nodes = [lab.node(f"lb{number}", binaries["ours"], binds=programs, layers=("/etc", "/var/lib")) for number in (1, 2, 3)]
        self.desk = lab.node("desk", binds=programs)
        ssh_site.SshSite(self.desk, self.nodes)
        for node in self.nodes:
            for name, text in STAND_INS.items():
                node.namespace.write(f"{ssh_site.BIN}/{name}", f"#!/bin/sh\n{text}\n", 0o755)
            node.run("sh", "-ec", "cd /proc/sys/kernel/random; cat uuid >/run/lab/boot; mount --bind /run/lab/boot boot_id")
        self.write_files(running)
        for node in self.nodes[:running]:
            node.namespace.launch(BINARY)
        self.wait_healthy(running)
        for node in self.nodes:
            node.addresses.changes.clear()

    def write_files(self, count):
        for node in self.nodes[:count]:
            peers = (f"10.9.0.{other.number}" for other in self.nodes[:count] if other is not node)
            node.namespace.write(FILE, files(config.block("unicast_peer", *peers))(node.number))

    def type(self, commands):
        return Command(self.desk, "-ec", commands, program=("env", f"PATH={ssh_site.PATH}", "sh")).result(within=240)

    def follow(self, task):
        section = re.search(rf"^## {task}\n.*?(?=^## )", guide.page("keepalivedctl.md"), re.MULTILINE | re.DOTALL)[0]
        status, text = self.type(guide.blocks(section)[0])
        assert status == 0, text

    def wait_healthy(self, count):
        hosts = ",".join(node.name for node in self.nodes[:count])
        self.lab.watch.poll(lambda: self.type(f"keepalivedctl -H {hosts} health")[0] == 0, 30, "the cluster is healthy", pause=0.5)

    def changes(self):
        self.lab.watch.drain()
        return [(node.name, change.added) for node in self.nodes for change in node.addresses.changes if change.address == VIP]


def test_a_node_is_added_without_a_move(lab, binaries):
    estate = Estate(lab, binaries, 2)
    estate.write_files(3)
    estate.follow("Add a node")
    estate.wait_healthy(3)
    assert estate.changes() == []


def test_a_node_is_retired_only_after_it_has_stopped(lab, binaries):
    estate = Estate(lab, binaries, 3)
    estate.write_files(2)
    status, text = estate.type("keepalivedctl -H lb1,lb2 reload")
    assert status == 1 and "removes the peer 10.9.0.3" in text and "No node was reloaded" in text, text
    estate.follow("Retire a node")
    estate.wait_healthy(2)
    assert estate.changes() == []


@pytest.mark.lengthy
def test_all_nodes_reboot_in_turn_and_the_vip_moves_only_from_the_master_and_back(lab, binaries):
    estate = Estate(lab, binaries, 3)
    boots = [node.namespace.path("/run/lab/boot").read_text() for node in estate.nodes]
    estate.follow("Reboot all nodes in turn")
    estate.nodes[0].wait_holds(VIP)
    estate.nodes[1].wait_lacks(VIP)
    assert estate.changes() == [("lb1", False), ("lb1", True), ("lb2", True), ("lb2", False)]
    assert not any(node.namespace.path("/run/lab/boot").read_text() in boots for node in estate.nodes)
