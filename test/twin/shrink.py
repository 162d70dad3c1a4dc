"""Reduces a failing case to few events and lines. Each cut is tried once, because a trial takes seconds."""

import dataclasses
import functools
from collections.abc import Callable, Iterator

from lab.config_tree import Line, parse
from twin.events import Event
from twin.extras import in_every_file
from twin.generate import Case
from twin.outcome import Finding

Cut = Callable[[Case], Case]
# Runs several cases in parallel, because they mostly wait, and returns the findings of each.
Trials = Callable[[list[Case]], list[list[Finding]]]


def shrink(case: Case, wanted: str, trials: Trials) -> Case:
    """`wanted` is the kind of finding that must stay."""
    def good(case: Case, cuts: list[Cut]) -> list[Cut]:
        """Returns the cuts after which the finding still occurs."""
        found = trials([cut(case) for cut in cuts])
        return [cut for cut, some in zip(cuts, found) if wanted in {one.kind for one in some}]

    def together(case: Case, cuts: list[Cut]) -> Case:
        """Cuts that work alone may not work together; in that case they are bisected."""
        if not cuts:
            return case
        everything: Cut = lambda one: functools.reduce(lambda smaller, cut: cut(smaller), cuts, one)
        if good(case, [everything]):
            return everything(case)
        half = len(cuts) // 2
        return together(together(case, cuts[:half]), cuts[half:]) if half else case

    for cuts in (without_events, without_blocks, without_lines):
        case = together(case, good(case, list(cuts(case))))
    return case


def without_events(case: Case) -> Iterator[Cut]:
    def without(gone: Event) -> Cut:
        return lambda one: dataclasses.replace(one, events=tuple(event for event in one.events if event is not gone))
    return map(without, case.events)


def without_blocks(case: Case) -> Iterator[Cut]:
    """Whole instances, scripts, groups."""
    return (with_texts(lambda root, gone=line.words: drop(root, lambda one: one.words == gone))
            for line in parse(case.configuration).inside or [])


def without_lines(case: Case) -> Iterator[Cut]:
    for outer in parse(case.configuration).inside or []:
        for line in outer.inside or []:
            yield with_texts(lambda root, head=outer.words, gone=line.text(): drop_inside(root, head, gone))


def drop(block: Line, goes: Callable[[Line], bool]) -> None:
    if block.inside is not None:
        block.inside = [line for line in block.inside if not goes(line)]


def drop_inside(root: Line, head: str, gone: str) -> None:
    for block in root.inside or []:
        if block.words == head:
            drop(block, lambda line: line.text() == gone)


def with_texts(change: Callable[[Line], None]) -> Cut:
    return lambda case: in_every_file(case, change)
