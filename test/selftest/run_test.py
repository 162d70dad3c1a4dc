"""How test/run behaves where it may not make namespaces, when a test fails, and when it is interrupted."""

import os
import shutil
import signal
import subprocess

import pytest

from lab.checks import ROOT

# Root drops these capabilities. Any other user lacks them anyway.
LACKING = ("-sys_admin,-net_admin", "-sys_admin", "-net_admin")
RUNNER = "import pathlib, sys, runner; runner.LOGS = pathlib.Path(sys.argv.pop())\n"


def without(capabilities):
    return ["setpriv", "--inh-caps=-all", f"--bounding-set={capabilities}"] if os.geteuid() == 0 else []


def runner_command(code, logs):
    return ["/usr/bin/python3", "-B", "-c", RUNNER + code, logs]


def main_with(**steps):
    """Returns code that runs only these steps. Each is given as KIND=EXPRESSION."""
    tasks = ", ".join(f"runner.Task(runner.Kind.{kind}, lambda: {step})" for kind, step in steps.items())
    return f"runner.tasks = lambda _: [{tasks}]; runner.main()"


def script(path, text):
    path.parent.mkdir(exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@pytest.mark.parametrize("capabilities", LACKING)
def test_without_namespaces_the_packages_of_the_system_tests_are_not_installed(tmp_path, capabilities):
    script(tmp_path / "contrib/prepare", 'echo "$@"; exit 9')
    script(tmp_path / "contrib/tools/compiler", "echo c++")
    (tmp_path / "test").mkdir()
    (tmp_path / "test/lab").symlink_to(ROOT / "test/lab")
    shutil.copy(ROOT / "test/run", tmp_path / "test")
    done = subprocess.run([*without(capabilities), tmp_path / "test/run"], stdout=subprocess.PIPE, text=True, check=False)
    reason, *_, groups = done.stdout.splitlines()
    assert (done.returncode, groups) == (9, "build check") and "docker run --cap-add SYS_ADMIN --cap-add NET_ADMIN" in reason


def test_without_namespaces_the_steps_that_need_them_are_skipped_with_the_reason(tmp_path):
    code = ('total = runner.twin_step(1) + runner.pytest_step("system", "system", tests=["test/system/scripts/nginx_pair_test.py"])\n'
            "print(*total.reasons(), total, sep='\\n')")
    output = subprocess.run([*without(LACKING[0]), *runner_command(code, tmp_path)], cwd=ROOT / "test", stdout=subprocess.PIPE,
                            text=True, check=True).stdout
    reason, total = output.splitlines()[-2:]
    assert total.startswith("0 passed, 0 failed, ") and "skipped: No namespaces" in reason


def test_without_namespaces_the_system_suite_of_meson_is_skipped_with_the_reason(tmp_path):
    done = subprocess.run([*without(LACKING[0]), ROOT / "test/suite", "system", tmp_path], stdout=subprocess.PIPE, text=True,
                          check=False)
    assert done.returncode == 77 and done.stdout.startswith("skipped: No namespaces")


def test_pytest_collects_from_the_top_directory():
    done = subprocess.run([*without(LACKING[0]), "/usr/bin/python3", "-B", "-m", "pytest", "--collect-only", "--quiet", "--assert=plain"],
                          cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False)
    assert done.returncode == 0, done.stdout
    assert {line.split("/")[1] for line in done.stdout.splitlines() if line.startswith("test/")} == {"lint", "selftest", "system"}


def test_the_last_lines_name_what_has_failed(tmp_path):
    (tmp_path / "some_test.py").write_text("def test_wrong():\n    assert False\n")
    code = main_with(COMPUTING="runner.step('a program', ['false'])",
                     TESTING=f"runner.pytest_step('cases', 'lint', tests=['{tmp_path}/some_test.py'])")
    done = subprocess.run(runner_command(code, tmp_path), cwd=ROOT / "test", stdout=subprocess.PIPE, text=True, check=False)
    program, case, total = done.stdout.splitlines()[-3:]
    assert (program, total) == ("failed: a program", "1 passed, 2 failed")
    assert case.startswith("failed: cases: ") and case.endswith("::test_wrong")


def test_ctrl_c_ends_the_run_with_one_line(tmp_path):
    steps = {}
    for kind in ("TESTING", "COMPUTING"):
        os.mkfifo(tmp_path / kind)
        steps[kind] = f"runner.step('{kind}', ['sh', '-c', 'exec sleep 600 >{tmp_path / kind}'])"
    with (subprocess.Popen(runner_command(main_with(**steps), tmp_path), cwd=ROOT / "test", stdout=subprocess.DEVNULL,
                           stderr=subprocess.PIPE, text=True, start_new_session=True) as run,
          open(tmp_path / "TESTING") as one, open(tmp_path / "COMPUTING") as other):
        os.killpg(run.pid, signal.SIGINT)
        assert (run.communicate(timeout=60)[1], run.returncode) == ("\ntest/run: interrupted\n", 130)
        assert one.read() == other.read() == "", "the steps have ended too"


@pytest.mark.parametrize("line, shown", [("[3/9] Compiling a file with a very long name", "3 of 9"), ("Linking", "Linking"),
                                         ("[gw8] Python 3.11.2 (main, Apr 28 2025, 14:11:48)", "s")])
def test_progress_shows_a_counter_or_a_whole_line(tmp_path, line, shown):
    # The step ends when the second line of progress has been printed.
    step = f"echo '{line}'; until [ $(wc -l <progress) -ge 2 ]; do sleep 0.1; done"
    with (tmp_path / "progress").open("w") as output:
        subprocess.run([ROOT / "contrib/tools/progress", "log", "step", "sh", "-c", step], cwd=tmp_path, stdout=output, check=True,
                       env={**os.environ, "PROGRESS_PERIOD": "1"})
    assert (tmp_path / "progress").read_text().splitlines()[1].rstrip().endswith(f" {shown}")


def test_progress_works_with_an_env_that_cannot_restore_signals(tmp_path):
    script(tmp_path / "env", "exit 125")
    done = subprocess.run([ROOT / "contrib/tools/progress", tmp_path / "log", "step", "sh", "-c", "echo output; exit 3"],
                          env={"PATH": f"{tmp_path}:{os.environ['PATH']}"}, stdout=subprocess.PIPE, text=True, check=False)
    assert (done.returncode, (tmp_path / "log").read_text()) == (3, "output\n") and "\033" not in done.stdout
