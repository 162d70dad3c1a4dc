"""Checks the directory layout, and the rules for includes and imports."""

import pathlib
import re

import pytest

from lint import tree

TOP_LEVEL_DIRECTORIES = {"daemon", "parser", "vrrp", "netlink", "checkers", "test", "contrib", ".ci", ".github"}
TOP_LEVEL_FILES = {"README.md", "CONTRIBUTING.md", "LICENSE", "meson.build", "meson_options.txt",
                   ".clang-format", ".clang-tidy", ".gitignore", ".pytest.ini"}
MAX_LINES = 600

# A directory and the directories whose headers it may include, itself among them.
MAY_INCLUDE = {
    "daemon/base": {"base"},
    "daemon/event": {"event", "base"},
    "daemon/bfd": {"bfd", "parser", "event", "base"},
    "parser": {"parser", "base"},
    "netlink": {"netlink", "base"},
    "vrrp": {"vrrp", "netlink", "parser", "event", "base"},
    "checkers": {"checkers", "netlink", "parser", "event", "base"},
    "daemon": {"daemon", "vrrp", "checkers", "bfd", "netlink", "parser", "event", "base"},
}
# The layers of a directory, from below: each includes itself and those before it. "" is what lies in the directory itself.
LAYERS = {
    "vrrp": ("packet", "router", "auth", "plan", "driver", "announce", "kernel", "notify", "track", "adverts", "guard",
             "examination", "engine", "dump", "simulation"),
    "parser": ("findings", "grammar", "source", "model", "schema", "check", "", "cluster", "output"),
    "checkers": ("plan", "probes", "table", "service", "engine"),
    "daemon/ctl": ("common", "query", "control", "check", "web", "report", "simulate", "doctor", "node", "hosts", ""),
    "daemon": ("options", "log", "host", "api", "ipc", "dbus", "snmp", "scripts", "config", "notify", "dump", "fetch", "status",
               "ctl", "children", "tools", "parent", ""),
}
# The Python code of a directory of test/ imports its own modules and those of these directories. "" is the runner, which lies
# in test/ itself. A directory that is not listed imports only the laboratory.
MAY_IMPORT = {
    "lab": set(),
    # The cases of the virtual machine reuse the system tests.
    "vm": {"lab", "system"},
    "selftest": {"lab", "bench", "faults", "twin", "vm", "lint", ""},
}
INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"')
UNFINISHED = re.compile(r"(?<!`)\b(TODO|FIXME|XXX|HACK)\b")


def library_of(path):
    """With an include root of its own."""
    return "/".join(path.parts[:2]) if "/".join(path.parts[:2]) in MAY_INCLUDE else path.parts[0]


def layer_of(path, directory):
    parts = pathlib.Path(path).relative_to(directory).parts
    return parts[0] if len(parts) > 1 else ""


def includes(path):
    found = enumerate(map(INCLUDE.match, tree.lines(path)), 1)
    return [(f"{path}:{number}", match[1]) for number, match in found if match]


def test_the_top_level_has_only_the_expected_entries():
    directories = {path.parts[0] for path in tree.files() if len(path.parts) > 1}
    top_files = {path.parts[0] for path in tree.files() if len(path.parts) == 1}
    assert directories <= TOP_LEVEL_DIRECTORIES
    assert top_files <= TOP_LEVEL_FILES


@pytest.mark.parametrize("directory", MAY_INCLUDE)
def test_a_library_includes_only_its_permitted_dependencies(directory):
    own = [path for path in tree.files(*tree.CPP, under=tree.DIRECTORIES) if library_of(path) == directory]
    wrong = [f"{position}: {header}" for path in own for position, header in includes(path)
             if header.split("/")[0] not in MAY_INCLUDE[directory]]
    assert not wrong, "\n".join(wrong)


@pytest.mark.parametrize("directory", LAYERS)
def test_a_layer_includes_only_lower_layers(directory):
    layers = LAYERS[directory]
    own = [path for path in tree.files(*tree.CPP) if path.is_relative_to(directory) and library_of(path) == path.parts[0]]
    assert {layer_of(path, directory) for path in own} == set(layers)
    wrong = [f"{position}: {header}" for path in own for position, header in includes(path)
             if header.startswith(directory + "/")
             and layers.index(layer_of(header, directory)) > layers.index(layer_of(path, directory))]
    assert not wrong, "\n".join(wrong)


