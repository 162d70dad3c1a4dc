"""Which compiler contrib/tools/compiler chooses, with stand-ins for the compilers and for micromamba."""

import os
import shlex
import shutil
import subprocess

import pytest

from lab.checks import ROOT, put

REAL = ("dirname", "basename", "uname", "cat", "sed", "mktemp", "rm", "mkdir", "cp", "ln", "date", "cut", "tail", "tr", "grep", "timeout")
# The packages' directory is its fourth argument.
MICROMAMBA = """echo "$@" >>"$HOME/calls"
[ ! -e "$HOME/offline" ] || { echo "no route to the channel"; exit 1; }
mkdir -p "$4/lib/gcc/target/16" "$4/conda-meta"
echo {} >"$4/conda-meta/gxx-16-0.json"
echo "-L %{!static:-rpath $4/lib} -lc" >"$4/lib/gcc/target/16/specs"
"""


def gcc(version, sysroot=""):
    return f'if [ "$1" = -print-sysroot ]; then echo "{sysroot}"; else echo {version}; fi'


class Host:
    """A clone, whose name needs quoting, and a PATH that has only the basic tools and these programs."""

    def __init__(self, directory, programs):
        self.home, self.bin, self.clone = directory, directory / "bin", directory / "Ann's clone"
        shutil.copytree(ROOT / "contrib/tools", self.clone / "contrib/tools")
        self.bin.mkdir()
        for name in REAL:
            (self.bin / name).symlink_to(shutil.which(name))
        for name, text in programs.items():
            put(self.bin / name, f"#!/bin/sh\n{text}\n", 0o755)

    def ask(self, **environment):
        return subprocess.run([self.clone / "contrib/tools/compiler"], env={"PATH": str(self.bin), "HOME": str(self.home), **environment},
                              capture_output=True, text=True, check=False)

    def fetches(self):
        calls = self.home / "calls"
        return len(calls.read_text().splitlines()) if calls.exists() else 0


@pytest.mark.parametrize("programs, chosen", [
    ({"c++": gcc(16), "g++": gcc(16)}, "c++"),
    ({"c++": gcc(17, "/")}, "c++"),
    ({"c++": gcc(4), "g++": gcc(16)}, "g++"),
    ({"c++": gcc(12), "g++": gcc(12), "g++-16": gcc(16)}, "g++-16"),
], ids=["default", "later", "beside Clang", "beside an old GCC"])
def test_the_gcc_16_in_path_is_taken_and_nothing_is_fetched(tmp_path, programs, chosen):
    host = Host(tmp_path, {**programs, "micromamba": MICROMAMBA})
    assert (shlex.split(host.ask().stdout), host.fetches()) == ([str(host.bin / chosen)], 0)


def test_the_compiler_cache_is_used_if_it_is_installed(tmp_path):
    host = Host(tmp_path, {"c++": gcc(16), "ccache": ""})
    assert shlex.split(host.ask().stdout) == ["ccache", str(host.bin / "c++")]


def test_a_compiler_that_cxx_names_is_left_to_meson(tmp_path):
    assert Host(tmp_path, {"c++": gcc(16)}).ask(CXX="clang++-22 -x").stdout == "clang++-22 -x\n"


@pytest.mark.parametrize("programs", [{}, {"c++": gcc(15)}, {"c++": "exit 1"}, {"g++": gcc(16, "/conda/sysroot")}],
                         ids=["none", "old", "broken", "with its own sysroot"])
def test_without_a_usable_compiler_and_without_micromamba_it_says_how_to_get_one(tmp_path, programs):
    done = Host(tmp_path, programs).ask()
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr.startswith("Sempervivum needs GCC 16") and "micromamba" in done.stderr


def test_micromamba_fetches_the_compiler_once_and_its_programs_get_no_rpath(tmp_path):
    host = Host(tmp_path, {"c++": gcc(12), "micromamba": MICROMAMBA})
    first = host.ask()
    (host.bin / "micromamba").unlink()
    wanted = [f"{host.clone}/build-compiler/bin/{os.uname().machine}-conda-linux-gnu-g++", "--sysroot=/"]
    assert (shlex.split(first.stdout), host.ask().stdout, host.fetches()) == (wanted, first.stdout, 1)
    assert (host.clone / "build-compiler/lib/gcc/target/16/specs").read_text().split() == ["-L", "-lc"]


def test_a_failed_fetch_shows_its_cause_and_is_repeated_next_time(tmp_path):
    host = Host(tmp_path, {"micromamba": MICROMAMBA})
    (tmp_path / "offline").touch()
    done = host.ask()
    assert (done.returncode, done.stdout) == (1, "") and "no route to the channel" in done.stderr
    (tmp_path / "offline").unlink()
    assert (host.ask().returncode, host.fetches()) == (0, 2)
