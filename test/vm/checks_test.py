"""Every kind of check against real servers, with our daemon and keepalived side by side.

Each daemon has servers of its own (real_servers.py), which fail and recover twice. For each kind, both daemons must have the
same verdicts, transitions in the log, lines in the FIFO and arguments of the scripts.
"""

import contextlib
import re
import time

import pytest

from lab.daemon import TIMESTAMP
from vm.guest_daemon import GuestDaemon
from vm.readings import TIMEOUT, quick_table
from vm.real_servers import KINDS, RealServers, configuration

ALL_UP = {kind.name for kind in KINDS}
# Each event, with the kinds whose server is up after it.
EVENTS = (("start", ALL_UP), *(("fail", set()), ("recover", ALL_UP)) * 2)
# A second more than the longest way to a verdict: one retry, a second apart.
QUIET_SECONDS = 4
# No verdict changes after this time.
SILENCE = 30
# Log lines other than transitions. Both daemons log the cause of a failure, in different words.
NO_TRANSITION = re.compile(
    r"^\w+(?: CHECK)? of service .* of VS |Activating healthchecker|smtp alert|"
    r"^(?:HTTP status code|Regex match|MD5|Timeout|Error|TCP connection to .* failed|HTTP_CHECK regex)")


class Side:
    """One daemon and its servers. `verdicts` has the kinds that were up after each event."""

    def __init__(self, directory, binary):
        self.directory, self.verdicts = directory, []
        self.servers = RealServers(directory)
        self.daemon = GuestDaemon(self.servers.space, binary, directory)
        self.fail, self.recover = self.servers.fail, self.servers.recover

    def start(self):
        self.servers.start()
        self.daemon.start(configuration(self.directory), "-C")

    def close(self):
        self.daemon.stop()
        self.servers.stop()

    def up(self):
        """Returns the kinds whose server is in the table."""
        services, found = {kind.number: kind.name for kind in KINDS}, set()
        for line in quick_table(self.servers.space):
            if line.startswith("TCP"):
                number = int(line.split()[1][6:8], 16)
            elif line.split()[:1] == ["->"]:
                found.add(services[number])
        return found

    def lines(self, name):
        path = self.directory / name
        return path.read_text(errors="replace").replace(str(self.directory), "/FOLDER").splitlines() if path.exists() else []

    def transitions(self, kind):
        """Returns the log lines about the kind's server and service."""
        mine = re.compile(rf"\[{re.escape(kind.server)}\]|\[192\.0\.2\.{kind.number}\]")
        lines = (TIMESTAMP.sub("", line) for line in self.lines("log"))
        return in_comparable_order(kind, [line for line in lines if mine.search(line) and not NO_TRANSITION.search(line)])

    def script_calls(self, kind):
        """They are sorted, because keepalived starts its scripts concurrently."""
        return sorted(line for line in self.lines("scripts") if line.split()[-1] == str(kind.number))

    def fifo_lines(self, kind):
        return in_comparable_order(kind, [line for line in self.lines("fifo_lines") if f"[192.0.2.{kind.number}]" in line])


def in_comparable_order(kind, lines):
    """The checks of one server run in any order."""
    return sorted(lines) if kind.check.count("%s") > 1 else lines


def settle(sides, expected):
    """Waits until both daemons have reached these verdicts and their logs are quiet."""
    begin = changed = time.monotonic()
    size = None
    while time.monotonic() - begin < TIMEOUT:
        now = [len(side.lines(name)) for side in sides for name in ("log", "scripts", "fifo_lines")]
        if now != size:
            size, changed = now, time.monotonic()
        quiet = time.monotonic() - changed
        if quiet > SILENCE or (quiet > QUIET_SECONDS and all(side.up() == expected for side in sides)):
            break
        time.sleep(0.1)


@pytest.fixture(scope="module")
def sides(binaries, tmp_path_factory):
    """Returns keepalived's Side and ours, after all events and the stop."""
    with contextlib.ExitStack() as stack:
        both = [stack.enter_context(contextlib.closing(Side(tmp_path_factory.mktemp(name), binary))) for name, binary in binaries.items()]
        for event, expected in EVENTS:
            for side in both:
                getattr(side, event)()
            settle(both, expected)
            for side in both:
                side.verdicts.append(side.up())
    return both


@pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.name)
def test_a_check_acts_as_with_keepalived(sides, kind):
    theirs, ours = sides
    expected = [kind.name in up for _, up in EVENTS]
    assert [kind.name in up for up in theirs.verdicts] == expected
    assert [kind.name in up for up in ours.verdicts] == expected
    assert ours.transitions(kind) == theirs.transitions(kind) != []
    assert ours.script_calls(kind) == theirs.script_calls(kind) != []
    assert ours.fifo_lines(kind) == theirs.fifo_lines(kind) != []
