"""Runs the sample second-path.conf on two hosts with a direct cable between them."""

import re
import subprocess

import pytest

from lab.daemon import BINARY, CONFIG
from lab.laboratory import project_root
from system.support.doctor_setups import ctl, doctor, with_ctl
from system.support.keepalivedctl import wait_health

SAMPLE = (project_root() / "contrib/samples/second-path.conf").read_text()
PEERS_FILE = SAMPLE.replace("priority 150", "priority 100")
VIP = "192.0.2.10"
# Longer than a master down interval.
ELECTION = 4.5


@pytest.fixture
def hosts(lab, binaries):
    first, second = (with_ctl(lab, binaries, name) for name in ("first", "second"))
    lab.node("gateway", addresses=("192.0.2.254/24",))
    subprocess.run(first.namespace.command_from_outside(
        "ip", "link", "add", "eth1", "type", "veth", "peer", "name", "eth1", "netns", str(second.namespace.pid)), check=True)
    for node in first, second:
        node.run("ip", "address", "add", f"192.0.2.{node.number}/24", "dev", "eth0")
        node.run("ip", "address", "add", f"198.51.100.{node.number}/24", "dev", "eth1")
        node.run("ip", "link", "set", "eth1", "up")
    first.start(SAMPLE)
    first.wait_holds(VIP, 20)
    second.start(PEERS_FILE)
    wait_health(second, "ready to take over")
    return first, second


def drop_adverts_on(node, interface):
    node.run("nft", "table inet loss { chain input { type filter hook input priority 0; "
                    f"iifname {interface} meta l4proto 112 drop; }}; }}")


def pull_cable(node):
    node.run("ip", "link", "set", "eth1", "down")


@pytest.mark.parametrize("interface", ("eth0", "eth1"))
def test_adverts_lost_on_one_path_move_nothing_and_are_reported(lab, hosts, interface):
    first, second = hosts
    drop_adverts_on(second, interface)
    lab.watch.poll(lambda: ctl(second, "health", "ready")[0] == 1, 10, "the backup is not ready")
    assert doctor(second)[1] == ["filtered-here"]
    wait_health(second, "has heard no master", 40)
    assert first.holds(VIP) and "MASTER" not in second.daemon.states("site")


def test_the_backup_takes_over_when_the_master_dies_with_its_end_of_the_cable(hosts):
    first, second = hosts
    first.daemon.kill()
    pull_cable(first)
    second.wait_holds(VIP)


def test_a_link_that_passes_nothing_is_found_by_the_check(lab, hosts):
    first, second = hosts
    lab.network.partition(first)
    second.wait_holds(VIP, 20)
    first.wait_lacks(VIP)


@pytest.mark.parametrize("break_path", (pull_cable, lambda node: drop_adverts_on(node, "eth1")), ids=("cable", "filter"))
@pytest.mark.parametrize(("away", "back"), ((("failover",), ("failover", "--back")), (("maintenance", "on"), ("maintenance", "off"))),
                         ids=("failover", "maintenance"))
def test_a_planned_move_works_while_the_second_path_is_down(lab, hosts, break_path, away, back):
    first, second = hosts
    break_path(first)
    lab.watch.observe(ELECTION)
    status, text = ctl(first, *away)
    assert status == 0 and text.count("is master now") == 2, text
    lab.watch.observe(ELECTION)
    assert second.holds(VIP) and not first.holds(VIP)
    assert second.daemon.states("site") == ["BACKUP", "MASTER"]
    status, text = ctl(first, *back)
    assert status == 0 and "stays master" not in text, text
    first.wait_holds(VIP)
    second.wait_lacks(VIP)


def test_a_peer_whose_check_fails_is_refused_also_while_the_cable_is_out(lab, hosts):
    first, second = hosts
    pull_cable(first)
    second.run("nft", "table ip loss { chain output { type filter hook output priority 0; meta l4proto icmp drop; }; }")
    second.daemon.wait_logged("priority from 100 to 40", 20)
    status, text = ctl(first, "failover")
    assert status == 1 and "seem to fail" in text, text
    first.wait_holds(VIP)


@pytest.mark.parametrize("end", ("the master dies", "failback"))
def test_a_forced_failover_with_a_silent_member_does_not_block_the_group(hosts, end):
    first, second = hosts
    drop_adverts_on(first, "eth0")
    status, text = ctl(first, "failover", "--force")
    assert status == 0 and "site: nobody has taken over" in text and "second_path: 198.51.100.2 is master now" in text, text
    first.wait_lacks(VIP)
    if end == "failback":
        assert ctl(first, "failover", "--back")[1].count("this node is master") == 2
    else:
        second.daemon.kill()
    first.wait_holds(VIP)


def test_a_move_that_is_undone_for_a_member_with_vips_says_so(hosts):
    first, _ = hosts
    drop_adverts_on(first, "eth0")
    status, text = ctl(first, "failover")
    assert status == 1 and "the VIPs have moved and returned" in text, text


@pytest.mark.parametrize("reorder", (False, True), ids=("as it is", "second path first"))
def test_simulate_shows_no_outage_for_a_pulled_cable(lab, binaries, reorder):
    node = with_ctl(lab, binaries, "a")
    for name, text in ("a", SAMPLE), ("b", PEERS_FILE):
        head, site, path = text.split("vrrp_instance ")
        node.namespace.write(f"/run/lab/{name}.conf", "vrrp_instance ".join((head, path, site)) if reorder else text)
    text = ctl(node, "simulate", "/run/lab/a.conf", "/run/lab/b.conf")[1]
    row = re.search(r"(?m)^.*a's eth1 fails.*$", text)
    assert row and "until fixed" not in row[0] and " b " not in row[0], text


@pytest.mark.parametrize(("removed", "finding"), ((r"    dont_track_primary\n", "second-path-tracked"),
                                                  (r"    track_script \{[^}]*\}\n", "second-path-unchecked")))
def test_check_names_each_trap_and_none_in_the_sample(node, removed, finding):
    for text, expected in (SAMPLE, []), (re.sub(removed, "", SAMPLE), [finding]):
        node.namespace.write(CONFIG, text)
        assert re.findall(r"second-path-\w+", node.run("sh", "-c", f"{BINARY} --check {CONFIG} 2>&1", check=False)) == expected
