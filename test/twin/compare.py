"""Compares two runs of a case, using the table of intended differences."""

import csv
import dataclasses
import difflib
import ipaddress
import pathlib
import re

from configuration import Line, instances, parse, sync_instance
from generate import Case
from host import Checkpoint, head
from rules import violations

TABLE = pathlib.Path(__file__).with_name("differences.tsv")
OURS, THEIRS, RULE = "ours", "keepalived", "RULE"
# The result of checking a file is compared regardless of which configuration runs.
TEST = "-t ends with"
POSSESSIONS = ("virtual_ipaddress", "virtual_ipaddress_excluded", "virtual_routes", "virtual_rules")
# A value for `line` in the table. It matches only the lines of instances whose states differ.
STATE = "STATE"
# keepalived's dump marks a route so if it has missed the kernel's message about it: after a reload, if the kernel
# refused it, or if another instance has it too.
UNRECOGNISED = " [installed ifindex 0]"
# A deleted link has the index 0 in keepalived. While one is in the dump, its name stands in the mark of such a route.
DELETED_LINK = re.compile(r"Name = (\S+)\n +index = 0 \(deleted\)")


@dataclasses.dataclass(frozen=True)
class Explanation:
    """`whose` line it is, or "any"; both patterns must be found."""

    name: str
    whose: str
    line: re.Pattern[str]
    run: re.Pattern[str]
    reason: str


@dataclasses.dataclass(frozen=True)
class Finding:
    """`kind` is what findings of one cause have in common."""

    step: int
    event: str
    text: str

    @property
    def kind(self) -> str:
        return re.sub(r"[0-9a-f:]*:[0-9a-f:]+|\d+(\.\d+)*", "N", self.text)

    def __str__(self) -> str:
        return f"{self.step}. {self.event}: {self.text}"


def explanations() -> list[Explanation]:
    with TABLE.open() as lines:
        rows = csv.reader((line for line in lines if not line.startswith("#")), delimiter="\t", quoting=csv.QUOTE_NONE)
        return [Explanation(name, whose, re.compile(line), re.compile(run, re.S), reason) for name, whose, line, run, reason in rows]


def evaluate(case: Case, ours: list[Checkpoint], theirs: list[Checkpoint], bare: list[Checkpoint],
             known: list[Explanation]) -> list[Finding]:
    """Checks the rules, then compares with keepalived as long as that obeys the rules and runs the same file."""
    found = []
    comparable = True
    called: dict[str, set[str]] = {}
    excused: set[str] = set()
    for step, (here, there, host) in enumerate(zip(ours, theirs, bare)):
        run = "\n".join([*case.options, case.configuration, here.configuration, *map(str, case.events[:step + 1])])
        moved = differing_instances_pattern(here, there)
        is_known = lambda whose, text: explained(whose, text, run, moved, known)
        report = lambda whose, text: found.append(
            Finding(step, here.event, f"{whose} {text}" if whose == RULE else f"only {whose}: {text}"))
        for one in {head(line) for line in there.called}:
            called[one] = {line for line in there.called if head(line) == one}
        for text in violations(here, host):
            if not is_known(RULE, text):
                report(RULE, text)
        # keepalived's parent goes on while its child crashes again and again, and then there is nothing to compare with.
        comparable = comparable and not (there.crash and is_known(THEIRS, there.crash))
        if comparable and there.runs and not here.runs and not is_known(THEIRS, "runs"):
            report(THEIRS, "runs")
        if comparable and there.runs and here.refusal and not there.refusal and not is_known(OURS, here.refusal):
            report(OURS, here.refusal)
        comparable = comparable and here.runs == there.runs and here.configuration == there.configuration
        comparable = comparable and not any("in settings" not in text for text in violations(there, host))
        # An explained difference stays explained for as long as it lasts.
        now = different(here, there, called)
        # A dump repeats every other difference.
        now += [] if any(TEST not in text for _, text in now) else different_dumps(here, there)
        excused = {whose + text for whose, text in now if whose + text in excused or is_known(whose, text)}
        for whose, text in now:
            if (comparable or TEST in text) and whose + text not in excused:
                report(whose, text)
    return found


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


def differing_instances_pattern(here: Checkpoint, there: Checkpoint) -> re.Pattern[str] | None:
    """Returns a pattern for the lines about instances whose states differ between the hosts."""
    root = parse(here.configuration) if here.configuration else Line("")
    moved = {one.name: one for one in instances(root) if here.states.get(one.name) != there.states.get(one.name)}
    words = [word for one in moved.values() for word in (
        f'INSTANCE "?{one.name}"? ', f"VRID {one.vrid} ", *(rf"[ :]{re.escape(address)}\b" for address, _ in one.addresses))]
    words += [rf"\b{re.escape(one.virtual_link)} " for one in moved.values() if one.virtual_link]
    items = [line for block in root.all("vrrp_instance") if block.value in moved
             for name in POSSESSIONS for line in block.items(name)]
    words += [rf"\b{re.escape(network(found[0]))}" for line in items if (found := re.search(r"[0-9a-f.:]+/\d+", line))]
    words += ["^table: sync daemon "] if sync_instance(root) in moved else []
    return re.compile("|".join([*words, "GROUP "])) if moved else None


def network(text: str) -> str:
    """Returns the network of an address with a prefix length."""
    return str(ipaddress.ip_interface(text).network)


def explained(whose: str, text: str, run: str, moved: re.Pattern[str] | None, known: list[Explanation]) -> bool:
    """A broken rule is explained only by a row that is written for it."""
    is_line = lambda one: moved is not None and moved.search(text) if one.line.pattern == STATE else one.line.search(text)
    return any((one.whose == whose or (one.whose == "any" and whose != RULE)) and is_line(one) and one.run.search(run) for one in known)
