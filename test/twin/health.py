"""Judges `keepalivedctl health` on the twin's host, at a point of rest."""

import dataclasses
import pathlib

from lab import health_oracle, truth
from lab.health_oracle import Truth
from twin import rules
from twin.host import Checkpoint, Host, read
from twin.replayed import SOCKET
from twin.rival import Rival
from twin.scripts import RUN_DIRECTORY


def violation(host: Host, here: Checkpoint) -> str:
    """Describes a wrong verdict, or returns "". Only our daemon can be asked, and only if it has a status socket."""
    if not host.is_ours or not here.runs or "--status=off" in host.options:
        return ""
    program = str(pathlib.Path(str(host.binary)).parent / "ctl/keepalivedctl")
    instances = [dataclasses.replace(one, tracks=one.tracks and has_failed_tracker(host)) for one in host.instances]
    # A check of real servers may cost the quorum, which is critical whatever VRRP does.
    is_intact = not host.servers and rules.has_no_reason_for_fault(here, instances)

    def observe() -> list[Truth]:
        own = truth.truth_of("the host", host.configuration, host.snapshot(), host.senders(), is_intact=is_intact)
        return [own, *(truth_of_rival(one) for one in host.rivals if one.master)]

    def ask(_name: str) -> health_oracle.Verdict:
        done = host.run(program, f"--socket={SOCKET}", "health", "--json")
        return health_oracle.verdict_of(done.returncode, done.stdout or done.stderr)

    found = health_oracle.judge(observe, ask, lambda seconds: host.until(lambda: False, seconds))
    # This process sends a rival's adverts. On a busy machine it is late now and then, and the host rightly takes over.
    return "" if found == health_oracle.NO_REST and here.rivals else found


def has_failed_tracker(host: Host) -> bool:
    """Whether the checks, the tracked file or the BFD neighbour are not as they were at first."""
    checks_fail = any(pathlib.Path(RUN_DIRECTORY, name).exists() for name in ("bad", "hang"))
    return checks_fail or read(f"{RUN_DIRECTORY}/tracked/file") != "0\n" or bool(host.neighbour and host.neighbour.silent)


def truth_of_rival(rival: Rival) -> Truth:
    """A rival is no daemon. It has no address, and so its adverts are all that the host can learn of it."""
    return Truth("its rival", advertised=frozenset(rival.instance.advertised if rival.is_heard else ()), is_asked=False)
