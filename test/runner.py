"""Builds, runs the tests and counts: what test/run starts once the packages are there.

Each step writes its whole output to build/logs/STEP.log and one line here; what
failed is shown at its end. Catch2 and pytest cases are counted one by one, every
other test as one. What this machine cannot run is counted as skipped, with its reason.
schedule.py decides which steps run at the same time, and long_run.py remembers the results of --long.
"""

import argparse
import contextlib
import functools
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time

import long_run
import schedule
from builds import CLANG, ENVIRONMENT, OPTIMIZED, QUICK, SANITIZED, SETUP, THREADS, compiler_of, is_sanitized
from console import Console
from lab import counts, keepalived, rights, traces
from lab.checks import ROOT
from lab.counts import Count
from lab.earlier import RELEASES
from lab.meson import introspect
from lab.minimal_root import root_for_tests
from long_run import Step
from schedule import Kind, Task

LOGS = ROOT / "build" / "logs"
TAIL = 60
CONSOLE = Console(sys.stdout)

# The option by which a program of test/ is given the optimised daemon.
OPTIMIZED_DAEMON = f"--daemon={OPTIMIZED}/daemon/keepalived"
# Prints a numbered line for each test, from which the progress is shown.
COUNTING = ("-o", "console_output_style=count")
# How many system tests run in parallel, and the factor for their timeouts. They keep more than one CPU busy, and
# each worker takes 100 MB. The start of a sanitized daemon keeps a CPU busy for a while.
WORKERS, SANITIZED_WORKERS, SANITIZED_SLACK = 14, 6, 3
# The runners of the unit tests mostly wait for timers, unless they are sanitized.
UNIT_WORKERS = 8
FUZZ_SECONDS = 1200
# The minutes that a fuzzer's builds and its coverage add, where they are more than usual.
FUZZ_OVERHEAD = {"config": 20}
SECOND_CHANCES = 4
# Meson's suites but lint and system, which have steps of their own. --all runs each in one build: the simulation where it
# tries most seeds, and the tests that parse bad input where the sanitizers watch.
SANITIZED_SUITES, OPTIMIZED_SUITES = ("unit", "fuzz", "corpus"), ("sim", "manual")
SUITES = SANITIZED_SUITES + OPTIMIZED_SUITES
# Marks the processes of this run, so that they are found even after reparenting.
MARK = f"run-{os.getpid()}"


def log_of(step):
    return LOGS / (re.sub(r"\W+", "-", step) + ".log")


def environment_of(build):
    # Share the compiler cache between checkouts, and let it run no preprocessor for a file that it does not have.
    cache = {"CCACHE_NOHASHDIR": "1", "CCACHE_DEPEND": "1"}
    return traces.marked({**os.environ, **ENVIRONMENT.get(build, {}), "PYTHONDONTWRITEBYTECODE": "1", **cache}, MARK)


@functools.cache
def idle_priority():
    """Returns the prefix of a command that gets only the CPU time that the tests leave. A priority counts only within
    a session, so no step may start a session of its own. Some sandboxes have no scheduling policies."""
    idle = ("chrt", "--idle", "0")
    return idle if subprocess.run([*idle, "true"], stderr=subprocess.DEVNULL, check=False).returncode == 0 else ("nice", "-n", "19")


def run(step, command, build=OPTIMIZED):
    """Runs a command with its output in the step's log, and shows progress. Returns (exit status, log path)."""
    LOGS.mkdir(parents=True, exist_ok=True)
    log = log_of(step)
    period = {"PROGRESS_PERIOD": "1"} if CONSOLE.is_terminal else {}
    with subprocess.Popen([ROOT / "contrib/tools/progress", log, step, *map(str, command)], stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, errors="replace", cwd=ROOT, env=environment_of(build) | period) as progress:
        for line in progress.stdout:
            CONSOLE.show_progress(step, line.rstrip())
    CONSOLE.end_progress(step)
    return progress.returncode, log


