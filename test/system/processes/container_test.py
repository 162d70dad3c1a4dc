"""The daemon and keepalivedctl in a pid namespace of their own, which ends with its first process."""

import os
import signal
import subprocess

import pytest

from lab import config
from lab.daemon import BINARY
from lab.namespace import children, status_of
from lab.operator_view import ctl_beside
from system.support.handovers import HANDOVER

ADDRESS = config.V3.virtual_address
CONTAINER = ("unshare", "--pid", "--fork", "--mount-proc", "--kill-child=TERM")
# Runs its arguments, passes SIGTERM on to them, and exits when they have.
FORWARD = '#!/bin/sh\n"$@" &\ntrap \'{kill} $!\' TERM\nwait $! || wait $!\n'
SCRIPTS = {"/run/lab/entry": "kill", "/run/lab/tini": "kill", "/run/lab/calls-kill": "/bin/kill"}
# An engine gives the main process a session of its own.
ENTRIES = {"process 1": (), "an entry script": ("/run/lab/entry",), "an init and a script": ("/run/lab/tini", "/run/lab/entry"),
           "a script with an external kill": ("setsid", "/run/lab/calls-kill")}


@pytest.mark.parametrize("entry", ENTRIES.values(), ids=ENTRIES)
def test_a_stopped_container_leaves_no_vip_in_spite_of_handover(node, entry):
    for script, kill in SCRIPTS.items():
        node.namespace.write(script, FORWARD.format(kill=kill), 0o755)
    daemon = node.start(config.pair(config.V3, 1, 100), options=HANDOVER, prefix=(*CONTAINER, *entry))
    node.wait_holds(ADDRESS)
    daemon.wait_logged("Startup complete")
    (first,) = children(daemon.pid)
    os.kill(first, signal.SIGTERM)
    assert daemon.wait_exit() == 0
    node.wait_lacks(ADDRESS)
    assert daemon.logged("There is no handover, because the container ends with this stop")


def test_the_main_process_of_a_container_in_a_shared_pid_namespace_does_not_hand_over(node):
    daemon = node.start(config.pair(config.V3, 1, 100), options=HANDOVER, prefix=("setsid",))
    daemon.wait_logged("Startup complete")
    assert daemon.stop() == 0
    assert daemon.logged("--handover has no effect") and not daemon.logged("keeps running for a handover")


def first_process(process):
    """Returns process 1 of a container that `nsenter` and `unshare` have started, once it handles SIGTERM."""
    for first in (below for unshare in children(process.pid) for below in children(unshare)):
        if int(status_of(first).get("SigCgt", "0"), 16) >> (signal.SIGTERM - 1) & 1:
            return first
    return None


@pytest.mark.parametrize("number", (signal.SIGTERM, signal.SIGINT), ids=("SIGTERM", "SIGINT"))
@pytest.mark.parametrize("command", ("/run/lab/ctl metrics --listen=:9165", "/run/lab/ctl events --follow",
                                     f"{BINARY} --genhash -s 10.9.0.77 -p 80 -u / -t 60"))
def test_a_long_running_command_ends_at_a_signal_as_process_1(lab, binaries, command, number):
    node = lab.node("a", binaries["ours"], binds={"/run/lab/ctl": ctl_beside(binaries["ours"])})
    node.run("ip", "neighbour", "add", "10.9.0.77", "lladdr", "02:00:00:00:00:77", "dev", "eth0")
    node.start(config.pair(config.V3, 1, 100)).wait_logged("Startup complete")
    process = subprocess.Popen(node.namespace.command(*CONTAINER, *command.split()), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    lab.watch.poll(lambda: first_process(process), 10, "the command runs")
    os.kill(first_process(process), number)
    assert process.wait(timeout=10) == 128 + number
