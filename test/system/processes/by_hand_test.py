"""The daemon as people start it: in the background, from a directory, with relative paths and without --log-console."""

import contextlib
import json
import os
import signal

import pytest

from lab import config
from lab.exporter import Exporter
from lab.namespace import status_of
from lab.shell import CONFIG, DIRECTORY, Result, Shell
from system.support.keepalivedctl import CTL, ctl

VIP, ADDED = config.V3.virtual_address, "10.9.0.101"
HIGH = config.pair(config.V3, 1, 200)
OWN_FILES = "-p state/k.pid -r ./state/v.pid"
PID_FILE = "state/k.pid"
DEEP = "d" * 120


def with_second_vip(text):
    return text.replace(f"{VIP}/24", f"{VIP}/24\n{ADDED}/24")


@pytest.fixture
def backup(lab, shell, binaries):
    with contextlib.closing(Shell(lab.node("b", binaries["ours"]))) as made:
        yield made


def test_a_pair_elects_reloads_and_stops(shell, backup):
    shell.start(HIGH, OWN_FILES)
    shell.node.wait_holds(VIP)
    backup.start(config.pair(config.V3, 2, 100))
    backup.syslog.wait_logged("Entering BACKUP")
    assert shell.path("state/v.pid").exists()
    shell.reload(with_second_vip(HIGH), PID_FILE)
    shell.node.wait_holds(ADDED)
    assert not backup.node.holds(VIP)
    shell.stop(PID_FILE)
    backup.node.wait_holds(VIP)
    assert not list(shell.path("state").glob("*.pid")) and not list(shell.path("state").glob("*.sock"))


@pytest.mark.parametrize("options", ("", OWN_FILES, "-p k.pid", "-p '../site/a b/k.pid'"))
def test_keepalivedctl_finds_the_daemon_and_its_file_when_the_start_has_returned(shell, options):
    shell.start(HIGH, options)
    status, output, errors = ctl(shell.node, "show", "--json")
    assert status == 0, errors
    assert json.loads(output)["daemon"]["config_file"] == f"{DIRECTORY}/{CONFIG}"
    shell.write(CONFIG, with_second_vip(HIGH))
    assert [ctl(shell.node, command)[0] for command in ("check", "reload")] == [0, 0]
    shell.node.wait_holds(ADDED)


def test_the_sockets_may_be_in_a_deep_directory(shell):
    shell.start(HIGH, f"-p {DEEP}/k.pid")
    assert [ctl(shell.node, "-s", f"{DIRECTORY}/{DEEP}/k.sock", command)[0] for command in ("show", "reload")] == [0, 0]


@pytest.mark.parametrize("directory", ("a[1]", "b{x,y}", "c*", "d\\e"))
def test_the_name_of_the_directory_is_no_pattern(shell, directory):
    for name, text in ((directory, HIGH), ("copy", "nonsense\n")):
        shell.path(f"{name}/conf.d").mkdir(parents=True)
        shell.write(f"{name}/{CONFIG}", "include conf.d/*.conf\n")
        shell.write(f"{name}/conf.d/a.conf", text)
    assert shell.run(f"cd '{directory}'; $DAEMON -f {CONFIG}") == Result(0, "", "")
    shell.node.wait_holds(VIP)
    assert not shell.syslog.logged("nonsense")


@pytest.mark.parametrize("first, second", (
    ("", f"cd state; $DAEMON -f ../{CONFIG} -p k.pid -r v.pid"),
    ("", f"$DAEMON -f {CONFIG} -p link/k.pid -r link/v.pid"),
    ("-p link/k.pid -r link/v.pid", f"$DAEMON -f {CONFIG} {OWN_FILES}"),
    (f"-r {DEEP}/v.pid", f"$DAEMON -f {CONFIG} -p {PID_FILE} -r {DEEP}/v.pid"),
), ids=("another directory", "through a link", "without the link", "a long path"))
def test_a_handover_finds_the_same_files_by_another_path(shell, first, second):
    assert shell.run("mkdir state; ln -s state link").status == 0
    shell.start(HIGH, f"{OWN_FILES} {first} --handover=20")
    shell.node.wait_holds(VIP)
    shell.node.addresses.changes.clear()
    shell.stop(PID_FILE)
    assert shell.run(second) == Result(0, "", "")
    shell.syslog.wait_logged("Taking over from process")
    shell.node.lab.wait_adverts(3)
    assert not shell.node.addresses.changes


def test_the_old_process_waits_on_after_a_start_with_a_wrong_interface(shell):
    shell.start(HIGH, "--handover=60")
    shell.node.wait_holds(VIP)
    shell.node.addresses.changes.clear()
    shell.stop()
    shell.write(CONFIG, HIGH.replace("eth0", "eht0"))
    assert shell.run(f"$DAEMON -f {CONFIG}").status == 2
    shell.start(HIGH)
    shell.syslog.wait_logged("Taking over from process")
    assert not shell.node.addresses.changes


