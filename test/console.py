"""The output of steps that run at the same time."""

import threading


class Console:
    """On a terminal, each running step has one line of progress below the results. Elsewhere every line stays."""

    def __init__(self, output):
        self._output = output
        self._progress = {}
        self._lock = threading.Lock()
        self.is_terminal = output.isatty()

    def say(self, *lines):
        """Prints lines that stay, and that no other step interrupts."""
        with self._lock:
            self._write(len(self._progress), lines)

    def show_progress(self, step, line):
        if not self.is_terminal:
            self.say(line)
            return
        with self._lock:
            shown = len(self._progress)
            self._progress[step] = line
            self._write(shown)

    def end_progress(self, step):
        with self._lock:
            shown = len(self._progress)
            self._progress.pop(step, None)
            self._write(shown)

    def _write(self, shown, lines=()):
        erase = f"\033[{shown}A\r\033[J" if shown else ""
        self._output.write(erase + "".join(f"{line}\n" for line in (*lines, *self._progress.values())))
        self._output.flush()
