"""Addresses that another process removes, and links that go down."""

import itertools

import pytest

from lab import config

ADDRESS = config.V3.virtual_address
DEVICE = ("dev", "eth0")
# Removals within this time count as one.
MOMENT = 0.5
SCRIPT, RECORD = "/run/lab/notify.sh", "/run/lab/notified"


@pytest.fixture
def master(node):
    node.start(config.pair(config.V3, 1, 100))
    node.wait_holds(ADDRESS)
    return node


def remove(node):
    node.run("ip", "address", "delete", f"{ADDRESS}/24", *DEVICE)


def wait_restored(node, times):
    def added():
        return sum(change.added and change.address == ADDRESS for change in node.addresses.changes) > times
    node.lab.watch.until(added, 2, f"restored {times} times")


@pytest.mark.known_problem("removal")
def test_a_removed_address_comes_back_at_once_without_an_election(master):
    remove(master)
    wait_restored(master, 1)
    lost, back = master.addresses.changes[-2:]
    assert (lost.added, back.added) == (False, True)
    assert back.stamp - lost.stamp < 0.1
    master.lab.wait_adverts(3)
    assert 0 not in {advert.priority for advert in master.lab.capture.adverts()}
    assert master.daemon.states() == ["BACKUP", "MASTER"]


def test_a_master_steps_down_if_its_vip_is_removed_three_times_in_ten_seconds(master):
    remove(master)
    wait_restored(master, 1)
    master.lab.watch.observe(MOMENT)
    remove(master)
    wait_restored(master, 2)
    master.lab.watch.observe(MOMENT)
    remove(master)
    master.lab.watch.until(lambda: 0 in {advert.priority for advert in master.lab.capture.adverts()}, 2,
                           "the resignation")
    master.daemon.wait_logged("Entering BACKUP STATE.*", 2)
    master.lab.watch.until(lambda: master.daemon.states()[2:] == ["BACKUP", "MASTER"], 5, "another election")


def start_with_vip_on_lan1(node, *own_addresses):
    node.run("sh", "-ec", "ip link add lan1 up type veth peer name lan2; ip link set lan2 up")
    for address in own_addresses:
        node.run("ip", "address", "add", address, "dev", "lan1")
    node.start(config.pair(config.V3, 1, 100, config.block("virtual_ipaddress_excluded", "10.8.0.100/24 dev lan1")))
    node.wait_holds("10.8.0.100")


def test_a_flush_succeeds_and_counts_as_one_removal(node):
    start_with_vip_on_lan1(node)
    node.run("sh", "-ec", "for round in 1 2 3 4; do ip -4 address flush dev lan1; done")
    node.lab.watch.drain()
    node.wait_holds("10.8.0.100")
    node.lab.wait_adverts(len(node.lab.capture.adverts()) + 3)
    assert node.daemon.states() == ["BACKUP", "MASTER"]


def test_a_flushed_interface_gets_the_hosts_address_back_as_its_primary_one(node):
    start_with_vip_on_lan1(node, "10.8.0.1/24")
    node.run("sh", "-ec", "ip -4 address flush dev lan1; ip address add 10.8.0.1/24 dev lan1")
    node.lab.watch.drain()
    node.wait_holds("10.8.0.100")
    assert " src 10.8.0.1 " in node.run("ip", "route", "get", "10.8.0.9")


def slow_instance(priority, *lines, name="VI_1", vrid=51, address=ADDRESS):
    return config.instance(f"priority {priority}", "advert_int 1", "nopreempt", *lines,
                           config.block("virtual_ipaddress", f"{address}/24"), name=name, vrid=vrid)


def grouped(priority, of_group=(), of_other=()):
    return (config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"), *of_group) + slow_instance(priority)
            + slow_instance(priority, *of_other, name="VI_2", vrid=52, address="10.9.0.101"))


NOTIFY_MASTER = f'notify_master "{SCRIPT} - - MASTER"'
NOTIFIED = {"notify_master": slow_instance(200, NOTIFY_MASTER), "notify": slow_instance(200, f"notify {SCRIPT}"),
            "group": grouped(200, of_group=(NOTIFY_MASTER,)), "other member": grouped(200, of_other=(NOTIFY_MASTER,))}


