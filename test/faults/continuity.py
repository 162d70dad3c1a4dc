"""The continuity matrix: the states of node a, and the reloads and handovers that must not disturb them."""

import dataclasses
import random
import re

from faults.continuity_files import (BIN, FILE_CHECK, IPV6_VIP, SERVER, SLOW, SORRY_SERVER, STATIC_ADDRESS, Edit, File, misc_check, script,
                                     tracked_file)
from faults.scenarios import FILES, NOTIFIED, SERVICE, TRACKED, routing
from lab import config
from lab.config import block
from lab.truth import CTL

# The seconds of a delay or a count that is under way.
DELAY = 12
# These commands are for the trial itself. The others are for a shell in node a.
START, STOP_PEER = "start a", "stop b"
# A fact is a subject of continuity_trial.Trial.history() with its last value.
ON_A, ON_B, NOT_ON_A = ("VIP on a", True), ("VIP on b", True), ("VIP on a", False)


def weight(value):
    return (f"weight of {SERVER}", value)


@dataclasses.dataclass(frozen=True)
class State:
    """The commands `enter` lead to the fact `holds`, which the event must leave. `leave` then leads to the fact `ends`."""

    name: str
    file: File
    holds: tuple
    leave: str
    ends: tuple
    enter: tuple = ()
    prepare: str = ""
    # The nodes in the order of their starts.
    nodes: str = "ab"
    peer: File = None
    options: tuple = ()
    # `leave` takes effect after DELAY, and the event comes within that time.
    is_delayed: bool = False
    # A handover cuts or restarts this delay, as the manual says.
    needs_same_process: bool = False


@dataclasses.dataclass(frozen=True)
class Event:
    name: str
    # The names of methods of continuity_trial.Trial.
    actions: tuple = ()
    edits: Edit = Edit.NONE
    # A regular expression for the files to which the event applies.
    applies_to: str = ""
    # The first daemon is that of an earlier release.
    is_upgrade: bool = False

    @property
    def hands_over(self):
        return "hand_over" in self.actions

    def meets(self, state):
        # A check with another name is a new one, and has no count.
        if state.needs_same_process and (self.hands_over or Edit.CHECK_NAME in self.edits):
            return False
        return re.search(self.applies_to, state.file.text()) is not None


BREAK, MEND = "touch broken", "rm broken"
SET_FLAG, CLEAR_FLAG = (f"echo {number} > {TRACKED}" for number in (1, 0))
ADD_UPLINK = "ip link add uplink up type veth peer name far; ip link set far up"
CUT_UPLINK, MEND_UPLINK = "ip link set far down", "ip link set far up"
START_SERVER, END_SERVER = "cp -n /bin/sleep served; ./served 600 & echo $! > served.pid", "kill $(cat served.pid)"
CUT_BFD = "nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; add rule ip cut in udp dport 3784 drop'"
LOG_ROUTES = f"ip monitor route rule | sed -un '/10.50.0.0/s/^/ROUTES a /p' >> {NOTIFIED} &"
FIFO = (f"vrrp_notify_fifo {FILES}/fifo", f"vrrp_notify_fifo_script {BIN}/read", "vrrp_notify_priority_changes true")
AH = block("authentication", "auth_type AH", "auth_pass 1234")


def checked(*lines, seconds=0, blocks=(), **more):
    return File(blocks=(script(*lines, seconds=seconds), *blocks), **more)


def flagged(*lines):
    return File(blocks=(tracked_file(*lines),), lines=(block("track_file", "flag"),))


def with_process(*lines):
    return File(blocks=(block("vrrp_track_process served", "process served", "quorum_max 8", *lines),),
                lines=(block("track_process", "served"),))


def with_uplink(*blocks):
    return File(blocks=blocks, lines=(block("track_interface", "uplink"),))


def with_bfd(priority, neighbour, *lines):
    return File(priority, blocks=(config.bfd_session(neighbour, interval=500),), lines=lines)


def other_instance(interface, vrid, *lines):
    return block("vrrp_instance other", f"interface {interface}", f"virtual_router_id {vrid}", "advert_int 0.5",
                 block("virtual_ipaddress", "10.9.0.220/32"), *lines)


def master(name, file, **more):
    return State(name, file, ON_A, BREAK, ON_B, **more)


def backup(name, file, **more):
    return State(name, file, ON_B, STOP_PEER, ON_A, nodes="ba", **more)


def displaced(name, file, enter=BREAK, leave=MEND, **more):
    """Node a was master until `enter`."""
    return State(name, file, ON_B, leave, ON_A, (enter,), **more)


