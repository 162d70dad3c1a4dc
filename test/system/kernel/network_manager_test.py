"""A pair of which one node has its interface configured by NetworkManager, which removes addresses that it does not know."""

import contextlib
import dataclasses

import pytest

from lab import config, network_manager
from lab.network_manager import NetworkManager
from system.support.neighbours import TIMEOUT, V4, V6, assert_answers, assert_roles, needs
from system.support.pairs import HIGH, LOW

MODES = {
    "ipv4": (V4, ()),
    "ipv6": (V6, ()),
    "vmac": (V4, ("use_vmac",)),
    "vmac6": (V6, ("use_vmac",)),
    "unicast": (dataclasses.replace(V4, unicast=True), ("track_src_ip",)),
}
# An IPv6 VMAC has its own source address, so its instance needs no address on eth0. That is so with keepalived too.
INDEPENDENT = ("vmac6",)

pytestmark = needs(network_manager.BINARY)


class ManagedPair:
    """The node with NetworkManager, its peer, and a client of their VIP."""

    def __init__(self, lab, daemon, protocol, lines):
        self.protocol, self._lines = protocol, lines
        self.managed = lab.node("managed", daemon, addresses=(), layers=network_manager.LAYERS)
        self.peer, self.client = lab.node("peer", daemon), lab.node("client")

    def start(self, master, backup):
        for node, priority, state in ((master, HIGH, "MASTER"), (backup, LOW, "BACKUP")):
            node.start(config.pair(self.protocol, node.number, priority, *self._lines)).wait_state(state, TIMEOUT)
        self.assert_serves(master)

    def assert_serves(self, master):
        assert_roles(master, self.peer if master is self.managed else self.managed, self.protocol)
        assert_answers(master, self.client, self.protocol)


@pytest.fixture
def pair(lab, binaries, mode):
    return ManagedPair(lab, binaries["ours"], *MODES[mode])


@pytest.fixture
def manager(pair):
    with contextlib.closing(NetworkManager(pair.managed)) as running:
        yield running


@pytest.mark.parametrize("mode", MODES)
def test_a_master_has_its_vip_after_a_reapply_a_restart_and_a_new_activation(pair, manager):
    pair.start(pair.managed, pair.peer)
    for action in (manager.reapply, manager.restart, manager.up):
        action()
        pair.assert_serves(pair.managed)
    # NetworkManager must not have adopted the VIP, or it would bring it back on a node that is not master.
    assert pair.managed.daemon.stop() == 0
    manager.reapply()
    assert pair.protocol.virtual_address not in [entry["local"] for entry in pair.managed.addresses.details()]


@pytest.mark.parametrize("mode", [mode for mode in MODES if mode not in INDEPENDENT])
def test_a_master_gives_way_while_its_connection_is_down(pair, manager):
    pair.start(pair.managed, pair.peer)
    manager.down()
    pair.managed.daemon.wait_state("FAULT", TIMEOUT)
    pair.managed.wait_lacks(pair.protocol.virtual_address, TIMEOUT)
    pair.peer.wait_holds(pair.protocol.virtual_address, TIMEOUT)
    assert_answers(pair.peer, pair.client, pair.protocol)
    manager.up()
    pair.assert_serves(pair.managed)


@pytest.mark.parametrize("mode", INDEPENDENT)
def test_a_master_with_its_own_source_address_stays_while_its_connection_is_down(pair, manager):
    pair.start(pair.managed, pair.peer)
    for action in (manager.down, manager.up):
        action()
        pair.assert_serves(pair.managed)
    assert pair.peer.daemon.states() == ["BACKUP"]


@pytest.mark.parametrize("mode", MODES)
def test_a_backup_never_takes_the_vip_and_can_still_take_over_afterwards(pair, manager, mode):
    pair.start(pair.peer, pair.managed)
    for action in (manager.reapply, manager.restart, manager.up):
        action()
        pair.assert_serves(pair.peer)
    manager.down()
    pair.managed.daemon.wait_state("BACKUP" if mode in INDEPENDENT else "FAULT", TIMEOUT)
    manager.up()
    pair.assert_serves(pair.peer)
    assert "MASTER" not in pair.managed.daemon.states(), pair.managed.lab.report()

    assert pair.peer.daemon.stop() == 0
    pair.managed.wait_holds(pair.protocol.virtual_address, TIMEOUT)
    assert_answers(pair.managed, pair.client, pair.protocol)
