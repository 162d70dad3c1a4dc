"""The cases that only test/run --long runs in a virtual machine find the modules that they import."""

import subprocess

import pytest

from lint import tree
from vm import guest_cases


@pytest.mark.parametrize("file", ("arm_guest.py", "selinux_guest.py"))
def test_the_cases_of_a_guest_are_collected(file):
    done = subprocess.run([*guest_cases.PYTEST, "--collect-only", f"test/vm/{file}"], cwd=tree.ROOT, capture_output=True, text=True,
                          check=False)
    assert done.returncode == 0, done.stdout + done.stderr
