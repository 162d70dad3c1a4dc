"""CPU steal time. If the tests run in a virtual machine, its host may take a CPU away and delay every process."""

import os
import pathlib

ATTEMPTS = 4
TICK = 1 / os.sysconf("SC_CLK_TCK")


def stolen_time():
    """Returns the steal time since boot, in seconds."""
    ticks = pathlib.Path("/proc/stat").read_text().split("\n")[0].split()[8]
    return int(ticks) * TICK


def explains(stolen, lateness):
    """Whether that much stolen time can have caused that lateness. The kernel counts it in whole ticks."""
    return stolen > 0 and 0 < lateness <= stolen + TICK


def undisturbed(run, lateness, again=lambda stolen, late: None):
    """Returns what `run()` returns. `lateness(result)` is the number of seconds by which a limit was exceeded,
    or 0. A run is repeated, a few times, only if stolen time explains that; `again` is told both."""
    for _ in range(ATTEMPTS - 1):
        before = stolen_time()
        found = run()
        stolen, late = stolen_time() - before, lateness(found)
        if not explains(stolen, late):
            return found
        again(stolen, late)
    return run()