def package_of(module):
    """Returns the directory of test/ that has this module, or None if it is not ours."""
    first = module.partition(".")[0]
    if (tree.ROOT / "test" / first).is_dir():
        return first
    return "" if (tree.ROOT / "test" / f"{first}.py").is_file() else None


def test_a_directory_of_the_tests_imports_only_lower_layers():
    imports = [(path, layer_of(path, "test"), module) for path in tree.python_of_the_tests() for module in tree.imported_modules(path)]
    wrong = [f"{path}: {module}" for path, own, module in imports if package_of(module) not in {None, own, *MAY_IMPORT.get(own, {"lab"})}]
    assert imports and not wrong, "\n".join(wrong)


def test_no_include_path_leads_to_a_parent_directory():
    wrong = [f"{position}: {header}" for path in tree.files(*tree.CPP)
             for position, header in includes(path) if ".." in header]
    assert not wrong, "\n".join(wrong)


def test_every_source_directory_has_a_meson_build():
    sources = {pathlib.Path(library_of(path)) for path in tree.files(*tree.CPP, under=tree.DIRECTORIES)}
    without = [str(directory) for directory in sources if not (tree.ROOT / directory / "meson.build").is_file()]
    assert not without


def test_each_std_ignore_has_a_comment():
    """The comment may cover several such lines in a row."""
    wrong = []
    for path in tree.files(*tree.CPP, under=tree.DIRECTORIES):
        explained = False
        for number, line in enumerate(tree.lines(path), 1):
            ignores = re.search(r"std::ignore = [^;]*\(", line)
            if ignores and not explained and "//" not in line:
                wrong.append(f"{path}:{number}")
            explained = line.lstrip().startswith("//") or bool(ignores) and explained
    assert not wrong, "\n".join(wrong)


def test_no_file_exceeds_the_line_limit():
    kept = tree.files(*tree.CPP, ".py", ".build", ".sh")
    long = [f"{path}: {count} lines" for path in kept if (count := len(tree.lines(path))) > MAX_LINES]
    assert not long, "\n".join(long)


def test_there_are_no_todo_markers():
    kept = [path for path in tree.files() if path.name != "layout_test.py" and path.parts[:2] != ("test", "data")]
    marks = [f"{path}:{number}: {line.strip()}" for path in kept
             for number, line in enumerate(tree.lines(path), 1) if UNFINISHED.search(line)]
    assert not marks, "\n".join(marks)


def test_files_are_named_in_lower_snake():
    wrong = [str(path) for path in tree.files(*tree.CPP) if not re.fullmatch(r"[a-z0-9_]+\.(cpp|hpp)", path.name)]
    assert not wrong


def test_the_core_uses_neither_iostreams_nor_std_regex():
    barred = re.compile(r"#\s*include\s+<(iostream|regex)>")
    wrong = [f"{path}:{number}" for path in tree.files(*tree.CPP, under=tree.DIRECTORIES)
             for number, line in enumerate(tree.lines(path), 1) if barred.search(line)]
    assert not wrong, "\n".join(wrong)


def test_the_list_below_the_routers_rules_names_every_input():
    inputs = re.findall(r"^struct (\w+) \{", (tree.ROOT / "vrrp/router/router_input.hpp").read_text(), re.MULTILINE)
    listed = re.findall(r"^//   (\S.*)", (tree.ROOT / "vrrp/router/router_rules.cpp").read_text(), re.MULTILINE)
    assert inputs
    assert [name for name in inputs if not any(re.search(rf"\b{name}\b", line) for line in listed)] == []


def test_every_log_text_is_used():
    texts = {path: (tree.ROOT / path).read_text() for path in tree.files(*tree.CPP, under=tree.DIRECTORIES)}
    space = {path: library_of(path).split("/")[-1] for path in texts}
    used = {(other or space[path], name) for path, text in texts.items()
            for other, name in re.findall(r"(?:(\w+)::)?messages::(\w+)", text)}
    declared = {(space[path], name) for path, text in texts.items() if path.name == "messages.hpp"
                for name in re.findall(r"constexpr [\w:]+ (\w+) =", text)}
    assert declared and sorted(declared - used) == []
