"""Runs pytest in a virtual machine, and counts its cases."""

import shutil

from lab import counts
from lab.checks import ROOT
from vm import machine

# The places of the two programs in a build directory. The cases find them in the directory `build` of the share.
PROGRAMS = ("daemon/keepalived", "daemon/ctl/keepalivedctl")
LIMIT = 1800
PYTEST = ("/usr/bin/python3", "-B", "-m", "pytest")


def run_pytest(root, share, directory, pytest_arguments, *, prefix=(), limit=LIMIT, **boot_options):
    """Runs pytest in `directory` of the machine, behind the command `prefix`. Returns the Count of the cases."""
    results = share / "results.xml"
    command = [*prefix, *PYTEST, "--verbose", "--tb=short", f"--junitxml={results}", *pytest_arguments]
    status = machine.boot(root, machine.command_line(command, directory), share=share, limit=limit, **boot_options)
    count = counts.of_pytest(results) if results.exists() else counts.Count()
    if status != 0 and not count.failed:
        print(f"the machine ended with {status}")
        count.failed = 1
    return count


def run(root, share, programs, pytest_arguments, **boot_options):
    """Copies the programs and the tests into `share`, and runs them there. Returns the Count of the cases."""
    (share / "build/daemon/ctl").mkdir(parents=True)
    for program, name in zip(programs, PROGRAMS):
        shutil.copy(program, share / "build" / name)
    for name in ("test/lab", "test/system", "test/vm"):
        shutil.copytree(ROOT / name, share / name)
    shutil.copy(ROOT / ".pytest.ini", share)
    return run_pytest(root, share, share, pytest_arguments, **boot_options)
