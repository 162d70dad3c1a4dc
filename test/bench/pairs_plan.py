"""What a seed of test/bench/pairs draws: an ordinary configuration, and three to five events that may overlap."""

import collections
import dataclasses
import math
import random

# A seed dwells on one theme, because rare combinations would never be drawn otherwise.
THEMES = ("anything", "scripts", "pauses")
# `occupies` is what an event needs on its nodes while it lasts. `weights` say how often it is drawn with each theme.
Kind = collections.namedtuple("Kind", "occupies weights")
KINDS = {
    "service": Kind("service", (3, 2, 1)),  # The service fails, and its check script with it.
    "link": Kind("link", (3, 6, 1)),  # One cable is out.
    "partition": Kind("network", (2, 1, 0)),  # The node reaches the client, but not its peers.
    "cut-off": Kind("network", (2, 0, 1)),  # It reaches nobody, and its links stay up.
    "lost-adverts": Kind("network", (2, 1, 1)),  # Only its adverts are lost.
    "foreign": Kind("foreign", (3, 0, 0)),  # Another cluster advertises another VIP.
    "power": Kind("daemon", (3, 0, 3)),
    "stop": Kind("daemon", (3, 1, 1)),
    "restart": Kind("daemon", (3, 5, 1)),
    "reload": Kind("daemon", (3, 1, 1)),
    "sigstop": Kind("daemon", (0.5, 0, 3)),  # Its processes stand still, while its kernel answers.
    "vm-pause": Kind("daemon", (0.5, 0, 3)),  # Its kernel is silent too.
}
PAUSES = ("sigstop", "vm-pause")
VRID = 51
PREEMPT_DELAY = 3
# Seconds between two events that occupy the same thing.
GAP = 0.5

# `owner` is "instance" or "group". The script waits `before` it starts or stops the service, and `after` that.
Script = collections.namedtuple("Script", "owner before after")


@dataclasses.dataclass
class Setup:
    """The nodes are "a", "b" and perhaps "c". Node a is the master before the first event."""

    priorities: dict
    # The last number of each node's addresses, which decides between equal priorities.
    hosts: dict
    family: int = 4
    interval: float = 1
    # The initial state of node a. The others start as BACKUP.
    state: str = "BACKUP"
    # A line of the instance, or "".
    preempt: str = ""
    # The weight of the check script, or None if there is no script.
    weight: int | None = None
    unicast: bool = False
    vmac: bool = False
    # A second instance on a second network, in a sync group with the first.
    group: bool = False
    # Our daemon gets --handover.
    handover: bool = False
    # The notify scripts by state.
    scripts: dict = dataclasses.field(default_factory=dict)

    @property
    def nodes(self):
        return "".join(self.priorities)

    @property
    def networks(self):
        return range(2 if self.group else 1)

    @property
    def is_plain(self):
        """Whether it has neither notify scripts nor --handover."""
        return not self.scripts and not self.handover


@dataclasses.dataclass(frozen=True)
class Event:
    """Times are in seconds, and `length` is None for what lasts to the end. Only a pause has several `nodes`, in the
    order in which they wake. `detail` is the network of a link, the new priority of a reload, or the VRID and the
    priority of another cluster."""

    at: float
    kind: str
    nodes: str
    length: float | None = 0
    detail: object = None

    def __str__(self):
        length = {None: " for good", 0: ""}.get(self.length, f" {self.length}s")
        return f"{self.at} {self.kind} {self.nodes}{length}" + ("" if self.detail is None else f" [{self.detail}]")

    def stretched(self, factor):
        return dataclasses.replace(self, at=self.at * factor, length=self.length and self.length * factor)


def draw(seed):
    """Returns the setup and the events, which depend on the seed alone."""
    source = random.Random(seed)
    theme = source.choice(THEMES)
    setup = draw_setup(source, theme == "scripts")
    return setup, draw_events(source, theme, setup)


