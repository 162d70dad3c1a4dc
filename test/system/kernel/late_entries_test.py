"""Addresses and routes that the kernel refuses at first, or that lack an interface, are added once the host is ready."""

import signal

import pytest

from lab import config

ADDRESS = "10.9.0.100/24"


def text(*blocks, globals_=()):
    return config.whole(config.instance("priority 100", "advert_int 0.1", config.block("virtual_ipaddress", ADDRESS), *blocks),
                        globals_=globals_)


def add_link(node, name="lan1"):
    """With its other end up, and itself down."""
    node.run("ip", "link", "add", name, "type", "veth", "peer", "name", name + "p")
    node.run("ip", "link", "set", name + "p", "up")


def routes(node, to):
    return node.run("ip", "route", "show", to).splitlines()


def wait_route(node, to, count=1, within=5):
    node.lab.watch.until(lambda: len(routes(node, to)) == count, within, f"{count} routes to {to}: {routes(node, to)}")


def reload(node):
    node.daemon.signal(signal.SIGHUP)


def started(node, *blocks, **which):
    node.start(text(*blocks, **which))
    node.wait_holds("10.9.0.100")
    return node


def test_a_route_is_added_when_its_interface_comes_up(node):
    add_link(node)
    started(node, config.block("virtual_ipaddress_excluded", "10.8.0.7/24 dev lan1 no_track"),
            config.block("virtual_routes", "10.20.0.0/16 via 10.8.0.1 dev lan1 no_track"))
    node.run("ip", "link", "set", "lan1", "up")
    wait_route(node, "10.20.0.0/16")
    node.daemon.wait_states(["BACKUP", "MASTER"])


@pytest.mark.parametrize("options", ("", "no_track"), ids=("tracked", "no_track"))
def test_a_route_is_added_when_its_gateway_becomes_reachable(node, options):
    started(node, config.block("virtual_routes", f"10.20.0.0/16 via 10.8.0.1 {options}"))
    node.daemon.wait_logged("cannot set route 10.20.0.0/16")
    node.run("ip", "address", "add", "10.8.0.2/24", "dev", "eth0")
    wait_route(node, "10.20.0.0/16")
    assert sum("cannot set route" in line for line in node.daemon.log) == 1, "logged once"


def test_a_route_is_added_when_a_foreign_route_reaches_its_gateway(node):
    started(node, config.block("virtual_routes", "10.20.0.0/16 via 10.8.0.1"))
    node.daemon.wait_logged("cannot set route 10.20.0.0/16")
    node.run("ip", "route", "add", "10.8.0.0/24", "dev", "eth0")
    wait_route(node, "10.20.0.0/16")


def test_static_routes_are_added_late_too(node):
    node.start(text() + config.block("static_routes", "10.20.0.0/16 via 10.8.0.1"))
    node.daemon.wait_logged("cannot set route 10.20.0.0/16")
    node.run("ip", "address", "add", "10.8.0.2/24", "dev", "eth0")
    wait_route(node, "10.20.0.0/16")


def test_an_ipv6_address_is_added_when_ipv6_is_enabled(node):
    node.run("sysctl", "-q", "-w", "net.ipv6.conf.eth0.disable_ipv6=1")
    started(node, config.block("virtual_ipaddress_excluded", "fd00:9::7/64"))
    node.daemon.wait_logged("cannot set address fd00:9::7")
    node.run("sysctl", "-q", "-w", "net.ipv6.conf.eth0.disable_ipv6=0")
    node.wait_holds("fd00:9::7", 5)


def test_an_interface_that_appears_later_gets_its_entries(node):
    started(node, config.block("virtual_ipaddress_excluded", "10.8.0.7/24 dev lan1 no_track"),
            config.block("virtual_routes", "10.20.0.0/16 via 10.8.0.1 dev lan1 no_track"), globals_=("dynamic_interfaces",))
    add_link(node)
    node.run("ip", "link", "set", "lan1", "up")
    node.wait_holds("10.8.0.7", 5)
    wait_route(node, "10.20.0.0/16")


def test_a_reload_restores_untracked_entries_that_were_removed(node):
    started(node, config.block("virtual_ipaddress_excluded", "10.9.0.7/24 no_track"),
            config.block("virtual_routes", "10.20.0.0/16 via 10.9.0.3 no_track"),
            config.block("virtual_rules", "from 10.4.0.0/16 table 9 preference 514 no_track"))
    node.lab.wait_adverts(2)
    node.run("ip", "address", "delete", "10.9.0.7/24", "dev", "eth0")
    node.run("ip", "route", "delete", "10.20.0.0/16")
    node.run("ip", "rule", "delete", "preference", "514")
    node.lab.wait_adverts(5)
    assert not node.holds("10.9.0.7") and not routes(node, "10.20.0.0/16"), "left alone"
    reload(node)
    node.wait_holds("10.9.0.7")
    wait_route(node, "10.20.0.0/16")
    node.lab.watch.until(lambda: "514" in node.run("ip", "rule"), 5, "the rule")


def test_a_reload_of_the_same_file_changes_no_address_or_route(node):
    started(node, config.block("virtual_routes", "10.20.0.0/16 via 10.9.0.3", "10.21.0.0/16 via 10.9.0.3 no_track"))
    node.lab.wait_adverts(2)
    before = len(node.addresses.changes), node.run("ip", "route")
    reload(node)
    node.daemon.wait_logged("[Rr]eload.*(complete|finished)|Reload")
    node.lab.wait_adverts(5)
    assert (len(node.addresses.changes), node.run("ip", "route")) == before
    assert not node.daemon.logged("restoring it|delaying its restore|is set now")


def test_an_instance_without_an_interface_waits_for_its_vrf(lab, node):
    """Not every kernel has VRFs, but any device can stand for one."""
    lab.node("b")
    unicast = ("unicast_src_ip 10.9.0.1", config.block("unicast_peer", "10.9.0.2"))
    node.start(config.whole(config.block("vrrp_instance VI_1", "vrf red", "virtual_router_id 51", "priority 100", "advert_int 0.1",
                                         *unicast, config.block("virtual_ipaddress", f"{ADDRESS} dev red"))))
    node.daemon.wait_state("FAULT")
    add_link(node)
    # Lookups in the main table are directed there.
    node.run("sh", "-c", "ip link set lan1 up; ip route add 10.9.0.2 dev lan1")
    node.run("sh", "-c", "ip link set eth0 down; ip link set eth0 name red; ip link set red up")
    node.daemon.wait_state("MASTER")
    lab.wait_adverts(2, node.name)
