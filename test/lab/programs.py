"""Runs a module of test/ as a program."""

import pathlib

PACKAGES = pathlib.Path(__file__).resolve().parents[1]


def module_command(name):
    """Returns the command that runs a module, such as bench.checkers_guest, from any directory."""
    return ["env", f"PYTHONPATH={PACKAGES}", "/usr/bin/python3", "-B", "-m", name]