def test_the_maintenance_that_an_earlier_release_stored_for_a_relative_pid_file_is_kept(shell):
    shell.start(HIGH, OWN_FILES)
    assert ctl(shell.node, "maintenance", "on", "--force")[0] == 0
    shell.stop(PID_FILE)
    assert shell.run(f"{CTL} -s state/k.sock maintenance | grep -i 'in maintenance'").status == 0
    assert shell.run(f"cd /var/lib/keepalived; mv .{DIRECTORY}/state .").status == 0
    shell.start(HIGH, OWN_FILES)
    assert "MAINT" in ctl(shell.node, "show")[1]


def test_an_empty_id_selects_no_line(shell):
    shell.start(HIGH.replace("priority 200", "priority 200\n@a priority 50"), "-i ''")
    shell.node.lab.wait_master("a")
    assert shell.node.lab.capture.adverts()[-1].priority == 200
    assert "nothing changes" in shell.run(f"{CTL} reload --dry-run").output.lower()


def test_a_value_after_a_blank_gets_advice(shell):
    shell.write(CONFIG, HIGH)
    result = shell.run(f"$DAEMON -f {CONFIG} --handover 10")
    assert result.status == 0 and "write --handover=10" in result.errors, result


def test_a_pid_option_of_a_process_that_is_not_needed_prevents_no_start(shell):
    shell.write(CONFIG, HIGH)
    result = shell.run(f"$DAEMON -f {CONFIG} -c {CONFIG}")
    assert result.status == 0 and "-f names the configuration" in result.errors, result
    shell.stop()
    assert shell.path(CONFIG).read_text() == HIGH


def test_a_child_does_not_share_the_pid_file_of_its_parent(shell):
    shell.write(CONFIG, HIGH)
    result = shell.run(f"$DAEMON -f {CONFIG} -p k.pid -r ./k.pid")
    assert result.status == 0 and f"one uses {DIRECTORY}/k.pid.vrrp" in result.errors, result
    shell.node.wait_holds(VIP)
    shell.stop("k.pid")
    assert not shell.node.holds(VIP)


def test_the_option_all_needs_no_ipvs(shell):
    shell.start(HIGH, "--all")
    shell.node.wait_holds(VIP)
    assert ctl(shell.node, "health", "live")[0] == 0


def test_the_exporter_answers_ipv4_whatever_the_host_prefers(shell):
    shell.node.run("sysctl", "-q", "-w", "net.ipv6.bindv6only=1")
    shell.start(HIGH)
    with Exporter(shell.node.namespace, shell.node.lab.watch, CTL) as exporter:
        assert b"\nkeepalived_up 1\n" in exporter.ask("/metrics").body


@pytest.mark.parametrize("number", (signal.SIGTSTP, signal.SIGTTIN, signal.SIGTTOU))
def test_job_control_suspends_only_the_scripts_and_not_the_daemon(node, number):
    node.namespace.write("/run/lab/note", "#!/bin/sh\ngrep SigIgn /proc/$$/status > /run/lab/new; mv /run/lab/new /run/lab/mask\n", 0o755)
    instance = config.pair_instance(config.V3, 1, 200, "notify_master /run/lab/note")
    daemon = node.start(config.whole(instance, globals_=("script_user root",)))
    node.lab.watch.poll(node.namespace.path("/run/lab/mask").exists, 10, "the script has run")
    masks = [status_of(pid)["SigIgn"] for pid in daemon.processes()] + node.namespace.path("/run/lab/mask").read_text().split()[1:]
    assert [int(mask, 16) >> (number - 1) & 1 for mask in masks] == [1, 1, 0]


@pytest.mark.parametrize("target", ("/dev/stdout", "/dev/null", "fifo", CONFIG))
def test_the_daemon_replaces_no_device_and_no_configuration(shell, target):
    shell.run("ln -s /proc/self/fd/1 /dev/stdout; mkfifo fifo")
    path = target if target.startswith("/") else f"{DIRECTORY}/{target}"
    keywords = [f"{keyword} {path}" for keyword in ("stats_dump_file", "reload_file", "reload_check_config")]
    text = config.whole(config.pair_instance(config.V3, 1, 200), globals_=keywords)
    shell.start(text)
    before = os.lstat(shell.path(target))
    shell.run("kill -HUP $(cat /run/keepalived.pid); kill -USR2 $(cat /run/keepalived.pid)")
    shell.syslog.wait_logged(f"Cannot replace {path}, which is")
    shell.syslog.wait_logged("Reload complete")
    assert os.path.samestat(before, os.lstat(shell.path(target))) and shell.path(CONFIG).read_text() == text


@pytest.mark.parametrize("value, written", ((f"{DIRECTORY}/", ("keepalived.data", "keepalived_parent.data")),
                                            ("state.txt", ("/tmp/state.txt", "/tmp/state_parent.txt"))))
def test_a_dump_may_be_given_only_a_directory_or_a_name(shell, value, written):
    shell.start(config.whole(config.pair_instance(config.V3, 1, 200), globals_=(f"state_dump_file {value}",)))
    shell.run("kill -USR1 $(cat /run/keepalived.pid)")
    shell.node.lab.watch.poll(lambda: all(shell.path(name).exists() for name in written), 10, "the dumps")
