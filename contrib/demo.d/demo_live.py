"""Live failovers with the files of test/data/nginx_pair. contrib/demo runs it as `demo_live.py DAEMON`.
With the further argument --ctl-is-being-built, standard input has the progress of that build, and ends when it is done.

`keepalived --check` finds a misspelt keyword. Then nginx stops on the master, its check script restarts the daemon, and
the VIP moves. Finally keepalivedctl moves the VIP back, and compares the files of both nodes.

Everything is observed from outside the daemons: their states from syslog, the master
from captured adverts, the VIP from netlink, and the requests from a web client.
"""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test"))

from demo_forecast import SETUP, Result, require_ctl, run, show_comparison, show_misspelt_keyword  # noqa: E402
from demo_screen import Screen  # noqa: E402
from lab import oracle  # noqa: E402
from lab.laboratory import Laboratory  # noqa: E402
from lab.nginx_pair import CONFIG, Balancer, NginxPair  # noqa: E402
from lab.operator_view import ctl_beside  # noqa: E402
from lab.watch import WaitTimeout  # noqa: E402
from lab.web_client import WebClient  # noqa: E402

STATE = re.compile(r"Entering (MASTER|BACKUP|FAULT) STATE|^(Stopping)$")
STATE_LABELS = {"MASTER": "MASTER", "BACKUP": "backup", "FAULT": "fault", "Stopping": "stopping"}
# The states of A and B, and the node that holds the VIP.
Snapshot = tuple[str, str, str]
CTL = "/run/lab/keepalivedctl"
MERGE_WINDOW = 0.03
# Without nopreempt, A would take the VIP back after its master down interval, which is shorter than this many seconds.
PREEMPTION_TIME = 3.6
# The client of the planned failover: the seconds between its requests, its timeout, and its requests before and after.
# The timeout is long, so that an answer that a busy host delays is not taken for a lost one.
PLANNED_PERIOD, PLANNED_TIMEOUT, PLANNED_REQUESTS = 0.02, 5, 10


def state_of(balancer: Balancer) -> str:
    """Returns the state that the daemon last logged."""
    for text in reversed(balancer.words()):
        if match := STATE.search(text):
            return STATE_LABELS[match[1] or match[2]]
    return "–"


class Timeline:
    """Draws a row whenever a state changes, the VIP moves, or A's check script logs a line."""

    def __init__(self, lab: Laboratory, pair: NginxPair, screen: Screen) -> None:
        self.lab, self.pair, self.screen = lab, pair, screen
        self.begin = time.time()
        self.shown = self.now()  # the snapshot in the last row
        self.changed: float | None = None  # when the first change after that row was seen
        self.script_lines = 0  # how many lines of the script's log have been drawn
        self.client: WebClient | None = None

    def now(self) -> Snapshot:
        a, b = self.pair.a, self.pair.b
        return state_of(a), state_of(b), "+".join(one.name for one in (a, b) if one.node.holds(SETUP.vip)) or "–"

    def row(self, what: str) -> None:
        """Draws a row for an action or an observation of the demo."""
        self._draw_changes(settled=True)
        self._draw(time.time(), self.shown, what)

    def until(self, predicate: Callable[[], object], within: float, what: str) -> None:
        """Waits until the predicate is true, and draws each change meanwhile."""
        def poll() -> object:
            self._draw_changes()
            return predicate()
        self.lab.watch.poll(poll, within, what, pause=0.005)

    def _draw(self, moment: float, seen: Snapshot, what: str) -> None:
        self.shown, self.changed = seen, None
        self.screen.row(moment - self.begin, *seen, what)

    def _draw_changes(self, settled: bool = False) -> None:
        """Draws one row for all changes within MERGE_WINDOW, with the time of the first."""
        seen, now = self.now(), time.time()
        for line in self.pair.a.script_log()[self.script_lines:]:
            self.script_lines += 1
            self._draw(now, self.shown, f"A's script: {line}")
        if seen != self.shown:
            self.changed = self.changed or now
            if settled or now - self.changed > MERGE_WINDOW:
                self._draw(self.changed, seen, describe(self.shown, seen))
        answers = f"  {len(self.client.answered()):,} requests answered" if self.client else ""
        self.screen.status(f"{now - self.begin:6.2f} s{answers}")


def describe(before: Snapshot, after: Snapshot) -> str:
    """Describes the difference between two snapshots."""
    changed = [f"{name} is {new}" for name, old, new in zip("AB", before, after) if old != new]
    if before[2] != after[2]:
        changed.append(f"{after[2]} has the VIP" if after[2] != "–" else "no node has the VIP")
    return ", ".join(changed)


def check_on(balancer: Balancer, text: str) -> Result:
    """Installs the text as the node's keepalived.conf, and checks it there."""
    balancer.namespace.write(CONFIG, text)
    return run(balancer.namespace.command("keepalived", "--check"))


