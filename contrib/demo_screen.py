"""Draws the demo's timeline in at most 80 columns, with or without colours."""

import shutil
import sys
import textwrap
from collections.abc import Iterable
from typing import TextIO

WIDTH = 80
COLUMNS = (10, 9, 9, 9)
COLOURS = {"MASTER": "1;32", "backup": "36", "fault": "1;31", "stopped": "31", "–": "90",
           "lost": "1;31", "good": "1;32", "bad": "1;31", "dim": "90", "head": "1"}
TEXT_WIDTH = WIDTH - sum(COLUMNS) - 2


class Screen:
    def __init__(self, plain: bool, out: TextIO = sys.stdout) -> None:
        self._out = out
        self._plain = plain
        self._live = out.isatty() and not plain and shutil.get_terminal_size().columns >= WIDTH
        self._status_shown = False

    def paint(self, text: str, colour: str) -> str:
        return text if self._plain or colour not in COLOURS else f"\033[{COLOURS[colour]}m{text}\033[0m"

    def line(self, text: str = "") -> None:
        self._clear_status()
        self._out.write(text.rstrip() + "\n")
        self._out.flush()

    def rule(self) -> None:
        self.line(self.paint("  " + "─" * (WIDTH - 2), "dim"))

    def heading(self) -> None:
        self.line(self.paint("  " + self._cells(("time", "A", "B", "VIP")) + "what happened", "head"))
        self.rule()

    def row(self, seconds: float, a: str, b: str, holder: str, what: str) -> None:
        """Draws the time, the states of both daemons, the holder of the VIP and the event."""
        first, *more = textwrap.wrap(what, TEXT_WIDTH) or [""]
        cells = (f"{seconds:6.2f} s", a, b, holder)
        painted = "".join(self.paint(cell.ljust(width), cell) for cell, width in zip(cells, COLUMNS))
        self.line(f"  {painted}{first}")
        for text in more:
            self.line("  " + self._cells(("",) * len(COLUMNS)) + text)

    def status(self, text: str) -> None:
        """Draws a status line that the next output replaces. Does nothing without a terminal."""
        if self._live:
            self._clear_status()
            self._out.write("  " + self.paint(text[:WIDTH - 2], "dim"))
            self._out.flush()
            self._status_shown = True

    def figure(self, name: str, value: str, text: str) -> None:
        self.line(f"  {self.paint(name.ljust(10), 'dim')}{value:>9}  {text}")

    def verdict(self, good: bool, text: str) -> None:
        self.line(f"  {self.paint('✔', 'good') if good else self.paint('✘', 'bad')} {text}")

    def _clear_status(self) -> None:
        if self._status_shown:
            self._out.write("\r\033[K")
            self._status_shown = False

    @staticmethod
    def _cells(cells: Iterable[str]) -> str:
        return "".join(cell.ljust(width) for cell, width in zip(cells, COLUMNS))
