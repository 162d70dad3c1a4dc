"""Measures the cost of querying the status of a thousand virtual routers ten times a second.

Three daemons run in turn: one without a status socket, one that is not queried, and one that is queried continuously.
Measured are the CPU time of the process tree and of the VRRP process, memory and advert jitter. A query is GET
/v1/status, read to its end.
"""

import dataclasses
import statistics
import subprocess
import sys

from bench import common, scale_lab
from lab.namespace import cpu_time

COUNT, INTERVAL, PRIORITY = 1000, 1, 255
RATE = 10
SETTLING, WINDOW, JITTER_WINDOW = 1.5, 5, 8
SOCKET = "/run/keepalived/status.sock"
NO_SOCKET, UNASKED, ASKED = KINDS = ("no socket", "not asked", f"asked {RATE}/s")
# The allowed extra delay of an advert in seconds, the CPU share that answering may take, and the difference in bytes
# between two equal runs. Answering takes about 5% of a CPU, and an excess that no operator notices does not count.
LATER, SHARE = 0.0005, 0.05 + common.NOTICEABLE_LOAD
MEMORY_NOISE = 256 * 1024

ASKER = """
import socket, sys, time
due = time.monotonic()
while True:
    with socket.socket(socket.AF_UNIX) as one:
        one.connect(sys.argv[1])
        one.sendall(b"GET /v1/status HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n")
        answer = b"".join(iter(lambda: one.recv(1 << 20), b""))
    assert answer.startswith(b"HTTP/1.1 200"), answer[:200]
    print(len(answer), flush=True)
    due += 1 / float(sys.argv[2])
    time.sleep(max(0, due - time.monotonic()))
"""


@dataclasses.dataclass
class Measurement:
    """Seconds of CPU time in a second, of the VRRP process and of all; bytes; seconds."""

    vrrp: float
    tree: float
    memory: int
    jitter: tuple


def ask(machine):
    """Starts a querying process and returns it after its first answer."""
    asker = subprocess.Popen([sys.executable, "-c", ASKER, machine.inside.path(SOCKET), str(RATE)], stdout=subprocess.PIPE)
    assert asker.stdout.readline(), "nobody answers"
    return asker


def measure_one(machine, kind, jitter):
    options = (*scale_lab.OPTIONS, "--status=off") if kind == NO_SOCKET else scale_lab.OPTIONS
    machine.start("ours", scale_lab.text(COUNT, INTERVAL, PRIORITY), options)
    asker = None
    try:
        machine.wait_sending(COUNT, INTERVAL)
        asker = ask(machine) if kind == ASKED else None
        everybody = machine.settle(SETTLING)
        vrrp = everybody[1]
        before = [cpu_time(vrrp), sum(map(cpu_time, everybody))]
        machine.watch.observe(WINDOW)
        after = [cpu_time(vrrp), sum(map(cpu_time, everybody))]
        memory = scale_lab.memory(everybody)
        figures = Measurement(*((late - early) / WINDOW for early, late in zip(before, after)), memory, jitter(machine, JITTER_WINDOW))
        assert asker is None or asker.poll() is None, "a question was not answered"
        return figures
    finally:
        if asker is not None:
            asker.kill()
            asker.communicate()
        machine.stop()


def measure(machine, turns, jitter):
    """Returns {kind: Figures} as medians. For jitter, the least disturbed seconds count."""
    found = {kind: [] for kind in KINDS}
    for turn in range(turns):
        for kind in KINDS if turn % 2 == 0 else reversed(KINDS):
            common.progress(f"{COUNT} instances, {kind}")
            found[kind].append(measure_one(machine, kind, jitter))
    return {kind: Measurement(*(statistics.median(getattr(one, name) for one in each) for name in ("vrrp", "tree", "memory")),
                              tuple(map(common.lower_quartile, zip(*(second for one in each for second in one.jitter)))))
            for kind, each in found.items()}


def show(found):
    print(f"\n{f'{COUNT} instances':26}{'VRRP, CPU':>12}{'all, CPU':>12}{'PSS, MiB':>10}   jitter p50, p99, max, ms")
    for kind, one in found.items():
        times = "  ".join(f"{value * 1000:.3f}" for value in one.jitter)
        print(f"{kind:26}{one.vrrp:12.2%}{one.tree:12.2%}{one.memory / 1048576:10.1f}   {times}")


def requirements(found):
    """Returns (requirement, violations) pairs."""
    if not found:
        return
    without, unasked, asked = (found[kind] for kind in KINDS)
    later = asked.jitter[2] - unasked.jitter[2]
    more = asked.tree - unasked.tree
    yield f"asked, no advert more than {LATER * 1000} ms later", [f"{later * 1000:.3f} ms"] if later > LATER else []
    yield f"asked, at most {SHARE:.0%} of a CPU more", [f"{more:.1%}"] if more > SHARE else []
    is_noticeable = unasked.tree - without.tree > common.NOTICEABLE_LOAD
    yield ("not asked, no noticeable CPU time more",
           [f"{unasked.tree:.2%}, without a socket {without.tree:.2%}"] if is_noticeable else [])
    yield ("not asked, no memory more",
           [f"{unasked.memory}, without a socket {without.memory}"] if unasked.memory > without.memory + MEMORY_NOISE else [])
