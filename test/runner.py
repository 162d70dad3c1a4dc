"""Builds, runs the tests and counts: what test/run starts once the packages are there.

Each step writes its whole output to build/logs/STEP.log and one line here; what
failed is shown at its end. Catch2 and pytest cases are counted one by one, every
other test as one. What this machine cannot run is counted as skipped, with its reason.
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time

import counts
from counts import Count
from lab import keepalived, rights, traces

ROOT = pathlib.Path(__file__).resolve().parents[1]
LOGS = ROOT / "build" / "logs"
TAIL = 60

RELEASE, SANITIZED, CLANG, FUZZ = (ROOT / name for name in ("build", "build-sanitized", "build-clang", "build-fuzz"))
SANITIZERS = ("-Db_sanitize=address,undefined", "-Db_lundef=false")
# Each library as a few files: a build from nothing takes a fifth of the time.
UNITY = ("--unity=on",)
SETUP = {
    RELEASE: UNITY,
    # This builds in a third of the time of -O1 -g and still gives line numbers in traces. The checks at each use of a
    # pointer are left to the fuzzers. The program has a fixed address, because relocating the sanitizers' four million
    # records took most of a second at each start.
    SANITIZED: ("-Doptimization=0", "-Dcpp_args=-g1 -fno-sanitize=null,alignment",
                "-Dcpp_link_args=-no-pie", *SANITIZERS, *UNITY),
    # File by file, as a developer builds.
    CLANG: (),
    FUZZ: ("--buildtype=debugoptimized", "-Dfuzz=true", *SANITIZERS, *UNITY),
}
# Debian 13 has no Clang 16.
CLANG_VERSION = 16 if shutil.which("clang++-16") else 19
WITH_CLANG = {"CXX": f"clang++-{CLANG_VERSION}", "CC": f"clang-{CLANG_VERSION}"}
ENVIRONMENT = {
    CLANG: WITH_CLANG,
    FUZZ: WITH_CLANG,
    SANITIZED: {"UBSAN_OPTIONS": "print_stacktrace=1", "ASAN_OPTIONS": "detect_stack_use_after_return=1"},
}
# Prints a numbered line for each test, from which the progress is shown.
COUNTING = ("-o", "console_output_style=count")
# How many system tests run in parallel, and the factor for their timeouts. The start of a sanitized daemon keeps a CPU
# busy for a while.
WORKERS, SLACK = {RELEASE: "10", SANITIZED: "6"}, {RELEASE: 1, SANITIZED: 3}
FUZZ_SECONDS = 1800
SECOND_CHANCES = 4
# Marks the processes of this run, so that they are found even after reparenting.
MARK = f"run-{os.getpid()}"


def log_of(step):
    return LOGS / (re.sub(r"\W+", "-", step) + ".log")


def environment_of(build):
    # Share the compiler cache between checkouts.
    return traces.marked({**os.environ, **ENVIRONMENT.get(build, {}), "PYTHONDONTWRITEBYTECODE": "1", "CCACHE_NOHASHDIR": "1"}, MARK)


def run(step, command, build=RELEASE):
    """Runs a command with its output in the step's log, and shows progress. Returns (exit status, log path)."""
    LOGS.mkdir(parents=True, exist_ok=True)
    log = log_of(step)
    done = subprocess.run([ROOT / "contrib/progress", log, step, *map(str, command)], stdin=subprocess.DEVNULL,
                          cwd=ROOT, env=environment_of(build), check=False)
    return done.returncode, log


def report(step, count, log, begin):
    """One line for a step, one for each reason to skip, and the end of its output if anything failed."""
    result = f"{count.passed:5} passed {count.failed:4} failed" if count != Count() else "done"
    print(f"{step:36} {result:>24} {time.monotonic() - begin:7.1f} s", flush=True)
    for reason in count.reasons():
        print(f"    {reason}", flush=True)
    if count.failed:
        print("\n".join("    " + line for line in log.read_text(errors="replace").splitlines()[-TAIL:]))
        print(f"    (all of it: {log})", flush=True)
        count.failures = tuple(f"{step}: {name}" for name in count.failures) or (step,)
    return count


