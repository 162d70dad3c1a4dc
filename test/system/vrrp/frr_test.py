"""Our daemon and FRR's vrrpd as a pair, in both roles. vrrpd shares no code with keepalived."""

import pytest

from lab import config, oracle
from lab.frr import Vrrpd
from system.support.doctor_setups import ctl, with_ctl
from system.support.neighbours import TIMEOUT, V4, V6, assert_answers, assert_only_master, needs
from system.support.pairs import HIGH, LOW

MODES = {
    "v2": (config.Protocol("v2", 2, 4, 1), ()),
    "v3-ipv4": (V4, ()),
    "v3-ipv6": (V6, ()),
    "v3-ipv4-vmac": (V4, ("use_vmac",)),
    "v3-ipv6-vmac": (V6, ("use_vmac",)),
}
MOVES = {"failover": ("failover", "failover --back"), "maintenance": ("maintenance on", "maintenance off")}

pytestmark = needs(Vrrpd.BINARY)


class MixedPair:
    """Our daemon, vrrpd, and a client of their VIP."""

    def __init__(self, lab, binaries, protocol, lines):
        self.lab, self.protocol, self._lines = lab, protocol, lines
        self.ours, self.frr, self._client = with_ctl(lab, binaries, "ours"), Vrrpd(lab, "frr", protocol), lab.node("client")

    def start_ours(self, priority):
        # With IPv6, a preempting vrrpd may announce the VIP one interval before its first advert, and does not repeat that.
        # A delayed burst of the old master in between would mislead the client, as keepalived's does.
        self.ours.start(config.pair(self.protocol, 1, priority, "garp_master_delay 0", *self._lines))

    def start_ours_as_master(self):
        self.start_ours(HIGH)
        self.ours.daemon.wait_state("MASTER", TIMEOUT)
        self.frr.start(LOW)
        self.assert_ours_serves()

    def assert_ours_serves(self, frr_is="Backup"):
        self.ours.wait_holds(self.protocol.virtual_address, TIMEOUT)
        self.frr.wait_state(frr_is, TIMEOUT)
        self._assert_serves(self.ours)

    def assert_frr_serves(self):
        self.frr.wait_state("Master", TIMEOUT)
        self.ours.wait_lacks(self.protocol.virtual_address, TIMEOUT)
        self._assert_serves(self.frr.node)

    def assert_resignation_was_understood(self):
        """A backup that ignored the advert with priority 0 would have waited for more than three intervals."""
        old, new = oracle.master_terms(self.lab.capture.adverts())[-2:]
        assert old.resigned and new.first - old.last < 3 * self.protocol.interval, self.lab.report()

    def _assert_serves(self, node):
        assert_only_master(node, self.protocol)
        assert_answers(node, self._client, self.protocol)


@pytest.fixture(params=MODES)
def pair(request, lab, binaries):
    return MixedPair(lab, binaries, *MODES[request.param])


def test_vrrpd_as_backup_takes_over_after_a_stop_and_a_lost_link_and_gives_way_again(pair):
    pair.start_ours_as_master()
    assert not pair.lab.capture.adverts(node="frr")

    assert pair.ours.daemon.stop() == 0
    pair.assert_frr_serves()
    pair.assert_resignation_was_understood()
    pair.start_ours(HIGH)
    pair.assert_ours_serves()

    pair.ours.cut()
    pair.assert_frr_serves()
    pair.ours.reconnect()
    pair.assert_ours_serves()


def test_vrrpd_as_master_is_replaced_after_a_shutdown_and_preempts_again(pair):
    pair.frr.start(HIGH)
    pair.frr.wait_state("Master", TIMEOUT)
    pair.start_ours(LOW)
    pair.ours.daemon.wait_state("BACKUP", TIMEOUT)
    pair.assert_frr_serves()
    for command in ("health", "doctor"):
        status, text = ctl(pair.ours, command)
        assert status == 0, text

    pair.frr.switch_off()
    pair.assert_ours_serves(frr_is="Initialize")
    pair.assert_resignation_was_understood()
    pair.frr.switch_on()
    pair.assert_frr_serves()
    assert pair.ours.daemon.states() == ["BACKUP", "MASTER", "BACKUP"]


@pytest.mark.parametrize("away, back", MOVES.values(), ids=MOVES)
def test_a_planned_move_gives_the_vip_to_vrrpd_and_takes_it_back(pair, away, back):
    pair.start_ours_as_master()
    status, text = ctl(pair.ours, *away.split())
    assert status == 0, text
    pair.assert_frr_serves()
    pair.assert_resignation_was_understood()

    status, text = ctl(pair.ours, *back.split())
    assert status == 0, text
    pair.assert_ours_serves()
