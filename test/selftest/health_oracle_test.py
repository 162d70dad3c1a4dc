"""Which verdicts of `keepalivedctl health` the oracle accepts, and how it reads the real state. No daemon runs here."""

import dataclasses
import json
import time
import types

import pytest

from faults import mistakes
from lab import config, health_oracle, packets, routers, truth
from lab.health_oracle import CRITICAL, NOTICE, NOTICE_OF_NO_MASTER, OK, UNKNOWN, WARNING, Truth, Verdict

VIP = "10.9.0.100"
VIPS = frozenset({VIP})
ROUTE, RULE = "10.50.0.0/24 dev eth0 table own", "from 10.50.0.0/24 table own"
FILE = config.pair(config.V3, 1, 100, config.block("virtual_routes", ROUTE, "10.51.0.0/24 dev eth0 no_track"),
                   config.block("virtual_rules", RULE))


def master(name, **more):
    return Truth(name, VIPS, VIPS, VIPS, **more)


def backup(name, **more):
    return Truth(name, VIPS, **more)


SOUND, SPLIT = [master("a"), backup("b")], [master("a"), master("b")]


@pytest.mark.parametrize("nodes, levels, expected", [
    (SOUND, (OK, WARNING), ""),
    (SOUND, (OK, CRITICAL), "b says CRITICAL, although all is sound"),
    (SOUND, (UNKNOWN, OK), "a says UNKNOWN, although all is sound"),
    ([master("a"), backup("b", is_intact=False)], (OK, CRITICAL), ""),
    ([master("a"), backup("b", is_intact=False)], (CRITICAL, CRITICAL), "a says CRITICAL, although all is sound"),
    (SPLIT, (OK, OK), f"health is OK on a and b, although {VIP} has the masters a and b"),
    (SPLIT, (OK, WARNING), ""),
    (SPLIT, (CRITICAL, CRITICAL), ""),
    ([master("a"), master("b", is_asked=False)], (OK, UNKNOWN), f"health is OK on a, although {VIP} has the masters a and b"),
    ([backup("a"), backup("b")], (OK, OK), f"health is OK on a and b, although {VIP} has no master"),
    ([backup("a", is_asked=False), backup("b", is_asked=False)], (UNKNOWN, UNKNOWN), ""),
    ([master("a", lacks=("a rule",)), backup("b")], (OK, WARNING), "health is OK on a, although a is master without a rule"),
    ([master("a", lacks=("a rule",)), backup("b")], (WARNING, OK), ""),
    ([master("a"), backup("b", answered=VIPS)], (WARNING, OK),
     f"health is OK on b, although b answers for {VIP}, which another node advertises")])
def test_the_rules(nodes, levels, expected):
    found = health_oracle.violations(nodes, dict(zip("ab", map(Verdict, levels))))
    assert "; ".join(one.text for one in found) == expected


MAC = "00:00:5e:00:01:33"
MACS = frozenset({MAC})
WITH_VMAC = [master("a", macs=MACS), backup("b")]


def router(*addresses, macs=MACS):
    return Truth("router", advertised=frozenset(addresses), answered=frozenset(addresses), is_asked=False, is_router=True, macs=macs)


@pytest.mark.parametrize("nodes, levels, expected", [
    ([*SOUND, router(VIP)], (CRITICAL, OK), ""),
    ([*SOUND, router(VIP)], (WARNING, OK), f"a says WARNING, although router is master of {VIP} too"),
    ([*SOUND, router(VIP)], (OK, CRITICAL), f"a says OK, although router is master of {VIP} too"),
    ([backup("a"), backup("b"), router(VIP)], (OK, OK), ""),
    ([*SOUND, router(mistakes.FOREIGN_VIP)], (OK, WARNING), ""),
    ([*SOUND, router(mistakes.FOREIGN_VIP)], (CRITICAL, OK), "a says CRITICAL, although all is sound"),
    ([*WITH_VMAC, router()], (WARNING, OK), ""),
    ([*WITH_VMAC, router()], (OK, WARNING), f"a says OK, although router uses its MAC {MAC} too"),
    ([*WITH_VMAC, router()], (CRITICAL, OK), "a says CRITICAL, although all is sound"),
    ([*WITH_VMAC, router(VIP)], (CRITICAL, OK), ""),
    ([*WITH_VMAC, router(macs=frozenset())], (OK, OK), "")])
def test_the_rules_beside_a_router(nodes, levels, expected):
    test_the_rules(nodes, levels, expected)


@pytest.mark.parametrize("status, kinds, expected", [
    (0, [], OK), (1, ["past_split_brain"], OK), (1, ["past_split_brain", "stray_vip"], WARNING), (2, ["split_brain"], CRITICAL)])
