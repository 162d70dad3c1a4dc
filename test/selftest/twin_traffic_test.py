"""How the twin counts packets. No daemon runs here."""

import re

from lab.laboratory import project_root
from twin import traffic

FILE = """vrrp_instance A {
    interface eth0
    virtual_router_id 51
    unicast_peer {
        10.9.0.2
        10.9.0.3
    }
}
"""


def test_the_busiest_second_may_begin_at_any_packet():
    assert traffic.busiest_second([]) == 0
    assert traffic.busiest_second([1.7, 0.0, 0.9, 1.1, 1.9, 5.0]) == 3


def test_packets_with_a_period_of_a_second_count_once():
    assert traffic.busiest_second([0.001, 1.0, 2.0]) == 1


def test_an_announcement_is_a_repetition_once_and_only_after_the_delay():
    repetitions = traffic.Repetitions()
    repetitions.configure("garp_master_delay 1")
    sent = ((b"a", 0.3), (b"a", 0.5), (b"b", 1.0), (b"a", 1.0), (b"a", 1.2), (b"a", 1.3), (b"b", 6.1))
    assert [repetitions.is_repetition(*one) for one in sent] == [False, False, False, True, True, False, True]


def test_a_burst_that_is_sent_twice_is_reported_and_one_that_keepalived_sends_late_is_not():
    ours = {traffic.ARP: [0.0] * 10 + [0.9] * 10}
    assert traffic.excess(ours, [{traffic.ARP: [0.0] * 10}], FILE)
    assert not traffic.excess(ours, [{traffic.ARP: [0.0] * 10 + [1.3] * 10}], FILE)


def test_only_a_count_beyond_keepaliveds_peak_and_the_allowance_is_reported():
    theirs = [{traffic.ARP: [0.0] * 5}, {traffic.ARP: [0.5] * 5 + [9.0] * 3}]
    limits = {traffic.ARP: 10 + traffic.EXTRA_FOR_NODE, traffic.DISCOVERY: traffic.EXTRA_FOR_NODE,
              traffic.ADVERTS: 2 + 2 * traffic.EXTRA_ADVERTS_FOR_DESTINATION}
    reported = lambda more: traffic.excess({kind: [0.0] * (count + more) for kind, count in limits.items()}, theirs, FILE)
    assert (len(reported(0)), len(reported(1))) == (0, 3)


def test_the_allowance_is_the_one_that_the_manual_states():
    manual = " ".join((project_root() / "contrib/docs/differences.md").read_text().split())
    stated = re.search(r"by up to (\d+) ARP packets, as many of neighbour discovery, and (\d+) adverts", manual)
    assert stated and tuple(map(int, stated.groups())) == (traffic.EXTRA_FOR_NODE, traffic.EXTRA_ADVERTS_FOR_DESTINATION)
