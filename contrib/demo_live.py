"""A live failover of the setup in test/data/article: nginx stops on the master, and the VIP moves.

It runs twice: without options, and with --fast-failover.

Everything is observed from outside the daemons: their states from syslog, the master
from captured adverts, the VIP from netlink, and the requests from a web client.
"""

import argparse
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "test"))

from demo_screen import Screen  # noqa: E402
from lab.article import VIRTUAL_ADDRESS, Article, Balancer  # noqa: E402
from lab.laboratory import Laboratory  # noqa: E402
from lab.watch import WaitTimeout  # noqa: E402
from lab.web_client import WebClient, gaps  # noqa: E402

STATE = re.compile(r"Entering (MASTER|BACKUP|FAULT) STATE|^(Stopped)")
STATE_LABELS = {"MASTER": "MASTER", "BACKUP": "backup", "FAULT": "fault", "Stopped": "stopped"}
# The states of A and B, and the node that holds the VIP.
Snapshot = tuple[str, str, str]
FAST = "--fast-failover"
MIN_OUTAGE = 0.1
MERGE_WINDOW = 0.03
DIAGRAM = """
  client ── .100 ──┬── A .10  priority 200 ──┬── web .13  weight 1
                   └── B .11  priority 100 ──┴── web .14  weight 2

  192.168.11.0/24 on enp0s3; keepalived.conf (nopreempt), ha_nginx.sh and
  nginx.conf are a real setup, unchanged (test/data/article).
"""


def state_of(balancer: Balancer) -> str:
    """Returns the state that the daemon last logged."""
    for _, text in reversed(balancer.syslog.lines):
        if match := STATE.search(text):
            return STATE_LABELS[match[1] or match[2]]
    return "–"


class Show:
    """Draws a row whenever a state changes or the VIP moves."""

    def __init__(self, lab: Laboratory, article: Article, screen: Screen, fast: bool) -> None:
        self.lab, self.article, self.screen, self.fast = lab, article, screen, fast
        self.begin = time.time()
        self.shown: Snapshot | None = None  # the snapshot in the last row
        self.changed: float | None = None  # when the first change after that row was seen
        self.client: WebClient | None = None

    def row(self, what: str) -> None:
        """Draws a row for an action or an observation of the demo."""
        self.draw_changes(settled=True)
        self._draw(time.time(), self.now(), what)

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
        self.lab.watch.until(poll, within, what)

    def draw_changes(self, settled: bool = False) -> None:
        """Draws one row for all changes within MERGE_WINDOW, with the time of the first."""
        seen, now = self.now(), time.time()
        if self.shown is not None and seen != self.shown:
            self.changed = self.changed or now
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
    changed = [became(name, old, new) for name, old, new in zip(names, before, after) if old != new]
    if before[2] != after[2]:
        changed.append(f"{VIRTUAL_ADDRESS} is on {after[2]}" if after[2] != "–" else "no node holds the VIP")
    return ", ".join(changed)


def became(name: str, old: str, new: str) -> str:
    if new == "stopped":
        return f"{name} has stopped"
    return f"{name} runs again, as {new}" if old == "stopped" else f"{name} is {new}"


def run_scenario(show: Show) -> None:
    """Runs the failover. Raises WaitTimeout if a step times out."""
    article, (a, b) = show.article, show.balancers()
    show.row("service keepalived start, on A and B")
    show.shown = None
    article.start(FAST if show.fast else "")
    show.until(lambda: show.now()[:2] == ("backup", "backup"), 10, "both daemons up")
    show.row("both begin as backup and listen")
    show.until(lambda: a.node.holds(VIRTUAL_ADDRESS), 15, "the VIP on A")
    show.client = WebClient(article.client.namespace, VIRTUAL_ADDRESS, show.lab.watch)
    show.until(lambda: show.answered_since(0, 1), 5, "a first answer")
    show.row("a client sends requests continuously")
    show.wait(2)
    show.row("nginx -s stop, on A")
    a.stop_nginx()
    show.until(lambda: a.monitor_log(), 10, "the check script's log line")
    show.row("A's check script finds no nginx, starts it and calls service keepalived restart")
    show.until(lambda: b.node.holds(VIRTUAL_ADDRESS), 15, "the VIP on B")
    moved = time.time()
    show.until(lambda: show.answered_since(moved, 100), 10, "answers through B")
    show.row("requests are answered again, through B")
    show.until(lambda: a.syslog.logged(r"Entering BACKUP STATE", 2), 15, "keepalived running again on A")
    show.wait(5)
    show.row("A is healthy again; nopreempt: B keeps the VIP")


