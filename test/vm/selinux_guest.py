"""In the machine of test/vm/selinux: a confined daemon, with and without our module."""

import os
import pathlib
import re
import shutil
import signal
import subprocess

import pytest

from lab import config
from lab.balancer import ONE, TWO, service
from lab.daemon import BINARY, CONFIG, OPTIONS
from lab.laboratory import Laboratory, project_root
from lab.namespace import descendants, status_of
from lab.selinux_policy import RULES, compile_policy, context
from system.checkers import fetch_test
from system.support.handovers import restart
from system.support.keepalivedctl import CTL, ctl, output_of_ctl
from system.support.reload_site import PREVIOUS
from vm.kernel_director import Director

SELINUX, PROGRAMS = pathlib.Path("/sys/fs/selinux"), pathlib.Path("/mnt")
MODULE = project_root() / "contrib/selinux"
# A daemon that root starts from a shell stays unconfined. In the model, this copy of the program does.
UNCONFINED = str(PROGRAMS / "by-hand/keepalived")
VIP, SECOND_VIP = config.V3.virtual_address, "10.9.0.101"
HANDOVER = (*OPTIONS, "--handover=15")
TIMEOUT = 30
TRIAL = ("-H", "localhost", "reload")
SCRIPT = config.block("vrrp_script chk", 'script "/usr/bin/test ! -e /run/lab/broken"', "timeout 10")
TRACK_SCRIPT = config.block("track_script", "chk")
WEB_CHECK = config.block("HTTP_GET", config.block("url", "path /"), "retry 0")
# What a site may have allowed by hand, in place of our module.
SOCKET_RULES = "allow keepalived_t keepalived_var_run_t:sock_file *; allow keepalived_t self:unix_stream_socket connectto;"
each_release = pytest.mark.parametrize("release", RULES)
with_and_without_module = pytest.mark.parametrize("module", (MODULE, None), ids=("module", "no module"))


def label(path, file_type):
    os.setxattr(path, "security.selinux", context(file_type).encode())


def load(policy):
    with open(SELINUX / "load", "wb", buffering=0) as kernel:
        kernel.write(policy.read_bytes())


def denials():
    """Returns the denials since the last call, each as (permissions, target type, class)."""
    log = subprocess.run(["dmesg", "--read-clear"], capture_output=True, text=True, check=True).stdout
    return set(re.findall(r"denied +\{ (.*) \}.* tcontext=\w+:\w+:(\w+):\w+ tclass=(\w+)", log))


@pytest.fixture(scope="session", autouse=True)
def machine(tmp_path_factory):
    assert os.path.exists("/run/vm/runner"), "these cases replace the kernel's policy, so only test/vm/selinux may run them"
    subprocess.run(["modprobe", "-a", "bridge", "veth", "macvlan", "nf_tables", "ip_vs_rr"], check=True)
    subprocess.run(["mount", "-t", "selinuxfs", "selinuxfs", SELINUX], check=True)
    pathlib.Path("/proc/sys/kernel/printk_ratelimit").write_text("0")
    load(compile_policy(tmp_path_factory.getbasetemp() / "policy", max(RULES)))
    # Only a tmpfs can have labels here.
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"mode=755,rootcontext={context('usr_t')}", "tmpfs", PROGRAMS], check=True)
    shutil.copytree(project_root() / "build/daemon", PROGRAMS / "by-hand", copy_function=shutil.copy)
    label(shutil.copy(UNCONFINED, PROGRAMS), "keepalived_exec_t")
    (SELINUX / "enforce").write_text("1")


@pytest.fixture
def enforce(tmp_path):
    """A function that loads a policy, and returns a node whose directories are labelled as those of RHEL."""
    def confined_node(release=max(RULES), module=MODULE, site_rules=""):
        load(compile_policy(tmp_path / "policy", release, module, site_rules))
        node = lab.node("a", PROGRAMS / "keepalived")
        node.run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/var/lib")
        for path, file_type in {"/run": "var_run_t", "/run/lab": "usr_t", "/var/lib": "var_lib_t", "/tmp": "tmp_t"}.items():
            label(node.namespace.path(path), file_type)
        denials()
        return node

    with Laboratory({CTL: PROGRAMS / "by-hand/ctl/keepalivedctl"}) as lab:
        yield confined_node
    print("denials:", *sorted(denials()), sep="\n")


