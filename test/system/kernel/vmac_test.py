"""Virtual MACs: interfaces, addresses, settings and adverts as keepalived has them, and beside it."""

import json

import pytest

from lab import config, keepalived, oracle
from lab.echo_client import EchoClient
from system.support.vmac_cases import CASES, instance

SETTINGS = ("net.ipv4.conf.{}.arp_ignore", "net.ipv4.conf.{}.arp_filter", "net.ipv4.conf.{}.rp_filter",
            "net.ipv4.conf.{}.accept_local", "net.ipv4.conf.{}.promote_secondaries", "net.ipv6.conf.{}.disable_ipv6")


def links(node):
    """The interfaces but for what differs from run to run."""
    keys = ("ifname", "link", "flags", "mtu", "linkmode", "group", "link_type", "inet6_addr_gen_mode")
    found = json.loads(node.run("ip", "-j", "-d", "link"))
    return [{**{key: link.get(key) for key in keys}, "address": link["address"] if "linkinfo" in link and
             link["linkinfo"].get("info_kind") == "macvlan" else None,
             "mode": link.get("linkinfo", {}).get("info_data", {}).get("mode")} for link in found]


def settings(node):
    names = [link["ifname"] for link in links(node)] + ["all", "default"]
    keys = [pattern.format(name.replace(".", "/")) for name in names for pattern in SETTINGS]
    return node.run("sysctl", *keys).splitlines()


def addresses(node):
    keys = ("dev", "local", "prefixlen", "scope", "deprecated", "nodad", "secondary")
    found = [{key: entry.get(key) for key in keys} for entry in node.addresses.details()]
    return sorted(json.dumps(entry) for entry in found if ":ff:fe" not in entry["local"] and "ff:fe" not in entry["local"])


def snapshot(node):
    """What the kernel has, the node's own number taken out of its addresses."""
    own = f"10.9.0.{node.number}", f"fe80::{node.number}", f"fd00:9::{node.number}"
    found = [entry for entry in addresses(node) if not any(f'"{one}"' in entry for one in own[:1] + own[2:])]
    # Ours lets the host's own addresses survive a virtual one before them.
    sysctls = [line for line in settings(node) if "eth0.promote_secondaries" not in line]
    return links(node), sorted(entry.replace(f'"{own[1]}"', '"own"') for entry in found), sysctls


def as_2_3_sets(sysctls, links):
    """keepalived 2.3 and ours set arp_ignore on all VMACs; 2.2.7 sets it only on those of IPv4."""
    keys = tuple(f".{link['ifname'].replace('.', '/')}.arp_ignore = 0" for link in links if link["address"])
    return [line.replace("= 0", "= 1") if line.endswith(keys) else line for line in sysctls]


def masters(node, count):
    node.lab.watch.until(lambda: sum("Entering MASTER STATE" in line for line in node.daemon.log) == count, 10, "masters")
    node.lab.wait_adverts(3, node.name)


@pytest.mark.parametrize("blocks", CASES.values(), ids=CASES)
def test_vmac_interfaces_and_addresses_match_keepalived(lab, binaries, blocks):
    found = {}
    for kind in ("ours", "keepalived"):
        node = lab.node(kind, binaries[kind])
        before = links(node), settings(node), addresses(node)
        node.start(config.whole(*blocks))
        node.daemon.wait_logged("Entering BACKUP STATE")
        node.lab.watch.until(lambda: sum("Entering MASTER STATE" in line for line in node.daemon.log) == len(blocks), 10,
                             "masters")
        if "unicast" not in "".join(blocks):
            lab.wait_adverts(2, node.name)
        node.lab.watch.until(lambda: any('10.9.0.100' in one or 'fe80::100' in one for one in addresses(node)), 5, "set")
        found[kind] = snapshot(node)
        node.daemon.stop()
        if kind == "ours":
            assert (links(node), settings(node), addresses(node)) == before, "nothing stays behind"
        lab.network.cut(node)
    if not keepalived.is_2_3(binaries):
        found["keepalived"] = (*found["keepalived"][:2], as_2_3_sets(found["keepalived"][2], found["keepalived"][0]))
    for ours, theirs in zip(found["ours"], found["keepalived"]):
        assert ours == theirs


PROTOCOLS = (config.PROTOCOLS[0], config.PROTOCOLS[1], config.PROTOCOLS[2], config.PROTOCOLS[4])


@pytest.mark.parametrize("high,low", [("ours", "keepalived"), ("keepalived", "ours")])
@pytest.mark.parametrize("protocol", PROTOCOLS, ids=lambda protocol: protocol.name)
def test_a_vmac_pair_with_keepalived_elects_one_master_and_fails_over(lab, binaries, protocol, high, low, slack):
    nodes = [lab.node(name, binaries[kind]) for name, kind in (("high", high), ("low", low))]
    for node, priority in zip(nodes, (200, 100)):
        node.start(config.pair(protocol, node.number, priority, "use_vmac"))
    timeout = (2 * protocol.master_down(100) + 4) * slack
    lab.wait_master("high", timeout)
    nodes[0].wait_holds(protocol.virtual_address, timeout)
    nodes[1].wait_lacks(protocol.virtual_address)
    nodes[0].daemon.stop()
    nodes[1].wait_holds(protocol.virtual_address, timeout)
    lab.wait_master("low", timeout)
    assert oracle.masters(lab.capture.adverts())[-1] == "low"


