"""Which steps of test/run run at the same time, and what the terminal shows of them. No real step runs here."""

import argparse
import io
import re
import threading

import pytest

import runner
import schedule
from console import Console
from lab.counts import Count
from schedule import Kind, Task


def task(kind, *needs):
    return Task(kind, Count, needs)


def started(tasks, running=(), ended=(), has_idle_time=False):
    return schedule.next_task(tasks, running, dict.fromkeys(ended, Count()), has_idle_time)


def test_a_test_and_a_compilation_run_at_the_same_time():
    barrier = threading.Barrier(2, timeout=60)

    def meet():
        barrier.wait()
        return Count(1)
    assert schedule.run([Task(Kind.TESTING, meet), Task(Kind.COMPUTING, meet)]) == Count(2)


def test_only_one_task_with_deadlines_runs_at_a_time():
    first, second = tasks = [task(Kind.TESTING), task(Kind.TESTING)]
    assert started(tasks, [first], has_idle_time=True) is None
    assert started(tasks, ended=[first]) is second


def test_a_test_that_waits_for_its_build_lets_a_later_one_run():
    build = task(Kind.COMPUTING)
    waiting, later = task(Kind.TESTING, build), task(Kind.TESTING)
    assert started([build, waiting, later], [build]) is later


def test_a_further_compilation_starts_only_if_a_cpu_is_idle_or_it_is_more_urgent():
    first, second, third = tasks = [task(Kind.COMPUTING) for _ in range(3)]
    assert started(tasks, [first]) is None
    assert started(tasks, [first], has_idle_time=True) is second
    assert started(tasks, [first, second], has_idle_time=True) is None
    assert started(tasks, [third], ended=[first]) is second


def test_a_task_that_measures_time_has_the_machine_to_itself():
    alone, build = task(Kind.ALONE), task(Kind.COMPUTING)
    assert started([alone, build]) is build
    assert started([alone, build], [build], has_idle_time=True) is None
    assert started([alone, build], ended=[build]) is alone
    assert started([alone, build], [alone], has_idle_time=True) is None


def test_a_failed_build_stops_only_what_needs_it():
    broken = Task(Kind.COMPUTING, lambda: Count(0, 1))
    rest = Task(Kind.COMPUTING, lambda: Count(10), (broken,))
    tasks = [broken, rest, Task(Kind.ALONE, lambda: Count(100), (rest,)), Task(Kind.TESTING, lambda: Count(1))]
    assert schedule.run(tasks) == Count(1, 1)


@pytest.fixture
def steps(monkeypatch, tmp_path):
    """Replaces each command of the runner with one that passes. Returns {name of a step: its command}."""
    commands = {}

    def step(name, command, *_):
        commands[name] = list(map(str, command))
        return Count(1)
    monkeypatch.setattr(runner, "step", step)
    monkeypatch.setattr(runner, "pytest_command", lambda *_: ["true"])
    monkeypatch.setattr(runner, "LOGS", tmp_path)
    monkeypatch.setattr(runner, "introspect", lambda *_: [])
    monkeypatch.setattr(runner.rights, "obstacle", lambda: None)
    monkeypatch.setattr(runner.keepalived, "unpack", lambda: None)
    return commands


def test_only_the_steps_without_deadlines_have_idle_priority(steps):
    schedule.run(runner.tasks(argparse.Namespace(all=True, long=False)))
    idle = {name for name, command in steps.items() if command[0] == runner.idle_priority()[0]}
    without_deadlines = {"clang-tidy", "build-optimized: sim, manual", "build-sanitized: fuzz, corpus"}
    assert idle == without_deadlines | {name for name in steps if "compiling" in name or "configuring" in name}
    assert list(steps)[-1] == "build-optimized: timed system tests"


def test_continuous_integration_runs_each_suite_and_each_system_test_once(steps):
    schedule.run(runner.tasks(argparse.Namespace(all=True, long=False)))
    suites = [value for command in steps.values() for option, value in zip(command, command[1:]) if option == "--suite"]
    files = (path for folder in ("contrib", "test") for path in (runner.ROOT / folder).rglob("meson.build"))
    declared = {name for path in files for name in re.findall(r"\bsuite: '(\w+)'", path.read_text())}
    assert sorted(suites) == sorted(declared) and "unit" in declared
    parts = [command[command.index("not alone and not long") + 1] for name, command in steps.items() if name.endswith(": system tests")]
    assert sorted(parts) == ["--selection", "--without-selection"]