def text(*lines, blocks=(), globals_=()):
    instance = config.instance("advert_int 0.5", config.block("virtual_ipaddress", VIP), *lines)
    return config.whole(*blocks, instance, globals_=globals_)


def start_master(node, configuration=text(), options=OPTIONS, binary=BINARY):
    daemon = node.start(configuration, options, binary=binary)
    node.wait_holds(VIP, TIMEOUT)
    domain = pathlib.Path(f"/proc/{daemon.child()}/attr/current").read_text().split(":")[2]
    assert domain == ("unconfined_t" if binary == UNCONFINED else "keepalived_t")
    return daemon


def serve_web(node):
    """Returns the director, and a virtual server of which only ONE answers."""
    director = Director(node)
    director.serve("127.0.1.1", b"HTTP/1.0 200 OK\r\n\r\n")
    return director, service(fetch_test.SERVICE, WEB_CHECK, ONE, TWO, more=" alpha")


def vip_changes(node):
    return [change.added for change in node.addresses.changes if change.address == VIP]


def write_denied(node, path, content="", mode=0o644):
    """Writes a file as if it had been moved there from root's home directory."""
    node.namespace.write(path, content, mode)
    label(node.namespace.path(path), "admin_home_t")


# What keepalived does.


@each_release
def test_without_the_module_the_daemon_checks_notifies_reloads_and_stops(enforce, release):
    node = enforce(release, None)
    director, servers = serve_web(node)
    blocks = (servers, SCRIPT)
    lines = ("use_vmac", "no_accept", TRACK_SCRIPT, 'notify_fault "/usr/bin/touch /run/notified"')
    daemon = start_master(node, text(*lines, blocks=blocks))
    director.wait({ONE: 1}, within=TIMEOUT)
    assert status_of(fetch_test.fetch_process(director))["Seccomp"] == "2"
    node.reload(text(*lines, config.block("virtual_ipaddress_excluded", SECOND_VIP), blocks=blocks))
    node.wait_holds(SECOND_VIP, TIMEOUT)
    node.namespace.write("/run/lab/broken", "")
    node.wait_lacks(VIP, TIMEOUT)
    node.lab.watch.poll(node.namespace.path("/run/notified").exists, TIMEOUT, "notify_fault runs")
    assert daemon.stop(TIMEOUT) == 0
    assert node.run("ipvsadm", "-Sn") == "" and "vrrp.51" not in node.run("ip", "link")
    assert daemon.logged("Cannot open the status socket.* /run/keepalived.*: Permission denied")
    assert daemon.logged(r"cannot execute /proc/self/exe \(permission denied\)")
    assert not daemon.logged("crashed|No such file")


def test_without_the_module_a_dump_and_a_scheduled_reload_work(enforce):
    node = enforce(8, None)
    node.namespace.write("/run/lab/time", "2099-01-01 00:00:00\n")
    daemon = start_master(node, text(globals_=("reload_time_file /run/lab/time",)))
    daemon.wait_logged("2099-01-01", TIMEOUT)
    daemon.signal(signal.SIGUSR1)
    for name in ("keepalived.data", "keepalived_parent.data"):
        node.lab.watch.poll(node.namespace.path(f"/tmp/{name}").exists, TIMEOUT, name)


@with_and_without_module
def test_the_private_track_file_of_another_user_is_read(enforce, module):
    node = enforce(module=module)
    node.namespace.write("/run/lab/weight", "1\n", 0o600)
    os.chown(node.namespace.path("/run/lab/weight"), 1, 1)
    tracker = config.block("track_file weight", "file /run/lab/weight", "weight 0")
    node.start(text(config.block("track_file", "weight"), blocks=(tracker,))).wait_state("FAULT", TIMEOUT)
    node.namespace.path("/run/lab/weight").write_text("0\n")
    node.wait_holds(VIP, TIMEOUT)


