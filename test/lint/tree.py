"""The project's own files, as git knows them."""

import ast
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
DIRECTORIES = ("daemon", "parser", "vrrp", "netlink", "checkers")
CPP = (".cpp", ".hpp")


def files(*suffixes, under=()):
    """Paths relative to the root, of all files git keeps or would keep."""
    listed = subprocess.run(["git", "-C", str(ROOT), "ls-files", "-co", "--exclude-standard", "--", *under],
                            check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    present = [pathlib.Path(name) for name in listed if (ROOT / name).is_file()]
    return [path for path in present if not suffixes or path.suffix in suffixes]


def lines(path):
    return (ROOT / path).read_text(errors="replace").splitlines()


def scripts(suffix, interpreters):
    """Programs of a language, by their suffix or first line; but for data."""
    first = re.compile(rf"#!.*\b({interpreters})$")
    return [path for path in files() if path.parts[:2] != ("test", "data")
            and (path.suffix == suffix or not path.suffix and first.match("".join(lines(path)[:1])))]


def python_of_the_tests():
    return [path for path in scripts(".py", "python3") if path.parts[0] == "test"]


def imported_modules(path):
    """A relative import is left out, because it does not depend on the search path."""
    for node in ast.walk(ast.parse((ROOT / path).read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.level == 0:
            yield from (f"{node.module}.{alias.name}" for alias in node.names) if is_own_package(node.module) else [node.module]


def is_own_package(name):
    return (ROOT / "test" / name.replace(".", "/") / "__init__.py").is_file()
