"""Formats a failing case: its configuration, events and differences."""

import difflib
import itertools
import re

from twin.generate import Case
from twin.outcome import Finding

MAX_LINES, WIDTH, ALIKE = 12, 180, 4


def describe(case: Case, found: list[Finding]) -> str:
    text = case.configuration
    lines = [" ".join((f"seed {case.seed}", *case.options)), "", indented(text)]
    for step, event in enumerate(case.events):
        lines.append(f"  {step}. {event}")
        if event.kind == "reload":
            lines += changes(text, str(event.arguments[0]))
            text = str(event.arguments[0])
    lines += [f"  {len(case.events)}. stop", "", *map(str, found[:MAX_LINES])]
    lines += [f"… and {len(found) - MAX_LINES} more"] if len(found) > MAX_LINES else []
    return "\n".join(line if len(line) <= WIDTH or "\n" in line else line[:WIDTH] + " …" for line in lines) + "\n"


def indented(text: str) -> str:
    return "".join(f"    {line}\n" for line in short(text.splitlines()))


def changes(old: str, new: str) -> list[str]:
    found = difflib.unified_diff(old.splitlines(), new.splitlines(), lineterm="", n=0)
    return [f"       {line}" for line in short([line for line in found if not line.startswith(("---", "+++", "@@"))])]


def short(lines: list[str]) -> list[str]:
    """Abbreviates long lists of addresses to the first one and their number."""
    found: list[str] = []
    for _, group in itertools.groupby(lines, lambda line: re.sub(r"\d+", "N", line)):
        alike = list(group)
        found += alike if len(alike) <= ALIKE else [alike[0], f"{alike[0][:8]}… {len(alike) - 1} more like it"]
    return found