def test_where_the_port_of_bfd_is_allowed_each_session_finds_a_source_port(enforce):
    """The policy denies the quarter of BFD's source ports that is above the kernel's range of local ports."""
    node = enforce(module=None, site_rules="allow keepalived_t bfd_control_port_t:udp_socket name_bind;")
    neighbours = range(10, 50)
    daemon = node.start(config.whole(*(config.bfd_session(f"10.9.0.{host}", name=f"b{host}") for host in neighbours)))
    node.lab.watch.poll(lambda: len(node.run("ss", "-Huan", "sport >= 49152").splitlines()) == len(neighbours), TIMEOUT,
                        "each session has a socket")
    assert daemon.stop(TIMEOUT) == 0
    assert ("name_bind", "usr_t", "udp_socket") in denials() and not daemon.logged("Error sending packet.*Permission denied")


# What the module adds.


@each_release
def test_with_the_module_commands_a_handover_and_maintenance_work_without_a_denial(enforce, release):
    node = enforce(release)
    director, servers = serve_web(node)
    configuration, options = text(TRACK_SCRIPT, blocks=(servers, SCRIPT)), (*HANDOVER, "--status=daemon")
    start_master(node, configuration, options)
    director.wait({ONE: 1}, within=TIMEOUT)
    assert "MASTER" in output_of_ctl(node, "show")
    users = {status.get("Name"): status.get("Uid") for status in map(status_of, descendants(node.daemon.pid))}
    assert "0" not in users["vrrp_status"].split() + users["lvs_fetch"].split()
    for command in (["reload"], ["reload", "--dry-run"], ["report", "/run/lab/report"], ["try", "chk"]):
        output_of_ctl(node, *command)
    output_of_ctl(node, "server", "drain", "--force", "192.0.2.1:80", ONE)
    old, new = restart(node, configuration, OPTIONS)
    new.wait_logged("resumed as MASTER", TIMEOUT)
    new.wait_logged("1 virtual servers keep their state", TIMEOUT)
    assert old.wait_exit(TIMEOUT) == 0 and vip_changes(node) == [True]
    director.wait({ONE: 0}, within=TIMEOUT)
    assert "forgotten" not in output_of_ctl(node, "maintenance", "on", "--force")
    restart(node, configuration, OPTIONS)[1].wait_state("FAULT", TIMEOUT)
    output_of_ctl(node, "maintenance", "off")
    node.wait_holds(VIP, TIMEOUT)
    assert denials() == set()


def test_with_the_module_an_edit_is_confirmed_or_undone_and_a_start_runs_the_copy_without_a_denial(enforce):
    """The oldest release allows the least."""
    node = enforce(min(RULES))
    start_master(node)
    node.namespace.write(CONFIG, text(TRACK_SCRIPT, blocks=(SCRIPT,)))
    assert "The new file runs on localhost" in output_of_ctl(node, *TRIAL)
    node.lab.watch.poll(lambda: not list(node.namespace.path(PREVIOUS).parent.glob("previous*")), TIMEOUT, "the copy is removed")
    harmful = text(TRACK_SCRIPT, blocks=(SCRIPT.replace("! -e", "-e"),))
    node.namespace.write(CONFIG, harmful)
    status, output, errors = ctl(node, *TRIAL)
    assert status == 1 and "The edit is undone" in output + errors, output + errors
    node.wait_holds(VIP, TIMEOUT)
    assert node.namespace.path(PREVIOUS).stat().st_mode & 0o777 == 0o600
    assert node.daemon.stop(TIMEOUT) == 0
    node.wait_lacks(VIP, TIMEOUT)
    start_master(node, harmful).wait_logged("the last good copy runs", TIMEOUT)
    assert denials() == set()


def test_the_service_obeys_a_maintenance_that_was_stored_before_its_first_start(enforce):
    node = enforce()
    node.namespace.write(CONFIG, text())
    output_of_ctl(node, "maintenance", "on", f"--config={CONFIG}")
    node.start(text()).wait_state("FAULT", TIMEOUT)
    output_of_ctl(node, "maintenance", "off")
    node.wait_holds(VIP, TIMEOUT)
    assert not node.namespace.path("/var/lib/keepalived/maintenance").exists()