def test_a_warning_about_the_past_counts_as_ok(status, kinds, expected):
    output = json.dumps({"problems": [{"kind": kind, "text": kind} for kind in kinds]})
    assert health_oracle.verdict_of(status, output).level == expected


def judged(nodes_at, level_at=lambda now: OK, rest=0):
    """Returns whether the oracle finds a violation, and at which time it decides."""
    waits = []
    now = lambda: sum(waits)
    return bool(health_oracle.judge(lambda: nodes_at(now()), lambda _: Verdict(level_at(now())), waits.append, rest, now)), round(now())


def test_a_violation_counts_only_after_its_time_in_an_unchanged_state():
    assert judged(lambda now: SOUND) == (False, 0)
    assert judged(lambda now: SPLIT) == (True, NOTICE)
    assert judged(lambda now: [backup("a")]) == (True, NOTICE_OF_NO_MASTER)
    assert judged(lambda now: SPLIT, lambda now: CRITICAL if now >= 10 else OK) == (False, 10)
    assert judged(lambda now: SPLIT if now >= 10 else [backup("a")]) == (True, 10 + NOTICE)


def test_a_problem_that_is_forgotten_before_the_rest_ends_is_not_reported():
    assert judged(lambda now: SPLIT, lambda now: CRITICAL if now < 10 else OK, rest=12) == (True, NOTICE)


def test_nodes_that_never_rest_fail():
    assert judged(lambda now: SPLIT if now % 2 < 1 else SOUND, rest=4) == (True, health_oracle.LONGEST_UNREST)


def observed(addresses, senders=(), routes=(), rules=(), settings=()):
    snapshot = {"links": [], "addresses": addresses, "routes": routes, "rules": rules, "settings": settings}
    return truth.truth_of("a", FILE, snapshot, senders)


def test_a_master_lacks_what_its_kernel_lacks():
    routes, rules = ["unicast 10.50.0.0/24 dev eth0 table 77 proto 18"], ["50: ipv4 from 10.50.0.0/24 lookup 77 action 1"]
    assert observed([f"eth0 {VIP}/24"], {(51, 4)}, routes, rules) == master("a")
    assert observed([], {(51, 4)}, ["unicast 10.50.0.0/24 dev eth0 proto 18"]).lacks == (VIP, f"the route {ROUTE}", f"the rule {RULE}")
    assert observed([], {(52, 4), (51, 6)}) == backup("a")


@pytest.mark.parametrize("setting, answered", [("eth0 ipv4 arp_ignore = 0", VIPS), ("lo ipv4 arp_ignore = 1", VIPS),
                                               ("eth0 ipv4 arp_ignore = 1", frozenset()), ("all ipv4 arp_ignore = 2", frozenset())])
def test_a_host_answers_for_a_vip_on_another_interface_without_arp_ignore(setting, answered):
    assert observed([f"lo {VIP}/32"], settings=[setting]) == dataclasses.replace(backup("a"), answered=answered)


def observed_router(kind, age=0, keeps_address=True):
    """Returns the Truth of a router whose last frame is `age` seconds old."""
    one = mistakes.ROUTERS[kind].router
    adverts = [packets.decode(one.frame(), time.time() - age, routers.NAME)]
    lab = types.SimpleNamespace(watch=types.SimpleNamespace(drain=list), capture=types.SimpleNamespace(adverts=lambda node: adverts))
    addresses = types.SimpleNamespace(held={one.address} if keeps_address else set())
    return truth.truth_of_router(types.SimpleNamespace(name=routers.NAME, lab=lab, addresses=addresses))


@pytest.mark.parametrize("kind, expected", [
    ("md5-master", router(VIP)), ("other-checksum-master", router(VIP)), ("silent-master", router(VIP)),
    ("foreign-md5", router(mistakes.FOREIGN_VIP)), ("carp", router()), ("carp-with-skew", router()),
    ("foreign-checksum", router(mistakes.FOREIGN_VIP6, macs=frozenset({"00:00:5e:00:02:33"})))])
def test_a_router_is_master_of_what_its_frames_list(kind, expected):
    assert observed_router(kind) == expected


def test_a_silent_router_is_master_for_as_long_as_it_keeps_the_vip():
    assert observed_router("silent-master", age=60) == router(VIP, macs=frozenset())
    assert observed_router("silent-master", age=60, keeps_address=False) == router(macs=frozenset())


def test_each_mistake_changes_a_file_or_a_host_or_adds_a_router():
    assert [one.name for one in mistakes.everything() for node in one.place if not one.mistake.router
            if one.file(node, True) == one.file(node, False) and not one.filled(one.mistake.make, node)] == []


def test_a_sample_has_different_mistakes_that_do_harm():
    some = mistakes.sample(mistakes.everything(), 20, 0)
    assert len({one.kind for one in some if one.is_harmful}) == 20
