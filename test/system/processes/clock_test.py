"""A step of the wall clock changes no decision and no age."""

import json
import time

import pytest

from lab import config, wall_clock
from system.support import doctor_setups
from system.support.keepalivedctl import CTL, ctl_beside
from system.support.reload_walks import KEYS

DAY = 86400
STEPS = {"forward": DAY, "back": -DAY}


@pytest.fixture
def node(lab, binaries, tmp_path):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"]), **wall_clock.build(tmp_path)}, layers=("/var/lib",))


def ctl(node, *words):
    return doctor_setups.ctl(node, *words, before=wall_clock.PREFIX)


def status(node):
    return json.loads(ctl(node, "show", "--json")[1])


def start(node, text):
    return node.start(text, prefix=wall_clock.PREFIX)


@pytest.mark.parametrize("step", STEPS.values(), ids=STEPS)
def test_all_ages_stay_true(node, peer, step):
    began = time.monotonic()
    peer.start(config.pair(config.V3, 2, 200)).wait_state("MASTER")
    check = config.block("vrrp_script chk", "script /usr/bin/false", "weight -1")
    start(node, check + config.pair(config.V3, 1, 100, config.block("track_script", "chk"))).wait_logged("follows")
    wall_clock.set_offset(node.namespace, step)

    def ages():
        page = status(node)
        (instance,) = page["instances"]
        times = (instance["since"], instance["heard"][0]["at"], instance["tracked"][0]["since"], page["daemon"]["started"],
                 page["reload"]["succeeded_at"])
        return [time.time() + step - one for one in times]
    node.lab.watch.poll(lambda: all(-1 < age < time.monotonic() - began + 1 for age in ages()), 10, "true ages")
    assert node.daemon.states() == ["BACKUP"]


def test_a_peer_that_is_corrected_after_the_clock_was_set_back_is_no_longer_refused(node, peer):
    peer.start(config.pair(config.PROTOCOLS[0], 2, 200).replace("1234", "4321"))
    start(node, config.pair(config.PROTOCOLS[0], 1, 100)).wait_logged("dropped an advert")
    wall_clock.set_offset(node.namespace, -DAY)
    peer.reload(config.pair(config.PROTOCOLS[0], 2, 200))
    node.lab.watch.poll(lambda: [one["rejected"] for one in status(node)["instances"][0]["heard"]] == [None], 15, "it is accepted")


@pytest.mark.parametrize("step", STEPS.values(), ids=STEPS)
def test_a_timed_maintenance_keeps_its_length(node, step):
    start(node, config.pair(config.V3, 1, 100)).wait_state("MASTER")
    began = time.monotonic()
    assert ctl(node, "maintenance", "on", "--force", "--for=7s")[0] == 0
    wall_clock.set_offset(node.namespace, step)
    node.daemon.wait_state("FAULT")
    node.daemon.wait_state("MASTER", 20)
    assert time.monotonic() - began > 6


def test_a_stored_maintenance_ends_when_the_clock_steps_past_its_end(node):
    text = config.pair(config.V3, 1, 100)
    start(node, text).wait_state("MASTER")
    assert ctl(node, "maintenance", "on", "--force", "--for=1h")[0] == 0
    node.daemon.stop()
    start(node, text).wait_state("FAULT")
    wall_clock.set_offset(node.namespace, DAY)
    node.daemon.wait_state("MASTER", 20)


@pytest.mark.parametrize("step", STEPS.values(), ids=STEPS)
def test_a_report_replays(node, step):
    start(node, config.pair(config.V3, 1, 100)).wait_state("MASTER")
    node.lab.watch.poll(lambda: "MASTER" in ctl(node, "events")[1], 10, "the event")
    wall_clock.set_offset(node.namespace, step)
    assert ctl(node, "report", "/run/lab/report")[0] == 0
    result, output = ctl(node, "simulate", "--replay=/run/lab/report")
    assert result == 0 and "MASTER" in output


def test_doctor_names_the_clock_if_auth_hmac_refuses_adverts_for_their_time(lab, binaries, node):
    secret = config.block("auth_hmac", f"key 1 {KEYS[0]}", "active_key 1")
    lab.node("b", binaries["ours"]).start(config.pair(config.V3, 2, 200, secret)).wait_state("MASTER")
    wall_clock.set_offset(node.namespace, DAY)
    start(node, config.pair(config.V3, 1, 100, secret)).wait_state("MASTER")
    result, output = ctl(node, "doctor")
    assert result == 1 and "the nodes' clocks differ" in output
