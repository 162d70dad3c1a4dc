"""Our nftables tables beside the host's firewall and beside those of another daemon."""

import subprocess

import pytest

from lab import config
from lab.daemon import BINARY, OPTIONS
from system.support.handovers import HANDOVER, restart

VIP = "10.9.0.100"
HOST_RULES = "add chain {0} input {{ type filter hook input priority 0; }}; add rule {0} input tcp dport 80 drop"


def blocking(*vips, table="", vrid=51):
    lines = ("priority 100", "advert_int 0.1", "no_accept", config.block("virtual_ipaddress", *(vips or [VIP])))
    return config.whole(config.instance(*lines, vrid=vrid), globals_=(f"nftables {table}",))


def listing(node, *what):
    return node.run("nft", "--handle", "list", *(what or ["ruleset"]), check=False)


def wait_blocked(node, table, vip=VIP):
    node.lab.watch.poll(lambda: vip in (text := listing(node, "table", table)) and "daddr @vips drop" in text, 10, f"{vip} in {table}")


def observe_a_check(node):
    """The daemon looks at the ruleset once a second."""
    node.lab.watch.observe(2.5)


@pytest.mark.parametrize("family, vip", (("ip", VIP), ("ip6", "fd00:9::100")))
@pytest.mark.parametrize("more", ("", "; add set {0} vips {{ type inet_service; }}; add chain {0} out"), ids=("plain", "with our names"))
def test_the_hosts_table_of_the_configured_name_stays(node, family, vip, more):
    node.run("nft", ("add table {0}; " + HOST_RULES + more).format(f"{family} filter"))
    before = listing(node)
    node.start(blocking(vip, table="filter"))
    wait_blocked(node, f"{family} filter_sempervivum", vip)
    node.daemon.kill()
    node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=("nftables filter",))).wait_state("MASTER")
    assert listing(node) == before
    node.reload(blocking(vip, table="filter"))
    wait_blocked(node, f"{family} filter_sempervivum", vip)
    node.daemon.stop()
    assert listing(node) == before


@pytest.mark.parametrize("first", ("", "flush ruleset; add table ip filter; "), ids=("into our table", "after a flush"))
def test_a_firewall_that_is_loaded_later_stays(node, first):
    node.start(blocking(table="filter"))
    wait_blocked(node, "ip filter")
    node.run("nft", first + HOST_RULES.format("ip filter"))
    node.reload(blocking(VIP, "10.9.0.101", table="filter"))
    wait_blocked(node, "ip filter_sempervivum", "10.9.0.101")
    node.daemon.stop()
    left = listing(node)
    assert "tcp dport 80 drop" in left and "vips" not in left and "chain out" not in left


@pytest.mark.parametrize("damage", ("flush ruleset", "flush table ip keepalived", "flush chain ip keepalived in",
                                    "flush set ip keepalived vips", "add table ip keepalived { flags dormant; }"))
def test_the_rules_return_by_themselves(node, damage):
    node.start(blocking())
    wait_blocked(node, "ip keepalived")
    intact = node.run("nft", "list", "ruleset")
    node.run("nft", damage)
    node.daemon.wait_logged("Another program has removed or changed the nftables table keepalived")
    node.lab.watch.poll(lambda: node.run("nft", "list", "ruleset") == intact, 5, "the rules")


def test_an_operators_rule_and_other_tables_cause_no_rewrite(node):
    node.start(blocking())
    wait_blocked(node, "ip keepalived")
    node.run("nft", "insert rule ip keepalived in tcp dport 22 accept; add table inet site")
    before = listing(node)
    observe_a_check(node)
    assert listing(node) == before


def test_a_handover_keeps_the_name_of_the_table(node):
    node.start(blocking(), HANDOVER)
    wait_blocked(node, "ip keepalived")
    old, new = restart(node, blocking(), OPTIONS)
    new.wait_logged("resumed as MASTER")
    old.wait_exit()
    assert node.run("nft", "list", "tables") == "table ip keepalived\n"


def test_two_daemons_have_a_table_each(node):
    node.start(blocking())
    wait_blocked(node, "ip keepalived")
    node.namespace.write("/run/lab/second.conf", blocking("10.9.0.102", vrid=52))
    command = f"exec {BINARY} -n -f /run/lab/second.conf -p /run/second.pid -r /run/second_vrrp.pid"
    with subprocess.Popen(node.namespace.command("sh", "-c", command)):
        try:
            for _ in range(2):
                wait_blocked(node, "ip keepalived")
                wait_blocked(node, "ip keepalived_sempervivum", "10.9.0.102")
                before = listing(node)
                observe_a_check(node)
                assert listing(node) == before
                node.run("nft", "flush ruleset")
        finally:
            node.run("sh", "-c", "kill $(cat /run/second.pid)")
    wait_blocked(node, "ip keepalived")
    assert node.run("nft", "list", "tables") == "table ip keepalived\n"
