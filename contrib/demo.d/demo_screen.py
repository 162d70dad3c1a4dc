"""Draws the demo in at most 80 columns. Only a terminal gets colours, and a poor encoding gets ASCII."""

import os
import pathlib
import shutil
import signal
import sys
import textwrap
from collections.abc import Iterable

WIDTH = 80
COLUMNS = (10, 9, 9, 9)
COLOURS = {"MASTER": "1;32", "backup": "36", "stopping": "1;31", "–": "90", "good": "1;32", "bad": "1;31", "dim": "90", "head": "1"}
TEXT_WIDTH = WIDTH - sum(COLUMNS) - 2
ASCII = str.maketrans("─┬└┴–✔✘", "-+++-+!")
DIAGRAM = """\
  client ── VIP 192.0.2.10 ──┬── A 192.0.2.1, nginx ──┬── web server 1
                             └── B 192.0.2.2, nginx ──┴── web server 2

  A and B have the keepalived.conf of test/data/nginx_pair, with the priorities
  150 and 100 and `nopreempt`. A script checks nginx every 2 s. If nginx has
  died, the script starts it and runs `service keepalived restart`."""


def can_encode(text: str) -> bool:
    try:
        text.encode(sys.stdout.encoding)
    except UnicodeEncodeError:
        return False
    return True


class Screen:
    def __init__(self) -> None:
        # End silently if the reader goes away, as with `contrib/demo | head`.
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        self._out = sys.stdout
        self._plain = not self._out.isatty() or bool(os.environ.get("NO_COLOR")) or os.environ.get("TERM") == "dumb"
        self._live = not self._plain and shutil.get_terminal_size().columns >= WIDTH
        self._ascii = not can_encode("".join(map(chr, ASCII)))
        self._status_shown = False
        self._parts = 0

    def paint(self, text: str, colour: str) -> str:
        return text if self._plain or colour not in COLOURS else f"\033[{COLOURS[colour]}m{text}\033[0m"

    def line(self, text: str = "") -> None:
        self._clear_status()
        if self._ascii:
            text = text.translate(ASCII).encode("ascii", "replace").decode()
        self._out.write(text.rstrip() + "\n")
        self._out.flush()

    def title(self, text: str) -> None:
        self.line()
        self.line(self.paint(f"  {text}", "head"))
        self.line()

    def part(self, text: str) -> None:
        """Draws a numbered title."""
        self._parts += 1
        self.title(f"{self._parts}. {text}")

    def diagram(self) -> None:
        self.line(DIAGRAM)

    def command(self, typed: str, output: str) -> None:
        """Draws a command and its output. The output is not indented, because its tables need the whole width."""
        self.line(self.paint(typed, "head"))
        for text in output.splitlines():
            self.line(textwrap.fill(text, WIDTH, subsequent_indent="    ", break_on_hyphens=False))

    def remark(self, text: str) -> None:
        """Draws a remark of the demo on the output of a command."""
        self.line(self.paint(textwrap.fill(text, WIDTH, break_on_hyphens=False), "dim"))

    def next_steps(self, ctl: pathlib.Path) -> None:
        self.line()
        self.line(self.paint("  Next: set up a pair with contrib/docs/getting-started.md, or check your files:", "head"))
        program = min(str(ctl), os.path.join(".", os.path.relpath(ctl)), key=len)
        self.line(f"  {program} check /etc/keepalived/keepalived.conf")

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

    def progress(self, text: str) -> None:
        """Draws the progress of a long step: as the status line, or else as a line of its own."""
        if self._live:
            self.status(text)
        else:
            self.line(text)

    def conclude(self, good: bool, text: str) -> None:
        """Draws a result, and ends the demo if it is bad."""
        wrapped = "\n    ".join(textwrap.wrap(text, WIDTH - 4))
        self.line(f"  {self.paint('✔', 'good') if good else self.paint('✘', 'bad')} {wrapped}")
        if not good:
            sys.exit(1)

    def _clear_status(self) -> None:
        if self._status_shown:
            self._out.write("\r\033[K")
            self._status_shown = False

    @staticmethod
    def _cells(cells: Iterable[str]) -> str:
        return "".join(cell.ljust(width) for cell, width in zip(cells, COLUMNS))
