"""SIGHUP: the new file is validated first, and then only the differences are applied."""

import dataclasses

import pytest

from lab import config, oracle

ADDRESS = config.V3.virtual_address
MORE = "10.9.0.101"
INTERVAL = config.V3.interval


def instance(*lines, priority=100, addresses=(f"{ADDRESS}/24",), **which):
    return config.instance(f"priority {priority}", f"advert_int {INTERVAL}", *lines,
                           config.block("virtual_ipaddress", *addresses), **which)


@pytest.fixture
def master(node):
    node.start(config.whole(instance()))
    node.wait_holds(ADDRESS)
    node.lab.watch.until(lambda: len(node.lab.capture.announcements()) >= 5, 5, "the first burst")
    node.addresses.changes.clear()
    node.lab.capture.clear()
    return node


def reload(node, text=None, answer="Reload complete"):
    """Returns when the daemon has logged `answer`."""
    count_before = sum(answer in line for line in node.daemon.log)
    node.reload(text)
    node.lab.watch.until(lambda: sum(answer in line for line in node.daemon.log) > count_before, 5, answer)


def changes(node):
    return [(change.address, change.added) for change in node.addresses.changes]


def announced(node):
    return {one.address for one in node.lab.capture.announcements()}


def advertised(node):
    return node.lab.capture.adverts()[-1].addresses


@pytest.mark.alone
@pytest.mark.known_problem("reload")
def test_reload_of_an_unchanged_file_changes_and_sends_nothing(master, slack):
    master.lab.wait_adverts(5)
    reload(master)
    master.lab.wait_adverts(5)
    adverts = master.lab.capture.adverts()
    assert {dataclasses.replace(advert, stamp=0) for advert in adverts} == {dataclasses.replace(adverts[0], stamp=0)}
    stamps = [advert.stamp for advert in adverts]
    steps = [later - earlier for earlier, later in zip(stamps, stamps[1:])]
    assert max(abs(step - INTERVAL) for step in steps) < 0.005 * slack, steps
    assert changes(master) == [] and announced(master) == set()
    assert master.daemon.states() == ["BACKUP", "MASTER"]


def test_a_reload_sets_and_announces_an_added_vip_and_leaves_the_others(master):
    reload(master, config.whole(instance(addresses=(f"{ADDRESS}/24", f"{MORE}/24"))))
    master.lab.wait_adverts(2)
    assert changes(master) == [(MORE, True)]
    assert MORE in announced(master)
    assert advertised(master) == (ADDRESS, MORE)


def test_a_reload_deletes_only_the_removed_vip(master):
    reload(master, config.whole(instance(addresses=(f"{ADDRESS}/24", f"{MORE}/24"))))
    master.wait_holds(MORE)
    master.addresses.changes.clear()
    reload(master, config.whole(instance()))
    master.lab.wait_adverts(2)
    assert changes(master) == [(MORE, False)]
    assert advertised(master) == (ADDRESS,)


def test_a_reload_applies_a_new_priority_without_a_state_change(master):
    reload(master, config.whole(instance(priority=120)))
    master.lab.wait_adverts(2)
    assert master.lab.capture.adverts()[-1].priority == 120
    assert changes(master) == [] and master.daemon.states() == ["BACKUP", "MASTER"]


def test_a_reload_to_a_much_longer_advert_interval_does_not_wake_the_backup(lab, node, binaries):
    slow = [dataclasses.replace(config.V3, interval=interval) for interval in (0.5, 3)]
    node.start(config.pair(slow[0], 1, 200)).wait_state("MASTER")
    backup = lab.node("b", binaries["ours"]).start(config.pair(slow[0], 2, 100))
    backup.wait_state("BACKUP")
    lab.wait_adverts(2)
    node.reload(config.pair(slow[1], 1, 200))
    lab.wait_adverts(2)
    assert backup.states() == ["BACKUP"] and not lab.capture.adverts(node="b")


def test_a_reload_applies_a_new_advert_interval(master):
    reload(master, config.whole(instance().replace("advert_int 0.1", "advert_int 0.3")))
    master.lab.wait_adverts(4)
    last = master.lab.capture.adverts()[-3:]
    assert {advert.interval for advert in last} == {0.3}
    assert last[-1].stamp - last[-2].stamp == pytest.approx(0.3, abs=0.05)
    assert master.daemon.states() == ["BACKUP", "MASTER"]