def step(name, command, counter=None, build=RELEASE):
    """Runs and reports. Without a counter it is one test; with one, a non-zero exit
    status without a counted failure is a failure of its own. Exit status 77 counts
    as one skipped test."""
    begin = time.monotonic()
    status, log = run(name, command, build)
    if status == counts.EXIT_SKIPPED:
        return report(name, counts.of_skipped(log.read_text(errors="replace")), log, begin)
    count = counter() if counter else Count(passed=int(status == 0))
    if status != 0 and count.failed == 0:
        count.failed = 1
    return report(name, count, log, begin)


def namespace_step(name, command, counter=None):
    """A step that makes namespaces. Where that is not allowed, it counts as one skipped test."""
    if rights.obstacle():
        return report(name, Count(skipped=(rights.obstacle(),)), None, time.monotonic())
    return step(name, command, counter)


def build_command(build, *targets, units=True):
    commands = [["ninja", "-C", build, *targets]]
    wanted = ("-Dwerror=true", f"-Dunit_tests={str(units).lower()}")
    if not (build / "build.ninja").is_file():
        commands.insert(0, ["meson", "setup", build, ROOT, *SETUP[build], *wanted])
    else:
        commands.insert(0, ["meson", "configure", build, *wanted])
    return ["sh", "-c", " && ".join(shlex.join(map(str, command)) for command in commands)]


def build_step(build, *targets, units=True):
    """Configures and builds all or some targets. Only a failure is counted."""
    return step(f"compiling in {build.name}/", build_command(build, *targets, units=units), Count, build)


@contextlib.contextmanager
def building_meanwhile(build):
    """Compiles a later step's build in the time that the CPUs are idle, and waits for it at the end of the block.
    Its errors are reported by that build's own step."""
    if build is None:
        yield
        return
    with subprocess.Popen(["chrt", "--idle", "0", *build_command(build)], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL, cwd=ROOT, env=environment_of(build)):
        yield
        print(f"    waiting for the rest of {build.name}", flush=True)


def meson_step(build, suites):
    """meson test; Catch2's own totals where a test prints them."""
    def count():
        lines = (build / "meson-logs/testlog.json").read_text().splitlines()
        return sum(map(counts.of_meson, map(json.loads, lines)), Count())
    arguments = ["--test-args=--reporter xml"] if suites == ("unit",) else []
    wanted = [argument for suite in suites for argument in ("--suite", suite)]
    return step(f"{build.name}: {', '.join(suites)} tests",
                ["meson", "test", "-C", build, "--no-rebuild", "--print-errorlogs", *wanted, *arguments], count, build)


def results_of(name):
    return log_of(name).with_suffix(".xml")


def pytest_step(name, directory, *arguments, build=RELEASE, tests=()):
    results = results_of(name)
    results.unlink(missing_ok=True)

    def count():
        return counts.of_pytest(results) if results.is_file() else Count(0, 1)
    command = ["/usr/bin/python3", "-m", "pytest", "-v", *COUNTING, "-c", f"test/{directory}/pytest.ini",
               *(tests or [f"test/{directory}"]), f"--junitxml={results}", *arguments]
    if directory == "system" and not rights.obstacle():
        # The isolated tests cannot download it. If this fails too, they are skipped with the reason.
        with contextlib.suppress(keepalived.Unavailable):
            keepalived.unpack()
        command = traces.isolated(*command)
    return step(name, command, count, build)


def failed_tests(results):
    """The names of those system tests that failed, as pytest takes them."""
    return [f"test/system/{name}" for name in counts.of_pytest(results).failures]


def system_step(name, options, build, *which, next_build=None):
    """Repeats a few failed tests on their own, because other load may have delayed them. They are named, and count as
    passed only if they pass then."""
    with building_meanwhile(next_build):
        count = pytest_step(name, "system", *which, *options, build=build)
    failed = failed_tests(results_of(name)) if results_of(name).is_file() else []
    if not 0 < len(failed) <= SECOND_CHANCES or count.failed != len(failed):
        return count
    print(f"    {len(failed)} of them once more, alone: {', '.join(failed)}", flush=True)
    again = pytest_step(f"{name} alone", "system", *options, build=build, tests=failed)
    return Count(count.passed, 0, count.skipped, count.repeated + len(failed)) + again


