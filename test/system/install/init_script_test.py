"""Programs that read the pid file during a stop: some start the next daemon by it, and some wait by it."""

import re

import pytest

from lab import config, keepalived
from lab.daemon import BINARY, CONFIG
from system.conftest import ROOT

ADDRESS = config.V3.virtual_address
PID_FILE = "/run/keepalived.pid"
OURS, DEBIANS = "/run/lab/ours", "/run/lab/debians"
SLOW = "/run/lab/slow"
KILL = f"sh -c 'kill $(cat {PID_FILE})'"


def whole(*lines, globals_=()):
    return config.whole(config.pair_instance(config.V3, 1, 150, *lines), globals_=("script_user root", *globals_))


SLOW_STOPS = {"lone master": whole(), "notify_stop": whole(f"notify_stop {SLOW}"),
              "shutdown_script": whole("notify_stop /bin/true", globals_=(f"shutdown_script {SLOW}",))}


def start(node, text, pid_file=PID_FILE, options=()):
    """Installs both init scripts, and returns the pid of a master."""
    for path, source in (OURS, ROOT / "contrib/sysv/keepalived"), (DEBIANS, keepalived.FILES / "etc/init.d/keepalived"):
        script = re.sub(r"(?m)^DAEMON=.*", f"DAEMON={BINARY}", source.read_text())
        script = re.sub(r"(?m)^CONFIG=.*", f"CONFIG={CONFIG}", script)
        node.namespace.write(path, script.replace("$DAEMON_ARGS", f"-f {CONFIG}"), 0o755)
    node.namespace.write(SLOW, "#!/bin/sh\nsleep 2; touch /run/lab/finished\n", 0o755)
    node.namespace.write(CONFIG, text)
    node.namespace.launch(BINARY, "-f", CONFIG, "-p", pid_file, "--notify-wait=30", *options)
    node.wait_holds(ADDRESS)
    return int(node.run("cat", pid_file))


@pytest.mark.parametrize("cause", SLOW_STOPS)
def test_a_restart_that_does_not_wait_for_a_slow_stop_leaves_the_daemon_running(node, cause):
    old = start(node, SLOW_STOPS[cause])
    node.namespace.launch(DEBIANS, "restart")
    assert int(node.run("cat", PID_FILE)) != old
    assert node.namespace.path("/run/lab/finished").exists() == (SLOW in SLOW_STOPS[cause])
    node.lab.watch.poll(lambda: ADDRESS in node.run("ip", "address"), 10, "the new daemon has the VIP")


@pytest.mark.parametrize(("script", "options"), ((OURS, ()), (DEBIANS, ()), (DEBIANS, ("--handover=2",))),
                         ids=("ours", "Debian's", "handover"))
def test_a_check_that_restarts_the_daemon_outlives_its_timeout(node, script, options):
    restart = f"{script} restart && touch /run/lab/restarted"
    node.namespace.write("/run/lab/check", f"#!/bin/sh\nrm /run/lab/broken || exit 0\n{restart}\n", 0o755)
    check = config.block("vrrp_script chk", "script /run/lab/check", "interval 1")
    old = start(node, check + whole(f"notify_stop {SLOW}", config.block("track_script", "chk")), options=options)
    node.namespace.write("/run/lab/broken", "")
    node.lab.watch.poll(node.namespace.path("/run/lab/restarted").exists, 20, "the end of the restart")
    assert int(node.run("cat", PID_FILE)) != old


def test_a_stop_reaches_a_start_that_waits_for_the_previous_daemon(node):
    old = start(node, SLOW_STOPS["notify_stop"])
    node.namespace.write(SLOW, "#!/bin/sh\nuntil [ -e /run/lab/go ]; do sleep 0.05; done\n", 0o755)
    node.namespace.launch("sh", "-c", f"{DEBIANS} restart &")
    node.lab.watch.poll(lambda: node.run("cat", PID_FILE).strip() not in ("", str(old)), 10, "the pid of the waiting start")
    node.run("sh", "-c", f"{DEBIANS} stop; touch /run/lab/go")
    node.lab.watch.poll(lambda: not node.run("pidof", BINARY, check=False), 10, "both daemons have exited")


WAITERS = {"our script": f"{OURS} stop",
           "our script after a signal": f"{KILL}; {OURS} stop",
           "our status": f"{KILL}; while {OURS} status; do sleep 0.05; done",
           "the file": f"{KILL}; while [ -e {PID_FILE} ]; do sleep 0.05; done",
           "the pid": f"kill $(cat {PID_FILE}); while kill -0 $(cat {PID_FILE}); do sleep 0.05; done"}


@pytest.mark.parametrize("waiter", WAITERS)
def test_a_wait_for_the_stop_lasts_until_the_stop_script_has_finished(node, waiter):
    start(node, SLOW_STOPS["notify_stop"])
    node.run("sh", "-ec", f"{WAITERS[waiter]}; test -e /run/lab/finished")


def test_another_pid_file_than_the_systems_keeps_the_pid_until_the_exit(node):
    pid = start(node, SLOW_STOPS["notify_stop"], "/run/router.pid")
    node.run("sh", "-c", f"kill {pid}")
    node.run("sh", "-c", "while [ -s /run/router.pid ]; do sleep 0.05; done; test -e /run/lab/finished")


def test_our_stop_waits_for_no_successor(node):
    start(node, whole(), options=("--handover=30",))
    node.run(OURS, "stop")
    assert ADDRESS not in node.run("ip", "address")