def test_a_reload_adds_and_removes_an_instance(master):
    second = instance(name="VI_2", vrid=52, addresses=(f"{MORE}/24",))
    reload(master, config.whole(instance(), second))
    master.wait_holds(MORE)
    reload(master, config.whole(instance()))
    master.wait_lacks(MORE)
    assert [advert.priority for advert in master.lab.capture.adverts(52)].count(0) == 2
    assert 0 not in {advert.priority for advert in master.lab.capture.adverts(51)}
    assert (ADDRESS, False) not in changes(master)


def test_an_instance_renamed_by_a_reload_keeps_its_state(master):
    reload(master, config.whole(instance(name="OTHER")))
    master.lab.wait_adverts(3)
    assert changes(master) == [] and 0 not in {advert.priority for advert in master.lab.capture.adverts()}


def test_a_master_stays_when_unicast_src_ip_is_added_or_removed(node):
    peers = config.block("unicast_peer", "10.9.0.9")
    node.run("ip", "address", "add", "10.9.0.7/24", "dev", "eth0")
    node.run("ip", "neighbour", "add", "10.9.0.9", "lladdr", "02:00:00:00:00:09", "dev", "eth0")
    node.start(config.whole(instance(peers)))
    node.wait_holds(ADDRESS)
    for lines, source in ((("unicast_src_ip 10.9.0.7",), "10.9.0.7"), ((), "10.9.0.1")):
        reload(node, config.whole(instance(peers, *lines)))
        node.lab.capture.clear()
        node.lab.wait_adverts(2)
        assert node.lab.capture.adverts()[-1].source == source
    assert node.daemon.states() == ["BACKUP", "MASTER"]


@pytest.mark.parametrize("text", (
    "vrrp_instance VI_1 {\n  bogus\n}\n",
    "vrrp_instance VI_1 {\n",
    config.whole(instance().replace("priority", "prioritty")),
    config.whole(instance().replace("virtual_router_id 51", "virtual_router_id 300")),
    config.whole(instance(addresses=("10.9.0.1000/24",))),
    config.whole(instance().replace("eth0", "eth9")),
), ids=("no such keyword", "no end", "misspelt", "out of range", "no address", "no interface"))
def test_a_file_with_errors_leaves_the_running_configuration(master, text):
    reload(master, text, answer="; the running ")
    master.daemon.wait_logged("Reload (refused|failed): .*; the running (one|configuration) stays")
    master.lab.wait_adverts(5)
    assert changes(master) == [] and announced(master) == set()
    assert {advert.priority for advert in master.lab.capture.adverts()} == {100}
    assert oracle.longest_silence(master.lab.capture.adverts()) < 2 * INTERVAL
    reload(master, config.whole(instance(priority=120)))
    master.lab.wait_adverts(2)
    assert master.lab.capture.adverts()[-1].priority == 120


@pytest.mark.parametrize("line", ("garp_interval 1", config.block("virtual_routes", "2001:db8::/64 via 10.9.0.9")),
                         ids=("misplaced keyword", "route"))
def test_a_harmless_invalid_line_is_skipped(subject, line):
    """A program that generates the file sends SIGHUP and never learns of a refusal."""
    def text(address, *lines):
        return config.whole(config.instance("advert_int 0.1", config.block("virtual_ipaddress", f"{address}/24"), *lines))
    subject.start(text(ADDRESS))
    subject.wait_holds(ADDRESS)
    subject.reload(text(MORE, line))
    subject.wait_holds(MORE)
    subject.wait_lacks(ADDRESS)


def test_a_missing_file_leaves_the_running_configuration(master):
    master.run("rm", "/run/lab/keepalived.conf")
    master.daemon.reload()
    master.daemon.wait_logged("Reload (refused|failed)")
    master.lab.wait_adverts(5)
    assert changes(master) == [] and master.daemon.states() == ["BACKUP", "MASTER"]


def test_reloads_in_quick_succession_end_with_the_last_file(master):
    for priority in range(101, 131):
        master.reload(config.whole(instance(priority=priority)))
    master.lab.watch.until(lambda: 130 in {advert.priority for advert in master.lab.capture.adverts()}, 10,
                           "priority 130")
    assert changes(master) == [] and master.daemon.states() == ["BACKUP", "MASTER"]
