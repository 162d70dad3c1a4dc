"""The cases that only test/run --long runs in a virtual machine find the modules that they import."""

import subprocess

import pytest

import runner
from lab.checks import ROOT
from vm import guest_cases


@pytest.mark.parametrize("file", ("arm_guest.py", "selinux_guest.py"))
def test_the_cases_of_a_guest_are_collected(file):
    done = subprocess.run([*guest_cases.PYTEST, "--collect-only", f"test/vm/{file}"], cwd=ROOT, capture_output=True, text=True,
                          check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_cases_of_the_machine_are_skipped_outside_it():
    # This file imports a mail server that only test/run --long installs.
    command = [*guest_cases.PYTEST, "--quiet", "--ignore=test/vm/checks_test.py", "test/vm"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0 and "run it with test/vm/cases" in done.stdout, done.stdout + done.stderr
    assert "passed" not in done.stdout.splitlines()[-1]


def test_each_file_of_cases_belongs_to_a_step():
    named = {word for step in runner.IN_MACHINES.values() for word in step}
    assert {str(path.relative_to(ROOT)) for path in (ROOT / "test/vm").glob("*_test.py")} - named == set()
