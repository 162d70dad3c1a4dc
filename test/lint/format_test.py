"""Every source is as clang-format writes it."""

import shutil
import subprocess

import pytest

from lint import tree


@pytest.mark.skipif(not shutil.which("clang-format-22"), reason="no clang-format-22, and other versions format differently")
def test_sources_are_formatted():
    sources = [str(path) for path in tree.files(*tree.CPP)]
    done = subprocess.run(["clang-format-22", "--dry-run", "--Werror", *sources], cwd=tree.ROOT,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, done.stdout[-4000:]
