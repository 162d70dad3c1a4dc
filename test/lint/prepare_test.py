"""What contrib/prepare installs, with stand-ins for apt and dpkg's database, on systems that offer different packages."""

import shutil
import subprocess

import pytest
import tree

REAL = ("sh", "dpkg", "sed", "tr", "head", "sort", "mktemp", "rm", "dirname", "cat", "chmod")
# A package that the file does not list has the version on its last line.
LOOK_UP = 'version=$(sed -n -e "s/^$name //p" -e "s/^\\* //p" "$HOME/{}" | head -n 1)\n'
STAND_INS = {
    "id": "echo 0",
    "apt-get": 'echo "$@" >>"$HOME/calls"',
    "apt-cache": "for name; do :; done\n" + LOOK_UP.format("offered") + 'echo "  Candidate: $version"',
    "dpkg-query": "for name; do :; done\n" + LOOK_UP.format("installed") + '[ -z "$version" ] || echo "install ok installed $version"',
    "progress": 'shift 2; exec "$@"',
}
NONE = "(none)"
DEBIAN_12 = {"libboost-dev": "1.74.0.3", "libcatch2-dev": NONE, "promtool": NONE}
DEBIAN_13 = {"libboost-dev": "1.83.0.2", "libboost1.81-dev": NONE, "clang-format-16": NONE}
UBUNTU_22 = {**DEBIAN_12, "libboost1.81-dev": NONE, "g++": "4:11.2.0-1ubuntu1", "meson": "0.61.2-1"}


def prepare(directory, offered, installed=None, apt=True):
    """Runs a copy for the groups build and test; returns the process and the words of its calls of apt-get."""
    for name in REAL:
        (directory / name).symlink_to(shutil.which(name))
    script = (tree.ROOT / "contrib/prepare").read_text().replace("/usr/sbin/policy-rc.d", str(directory / "policy"))
    for name, text in {**STAND_INS, "prepare": script}.items():
        if apt or not name.startswith("apt"):
            (directory / name).write_text(f"#!/bin/sh\n{text}\n")
            (directory / name).chmod(0o755)
    for name, versions in {"offered": {**offered, "*": "9:9"}, "installed": installed or {}, "calls": {}}.items():
        (directory / name).write_text("".join(f"{package} {version}\n" for package, version in versions.items()))
    done = subprocess.run([directory / "prepare", "build", "test"], env={"PATH": str(directory), "HOME": str(directory)},
                          capture_output=True, text=True, check=False)
    return done, set((directory / "calls").read_text().split())


@pytest.mark.parametrize("offered, chosen", [
    (DEBIAN_12, {"libboost1.81-dev", "catch2", "clang-format-16"}),
    (DEBIAN_13, {"libboost-dev", "libcatch2-dev", "promtool"}),
], ids=["Debian 12", "Debian 13"])
def test_prepare_installs_the_package_alternative_that_is_available_and_new_enough(tmp_path, offered, chosen):
    done, words = prepare(tmp_path, offered, installed={"libboost-dev": "1.74.0.3"})
    assert done.returncode == 0, done.stderr
    assert words & {"catch2", "libboost1.81-dev", *DEBIAN_12, *DEBIAN_13} == chosen
    assert not (tmp_path / "policy").exists()


def test_prepare_installs_nothing_if_only_an_unavailable_optional_package_is_missing(tmp_path):
    done, words = prepare(tmp_path, DEBIAN_13, installed={"clang-format-16": "", "*": "9:9"})
    assert (done.returncode, done.stdout, words) == (0, "", set())


@pytest.mark.parametrize("apt", [True, False], ids=["too old", "without apt"])
def test_prepare_lists_the_requirements_and_points_to_the_release_if_it_cannot_install(tmp_path, apt):
    done, words = prepare(tmp_path, UBUNTU_22, apt=apt)
    assert done.returncode == 1 and "install" not in words
    for line in ("g++ (12 or later)", "meson (1.0 or later)", "libboost-dev (1.81 or later) or libboost1.81-dev"):
        assert f"  {line}\n" in done.stderr
    assert "release download" in done.stderr and "contrib/docs/install.md" in done.stderr
