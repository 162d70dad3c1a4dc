"""What `meson install` puts around the programs, and how these find the files of a keepalived built from source."""

import pathlib
import re
import shlex
import shutil
import subprocess
import xml.etree.ElementTree

import pytest

from lab import config, guide
from lab.compilers import with_gcc
from lab.operator_view import Operator
from system.conftest import ROOT
from system.support import old_keepalived

# Each worker that gets one of these tests has to configure a build.
pytestmark = pytest.mark.xdist_group("install")

CONFIG = "/keepalived/keepalived.conf"
ETC, LOCAL = "/etc", "/usr/local/etc"
# The order in which keepalived searches if it is built with this prefix; under /usr it has only the first.
ORDER = {"/usr": (ETC, LOCAL), "/usr/local": (LOCAL, ETC)}
AS_RELEASED = pytest.mark.parametrize("installed", ["/usr"], indirect=True)
# Settings that systemd 219 (RHEL 7) knows, in the sections where it knows them. Look a new one up in that
# version's src/core/load-fragment-gperf.gperf.m4 before adding it. systemd 239 (RHEL 8) knows them all.
SYSTEMD_219 = {
    "Unit": {"Description", "Documentation", "After", "Wants"},
    "Service": {"Type", "Environment", "EnvironmentFile", "ExecStart", "ExecReload", "ExecStop", "ExecStopPost", "KillMode", "Restart",
                "RestartSec", "RestartForceExitStatus", "StartLimitInterval", "FileDescriptorStoreMax", "NotifyAccess",
                "User", "NoNewPrivileges", "ProtectSystem", "ProtectHome",
                "PrivateTmp", "PrivateDevices", "CapabilityBoundingSet", "RestrictAddressFamilies",
                "SystemCallErrorNumber", "SystemCallFilter", "SystemCallArchitectures"},
    "Install": {"WantedBy"},
}
# systemd 219 ignores these settings. It does what OOMPolicy asks for, and without DynamicUser it needs the package's user.
# The others only restrict the exporter further.
IGNORED_BY_219 = {
    "keepalived": {"OOMPolicy"},
    "keepalived-metrics": {"DynamicUser", "RestrictNamespaces", "ProtectKernelTunables", "ProtectKernelModules",
                           "ProtectControlGroups", "MemoryDenyWriteExecute", "LockPersonality"},
}


def run(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, timeout=300)
    assert done.returncode == 0, done.stdout
    return done.stdout


class Installation:
    """The service's files of a build that is configured and not compiled."""

    def __init__(self, directory, prefix):
        self.prefix, self.build, self.root = prefix, directory / "build", directory / "root"
        run("env", f"CXX={with_gcc()['CXX']}", "meson", "setup", self.build, ROOT, f"--prefix={prefix}", "-Dtests=disabled",
            "-Dsysv=enabled", "-Ddbus=enabled")
        self.install(self.root)

    def install(self, root):
        run("meson", "install", "-C", self.build, "--no-rebuild", "--tags=service", f"--destdir={root}")

    def unit_path(self, name):
        return self.root / self.prefix[1:] / f"lib/systemd/system/{name}.service"

    def settings(self, name):
        """(section, setting, value) of a unit, in their order."""
        parts = re.findall(r"^\[(\w+)\]$([^[]*(?:(?<!\n)\[[^[]*)*)", self.unit_path(name).read_text(), re.M)
        return [(section, *pair) for section, text in parts for pair in re.findall(r"^(\w+)=(.*)$", text, re.M)]

    def values(self, name, wanted):
        return [value for _, setting, value in self.settings(name) if setting == wanted]


@pytest.fixture(scope="module", params=ORDER)
def installed(request, tmp_path_factory):
    return Installation(tmp_path_factory.mktemp("install"), request.param)


@pytest.fixture
def machine(lab, binaries, installed, tmp_path):
    """A node with the programs and the init script at their places, and without any configuration."""
    programs = {f"{installed.prefix}/sbin/keepalived": binaries["ours"],
                f"{installed.prefix}/bin/keepalivedctl": Operator(binaries["ours"], tmp_path).program}
    node = lab.node("a", binds=programs, layers=("/etc", "/usr"))
    node.run("rm", "-rf", *(f"{etc}/{name}" for etc in (ETC, LOCAL) for name in ("keepalived", "sysconfig", "default")))
    node.namespace.write("/etc/init.d/keepalived", (installed.root / "etc/init.d/keepalived").read_text(), 0o755)
    return node


def configure(node, etc):
    """Writes a configuration below `etc`; returns the address by which it is recognized."""
    address = {ETC: "10.9.0.101", LOCAL: "10.9.0.102"}[etc]
    node.namespace.write(etc + CONFIG, config.whole(config.block(
        "vrrp_instance VI_1", "interface eth0", "virtual_router_id 51", "priority 200", "advert_int 0.1",
        config.block("virtual_ipaddress", address))))
    return address


