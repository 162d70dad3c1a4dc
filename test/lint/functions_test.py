"""No function has more than 60 lines, as universal-ctags measures them."""

import json
import subprocess

import pytest

from lint import tree

MAX_FUNCTION = 60


def functions(languages, kinds, paths):
    """(path, name, lines) of every function defined in `paths`."""
    if not paths:
        return []
    tags = subprocess.run(
        ["ctags", "--output-format=json", "--fields=+ne", f"--languages={languages}", *kinds, "-f", "-",
         *map(str, paths)], cwd=tree.ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout
    found = map(json.loads, tags.splitlines())
    return [(tag["path"], tag["name"], tag["end"] - tag["line"] + 1) for tag in found if "end" in tag]


def cpp_functions(directory):
    return functions("C++", ["--kinds-C++=f", "--map-C++=+.hpp"], tree.files(*tree.CPP, under=(directory,)))


def too_long(measured):
    return [f"{path}: {name}: {length} lines" for path, name, length in measured if length > MAX_FUNCTION]


@pytest.mark.parametrize("directory", tree.DIRECTORIES)
def test_no_cpp_function_exceeds_the_line_limit(directory):
    long = too_long(cpp_functions(directory))
    assert not long, "\n".join(long)


def test_no_python_function_exceeds_the_line_limit():
    scripts = tree.files(".py", under=("test", "contrib"))
    measured = functions("Python", ["--kinds-Python=fm"], scripts)
    assert not too_long(measured)
