"""The options and plugins of the system tests. pytest accepts them only from a file that it reads before it collects."""

import pathlib

from lab import keepalived

pytest_plugins = ["system.order", "system.timed"]
ROOT = pathlib.Path(__file__).resolve().parents[1]


def pytest_addoption(parser):
    parser.addoption("--daemon", help="the daemon under test; by default that of the directory build")
    parser.addoption("--keepalived", default=str(keepalived.BINARY), help="the keepalived binary for the interoperability tests")
    parser.addoption("--nginx-pair", metavar="DIRECTORY", default=str(ROOT / "test/data/nginx_pair"),
                     help="the files that nginx_pair_test.py runs; see test/data/nginx_pair/README.md")
    parser.addoption("--slack", type=float, default=1.0, help="the factor by which all time limits are multiplied")
    parser.addoption("--first-cases", action="store_true", help="run only the first case of each test")
    parser.addoption("--selection", action="store_true", help="run only the first two short tests of each file, with their first cases")
    parser.addoption("--without-selection", action="store_true", help="run only the tests that --selection leaves out")
    parser.addoption("--bytecode", metavar="DIRECTORY", help="keep the compiled test files there, even with python3 -B")
