"""BFD against keepalived, FRR's bfdd and BIRD. tshark validates the packets."""

import subprocess

import pytest

from lab import config
from lab.bfd_neighbours import Bird, Frr, Keepalived, Session
from system.support.neighbours import needs

pytestmark = pytest.mark.extra_tools

ADDRESSES = {"IPv4": ("10.9.0.1", "10.9.0.2"), "IPv6": ("fd00:9::1", "fd00:9::2")}
MARKS = {Keepalived: (), Frr: needs(Frr.BINARY), Bird: needs(Bird.BINARY)}
FILE = "/run/bfd.pcap"


class Wire:
    """Keeps all BFD packets."""

    def __init__(self, lab):
        self._namespace = lab.network.namespace
        self._process = subprocess.Popen(
            self._namespace.command("tcpdump", "--immediate-mode", "-U", "-i", "any", "-w", FILE, "udp", "port", "3784"),
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        assert any("listening on" in line for line in self._process.stderr)

    def close(self):
        self._namespace.run("sh", "-c", "kill -INT $(pgrep -x tcpdump)")
        self._process.communicate(timeout=10)

    def dissect(self):
        """Returns the version and the warnings that tshark reports for each packet."""
        fields = ("-T", "fields", "-e", "bfd.version", "-e", "_ws.expert.message")
        shown = subprocess.run(["tshark", "-n", "-r", self._namespace.path(FILE), *fields], check=True,
                               stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        return shown.stdout.splitlines()


class Peering:
    """Our daemon and a neighbour; a new `mark_logs` begins where both logs are now."""

    def __init__(self, lab, binaries, kind, addresses):
        self.lab = lab
        self.own, self.other = addresses
        self.ours, self.neighbour = lab.node("a", binaries["ours"]), kind(lab, "b")
        self.session = Session(self.other, self.own)
        self._known = {}

    def text(self, *lines, interval=100):
        tracking = config.instance("advert_int 0.1", config.block("track_bfd", "b1"),
                                   config.block("virtual_ipaddress", "10.9.0.100/24"))
        return config.whole(config.bfd_session(self.other, f"source_ip {self.own}", *lines, interval=interval), tracking)

    def mark_logs(self):
        self._known = {id(log): len(log) for log in (self.ours.daemon.log, self.neighbour.log)}

    def logged(self, log, words):
        return [line for line in log[self._known.get(id(log), 0):] if words in line]

    def wait(self, words, theirs=None):
        """Waits until our daemon has logged `words` and the neighbour `theirs`, if given."""
        both = lambda: self.logged(self.ours.daemon.log, words) and (not theirs or self.logged(self.neighbour.log, theirs))
        self.lab.watch.until(both, 20, f"{words!r} and {theirs!r}; the neighbour: {self.neighbour.log[-5:]}")

    def wait_up(self, interval=100):
        self.wait("(b1) Entering Up state", self.neighbour.UP)
        self.wait(f"Detection time is {3 * interval * 1000} us")


@pytest.fixture(params=[pytest.param((kind, family), marks=marks) for kind, marks in MARKS.items() for family in ADDRESSES],
                ids=lambda one: f"{one[0].__name__}-{one[1]}")
def peering(request, lab, binaries):
    kind, family = request.param
    made, wire = Peering(lab, binaries, kind, ADDRESSES[family]), Wire(lab)
    yield made
    wire.close()
    assert set(wire.dissect()) == {"1\t"}


def test_both_ends_agree_on_session_up_and_down(peering):
    ours, neighbour = peering.ours, peering.neighbour
    ours.start(peering.text())
    neighbour.start(peering.session)
    peering.wait_up()

    peering.mark_logs()
    neighbour.change(Session(peering.other, peering.own, interval=200))
    peering.wait("Detection time is 600000 us")
    ours.reload(peering.text(interval=400))
    peering.wait("Detection time is 1200000 us")
    assert not peering.logged(ours.daemon.log, "Entering Down") and not peering.logged(neighbour.log, neighbour.DOWN)

    peering.mark_logs()
    ours.cut()
    peering.wait("(b1) Expired after", neighbour.DOWN)
    peering.mark_logs()
    ours.reconnect()
    peering.wait("(b1) Entering Up state", neighbour.UP)

    peering.mark_logs()
    neighbour.kill()
    peering.wait("(b1) Expired after")


@pytest.mark.parametrize("passive", ("ours", "theirs"))
def test_either_end_may_be_passive_or_shut_down(peering, passive):
    ours, neighbour = peering.ours, peering.neighbour
    session = Session(peering.other, peering.own, passive=passive == "theirs")
    ours.start(peering.text(*["passive"] * (passive == "ours")))
    neighbour.start(session)
    peering.wait_up()
    ours.wait_holds("10.9.0.100")

    peering.mark_logs()
    neighbour.switch_off(session)
    peering.wait(f"(b1) Entering Down state (Local diagnostic - {neighbour.FAREWELL}")
    if isinstance(neighbour, Frr):
        # AdminDown is no failure, even if the neighbour is then silent for longer than the detection time.
        peering.wait("instance b1 is in state AdminDown")
        peering.lab.watch.observe(4)
        assert ours.holds("10.9.0.100") and not peering.logged(ours.daemon.log, "Tracked BFD instance b1 is DOWN")
    else:
        peering.wait("Tracked BFD instance b1 is DOWN")
    neighbour.switch_on(session)
    peering.wait("(b1) Entering Up state", neighbour.UP)

    peering.mark_logs()
    ours.daemon.kill()
    peering.lab.watch.until(lambda: peering.logged(neighbour.log, neighbour.DOWN), 20, "the neighbour's word on our end")
