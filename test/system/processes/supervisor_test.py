"""The parent and its children: restarts, ends that need force, the service manager, what is inherited."""

import os
import signal
import socket

import pytest

from lab import config
from lab.daemon import BINARY, OPTIONS

ADDRESS = config.V3.virtual_address
INSTANCE = config.pair_instance(config.V3, 1, 100)
CONFIG = config.whole(INSTANCE)

# Runs the daemon from a careless caller: signals blocked and ignored, a timer about to expire, a file open.
CARELESS = """
import os, signal, sys
signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM, signal.SIGHUP, signal.SIGCHLD})
signal.signal(signal.SIGTERM, signal.SIG_IGN)
signal.setitimer(signal.ITIMER_REAL, 1)
os.dup2(os.open('/etc/hostname', os.O_RDONLY), 77, inheritable=True)
os.execv(sys.argv[1], sys.argv[1:])
"""


class Manager:
    """Receives the daemon's notifications in place of systemd."""

    def __init__(self, node):
        self.messages = []
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._socket.bind(str(node.namespace.path("/run/lab/notify")))
        self._watch = node.lab.watch
        self._watch.add(self._socket, self._read)

    def _read(self):
        self.messages.append(self._socket.recv(4096).decode())
        return True

    def wait(self, beginnings):
        """Waits for exactly the messages with these prefixes; the status line may come in any order."""
        self._watch.until(lambda: [text for text in self._first_lines() if not text.startswith("STATUS=")] == beginnings, 5,
                          f"notifications {beginnings}")
        self.messages.clear()

    def wait_status(self, text):
        self._watch.until(lambda: f"STATUS={text}" in self._first_lines(), 5, f"the status {text}")

    def _first_lines(self):
        return [text.split("\n")[0] for text in self.messages]

    def wait_message(self, first, count):
        self._watch.until(lambda: self._first_lines().count(first) >= count, 5, f"{first}, {count} times")

    def close(self):
        self._watch.remove(self._socket)
        self._socket.close()


@pytest.fixture
def manager(node):
    made = Manager(node)
    yield made
    made.close()


def test_a_child_that_keeps_dying_is_restarted_with_backoff(subject):
    daemon = subject.start(CONFIG)
    for delay in (0, 1, 2):
        daemon.wait_states(["BACKUP", "MASTER"] * (delay + 1), within=10)
        os.kill(daemon.child(), signal.SIGKILL)
        daemon.wait_logged(f"Restart of VRRP process delayed {delay} seconds")


def test_without_respawning_the_death_of_a_child_stops_the_daemon(subject):
    daemon = subject.start(CONFIG, options=(*OPTIONS, "--dont-respawn"))
    daemon.wait_state("MASTER")
    os.kill(daemon.child(), signal.SIGKILL)
    assert daemon.wait_exit() == 0
    assert not daemon.logged("Respawning")


def test_a_child_that_does_not_stop_is_killed_after_the_timeout(node):
    daemon = node.start("child_wait_time 1\n" + CONFIG)
    daemon.wait_state("MASTER")
    os.kill(daemon.child(), signal.SIGSTOP)
    assert daemon.stop() == 0
    assert daemon.logged(r"VRRP child process\(\d+\) did not stop within 1 s: killed")


def test_sigint_stops_unless_it_is_to_be_ignored(node):
    ignoring = node.start(CONFIG, options=(*OPTIONS, "--ignore-sigint"))
    ignoring.wait_state("MASTER")
    for process in (ignoring.pid, ignoring.child()):
        os.kill(process, signal.SIGINT)
    node.reload()
    ignoring.wait_logged("Reload complete")
    assert ignoring.stop() == 0
    ready = node.start(CONFIG)
    ready.wait_state("MASTER")
    ready.signal(signal.SIGINT)
    assert ready.wait_exit() == 0


def test_process_names_renames_the_vrrp_process(subject):
    subject.start(config.whole(INSTANCE, globals_=("process_names",)))
    subject.wait_holds(ADDRESS)
    number = subject.namespace.path("/run/vrrp.pid").read_text().strip()
    assert subject.run("ps", "-o", "comm=", "-p", number).strip() == "keepalived_vrrp"


def test_no_process_state_is_inherited_from_the_caller(node, slack):
    daemon = node.start(CONFIG, prefix=("/usr/bin/python3", "-c", CARELESS))
    node.lab.wait_adverts(15, within=10 * slack)
    assert not os.path.exists(f"/proc/{daemon.pid}/fd/77")
    assert daemon.stop() == 0


