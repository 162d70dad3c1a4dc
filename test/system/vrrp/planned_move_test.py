"""A stopped master keeps the VIP until its successor has it, so there is no outage."""

import dataclasses
import time

import pytest

from lab import config
from lab.daemon import OPTIONS
from lab.echo_client import EchoClient, outage

PLAIN = dataclasses.replace(config.PROTOCOLS[0], authentication="")
FAST = config.V3
LATEST = dataclasses.replace(FAST, interval=1)
VMAC = "use_vmac"
STOP = 'notify_stop "/usr/bin/true"'
HOLD_ALWAYS = (*OPTIONS, "--hold-addresses=always")
# Longer than any takeover, but short enough not to delay a stop.
HOLD = 1.05
# The longest permitted outage while the VIP moves.
MAX_OUTAGE = 0.05


@pytest.fixture(params=("ours", "keepalived"))
def successor(request, lab, node, binaries):
    """A backup beside our node."""
    return lab.node("b", binaries[request.param])


def start_pair(lab, node, successor, protocol, *lines, options=OPTIONS):
    """The node is master, the other one its backup."""
    node.start(config.pair(protocol, node.number, 200, *lines), options=options)
    node.wait_holds(protocol.virtual_address)
    successor.start(config.pair(protocol, successor.number, 100, *lines))
    successor.daemon.wait_state("BACKUP")
    lab.wait_adverts(3, node.name)


def stop_under_probes(lab, node, successor, protocol):
    """Stops the node while a client sends echo requests to the VIP. Returns a time before the stop."""
    prober = EchoClient(lab.node("client").namespace, protocol.virtual_address)
    try:
        lab.watch.until(lambda: len(lab.capture.echoes()) > 100, 10, "answers before the stop")
        begun = lab.capture.echoes()[-1].stamp
        assert node.daemon.stop() == 0
        successor.wait_holds(protocol.virtual_address)
        lab.watch.until(lambda: any(echo.reply and echo.node == successor.name for echo in lab.capture.echoes()), 10,
                        "an answer of the successor")
        lab.watch.observe(0.3)
    finally:
        prober.close()
    assert [advert.priority for advert in lab.capture.adverts(node=node.name, since=begun)].count(0) == 2
    return begun


def assert_served_until_the_takeover(lab, node, successor, since):
    """Judges by the order of the packets, which a busy host does not change."""
    resigned = next(advert.stamp for advert in lab.capture.adverts(node=node.name, since=since) if advert.priority == 0)
    taken_over = lab.capture.adverts(node=successor.name, since=resigned)[0].stamp
    echoes = lab.capture.echoes()
    asked = {echo.sequence for echo in echoes if not echo.reply and since < echo.stamp < taken_over}
    assert asked and asked - {echo.sequence for echo in echoes if echo.reply} == set()


@pytest.mark.parametrize("protocol", (PLAIN, LATEST), ids=("v2", "v3"))
def test_a_stop_moves_the_vip_without_an_outage(lab, node, successor, protocol):
    start_pair(lab, node, successor, protocol)
    assert_served_until_the_takeover(lab, node, successor, stop_under_probes(lab, node, successor, protocol))


def test_a_stop_moves_a_vmac_without_an_outage(lab, node, successor):
    start_pair(lab, node, successor, PLAIN, VMAC)
    assert_served_until_the_takeover(lab, node, successor, stop_under_probes(lab, node, successor, PLAIN))


@pytest.mark.alone
@pytest.mark.parametrize("protocol, lines", ((PLAIN, ()), (LATEST, ()), (PLAIN, (VMAC,))), ids=("v2", "v3", "vmac"))
def test_the_answers_pause_only_for_milliseconds_at_a_stop(lab, node, successor, protocol, lines, slack):
    start_pair(lab, node, successor, protocol, *lines)
    begun = stop_under_probes(lab, node, successor, protocol)
    assert outage(lab.capture.echoes(), begun) < MAX_OUTAGE * slack < protocol.skew(100)


def test_with_notify_stop_the_vip_is_released_before_the_peer_takes_over(lab, node, peer):
    start_pair(lab, node, peer, PLAIN, STOP)
    node.daemon.signal(15)
    node.wait_lacks(PLAIN.virtual_address)
    assert not peer.holds(PLAIN.virtual_address)


def test_hold_addresses_always_holds_the_vip_in_spite_of_notify_stop(lab, node, peer):
    start_pair(lab, node, peer, PLAIN, STOP, options=HOLD_ALWAYS)
    assert_served_until_the_takeover(lab, node, peer, stop_under_probes(lab, node, peer, PLAIN))


@pytest.mark.alone
def test_with_hold_addresses_always_the_answers_pause_only_for_milliseconds(lab, node, peer, slack):
    start_pair(lab, node, peer, PLAIN, STOP, options=HOLD_ALWAYS)
    begun = stop_under_probes(lab, node, peer, PLAIN)
    assert outage(lab.capture.echoes(), begun) < MAX_OUTAGE * slack


def test_the_daemon_stops_even_if_no_peer_takes_over(lab, node, slack):
    node.start(config.pair(FAST, node.number, 200))
    node.wait_holds(FAST.virtual_address)
    asked = time.time()
    assert node.daemon.stop() == 0
    resigned = lab.capture.adverts(node=node.name)[-1]
    assert resigned.priority == 0
    gone = [change.stamp for change in node.addresses.changes if change.address == FAST.virtual_address][-1]
    # The hold begins between the signal and the advert.
    assert asked + HOLD <= gone < resigned.stamp + HOLD + 0.3 * slack
    node.daemon.wait_logged("no peer has taken over")


def test_a_stopping_master_that_loses_its_link_does_not_wait(lab, node):
    node.start(config.pair(FAST, node.number, 200))
    node.wait_holds(FAST.virtual_address)
    node.daemon.signal(15)
    lab.watch.until(lambda: lab.capture.adverts()[-1].priority == 0, 5, "the resignation")
    node.cut()
    node.wait_lacks(FAST.virtual_address, 0.8)


def test_a_stopping_master_with_a_failing_check_releases_the_vip_at_once(lab, node, peer):
    script = config.block("vrrp_script chk", 'script "/usr/bin/false"', "interval 1", "weight -10")
    tracked = config.pair_instance(PLAIN, node.number, 200, config.block("track_script", "chk"))
    node.start(config.whole(script, tracked, version=2))
    node.wait_holds(PLAIN.virtual_address)
    node.daemon.wait_logged("failed")
    peer.start(config.pair(PLAIN, peer.number, 100))
    peer.daemon.wait_state("BACKUP")
    node.daemon.signal(15)
    node.wait_lacks(PLAIN.virtual_address)
    assert not peer.holds(PLAIN.virtual_address)
