"""A backup whose master goes on as ever does not wake up for each of its adverts
(vrrp/adverts/deferred_adverts), and misses nothing by that."""

import pathlib

import pytest
from counter_test import counters

from lab import config, oracle
from lab.namespace import children
from pairs import HIGH, LOW, ROOM, Pair

V2, V3, V3_IPV6 = config.PROTOCOLS[:3]
PAIRS = ((V3, ("ours", "ours")), (V3, ("keepalived", "ours")), (V3_IPV6, ("keepalived", "ours")), (V2, ("ours", "ours")))


def sockets(node, family):
    """How many raw sockets of VRRP the node's daemon has: one more while adverts wait."""
    name = "raw" if family == 4 else "raw6"
    rows = pathlib.Path(f"/proc/{node.namespace.pid}/net/{name}").read_text().splitlines()
    return sum(":0070 " in row.split(maxsplit=2)[1] + " " for row in rows)


@pytest.fixture(params=PAIRS, ids=[f"{protocol.name}-{high}" for protocol, (high, _) in PAIRS])
def resting(request, lab, binaries, slack):
    """A pair whose backup rests."""
    pair = Pair(lab, binaries, *request.param, slack)
    pair.converge()
    wait_resting(pair)
    return pair


def wait_resting(pair):
    pair.lab.watch.until(lambda: sockets(pair.low, pair.protocol.family) == 2, 10, "the backup rests")
    pair.lab.wait_adverts(3)


def test_a_resting_backup_takes_over_in_time_and_rests_again(resting):
    resting.high.daemon.kill()
    resting.lab.wait_master("low", resting.patience())
    assert oracle.longest_silence(resting.adverts()) < resting.longest_silence_allowed()
    resting.start(resting.high)
    resting.settle(resting.high, resting.low)
    wait_resting(resting)
    assert resting.masters() == ["high", "low", "high"]


def test_a_resting_backup_hears_a_resignation_at_once(resting):
    resting.high.daemon.stop()
    resting.settle(resting.low, resting.high)
    resigned = next(advert for advert in resting.adverts(resting.high) if advert.priority == 0)
    taken = resting.adverts(resting.low)[0]
    assert 0 <= taken.stamp - resigned.stamp - resting.protocol.skew(LOW) < ROOM * resting.slack


def test_a_resting_backup_preempts_a_master_that_sinks_below_it(resting):
    resting.high.reload(config.pair(resting.protocol, resting.high.number, LOW - 1))
    sunk = resting.lab.capture.adverts()[-1].stamp
    resting.settle(resting.low, resting.high)
    taken = resting.adverts(resting.low)[0]
    assert taken.stamp - sunk < 2 * resting.protocol.master_down(LOW) + ROOM * resting.slack


def test_a_resting_backup_counts_every_advert(resting):
    before, heard = counters(resting.low)["Adverts received"], len(resting.adverts(resting.high))
    resting.lab.wait_adverts(7)
    after, heard_then = counters(resting.low)["Adverts received"], len(resting.adverts(resting.high))
    assert abs((after - before) - (heard_then - heard)) <= 1


def many(priority, routers):
    addresses = (config.block("virtual_ipaddress", f"10.9.1.{number}/24") for number in range(1, routers + 1))
    return config.whole(*(config.instance(f"priority {priority}", "advert_int 0.1", address, name=f"VI_{number}", vrid=number)
                          for number, address in enumerate(addresses, 1)))


def wakings(pid):
    """How often the process has gone to sleep."""
    rows = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    return next(int(row.split()[1]) for row in rows if row.startswith("voluntary_ctxt_switches"))


def test_a_resting_backup_is_not_woken_by_each_advert(lab, binaries):
    routers, rounds = 20, 20
    high, low = (lab.node(name, binaries["ours"]) for name in ("high", "low"))
    high.start(many(HIGH, routers))
    lab.wait_master("high")
    low.start(many(LOW, routers))
    lab.watch.until(lambda: sockets(low, 4) == 2, 10, "the backup rests")
    lab.wait_adverts(10 * routers)
    (child,) = children(low.daemon.pid)
    before = wakings(child)
    lab.wait_adverts(rounds * routers)
    woken = wakings(child) - before
    assert woken < rounds * routers / 8, f"woken {woken} times for {rounds * routers} adverts"
    assert oracle.masters(lab.capture.adverts()) == ["high"]