def test_the_service_has_its_sockets_after_a_run_by_hand(enforce):
    node = enforce()
    assert start_master(node, binary=UNCONFINED).stop(TIMEOUT) == 0
    node.wait_lacks(VIP, TIMEOUT)
    start_master(node)
    assert "MASTER" in output_of_ctl(node, "show")


# Denials.


def test_without_the_module_a_stop_waits_for_no_successor(enforce):
    node = enforce(module=None)
    director, servers = serve_web(node)
    daemon = start_master(node, text(blocks=(servers,)), HANDOVER)
    director.wait({ONE: 1}, within=TIMEOUT)
    assert daemon.stop(TIMEOUT) == 0 and node.run("ipvsadm", "-Sn") == ""
    assert daemon.logged("ordinary stop: connect to @sempervivum-handover.*: Permission denied") and not daemon.logged("Waiting up to")


def test_a_predecessor_that_may_not_be_reached_stops_first(enforce):
    node = enforce()
    director, servers = serve_web(node)
    start_master(node, text(blocks=(servers,)), HANDOVER, UNCONFINED)
    old, new = restart(node, text(blocks=(servers,)), OPTIONS)
    new.wait_logged("connect to @sempervivum-handover:/run/vrrp.pid: Permission denied", TIMEOUT)
    new.wait_state("MASTER", TIMEOUT)
    assert old.wait_exit(TIMEOUT) == 0
    node.wait_holds(VIP, TIMEOUT)
    director.wait({ONE: 1}, within=TIMEOUT)
    assert vip_changes(node) == [True, False, True]
    assert not old.logged("removed by another process") and not new.logged("removed by another process|not stopped in time")


def test_a_handover_needs_no_memfd(enforce):
    node = enforce(8, None, SOCKET_RULES)
    start_master(node, options=HANDOVER)
    restart(node, text(), OPTIONS)[1].wait_logged("resumed as MASTER", TIMEOUT)
    assert vip_changes(node) == [True]


def test_a_denied_status_process_is_not_taken_for_a_crash(enforce):
    node = enforce(module=None, site_rules=SOCKET_RULES)
    daemon = start_master(node)
    assert ctl(node, "show")[0] == 3
    daemon.wait_logged("permission to execute /proc/self/exe is denied", TIMEOUT)


def test_a_denied_change_to_the_user_of_a_script_is_named(enforce):
    daemon = start_master(enforce(7, None), text("notify_master /usr/bin/true daemon"))
    daemon.wait_logged("/usr/bin/true cannot be run: .* not permitted to change to its user", TIMEOUT)


def test_denied_state_files_are_named(enforce):
    node = enforce()
    paths = ("/var/lib/keepalived/maintenance", "/run/keepalived/held", "/run/checkers.pid.orders", "/run/vrrp.pid.kept", "/run/lab/time")
    for path in paths:
        write_denied(node, path)
    settings = ("reload_time_file /run/lab/time", "config_save_dir /var/lib/saved")
    daemon = start_master(node, text(blocks=(serve_web(node)[1],), globals_=settings))
    for path in (*paths, "create /var/lib/saved"):
        daemon.wait_logged(f"{path}: Permission denied", TIMEOUT)


def test_denied_includes_and_scripts_are_not_called_missing(enforce, monkeypatch):
    node = enforce()
    monkeypatch.setenv("PATH", os.environ["PATH"] + ":/run/lab")
    for name in ("one.conf", "conf.d/two.conf", "by-path", "by-name"):
        write_denied(node, f"/run/lab/{name}", mode=0o644 if name.endswith(".conf") else 0o755)
    label(node.namespace.path("/run/lab/conf.d"), "admin_home_t")
    includes = ("include one.conf\n", "include conf.d/*.conf\n")
    daemon = start_master(node, text("notify_master /run/lab/by-path", "notify_backup by-name", blocks=includes))
    for name in ("one.conf", "conf.d", "by-path", "by-name"):
        daemon.wait_logged(f"/run/lab/{name}.*Permission denied", TIMEOUT)
    assert not daemon.logged("missing|No config files|in path")
    assert "Permission denied" in "".join(ctl(node, "reload", "--dry-run", "/run/lab/one.conf")[1:])
