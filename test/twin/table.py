"""The tables of intended differences: their rows, and what each row excuses."""

import csv
import dataclasses
import pathlib
import re

TABLE = pathlib.Path(__file__).with_name("differences.tsv")
# The rows about virtual servers, which only --balance draws.
BALANCE_TABLE = TABLE.with_name("balance_differences.tsv")
OURS, THEIRS, ANY, RULE, STATE = "ours", "keepalived", "any", "RULE", "STATE"
# What stands for the state of an instance that a daemon has never reported.
UNREPORTED = "UNREPORTED"
STATE_NAME = f"(?:MASTER|BACKUP|FAULT|STOP|{UNREPORTED})"
DIRECTION = re.compile(rf"keepalived ({STATE_NAME}(?: or {STATE_NAME})*), ours ({STATE_NAME}(?: or {STATE_NAME})*)")


@dataclasses.dataclass(frozen=True)
class Explanation:
    """`whose` is one of the five words above. `line` is searched in a difference, and `run` in the case so far."""

    name: str
    whose: str
    line: re.Pattern[str]
    run: re.Pattern[str]
    reason: str

    def excuses(self, whose: str, text: str, run: str) -> bool:
        """A broken rule and a different state are excused only by a row that is written for them."""
        applies = self.whose == whose or (self.whose == ANY and whose in (OURS, THEIRS))
        return applies and bool(self.line.search(text)) and bool(self.run.search(run))


def state_text(name: str, theirs: str, ours: str) -> str:
    """Describes an instance whose states differ."""
    return f"{name}: keepalived {theirs}, ours {ours}"


def direction_pattern(name: str, direction: str) -> str:
    """Returns a pattern for the results of state_text() that have this direction."""
    found = DIRECTION.fullmatch(direction)
    if not found:
        raise ValueError(f"row {name}: a state needs a direction, such as 'keepalived FAULT, ours BACKUP or MASTER'")
    theirs, ours = (states.split(" or ") for states in found.groups())
    if not set(theirs).isdisjoint(ours):
        raise ValueError(f"row {name}: a state on both sides is no direction; each direction needs a row and a reason")
    return state_text("", f"({'|'.join(theirs)})", f"({'|'.join(ours)})") + "$"


def explanation(name: str, whose: str, line: str, run: str, reason: str) -> Explanation:
    if whose not in (OURS, THEIRS, ANY, RULE, STATE):
        raise ValueError(f"row {name}: {whose!r} is none of {OURS}, {THEIRS}, {ANY}, {RULE} and {STATE}")
    if line.startswith(STATE):
        raise ValueError(f"row {name}: {STATE} belongs in the second column, and a direction in the third")
    return Explanation(name, whose, re.compile(direction_pattern(name, line) if whose == STATE else line), re.compile(run, re.S), reason)


def explanations(table: pathlib.Path) -> list[Explanation]:
    """Raises ValueError for a malformed row."""
    with table.open() as lines:
        rows = csv.reader((line for line in lines if not line.startswith("#")), delimiter="\t", quoting=csv.QUOTE_NONE)
        return [explanation(*row) for row in rows]


def unused(rows: list[Explanation], used: frozenset[str]) -> list[str]:
    """Returns the names of the rows that have excused nothing."""
    return [row.name for row in rows if row.name not in used]
