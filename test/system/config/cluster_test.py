"""The findings of --check for two nodes' files match what two daemons do with these files."""

import re
import subprocess

import pytest

from lab import config, keepalived

ADDRESS, SECOND = "10.9.0.100", "10.9.0.101"
HEALTHY = "/run/lab/healthy"
SCRIPT = f'script "/usr/bin/test -e {HEALTHY}"'


def text(priority, *lines, vrid=51, version=2, addresses=(ADDRESS,)):
    """A node's file."""
    shared = config.block("virtual_ipaddress", *(f"{address}/24" for address in addresses))
    own = config.instance(f"priority {priority}", *lines, shared, vrid=vrid)
    return config.whole(own, version=version)


def unicast(own, peer):
    return f"unicast_src_ip 10.9.0.{own}\n" + config.block("unicast_peer", f"10.9.0.{peer}")


@pytest.fixture
def errors(binaries, tmp_path):
    """Compares these configurations and returns the error messages by finding id."""
    def check(*texts):
        files = [tmp_path / f"lb{number}.conf" for number, _ in enumerate(texts, 1)]
        for file, one in zip(files, texts):
            file.write_text(one)
        done = subprocess.run([binaries["ours"], "--check", *files], stdout=subprocess.PIPE, text=True, timeout=20,
                              check=False)
        found = {name: messages for messages, name in re.findall(r" error: (.*) \[([\w-]+)\]$", done.stdout, re.M)}
        assert done.returncode == (1 if found else 0)
        return found, done.stdout
    return check


@pytest.fixture(params=("ours", "keepalived"))
def nodes(request, lab, binaries):
    """Our daemon beside another one of ours, and beside keepalived."""
    return lab.node("lb1", binaries["ours"]), lab.node("lb2", binaries[request.param])


PASSWORD = config.block("authentication", "auth_type PASS", "auth_pass 1234")


@pytest.mark.parametrize("name, texts", (
    ("vrid-differs", (text(200), text(100, vrid=52))),
    ("version-differs", (text(200), text(100, version=3))),
    ("cast-differs", (text(200), text(100, unicast(2, 1)))),
    ("cast-differs", (text(200), text(100, "mcast_dst_ip 224.0.0.50"))),
    ("authentication-differs", (text(200, PASSWORD), text(100, PASSWORD.replace("1234", "4321")))),
    ("interval-differs", (text(200), text(100, "advert_int 2"))),
    ("peers-differ", (text(200, unicast(1, 9)), text(100, unicast(2, 1)))),
), ids=("vrid", "version", "unicast", "group", "password", "interval", "peers"))
def test_a_mismatch_for_which_check_predicts_two_masters_does_cause_them(nodes, errors, slack, name, texts):
    found, _ = errors(*texts)
    assert list(found) == [name] and "master" in found[name]
    for node, one in zip(nodes, texts):
        node.start(one)
    for node in nodes:
        node.wait_holds(ADDRESS, 12 * slack)
    nodes[0].lab.wait_adverts(4)
    assert all(node.holds(ADDRESS) for node in nodes)


@pytest.mark.parametrize("kind", ("ours", "keepalived"))
def test_a_node_with_the_other_ones_source_address_never_takes_over(lab, binaries, errors, kind, slack):
    texts = text(200, unicast(1, 2)), text(100, unicast(1, 2))
    assert list(errors(*texts)[0]) == ["peers-differ"]
    first, second = (lab.node(name, binaries[kind]) for name in ("lb1", "lb2"))
    first.start(texts[0])
    first.wait_holds(ADDRESS, 10 * slack)
    second.start(texts[1])
    if kind == "keepalived" and keepalived.is_2_3(binaries):
        # 2.3.3 does not enter FAULT. It listens on the other node's address, hears nothing and becomes a second master.
        second.wait_holds(ADDRESS, 10 * slack)
        assert first.holds(ADDRESS)
        return
    second.daemon.wait_logged("Entering FAULT STATE|entering FAULT state", 10 * slack)
    first.daemon.stop()
    lab.watch.observe(config.PROTOCOLS[0].master_down(100))
    assert not second.holds(ADDRESS)


def test_a_vip_configured_on_only_one_node_is_lost_in_a_takeover(nodes, errors, slack):
    texts = text(200, addresses=(ADDRESS, SECOND)), text(100)
    assert list(errors(*texts)[0]) == ["addresses-differ"]
    first, second = nodes
    first.start(texts[0])
    first.wait_holds(SECOND, 10 * slack)
    second.start(texts[1]).wait_state("BACKUP", 10 * slack)
    first.daemon.stop()
    second.wait_holds(ADDRESS, 10 * slack)
    first.wait_lacks(SECOND)
    assert not second.holds(SECOND)


def test_a_vip_that_only_one_node_advertises_causes_two_masters_with_keepalived(lab, binaries, errors, slack):
    excluded = config.block("virtual_ipaddress_excluded", f"{SECOND}/24")
    texts = text(200, excluded), text(100, addresses=(ADDRESS, SECOND))
    found, _ = errors(*texts)
    assert list(found) == ["addresses-differ"] and "keepalived before 2.3.3" in found["addresses-differ"]
    for name, kind, one in zip(("lb1", "lb2"), ("ours", "keepalived"), texts):
        lab.node(name, binaries[kind]).start(one)
    # As the finding says, 2.3.3 is the first version that obeys such adverts.
    masters = ["lb1"] if keepalived.version(binaries["keepalived"]) >= (2, 3, 3) else ["lb1", "lb2"]
    for name in masters:
        lab.nodes[name].wait_holds(ADDRESS, 12 * slack)
    lab.nodes["lb2"].daemon.wait_logged("Entering BACKUP STATE", 10 * slack)
    lab.watch.observe(config.PROTOCOLS[0].master_down(100))
    lab.wait_adverts(4)
    assert [name for name, node in lab.nodes.items() if node.holds(ADDRESS)] == masters


