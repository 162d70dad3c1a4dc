"""A handover or a reload while vrrp_garp_interval spaces a burst of announcements."""

import collections
import signal

import pytest

from lab import config
from lab.daemon import OPTIONS

HANDOVER = (*OPTIONS, "--handover=3")
VIPS = [f"10.9.0.{100 + number}" for number in range(20)]
LAYOUTS = pytest.mark.parametrize("instances", (1, len(VIPS)), ids=("one instance", "an instance for each VIP"))


def text(interval, instances=1, rounds=1, vips=VIPS):
    """The takeover is the only cause of announcements."""
    blocks = (config.instance("advert_int 0.3", "garp_master_delay 0", f"garp_master_repeat {rounds}",
                              config.block("virtual_ipaddress", *vips[number::instances]),
                              name=f"VI_{number + 1}", vrid=number + 1) for number in range(instances))
    return config.whole(*blocks, globals_=(f"vrrp_garp_interval {interval}",) if interval else ())


def announced(node):
    return [one.address for one in node.lab.capture.announcements()]


def wait_announced(node, count):
    node.lab.watch.until(lambda: len(announced(node)) >= count, 15, f"{count} announcements")


def hand_over(node, content):
    old = node.daemon
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    node.start(content, options=HANDOVER).wait_logged(r"\(VI_1\) resumed as MASTER")
    old.wait_exit()


def assert_announced_once(node, vips):
    wait_announced(node, len(vips))
    node.lab.watch.observe(0.5)
    assert sorted(announced(node)) == vips


@LAYOUTS
def test_a_handover_continues_a_paced_garp_burst(node, instances):
    node.start(text(0.2, instances), options=HANDOVER)
    wait_announced(node, 3)
    hand_over(node, text(0.2, instances))
    assert_announced_once(node, VIPS)


def test_a_handover_keeps_the_order_and_the_repeats_of_a_garp_burst(node):
    node.start(text(0.1, rounds=2), options=HANDOVER)
    wait_announced(node, 3)
    hand_over(node, text(0.1, rounds=2))
    wait_announced(node, 2 * len(VIPS))
    assert announced(node)[:2 * len(VIPS)] == 2 * VIPS


@LAYOUTS
@pytest.mark.parametrize("interval", (0.1, None), ids=("changed", "removed"))
def test_a_reload_that_changes_the_garp_interval_continues_the_burst(node, instances, interval):
    node.start(text(0.3, instances))
    wait_announced(node, 3)
    node.reload(text(interval, instances))
    assert_announced_once(node, VIPS)


def test_the_rest_of_a_garp_burst_omits_a_vip_that_a_reload_removes(node):
    node.start(text(0.3))
    wait_announced(node, 3)
    node.reload(text(0.05, vips=VIPS[:-1]))
    assert_announced_once(node, VIPS[:-1])


@pytest.mark.parametrize("interval", (0.01, None), ids=("with an interval", "without"))
def test_a_handover_and_a_reload_after_the_burst_announce_nothing(node, interval):
    node.start(text(interval, rounds=2), options=HANDOVER)
    wait_announced(node, 2 * len(VIPS))
    hand_over(node, text(interval, rounds=2))
    node.daemon.wait_logged("Startup complete")
    node.reload(text(0.02, rounds=2))
    node.daemon.wait_logged("Reload complete")
    node.lab.watch.observe(0.5)
    assert collections.Counter(announced(node)) == dict.fromkeys(VIPS, 2)
