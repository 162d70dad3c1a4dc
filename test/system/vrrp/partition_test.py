"""Announcements settle what lost adverts leave open: the end of a split brain, and a stop behind a firewall."""

import dataclasses

import pytest

from lab import config
from system.support.partitions import ONE_BURST, drop_adverts, pass_adverts
from system.support.script_setups import script, set_health

FAMILIES = pytest.mark.parametrize("protocol", config.PROTOCOLS[1:3], ids=lambda protocol: protocol.name)
PROMPT = "sending one advert"


@pytest.fixture
def peer(lab, node, binaries):
    """The second node runs our daemon too."""
    return lab.node("b", binaries["ours"])


def converge(node, peer, protocol):
    """As backup the peer uses the master's short interval."""
    node.start(config.pair(protocol, node.number, 200, ONE_BURST))
    node.wait_holds(protocol.virtual_address)
    peer.start(config.pair(dataclasses.replace(protocol, interval=30), peer.number, 100, ONE_BURST)).wait_logged("follows")


@FAMILIES
def test_the_master_that_stays_announces_again_after_a_partition(lab, node, peer, protocol):
    converge(node, peer, protocol)
    drop_adverts(peer, "input", "output")
    peer.wait_holds(protocol.virtual_address)
    lab.wait_adverts(5, node.name)
    healed = lab.capture.adverts()[-1].stamp
    # With its long interval the peer hears the master, and steps down, before the master can hear it.
    pass_adverts(peer)
    peer.wait_lacks(protocol.virtual_address)
    lab.watch.until(lambda: lab.capture.announcements(protocol.virtual_address, healed, node.name), 5, "an announcement")


@FAMILIES
def test_a_split_brain_is_repaired_if_the_loser_had_taken_over_after_a_resignation(lab, node, peer, protocol):
    converge(node, peer, protocol)
    assert node.daemon.stop() == 0
    peer.daemon.wait_logged("master resigned: taking over")
    drop_adverts(peer, "input", "output")
    node.start(config.pair(protocol, node.number, 200, ONE_BURST)).wait_state("MASTER")
    lab.wait_adverts(8, node.name)
    healed = lab.capture.adverts()[-1].stamp
    pass_adverts(peer)
    peer.daemon.wait_logged(PROMPT)
    lab.watch.until(lambda: lab.capture.announcements(protocol.virtual_address, healed, node.name), 5, "an announcement")
    assert [advert.priority for advert in lab.capture.adverts(node=peer.name, since=healed)] == [1]


@FAMILIES
def test_a_master_that_is_preempted_sends_no_further_advert(lab, node, peer, protocol):
    peer.start(config.pair(protocol, peer.number, 100))
    peer.wait_holds(protocol.virtual_address)
    node.start(config.pair(protocol, node.number, 200))
    peer.wait_lacks(protocol.virtual_address)
    lab.wait_adverts(8, node.name)
    assert not peer.daemon.logged(PROMPT)


@FAMILIES
def test_a_stopped_master_releases_the_vip_when_its_successor_announces_it(lab, node, peer, protocol):
    converge(node, peer, protocol)
    drop_adverts(node, "input")
    assert node.daemon.stop() == 0
    node.daemon.wait_logged("another host has announced")
    assert not node.daemon.logged("no peer has taken over")


def test_a_former_master_prompts_a_successor_that_it_hears_late(lab, node, peer):
    protocol = config.PROTOCOLS[1]
    set_health(peer, True)
    node.start(config.pair(protocol, node.number, 200, ONE_BURST))
    node.wait_holds(protocol.virtual_address)
    lab.network.partition(node)
    peer.start(config.whole(script(), config.pair_instance(protocol, peer.number, 100, config.block("track_script", "chk"))))
    peer.wait_holds(protocol.virtual_address)
    set_health(peer, False)
    peer.wait_lacks(protocol.virtual_address)
    lab.watch.observe(10 * protocol.interval)
    left = lab.capture.adverts(node=peer.name)[-1].stamp
    lab.network.join(node)
    peer.daemon.wait_logged(PROMPT)
    lab.watch.until(lambda: lab.capture.announcements(protocol.virtual_address, left, node.name), 5, "an announcement")


def test_the_announcement_of_one_vip_does_not_suppress_the_prompt_for_another(lab, node, peer):
    protocol = config.PROTOCOLS[1]

    def text(one, priority, interval):
        second = config.instance(f"priority {priority}", f"advert_int {interval}", ONE_BURST, "higher_prio_send_advert true",
                                 config.block("virtual_ipaddress", "10.9.0.101/24"), name="VI_2", vrid=52)
        return config.pair(dataclasses.replace(protocol, interval=interval), one.number, priority, ONE_BURST) + second

    node.start(text(node, 200, protocol.interval))
    node.wait_holds("10.9.0.101")
    peer.start(text(peer, 100, 30)).wait_logged(r"\(VI_1\).* follows")
    peer.daemon.wait_logged(r"\(VI_2\).* follows")
    drop_adverts(peer, "input", "output")
    for address in (protocol.virtual_address, "10.9.0.101"):
        peer.wait_holds(address)
    lab.wait_adverts(10, node.name)
    healed = lab.capture.adverts()[-1].stamp
    pass_adverts(peer)
    lab.watch.until(lambda: lab.capture.announcements(protocol.virtual_address, healed, node.name), 5, "an announcement")


def test_a_master_announces_its_vips_when_a_master_whose_adverts_it_drops_has_gone(lab, node, peer):
    def text(one, priority, password):
        secret = config.block("authentication", "auth_type PASS", f"auth_pass {password}")
        return config.pair(config.PROTOCOLS[0], one.number, priority, ONE_BURST, secret)

    address = config.PROTOCOLS[0].virtual_address
    node.start(text(node, 200, "right"))
    peer.start(text(peer, 100, "wrong"))
    node.daemon.wait_logged("split brain", within=20)
    peer.daemon.kill()
    gone = lab.capture.adverts(node=peer.name)[-1].stamp
    lab.watch.until(lambda: lab.capture.announcements(address, gone, node.name), 10, "an announcement")
