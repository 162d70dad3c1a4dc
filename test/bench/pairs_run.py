"""Takes several sites of test/bench/pairs through the same events at the same time."""

import collections
import contextlib
import dataclasses
import functools
import time

from bench.pairs_plan import PREEMPT_DELAY
from bench.pairs_site import Site

# All times are in seconds, and the first event is at 0.
# The time between two requests of the client.
TICK = 0.04
# The time from the first boot to the first event, and between two boots.
WARM_UP, BOOT_GAP = 7.0, 1.3
# Paused nodes wake one after the other.
WAKE_GAP = 0.1
# A site is at rest if nothing has changed for this long, beyond its slowest script and its preempt_delay.
QUIET = 8.0
LONGEST_REST = 45.0
# A run is void if the bench itself was delayed for longer.
LONGEST_LAG = 0.5
ATTEMPTS = 3

# `action` is called with each site.
Step = collections.namedtuple("Step", "at action")


class NotTried(Exception):
    """The run has no figures."""


def end_warm_up(site):
    if site.fault():
        raise NotTried(f"{site.name} is not right before the first event: {site.fault()}")
    site.end_warm_up()


def schedule(setup, events, shift):
    """Returns the steps in order. `shift` lengthens the warm-up, which changes the phases of the daemons' timers."""
    first = -WARM_UP - shift
    steps = [Step(first, Site.boot_foreign_routers), Step(-TICK, end_warm_up)]
    steps += [Step(first + number * BOOT_GAP, functools.partial(Site.boot, node=node, is_warming_up=True))
              for number, node in enumerate(setup.nodes)]
    for event in events:
        for number, node in enumerate(event.nodes):
            part = dataclasses.replace(event, nodes=node)
            steps.append(Step(event.at, functools.partial(Site.begin, event=part)))
            if event.length is not None:
                steps.append(Step(event.at + event.length + number * WAKE_GAP, functools.partial(Site.end, event=part)))
    return collections.deque(sorted(steps, key=lambda step: step.at))


def quiet_time(setup):
    slowest = max((one.before + one.after for one in setup.scripts.values()), default=0)
    return QUIET + slowest + (PREEMPT_DELAY if setup.preempt.startswith("preempt_delay") else 0)


def play(sites, steps, quiet):
    at = changed_at = steps[0].at
    limit, zero = steps[-1].at + LONGEST_REST, time.monotonic() - at
    while steps or at < min(changed_at + quiet, limit):
        while steps and steps[0].at <= at:
            changed_at, action = steps.popleft()
            for site in sites:
                action(site)
        for site in sites:
            site.ask()
        time.sleep(TICK)  # This is the client's pace; nothing is waited for.
        before, at = at, time.monotonic() - zero
        if at > 0 and at - before > LONGEST_LAG:
            raise NotTried("the machine is too busy")
        for site in sites:
            if site.meter.add(at, at - before, site.sample()):
                changed_at = at


def run_once(daemons, reference, setup, events, shift):
    with contextlib.ExitStack() as resources:
        sites = [Site(name, its_daemons, reference, setup, events, resources) for name, its_daemons in daemons.items()]
        play(sites, schedule(setup, events, shift), quiet_time(setup))
        # All figures are taken first, so that the questions to our daemons change none of them.
        results = {site: site.result() for site in sites}
        return {site.name: dataclasses.replace(result, health=site.wrong_health()) for site, result in results.items()}


def run(daemons, reference, setup, events, shift=0.0):
    """Returns the Result of each site by its name. `daemons` has the daemons of each Site. Raises NotTried."""
    for _ in range(ATTEMPTS - 1):
        with contextlib.suppress(NotTried):
            return run_once(daemons, reference, setup, events, shift)
    return run_once(daemons, reference, setup, events, shift)
