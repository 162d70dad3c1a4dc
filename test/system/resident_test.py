"""What of its program a daemon at rest keeps in memory (daemon/hot_code.ld)."""

import ctypes
import fnmatch
import mmap
import pathlib
import re
import subprocess

import pytest
from process_test import ADDRESS, is_sanitized

from lab import config
from lab.namespace import children

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "daemon"
PRESENT = 1 << 63


@pytest.fixture
def symbols(binaries):
    """{mangled name: address} of the program's code."""
    table = subprocess.check_output(["nm", "--no-sort", binaries["ours"]], text=True)
    return {name: int(address, 16) for address, name in re.findall(r"^(\w+) [tTwW] (\S+)$", table, re.M)}


def patterns(script):
    found = re.findall(r"\.text\.(_Z[^\s)]+)", (SCRIPTS / script).read_text())
    assert found
    return found


def test_every_name_in_the_linker_script_is_a_function(symbols):
    gone = [pattern for pattern in patterns("hot_code.ld") if not fnmatch.filter(symbols, pattern)]
    assert not gone, "renamed or removed, but still in daemon/hot_code.ld"


def test_the_list_of_what_a_reload_runs_is_not_stale(symbols):
    """Not all of it: another compiler inlines other functions."""
    names = "\n".join(name for name, at in symbols.items() if symbols["hot_code_begin"] <= at < symbols["hot_code_end"])
    listed = patterns("reload_code.ld")
    assert sum(pattern.rstrip("*") in names for pattern in listed) > 0.8 * len(listed), "run test/bench/reload_code"


def test_every_library_function_that_is_to_stay_is_there():
    names = re.findall(r'"(_Z\w+)"', (SCRIPTS / "host/resident_memory.cpp").read_text())
    library = ctypes.CDLL("libstdc++.so.6")
    assert names and [name for name in names if not hasattr(library, name)] == []


def mapped_share(pid, symbols, begin, end):
    """Of the pages between two symbols."""
    code = next(line for line in pathlib.Path(f"/proc/{pid}/maps").read_text().splitlines() if " r-xp " in line)
    # The code's last page is that of its last function.
    shift = int(re.split("[- ]", code)[1], 16) // mmap.PAGESIZE - 1 - symbols["_fini"] // mmap.PAGESIZE
    first, last = (symbols[name] // mmap.PAGESIZE + shift for name in (begin, end))
    with open(f"/proc/{pid}/pagemap", "rb", buffering=0) as pages:
        pages.seek(8 * first)
        return sum(bool(page & PRESENT) for page in memoryview(pages.read(8 * (last - first))).cast("Q")) / (last - first)


def test_at_rest_the_code_of_a_reload_is_mapped_and_most_other_code_is_not(lab, node, symbols, slack):
    """The sanitized build inlines nothing: at rest it runs helpers all over the program, which no list names."""
    def rests(pid):
        return (mapped_share(pid, symbols, "hot_code_begin", "hot_code_end") == 1
                and (is_sanitized(pid) or mapped_share(pid, symbols, "hot_code_end", "_fini") < 0.25))
    node.start(config.pair(config.V3, 1, 100))
    node.wait_holds(ADDRESS)
    processes = [node.daemon.pid, *children(node.daemon.pid)]
    assert len(processes) == 2
    lab.watch.look(lambda: all(map(rests, processes)), 10 * slack, "parent and child keep only the hot code")
