"""The Python code of test/ consists of packages under that one root."""

import re
import sys

from lint import tree

PYTHON = tree.python_of_the_tests()
# The modules that come from Debian's packages.
INSTALLED = {"_pytest", "aiosmtpd", "pytest", "scapy"}
ROOT_FIRST = re.compile(r'sys\.path\[0\] = str\((HERE\.parent|ROOT / "test"|pathlib\.Path\(__file__\)\.resolve\(\)\.parents\[1\])\)')


def is_own_module(name):
    return tree.is_own_package(name) or (tree.ROOT / "test" / f"{name.replace('.', '/')}.py").is_file()


def test_each_import_names_its_module_from_the_root():
    others = INSTALLED | sys.stdlib_module_names
    assert [f"{path}: {name}" for path in PYTHON for name in tree.imported_modules(path)
            if name.split(".")[0] not in others and not is_own_module(name)] == []


def test_each_module_is_in_a_package():
    directories = {path.parent for path in PYTHON if path.suffix == ".py" and len(path.parts) > 2}
    assert [directory for directory in directories if not (tree.ROOT / directory / "__init__.py").is_file()] == []


def test_only_a_program_changes_the_search_path_and_only_to_the_root():
    changes = [(path, line) for path in PYTHON for line in tree.lines(path) if re.match(r"\s*sys\.path\b", line)]
    assert changes and [f"{path}: {line}" for path, line in changes if path.suffix or not ROOT_FIRST.fullmatch(line)] == []