def stop_nginx(timeline: Timeline, client: WebClient) -> None:
    """Stops nginx on the master A, and follows the failover. Raises WaitTimeout if a step times out."""
    lab, a, screen = timeline.lab, timeline.pair.a, timeline.screen

    def both_answer(since: float) -> bool:
        return {page for _, _, page in client.answered(since)} == set(SETUP.weights)

    timeline.until(lambda: both_answer(0), 5, "answers through A")
    timeline.row("a client gets answers through A")
    timeline.row("nginx dies on A (nginx -s stop)")
    a.stop_nginx()
    timeline.until(lambda: timeline.now() == ("backup", "MASTER", "B"), 20, "the VIP on B, and A as backup")
    restarted = time.time()
    moved = next(advert.stamp for advert in lab.capture.adverts(node="B"))
    timeline.until(lambda: both_answer(moved), 10, "answers through B")
    timeline.row("the client gets answers through B")
    timeline.until(lambda: lab.capture.adverts(since=restarted + PREEMPTION_TIME), 10, "further adverts")
    kept = oracle.masters(lab.capture.adverts()) == ["A", "B"] and timeline.now() == ("backup", "MASTER", "B")
    timeline.row("B still has the VIP" if kept else "B has not kept the VIP")
    screen.rule()
    screen.conclude(a.script_log() == [SETUP.nginx_missing, SETUP.nginx_started] and a.syslog.logged("^Starting Keepalived", 2),
                    "The script has restarted nginx, and then the daemon that runs it.")
    answers = [end for _, end, _ in client.answered()]
    outage = max(later - earlier for earlier, later in zip(answers, answers[1:]))
    screen.conclude(both_answer(restarted + PREEMPTION_TIME - 1),
                    f"Requests go on. They paused for {outage:.1f} s, until the next check (every 2 s).")
    screen.conclude(kept, "A has the higher priority, but `nopreempt` keeps the VIP on B.")


def show_failure(lab: Laboratory, pair: NginxPair, screen: Screen) -> None:
    screen.part("The pair runs, and nginx dies on the master")
    screen.heading()
    timeline = Timeline(lab, pair, screen)
    timeline.row("service keepalived start, on A and B")
    pair.start()
    timeline.until(lambda: timeline.now() == ("MASTER", "backup", "A"), 20, "the VIP on A, and B as backup")
    with contextlib.closing(WebClient(pair.client.namespace, SETUP.vip, lab.watch)) as timeline.client:
        stop_nginx(timeline, timeline.client)


def read_input() -> bytes | None:
    """Returns what standard input has now, or None at its end."""
    try:
        return os.read(sys.stdin.fileno(), 65536) or None
    except BlockingIOError:
        return b""


def wait_for_build(lab: Laboratory, screen: Screen) -> None:
    """Shows the lines of progress on standard input, until that ends. The pair keeps running meanwhile."""
    os.set_blocking(sys.stdin.fileno(), False)
    # These lines are out of date.
    read_input()
    while (lines := read_input()) is not None:
        for line in lines.decode(errors="replace").splitlines():
            screen.progress(line)
        lab.watch.observe(0.1)


def show_planned_failover(lab: Laboratory, pair: NginxPair, screen: Screen) -> None:
    """Moves the VIP from B back to A with keepalivedctl, while a client counts its requests."""
    screen.part("Beyond keepalived: see the state, and move the VIP without an outage")
    with contextlib.closing(WebClient(pair.client.namespace, SETUP.vip, lab.watch, PLANNED_PERIOD, PLANNED_TIMEOUT)) as client:
        lab.watch.until(lambda: len(client.answered()) >= PLANNED_REQUESTS, 30, "answers through B")
        for command in ("status", "failover"):
            screen.command(f"B# keepalivedctl {command}", pair.b.namespace.run(CTL, command))
        pair.a.node.wait_holds(SETUP.vip)
        pair.b.node.wait_lacks(SETUP.vip)
        moved = time.time()
        lab.watch.until(lambda: len(client.answered(moved)) >= PLANNED_REQUESTS, 30, "answers through A")
    garp = lab.capture.announcements(SETUP.vip, since=client.requests[0][0], node="A")[0]
    screen.conclude(*evaluate_requests(client.requests, garp.stamp))


def evaluate_requests(requests: list[tuple[float, float, str | None]], moved: float) -> tuple[bool, str]:
    """No request may fail but one whose connection is open when the VIP moves, because the new master does not know it."""
    failed = [(begin, end) for begin, end, page in requests if page is None]
    text = f"The VIP moved back to A: {len(requests):,} requests, {len(failed):,} lost."
    if failed and all(begin <= moved <= end for begin, end in failed):
        return True, f"{text} Its connection was open at that moment, and VRRP cannot move a connection."
    return not failed, text


def perform(daemon: pathlib.Path, screen: Screen, is_ctl_being_built: bool) -> None:
    ctl = ctl_beside(daemon) if is_ctl_being_built else require_ctl(daemon)
    screen.title("Sempervivum runs an unchanged keepalived.conf")
    screen.diagram()
    with Laboratory() as lab, contextlib.closing(NginxPair(lab, SETUP, daemon, ROOT / "contrib/sysv/keepalived")) as pair:
        show_misspelt_keyword(screen, "A# keepalived --check", lambda text: check_on(pair.a, text))
        show_failure(lab, pair, screen)
        if is_ctl_being_built:
            wait_for_build(lab, screen)
        shutil.copy(ctl, pair.b.namespace.path(CTL))
        show_planned_failover(lab, pair, screen)
    show_comparison(screen, ctl)
    screen.next_steps(ctl)


def main(daemon: pathlib.Path, is_ctl_being_built: bool) -> None:
    screen = Screen()
    try:
        perform(daemon, screen, is_ctl_being_built)
    except WaitTimeout as overdue:
        screen.conclude(False, str(overdue).splitlines()[0])
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        screen.conclude(False, f"The demo cannot go on: {error}")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), "--ctl-is-being-built" in sys.argv[2:])