@pytest.mark.alone
def test_switches_learn_the_vmac_of_a_master_that_preempts_a_slow_one(lab, binaries):
    """The old master is stalled, and its kernel answers the new master's announcements from the shared address."""
    low, high, client = (lab.node(name, binaries["ours"]) for name in ("low", "high", "client"))
    protocol = config.PROTOCOLS[0]
    low.start(config.pair(protocol, 1, 100, "use_vmac"))
    low.wait_holds(protocol.virtual_address)
    process = low.run("cat", "/run/vrrp.pid").strip()
    high.start(config.pair(protocol, 2, 200, "use_vmac"))
    high.daemon.wait_state("BACKUP")
    prober = EchoClient(client.namespace, protocol.virtual_address, 0.01)
    try:
        lab.watch.until(lambda: len(lab.capture.echoes()) > 10, 10, "answers of the old master")
        # So that it is preempted, and not taken for dead.
        lab.wait_adverts(1, "low")
        low.run("kill", "-STOP", process)
        # Three come at once and the fourth after 20 ms. Only the fifth comes after the old master has woken.
        lab.watch.until(lambda: len(lab.capture.announcements(node="high")) >= 4, 15, "the fourth announcement")
        low.run("kill", "-CONT", process)
        awake = lab.capture.announcements(node="high")[3].stamp
        answers = lambda: [echo.stamp for echo in lab.capture.echoes(awake) if echo.reply and echo.node == "high"]
        lab.watch.until(answers, 10, "an answer of the new master")
    finally:
        prober.close()
    lab.wait_adverts(1, "high")
    assert answers()[0] < lab.capture.adverts(node="high")[1].stamp


@pytest.fixture
def running(node):
    node.start(config.whole(instance("use_vmac")))
    node.wait_holds("10.9.0.100")
    node.lab.wait_adverts(2)
    return node


def has_vmac(node, name="vrrp.51"):
    return name in [link["ifname"] for link in links(node)]


def test_adverts_and_announcements_carry_the_virtual_mac(running):
    running.lab.wait_adverts(3)
    running.run("sh", "-c", "true")
    found = running.lab.network.namespace.run("bridge", "fdb", "show", "br", "br0")
    assert "00:00:5e:00:01:33" in found


def test_a_deleted_vmac_comes_back_with_its_addresses(running):
    running.run("ip", "link", "delete", "vrrp.51")
    running.daemon.wait_logged("VMAC interface vrrp.51 was removed by another process")
    running.wait_lacks("10.9.0.100")
    running.wait_holds("10.9.0.100")
    assert has_vmac(running)
    running.lab.wait_adverts(3)


def test_a_killed_daemon_leaves_a_vmac_that_the_next_one_takes_over(running):
    before = links(running)
    running.daemon.kill()
    assert has_vmac(running)
    running.start(config.whole(instance("use_vmac")))
    running.daemon.wait_state("MASTER")
    running.lab.wait_adverts(2)
    assert links(running) == before
    running.daemon.stop()
    assert not has_vmac(running)


def test_a_left_over_vmac_of_another_kind_is_replaced(node):
    node.start(config.whole(instance("use_vmac"))).wait_state("BACKUP")
    node.daemon.kill()
    node.run("ip", "link", "set", "vrrp.51", "address", "00:00:5e:00:01:07", "type", "macvlan", "mode", "vepa")
    node.start(config.whole(instance("use_vmac"))).wait_state("MASTER")
    node.wait_holds("10.9.0.100")
    (vmac,) = [link for link in links(node) if link["ifname"] == "vrrp.51"]
    assert (vmac["address"], vmac["mode"]) == ("00:00:5e:00:01:33", "private")


def test_a_foreign_interface_is_left_alone(node):
    node.run("ip", "link", "add", "vrrp.51", "type", "veth", "peer", "name", "other")
    node.start(config.whole(instance("use_vmac")))
    node.daemon.wait_logged(r"interface vrrp.51 already exists: naming the virtual interface vrrp1.51 instead")
    node.wait_holds("10.9.0.100")


def test_a_reload_creates_and_removes_vmacs(running):
    both = config.whole(instance("use_vmac"), instance("use_vmac virtual0", name="VI_2", vrid=52, addresses=("10.9.0.101/24",)))
    running.reload(both)
    running.wait_holds("10.9.0.101")
    running.daemon.wait_logged(r"\(VI_2\) Entering MASTER STATE")
    assert running.daemon.states() == ["BACKUP", "MASTER"]
    running.addresses.changes.clear()
    running.reload(config.whole(instance("use_vmac")))
    running.wait_lacks("10.9.0.101")
    running.lab.watch.until(lambda: not has_vmac(running, "virtual0"), 3, "the link is removed")
    assert has_vmac(running) and running.daemon.states() == ["BACKUP", "MASTER"]


