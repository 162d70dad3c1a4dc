"""The counters of an instance and the messages that go with them."""

import os
import re
import signal

import pytest

from lab import config
from lab.line_reader import LineReader
from system.support.frames import advert2, advert3, frame

DATA, FIFO = "/tmp/keepalived.data", "/run/lab/fifo"
ADDRESS = config.V3.virtual_address
SECOND = 'INSTANCE "VI_1" SECOND_MASTER 100'


def counters(node):
    """Returns the single instance's part of the data dump."""
    file = node.namespace.path(DATA)
    file.unlink(missing_ok=True)
    node.daemon.signal(signal.SIGUSR1)
    node.lab.watch.until(file.exists, 5, "the dump")
    section = file.read_text().split("------< VRRP Counters >------")[1]
    return {name: int(number) for name, number in re.findall(r"(?m)^ +(.+?) = (\d+)", section)}


def start(node, interval=0.1):
    text = config.pair(config.V3, 1, 100).replace("advert_int 0.1", f"advert_int {interval}")
    node.start(text.replace("router_id lab", f"router_id lab\n    notify_fifo {FIFO}"))
    node.lab.watch.until(lambda: node.namespace.path(FIFO).exists(), 5, "the FIFO")
    return LineReader(node.namespace, FIFO, node.lab.watch)


# A sender of dropped adverts is a master from the second one on.
@pytest.mark.parametrize("theirs, how, adverts",
                         ((advert3(priority=50), "priority 50", 6), (advert2(authtype=0), "wrong VRRP version", 5)),
                         ids=("lower priority", "other version"))
@pytest.mark.known_problem("rival")
def test_a_second_master_is_reported_once_in_the_log_and_the_fifo_and_counted(node, raw_sender, theirs, how, adverts):
    reader = start(node)
    node.wait_holds(ADDRESS)
    for _ in range(5):
        raw_sender.send(frame(theirs))
        node.lab.wait_adverts(1, "a")
    reader.wait_line(SECOND)
    node.daemon.wait_logged(r"split brain: 10.9.0.3 is master as well")
    count_logged = lambda: sum("split brain" in line for line in node.daemon.log)
    assert count_logged() == reader.lines.count(SECOND) == 1 and how in node.daemon.logged("split brain")
    node.lab.wait_adverts(5, "a")  # a pause of more than a master down interval
    raw_sender.send(frame(theirs))
    node.lab.watch.until(lambda: count_logged() == 2, 5, "logged again")
    counted = counters(node)
    assert (counted["Second masters"], counted["Adverts of second masters"]) == (2, adverts)
    assert node.daemon.states() == ["BACKUP", "MASTER"]


def test_every_dropped_advert_has_its_reason_counted(node, raw_sender):
    start(node)
    node.wait_holds(ADDRESS)
    node.lab.wait_adverts(2, "a")
    before = counters(node)
    for packet in (frame(advert3(adv=100), ttl=7), frame(advert3(adv=100), ttl=8), frame(advert2())):
        raw_sender.send(packet)
    node.lab.wait_adverts(2, "a")
    after = counters(node)
    changed = {name: after[name] - before[name] for name in after if after[name] != before[name]}
    assert changed.pop("Adverts sent") >= 2 and changed.pop("Worst lag", 0) >= 0
    assert changed == {"invalid TTL or hop limit": 2, "wrong VRRP version": 1, "Adverts of second masters": 2, "Second masters": 1}
    assert before["Transitions"] == 2 and before["Send errors"] == 0


def test_a_backup_reports_a_near_failover(node, raw_sender):
    """The backup misses two of the three adverts that it waits for."""
    start(node, interval=1)
    node.daemon.wait_state("BACKUP")
    raw_sender.send(frame(advert3(adv=100)))
    node.daemon.wait_logged("follows 10.9.0.3")
    for _ in range(2):
        raw_sender.send(frame(advert3(adv=100)))
        node.lab.watch.observe(3.0)
    raw_sender.send(frame(advert3(adv=100)))
    node.daemon.wait_logged("near failover: one more missed advert from 10.9.0.3")
    node.lab.watch.until(lambda: counters(node)["Near failovers"] == 2, 5, "the second one is counted")
    assert sum("one more missed advert" in line for line in node.daemon.log) == 1, "one line a minute"


@pytest.mark.known_problem("stall")
def test_the_worst_lag_counter_records_a_stall_of_the_vrrp_process(node):
    start(node, interval=0.5)
    node.wait_holds(ADDRESS)
    child = node.daemon.child()
    before = counters(node)["Worst lag"]
    os.kill(child, signal.SIGSTOP)
    node.lab.watch.observe(0.9)
    os.kill(child, signal.SIGCONT)
    node.lab.wait_adverts(2)
    assert before < 300_000 < counters(node)["Worst lag"] < 1_000_000
