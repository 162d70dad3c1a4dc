"""BFD against keepalived and, if installed, FRR's bfdd and BIRD. tshark validates the packets."""

import subprocess

import pytest

from lab import config
from lab.bfd_neighbours import Session, available

ADDRESSES = {"IPv4": ("10.9.0.1", "10.9.0.2"), "IPv6": ("fd00:9::1", "fd00:9::2")}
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

    def judge(self):
        """Returns the version and the warnings that tshark reports for each packet."""
        fields = ("-T", "fields", "-e", "bfd.version", "-e", "_ws.expert.message")
        shown = subprocess.run(["tshark", "-n", "-r", self._namespace.path(FILE), *fields], check=True,
                               stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        return shown.stdout.splitlines()


class Meeting:
    """Our daemon and a neighbour; a new `scene` begins where both logs are now."""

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

    def scene(self):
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


@pytest.fixture(params=[(kind, family) for kind in available() for family in ADDRESSES],
                ids=lambda one: f"{one[0].__name__}-{one[1]}")
def meeting(request, lab, binaries):
    kind, family = request.param
    made, wire = Meeting(lab, binaries, kind, ADDRESSES[family]), Wire(lab)
    yield made
    wire.close()
    assert set(wire.judge()) == {"1\t"}


def test_both_ends_agree_on_session_up_and_down(meeting):
    ours, neighbour = meeting.ours, meeting.neighbour
    ours.start(meeting.text())
    neighbour.start(meeting.session)
    meeting.wait_up()

    meeting.scene()
    neighbour.change(Session(meeting.other, meeting.own, interval=200))
    meeting.wait("Detection time is 600000 us")
    ours.reload(meeting.text(interval=400))
    meeting.wait("Detection time is 1200000 us")
    assert not meeting.logged(ours.daemon.log, "Entering Down") and not meeting.logged(neighbour.log, neighbour.DOWN)

    meeting.scene()
    ours.cut()
    meeting.wait("(b1) Expired after", neighbour.DOWN)
    meeting.scene()
    ours.reconnect()
    meeting.wait("(b1) Entering Up state", neighbour.UP)

    meeting.scene()
    neighbour.kill()
    meeting.wait("(b1) Expired after")


@pytest.mark.parametrize("passive", ("ours", "theirs"))
def test_either_end_may_be_passive_or_shut_down(meeting, passive):
    ours, neighbour = meeting.ours, meeting.neighbour
    session = Session(meeting.other, meeting.own, passive=passive == "theirs")
    ours.start(meeting.text(*["passive"] * (passive == "ours")))
    neighbour.start(session)
    meeting.wait_up()
    ours.wait_holds("10.9.0.100")

    meeting.scene()
    neighbour.switch_off(session)
    meeting.wait(f"(b1) Entering Down state (Local diagnostic - {neighbour.FAREWELL}")
    # A silent neighbour may be gone, whatever state it sent last.
    meeting.wait("Tracked BFD instance b1 is DOWN")
    neighbour.switch_on(session)
    meeting.wait("(b1) Entering Up state", neighbour.UP)

    meeting.scene()
    ours.daemon.kill()
    meeting.lab.watch.until(lambda: meeting.logged(neighbour.log, neighbour.DOWN), 20, "the neighbour's word on our end")