@pytest.mark.parametrize("kind", NOTIFIED)
def test_a_removed_vip_runs_the_master_script_again_and_stays_on_its_node(lab, binaries, subject, kind):
    """The kernel removes the script's routes with the VIP."""
    def takeovers():
        return subject.namespace.path(RECORD).read_text().split().count("MASTER")
    subject.namespace.write(RECORD, "")
    subject.namespace.write(SCRIPT, f"#!/bin/sh\necho $3 >> {RECORD}\n", mode=0o755)
    subject.start(config.whole(NOTIFIED[kind], globals_=("script_user root",)))
    subject.lab.watch.poll(lambda: takeovers() == 1, 10, "the first run of the script")
    peer = lab.node("b", binaries["keepalived"])
    peer.start(config.whole(grouped(50) if "VI_2" in NOTIFIED[kind] else slow_instance(50))).wait_state("BACKUP")
    remove(subject)
    subject.lab.watch.poll(lambda: takeovers() == 2, 3, "the second run of the script")
    subject.wait_holds(ADDRESS)
    assert peer.daemon.states() == ["BACKUP"]


@pytest.mark.parametrize("lines, globals_, states", (
    ((), ("notify_fifo /run/lab/fifo",), ["BACKUP", "MASTER", "BACKUP", "MASTER"]),
    (("notify_backup /usr/bin/true",), ("script_user root",), ["BACKUP", "MASTER"])), ids=("FIFO", "notify_backup"))
def test_a_removed_vip_causes_an_election_only_if_master_is_notified(node, lines, globals_, states):
    node.start(config.whole(config.pair_instance(config.V3, 1, 100, *lines), globals_=globals_))
    node.wait_holds(ADDRESS)
    remove(node)
    wait_restored(node, 1)
    node.daemon.wait_states(states)


def test_a_removed_no_track_vip_is_not_restored(node):
    node.start(config.whole(config.instance("priority 100", "advert_int 0.1", config.block(
        "virtual_ipaddress", f"{ADDRESS}/24 no_track"))))
    node.wait_holds(ADDRESS)
    remove(node)
    node.wait_lacks(ADDRESS)
    node.lab.wait_adverts(5)
    assert not node.holds(ADDRESS) and node.daemon.states() == ["BACKUP", "MASTER"]


def test_a_vip_that_is_removed_while_its_link_is_down_returns_with_the_link(node):
    node.start(config.pair(config.V3, 1, 100, "dont_track_primary"))
    node.wait_holds(ADDRESS)
    node.cut()
    node.daemon.wait_logged("eth0 down")
    remove(node)
    node.wait_lacks(ADDRESS)
    node.lab.watch.observe(MOMENT)
    assert not node.holds(ADDRESS)
    node.reconnect()
    node.wait_holds(ADDRESS)
    assert node.daemon.states() == ["BACKUP", "MASTER"]


def test_only_links_in_use_are_logged(subject):
    subject.run("sh", "-ec", "ip link add lan1 up type veth peer name lan2; ip link set lan2 up")
    subject.start(config.pair(config.V3, 1, 100, config.block("track_interface", "lan1 weight 5")),
                  options=("--dont-fork", "--log-console")).wait_state("MASTER")
    subject.run("sh", "-ec", "ip link add guest1 up type veth peer name guest2; ip link set guest2 up; "
                             "ip link delete guest1; ip link delete lan1")
    subject.daemon.wait_logged("Interface lan1 deleted")
    assert subject.daemon.logged("Netlink reports lan1 down") and not subject.daemon.logged("guest|lan2")


def test_link_down_is_a_fault_at_once_and_link_up_recovers(subject):
    subject.start(config.pair(config.V3, 1, 100))
    subject.wait_holds(ADDRESS)
    subject.cut()
    subject.daemon.wait_state("FAULT", 1)
    subject.wait_lacks(ADDRESS, 1)
    subject.reconnect()
    subject.wait_holds(ADDRESS)
    subject.daemon.wait_states(["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER"])


@pytest.mark.known_problem("fault")
def test_a_flapping_link_ends_in_the_right_state(node):
    node.start(config.pair(config.V3, 1, 100))
    node.wait_holds(ADDRESS)
    for _ in range(10):
        node.cut()
        node.reconnect()
    node.lab.watch.until(lambda: node.daemon.states()[-1] == "MASTER" and node.holds(ADDRESS), 5, "master again")
    states = node.daemon.states()
    assert all(earlier != later for earlier, later in itertools.pairwise(states))


def test_an_interface_without_address_is_a_fault_until_it_has_one(subject):
    subject.run("ip", "address", "flush", *DEVICE)
    subject.start(config.pair(config.V3, 1, 100))
    subject.daemon.wait_logged(r"\(VI_1\) [Ee]ntering FAULT")
    subject.run("ip", "address", "add", "10.9.0.1/24", *DEVICE)
    subject.wait_holds(ADDRESS)