def system_options(build):
    return f"--daemon={build}/daemon/keepalived", f"--slack={SLACK[build]}"


def build_steps(build, *options, units=True, next_build=None):
    """Builds, and runs all tests but those that measure time; `options` are the system tests'."""
    built = build_step(build, units=units)
    yield built
    if built.failed:
        return
    if units:
        yield meson_step(build, ("unit",))
    yield meson_step(build, ("sim", "fuzz"))
    yield meson_step(build, ("corpus", "manual"))
    # Many at once, because they mostly wait.
    yield system_step(f"{build.name}: system tests", system_options(build), build,
                      "-n", WORKERS[build], "-m", "not alone and not long", *options, next_build=next_build)


def quick_steps(units, next_build):
    yield pytest_step("linters", "lint")
    yield from build_steps(RELEASE, units=units, next_build=next_build)


def timed_step():
    # They run alone already, so they get no second chance but that of test/system/timed.py.
    return pytest_step(f"{RELEASE.name}: timed system tests", "system", "-m", "alone", *system_options(RELEASE))


def trace_step():
    name, begin = "no process is left", time.monotonic()
    found = list(traces.left(MARK))
    LOGS.mkdir(parents=True, exist_ok=True)
    log_of(name).write_text("\n".join(found))
    return report(name, Count(int(not found), int(bool(found))), log_of(name), begin)


# The twin's cases: a quick selection, and the full set.
TWIN, TWIN_LONG = 50, 2000
# Its cases with virtual servers. They need no IPVS, because a stand-in replaces the kernel's table.
TWIN_BALANCE = 100


def twin_step(count, *options, name="beside keepalived"):
    return counting_step(f"{name}, {count:,} seeds",
                         [ROOT / "test/twin/twin", "--whole", "--jobs", "24", "--seeds", "0", str(count), *options])


# How many combinations of test/faults take about two minutes.
FAULTS = 220


def faults_step(name, *arguments):
    return counting_step(name, [ROOT / "test/faults/faults", *arguments])


# Name and program of each test in a virtual machine.
IN_MACHINES = (("traffic through IPVS", "traffic"), ("the guide for a first director", "guide"),
               ("IPVS tables beside keepalived's", "tables"),
               ("every check beside keepalived's", "checks"), ("VRRP's roles beside keepalived's", "roles"),
               ("SNMP of load balancing beside keepalived's", "snmp"),
               ("doctor on directors that lose their service", "directors"),
               ("the package on a whole machine", "service", "--build", RELEASE))
# Under emulation, the full version of the last test takes seven minutes, which is too long.
IN_BRIEF = ("the package on a machine, in brief", "service", "--build", RELEASE, "--brief")


def vm_step(name, command, *arguments):
    return counting_step(name, [ROOT / "test/vm" / command, *arguments])


def counting_step(name, command, kind=namespace_step):
    """A program that ends with "N passed, N failed" and perhaps ", N skipped" and ", N repeated"."""
    return kind(name, command, lambda: counts.of_summary(log_of(name).read_text(errors="replace")))


def portability_step(name, program, *arguments):
    return counting_step(name, [ROOT / "test/portability" / program, *arguments])


def rpm_step():
    return counting_step("the RPM", [ROOT / "test/release/rpm", RELEASE])


def tidy_step(*arguments):
    return counting_step("clang-tidy", [ROOT / "test/lint/tidy", *arguments], step)


def fuzz_steps():
    corpora = sorted((ROOT / "test/fuzz/corpus").iterdir())
    built = build_step(FUZZ, *(f"test/fuzz/fuzz_{corpus.name}" for corpus in corpora))
    yield built
    if built.failed:
        return
    for corpus in corpora:
        found = LOGS / "corpus" / corpus.name
        found.mkdir(parents=True, exist_ok=True)
        yield step(f"fuzz {corpus.name}", [FUZZ / "test/fuzz" / f"fuzz_{corpus.name}",
                                           f"-max_total_time={FUZZ_SECONDS // len(corpora)}",
                                           f"-artifact_prefix={LOGS}/{corpus.name}-", found, corpus])


