"""What contrib/prepare installs, with stand-ins for apt and dpkg's database, on systems that offer different packages."""

import shutil
import subprocess

import pytest

from lab.checks import ROOT

REAL = ("sh", "dpkg", "sed", "tr", "head", "sort", "mktemp", "rm", "dirname", "cat", "chmod", "grep", "xargs", "find", "fold",
        "setsid", "mv", "ln", "mkdir", "touch", "echo")
# A package that the file does not list has the version on its last line.
LOOK_UP = 'version=$(sed -n -e "s/^$name //p" -e "s/^\\* //p" "$HOME/{}" | head -n 1)\n'
# Installs the services nginx and old, and enables both. The second is an upgrade, whose link was there before.
APT_GET = """echo "$@" >>"$HOME/calls"
case "$*" in
  *--simulate*) [ ! -e "$HOME/conflict" ] || exit 100; printf 'Inst nginx (2)\\nInst old [1] (2)\\n' ;;
  *--download-only* | *update) ;;
  *) "$HOME/policy"; echo $? >"$HOME/policy-status"
     cd "$HOME/etc"
     touch init.d/nginx ../lib/systemd/system/nginx.service
     ln -s "$HOME/lib/systemd/system/nginx.service" systemd/system/multi-user.target.wants/
     ln -s ../init.d/nginx rc2.d/S01nginx
     [ ! -e "$HOME/broken" ] ;;
esac"""
DPKG_QUERY = """if [ "$1" = -L ]; then
  shift
  for name; do
    printf '%s\\n' "$HOME/lib/systemd/system/$name.service" "$HOME/lib/systemd/user/$name.service" "$HOME/etc/init.d/$name"
  done
  exit
fi
for name; do :; done
""" + LOOK_UP.format("installed") + '[ -z "$version" ] || echo "install ok installed $version"'
WANTS = "etc/systemd/system/multi-user.target.wants"
STAND_INS = {
    "id": "echo 0",
    "apt-get": APT_GET,
    "apt-cache": "for name; do :; done\n" + LOOK_UP.format("offered") + 'echo "  Candidate: $version"',
    "dpkg-query": DPKG_QUERY,
    "tools/progress": 'shift 2; exec "$@"',
}
NONE = "(none)"
DEBIAN_12 = {"libboost-dev": "1.74.0.3", "libcatch2-dev": NONE, "promtool": NONE}
DEBIAN_13 = {"libboost-dev": "1.83.0.2", "libboost1.81-dev": NONE}
UBUNTU_22 = {**DEBIAN_12, "libboost1.81-dev": NONE, "meson": "0.61.2-1"}


def relocated(name):
    """Returns the script with the machine's own paths moved below $HOME."""
    text = (ROOT / "contrib" / name).read_text().replace("/usr/sbin/policy-rc.d", "$HOME/policy")
    return text.replace(" /etc/", " $HOME/etc/").replace(" /run/", " $HOME/run/").replace(":/usr/sbin:/sbin", "")


def prepare(directory, offered, installed=None, apt=True, groups=("build", "test", "extra")):
    """Runs a copy whose /etc is in `directory`; returns the process and the words of its calls of apt-get."""
    for name in REAL:
        (directory / name).symlink_to(shutil.which(name))
    for name in (WANTS, "tools", "etc/init.d", "etc/rc2.d", "lib/systemd/system"):
        (directory / name).mkdir(parents=True)
    (directory / "lib/systemd/system/old.service").touch()
    (directory / WANTS / "old.service").symlink_to(directory / "lib/systemd/system/old.service")
    for name, text in {**STAND_INS, **{name: relocated(name) for name in ("prepare", "tools/apt-install")}}.items():
        if apt or name not in ("apt-get", "apt-cache"):
            (directory / name).write_text(f"#!/bin/sh\n{text}\n")
            (directory / name).chmod(0o755)
    for name, versions in {"offered": {**offered, "*": "9:9"}, "installed": installed or {}, "calls": {}}.items():
        (directory / name).write_text("".join(f"{package} {version}\n" for package, version in versions.items()))
    done = subprocess.run([directory / "prepare", *groups], env={"PATH": str(directory), "HOME": str(directory)},
                          capture_output=True, text=True, check=False)
    return done, set((directory / "calls").read_text().split())


