"""The default of --await-link: a node whose switch port has a carrier but does not forward yet stays backup."""

import dataclasses
import re
import time

import pytest

from lab import config
from lab.daemon import OPTIONS
from lab.operator_view import Operator

# The master down interval is longer than the wait for the first answer under load.
IPV4, IPV6 = (dataclasses.replace(protocol, interval=0.2) for protocol in config.PROTOCOLS[1:3])
FAMILIES = pytest.mark.parametrize("protocol", (IPV4, IPV6), ids=("IPv4", "IPv6"))


def route_via(node, gateway, protocol):
    node.run("ip", f"-{protocol.family}", "route", "add", "default", "via", protocol.address(gateway.number), "dev", "eth0")


def text(protocol, node, priority, *lines):
    return config.pair(protocol, node.number, priority, "nopreempt", *lines)


@pytest.mark.parametrize("protocol, lines", ((IPV4, ()), (IPV6, ()), (IPV4, ("use_vmac",))), ids=("IPv4", "IPv6", "VMAC"))
def test_a_node_whose_switch_port_forwards_late_does_not_take_the_vip(lab, node, peer, protocol, lines):
    route_via(node, lab.node("gateway"), protocol)
    peer.start(text(protocol, peer, 100, *lines))
    peer.wait_holds(protocol.virtual_address)
    lab.network.partition(node)
    node.start(text(protocol, node, 200, *lines)).wait_logged("eth0 has a carrier, but receives nothing")
    lab.network.join(node)
    node.daemon.wait_logged("follows")
    assert "MASTER" not in node.daemon.states()
    peer.daemon.kill()
    node.wait_holds(protocol.virtual_address)


@FAMILIES
def test_a_lone_node_becomes_master_when_its_gateway_answers(lab, node, binaries, tmp_path, protocol):
    route_via(node, lab.node("gateway"), protocol)
    lab.network.partition(node)
    node.start(text(protocol, node, 200)).wait_logged("does not answer: waiting")
    operator = Operator(binaries["ours"], tmp_path)
    assert "waits for eth0 to pass packets" in operator.ask(node, "show")[1]
    assert operator.ask(node, "health", "ready")[0] != 0
    lab.network.join(node)
    node.daemon.wait_logged(r"eth0 passes packets after \d")
    node.wait_holds(protocol.virtual_address)
    assert "does not answer" in operator.ask(node, "events")[1]


def test_await_link_waits_again_when_the_carrier_returns(lab, node):
    route_via(node, lab.node("gateway"), IPV4)
    node.start(text(IPV4, node, 200))
    node.wait_holds(IPV4.virtual_address)
    node.cut()
    node.daemon.wait_state("FAULT")
    lab.network.partition(node)
    node.reconnect()
    node.daemon.wait_logged("does not answer: waiting")
    node.reload(config.whole(config.instance(config.block("virtual_ipaddress", "10.9.0.101/24"), "advert_int 0.1", vrid=52)))
    node.wait_holds("10.9.0.101")
    assert not node.holds(IPV4.virtual_address)


def test_traffic_from_a_client_ends_await_link_if_the_gateway_is_dead(lab, node):
    client = lab.node("client")
    node.run("ip", "route", "add", "default", "via", "10.9.0.99")
    node.start(text(IPV4, node, 200)).wait_logged("10.9.0.99 does not answer")
    client.run("ping", "-c1", "-W1", IPV4.virtual_address, check=False)
    node.wait_holds(IPV4.virtual_address)


def test_traffic_from_a_local_guest_on_the_bridge_does_not_end_await_link(lab, node):
    gateway = lab.node("gateway")
    for words in ("address flush dev eth0", "link add br0 up type bridge", "link add tap0 up type veth peer name guest",
                  "link set eth0 master br0", "link set tap0 master br0", "link set guest up",
                  "address add 10.9.0.1/24 dev br0", "address add 10.8.0.9/24 dev guest",
                  f"route add default via {IPV4.address(gateway.number)}"):
        node.run("ip", *words.split())
    lab.network.partition(node)
    node.start(text(IPV4, node, 200).replace("eth0", "br0")).wait_logged("does not answer: waiting")
    node.run("ping", "-c1", "-W2", "10.8.0.1", check=False)
    lab.watch.drain()
    assert not node.daemon.logged("passes packets") and node.daemon.states() == ["BACKUP"]
    lab.network.join(node)
    node.daemon.wait_state("MASTER")


def test_await_link_solicits_a_neighbour_once_a_second(lab, node):
    def solicitations():
        return int(re.search(r"Icmp6InNeighborSolicits\s+(\d+)", gateway.run("cat", "/proc/net/snmp6"))[1])
    gateway = lab.node("gateway")
    route_via(node, gateway, IPV6)
    before, began = solicitations(), time.monotonic()
    node.start(text(IPV6, node, 200, "down_timer_adverts 20")).wait_state("MASTER")
    assert 3 <= solicitations() - before <= time.monotonic() - began + 1


@FAMILIES
def test_a_pair_with_a_dead_gateway_does_not_wait(lab, node, binaries, protocol):
    pair = node, lab.node("b", binaries["ours"])
    for one, priority in zip(pair, (200, 100)):
        one.run("ip", f"-{protocol.family}", "route", "add", "default", "via", protocol.address(99), "dev", "eth0")
        one.start(text(protocol, one, priority))
    lab.watch.until(lambda: any("MASTER" in one.daemon.states() for one in pair), 10, "a master")


def test_with_await_link_off_a_node_does_not_wait_for_its_gateway(node):
    node.run("ip", "route", "add", "default", "via", "10.9.0.99")
    node.start(text(IPV4, node, 200), options=(*OPTIONS, "--await-link=off"))
    node.wait_holds(IPV4.virtual_address)


def test_an_instance_that_a_reload_adds_on_a_working_link_does_not_wait(node):
    node.run("ip", "route", "add", "default", "via", "10.9.0.99")
    running = config.pair(IPV4, node.number, 200)
    node.start(running)
    node.wait_holds(IPV4.virtual_address)
    node.reload(running + config.instance("state BACKUP", "nopreempt", "advert_int 0.1",
                                          config.block("virtual_ipaddress", "10.9.0.101/24"), name="VI_2", vrid=52))
    node.wait_holds("10.9.0.101")


def test_a_solicitation_of_the_vip_ends_await_link_if_the_gateway_is_dead(lab, node):
    client = lab.node("client")
    node.run("ip", "-6", "route", "add", "default", "via", IPV6.address(99), "dev", "eth0")
    node.start(text(IPV6, node, 200)).wait_logged("does not answer: waiting")
    client.run("ping", "-c1", "-W1", "-I", "eth0", IPV6.virtual_address, check=False)
    node.wait_holds(IPV6.virtual_address)
