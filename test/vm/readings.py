"""Reads the state of a Space, and waits for one. The time limits are long, because the machine may be emulated."""

import pathlib
import subprocess
import time

TIMEOUT = 120


def lines_of(space, *command):
    """Returns the sorted output of a command, with its errors."""
    with space.network():
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, timeout=TIMEOUT)
    return sorted(line.rstrip() for line in done.stdout.splitlines())


def table(space):
    """Returns the whole IPVS table."""
    return lines_of(space, "ipvsadm", "-Sn")


def quick_table(space):
    """Returns the lines of the IPVS table in /proc. They lack some settings, but reading them starts no process."""
    with space.network():
        return pathlib.Path("/proc/thread-self/net/ip_vs").read_text().splitlines()[3:]


def read_until(read, is_good, within=TIMEOUT, pause=0.3):
    """Returns the result of `read` as soon as it is good, or the last one when the time is over."""
    end = time.monotonic() + within
    while not is_good(found := read()) and time.monotonic() < end:
        time.sleep(pause)
    return found


def wait(condition, what, pause=0.05):
    assert read_until(condition, bool, pause=pause), f"not in time: {what}"