@pytest.mark.parametrize("offered, chosen", [
    (DEBIAN_12, {"libboost1.81-dev", "catch2"}),
    (DEBIAN_13, {"libboost-dev", "libcatch2-dev", "promtool"}),
], ids=["Debian 12", "Debian 13"])
def test_prepare_installs_the_package_alternative_that_is_available_and_new_enough(tmp_path, offered, chosen):
    done, words = prepare(tmp_path, offered, installed={"libboost-dev": "1.74.0.3"})
    assert done.returncode == 0, done.stderr
    assert words & {"catch2", "libboost1.81-dev", *DEBIAN_12, *DEBIAN_13} == chosen
    assert not (tmp_path / "policy").exists()
    assert done.stdout.split().count("prometheus") == 1


def test_the_quick_tests_install_none_of_the_large_tools(tmp_path):
    done, words = prepare(tmp_path, DEBIAN_13, groups=("build", "test"))
    assert done.returncode == 0 and "snmpd" in words
    assert not words & {"prometheus", "promtool", "tshark", "redis-server", "openssh-server", "zsh", "dnsmasq-base", "bind9-host"}


def test_prepare_installs_nothing_if_only_an_unavailable_optional_package_is_missing(tmp_path):
    done, words = prepare(tmp_path, {**DEBIAN_13, "clang-format-22": NONE}, installed={"clang-format-22": "", "*": "9:9"})
    assert (done.returncode, done.stdout, words) == (0, "", set())


@pytest.mark.parametrize("apt", [True, False], ids=["too old", "without apt"])
def test_prepare_lists_the_requirements_and_points_to_the_release_if_it_cannot_install(tmp_path, apt):
    done, words = prepare(tmp_path, UBUNTU_22, apt=apt)
    assert done.returncode == 1 and "install" not in words
    for line in ("meson (1.0 or later)", "libboost-dev (1.81 or later) or libboost1.81-dev"):
        assert f"  {line}\n" in done.stderr
    assert all(word in done.stderr for word in ("contrib/release", "micromamba", "contrib/docs/install.md"))


def test_the_packages_for_a_release_can_be_installed_where_meson_is_too_old(tmp_path):
    done, words = prepare(tmp_path, UBUNTU_22, groups=("release",))
    assert done.returncode == 0 and "libmnl-dev" in words
    page = (ROOT / "contrib/docs/install.md").read_text()
    (documented,) = [line.split() for line in page.splitlines() if "apt install libmnl-dev" in line]
    assert {word for word in words if word.startswith("lib")} <= set(documented)


@pytest.mark.parametrize("broken", [False, True], ids=["apt succeeds", "apt fails"])
def test_prepare_neither_starts_nor_enables_a_new_service_and_keeps_the_others(tmp_path, broken):
    if broken:
        (tmp_path / "broken").touch()
    done, _ = prepare(tmp_path, DEBIAN_12)
    assert done.returncode == int(broken) and "left disabled: nginx.service\n" in done.stdout
    assert "rm:" not in done.stderr
    assert (tmp_path / "policy-status").read_text() == "101\n" and not (tmp_path / "policy").exists()
    assert [path.name for directory in (WANTS, "etc/rc2.d") for path in (tmp_path / directory).iterdir()] == ["old.service", "K01nginx"]


@pytest.mark.parametrize("answer", [0, 101], ids=["allows starts", "forbids them"])
def test_prepare_starts_no_service_whatever_the_policy_of_the_host_says_and_keeps_that_policy(tmp_path, answer):
    policy, text = tmp_path / "policy", f"#!/bin/sh\n# The host's own.\nexit {answer}\n"
    policy.write_text(text)
    policy.chmod(0o755)
    done, _ = prepare(tmp_path, DEBIAN_12)
    assert done.returncode == 0 and (tmp_path / "policy-status").read_text() == "101\n" and policy.read_text() == text


def test_prepare_installs_no_keepalived_and_lets_apt_remove_nothing(tmp_path):
    _, words = prepare(tmp_path, DEBIAN_12)
    installations = [line.split() for line in (tmp_path / "calls").read_text().splitlines() if " install " in line]
    assert "keepalived" not in words and installations and all("--no-remove" in call for call in installations)


def test_prepare_installs_nothing_if_a_package_would_have_to_be_removed(tmp_path):
    (tmp_path / "conflict").touch()
    done, _ = prepare(tmp_path, DEBIAN_12)
    assert done.returncode == 1 and "Nothing was installed" in done.stderr and not (tmp_path / "policy-status").exists()


def test_listing_the_missing_packages_installs_nothing_and_leaves_out_optional_ones(tmp_path):
    done, words = prepare(tmp_path, DEBIAN_12, installed={"kmod": "30"}, groups=("--missing", "machine", "tidy"))
    assert (done.returncode, done.stdout.split(), words) == (0, ["qemu-system-x86", "xz-utils"], set())
