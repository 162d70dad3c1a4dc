"""no_accept, strict mode and what VMACs must not send: the packet filter."""

import json
import os
import pathlib
import re
import subprocess

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.keepalivedctl import CTL, ctl, ctl_beside, wait_health


def instance(*lines, addresses=("10.9.0.100/24",), priority=100, **which):
    return config.instance(f"priority {priority}", "advert_int 0.1", *lines,
                           config.block("virtual_ipaddress", *addresses), **which)


CASES = {
    "no_accept": ((instance("no_accept", addresses=("10.9.0.100/24", "10.9.0.101/24")),), ()),
    "IPv6": ((instance("no_accept", addresses=("fe80::100/64", "fd00:9::100/64")),), ()),
    "by name": ((instance("no_accept", "dont_track_primary", addresses=("fe80::100/64", "fd00:9::100/64")),), ()),
    "by index": ((instance("no_accept", "dont_track_primary", addresses=("fe80::100/64",)),),
                 ("nftables", "nftables_ifindex")),
    "VMAC": ((instance("use_vmac"),), ()),
    "IPv6 VMAC": ((instance("use_vmac", addresses=("fe80::100/64",)),), ()),
    "both": ((instance("use_vmac", "no_accept"),
              instance("use_vmac", "no_accept", name="VI_2", vrid=52, addresses=("fe80::100/64", "fd00:9::100/64"))), ()),
    "table": ((instance("no_accept"),), ("nftables mine", "nftables_priority 7")),
    "counters": ((instance("no_accept"),), ("nftables", "nftables_counters")),
    "strict": ((instance(),), ("vrrp_strict",)),
}


def ruleset(node):
    """`nft list ruleset` as a set of lines with their chain or set, counts left out."""
    found, table, place = set(), "", ""
    for line in re.sub(r"packets \d+ bytes \d+", "", node.run("nft", "list", "ruleset")).splitlines():
        text = line.strip()
        if line.startswith("table"):
            table, place = text, ""
        elif text.endswith("{") and "=" not in text:
            place = text
        elif text not in ("", "}"):
            found.add((table, place, text))
    return found


def masters(node, count):
    count_logged = lambda: sum("Entering MASTER STATE" in line for line in node.daemon.log)
    node.lab.watch.until(lambda: count_logged() == count, 10, "masters")


def without_additions_of_2_3(rules):
    """keepalived 2.3 and ours have two things for IPv6 VMACs that 2.2.7 lacks, each in its own form. They drop neighbour
    advertisements for the parent's link-local address, and move the messages of MLDv1 to the parent as well as those of
    MLDv2. silent_backup_test.py tests their effect."""
    return {(table, place, text.replace("@mld-report", "mld2-listener-report")) for table, place, text in rules
            if not re.fullmatch(r"(chain parent_link_local|set (parent_link_local|parent_vmacs_\d+|mld-report)) \{", place)
            and not re.search("(@|jump )parent_link_local|type mld-", text)}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_the_nftables_rules_match_keepalived(lab, binaries, case):
    blocks, globals_ = case
    found = {}
    for kind in ("ours", "keepalived"):
        node = lab.node(kind, binaries[kind])
        node.start(config.whole(*blocks, globals_=globals_))
        masters(node, len(blocks))
        lab.wait_adverts(3, node.name)
        found[kind] = without_additions_of_2_3(ruleset(node))
        node.daemon.stop()
        assert ruleset(node) == set()
        lab.network.cut(node)
    assert found["ours"] == found["keepalived"] != set()


def answers(node, address):
    return "1 received" in node.run("ping", "-c", "1", "-W", "1", address, check=False)


@pytest.mark.known_problem("strict")
def test_a_master_without_accept_answers_for_its_own_address_only(lab, binaries):
    node, client = lab.node("a", binaries["ours"]), lab.node("b")
    node.start(config.whole(instance("no_accept")))
    node.wait_holds("10.9.0.100")
    assert answers(client, "10.9.0.1")
    lab.watch.until(lambda: not answers(client, "10.9.0.100"), 3, "silence")


def test_a_reload_replaces_the_nftables_rules(node):
    node.start(config.whole(instance("no_accept")))
    node.wait_holds("10.9.0.100")
    node.reload(config.whole(instance("no_accept", addresses=("10.9.0.100/24", "10.9.0.101/24"))))
    node.lab.watch.until(lambda: "10.9.0.101" in str(ruleset(node)), 3, "the new address")
    node.reload(config.whole(instance()))
    node.lab.watch.until(lambda: ruleset(node) == set(), 3, "no rules")