def summary(show: Show, finished: bool) -> bool:
    """Prints the statistics and the results. Returns True if the failover went as the article describes."""
    screen, requests = show.screen, show.client.requests if show.client else []
    screen.rule()
    if show.client:
        screen.figure("requests", f"{len(requests):,}", show.tally())
    for begin, end, _ in gaps(requests, MIN_OUTAGE):
        screen.figure("outage", f"{(end - begin) * 1000:,.0f} ms", f"at {begin - show.begin:.2f} s: {reason(show, begin, end)}")
    screen.line()
    verdicts = list(evaluate(show, finished))
    for good, text in verdicts:
        screen.verdict(good, text)
    return all(good for good, _ in verdicts)


def reason(show: Show, begin: float, end: float) -> str:
    """Explains an outage by whether it was before, during or after the failover."""
    first = min((advert.stamp for advert in show.lab.capture.adverts(node="B")), default=float("inf"))
    if begin >= first:
        return "a slow response on a busy host"
    if show.fast:
        return "port 80 is closed for 250 ms, then the check runs"
    return "nginx is down until the next check (interval 2)" if end < first else "failover; B's skew time is 609 ms"


def evaluate(show: Show, finished: bool) -> Iterator[tuple[bool, str]]:
    a, b = show.balancers()
    taken = [advert.stamp for advert in show.lab.capture.adverts(node="B")]
    moved = b.node.holds(VIRTUAL_ADDRESS) and not a.node.holds(VIRTUAL_ADDRESS)
    yield bool(taken) and moved, f"{VIRTUAL_ADDRESS} moved from A to B"
    pages = {page for _, _, page in show.client.answered(taken[0])} if taken and show.client else set()
    yield len(pages) == len(show.article.webs), "requests are answered again, by both web servers"
    yield (a.syslog.logged(r"Entering BACKUP STATE", 2),
           "the restart called from inside the check script completed: A runs again")
    yield finished and moved, "nopreempt: A is healthy with priority 200, B keeps the VIP with 100"


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="contrib/demo", description=__doc__.splitlines()[0])
    parser.add_argument("--plain", action="store_true", help="print no colours and no status line")
    parser.add_argument("--daemon", default=str(ROOT / "build/daemon/keepalived"), metavar="PATH",
                        help="run this keepalived binary instead of the built one")
    return parser.parse_args()


def knows_fast_failover(daemon: str) -> bool:
    """keepalived, which --daemon may name, lacks the option."""
    shown = subprocess.run([daemon, "--help"], capture_output=True, text=True, check=False)
    return FAST in shown.stdout + shown.stderr


def perform(daemon: str, screen: Screen, fast: bool) -> tuple[bool, float]:
    """Runs the failover once. Returns whether it went as described, and the seconds without an answer."""
    with Laboratory() as lab:
        article = Article(lab, daemon, ROOT / "contrib/sysv/keepalived")
        show = Show(lab, article, screen, fast)
        screen.heading()
        try:
            run_scenario(show)
            finished = True
        except WaitTimeout as overdue:
            show.row(str(overdue).splitlines()[0])
            finished = False
        good = summary(show, finished)
        if show.client:
            show.client.close()
        article.close()
    return good, sum(end - begin for begin, end, _ in gaps(show.client.requests if show.client else [], 0))


def main() -> int:
    options = arguments()
    screen = Screen(options.plain)
    screen.line()
    screen.line(screen.paint("  Sempervivum: a live failover between two nodes", "head"))
    screen.line(DIAGRAM)
    screen.line()
    good, outage = perform(options.daemon, screen, fast=False)
    if not good or not knows_fast_failover(options.daemon):
        return 0 if good else 1
    screen.line()
    screen.line(screen.paint(f'  The same failure and the same files, with SEMPERVIVUM_ARGS="{FAST}"', "head"))
    screen.line()
    good, fast_outage = perform(options.daemon, screen, fast=True)
    screen.line()
    screen.figure("no answer", f"{outage * 1000:,.0f} ms", "without options")
    screen.figure("no answer", f"{fast_outage * 1000:,.0f} ms", f"with {FAST}")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