def test_an_ipv6_vmac_stays_master_when_ipv6_is_disabled_on_its_base_interface(node):
    node.start(config.whole(instance("use_vmac", addresses=("fe80::100/64",))))
    node.wait_holds("fe80::100")
    node.run("sysctl", "-q", "-w", "net.ipv6.conf.eth0.disable_ipv6=1")
    node.daemon.wait_logged("Deassigned address fe80::.* from interface eth0")
    node.lab.wait_adverts(5)
    assert node.daemon.states() == ["BACKUP", "MASTER"] and node.holds("fe80::100")


def test_a_reload_that_adds_vmac_xmit_base_removes_the_source_address_from_the_vmac(node):
    def on_the_link():
        return [entry["local"] for entry in node.addresses.details("vrrp.51")]
    text = instance("use_vmac", addresses=("fe80::100/64",))
    node.start(config.whole(text))
    node.lab.watch.until(lambda: len(on_the_link()) == 2, 5, "the address and a source")
    node.reload(config.whole(text.replace("use_vmac", "use_vmac\nvmac_xmit_base")))
    node.lab.watch.until(lambda: on_the_link() == ["fe80::100"], 5, "the address alone")


@pytest.mark.alone
def test_a_reload_does_not_wait_for_a_vmac_that_was_set_down(running):
    """A reload waits one second for a link that should come up."""
    running.run("ip", "link", "set", "vrrp.51", "down")
    running.daemon.wait_state("FAULT")
    running.reload(config.whole(instance("use_vmac"), instance(name="VI_2", vrid=52, addresses=("10.9.0.120/24",))))
    running.daemon.wait_logged(r"\(VI_2\) Entering BACKUP STATE", within=0.7)


def test_a_vmac_follows_the_link_state_of_its_base_interface(subject):
    subject.start(config.whole(instance("use_vmac")))
    subject.wait_holds("10.9.0.100")
    subject.cut()
    subject.daemon.wait_state("FAULT", 3)
    subject.reconnect()
    subject.daemon.wait_state("MASTER", 5)
    subject.wait_holds("10.9.0.100")


def test_a_vmac_is_recreated_when_its_base_interface_returns(node):
    def add():
        node.run("ip", "link", "add", "lan1", "type", "veth", "peer", "name", "lan2")
        node.run("ip", "addr", "add", "10.8.0.1/24", "dev", "lan1")
        for name in ("lan1", "lan2"):
            node.run("ip", "link", "set", name, "up")
    add()
    text = config.whole(instance("use_vmac", addresses=("10.8.0.100/24",)), globals_=("dynamic_interfaces",))
    node.start(text.replace("interface eth0", "interface lan1"))
    node.wait_holds("10.8.0.100")
    node.run("ip", "link", "delete", "lan1")
    node.daemon.wait_state("FAULT")
    add()
    node.wait_holds("10.8.0.100")
    assert has_vmac(node)


def test_rp_filter_of_all_is_moved_to_each_interface_while_vmacs_exist(node):
    node.run("sysctl", "-w", "net.ipv4.conf.all.rp_filter=1", "net.ipv4.conf.eth0.rp_filter=0")
    read = lambda name: node.run("sysctl", "-n", f"net.ipv4.conf.{name}.rp_filter").strip()
    node.start(config.whole(instance("use_vmac")))
    node.wait_holds("10.9.0.100")
    assert [read(name) for name in ("all", "default", "eth0", "vrrp/51")] == ["0", "1", "1", "0"]
    node.daemon.stop()
    assert [read(name) for name in ("all", "eth0")] == ["1", "0"]


@pytest.mark.parametrize("text", (
    CASES["IPv6"][0],
    instance("use_vmac", "vmac_xmit_base", addresses=("fe80::100/64", "fd00:9::100/64")),
    instance("use_vmac", config.block("unicast_peer", "fd00:9::2"), addresses=("fe80::100/64", "fd00:9::100/64")),
    instance("use_vmac", config.block("virtual_ipaddress_excluded", "fd00:9::100/64")),
), ids=("multicast", "vmac_xmit_base", "unicast", "IPv4 instance"))
def test_an_ipv6_vmac_has_accept_ra_off(node, text):
    node.run("sysctl", "-q", "-w", "net.ipv6.conf.default.accept_ra=1")
    node.start(config.whole(text))
    node.wait_holds("fd00:9::100")
    (vmac,) = [link["ifname"] for link in links(node) if link["link"] == "eth0"]
    assert node.run("sysctl", "-n", f"net.ipv6.conf.{vmac.replace('.', '/')}.accept_ra") == "0\n"


def test_a_vmac_follows_the_interface_group_of_its_base(lab, node):
    has_group = lambda group: [link["group"] for link in links(node) if link["link"] == "eth0"] == [group]
    node.start(config.whole(instance("use_vmac")))
    node.wait_holds("10.9.0.100")
    for group in ("7", "default"):
        node.run("ip", "link", "set", "eth0", "group", group)
        lab.watch.until(lambda: has_group(group), 5, f"the VMAC is in group {group}")
    node.daemon.wait_states(["BACKUP", "MASTER"])
