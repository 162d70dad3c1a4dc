"""Compares two runs of a case, using the table of intended differences."""

import difflib
import ipaddress
import pathlib
import re
from collections.abc import Callable

from lab.config_tree import instances, parse, sync_instance
from twin.generate import Case
from twin.host import Checkpoint, head
from twin.outcome import Finding, Outcome
from twin.rules import violations
from twin.table import OURS, RULE, STATE, THEIRS, UNREPORTED, Explanation, state_text
from twin.traffic import excess

# The result of checking a file is compared regardless of which configuration runs.
TEST = "-t ends with"
POSSESSIONS = ("virtual_ipaddress", "virtual_ipaddress_excluded", "virtual_routes", "virtual_rules")
# keepalived's dump marks a route so if it has missed the kernel's message about it: after a reload, if the kernel
# refused it, or if another instance has it too.
UNRECOGNISED = " [installed ifindex 0]"
# A deleted link has the index 0 in keepalived. While one is in the dump, its name stands in the mark of such a route.
DELETED_LINK = re.compile(r"Name = (\S+)\n +index = 0 \(deleted\)")


class Excuses:
    """Applies the table to the checkpoints of one run, in order. `used` names the rows that have excused something."""

    def __init__(self, known: list[Explanation]) -> None:
        self.used: set[str] = set()
        self._known = known
        self._run = ""
        self._before: set[tuple[str, str]] = set()
        self._now: set[tuple[str, str]] = set()

    def advance(self, run: str) -> None:
        """Begins the next checkpoint; `run` is the case up to it."""
        self._run, self._before, self._now = run, self._now, set()

    def has_row(self, whose: str, text: str) -> bool:
        rows = {row.name for row in self._known if row.excuses(whose, text, self._run)}
        self.used |= rows
        return bool(rows)

    def covers(self, whose: str, text: str, follows_from_state: bool = False) -> bool:
        """An excused difference stays excused for as long as it lasts."""
        if follows_from_state or (whose, text) in self._before or self.has_row(whose, text):
            self._now.add((whose, text))
        return (whose, text) in self._now


def run_text(case: Case, step: int, configuration: str) -> str:
    """Returns what a row's `run` is searched in: the options, the first and the running file, and the events so far."""
    return "\n".join([*case.options, case.configuration, configuration, *map(str, case.events[:step + 1])])


def evaluate(case: Case, ours: list[Checkpoint], theirs: list[Checkpoint], bare: list[Checkpoint],
             known: list[Explanation]) -> Outcome:
    """Checks the rules, then compares with keepalived as long as that obeys the rules and runs the same file."""
    found = []
    comparable = True
    called: dict[str, set[str]] = {}
    excuses = Excuses(known)
    for step, (here, there, host) in enumerate(zip(ours, theirs, bare)):
        excuses.advance(run_text(case, step, here.configuration))
        report = lambda whose, text: found.append(
            Finding(step, here.event, f"{whose} {text}" if whose in (RULE, STATE) else f"only {whose}: {text}"))
        for one in {head(line) for line in there.called}:
            called[one] = {line for line in there.called if head(line) == one}
        for text in violations(here, host):
            if not excuses.has_row(RULE, text):
                report(RULE, text)
        # keepalived's parent goes on while its child crashes again and again, and then there is nothing to compare with.
        comparable = comparable and not (there.crash and excuses.has_row(THEIRS, there.crash))
        if comparable and there.runs and not here.runs and not excuses.has_row(THEIRS, "runs"):
            report(THEIRS, "runs")
        if comparable and there.runs and here.refusal and not there.refusal and not excuses.has_row(OURS, here.refusal):
            report(OURS, here.refusal)
        comparable = comparable and here.runs == there.runs and here.configuration == there.configuration
        comparable = comparable and not any("in settings" not in text for text in violations(there, host))
        states = different_states(here, there) if comparable else {}
        excused = {name for name, text in states.items() if excuses.covers(STATE, text)}
        for name in sorted(states.keys() - excused):
            report(STATE, states[name])
        follows_from_state = lines_about(excused, here.configuration)
        now = different(here, there, called)
        # A dump repeats every other difference.
        now += [] if any(TEST not in text for _, text in now) else different_dumps(here, there)
        if not states:
            now += [(OURS, text) for text in excess(here.sent, [one.sent for one in theirs], here.configuration)]
        for whose, text in now:
            if (comparable or TEST in text) and not excuses.covers(whose, text, follows_from_state(text)):
                report(whose, text)
    return Outcome(found, frozenset(excuses.used))