def director(name, before, leave, after, *enter, prepare="", checks=(misc_check(),), **file):
    """`before` and `after` are weights of SERVER."""
    return State(name, File(0, server_lines=checks, **file), weight(before), leave, weight(after), enter, prepare, nodes="a")


def counting(state):
    return dataclasses.replace(state, is_delayed=True, needs_same_process=True)


def starting(name, file, nodes=""):
    return State(name, file, NOT_ON_A, START, ON_A, nodes=nodes, is_delayed=True)


BFD = {"file": with_bfd(150, "10.9.0.2", block("track_bfd", "b1")), "peer": with_bfd(100, "10.9.0.1"), "nodes": "ba"}

AT_REST = (
    master("master", checked()),
    master("fast-failover", checked("weight 60", priority=90, seconds=SLOW), options=("--fast-failover",)),
    master("vmac", checked(common_lines=("use_vmac", "no_accept"))),
    master("ipv6", checked(vips=("fe80::100/64", f"{IPV6_VIP}/64"))),
    master("routes", checked(common_lines=routing("10.50.0.0/24", "10.9.0.254", 50)), prepare=LOG_ROUTES),
    master("fifo", checked("weight 60", priority=90, globals_=FIFO)),
    master("group-master", checked(has_group=True, common_lines=("nopreempt",))),
    backup("backup", checked(priority=50)),
    backup("nopreempt", checked(common_lines=("nopreempt",))),
    backup("backup-with-ah", checked(priority=50, version=2, common_lines=(AH,))),
    backup("group-backup", checked(priority=50, has_group=True)),
    backup("shared-vrid", File(50, lines=(block("unicast_peer", "10.9.0.2"),),
                               blocks=(other_instance("eth0", 1, block("unicast_peer", "10.9.0.7")),)),
           peer=File(100, lines=(block("unicast_peer", "10.9.0.1"),))),
    displaced("failed-script", checked("rise 2")),
    displaced("failed-slow-script", checked(seconds=SLOW)),
    displaced("failed-group", checked(seconds=SLOW, has_group=True)),
    displaced("lost-weight", checked("weight -70", seconds=SLOW)),
    displaced("failed-file", flagged(), SET_FLAG, CLEAR_FLAG),
    displaced("failed-link", with_uplink(), CUT_UPLINK, MEND_UPLINK, prepare=ADD_UPLINK),
    displaced("failed-process", with_process(), END_SERVER, START_SERVER, prepare=START_SERVER),
    State("bfd", holds=ON_A, leave=CUT_BFD, ends=ON_B, **BFD),
    State("failed-bfd", holds=ON_B, leave="nft delete table ip cut", ends=ON_A, prepare=CUT_BFD, **BFD),
    displaced("held", File(), f"{CTL} failover", f"{CTL} failover --back"),
    displaced("held-group", File(has_group=True), f"{CTL} failover", f"{CTL} failover --back"),
    displaced("maintenance", File(), f"{CTL} maintenance on", f"{CTL} maintenance off"),
    displaced("own-maintenance", File(), f"{CTL} maintenance on web", f"{CTL} maintenance off"),
    State("queued-notify", checked(), ON_A, "rm busy", ("INSTANCE web", "MASTER"),
          (f"touch busy broken; until grep -q FAULT {NOTIFIED}; do sleep 0.1; done; {MEND}",), options=("--notify-wait=60",)),
    director("dead-server", None, MEND, 10, BREAK),
    director("inhibited-server", 0, MEND, 10, BREAK, service_lines=("inhibit_on_failure",)),
    director("sorry-server", None, MEND, 10, BREAK, service_lines=("quorum 15", f"sorry_server {SORRY_SERVER.replace(':', ' ')}")),
    director("drained-server", 0, f"{CTL} server ready {SERVICE} {SERVER}", 10, f"{CTL} server drain {SERVICE} {SERVER}"),
    director("dynamic-weight", 5, "echo 0 > next; mv next status", 10, prepare="echo 7 > status",
             checks=(misc_check("misc_dynamic", command="weigh"),)),
)