def test_the_service_manager_is_notified(node, manager):
    daemon = node.start(CONFIG, prefix=("env", "NOTIFY_SOCKET=/run/lab/notify"))
    manager.wait(["READY=1"])
    node.reload()
    manager.wait(["RELOADING=1", "READY=1"])
    node.reload("vrrp_instance {")
    manager.wait(["RELOADING=1", "READY=1"])
    assert daemon.stop() == 0
    manager.wait(["STOPPING=1"])


@pytest.mark.parametrize("started_by_systemd", (True, False))
def test_a_daemon_that_forks_names_its_pid_only_if_systemd_has_started_it(node, manager, started_by_systemd):
    node.namespace.write("/run/lab/forking.conf", CONFIG)
    command = f"NOTIFY_SOCKET=/run/lab/notify {BINARY} -f /run/lab/forking.conf"
    # Like systemd, this shell is process 1. It exits, and takes the daemon with it, when the daemon is master.
    script = f"""{command if started_by_systemd else f"sh -c '{command}; exit'"}
                 until ip address | grep -q {ADDRESS}/; do sleep 0.05; done; cat /run/keepalived.pid"""
    pid = node.run("timeout", "20", "unshare", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-c", script).strip()
    manager.wait([f"MAINPID={pid}", "READY=1"] if started_by_systemd else ["READY=1"])


def test_the_status_line_tells_a_standby_from_a_role_check_that_gives_no_answer(node, manager):
    node.namespace.write("/run/lab/answer", "exit 1")
    check = config.block("vrrp_script primary", 'script "/bin/sh /run/lab/answer"', "interval 1")
    own = config.pair_instance(config.V3, 1, 100, config.block("track_script", "primary"))
    node.start(config.whole(check, own), (*OPTIONS, "--role-check=primary"), prefix=("env", "NOTIFY_SOCKET=/run/lab/notify"))
    manager.wait_status("1 STANDBY")
    manager.messages.clear()
    node.namespace.write("/run/lab/answer", "exit 127")
    manager.wait_status("1 FAULT")


def test_the_watchdog_is_fed_and_the_children_are_monitored(node, manager):
    prefix = ("env", "NOTIFY_SOCKET=/run/lab/notify", "WATCHDOG_USEC=900000")
    daemon = node.start(CONFIG, prefix=prefix)
    manager.wait_status("1 MASTER")
    manager.wait_message("WATCHDOG=1", 3)
    hung = daemon.child()
    os.kill(hung, signal.SIGSTOP)
    daemon.wait_logged(r"VRRP child process\(\d+\) has not answered for 0.9 s: killed")
    daemon.wait_states(["BACKUP", "MASTER"] * 2, within=10)
    assert daemon.child() != hung
    assert daemon.stop() == 0


@pytest.mark.long
def test_a_hung_child_is_replaced_under_a_service_manager_without_a_watchdog(node, manager):
    daemon = node.start(CONFIG, prefix=("env", "NOTIFY_SOCKET=/run/lab/notify"))
    manager.wait_status("1 MASTER")
    os.kill(daemon.child(), signal.SIGSTOP)
    daemon.wait_logged(r"VRRP child process\(\d+\) has not answered for 30 s: killed", within=60)
    daemon.wait_states(["BACKUP", "MASTER"] * 2, within=10)
    assert "WATCHDOG=1" not in manager.messages


def test_the_watchdog_is_fed_if_systemd_has_started_a_wrapper(node, manager):
    prefix = ("env", "NOTIFY_SOCKET=/run/lab/notify", "WATCHDOG_USEC=30000000", "WATCHDOG_PID=1")
    daemon = node.start(CONFIG, prefix=prefix)
    manager.wait_message("WATCHDOG=1", 1)
    assert daemon.stop() == 0


def test_scripts_cannot_notify_the_service_manager(node, manager):
    node.namespace.write("/run/lab/show", "#!/bin/sh\nenv > /run/lab/env.new; mv /run/lab/env.new /run/lab/env\n", 0o755)
    notify = config.pair_instance(config.V3, 1, 100, "notify_backup /run/lab/show")
    node.start(config.whole(notify), prefix=("env", "NOTIFY_SOCKET=/run/lab/notify", "IFS=x", "KEPT=yes"))
    environment = node.namespace.path("/run/lab/env")
    node.lab.watch.until(environment.exists, 5, "the script's environment")
    names = [line.split("=")[0] for line in environment.read_text().splitlines()]
    assert "KEPT" in names
    assert not {"NOTIFY_SOCKET", "IFS"} & set(names)