@pytest.mark.parametrize("present", [(ETC,), (LOCAL,), (ETC, LOCAL)], ids=["etc", "local", "both"])
def test_the_service_starts_and_reloads_with_the_first_files_that_exist(machine, installed, present):
    addresses = {etc: configure(machine, etc) for etc in present}
    for etc in present:
        machine.namespace.write(f"{etc}/sysconfig/keepalived", f'KEEPALIVED_OPTIONS="--config-id={addresses[etc]}"\n')
    first = next(etc for etc in ORDER[installed.prefix] if etc in present)
    machine.namespace.launch("/etc/init.d/keepalived", "start")
    machine.wait_holds(addresses[first])
    assert f"--config-id={addresses[first]}" in machine.run("sh", "-c", "cat /proc/$(cat /run/keepalived.pid)/cmdline")

    text = machine.namespace.path(first + CONFIG).read_text()
    machine.namespace.write(first + CONFIG, text.replace(addresses[first], "10.9.0.103"))
    assert "10.9.0.103" in machine.run(f"{installed.prefix}/bin/keepalivedctl", "reload", "--dry-run")
    machine.run("/etc/init.d/keepalived", "reload")
    machine.wait_holds("10.9.0.103")
    machine.run("/etc/init.d/keepalived", "stop")


def test_a_shadowed_configuration_is_reported_unless_it_is_the_same_file_or_option_f_is_given(machine, installed):
    daemon = f"{installed.prefix}/sbin/keepalived"
    first, second = ORDER[installed.prefix]
    assert ETC + CONFIG in machine.run(daemon, "--check", check=False)
    addresses = {etc: configure(machine, etc) for etc in (first, second)}
    assert f"Reading {first}{CONFIG} and ignoring {second}{CONFIG}" in machine.run(daemon, "-t")
    chosen = machine.run(daemon, "--dump-config", "-f", second + CONFIG)
    assert addresses[second] in chosen and "ignoring" not in chosen
    machine.run("ln", "-sf", first + CONFIG, second + CONFIG)
    assert machine.run(daemon, "-t") == ""


def test_the_conditions_of_the_debian_package_accept_either_configuration_path(machine):
    conditions = re.findall(r"^Condition.*", (ROOT / "contrib/debian/conditions").read_text(), re.M)
    assert "Conditions failed" in machine.run("systemd-analyze", "condition", *conditions, check=False)
    for etc in (ETC, LOCAL):
        configure(machine, etc)
        assert "Conditions succeeded" in machine.run("systemd-analyze", "condition", *conditions)
        machine.run("rm", etc + CONFIG)


def test_the_systemd_unit_has_no_condition_and_prefers_the_first_sysconfig_file(installed):
    assert [name for _, name, _ in installed.settings("keepalived") if name.startswith("Condition")] == []
    files = [name for name in installed.values("keepalived", "EnvironmentFile") if "sysconfig" in name]
    assert files == [f"-{etc}/sysconfig/keepalived" for etc in reversed(ORDER[installed.prefix])]


@pytest.mark.parametrize("unit", ["keepalived", "keepalived-metrics"])
def test_systemd_219_and_the_installed_systemd_know_every_unit_setting(machine, installed, unit):
    settings = installed.settings(unit)
    assert {section for section, _, _ in settings} == set(SYSTEMD_219)
    assert {name for section, name, _ in settings if name not in SYSTEMD_219[section]} == IGNORED_BY_219[unit]
    # A systemd that does not know a group of an allow list would kill the process.
    assert all(value.startswith("~") for value in installed.values(unit, "SystemCallFilter"))
    assert set(installed.values(unit, "ProtectSystem")) <= {"yes", "full"}
    machine.namespace.write(f"/tmp/{unit}.service", installed.unit_path(unit).read_text())
    output = machine.run("systemd-analyze", "verify", "--man=no", f"/tmp/{unit}.service").splitlines()
    assert [line for line in output if unit in line] == []


def test_the_drop_in_without_root_lets_a_filtered_call_fail_under_any_unit():
    lines = (ROOT / "contrib/systemd/without-root.conf").read_text().splitlines()
    assert "SystemCallErrorNumber=EPERM" in lines


def test_the_metrics_service_is_not_root_and_reads_the_status_socket(lab, machine, installed):
    (user,), (command,) = (installed.values("keepalived-metrics", name) for name in ("User", "ExecStart"))
    machine.run("sh", "-c", f"id {user} || useradd --system {user}")
    uid, gid = (int(machine.run("id", option, user)) for option in ("-u", "-g"))
    assert uid != 0 and gid != 0
    address = configure(machine, ETC)
    machine.namespace.launch("/etc/init.d/keepalived", "start")
    machine.wait_holds(address)
    machine.namespace.launch("setsid", "--fork", "setpriv", f"--reuid={uid}", f"--regid={gid}", "--clear-groups",
                             "--no-new-privs", "--bounding-set=-all", *shlex.split(command))
    lab.watch.poll(lambda: "\nkeepalived_up 1\n" in machine.run("curl", "-s", "http://127.0.0.1:9165/metrics", check=False),
                   10, "the metrics of a running daemon")


