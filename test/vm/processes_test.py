"""Tracked processes are noticed at once from a network namespace, as everywhere.

The kernel reports process events only in its initial network namespace, which no container can enter.
"""

import contextlib
import subprocess
import time

from lab.space import Space
from vm.guest_daemon import GuestDaemon
from vm.readings import wait
from vm.roles_test import GLOBALS, INSTANCE, LINK

NAME = "tracked-sleeper"
TRACKER = f" vrrp_startup_delay 0\n}}\nvrrp_track_process sleeper {{\n process {NAME}\n}}\n"
TRACKING_INSTANCE = INSTANCE.replace("virtual_ipaddress", "track_process {\n  sleeper\n }\n virtual_ipaddress")
# Polling once a second would exceed this in one case out of three.
AT_ONCE, TIMES = 0.3, 3


def delay_until_noticed(daemon, program):
    """Returns the time from the start of a process to the log line."""
    before, begin = daemon.count_logged("quorum gained"), time.monotonic()
    with subprocess.Popen([program, "100"]) as sleeper:
        try:
            wait(lambda: daemon.count_logged("quorum gained") > before, "the process is noticed", pause=0.01)
            return time.monotonic() - begin
        finally:
            sleeper.terminate()


def test_a_tracked_process_is_noticed_at_once_from_a_network_namespace(binaries, tmp_path):
    program = tmp_path / NAME
    program.symlink_to("/usr/bin/sleep")
    with contextlib.closing(Space(commands=LINK)) as space, contextlib.closing(GuestDaemon(space, binaries["ours"], tmp_path)) as daemon:
        space.ready()
        daemon.start(GLOBALS + TRACKER + TRACKING_INSTANCE)
        wait(lambda: daemon.count_logged("Entering FAULT"), "FAULT state")
        delays = [delay_until_noticed(daemon, program) for _ in range(TIMES)]
    assert max(delays) < AT_ONCE, delays
