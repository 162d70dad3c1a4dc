"""A case from its first event to what is left after the last, with one daemon, or with none."""

import dataclasses
import pathlib
import signal

from twin import health
from twin.compare import evaluate
from twin.events import Event
from twin.generate import Case
from twin.host import LOG, Checkpoint, Host, has_virtual_servers, read
from twin.outcome import Outcome
from twin.replayed import difference
from twin.sandbox import Sandbox
from twin.table import Explanation

END = Event("stop")
# Dumps are compared until the first event that is not one of these. keepalived's dump keeps traces of what else
# has happened, such as interfaces that are gone.
UNEVENTFUL = ("start", "stop", "restart", "reload", "checks", "tracked file written", "bfd")


def play(case: Case, binary: str | None, timeout: float) -> tuple[list[Checkpoint], str]:
    """Returns the checkpoint after each event, and the log. Without a daemon there is nothing to wait for."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    host = Host(binary, timeout, case.options)
    host.configure(case.configuration)
    host.test()
    found = []
    compares_dumps = binary is not None and not has_virtual_servers(case.configuration)
    for event in (*case.events, END):
        again = difference(host, binary) if binary and event is END and host.pid is not None else ""
        event.happen(host)
        host.wait_idle(event.quiet(host) if binary and host.pid is not None else 0.02)
        checkpoint = host.checkpoint(str(event))
        compares_dumps = compares_dumps and event.kind.startswith(UNEVENTFUL)
        dumps = host.dumps() if compares_dumps and checkpoint.runs else {}
        found.append(dataclasses.replace(checkpoint, again=again, dumps=dumps, health=health.violation(host, checkpoint)))
    return found, read(LOG)


def run(case: Case, binaries: tuple[str, str], known: list[Explanation], timeout: float = 1.0) -> tuple[Outcome, list[str]]:
    """Runs all three hosts at once; returns the outcome and the logs."""
    sandboxes = [Sandbox(lambda binary=binary: play(case, binary, timeout), pathlib.Path(binary).parent if binary else None)
                 for binary in (*binaries, None)]
    (ours, log), (theirs, their_log), (bare, _) = (sandbox.result() for sandbox in sandboxes)
    return evaluate(case, ours, theirs, bare, known), [log, their_log]