# One state or more for each keyword and option that acts at a start.
AFTER_A_START = (
    master("owner", checked(priority=255, state="MASTER")),
    master("init-fail", checked("init_fail", seconds=SLOW)),
    master("startup-script", checked(globals_=("startup_script /bin/true", "shutdown_script /bin/true"))),
    master("static-address", checked(blocks=(block("static_ipaddress", f"{STATIC_ADDRESS}/24 dev eth0"),))),
    backup("await-link", checked(common_lines=("nopreempt",)), options=("--await-link",)),
    master("sync-daemon", checked(globals_=("lvs_sync_daemon eth0 inst web",), server_lines=(misc_check(),))),
    master("dynamic-interfaces", checked(globals_=("dynamic_interfaces",), blocks=(other_instance("uplink", 20),))),
    master("lost-interface", checked(blocks=(other_instance("uplink", 20),)), prepare=ADD_UPLINK, enter=("ip link delete uplink",)),
    backup("startup-delay", File(globals_=("vrrp_startup_delay 4",), common_lines=("nopreempt",)), enter=("sleep 3",)),
    displaced("init-file-overwrite", flagged("init_file 0 overwrite"), SET_FLAG, CLEAR_FLAG),
    State("init-file", flagged("init_file 1"), ON_A, SET_FLAG, ON_B, (f"rm {TRACKED}",), nodes="ba"),
    director("init-file-of-a-server", None, CLEAR_FLAG, 10, SET_FLAG, checks=(FILE_CHECK,),
             blocks=(tracked_file("init_file 0 overwrite"),)),
    director("alpha", 10, BREAK, None, service_lines=("alpha", "omega", "warmup 2")),
    director("alpha-down", None, MEND, 10, prepare=BREAK, service_lines=("alpha", "omega")),
    director("lvs-flush", 10, BREAK, None, globals_=("lvs_flush", "lvs_flush_on_stop", "lvs_timeouts tcp 77")),
    director("rs-init-notifies", 10, BREAK, None, globals_=("rs_init_notifies",)),
)

UNDER_WAY = (
    starting("mid-startup-delay", File(globals_=(f"vrrp_startup_delay {DELAY}",))),
    starting("mid-delay-after-boot", File(globals_=(f"vrrp_delay_after_boot {DELAY}",))),
    starting("mid-preempt-delay", File(lines=(f"preempt_delay {DELAY}",)), nodes="b"),
    counting(master("mid-fall", checked(f"fall {DELAY}"))),
    counting(displaced("mid-rise", checked(f"rise {DELAY}"))),
    counting(State("mid-terminate-delay", with_process(f"terminate_delay {DELAY}"), ON_A, END_SERVER, ON_B, prepare=START_SERVER)),
    counting(displaced("mid-link-up-delay", with_uplink(block("interface_up_down_delays", f"uplink 0.1 {DELAY}")), CUT_UPLINK, MEND_UPLINK,
                       prepare=ADD_UPLINK)),
    counting(director("mid-retry", 10, BREAK, None, checks=(misc_check(f"retry {DELAY}", "delay_before_retry 1"),))),
)
STATES = (*AT_REST, *AFTER_A_START, *UNDER_WAY)


def reload_and_handover(name, edits, applies_to=""):
    return (Event(f"reload-{name}", ("reload",), edits, applies_to), Event(f"handover-{name}", ("hand_over",), edits, applies_to))


NONE = Event("none")
BYSTANDERS = Edit.NEW_INSTANCE | Edit.NEW_SERVICE
EVENTS = (
    NONE,
    Event("reload-twice", ("reload", "reload")),
    Event("handover-twice", ("hand_over", "hand_over")),
    Event("reload-after-link-swap", ("swap_link", "reload"), applies_to="/check|/weigh"),
    *reload_and_handover("reorders", Edit.ORDER | Edit.OTHER_LINES),
    *reload_and_handover("adds-bystanders", BYSTANDERS),
    *reload_and_handover("adds-checks", Edit.NEW_CHECKS),
    *reload_and_handover("adds-member", Edit.NEW_MEMBER, "vrrp_sync_group"),
    *reload_and_handover("edits-check", Edit.CHECK | Edit.OTHER_LINES, "/check|/weigh|quorum_max"),
    *reload_and_handover("renames-check", Edit.CHECK_NAME, "vrrp_script|track_file"),
    *reload_and_handover("renames", Edit.NAMES, "vrrp_instance"),
    Event("upgrade", ("hand_over",), is_upgrade=True),
    Event("upgrade-adds-bystanders", ("hand_over",), BYSTANDERS, is_upgrade=True),
)


@dataclasses.dataclass(frozen=True)
class Cell:
    state: State
    event: Event

    @property
    def name(self):
        return f"continuity/{self.state.name}/{self.event.name}"

    @property
    def control(self):
        return Cell(self.state, NONE)


def everything(with_upgrades):
    return [Cell(state, event) for state in STATES for event in EVENTS if event.meets(state) and (with_upgrades or not event.is_upgrade)]


def sample(cells, count, seed):
    """Returns up to `count` of them: one reload and one handover for each of some states."""
    chance, found = random.Random(f"continuity {seed}"), []
    for state in chance.sample(STATES, len(STATES)):
        for hands_over in (False, True):
            if some := [one for one in cells if one.state is state and one.event is not NONE and one.event.hands_over == hands_over]:
                found.append(chance.choice(some))
    return found[:count]
