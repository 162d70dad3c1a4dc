"""Live failovers with the file of getting-started.md. contrib/demo runs it as `demo_live.py DAEMON`.

The machines are those of test/data/article. First nginx stops on the master and doctor names the cause, then
keepalivedctl moves the VIP back, and then nginx stops with --fast-failover.

Everything is observed from outside the daemons: their states from syslog, the master
from captured adverts, the VIP from netlink, and the requests from a web client.
"""

import contextlib
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test"))

from demo_forecast import configuration, show_forecasts  # noqa: E402
from demo_screen import Screen  # noqa: E402
from lab import rights  # noqa: E402
from lab.article import VIRTUAL_ADDRESS, Article, Balancer  # noqa: E402
from lab.laboratory import Laboratory  # noqa: E402
from lab.operator_view import ctl_beside  # noqa: E402
from lab.watch import WaitTimeout  # noqa: E402
from lab.web_client import WebClient  # noqa: E402

STATE = re.compile(r"Entering (MASTER|BACKUP|FAULT) STATE")
STATE_LABELS = {"MASTER": "MASTER", "BACKUP": "backup", "FAULT": "fault"}
STATE_PHRASES = {"fault": "in fault: its check fails"}
# The states of A and B, and the node that holds the VIP.
Snapshot = tuple[str, str, str]
FAST = "--fast-failover"
CTL = "/run/lab/keepalivedctl"
MERGE_WINDOW = 0.03
# So many lost requests in a row are an outage, and not a delay of this machine.
LOST_IN_A_ROW = 20
# The client of the planned failover: the seconds between its requests, its timeout, and its requests before and after.
# The timeout is long, so that an answer that a busy host delays is not taken for a lost one.
PLANNED_PERIOD, PLANNED_TIMEOUT, PLANNED_REQUESTS = 0.02, 5, 50


def state_of(balancer: Balancer) -> str:
    """Returns the state that the daemon last logged."""
    for _, text in reversed(balancer.syslog.lines):
        if match := STATE.search(text):
            return STATE_LABELS[match[1]]
    return "–"