def test_a_build_for_some_suites_compiles_only_their_programs(steps, monkeypatch):
    suites = {"unit_base": "unit", "fuzz_advert": "fuzz", "explore": "sim"}
    facts = {"tests": [{"suite": [f"sempervivum:{suite}"], "depends": [name]} for name, suite in suites.items()],
             "targets": [{"id": name, "filename": [runner.SANITIZED / "test" / name]} for name in (*suites, "adverts")]}
    monkeypatch.setattr(runner, "introspect", lambda _, what: facts[what])
    runner.programs_step(runner.SANITIZED, ("unit", "fuzz"))
    targets = [word for word in steps["build-sanitized: compiling the tests"] if word.startswith("test/")]
    assert targets == ["test/unit_base", "test/fuzz_advert"]


@pytest.mark.parametrize("made, is_in_root", ((Count(3), True), (Count(2, 1), True), (Count(skipped=("no mirror",)), False)))
def test_the_linters_and_the_selection_run_in_the_minimal_root_or_else_on_this_machine(steps, monkeypatch, made, is_in_root):
    monkeypatch.setattr(runner, "counting_step", lambda *_: made)
    product = Task(Kind.COMPUTING, Count)
    total = schedule.run([product, *runner.MinimalTasks(product).all])
    assert (total.failed, total.skipped) == (made.failed, made.skipped)
    for name in ("minimal root: linters and self-tests", "minimal root: system tests"):
        assert (str(runner.root_for_tests(runner.ROOT).path) in steps[name]) == is_in_root


def test_a_failed_test_of_a_group_is_repeated_by_its_own_name(steps, monkeypatch):
    failed = Count(5, 2, failures=("a_test.py::test_one[x@y]@group", "b_test.py::test_two[x@y]"))
    runner.results_of("build-optimized: system tests").touch()
    monkeypatch.setattr(runner.counts, "of_pytest", lambda _: failed)
    monkeypatch.setattr(runner, "pytest_step", lambda *_, tests=(), **__: Count(len(tests), failures=tuple(tests)) if tests else failed)
    system = runner.SystemTests(runner.OPTIMIZED, ())
    total = system.run() + system.repeat_failed()
    assert total == Count(7, 0, repeated=2)
    assert total.failures == ("a_test.py::test_one[x@y]", "b_test.py::test_two[x@y]")


@pytest.mark.parametrize("name", ("optimized", "sanitized"))
def test_the_long_run_gives_a_failed_system_test_no_second_try(steps, monkeypatch, name):
    failed = Count(5, 1, failures=("a_test.py::test_one",))
    runner.results_of(f"build-{name}: system tests").touch()
    monkeypatch.setattr(runner.counts, "of_pytest", lambda _: failed)
    monkeypatch.setattr(runner, "pytest_step", lambda *_, tests=(), **__: Count(len(tests)) if tests else failed)
    total = next(step for step in runner.long_steps() if step.name == name).run()
    assert (total.failed, total.repeated) == (1, 0)


@pytest.mark.parametrize("repeated, failed", ((0, 0), (3, 1)))
def test_a_repeated_case_of_the_twin_fails_the_long_run(monkeypatch, repeated, failed):
    monkeypatch.setattr(runner, "optimized_build", Count)
    monkeypatch.setattr(runner, "counting_step", lambda *_: Count(100, repeated=repeated))
    assert [step.run().failed for step in runner.long_steps() if step.name.startswith("twin")] == [failed, failed]


class Terminal(io.StringIO):
    def isatty(self):
        return True

    def screen(self):
        """The lines that remain when the cursor has gone up and erased the rest."""
        first, *parts = self.getvalue().split("\033[J")
        lines = []
        for part in (first, *parts):
            text, _, up = part.partition("\033[")
            lines += text.splitlines()
            del lines[len(lines) - int(up.removesuffix("A\r") or 0):]
        return lines


def test_a_terminal_shows_the_progress_of_each_running_step_below_the_results():
    terminal = Terminal()
    console = Console(terminal)
    for step, line in (("a", "a 1"), ("b", "b 1"), ("a", "a 2")):
        console.show_progress(step, line)
    assert terminal.screen() == ["a 2", "b 1"]
    console.end_progress("a")
    console.say("a passed")
    assert terminal.screen() == ["a passed", "b 1"]


def test_a_file_gets_every_line_and_no_control_sequence():
    output = io.StringIO()
    console = Console(output)
    console.show_progress("a", "a 1")
    console.end_progress("a")
    console.say("a passed")
    assert output.getvalue() == "a 1\na passed\n"