def different_states(here: Checkpoint, there: Checkpoint) -> dict[str, str]:
    """Describes the running instances whose states differ between the hosts, by name."""
    names = [one.name for one in instances(parse(here.configuration))] if here.runs else []
    pairs = {name: (there.states.get(name, UNREPORTED), here.states.get(name, UNREPORTED)) for name in names}
    return {name: state_text(name, theirs, ours) for name, (theirs, ours) in pairs.items() if theirs != ours}


def different(here: Checkpoint, there: Checkpoint, called: dict[str, set[str]]) -> list[tuple[str, str]]:
    """Ignores the settings of a link that only one host has. keepalived runs an instance's last scripts concurrently,
    so any of them may be our last one."""
    links = [{line.split()[0] for line in one.lines["links"]} for one in (here, there)]
    common = links[0] & links[1]
    late = {head(line) for line in here.lines["scripts"] if line in called.get(head(line), ())}
    return [(whose, f"{what}: {line}") for what in here.lines
            for whose, one, other in ((OURS, here, there), (THEIRS, there, here))
            for line in sorted(set(one.lines[what]) - set(other.lines[what]))
            if (what != "settings" or line.split()[0] in common) and (what != "scripts" or head(line) not in late)]


def without_route_marks(dumps: dict[str, str]) -> dict[str, str]:
    deleted = [name for text in dumps.values() for name in DELETED_LINK.findall(text)]
    marks = "|".join(map(re.escape, [UNRECOGNISED, *(f" [dev {name}]" for name in deleted)]))
    return {path: re.sub(marks, "", text) for path, text in dumps.items()}


def dump_lines(path: str, text: str) -> list[str]:
    """Returns the lines of the dumps, each with its file and the object that it is about."""
    found, subject = [], ""
    for line in re.sub(r',(?=\{?")', ",\n", text).split("\n"):
        if re.match(r' (VRRP [\w ]+|Name) = |VRRP Instance: |-+<|.*"iname"', line):
            subject = line.strip()
        found.append(f"{pathlib.Path(path).name}: {subject}: {line}")
    return found


def different_dumps(here: Checkpoint, there: Checkpoint) -> list[tuple[str, str]]:
    found = []
    our_dumps, their_dumps = without_route_marks(here.dumps), without_route_marks(there.dumps)
    for path in sorted(our_dumps.keys() & their_dumps.keys()):
        ours, theirs = dump_lines(path, our_dumps[path]), dump_lines(path, their_dumps[path])
        for change, begin, end, their_begin, their_end in difflib.SequenceMatcher(None, ours, theirs, False).get_opcodes():
            if change != "equal":
                found += [*((OURS, line) for line in ours[begin:end]), *((THEIRS, line) for line in theirs[their_begin:their_end])]
    return found


def lines_about(names: set[str], configuration: str) -> Callable[[str], bool]:
    """Returns a test for the lines that depend on the states of these instances."""
    root = parse(configuration)
    moved = {one.name: one for one in instances(root) if one.name in names}
    words = [word for one in moved.values() for word in (
        f'INSTANCE "?{one.name}"? ', f"VRID {one.vrid} ", *(rf"[ :]{re.escape(address)}\b" for address, _ in one.addresses))]
    words += [rf"\b{re.escape(one.virtual_link)} " for one in moved.values() if one.virtual_link]
    items = [line for block in root.all("vrrp_instance") if block.value in moved
             for name in POSSESSIONS for line in block.items(name)]
    words += [rf"\b{re.escape(network(found[0]))}" for line in items if (found := re.search(r"[0-9a-f.:]+/\d+", line))]
    words += ["^table: sync daemon "] if sync_instance(root) in moved else []
    words += ["GROUP "] if moved else []
    return lambda line: any(re.search(word, line) for word in words)


def network(text: str) -> str:
    """Returns the network of an address with a prefix length."""
    return str(ipaddress.ip_interface(text).network)
