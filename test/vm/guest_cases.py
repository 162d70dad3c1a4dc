"""Runs a file of pytest cases in a virtual machine, with the helpers of test/lab and test/system."""

import pathlib
import shutil

import counts
from vm import machine

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The places of the two programs in a build directory. The cases find them in the directory `build` of the share.
PROGRAMS = ("daemon/keepalived", "daemon/ctl/keepalivedctl")
LIMIT = 1800
PYTEST = ("/usr/bin/python3", "-B", "-m", "pytest")


def run(root, share, programs, pytest_arguments, **boot_options):
    """Copies the programs and the tests into `share`, and returns the Count of the cases."""
    (share / "build/daemon/ctl").mkdir(parents=True)
    for program, name in zip(programs, PROGRAMS):
        shutil.copy(program, share / "build" / name)
    for name in ("test/lab", "test/system", "test/vm"):
        shutil.copytree(ROOT / name, share / name)
    shutil.copy(ROOT / ".pytest.ini", share)
    command = [*PYTEST, "--verbose", "--tb=short", "--junitxml=results.xml", *pytest_arguments]
    status = machine.boot(root, machine.command_line(command, share), share=share, limit=LIMIT, **boot_options)
    count = counts.of_pytest(share / "results.xml") if (share / "results.xml").exists() else counts.Count()
    if status != 0 and not count.failed:
        print(f"the machine ended with {status}")
        count.failed = 1
    return count