class Show:
    """Draws a row whenever a state changes or the VIP moves."""

    def __init__(self, lab: Laboratory, article: Article, screen: Screen, fast: bool) -> None:
        self.lab, self.article, self.screen, self.fast = lab, article, screen, fast
        self.begin = time.time()
        self.shown: Snapshot | None = None  # the snapshot in the last row
        self.changed: float | None = None  # when the first change after that row was seen
        self.client: WebClient | None = None
        self.failed = self.recovered = 0.0  # the last answer before the outage, and the first one after it

    def row(self, what: str, moment: float | None = None) -> None:
        """Draws a row for an action or an observation of the demo, which has happened now or at `moment`."""
        self.draw_changes(settled=True)
        self._draw(moment or time.time(), self.now(), what)

    def begin_outage(self, what: str) -> None:
        """Waits until requests fail, and draws a row with the time of the last answer, before any later change."""
        assert self.client and self.shown
        requests = self.client.requests
        self.lab.watch.until(lambda: not any(page for _, _, page in requests[-LOST_IN_A_ROW:]), 10, "lost requests")
        self.failed = self.client.answered()[-1][1]
        self._draw(self.failed, self.shown, what)

    def end_of_outage(self) -> float | None:
        """Returns when the first answer after the outage has come."""
        answers = self.client.answered(self.failed) if self.client and self.failed else []
        return answers[0][1] if answers else None

    def _draw(self, moment: float, seen: Snapshot, what: str) -> None:
        self.shown, self.changed = seen, None
        self.screen.row(moment - self.begin, *seen, what)

    def now(self) -> Snapshot:
        holders = [one.name for one in self.balancers() if one.node.holds(VIRTUAL_ADDRESS)]
        a, b = self.balancers()
        return state_of(a), state_of(b), "+".join(holders) or "–"

    def balancers(self) -> tuple[Balancer, Balancer]:
        return self.article.a, self.article.b

    def until(self, predicate: Callable[[], object], within: float, what: str) -> None:
        """Waits until the predicate is true, and draws each change meanwhile."""
        def poll() -> object:
            self.draw_changes()
            return predicate()
        self.lab.watch.poll(poll, within, what, pause=0.005)

    def draw_changes(self, settled: bool = False) -> None:
        """Draws one row for all changes within MERGE_WINDOW, with the time of the first."""
        seen, now = self.now(), time.time()
        if self.shown is not None and seen != self.shown:
            # A change that ends the outage may be noticed only after the answer that it has caused.
            self.changed = self.changed or self.end_of_outage() or now
            if settled or now - self.changed > MERGE_WINDOW:
                self._draw(self.changed, seen, describe(self.shown, seen))
        if self.client:
            self.screen.status(f"{now - self.begin:6.2f} s  {self.tally()}")

    def tally(self) -> str:
        pages = [page for _, _, page in (self.client.requests if self.client else ())]
        web = {last: sum(page == f"192.168.11.{last}" for page in pages) for last in (13, 14)}
        return f"answered: {web[13]:,} by web .13, {web[14]:,} by web .14; lost: {pages.count(None):,}"

    def wait(self, seconds: float) -> None:
        """Waits for a fixed time, and draws each change meanwhile."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.lab.watch.observe(min(0.1, max(0.0, end - time.monotonic())))
            self.draw_changes()

    def answered_since(self, moment: float, count: int) -> bool:
        return self.client is not None and len(self.client.answered(moment)) >= count


def describe(before: Snapshot, after: Snapshot) -> str:
    """Describes the difference between two snapshots."""
    names = ("A", "B")
    changed = [f"{name} is {STATE_PHRASES.get(new, new)}" for name, old, new in zip(names, before, after) if old != new]
    if before[2] != after[2]:
        changed.append(f"{after[2]} has the VIP" if after[2] != "–" else "no node holds the VIP")
    return ", ".join(changed)


def start(show: Show, balancer: Balancer) -> None:
    text = configuration()
    # In a user namespace no other user exists, and curl does not belong to root.
    if rights.has_one_user():
        text = text[text.index("vrrp_script"):]
    balancer.namespace.write("/etc/keepalived/keepalived.conf", text)
    balancer.namespace.write("/etc/default/sempervivum", f'SEMPERVIVUM_ARGS="{FAST if show.fast else ""}"\n')
    show.row(f"service keepalived start, on {balancer.name}")
    balancer.service("start")


def run_scenario(show: Show) -> None:
    """Runs the failover. Raises WaitTimeout if a step times out."""
    a, b = show.balancers()
    start(show, a)
    show.until(lambda: show.now() == ("MASTER", "–", "A"), 20, "the VIP on A")
    start(show, b)
    show.until(lambda: show.now()[1] == "backup", 10, "B as backup")
    show.client = WebClient(show.article.client.namespace, VIRTUAL_ADDRESS, show.lab.watch)
    show.until(lambda: show.answered_since(0, 1), 5, "a first answer")
    show.row("a client sends requests continuously")
    # nginx then stops about midway between two checks.
    show.wait(3)
    a.stop_nginx()
    show.begin_outage("nginx stops on A: the last answer")
    show.until(lambda: show.end_of_outage() and show.now() == ("fault", "MASTER", "B"), 20, "an answer through B")
    show.recovered = show.end_of_outage() or 0
    show.row("the first answer through B", show.recovered)
    show.until(lambda: show.answered_since(show.recovered, 100), 10, "more answers through B")


def show_failure(show: Show) -> float:
    """Stops nginx on the master, and returns the outage in seconds."""
    show.screen.heading()
    try:
        run_scenario(show)
    finally:
        if show.client:
            show.client.close()
    show.screen.rule()
    seconds = show.recovered - show.failed
    cause = "port 80 is closed for 250 ms, then the check runs" if show.fast else "the wait for A's next check, and 0.6 s for B"
    show.screen.figure("outage", milliseconds(seconds), cause)
    pages = {page for _, _, page in show.client.answered(show.recovered)} if show.client else set()
    conclude(show.screen, len(pages) == len(show.article.webs), f"{VIRTUAL_ADDRESS} moved from A to B, and both web servers answer again")
    return seconds


def show_repair(show: Show) -> None:
    """Asks doctor for the cause on A, and starts its nginx again."""
    a, _ = show.balancers()
    found = a.namespace.run(CTL, "doctor", check=False)
    show.screen.command("A# keepalivedctl doctor", found)
    conclude(show.screen, "tracked script failed (web)" in found, "doctor names the check that fails")
    show.screen.command("A# nginx", "")
    a.start_nginx()
    show.lab.watch.poll(lambda: "ready to take over" in a.namespace.run(CTL, "health", check=False), 20, "A as a ready backup")
    conclude(show.screen, show.now() == ("backup", "MASTER", "B"), "nopreempt: A is healthy again, and B keeps the VIP")


def show_planned_failover(show: Show) -> None:
    """Moves the VIP from B back to A with keepalivedctl, while a client counts its requests."""
    a, b = show.balancers()
    watch = show.lab.watch
    with contextlib.closing(WebClient(show.article.client.namespace, VIRTUAL_ADDRESS, watch, PLANNED_PERIOD, PLANNED_TIMEOUT)) as client:
        watch.until(lambda: len(client.answered()) >= PLANNED_REQUESTS, 30, "answers through B")
        for command in ("status", "failover"):
            show.screen.command(f"B# keepalivedctl {command}", b.namespace.run(CTL, command))
        a.node.wait_holds(VIRTUAL_ADDRESS)
        b.node.wait_lacks(VIRTUAL_ADDRESS)
        moved = time.time()
        watch.until(lambda: len(client.answered(moved)) >= PLANNED_REQUESTS, 30, "answers through A")
    show.screen.command("A# keepalivedctl status", a.namespace.run(CTL, "status"))
    show.screen.line()
    garp = show.lab.capture.announcements(VIRTUAL_ADDRESS, since=client.requests[0][0], node="A")[0]
    conclude(show.screen, *evaluate_requests(client.requests, garp.stamp))


def evaluate_requests(requests: list[tuple[float, float, str | None]], moved: float) -> tuple[bool, str]:
    """No request may fail but one whose connection is open when the VIP moves, because the new master does not know it."""
    failed = [(begin, end) for begin, end, page in requests if page is None]
    text = f"the VIP moved from B to A: {len(requests):,} requests, {len(failed):,} lost"
    if failed and all(begin <= moved <= end for begin, end in failed):
        return True, f"{text}; its connection was open at that moment, and VRRP cannot move a connection"
    return not failed, text


def conclude(screen: Screen, good: bool, text: str) -> None:
    """Draws a result, and ends the demo if it is bad."""
    screen.verdict(good, text)
    if not good:
        sys.exit(1)


def milliseconds(seconds: float) -> str:
    return f"{seconds * 1000:,.0f} ms"


@contextlib.contextmanager
def running_pair(daemon: str, screen: Screen, fast: bool) -> Iterator[Show]:
    ctl = ctl_beside(daemon)
    with Laboratory({CTL: ctl} if ctl.is_file() else {}) as lab:
        with contextlib.closing(Article(lab, daemon, ROOT / "contrib/sysv/keepalived")) as article:
            yield Show(lab, article, screen, fast)


def perform(daemon: str, screen: Screen) -> None:
    screen.title("Sempervivum: live failovers between two nodes")
    screen.diagram()
    # --daemon may name keepalived, which has neither keepalivedctl nor the option.
    ctl = ctl_beside(daemon)
    if ctl.is_file() and not show_forecasts(screen, ctl):
        sys.exit(1)
    screen.part("nginx dies on the master")
    with running_pair(daemon, screen, fast=False) as show:
        usual = show_failure(show)
        if not ctl.is_file():
            return
        screen.part("Why the VIP has left A")
        show_repair(show)
        screen.part("A planned failover, while a client sends requests")
        show_planned_failover(show)
    screen.part(f'nginx dies again: the same file, with SEMPERVIVUM_ARGS="{FAST}"')
    with running_pair(daemon, screen, fast=True) as show:
        show_failure(show)
    screen.line(f"  Without the option the outage was {milliseconds(usual)}; part 2 has its range.")
    screen.next_steps(ctl)


def main(daemon: str) -> None:
    screen = Screen()
    try:
        perform(daemon, screen)
    except WaitTimeout as overdue:
        conclude(screen, False, str(overdue).splitlines()[0])
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        conclude(screen, False, f"the demo cannot go on: {error}")


if __name__ == "__main__":
    main(sys.argv[1])