def all_steps():
    yield timed_step()
    # The remaining steps leave much CPU time unused, and the syntax checks do not depend on timing.
    with concurrent.futures.ThreadPoolExecutor(1, initializer=os.sched_setscheduler,
                                               initargs=(0, os.SCHED_IDLE, os.sched_param(0))) as background:
        syntax = background.submit(portability_step, "syntax on Debian 13", "syntax")
        release = background.submit(counting_step, "syntax with the release's compiler", [ROOT / "test/release/syntax"], step)
        yield from build_steps(SANITIZED, "--first-cases")
        yield tidy_step()
        yield twin_step(TWIN)
        yield faults_step("injected failures, a sample", "--sample", FAULTS)
        yield rpm_step()
        yield vm_step(*IN_BRIEF)
        yield syntax.result()
        yield release.result()


def long_steps():
    yield timed_step()
    yield from build_steps(SANITIZED)
    yield tidy_step("--all")
    yield twin_step(TWIN_LONG)
    yield twin_step(TWIN_BALANCE, "--balance", name="virtual servers")
    yield faults_step("injected failures")
    built = build_step(CLANG)
    yield built
    if not built.failed:
        yield meson_step(CLANG, ("unit",))
    yield portability_step("syntax on Debian 13, with the tests", "syntax", "--tests")
    yield portability_step("syntax on armhf", "syntax", "--architecture=armhf", "--tests")
    yield portability_step("unit tests on arm64", "arm64")
    yield rpm_step()
    yield counting_step("the release", [ROOT / "test/release/portable"])
    yield counting_step("the release in a bare Debian 11", [ROOT / "test/release/bare"])
    yield counting_step("upgrades under systemd", [ROOT / "test/release/upgrade", RELEASE])
    yield counting_step("the container image", [ROOT / "test/release/container"])
    yield from fuzz_steps()
    yield step("the package from its source", [ROOT / "contrib/debian/build", LOGS / "package"])
    yield step("50,000 seeds", [RELEASE / "test/sim/sim", "--seeds", "50000"])
    yield step("all that can happen, deeper", [RELEASE / "test/sim/explore", "--deeper", "6"])
    yield step("long ways, 50,000", [RELEASE / "test/sim/explore", "--walks", "50000"])
    yield step("50,000 clusters from files", [RELEASE / "test/sim/clusters", "50000"])
    yield pytest_step("long system tests", "system", "-n", WORKERS[RELEASE], "-m", "long", *system_options(RELEASE))
    for machine in IN_MACHINES:
        yield vm_step(*machine)
    for bench in ("failover", "pairs", "start", "reload", "config", "growth", "vips", "scale", "checkers", "bfd", "page"):
        yield namespace_step(f"bench {bench}", [ROOT / "test/bench" / bench])


def on_interrupt(*_):
    """The steps get Ctrl-C from the terminal too. An ordinary exit would first run the steps that are queued in threads."""
    os.write(sys.stderr.fileno(), b"\ntest/run: interrupted\n")
    os._exit(130)


def main():
    signal.signal(signal.SIGINT, on_interrupt)
    sys.stdout.reconfigure(errors="backslashreplace")
    parser = argparse.ArgumentParser(prog="test/run")
    parser.add_argument("--all", action="store_true", help="also run the extended tests: sanitizers, timed tests, twin, virtual machine")
    parser.add_argument("--long", action="store_true", help="run everything: also Clang, fuzzers and full benches")
    options = parser.parse_args()
    begin = time.monotonic()
    # The tests take longer to compile than the daemon, so if they are built only once, it is the stricter build.
    total = sum(quick_steps(units=not options.all, next_build=SANITIZED if options.all or options.long else None), Count())
    total += sum(long_steps() if options.long else all_steps() if options.all else (), Count())
    total += trace_step()
    print(f"\nin {(time.monotonic() - begin) / 60:.1f} minutes, logs in {LOGS}")
    print(*(f"failed: {name}" for name in total.failures[:TAIL]), *total.reasons(), total, sep="\n")
    sys.exit(1 if total.failed else 0)


if __name__ == "__main__":
    main()
