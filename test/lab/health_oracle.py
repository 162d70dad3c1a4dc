"""Judges the verdicts of `keepalivedctl health` against the real state of the nodes. lab.truth observes that state.

A node is a master of a VIP if it advertises the VIP or answers for it. The rules are:

  * If a VIP has several masters or none, some daemon must not say OK.
  * A master that lacks a VIP, route or rule of its file must not say OK.
  * Neither may a node that answers for a VIP which only another node advertises.
  * If none of this is the case, a daemon on an intact host must say OK or WARNING.

A router has no `health` that could report in the place of ours, so two more rules apply beside one:

  * A master must say CRITICAL if a router advertises its VIP.
  * A node must not say OK if it sends its adverts from the same MAC as a router.
"""

import dataclasses
import itertools
import json
import time

LEVELS = OK, WARNING, CRITICAL, UNKNOWN = "OK", "WARNING", "CRITICAL", "UNKNOWN"
# These warnings are about the past. They expire while a mistake lasts, so a verdict with no others counts as OK.
REMINDERS = {"past_split_brain", "near_failover", "flapping"}
# The seconds for which a verdict may lag behind a state. The manuals say that an examination is repeated after 10 s,
# and that an instance may wait for 30 s. The rest is for the examination itself, and for the age of a reply.
NOTICE, NOTICE_OF_NO_MASTER = 15, 35
# In seconds: the time between two looks at the nodes, and the time after which they must have come to rest.
PAUSE, LONGEST_UNREST = 0.25, 60
NO_REST = "health cannot be judged, because the nodes do not come to rest"


@dataclasses.dataclass(frozen=True)
class Truth:
    """The real state of a node. `vips` are those of its file, and `advertised` and `answered` are sets of VIPs too.
    `lacks` names what it should have as a master. It `is_asked` if it runs our daemon with a status socket, and it
    `is_intact` if no link or tracked object has failed. `macs` are the sources of its adverts."""

    name: str
    vips: frozenset = frozenset()
    advertised: frozenset = frozenset()
    answered: frozenset = frozenset()
    lacks: tuple = ()
    is_asked: bool = True
    is_intact: bool = True
    is_router: bool = False
    macs: frozenset = frozenset()


@dataclasses.dataclass(frozen=True)
class Verdict:
    level: str
    text: str = ""

    def __str__(self):
        return f"{self.level} ({self.text})" if self.text else self.level


@dataclasses.dataclass(frozen=True)
class Violation:
    """It counts once the state has lasted for `notice` seconds."""

    text: str
    notice: float = NOTICE


def verdict_of(status, output):
    """Reads the exit status and the output of `keepalivedctl health --json`."""
    if status not in range(LEVELS.index(UNKNOWN)) or not output.startswith("{"):
        return Verdict(UNKNOWN, output.strip())
    problems = json.loads(output)["problems"]
    present = [one["text"] for one in problems if one["kind"] not in REMINDERS]
    return Verdict(OK if LEVELS[status] == WARNING and not present else LEVELS[status], "; ".join(present))


def troubles(nodes):
    """Yields what is wrong, the nodes of which one has to say so, and the time that they have for it."""
    asked = [node for node in nodes if node.is_asked]
    for vip in sorted({vip for node in asked for vip in node.vips}):
        masters = [node.name for node in nodes if vip in node.advertised | node.answered]
        if not masters:
            yield f"{vip} has no master", asked, NOTICE_OF_NO_MASTER
        if len(masters) > 1:
            yield f"{vip} has the masters {' and '.join(masters)}", asked, NOTICE
        if any(vip in node.advertised for node in nodes):
            yield from ((f"{node.name} answers for {vip}, which another node advertises", [node], NOTICE)
                        for node in asked if vip in node.answered - node.advertised)
    yield from ((f"{node.name} is master without {node.lacks[0]}", [node], NOTICE) for node in asked if node.lacks)


def conflicts(nodes):
    """Yields what is wrong between a node and a router, that node, and the levels that it may have."""
    for router, node in itertools.product([one for one in nodes if one.is_router], [one for one in nodes if one.is_asked]):
        for vip in sorted(node.advertised & router.advertised):
            yield f"{router.name} is master of {vip} too", node, (CRITICAL,)
        for mac in sorted(node.macs & router.macs):
            yield f"{router.name} uses its MAC {mac} too", node, (WARNING, CRITICAL)


def violations(nodes, verdicts):
    """`nodes` has the Truth of each node, and `verdicts` the Verdict of each one that is asked, by its name."""
    beside_routers = [Violation(f"{node.name} says {verdicts[node.name]}, although {what}")
                      for what, node, levels in conflicts(nodes) if verdicts[node.name].level not in levels]
    return beside_routers + general_violations(nodes, verdicts)


def general_violations(nodes, verdicts):
    found = list(troubles(nodes))
    if not found:
        return [Violation(f"{node.name} says {verdicts[node.name]}, although all is sound") for node in nodes
                if node.is_asked and node.is_intact and verdicts[node.name].level not in (OK, WARNING)]
    return [Violation(f"health is OK on {' and '.join(node.name for node in witnesses)}, although {what}", notice)
            for what, witnesses, notice in found if all(verdicts[node.name].level == OK for node in witnesses)]


def judge(observe, ask, wait, rest=0.0, clock=time.monotonic):
    """Returns the first violation that outlasts its time in an unchanged state, or "" as soon as there is none.

    observe() returns the Truth of each node, ask(name) a Verdict, and wait(seconds) lets the nodes run. A verdict counts
    only if the state has been the same from `rest` seconds before the question until after the answer."""
    nodes = observe()
    begin = since = clock()
    while since < begin + LONGEST_UNREST:
        age = clock() - since
        verdicts = {node.name: ask(node.name) for node in nodes if node.is_asked} if age >= rest else None
        before, nodes = nodes, observe()
        if nodes != before:
            since = clock()
        elif verdicts is not None:
            found = violations(nodes, verdicts)
            overdue = [one.text for one in found if age > one.notice]
            if overdue or not found:
                return "".join(overdue[:1])
        wait(PAUSE)
    return NO_REST
