"""What happens to the daemon while the failure lasts."""

import contextlib
import dataclasses
import os
import signal
from collections.abc import Callable

from faults.scenarios import Situation

DEFAULT = Situation()
HANDOVER = ("--handover=4",)


@dataclasses.dataclass(frozen=True)
class Event:
    """A change from one situation to another, and perhaps an action on the testbed."""

    name: str
    before: Situation = DEFAULT
    after: Situation = DEFAULT
    action: Callable = lambda testbed: None
    # Called just before the failure begins.
    prelude: Callable = lambda testbed: None
    # The words of keepalivedctl that replace SIGHUP.
    reload: tuple = ()
    # The daemon's options.
    options: tuple = ()
    # Whether the daemon sets up sockets, watches or files, and whether it serves a client.
    sets_up: bool = False
    serves: bool = False


def both_ways(forth, back, sets_up=False, serves=False, **changes):
    changed = DEFAULT.but(**changes)
    return (Event(forth, DEFAULT, changed, sets_up=sets_up, serves=serves), Event(back, changed, DEFAULT, sets_up=sets_up, serves=serves))


def kill(role):
    def action(testbed):
        """The failure may have ended the process already."""
        if pid := testbed.process(role):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
    return action


def remove_vip(testbed):
    """It may be gone already, as a result of the failure."""
    testbed.a.run("ip", "address", "flush", "to", min(testbed.scenario.vips), check=False)


def end_parent(testbed):
    old = testbed.a.daemon
    old.signal(signal.SIGTERM)
    testbed.lab.watch.poll(lambda: old.exit_code is not None, 15, "the old parent exits", 0.02)


def hand_over(testbed):
    """Restarts as a service manager does. The failure affects the predecessor only."""
    end_parent(testbed)
    testbed.start()


def halt_handover(testbed):
    """Starts the successor while the predecessor is stopped, so that the failure affects both in mid-handover."""
    end_parent(testbed)
    signal_all(testbed, signal.SIGSTOP)
    testbed.start()
    testbed.a.daemon.wait_logged("Starting VRRP child process")


def signal_all(testbed, number):
    for pid in testbed.processes():
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def query(testbed):
    """The answers may be failures. What counts is that later queries are answered."""
    for words in (("health",), ("show", "--json"), ("reload", "--dry-run")):
        testbed.ask(*words)


def dump(testbed):
    for number in (signal.SIGUSR1, signal.SIGUSR2):
        testbed.a.daemon.signal(number)


EXTENDED = DEFAULT.but(extended=True)
EVENTS = {one.name: one for one in (
    Event("nothing"),
    Event("peer-stops", DEFAULT.but(peer="strong"), DEFAULT.but(peer="absent")),
    Event("peer-preempts", DEFAULT.but(peer="absent"), DEFAULT.but(peer="strong")),
    *both_ways("file-fails", "file-recovers", file_fails=True),
    *both_ways("script-fails", "script-recovers", script_fails=True),
    *both_ways("link-fails", "link-recovers", unplugged=True),
    *both_ways("gateway-fails", "gateway-recovers", gateway_silent=True),
    *both_ways("tcp-fails", "tcp-recovers", tcp_fails=True),
    *both_ways("misc-fails", "misc-recovers", misc_fails=True),
    *both_ways("reload-adds", "reload-removes", sets_up=True, extended=True),
    *both_ways("ctl-failover", "ctl-failback", serves=True, held=True),
    *both_ways("ctl-maintenance-on", "ctl-maintenance-off", serves=True, maintenance=True),
    *both_ways("ctl-drain", "ctl-ready", serves=True, drained=True),
    Event("ctl-reload-adds", DEFAULT, EXTENDED, reload=("reload",), sets_up=True, serves=True),
    Event("ctl-reload-removes", EXTENDED, DEFAULT, reload=("reload",), sets_up=True, serves=True),
    Event("ctl-status", action=query, serves=True),
    Event("dump", action=dump, serves=True),
    Event("link-is-replaced", action=lambda testbed: testbed.renew_link(), sets_up=True),
    Event("vip-is-removed", action=remove_vip),
    *(Event(f"{role}-crashes", action=kill(role), sets_up=True) for role in ("vrrp", "checkers", "fetch", "bfd")),
    Event("handover", action=hand_over, options=HANDOVER, serves=True),
    Event("mid-handover", prelude=halt_handover, action=lambda testbed: signal_all(testbed, signal.SIGCONT),
          options=HANDOVER, sets_up=True),
    Event("start", DEFAULT.but(running=False), prelude=lambda testbed: testbed.start_halfway(DEFAULT), sets_up=True),
    Event("stop", after=DEFAULT.but(running=False)),
)}
