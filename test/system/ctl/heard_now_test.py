"""`health` and `doctor` say what a node hears now, and `doctor` sends few packets to find that out."""

import json

import pytest

from lab import config
from system.support.doctor_setups import MODES, ctl, doctor, with_ctl
from system.support.handovers import HANDOVER, restart
from system.support.keepalivedctl import wait_health

ADDRESS = config.V3.virtual_address


@pytest.fixture
def pair(lab, binaries):
    return [with_ctl(lab, binaries, name) for name in "ab"]


def with_vip(number, priority):
    return config.instance(f"priority {priority}", "advert_int 0.1", config.block("virtual_ipaddress", f"10.9.0.{100 + number}/24"),
                           name=f"VI_{number + 1}", vrid=51 + number)


def test_a_group_member_whose_master_has_fallen_silent_shows_none(lab, pair):
    a, b = pair
    group = config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"))
    a.start(config.whole(group, with_vip(0, 150), with_vip(1, 150))).wait_state("MASTER")
    b.start(config.whole(group, with_vip(0, 100), with_vip(1, 100)))
    wait_health(b, "ready to take over")
    # The VRID is the second byte of the advert. The master's ARP replies are lost too.
    a.run("nft", "table ip loss { chain out { type filter hook output priority 0; meta l4proto 112 @nh,168,8 52 drop; }; }; "
                 "table arp loss { chain out { type filter hook output priority 0; arp saddr ip 10.9.0.101 drop; }; }")
    b.daemon.wait_logged("waiting for the rest of its sync group")
    masters = lambda: [one["master"] and one["master"]["address"] for one in json.loads(ctl(b, "show", "--json")[1])["instances"]]
    lab.watch.poll(lambda: masters() == ["10.9.0.1", None], 10, "VI_2 has no master")
    status, names, report = doctor(b)
    assert (status, names) == (1, ["no-master"]) and "its sync group hears a master" in report["findings"][0]["text"]
    assert "--force" not in json.dumps(report)
    assert [one["heard"] for one in report["instances"]] == [["10.9.0.1"], []]
    a.run("nft", "flush ruleset")
    wait_health(b, "ready to take over")


def test_a_unicast_master_reports_a_multicast_one(pair):
    a, b = pair
    a.start(config.pair(config.V3, 1, 150)).wait_state("MASTER")
    b.start(config.pair(MODES["unicast"][0], 2, 100))
    wait_health(b, "CRITICAL, VI_1 has a second master")


def test_after_a_handover_doctor_does_not_say_that_no_peer_was_heard(pair):
    a, _ = pair
    text = config.pair(config.V3, 1, 150)
    a.start(text, options=HANDOVER).wait_state("MASTER")
    assert "never heard a peer" in ctl(a, "doctor")[1]
    restart(a, text)[1].wait_logged("resumed as MASTER")
    wait_health(a, "is master")
    status, output = ctl(a, "doctor")
    assert status == 0 and "never heard a peer" not in output, output


@pytest.mark.parametrize(("globals_", "probed"), (((), 32), (("vrrp_garp_interval 1",), 8)), ids=("default", "interval"))
def test_doctor_keeps_its_rate_and_names_the_vips_that_it_had_no_time_for(pair, globals_, probed):
    a, _ = pair
    count = 36
    a.namespace.write("/run/lab/many.conf", config.whole(*(with_vip(number, 100) for number in range(count)), globals_=globals_))
    report = json.loads(ctl(a, "doctor", "--json", "/run/lab/many.conf")[1])
    left = " ".join(f"10.9.0.{100 + number}" for number in range(probed, count))
    assert any(line.endswith(f"had no time or could not be sent: {left}") for line in report["not_examined"]), report
    assert report["seconds"] > 7
