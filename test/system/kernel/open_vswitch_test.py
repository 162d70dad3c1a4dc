"""A pair behind Open vSwitch with multicast snooping.

If a node leaves VRRP's group on any interface, the switch removes its whole port, although a VMAC is still a member.
"""

import json
import os

import pytest

from lab import config, open_vswitch
from lab.daemon import OPTIONS
from system.support.doctor_setups import ctl, with_ctl
from system.support.keepalivedctl import Command
from system.support.neighbours import TIMEOUT, V4, V6, assert_answers, assert_roles, needs
from system.support.pairs import HIGH, LOW
from system.support.switch_port import Port

MODES = {
    "vmac6": (V6, ("use_vmac",)),
    "vmac6-xmit-base": (V6, ("use_vmac", "vmac_xmit_base")),
    "vmac": (V4, ("use_vmac",)),
    "ipv6": (V6, ()),
}
GROUPS = {4: "224.0.0.18", 6: "ff02::12"}
# An examination lasts 1.8 s with these advert intervals, and the kernel repeats the report of a leave within a second.
EXAMINED = 4

pytestmark = [*needs(open_vswitch.BINARY),
              pytest.mark.skipif(not os.path.exists("/dev/net/tun"), reason="Open vSwitch needs /dev/net/tun")]


class SwitchedPair:
    """Two nodes, of which `high` has the higher priority, and a client of their VIP."""

    def __init__(self, lab, binaries, protocol, lines):
        self.lab, self.protocol, self._lines, self._group = lab, protocol, lines, GROUPS[protocol.family]
        self.high, self.low = (with_ctl(lab, binaries, name) for name in ("high", "low"))
        self.client = lab.node("client")
        self._switch = open_vswitch.SnoopingSwitch(lab)

    def start(self, node, *options):
        text = config.pair(self.protocol, node.number, HIGH if node is self.high else LOW, *self._lines)
        node.start(text, (*OPTIONS, *options)).wait_logged("Entering BACKUP", TIMEOUT)
        self.lab.watch.poll(lambda: node.name in self._switch.members(self._group), TIMEOUT, f"{node.name} joins {self._group}")

    def membership(self, node):
        """The node's interfaces that are in VRRP's group, and the nodes that the switch has in it."""
        links = json.loads(node.run("ip", "-json", "maddress"))
        joined = {link["ifname"] for link in links for entry in link["maddr"] if entry.get("address") == self._group}
        return joined, self._switch.members(self._group)

    def assert_membership_stays(self, node, expected):
        for _ in range(2 * EXAMINED):
            self.lab.watch.observe(0.5)
            assert self.membership(node) == expected

    def assert_serves(self, master, backup):
        assert_roles(master, backup, self.protocol)
        assert_answers(master, self.client, self.protocol)


@pytest.fixture(params=MODES)
def pair(request, lab, binaries):
    return SwitchedPair(lab, binaries, *MODES[request.param])


def test_an_examination_changes_no_group_and_the_master_can_be_preempted_afterwards(lab, pair):
    port = Port(lab, "low", [pair.protocol.virtual_address])
    pair.start(pair.low)
    before = pair.membership(pair.low)
    lab.watch.until(port.probes, TIMEOUT, "the new master examines the network")
    pair.assert_membership_stays(pair.low, before)

    pair.start(pair.high)
    pair.assert_serves(pair.high, pair.low)
    assert pair.low.daemon.states() == ["BACKUP", "MASTER", "BACKUP"]


def test_doctor_changes_no_group_and_a_planned_move_works_afterwards(pair):
    pair.start(pair.high, "--no-examination")
    pair.high.daemon.wait_state("MASTER", TIMEOUT)
    pair.start(pair.low, "--no-examination")
    for node in (pair.high, pair.low):
        before = pair.membership(node)
        doctor = Command(node, "doctor")
        pair.assert_membership_stays(node, before)
        status, text = doctor.result()
        assert status == 0 and pair.membership(node) == before, text

    status, text = ctl(pair.high, "failover")
    assert status == 0, text
    pair.assert_serves(pair.low, pair.high)
    assert pair.low.daemon.states() == ["BACKUP", "MASTER"]
