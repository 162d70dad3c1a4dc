"""Which failure meets which event in which scenario."""

import dataclasses
import fnmatch
import itertools
import random

from faults.events import EVENTS, Event
from faults.failures import CALLS, FAILURES, NONE, Failure
from faults.scenarios import SCENARIOS, Scenario

# Each scenario has the events that reach code which the scenarios before it do not.
PAIRS = {
    "plain": """nothing peer-stops peer-preempts file-fails file-recovers script-fails script-recovers link-fails link-recovers
                link-is-replaced vip-is-removed reload-adds reload-removes vrrp-crashes handover mid-handover start stop dump
                ctl-status ctl-reload-adds ctl-failover ctl-failback ctl-maintenance-on ctl-maintenance-off""",
    "group": "peer-stops peer-preempts file-fails script-recovers handover ctl-failover",
    "vmac": "peer-stops peer-preempts link-is-replaced reload-adds vrrp-crashes handover start stop",
    "routes": "peer-stops file-fails link-recovers vip-is-removed ctl-reload-removes stop",
    "ipv6": "peer-stops peer-preempts link-is-replaced ctl-maintenance-on stop",
    "unicast": "peer-stops peer-preempts link-is-replaced reload-adds vrrp-crashes handover",
    "version2": "peer-stops peer-preempts vrrp-crashes handover",
    "director": """nothing tcp-fails tcp-recovers misc-fails misc-recovers reload-adds reload-removes checkers-crashes handover
                   mid-handover start stop ctl-drain ctl-ready""",
    "web": "nothing tcp-fails tcp-recovers reload-adds checkers-crashes fetch-crashes handover start stop",
    "bfd": "nothing gateway-fails gateway-recovers reload-adds reload-removes bfd-crashes handover start",
    "burst": "gateway-fails gateway-recovers",
}
# The kinds of calls that the daemon makes at any event, when it sets something up, when it serves a client, and when it
# checks servers.
ALWAYS = ("send", "receive", "poll", "fork", "exec", "open", "descriptor", "epoll", "socket")
SETTING_UP = ("option", "bind", "memory", "write")
SERVING = ("accept", "memory", "write")
CHECKING = ("connect", "port")
# A process starts during these events.
STARTING = ("-crashes", "mid-handover", "start")
# Further kinds, by a pattern of the event's name.
SPECIAL = {"*-crashes": ("inotify", "lock", "store", "stat", "read"), "*reload-*": ("stat", "read"), "file-*": ("read",),
           "start": ("inotify", "lock", "store", "stat", "read", "connect"),
           "ctl-*": ("store",), "mid-handover": ("accept", "connect", "lock", "inotify", "read"),
           "dump": ("store",), "stop": ("write", "option"), "peer-*": ("option", "memory")}
# Tracing hundreds of sessions is too slow for more.
IN_A_BURST = ("vrrp-stalls", "parent-stalls", "bfd-stalls", "vrrp-dies", "bfd-dies", "send-ENOBUFS")
# The parent can only be killed where the event does not need it.
WITHOUT_PARENT = ("nothing", "peer-stops", "file-fails", "tcp-fails", "gateway-fails")
FAILURES_OF_A_SAMPLED_PAIR = 4


@dataclasses.dataclass(frozen=True)
class Combination:
    scenario: Scenario
    event: Event
    failure: Failure

    @property
    def name(self):
        return f"{self.scenario.name}/{self.event.name}/{self.failure.name}"

    @property
    def control(self):
        """The same without a failure."""
        return dataclasses.replace(self, failure=NONE)


def named(name):
    """Any combination, also one that everything() leaves out; None if a part of the name is unknown."""
    parts = [table.get(part) for table, part in zip((SCENARIOS, EVENTS, FAILURES), name.split("/"))]
    return Combination(*parts) if name.count("/") == 2 and all(parts) else None


def kinds_of_calls(scenario, event):
    special = [kind for pattern, kinds in SPECIAL.items() if fnmatch.fnmatch(event.name, pattern) for kind in kinds]
    kinds = dict.fromkeys((*ALWAYS, *SETTING_UP * event.sets_up, *SERVING * event.serves, *CHECKING * scenario.director, *special))
    # A new checker process connects to the stand-in for IPVS, where the kernel's socket would need no port.
    return [kind for kind in kinds if kind != "port" or not event.name.endswith(STARTING)]


def signals(scenario, event):
    if event.name.endswith(STARTING):
        return ["parent-stalls"] * event.before.running
    own = scenario.processes[3:]
    names = ["parent-stalls", *(f"{role}-{how}" for role in ("vrrp", *own) for how in ("stalls", "dies"))]
    names += ["parent-dies"] * (event.name in WITHOUT_PARENT)
    return names + ["status-stalls", "status-dies"] * (event.name in ("ctl-status", "ctl-reload-adds", "handover", "stop"))


def everything():
    """Each pair of a scenario and an event meets each kind of call with one error, and the errors take turns."""
    errors = {kind: itertools.cycle(names.split()) for kind, (_, names) in CALLS.items()}
    found = []
    for scenario, event in ((SCENARIOS[name], EVENTS[event]) for name, events in PAIRS.items() for event in events.split()):
        if scenario.name == "burst":
            names = IN_A_BURST
        else:
            names = [*(f"{kind}-{next(errors[kind])}" for kind in kinds_of_calls(scenario, event)), "rlimit-nofile",
                     *("no-blocks", "no-inodes") * (event.sets_up or event.serves), *signals(scenario, event)]
        found += [Combination(scenario, event, FAILURES[name]) for name in ("none", *names)]
    return found


def sample(combinations, count, seed):
    """About `count` of them. Several share a pair, because each pair needs a run without a failure."""
    chance, pairs, found = random.Random(seed), {}, []
    for one in combinations:
        if one.failure is not NONE:
            pairs.setdefault(one.control.name, []).append(one)
    for some in chance.sample(list(pairs.values()), len(pairs)):
        if len(found) < count:
            found += [some[0].control, *chance.sample(some, min(len(some), FAILURES_OF_A_SAMPLED_PAIR))]
    return found
