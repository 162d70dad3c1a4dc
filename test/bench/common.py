"""What the benches share: options, the state of the machine, figures, the table's cells."""

import argparse
import json
import os
import pathlib
import platform
import statistics
import subprocess
import sys
import time

from lab import keepalived

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUSY_LIMIT = 0.15
# In seconds. No operator notices a smaller difference in a start, a reload or the time of an advert.
NOTICEABLE = 0.005
# As a share of one CPU. No operator notices a smaller difference in load.
NOTICEABLE_LOAD = 0.02
KINDS = ("ours", "keepalived")
# The daemon and the observers get a CPU each, so that they do not delay each other.
DAEMON_CPU, OBSERVER_CPU = 0, 1
BUILD_COMMAND = "CXX=$(contrib/tools/compiler) meson setup build-optimized -Dunit_tests=false && ninja -C build-optimized"


def optimized_daemon(path):
    """Refuses a daemon whose build directory is not optimised. An installed daemon has none, and is accepted."""
    facts = pathlib.Path(path).resolve().parent.parent / "meson-info/intro-buildoptions.json"
    if facts.is_file():
        chosen = {option["name"]: option["value"] for option in json.loads(facts.read_text())}
        if chosen["optimization"] not in ("s", "2", "3") or chosen["b_sanitize"] not in ("none", []):
            raise argparse.ArgumentTypeError(f"{path} is not an optimised build; make one with: {BUILD_COMMAND}")
    if not os.access(path, os.X_OK):
        raise argparse.ArgumentTypeError(f"{path} is not a program; build it with: {BUILD_COMMAND}")
    return path


def add_daemon_option(parser):
    parser.add_argument("--daemon", type=optimized_daemon, default=str(ROOT / "build-optimized/daemon/keepalived"), help="our daemon")


def options(description, events, extend=lambda parser: None):
    """`events` is None for a bench without --events. `extend` adds a bench's own options to the parser."""
    parser = argparse.ArgumentParser(description=description)
    add_daemon_option(parser)
    keepalived.add_option(parser)
    if events is not None:
        parser.add_argument("--events", type=int, default=events, help="how many events of each kind")
    parser.add_argument("--json", type=pathlib.Path, help="where the figures go")
    parser.add_argument("--anyway", action="store_true", help="measure although the machine is busy")
    extend(parser)
    return parser.parse_args()


def alternately(events):
    """(event number, kind), each number with both kinds, the order changing every time."""
    for number in range(events):
        for kind in KINDS if number % 2 == 0 else reversed(KINDS):
            yield number, kind


def pin_to_cpu(cpu):
    """Pins this process and its children to that CPU, if it exists."""
    if cpu < os.cpu_count():
        os.sched_setaffinity(0, {cpu})


def busy_share(seconds=1.0):
    """Returns the current CPU load of the machine, from 0 to 1."""
    def ticks():
        values = list(map(int, pathlib.Path("/proc/stat").read_text().split("\n")[0].split()[1:9]))
        return sum(values), values[3] + values[4]
    total, idle = ticks()
    time.sleep(seconds)  # a measurement over time, nothing is waited for
    later_total, later_idle = ticks()
    return 1 - (later_idle - idle) / max(1, later_total - total)


def require_quiet(anyway):
    """Exits if the machine is busy with other work; otherwise returns the load."""
    share = busy_share()
    if share > BUSY_LIMIT and not anyway:
        sys.exit(f"the machine is busy with something else ({share:.0%} of its time): the figures would be "
                 "noise. Wait, or use --anyway.")
    return share


def version_of(binary):
    shown = subprocess.run([binary, "--version"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    return next(iter(shown.splitlines()), "?")


def machine(share):
    load = pathlib.Path("/proc/loadavg").read_text().split()[0]
    return {"kernel": platform.release(), "processors": len(cpu_list()), "load": float(load),
            "busy_before": round(share, 3), "when": time.strftime("%Y-%m-%d %H:%M:%S")}


def describe(found):
    """The machine in one line."""
    return (f"Linux {found['kernel']}, {found['processors']} CPUs, load {found['load']}, "
            f"{found['busy_before']:.0%} busy before the run")


def progress(text):
    """Prints a progress line that overwrites itself, on a terminal only."""
    if sys.stderr.isatty():
        sys.stderr.write(f"\r\033[K{text}")
        sys.stderr.flush()


def cpu_list():
    return [line for line in pathlib.Path("/proc/cpuinfo").read_text().splitlines() if line.startswith("processor")]


def median_ms(values):
    return statistics.median(values) * 1000


def lower_quartile(values):
    """Returns the lower quartile, because CPU steal time can only increase a measurement."""
    return sorted(values)[len(values) // 4]


def cell(values, typical=statistics.median):
    """"0.21 (0.35)": the typical value and the maximum in milliseconds."""
    return f"{typical(values) * 1000:.2f} ({max(values) * 1000:.2f})"


def write_json(path, name, data):
    path = path or ROOT / "build/bench" / f"{name}.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(data, indent=2) + "\n")
    print(f"\nfigures of every event: {path}")


def finish(failures, enforce_limits):
    """Prints the verdict as the last line and returns the exit status. A short run has no verdict."""
    for failure in failures:
        print(f"over the limit: {failure}")
    if not enforce_limits:
        print("verdict: none, a short run")
        sys.exit(0)
    print("verdict: " + ("FAIL" if failures else "PASS"))
    sys.exit(1 if failures else 0)
