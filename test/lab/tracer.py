"""Ends an strace that makes system calls fail."""

import os
import pathlib
import signal
import time

from lab.namespace import GONE, status_of, threads_of

# In seconds.
DETACH_TIMEOUT, DETACH_PAUSE = 10, 0.005


def may_be_in_a_failing_call(thread, tracer):
    """strace gives such a call the number -1. The kernel does not show the call of a thread that is running."""
    try:
        call = pathlib.Path(f"/proc/{thread}/syscall").read_text().split()[0]
    except GONE:
        return False
    if call not in ("-1", "running"):
        return False
    status = status_of(thread)
    return status.get("TracerPid") == str(tracer.pid) and status["State"][0] not in "ZX"


def detach(tracer, processes):
    """Ends strace between two failing calls. `processes` returns the ids of all processes that it may be tracing.

    strace cancels a call at its entry, and sets the error at its exit. If strace ends in between, the call fails with
    ENOSYS instead of the error that the test has asked for."""
    deadline = time.monotonic() + DETACH_TIMEOUT
    try:
        while tracer.poll() is None:
            os.kill(tracer.pid, signal.SIGSTOP)
            os.waitid(os.P_PID, tracer.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
            if not any(may_be_in_a_failing_call(thread, tracer) for pid in processes() for thread in threads_of(pid)):
                return
            assert time.monotonic() < deadline, "strace cannot detach: a process is always in a failing call"
            os.kill(tracer.pid, signal.SIGCONT)
            time.sleep(DETACH_PAUSE)
    finally:
        tracer.kill()
        tracer.wait()