def test_rules_left_by_a_killed_daemon_are_replaced(node):
    node.start(config.whole(instance("no_accept")))
    node.wait_holds("10.9.0.100")
    node.lab.watch.until(lambda: "10.9.0.100" in str(ruleset(node)), 3, "the rules")
    node.daemon.kill()
    node.start(config.whole(instance("no_accept", addresses=("10.9.0.102/24",))))
    node.lab.watch.until(lambda: "10.9.0.102" in str(ruleset(node)), 3, "the new rules")
    assert "10.9.0.100" not in str(ruleset(node))


def test_the_iptables_keywords_install_nftables_rules(node):
    node.start(config.whole(instance("no_accept"), globals_=("vrrp_iptables INPUT OUTPUT", "vrrp_ipsets")))
    node.wait_holds("10.9.0.100")
    node.lab.watch.until(lambda: "10.9.0.100" in str(ruleset(node)), 3, "the rules")


@pytest.mark.parametrize("case", ("no_accept", "IPv6", "by name"))
def test_the_sets_have_the_vips_only_while_the_instance_is_master(node, case):
    node.run("sh", "-ec", "ip link add lan1 up type veth peer name lan2; ip link set lan2 up")
    (text,), _ = CASES[case]
    node.start(config.whole(text.replace("no_accept", "no_accept\n" + config.block("track_interface", "lan1"))))
    masters(node, 1)
    as_master = ruleset(node)
    assert "elements" in str(as_master)
    node.run("ip", "link", "set", "lan2", "down")
    node.lab.watch.poll(lambda: not re.search(r"[.:]10[01]\b", node.run("nft", "list", "ruleset")), 3, "empty sets")
    node.run("ip", "link", "set", "lan2", "up")
    masters(node, 2)
    assert ruleset(node) == as_master


def test_a_backup_answers_for_the_vip_on_its_loopback_interface(lab, binaries, subject):
    peer = lab.node("b", binaries["keepalived"])
    peer.start(config.whole(instance("no_accept", priority=200))).wait_state("MASTER")
    subject.run("ip", "address", "add", "10.9.0.100/32", "dev", "lo")
    subject.start(config.whole(instance("no_accept"))).wait_state("BACKUP")
    assert answers(subject, "10.9.0.100")


def test_a_reload_that_adds_no_accept_blocks_the_vip_of_a_master(node):
    node.start(config.whole(instance()))
    node.wait_holds("10.9.0.100")
    node.reload(config.whole(instance("no_accept")))
    wait_rule(node, "10.9.0.100")


def test_a_takeover_restores_a_flushed_filter(node):
    node.cut()
    node.start(config.whole(instance("no_accept"))).wait_state("FAULT")
    node.run("nft", "flush ruleset")
    node.reconnect()
    wait_rule(node, "10.9.0.100")


def tables(node):
    """The names of all tables."""
    listed = json.loads(node.run("nft", "-j", "list", "tables"))["nftables"]
    return [entry["table"]["name"] for entry in listed if "table" in entry]


def wait_rule(node, text):
    node.lab.watch.until(lambda: text in node.run("nft", "list", "ruleset"), 5, f"{text} in the ruleset")


@pytest.mark.parametrize("name", ["1lb", "ha:vrrp", "drop", "k; add table ip stray"])
def test_any_nftables_table_name_is_accepted(node, name):
    node.start(config.whole(instance("no_accept"), globals_=(f'nftables "{name}"',)))
    node.wait_holds("10.9.0.100")
    assert tables(node) == [name]
    assert "10.9.0.100" in str(ruleset(node))


def test_a_reload_renames_the_nftables_table(node):
    node.start(config.whole(instance("no_accept"), globals_=("nftables one",)))
    node.wait_holds("10.9.0.100")
    node.reload(config.whole(instance("no_accept"), globals_=("nftables two",)))
    node.lab.watch.until(lambda: tables(node) == ["two"], 3, "only the new table")


def test_a_filter_that_a_killed_daemon_left_is_removed_when_none_is_needed(node):
    node.start(config.whole(instance("no_accept")))
    node.wait_holds("10.9.0.100")
    node.daemon.kill()
    node.start(config.whole(instance()))
    node.daemon.wait_state("MASTER")
    assert tables(node) == []


def test_an_administrators_table_of_the_same_name_stays_when_no_filter_is_needed(node):
    node.run("nft", "add table ip keepalived")
    node.start(config.whole(instance()))
    node.daemon.wait_state("MASTER")
    node.daemon.stop()
    assert tables(node) == ["keepalived"]


