"""The Python and shell programs pass flake8, mypy and shellcheck."""

import os
import subprocess

from lint import tree

PYTHON = tree.scripts(".py", "python3")
# These flake8 checks are a matter of taste. One-line functions are allowed.
IGNORED_RULES = "E731,W503,W504"
# Disabled shellcheck checks: sourced system files are absent here; single quotes hold what another shell expands; and
# in "A && B || C", C is meant to run if either fails.
MEANT = "SC1091,SC2016,SC2015"


def complaints(*command, **environment):
    return subprocess.run(command, cwd=tree.ROOT, env={**os.environ, **environment}, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False).stdout


def test_python_passes_flake8():
    assert PYTHON and complaints("/usr/bin/python3", "-m", "flake8", "--isolated", "--max-line-length=140",
                                 f"--extend-ignore={IGNORED_RULES}", *PYTHON) == ""


def test_python_outside_the_tests_passes_mypy():
    outside = [path for path in PYTHON if path.parts[0] != "test"]
    # The laboratory, which they import, has no type annotations.
    output = complaints("mypy", "--disallow-untyped-defs", "--ignore-missing-imports", "--follow-imports=silent",
                        "--cache-dir=/dev/null", *outside, MYPYPATH="test")
    assert output.startswith("Success"), output


def test_shell_scripts_pass_shellcheck():
    shell = tree.scripts(".sh", "sh|bash|dash")
    assert shell and complaints("shellcheck", f"--exclude={MEANT}", *shell) == ""