def draw_setup(source, dwells_on_scripts):
    chance = lambda usual, with_scripts=None: source.random() < (with_scripts if with_scripts and dwells_on_scripts else usual)
    priorities = source.choice(((150, 100, 50), (101, 100, 99), (100, 100, 100)))
    preempt = source.choice([""] * 6 + ["nopreempt"] * 3 + [f"preempt_delay {PREEMPT_DELAY}"])
    if chance(0, 0.6):  # The VIP then returns while scripts still run.
        priorities, preempt = (150, 100, 50), ""
    nodes = "abc" if chance(0.25) else "ab"
    setup = Setup(dict(zip(nodes, priorities)), dict(zip(nodes, (source.choice((1, 4)), 2, 3))), preempt=preempt)
    setup.family = 6 if chance(0.25) else 4
    setup.interval = 0.5 if chance(0.2) else 1
    setup.state = "BACKUP" if preempt else source.choice(("MASTER", "BACKUP"))
    setup.unicast = chance(0.35)
    setup.vmac = not setup.unicast and chance(0.25)
    setup.group = chance(0.2, 0.5)
    setup.handover = chance(0.1, 0.5)
    # A weight moves no VIP in a sync group or with nopreempt.
    setup.weight = source.choice((None, 0, 0) if setup.group or preempt == "nopreempt" else (None, 0, -60, 60))
    if chance(0.2, 1):
        setup.scripts = draw_scripts(source, setup.group, dwells_on_scripts)
    return setup


def draw_scripts(source, has_group, dwells_on_scripts):
    """The script of one state is slow."""
    slow = source.choice(["master", "backup", "stop"] + ["fault"] * (4 if dwells_on_scripts else 2))
    owners = (("instance", "instance"), ("group", "group"), ("group", "instance"), ("group", "instance"))
    of_master, of_others = source.choice(owners) if has_group else owners[0]
    scripts = {}
    for state in ["master", "backup", "fault"] + ["stop"] * (slow == "stop" or source.random() < 0.6):
        seconds = source.choice((3, 8, 8, 8) if state == slow else (0, 0, 0, 0, 0.5, 1))
        # A script either works first, or acts at once and then sends a mail.
        times = (seconds, 0) if source.random() < 0.5 else (0, seconds)
        scripts[state] = Script(of_master if state == "master" else of_others, *times)
    return scripts


def between(source, low, high):
    """Short times are more likely."""
    return round(low * (high / low) ** source.random(), 1)


def draw_events(source, theme, setup):
    events, busy_until, at, count = [], collections.defaultdict(float), 0.0, source.randint(3, 5)
    while len(events) < count:
        may_last = sum(one.length is None for one in events) < len(setup.nodes) - 1
        event = draw_event(source, theme, setup, at, may_last)
        needs = [(node, KINDS[event.kind].occupies) for node in event.nodes]
        # If no script checks the service, only luck decides who is better off when it fails.
        is_noticed = event.kind != "service" or setup.weight is not None
        if is_noticed and all(busy_until[need] <= at for need in needs):
            events.append(event)
            busy_until.update(dict.fromkeys(needs, math.inf if event.length is None else at + event.length + GAP))
            at = round(at + between(source, 0.5, 8), 1)
    return events


def draw_event(source, theme, setup, at, may_last):
    kind, = source.choices(list(KINDS), [one.weights[THEMES.index(theme)] for one in KINDS.values()])
    node = source.choice("aa" + setup.nodes)
    if kind in PAUSES:
        everybody = "".join(source.sample(setup.nodes, len(setup.nodes)))
        return Event(at, kind, source.choice((node, node, everybody)), between(source, 2, 10))
    if kind in ("power", "stop", "service") and may_last and source.random() < 0.3:
        return Event(at, kind, node, None)
    if kind == "restart":
        return Event(at, kind, node)
    if kind == "reload":
        return Event(at, kind, node, detail=source.choice((None, None, 90, 200)))
    if kind == "link":
        return Event(at, kind, node, between(source, 0.3, 4 if theme == "scripts" else 12), source.choice(setup.networks))
    if kind == "foreign":
        return Event(at, kind, node, between(source, 2, 12), (source.choice((VRID, VRID, 77)), source.choice((50, 200))))
    return Event(at, kind, node, between(source, 0.3 if kind in ("stop", "service") else 2, 12))


def describe(setup, events):
    """Returns the whole plan in one line."""
    words = [f"IPv{setup.family}", "/".join(map(str, setup.priorities.values())), setup.state, setup.preempt, f"int={setup.interval}"]
    words += [flag for flag in ("unicast", "group", "vmac", "handover") if getattr(setup, flag)]
    words += [] if setup.weight is None else [f"check={setup.weight}"]
    words += [f"{one.owner[0]}.{state}={one.before}+{one.after}" for state, one in setup.scripts.items()]
    return " ".join(filter(None, words)) + ": " + ", ".join(map(str, events))
