"""Replays our daemon's report and checks that the same decisions are made at the same times."""

import itertools
import json
import operator
import pathlib

from twin.host import PARENT_PID, RUN_DIRECTORY, Host, read

REPORT, SOCKET = f"{RUN_DIRECTORY}/report", PARENT_PID.replace(".pid", ".sock")
# A report's times are rounded.
ROUNDING = 0.001
# A live event names the failed tracker after these reasons. A router's recorded input says only that something has failed.
WITH_A_CAUSE = ("faulted", "group_faulted")


def decision(event: dict) -> tuple:
    text = event["text"].partition(": ")[0] if event["reason"] in WITH_A_CAUSE else event["text"]
    return event["reason"], event["from"], event["to"], text


def moves(events: list[dict]) -> dict[str, list[dict]]:
    """Returns the state changes by instance, in order."""
    changed = sorted((one for one in events if one.get("from") != one.get("to")), key=operator.itemgetter("name"))
    return {name: list(some) for name, some in itertools.groupby(changed, operator.itemgetter("name"))}


def difference(host: Host, binary: str) -> str:
    """Describes the first difference, or returns "". A restarted process has fewer events than its parent reported."""
    if not pathlib.Path(SOCKET).exists():  # Debian's, which records nothing
        return ""
    program = str(pathlib.Path(binary).parent / "ctl/keepalivedctl")
    kept = host.run(program, f"--socket={SOCKET}", "report", REPORT)
    done = host.run(program, "simulate", f"--replay={REPORT}", "--json")
    if kept.returncode or done.returncode:
        return (kept.stderr or done.stderr).strip()
    reported = moves([line["event"] for line in map(json.loads, read(REPORT).splitlines()) if line.get("kind") == "event"])
    for name, again in moves(list(map(json.loads, done.stdout.splitlines()))).items():
        first = reported.get(name, [])[-len(again):]
        same = [decision(one) == decision(other) and abs(one["at"] - other["at"]) < ROUNDING for one, other in zip(first, again)]
        if len(first) < len(again) or not all(same):
            return f"{name} decided {[one['text'] for one in first]}, and again {[one['text'] for one in again]}"
    return ""