def checked(priority, weight, *lines):
    check = config.block("vrrp_script chk", SCRIPT, "interval 1", weight)
    return check + text(priority, *lines, config.block("track_script", "chk"))


def wait_priority(lab, priority, within):
    lab.watch.until(lambda: lab.capture.adverts()[-1].priority == priority, within, f"adverts of priority {priority}")


@pytest.mark.parametrize("weight, lines, good, bad", (
    ("weight 2", (), 202, 200),
    ("weight -150", ("nopreempt",), 200, 50),
), ids=("too little", "nopreempt"))
def test_a_failing_check_causes_no_failover_until_the_advice_is_applied(nodes, errors, slack, weight, lines, good, bad):
    found, messages = errors(checked(200, weight, *lines), checked(100, weight, *lines))
    assert list(found) == ["check-without-failover"] and f"{ADDRESS} stays there" in found["check-without-failover"]
    first, second = nodes
    for node, priority in ((first, 200), (second, 100)):
        node.namespace.path(HEALTHY).touch()
        node.start(checked(priority, weight, *lines))
        node.lab.wait_master("lb1", 10 * slack)
    second.daemon.wait_state("BACKUP", 10 * slack)
    wait_priority(first.lab, good, 10 * slack)
    first.namespace.path(HEALTHY).unlink()
    wait_priority(first.lab, bad, 10 * slack)
    first.lab.wait_adverts(6, "lb1", 12 * slack)
    assert first.holds(ADDRESS) and not second.holds(ADDRESS)
    advised = re.search(r"use `(weight -\d+)`", messages)
    for node, priority in ((second, 100), (first, 200)):
        node.reload(checked(priority, advised[1] if advised else "", *lines))
    second.wait_holds(ADDRESS, 12 * slack)
    first.wait_lacks(ADDRESS, 12 * slack)


CHECK = config.block("vrrp_script chk", 'script "/usr/bin/true"', "interval 1", "weight 100")
TRACKED = config.block("track_script", "chk")


def fast_instance(*lines, addresses=(ADDRESS, SECOND), **how):
    return config.instance("advert_int 0.1", *lines, config.block("virtual_ipaddress", *(f"{one}/24" for one in addresses)),
                           **how)


def two_instances(priority):
    return [fast_instance("version 3", f"priority {priority}", addresses=(address,), name=f"VI_{vrid}", vrid=vrid)
            for address, vrid in ((ADDRESS, 51), (SECOND, 52))]


BACKUP = fast_instance("version 3", "priority 150")
# What is wrong in one node's file, the other one's, and who has ADDRESS and who SECOND then, beside keepalived what
# differs there: it takes no advert with other addresses, and no block for closed where the next one begins.
MISTAKES = {
    "unknown-keyword": (fast_instance("version 3", "prioritty 200"), BACKUP, "2 2"),
    "misplaced-keyword": (fast_instance("vrrp_version 3", "priority 200"), BACKUP, "12 12"),
    "bad-word": (fast_instance("version v3", "priority 200"), BACKUP, "12 12"),
    "out-of-range": (fast_instance("version 3", "priority 300"), BACKUP, "2 2"),
    "missing-parameter": (fast_instance("version 3", "priority"), BACKUP, "2 2"),
    "bad-address": (fast_instance("version 3", "priority 200").replace(SECOND, SECOND + "0"), BACKUP, "1 ", "12 2"),
    "unknown-tracked-object": (fast_instance("version 3", TRACKED), BACKUP, "2 2"),
    "defined-later": (fast_instance("version 3", TRACKED) + CHECK, BACKUP, "2 2"),
    "extra-close-brace": (fast_instance("version 3", "}", "priority 200"), BACKUP, "2 2"),
    "extra-open-brace": (fast_instance("version 3", "priority 200").replace(ADDRESS, "{" + ADDRESS + "}"), BACKUP, "1 ", "12 2"),
    "missing-close-brace": ("".join(two_instances(200)).replace("}\n}\nvrrp_instance", "}\nvrrp_instance"),
                            "".join(two_instances(150)), "1 1", "12 12"),
}
# keepalived 2.3.3 obeys an advert whose addresses differ from its own, where 2.2.7 drops it.
HOLDERS_WITH_2_3 = {"bad-address": "1 ", "extra-open-brace": "1 ", "missing-close-brace": "12 1"}


@pytest.mark.parametrize("kind", ("ours", "keepalived"))
@pytest.mark.parametrize("name", MISTAKES)
def test_an_error_in_one_file_changes_which_node_has_the_vips(lab, binaries, errors, name, kind, slack):
    """But for the last, which ours makes good."""
    *files, holders = MISTAKES[name][:3] if kind == "ours" else (*MISTAKES[name][:2], MISTAKES[name][-1])
    if kind == "keepalived" and keepalived.is_2_3(binaries):
        holders = HOLDERS_WITH_2_3.get(name, holders)
    texts = [config.whole(one, version=2, globals_=("script_user root",)) for one in files]
    assert name in errors(*texts)[0]
    nodes = [lab.node(f"lb{number}", binaries[kind]) for number in (1, 2)]
    for node, one in zip(nodes, texts):
        node.start(one)

    def found():
        return " ".join("".join(node.name[-1] for node in nodes if node.holds(address)) for address in (ADDRESS, SECOND))
    lab.watch.until(lambda: found() == holders, 10 * slack, f"{holders} have the addresses")
    lab.watch.observe(1)
    assert found() == holders
