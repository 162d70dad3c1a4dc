"""Attaches strace to a running process, to make its system calls fail or hang."""

import contextlib
import subprocess

import pytest

from lab.namespace import descendants
from lab.tracer import detach


@contextlib.contextmanager
def attached(pid, *options):
    """Traces the process within the context. Skips the test where ptrace is not permitted."""
    with subprocess.Popen(["strace", *options, "-p", str(pid)], stderr=subprocess.PIPE, text=True) as tracer:
        try:
            if "attached" not in (first_line := tracer.stderr.readline()):
                assert "No such process" not in first_line, f"process {pid} has ended before it could be traced"
                pytest.skip(f"ptrace is impossible here: {first_line.strip()}")
            yield
        finally:
            detach(tracer, lambda: (pid, *descendants(pid)))
