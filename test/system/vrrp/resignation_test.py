"""A resignation reaches the backup, and a preferred node with priority 255 waits before it returns."""

import dataclasses

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.frames import advert3, frame

TRACKED = "/run/lab/number"
RESIGNED = "master resigned: taking over with priority"


@pytest.fixture
def nodes(lab, binaries):
    return [lab.node(name, binaries["ours"]) for name in ("high", "low")]


def tracking_a_file(protocol, priority, *lines):
    own = config.pair_instance(protocol, 1, priority, config.block("track_file", "tf"), *lines)
    return config.whole(config.block("track_file tf", f"file {TRACKED}", "weight 0"), own, version=protocol.version)


def set_failed(node, failed):
    node.namespace.write(TRACKED, f"{int(failed)}\n")


@pytest.mark.parametrize("protocol", (config.V3, config.PROTOCOLS[5]), ids=lambda protocol: protocol.name)
def test_the_backup_hears_a_resignation_whose_first_copy_is_lost(nodes, protocol):
    high, low = nodes
    set_failed(high, False)
    high.start(tracking_a_file(protocol, 150)).wait_state("MASTER")
    low.start(config.pair(protocol, 2, 100)).wait_logged("follows")
    # The priority is the third byte of the advert. An authentication header has 24 bytes.
    priority = "@nh,368,8" if protocol.authentication else "@nh,176,8"
    low.run("nft", "table ip loss { chain input { type filter hook input priority 0; "
                   f"ip daddr 224.0.0.18 {priority} 0 numgen inc mod 2 0 counter drop; }}; }}")
    set_failed(high, True)
    low.daemon.wait_logged(RESIGNED)
    assert "packets 1 " in low.run("nft", "list table ip loss")


@pytest.mark.parametrize("protocol", (*config.PROTOCOLS[1:3], config.PROTOCOLS[4]), ids=lambda protocol: protocol.name)
def test_a_master_resigns_after_a_short_loss_of_its_link(lab, nodes, protocol):
    high, low = nodes
    protocol = dataclasses.replace(protocol, interval=2)
    high.start(config.pair(protocol, 1, config.OWNER)).wait_state("MASTER")
    low.start(config.pair(protocol, 2, 100)).wait_logged("follows")
    lab.wait_adverts(1, high.name)
    high.cut()
    high.daemon.wait_state("FAULT")
    high.reconnect()
    low.daemon.wait_logged(RESIGNED)


def test_priority_255_waits_as_backup_after_a_fault(subject):
    set_failed(subject, False)
    subject.start(tracking_a_file(config.V3, config.OWNER)).wait_state("MASTER")
    set_failed(subject, True)
    subject.daemon.wait_state("FAULT")
    set_failed(subject, False)
    subject.daemon.wait_state("MASTER")
    assert subject.daemon.states()[-3:] == ["FAULT", "BACKUP", "MASTER"]


def test_priority_255_in_state_backup_obeys_preempt_delay_at_its_start(lab, subject, binaries):
    delay, protocol = 2, dataclasses.replace(config.V3, interval=0.3)
    low = lab.node("low", binaries["ours"])
    low.start(config.pair(protocol, 2, 100)).wait_state("MASTER")
    text = config.pair(protocol, 1, config.OWNER, f"preempt_delay {delay}").replace("state MASTER", "state BACKUP")
    started = lab.capture.adverts()[-1].stamp
    subject.start(text)
    lab.wait_master(subject.name)
    assert lab.capture.adverts(node=subject.name)[0].stamp - started > delay


def many(count, priority):
    return config.whole(config.block("track_file tf", f"file {TRACKED}", "weight 0"), *(
        config.instance(f"priority {priority}", "advert_int 0.5", config.block("track_file", "tf"),
                        config.block("virtual_ipaddress", f"10.9.1.{vrid}/32"), name=f"VI_{vrid}", vrid=vrid)
        for vrid in range(1, count + 1)))


def test_all_instances_resign_twice_and_the_copies_follow_all_originals(lab, node):
    count = 100
    set_failed(node, False)
    node.start(many(count, 150))
    node.wait_holds(f"10.9.1.{count}")
    set_failed(node, True)
    resigned = lambda: [advert.vrid for advert in lab.capture.adverts() if advert.priority == 0]
    lab.watch.until(lambda: len(resigned()) == 2 * count, 10, "two resignations of each instance")
    assert sorted(resigned()[:count]) == sorted(resigned()[count:]) == list(range(1, count + 1))


def test_a_late_copy_starts_no_second_takeover_in_a_trio_with_fast_failover(lab, node, raw_sender):
    """The successor does not answer the copy, as if it had lost it."""
    old, successor = "10.9.0.3", "10.9.0.4"
    sent = ((successor, 150), (old, 200), (old, 0), (successor, 150), (old, 0))
    frames = [frame(advert3(priority=priority, adv=100), source=source) for source, priority in sent]
    node.start(config.pair(dataclasses.replace(config.V3, interval=1), 1, 50), options=(*OPTIONS, "--fast-failover"))
    node.daemon.wait_state("BACKUP")
    for one in frames:
        raw_sender.send(one)
    lab.watch.until(lambda: lab.capture.adverts(node=node.name), 10, "the takeover from the silent successor")
    assert lab.capture.adverts(node=node.name)[0].stamp - lab.capture.adverts(node="sender")[-1].stamp > 3