def report(step, count, log, begin):
    """One line for a step, one for each reason to skip, and the end of its output if anything failed."""
    result = f"{count.passed:5} passed {count.failed:4} failed" if count != Count() else "done"
    details = count.reasons()
    if count.failed:
        details += [*log.read_text(errors="replace").splitlines()[-TAIL:], f"(all of it: {log})"]
        count.failures = tuple(f"{step}: {name}" for name in count.failures) or (step,)
    CONSOLE.say(f"{step:36} {result:>24} {time.monotonic() - begin:7.1f} s", *(f"    {line}" for line in details))
    return count


def step(name, command, counter=None, build=OPTIMIZED):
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


def configure_step(build, units):
    """Only a failure is counted, here and in the steps that compile."""
    wanted = ("-Dwerror=true", "-Dtests=enabled", f"-Dunit_tests={str(units).lower()}")
    how = ("configure", build) if (build / "build.ninja").is_file() else ("setup", build, ROOT, *SETUP[build])
    commands = [*compiler_of(build), "meson", *how, *wanted], ["ninja", "-C", build, "build.ninja"]
    script = " && ".join(shlex.join(map(str, command)) for command in commands)
    return step(f"configuring {build.name}/", [*idle_priority(), "sh", "-c", script], Count, build)


def compile_step(name, build, *targets):
    jobs = subprocess.run([ROOT / "contrib/tools/jobs"], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
    return step(name, [*idle_priority(), "ninja", "-C", build, "-j", jobs, *targets], Count, build)


def build_step(build, *targets, units=True):
    """Configures and builds all or some targets."""
    configured = configure_step(build, units)
    return configured if configured.failed else compile_step(f"compiling in {build.name}/", build, *targets)


def files_of_targets(build, is_wanted):
    """Returns the files of the wanted targets of a configured build, as ninja names them."""
    return [os.path.relpath(file, build) for target in introspect(build, "targets") if is_wanted(target) for file in target["filename"]]


def product_step(build, units):
    """Configures, and builds what gets installed and the subverted daemon. The system tests need no more."""
    configured = configure_step(build, units)
    if configured.failed:
        return configured
    files = files_of_targets(build, lambda target: target["installed"])
    return compile_step(f"{build.name}: compiling the product", build, *files, "test/faults/subverted")


def programs_step(build, suites):
    """Configures, and builds only the programs that these suites of Meson run."""
    configured = configure_step(build, units="unit" in suites)
    if configured.failed:
        return configured
    tests = [test for test in introspect(build, "tests") if any(name.partition(":")[2] in suites for name in test["suite"])]
    needed = {target for test in tests for target in test["depends"]}
    return compile_step(f"{build.name}: compiling the tests", build, *files_of_targets(build, lambda target: target["id"] in needed))


def meson_step(name, build, suites, *arguments, prefix=()):
    """meson test; Catch2's own totals where a test prints them. Two such steps may run at once, so each has its own log."""
    log = "-".join(suites)

    def count():
        lines = (build / f"meson-logs/{log}.json").read_text().splitlines()
        return sum(map(counts.of_meson, map(json.loads, lines)), Count())
    selection = [word for suite in suites for word in ("--suite", suite)]
    return step(name, [*prefix, "meson", "test", "-C", build, "--no-rebuild", "--print-errorlogs", f"--logbase={log}", *selection,
                       *arguments], count, build)


def unit_step(build, *names):
    workers = () if is_sanitized(build) else (f"--num-processes={UNIT_WORKERS}",)
    return meson_step(f"{build.name}: unit tests", build, ("unit",), "--test-args=--reporter xml", *workers, *names)


def computing_suites_step(build, suites):
    """Runs all these suites but the unit tests. They have no deadlines, and use the time in which other tests wait."""
    others = [suite for suite in suites if suite != "unit"]
    return meson_step(f"{build.name}: {', '.join(others)}", build, others, prefix=idle_priority())


def results_of(name):
    return log_of(name).with_suffix(".xml")


def pytest_command(directory, tests=()):
    return ["/usr/bin/python3", "-m", "pytest", "-c", ".pytest.ini", *(tests or [f"test/{directory}"])]


def on_this_machine(*command):
    return list(command)


def pytest_step(name, directory, *arguments, build=OPTIMIZED, tests=(), place=on_this_machine):
    """`place` turns a command into one that runs where the tests are meant to."""
    results = results_of(name)
    results.unlink(missing_ok=True)

    def count():
        return counts.of_pytest(results) if results.is_file() else Count(0, 1)
    command = [*pytest_command(directory, tests), "-v", *COUNTING, f"--junitxml={results}", *arguments]
    if directory == "system" and not rights.obstacle():
        # The isolated tests cannot download it. If this fails too, they are skipped with the reason.
        with contextlib.suppress(keepalived.Unavailable):
            keepalived.unpack()
        command = traces.isolated(*command)
    return step(name, place(*command), count, build)


def system_options(build):
    slack = SANITIZED_SLACK if is_sanitized(build) else 1
    return f"--daemon={build}/daemon/keepalived", f"--slack={slack}", f"--bytecode={LOGS.with_name('bytecode')}"


def side_by_side(build):
    """pytest's options for many system tests at once, because they mostly wait."""
    return f"--numprocesses={SANITIZED_WORKERS if is_sanitized(build) else WORKERS}", "--dist=loadgroup"


class SystemTests:
    """The system tests that do not measure time. Up to `second_chances` failed ones are repeated on their own, because
    other load may have delayed them. They are named, and count as passed only if they pass then."""

    def __init__(self, build, options, name=None, place=on_this_machine, second_chances=SECOND_CHANCES):
        self._name, self._build, self._options, self._place = name or f"{build.name}: system tests", build, options, place
        self._second_chances, self._to_repeat = second_chances, []

    def tasks(self, *needs):
        return [Task(Kind.TESTING, self.run, needs), Task(Kind.ALONE, self.repeat_failed, needs)]

    def run(self):
        # Otherwise each worker would compile all test files. The step itself reports any error.
        subprocess.run([*pytest_command("system"), "--collect-only", *system_options(self._build)], stdin=subprocess.DEVNULL,
                       capture_output=True, cwd=ROOT, env=environment_of(self._build), check=False)
        count = pytest_step(self._name, "system", *side_by_side(self._build), "-m", "not alone and not long", *self._options,
                            *system_options(self._build), build=self._build, place=self._place)
        failed = counts.of_pytest(results_of(self._name)).failures if results_of(self._name).is_file() else ()
        if not 0 < len(failed) <= self._second_chances or count.failed != len(failed):
            return count
        # pytest-xdist appends "@GROUP" to the name of a test that has an xdist_group.
        self._to_repeat = [re.sub(r"@\w+$", "", name) for name in failed]
        CONSOLE.say(f"    {len(failed)} of them run once more at the end, alone: {', '.join(self._to_repeat)}")
        return Count(count.passed, 0, count.skipped, count.repeated + len(failed))

    def repeat_failed(self):
        if not self._to_repeat:
            return Count()
        return pytest_step(f"{self._name} alone", "system", *system_options(self._build), build=self._build, tests=self._to_repeat,
                           place=self._place)


class BuildTasks:
    """The tasks that compile in a build directory, and run these `suites` of Meson and the SystemTests `system`."""

    def __init__(self, build, system, suites=SUITES):
        self.product = Task(Kind.COMPUTING, lambda: product_step(build, units="unit" in suites))
        self.rest = Task(Kind.COMPUTING, lambda: compile_step(f"{build.name}: compiling the tests", build), (self.product,))
        self.computing_suites = Task(Kind.COMPUTING, lambda: computing_suites_step(build, suites), (self.rest,))
        self.all = [self.product, self.rest, *system.tasks(self.product), self.computing_suites]
        if "unit" in suites:
            self.all.append(Task(Kind.TESTING, lambda: unit_step(build), (self.rest,)))


def sanitized_tasks():
    """These tasks run no daemon, so they need only a part of the build."""
    programs = Task(Kind.COMPUTING, lambda: programs_step(SANITIZED, SANITIZED_SUITES))
    return [programs, Task(Kind.COMPUTING, lambda: computing_suites_step(SANITIZED, SANITIZED_SUITES), (programs,)),
            Task(Kind.TESTING, lambda: unit_step(SANITIZED), (programs,))]


def timed_step(markers="alone and not long"):
    # They run alone already, so they get no second chance but that of test/system/timed.py.
    return pytest_step(f"{OPTIMIZED.name}: timed system tests", "system", "-m", markers, *system_options(OPTIMIZED))


def findings_step(name, found):
    """Counts one test, which fails if anything was found."""
    LOGS.mkdir(parents=True, exist_ok=True)
    log_of(name).write_text("\n".join(found))
    return report(name, Count(int(not found), int(bool(found))), log_of(name), time.monotonic())


# The twin's cases: a quick selection, and the full set.
TWIN, TWIN_LONG = 50, 2000
# Its cases with virtual servers. They need no IPVS, because a stand-in replaces the kernel's table.
TWIN_BALANCE = 100


def twin_step(count, *options, name="beside keepalived"):
    return counting_step(f"{name}, {count:,} seeds",
                         [ROOT / "test/twin/twin", OPTIMIZED_DAEMON, "--whole", "--jobs", "24", "--seeds", "0", str(count), *options])


def long_twin_step(*arguments, **options):
    """A case that needs a second run has a race, because the twin itself waits out the delays of a busy machine."""
    count = twin_step(*arguments, **options)
    if count.repeated and not count.failed:
        count += Count(0, 1, failures=("cases of the twin passed only when repeated; its log names them after 'sometimes:'",))
    return count


# How many combinations of test/faults take about two minutes. The cells of the continuity matrix add two more.
FAULTS = 220


def faults_step(name, *arguments):
    return counting_step(name, [ROOT / "test/faults/faults", OPTIMIZED_DAEMON, *arguments])


def cases_in_machine(*files):
    return "cases", OPTIMIZED_DAEMON, *(f"test/{name}_test.py" for name in files)


# The usual minutes, the title, the program and the arguments of each step in a virtual machine.
IN_MACHINES = {
    "traffic": (3, "traffic through IPVS", *cases_in_machine("vm/traffic", "vm/traffic_group", "vm/traffic_handover")),
    "guide": (2, "the guide for a first director", *cases_in_machine("vm/guide")),
    "tables": (3, "IPVS tables beside keepalived's", *cases_in_machine("vm/tables")),
    "checks": (5, "every check beside keepalived's", *cases_in_machine("vm/checks")),
    "roles": (2, "VRRP's roles beside keepalived's", *cases_in_machine("vm/roles")),
    "processes": (1, "tracked processes in a namespace", *cases_in_machine("vm/processes")),
    "snmp": (5, "SNMP of load balancing beside keepalived's", *cases_in_machine("vm/snmp")),
    "directors": (10, "doctor on directors that lose their service", *cases_in_machine("system/ctl/director_outage")),
    "director-edits": (15, "edits of two directors, tried and undone", *cases_in_machine("vm/director_edits")),
    "selinux": (5, "SELinux enforcing", "selinux", OPTIMIZED_DAEMON),
    "udev": (2, "VMACs under udev", "udev", OPTIMIZED_DAEMON),
    "without-root": (10, "the daemon without root", "without-root", "--build", OPTIMIZED),
    "service": (7, "the package on a whole machine", "service", "--build", OPTIMIZED),
}
# Under emulation, the full version of the last test takes seven minutes, which is too long.
IN_BRIEF = ("the package on a machine, in brief", "service", "--build", OPTIMIZED, "--brief")
# The programs of test/bench, with their usual minutes.
BENCHES = {"failover": 37, "pairs": 17, "start": 2, "memory": 1, "reload": 4, "config": 1, "growth": 5, "vips": 11, "scale": 39,
           "checkers": 14, "bfd": 3, "page": 1}


def vm_step(name, command, *arguments):
    return counting_step(name, [ROOT / "test/vm" / command, *arguments])


def counting_step(name, command, kind=namespace_step):
    """A program that ends with "N passed, N failed" and perhaps ", N skipped" and ", N repeated"."""
    return kind(name, command, lambda: counts.of_summary(log_of(name).read_text(errors="replace")))


def debian_13_syntax_step():
    return counting_step("syntax on Debian 13", [*idle_priority(), ROOT / "test/release/syntax", "--debian-13"])


def rpm_step():
    return counting_step("the RPM", [ROOT / "test/release/rpm", OPTIMIZED])


def engine_step(engine):
    """The images are built first, because the tests have no network."""
    prepared = namespace_step(f"the images for {engine}", [ROOT / "test/engines/prepare", engine, OPTIMIZED])
    if not prepared.passed:
        return prepared
    return prepared + pytest_step(f"the manifests on {engine}", "engines", tests=[f"test/engines/{engine}_test.py"], place=traces.isolated)


def tidy_step(*arguments):
    return counting_step("clang-tidy", [*idle_priority(), ROOT / "test/lint/tidy", *arguments], step)


def fuzz_step(name):
    return counting_step(f"the fuzzer {name}", [ROOT / "test/fuzz/run", "--seconds", FUZZ_SECONDS, "--coverage", name], step)


def release_syntax_step():
    """The release has a newer Boost and an older glibc than Debian."""
    return counting_step("syntax with the release's libraries", [*idle_priority(), ROOT / "test/release/syntax"], step)


def extended_tasks(optimized):
    """What --all adds. The tests that leave most CPU time come first, while there is much to compile. The check that no
    task needs comes last, and uses the time that the other tests leave."""
    return [
        Task(Kind.TESTING, lambda: twin_step(TWIN), (optimized.product,)),
        Task(Kind.TESTING, lambda: faults_step("injected failures, a sample", "--sample", FAULTS), (optimized.product,)),
        Task(Kind.TESTING, rpm_step, (optimized.computing_suites,)),
        # It runs ninja in the optimised build's directory, where nothing else may run then.
        Task(Kind.TESTING, lambda: vm_step(*IN_BRIEF), (optimized.computing_suites,)),
        *sanitized_tasks(),
        Task(Kind.COMPUTING, tidy_step),
    ]


def lint_step(name="linters and self-tests", place=on_this_machine):
    return pytest_step(name, "lint", tests=("test/lint", "test/selftest"), place=place)


class MinimalTasks:
    """The tasks that run the linters and the selection of system tests in a minimal Debian, which has only the packages that
    test/run installs. Where there can be no such root, they run on this machine. `product` is the task that builds the programs."""

    def __init__(self, product):
        self._root, self._made = root_for_tests(ROOT), Count()
        system = SystemTests(OPTIMIZED, ("--selection",), "minimal root: system tests", self._command)
        making = Task(Kind.TESTING, self._make_root)
        self.all = [making, Task(Kind.TESTING, lambda: lint_step("minimal root: linters and self-tests", self._command), (making,)),
                    *system.tasks(making, product), Task(Kind.ALONE, self._remove_root)]

    def _make_root(self):
        """The last task returns its count, so that the tests also run after a failed check of the build dependencies."""
        self._made = counting_step("minimal root: packages", [ROOT / "test/release/minimal"])
        return Count()

    def _remove_root(self):
        return self._made + step("minimal root: removal", ["rm", "-rf", self._root.path.parent], Count)

    def _command(self, *words):
        return list(words) if self._made.skipped else self._root.command("env", "PYTHONDONTWRITEBYTECODE=1", *words)


def tasks(options):
    """Returns the tasks of a run without --long, the most urgent first."""
    if not options.all:
        return [Task(Kind.TESTING, lint_step), *BuildTasks(QUICK, SystemTests(QUICK, ("--selection",))).all]
    optimized = BuildTasks(OPTIMIZED, SystemTests(OPTIMIZED, ("--without-selection",)), OPTIMIZED_SUITES)
    return [*MinimalTasks(optimized.product).all, *optimized.all, *extended_tasks(optimized),
            Task(Kind.ALONE, timed_step, (optimized.product,))]


def whole_build_step(build):
    """A test that needs a second try has a race, which --long must not hide."""
    return schedule.run(BuildTasks(build, SystemTests(build, (), second_chances=0)).all)


def clang_step():
    built = build_step(CLANG)
    return built if built.failed else unit_step(CLANG)


# The tests of each thread that daemon/README.md lists. Every daemon of a system test has the thread of the log.
THREADED_UNITS = ("base", "event", "daemon")
THREADED_SYSTEM_TESTS = {
    "scripts": ("scripts/script", "scripts/notify", "scripts/moved_script", "scripts/odd_script", "checkers/balance"),
    "dump": ("monitoring/dump", "monitoring/checkers_dump"),
    "status": ("ctl/status", "ctl/report", "ctl/server", "checkers/foreign_table"),
    "dbus": ("monitoring/dbus",),
    "snmp": ("monitoring/snmp",),
    "reset": ("kernel/reset_connections",),
    "examination": ("vrrp/examination",),
    "sender of a stop": ("install/init_script",),
}
# These cells of test/faults start the thread "overrides".
THREADED_CELLS = "continuity/held/handover*"


def threaded_tests(reports):
    """ThreadSanitizer writes its reports into that directory, because a daemon in the background has no standard error."""
    def watched(*command):
        return ["env", f"TSAN_OPTIONS=atexit_sleep_ms=0 log_path={reports}/process", *command]
    files = [f"test/system/{name}_test.py" for names in THREADED_SYSTEM_TESTS.values() for name in names]
    count = pytest_step(f"{THREADS.name}: system tests", "system", *side_by_side(THREADS), "-m", "not alone and not long",
                        "--first-cases", *system_options(THREADS), tests=files, place=watched)
    count += counting_step(f"{THREADS.name}: handovers",
                           watched(ROOT / "test/faults/faults", f"--daemon={THREADS}/daemon/keepalived", THREADED_CELLS))
    return count + findings_step(f"{THREADS.name}: no data race", [path.read_text(errors="replace") for path in reports.iterdir()])


def threads_step():
    built = product_step(THREADS, units=True)
    if not built.failed:
        built = compile_step(f"{THREADS.name}: compiling the tests", THREADS, *(f"test/unit/unit_{name}" for name in THREADED_UNITS))
    if built.failed:
        return built
    # Each node has its own /tmp, and some processes give up root.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as reports:
        os.chmod(reports, 0o1777)
        return unit_step(THREADS, *THREADED_UNITS) + threaded_tests(pathlib.Path(reports))


def simulation_step():
    runs = {"50,000 seeds": ("sim", "--seeds", "50000"), "all that can happen, deeper": ("explore", "--deeper", "6"),
            "long ways, 50,000": ("explore", "--walks", "50000"), "50,000 clusters from files": ("clusters", "50000")}
    return sum((step(name, [OPTIMIZED / "test/sim" / program, *arguments]) for name, (program, *arguments) in runs.items()), Count())


def long_system_step():
    return pytest_step("long system tests", "system", *side_by_side(OPTIMIZED), "-m", "long and not alone", *system_options(OPTIMIZED))


def bench_step(name):
    return namespace_step(f"bench {name}", [ROOT / "test/bench" / name])


@functools.cache
def optimized_build():
    return build_step(OPTIMIZED)


def with_optimized(function, *arguments, **options):
    """Returns a step's function that first brings the optimised build up to date."""
    return lambda: optimized_build() if optimized_build().failed else function(*arguments, **options)


def long_steps():
    """The steps of --long in their order."""
    bound, release = functools.partial, ROOT / "test/release"
    fuzzers = sorted(path.name for path in (ROOT / "test/fuzz/corpus").iterdir())
    return [
        Step("linters", 1, lint_step),
        Step("optimized", 22, bound(whole_build_step, OPTIMIZED)),
        Step("sanitized", 35, bound(whole_build_step, SANITIZED)),
        Step("threads", 10, threads_step),
        Step("timed", 4, with_optimized(timed_step, "alone")),
        Step("system-long", 31, with_optimized(long_system_step)),
        Step("simulation", 4, with_optimized(simulation_step)),
        Step("twin", 22, with_optimized(long_twin_step, TWIN_LONG)),
        Step("twin-balance", 1, with_optimized(long_twin_step, TWIN_BALANCE, "--balance", name="virtual servers")),
        Step("faults", 35, with_optimized(faults_step, "injected failures")),
        Step("faults-upgrade", 7, with_optimized(faults_step, "continuity in an upgrade", "--upgrade-from", RELEASES[-1], "*/upgrade*")),
        Step("tidy", 40, bound(tidy_step, "--all")),
        Step("clang", 40, clang_step),
        Step("syntax", 10, debian_13_syntax_step),
        Step("syntax-release", 5, release_syntax_step),
        Step("unit-arm64", 30, bound(counting_step, "unit tests on arm64", [release / "unit-arm64"])),
        Step("package", 15, bound(step, "the package from its source", [ROOT / "contrib/debian/build", LOGS / "package"])),
        Step("readme", 70, bound(counting_step, "README on bare Debian 12 and 13", [release / "readme"])),
        Step("rpm", 1, with_optimized(rpm_step)),
        Step("release", 20, bound(counting_step, "the release", [release / "portable"])),
        Step("repository", 15, bound(counting_step, "the repository, with apt and dnf", [release / "repository"])),
        Step("release-arm64", 9, bound(vm_step, "the release on arm64", "arm")),
        Step("bare", 20, bound(counting_step, "the release in a bare Debian 11", [release / "bare"])),
        Step("upgrade", 12, with_optimized(counting_step, "upgrades under systemd", [release / "upgrade", OPTIMIZED])),
        Step("tutorial", 4, with_optimized(counting_step, "the tutorial's pair under systemd", [release / "tutorial", OPTIMIZED])),
        Step("container", 15, bound(counting_step, "the container image", [release / "container"])),
        Step("podman", 8, with_optimized(engine_step, "podman")),
        Step("kubernetes", 9, with_optimized(engine_step, "kubernetes")),
        *(Step(f"fuzz-{name}", FUZZ_SECONDS // 60 + FUZZ_OVERHEAD.get(name, 2), bound(fuzz_step, name), needs_one_cpu=True)
          for name in fuzzers),
        *(Step(f"vm-{name}", minutes, with_optimized(vm_step, *how)) for name, (minutes, *how) in IN_MACHINES.items()),
        *(Step(f"bench-{name}", minutes, with_optimized(bench_step, name)) for name, minutes in BENCHES.items()),
    ]


def on_interrupt(*_):
    """The steps get Ctrl-C from the terminal too. An ordinary exit would wait for the threads of the steps."""
    os.write(sys.stderr.fileno(), b"\ntest/run: interrupted\n")
    os._exit(130)


def parse_options():
    parser = argparse.ArgumentParser(prog="test/run")
    parser.add_argument("--all", action="store_true",
                        help="also run the extended tests: all system tests, sanitizers, timed tests, twin, virtual machine")
    parser.add_argument("--long", action="store_true", help="run everything: also Clang, fuzzers and full benches")
    parser.add_argument("--list", action="store_true", help="list the steps of --long with their durations and last results")
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these steps of --long")
    options = parser.parse_intermixed_args()
    try:
        options.steps = long_run.select(long_steps(), options.steps)
    except ValueError as error:
        parser.error(str(error))
    return options


def main():
    signal.signal(signal.SIGINT, on_interrupt)
    sys.stdout.reconfigure(errors="backslashreplace")
    options, begin = parse_options(), time.monotonic()
    long = long_run.LongRun(LOGS.with_name("long"), long_run.commit_of(ROOT))
    if options.list:
        print(*long.summary(options.steps), sep="\n")
        return 0
    total = long.run(options.steps) if options.long else schedule.run(tasks(options))
    total += findings_step("no process is left", list(traces.left(MARK)))
    if options.long:
        print("", *long.summary(long_steps()), sep="\n")
    print(f"\nin {(time.monotonic() - begin) / 60:.1f} minutes, logs in {LOGS}")
    print(*(f"failed: {name}" for name in total.failures[:TAIL]), *total.reasons(), total, sep="\n")
    sys.exit(1 if total.failed else 0)


if __name__ == "__main__":
    main()
