"""A unicast_src_ip that is on no interface: one that is local by a route, and one that is lost for a while."""

import dataclasses

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG

VIP = config.V3.virtual_address
INTERVAL = 0.5
MASTER_DOWN = dataclasses.replace(config.V3, interval=INTERVAL).master_down(1)


@dataclasses.dataclass(frozen=True)
class SourceSetup:
    """A way to give a node its source address. "{}" stands for the number of the node."""

    source: str
    kind: str
    arguments: str

    def change(self, node, verb):
        node.run("ip", self.kind, verb, *self.arguments.format(node.number).split())


ADDRESS = SourceSetup("10.8.{}.2", "address", "10.8.{}.2/32 dev eth0")
ROUTE = SourceSetup("10.8.{}.2", "route", "local 10.8.{}.2 dev eth0")
LOOPBACK = SourceSetup("10.8.{}.2", "address", "10.8.{}.1/24 dev lo")
ROUTE6 = SourceSetup("fd00:8::{}", "route", "local fd00:8::{} dev lo")
ROUTED = pytest.mark.parametrize("setup", (ROUTE, LOOPBACK, ROUTE6), ids=("local route", "network on lo", "IPv6"))


@pytest.fixture
def peer(lab, node, binaries):
    """The second node runs our daemon too."""
    return lab.node("b", binaries["ours"])


def protocol_of(setup):
    return dataclasses.replace(config.V3, family=6 if ":" in setup.source else 4, interval=INTERVAL)


def text(node, setup, *lines, static=False):
    own, other = setup.source.format(node.number), setup.source.format(3 - node.number)
    unicast = (f"unicast_src_ip {own}", config.block("unicast_peer", other))
    return config.whole(config.block("static_ipaddress", f"{own}/32 dev eth0") * static,
                        config.pair_instance(protocol_of(setup), node.number, 100, "nopreempt", *unicast, *lines))


def start_pair(node, peer, setup, static=False):
    """Makes `node` the master and `peer` its backup."""
    for one in (node, peer):
        other = 3 - one.number
        one.run("ip", "route", "add", setup.source.format(other), "via", protocol_of(setup).address(other), "dev", "eth0")
        if not static:
            setup.change(one, "add")
    node.start(text(node, setup, static=static)).wait_state("MASTER")
    peer.start(text(peer, setup, static=static)).wait_state("BACKUP")
    node.lab.wait_adverts(2, node.name)


def assert_roles_stay(node, peer):
    node.lab.watch.observe(MASTER_DOWN + INTERVAL)
    assert (node.daemon.states(), peer.daemon.states()) == (["BACKUP", "MASTER"], ["BACKUP"])


def check(node, content):
    node.namespace.write(CONFIG, content)
    return node.run("sh", "-c", f"{BINARY} --check -f {CONFIG} 2>&1")


@ROUTED
def test_a_pair_runs_with_sources_that_are_local_by_a_route(node, peer, setup):
    start_pair(node, peer, setup)
    assert_roles_stay(node, peer)
    assert {advert.source for advert in node.lab.capture.adverts()} == {setup.source.format(1)}


@ROUTED
def test_an_instance_is_in_fault_until_its_source_has_a_local_route(node, setup):
    node.start(text(node, setup)).wait_state("FAULT")
    setup.change(node, "add")
    node.daemon.wait_states(["FAULT", "BACKUP", "MASTER"], within=10)


@ROUTED
def test_track_src_ip_makes_the_loss_of_a_local_route_a_fault(node, setup):
    setup.change(node, "add")
    node.start(text(node, setup, "track_src_ip")).wait_state("MASTER")
    setup.change(node, "delete")
    node.daemon.wait_state("FAULT")


@ROUTED
def test_check_accepts_a_source_that_is_local_by_a_route(node, setup):
    assert "foreign-source" in check(node, text(node, setup))
    setup.change(node, "add")
    assert "foreign-source" not in check(node, text(node, setup))


def test_check_accepts_a_static_address_as_the_source(node):
    assert "foreign-source" not in check(node, text(node, ADDRESS, static=True))


def test_check_predicts_no_fault_without_unicast_peers(node):
    output = check(node, config.pair(config.V3, 1, 100, "unicast_src_ip 10.8.1.2"))
    assert "unicast-without-peers" in output and "foreign-source" not in output


@pytest.mark.parametrize("static", (False, True), ids=("added again", "static"))
def test_a_short_loss_of_the_source_changes_no_state(node, peer, static):
    start_pair(node, peer, ADDRESS, static)
    for one in (node, peer):
        ADDRESS.change(one, "delete")
        if not static:
            node.lab.watch.observe(0.2)
            ADDRESS.change(one, "add")
    assert_roles_stay(node, peer)


@pytest.mark.parametrize("setup", (ADDRESS, ROUTE), ids=("address", "local route"))
def test_two_nodes_that_both_lose_their_source_keep_the_vip(node, peer, setup):
    start_pair(node, peer, setup)
    for one in (node, peer):
        setup.change(one, "delete")
    node.lab.watch.observe(2 * MASTER_DOWN)
    assert "FAULT" not in node.daemon.states() + peer.daemon.states()
    assert node.holds(VIP) or peer.holds(VIP)
    for one in (node, peer):
        setup.change(one, "add")
    node.lab.watch.until(lambda: node.holds(VIP) != peer.holds(VIP), 10, "one master")


def test_a_node_without_its_source_recovers_from_another_fault(node):
    ADDRESS.change(node, "add")
    node.start(text(node, ADDRESS)).wait_state("MASTER")
    ADDRESS.change(node, "delete")
    node.cut()
    node.daemon.wait_state("FAULT")
    node.reconnect()
    node.daemon.wait_states(["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER"], within=10)


def test_track_src_ip_makes_a_short_loss_of_the_source_a_fault(node):
    ADDRESS.change(node, "add")
    node.start(text(node, ADDRESS, "track_src_ip")).wait_state("MASTER")
    ADDRESS.change(node, "delete")
    node.lab.watch.observe(0.2)
    ADDRESS.change(node, "add")
    node.daemon.wait_states(["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER"], within=10)
