"""Follows contrib/docs/first-director.md word for word, with two directors, two real servers and a client."""

import pytest

from lab import guide
from lab.laboratory import Laboratory

PAGE = guide.page("first-director.md")
# Each is the name of a host, a command, and the output that the page shows.
EXAMPLES = guide.EXAMPLE.findall(PAGE)
# Every firewall admits the replies to the host's own connections, which the health checks need.
REPLIES = "ct state established accept"
WITHIN = 60


class Reader:
    """Types the page's commands in their order."""

    def __init__(self, lab):
        self._lab, self._typed = lab, 0

    def type_up_to(self, number):
        """A command depends on the earlier ones, so these are typed too if their cases were not selected."""
        while self._typed <= number:
            name, command, shown = EXAMPLES[self._typed]
            self._typed += 1
            guide.run_example(self._lab.nodes[name], command, shown, WITHIN)


@pytest.fixture(scope="module")
def reader(binaries):
    with Laboratory() as lab:
        lab.node("client", addresses=("192.0.2.50/24",))
        for number in (1, 2):
            guide.follow(guide.plain_host(lab, f"web{number}", f"192.0.2.2{number}/24"), guide.section(PAGE, 1))
        for number in (1, 2):
            director = guide.installed_host(lab, f"lb{number}", f"192.0.2.{number}/24", binaries["ours"], REPLIES)
            guide.follow(director, guide.section(guide.page("getting-started.md"), 3))
            guide.follow(director, guide.section(PAGE, 2))
            # The emulation is so slow that the page's four seconds decide nothing.
            lab.nodes["lb1"].wait_holds("192.0.2.10", WITHIN)
        yield Reader(lab)


def test_the_page_has_commands():
    assert EXAMPLES


@pytest.mark.parametrize("number", range(len(EXAMPLES)), ids=[f"{name}: {command}" for name, command, _ in EXAMPLES])
def test_a_command_prints_what_the_page_shows(reader, number):
    reader.type_up_to(number)