@pytest.fixture
def downloaded(lab, binaries, installed, tmp_path):
    """A host without keepalived, with a tarball of the programs and the service's files in /tmp."""
    tree = tmp_path / "sempervivum-1"
    installed.install(tree)
    for program, place in ((binaries["ours"], "usr/sbin"), (Operator(binaries["ours"], tmp_path).program, "usr/bin")):
        run("install", "-D", "-t", tree / place, program)
    node = guide.plain_host(lab, "a", "10.9.0.1/24")
    node.run("sh", "-c", "rm -rf /etc/keepalived /usr/sbin/keepalived /usr/bin/keepalivedctl /usr/lib/systemd/system/keepalived*; "
             "sed -i /^sempervivum:/d /etc/passwd /etc/group /etc/shadow /etc/gshadow")
    run("tar", "-C", tmp_path, "-I", "gzip -1", "-cf", node.namespace.path("/tmp/sempervivum-1-linux-x86_64.tar.gz"), tree.name)
    return node


def follow_tarball_section(node, number):
    section = guide.page("install.md").split("## The tarball")[1]
    node.run("sh", "-ec", "cd /tmp\n" + guide.blocks(section)[number])
    assert "sempervivum" in node.run("id", "sempervivum")


@AS_RELEASED
def test_the_commands_for_the_tarball_give_a_new_host_its_services(downloaded, installed):
    follow_tarball_section(downloaded, 0)
    downloaded.run("systemd-analyze", "verify", "--man=no", "keepalived.service", "keepalived-metrics.service")
    address = configure(downloaded, ETC)
    downloaded.namespace.launch(installed.values("keepalived", "ExecStart")[0].split()[0])
    downloaded.wait_holds(address)
    assert address in downloaded.run("/usr/bin/keepalivedctl")


@AS_RELEASED
@pytest.mark.parametrize("prefix, etc, is_in_unit", [("/usr/local", ETC, True), ("/usr/local/keepalived", LOCAL, True),
                                                     ("/usr/local/keepalived", ETC, False)])
def test_the_commands_for_the_tarball_replace_a_daemon_in_usr_local(downloaded, prefix, etc, is_in_unit):
    daemon, script = f"{prefix}/sbin/keepalived", "/etc/init.d/keepalived"
    old_keepalived.start(downloaded, "2.0.19", program=daemon)
    downloaded.namespace.write(script, f"#!/bin/sh\nkill $(cat /run/keepalived.pid)\nrm /run/keepalived.pid\nexec {daemon}\n", 0o755)
    downloaded.namespace.write("/etc/systemd/system/keepalived.service", f"[Service]\nExecStart={daemon if is_in_unit else script} -D\n")
    downloaded.namespace.write(f"{prefix}/etc{CONFIG}", old_keepalived.SAMPLE)
    downloaded.namespace.write("/usr/local/share/man/man8/keepalived.8", "the old manual")
    address = configure(downloaded, etc)
    follow_tarball_section(downloaded, 1)
    assert downloaded.run("ls", "/usr/local/share/man/man8").split().count("keepalived.8") == 0
    downloaded.wait_holds(address)
    assert address in downloaded.run("/usr/local/bin/keepalivedctl")
    downloaded.run("systemd-analyze", "verify", "--man=no", "keepalived-metrics.service")
    assert "v2.0.19" in downloaded.run(f"{daemon}.old", "--version")
    assert f"ignoring {prefix}/etc{CONFIG} (keepalived's unedited sample)" in downloaded.run(daemon, "-t")


def test_a_second_installation_keeps_what_was_edited_and_restores_what_is_missing(installed, tmp_path):
    root = shutil.copytree(installed.root, tmp_path / "root")
    editable = [path for path in (root / "etc").rglob("*") if path.is_file()]
    assert {"default/keepalived", "default/sempervivum", "init.d/keepalived", "keepalived/keepalived.conf.sample"} \
        <= {str(path.relative_to(root / "etc")) for path in editable}
    for path in editable:
        path.write_text("edited\n")
    installed.install(root)
    assert [path for path in editable if path.read_text() != "edited\n"] == []
    # Meson 1.0 does not show what an install script prints.
    step = (ROOT / "contrib/tools/install-editable", ROOT / "contrib/default/keepalived")
    assert run(*step, root / "etc/default/keepalived", "644").startswith(f"Keeping {root}/etc/default/keepalived,")
    assert run(*step, installed.root / "etc/default/keepalived", "644") == ""
    script = root / "etc/init.d/keepalived"
    script.unlink()
    installed.install(root)
    assert script.read_text().startswith("#!/bin/sh") and script.stat().st_mode & 0o777 == 0o755


def test_the_dbus_policy_is_installed_where_the_system_bus_reads_it(installed):
    bus = pathlib.Path("/usr/share/dbus-1/system.conf")
    if not bus.exists():
        pytest.skip("this machine has no system bus, and its package would enable a service")
    directories = {bus.parent / element.text for element in xml.etree.ElementTree.parse(bus).iter("includedir")}
    (policy,) = installed.root.rglob("org.keepalived.Vrrp1.conf")
    assert "/" / policy.parent.relative_to(installed.root) in directories