def test_the_filter_stays_through_a_handover(node):
    text, options = config.whole(instance("no_accept", "use_vmac")), (*OPTIONS, "--handover=3")
    old = node.start(text, options=options)
    node.wait_holds("10.9.0.100")
    before = ruleset(node)
    old.signal(15)
    old.wait_parent_exit()
    node.start(text, options=options).wait_logged("resumed as MASTER")
    assert old.wait_exit() == 0
    assert ruleset(node) == before != set()


def test_a_recreated_vmac_is_filtered_again(node):
    node.start(config.whole(instance("use_vmac")))
    node.wait_holds("10.9.0.100")
    node.run("ip", "link", "delete", "vrrp.51")
    wait_rule(node, '"vrrp.51" : "eth0"')


def test_an_nftables_transaction_may_exceed_the_default_socket_buffer(node, slack):
    addresses = [f"10.{128 + number // 256}.{number % 256}.1" for number in range(15000)]
    node.start(config.whole(instance("no_accept", config.block("virtual_ipaddress_excluded", *addresses))))
    node.daemon.wait_state("MASTER", 30)
    assert set(re.findall(r"10\.1\d\d\.\d+\.1\b", node.run("nft", "list", "ruleset"))) == set(addresses)
    # The kernel alone needs seconds of CPU time to add and remove so many addresses.
    node.daemon.stop(30 * slack)


def start_with_old_nftables(lab, binary, directory, lacks):
    """Starts a master with use_vmac and no_accept on a kernel that refuses the features in `lacks`."""
    library = directory / "old_nftables.so"
    source = pathlib.Path(__file__).parents[1] / "support/old_nftables.c"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
    node = lab.node("a", binary, binds={"/run/old_nftables.so": str(library), CTL: ctl_beside(binary)})
    prefix = ("env", "LD_PRELOAD=/run/old_nftables.so", f"NFTABLES_LACKS={lacks}",
              f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0")
    node.start(config.whole(instance("use_vmac", "no_accept")), prefix=prefix)
    node.daemon.wait_state("MASTER")
    return node


def test_a_kernel_without_oifkind_gets_equivalent_rules(lab, binaries, tmp_path):
    node = start_with_old_nftables(lab, binaries["ours"], tmp_path, "oifkind")
    assert "ip protocol igmp dup to ip daddr device oif map @vmac_map drop" in str(ruleset(node))
    assert "ip daddr @vips drop" in str(ruleset(node))
    assert not node.daemon.logged("nf_tables")


def test_a_kernel_without_nft_dup_still_filters_the_vips(lab, binaries, tmp_path):
    node = start_with_old_nftables(lab, binaries["ours"], tmp_path, "oifkind dup")
    assert "igmp" not in str(ruleset(node))
    assert "ip daddr @vips drop" in str(ruleset(node))
    assert sum("VMACs send their own IGMP and MLD reports" in line for line in node.daemon.log) == 1
    wait_health(node, "OK, ")


def test_missing_kernel_support_for_nftables_sets_is_logged_as_the_cause(lab, binaries, tmp_path):
    node = start_with_old_nftables(lab, binaries["ours"], tmp_path, "lookup")
    assert tables(node) == []
    assert node.daemon.logged("Cannot set the nftables rules.*the kernel lacks nf_tables or a part of it")


def test_health_warns_of_refused_rules_until_a_reload_succeeds(lab, binaries, tmp_path):
    node = start_with_old_nftables(lab, binaries["ours"], tmp_path, "lookup")
    wait_health(node, "WARNING, the kernel has refused our nftables rules")
    diagnosis = ctl(node, "doctor")[1]
    assert "refused our nftables rules" in diagnosis and "answer no ping" not in diagnosis, diagnosis
    node.reload(config.whole(instance()))
    wait_health(node, "OK, ")


def test_refused_rules_of_a_vmac_are_only_logged(lab, binaries):
    """Only its owner can change an owned table, which lasts until that program exits. This one looks like a leftover."""
    node = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})
    with subprocess.Popen(node.namespace.command("nft", "-i"), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as owner:
        owner.stdin.write(b"add table ip keepalived { flags owner; set vips { type ipv4_addr; }; chain out { }; }\n")
        owner.stdin.flush()
        lab.watch.poll(lambda: tables(node), 10, "the owned table")
        node.start(config.whole(instance("use_vmac"))).wait_state("MASTER")
        assert node.daemon.logged("Cannot set the nftables rules")
        wait_health(node, "OK, ")
