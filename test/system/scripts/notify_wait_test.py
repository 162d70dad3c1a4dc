"""How long a notify script is waited for: by the next event, by the exit, and by a successor (--notify-wait)."""

import shutil
import signal
import time

import pytest

from lab import config
from lab.balancer import CHECKERS, ONE, Balancer, service, tcp
from lab.daemon import OPTIONS, PATIENT
from system.support.keepalivedctl import CTL, ctl_beside, wait_health

ADDRESS = config.V3.virtual_address
LOG = "/run/lab/steps"
HEALTH_TIMEOUT = 15
# The script notes its begin and its end. In between it waits for as long as the file of its argument exists.
GATED = f"""#!/bin/sh
trap 'echo "$1 is terminated" >> {LOG}; exit 143' TERM
echo "$1 begins" >> {LOG}
while [ -e /run/lab/hold-$1 ]; do sleep 0.02; done
echo "$1 ends" >> {LOG}
"""
ROOT = ("script_user root",)


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path)
    yield made
    made.kernel.close()


def install_script(node, held):
    node.namespace.write("/run/lab/gated", GATED, mode=0o755)
    for name in held:
        node.namespace.write(f"/run/lab/hold-{name}", "")


def gated(node, *states, held):
    """Returns a file with a script for each of `states`. Those in `held` do not end before release()."""
    install_script(node, held)
    lines = (f'notify_{state} "/run/lab/gated {state}"' for state in states)
    return config.whole(config.pair_instance(config.V3, 1, 150, *lines), globals_=ROOT)


def release(node, name):
    node.namespace.path(f"/run/lab/hold-{name}").unlink()


def steps(node):
    path = node.namespace.path(LOG)
    return path.read_text().splitlines() if path.exists() else []


def wait_step(node, step):
    node.lab.watch.poll(lambda: step in steps(node), 15, f"the step '{step}'", 0.02)


def test_by_default_notify_master_does_not_wait_for_a_slow_notify_backup(node):
    node.start(gated(node, "backup", "master", held=["backup"]))
    wait_step(node, "backup begins")
    wait_step(node, "master ends")
    wait_health(node, "OK", HEALTH_TIMEOUT)
    release(node, "backup")
    node.daemon.wait_logged("notify script /run/lab/gated ended after the script of a later state had started")
    wait_health(node, "--notify-wait", HEALTH_TIMEOUT)
    assert sorted(steps(node)[:-1]) == ["backup begins", "master begins", "master ends"] and steps(node)[-1] == "backup ends"
    node.cut()
    wait_health(node, "interface down", HEALTH_TIMEOUT)
    assert "--notify-wait" not in node.run(CTL, "health", check=False)


@pytest.mark.alone
def test_by_default_the_wait_for_notify_backup_is_over_before_a_starting_node_is_master(node):
    """The wait is three advert intervals, so only the skew time of 41 ms lies between the two."""
    node.start(gated(node, "backup", "master", held=["backup"]))
    wait_step(node, "master ends")
    assert not node.daemon.logged("waits for|start beside it")
    assert steps(node) == ["backup begins", "master begins", "master ends"]
    release(node, "backup")


def test_with_a_long_wait_a_slow_notify_backup_does_not_undo_notify_master(lab, node):
    node.start(gated(node, "backup", "master", held=["backup"]), options=PATIENT)
    node.wait_holds(ADDRESS)
    lab.wait_adverts(15, node.name)
    release(node, "backup")
    wait_step(node, "master ends")
    assert steps(node) == ["backup begins", "backup ends", "master begins", "master ends"]
    wait_health(node, "OK", HEALTH_TIMEOUT)


@pytest.mark.skipif(not shutil.which("redis-server"), reason="redis-server is not installed")
@pytest.mark.extra_tools
def test_with_a_long_wait_the_usual_redis_scripts_end_with_a_primary_on_the_master(lab, binaries):
    """notify_backup sleeps and then follows the peer. notify_master follows it, sleeps less, and promotes."""
    nodes = [lab.node(name, binaries["ours"]) for name in "ab"]
    for one, priority in zip(nodes, (150, 100)):
        follow = f"redis-cli replicaof 10.9.0.{3 - one.number} 6379"
        one.namespace.write("/run/lab/backup", f"#!/bin/sh\nsleep 3\n{follow}\necho backup >> {LOG}\n", mode=0o755)
        one.namespace.write("/run/lab/master", f"#!/bin/sh\n{follow}\nsleep 1\nredis-cli replicaof no one\necho master >> {LOG}\n",
                            mode=0o755)
        one.run("redis-server", "--daemonize", "yes", "--protected-mode", "no", "--save", "", "--dir", "/run/lab",
                "--pidfile", "/run/lab/redis.pid")
        lab.watch.poll(lambda: "PONG" in one.run("redis-cli", "ping", check=False), 10, "Redis answers")
        lines = ("notify_backup /run/lab/backup", "notify_master /run/lab/master")
        one.start(config.whole(config.pair_instance(config.V3, one.number, priority, *lines), globals_=ROOT), options=PATIENT)
        nodes[0].wait_holds(ADDRESS)
    lab.watch.poll(lambda: [len(steps(one)) for one in nodes] == [2, 1], 20, "all scripts have ended")
    assert [one.run("redis-cli", "role").split()[0] for one in nodes] == ["master", "slave"]


@pytest.mark.parametrize("option, least", (("--notify-wait=0", 1), ("--notify-wait=2", 2)))
def test_the_exit_waits_for_a_stop_script_and_then_signals_it(node, option, least):
    node.start(gated(node, "stop", held=["stop"]), options=(*OPTIONS, option))
    node.wait_holds(ADDRESS)
    before = time.monotonic()
    assert node.daemon.stop() == 0
    assert time.monotonic() - before >= least
    wait_step(node, "stop is terminated")


def outlasts_the_usual_limits(node, step):
    """Stops the daemon, and lets the script of `step` end only after child_wait_time and the wait of other events."""
    node.daemon.signal(signal.SIGTERM)
    wait_step(node, f"{step} begins")
    node.lab.watch.observe(6)
    release(node, step)
    assert node.daemon.wait_exit() == 0
    assert steps(node)[-1] == f"{step} ends"


@pytest.mark.parametrize("of_group", (False, True), ids=("instance", "group"))
@pytest.mark.parametrize("line", ('notify_stop "/run/lab/gated STOP"', "notify /run/lab/any"), ids=("notify_stop", "notify"))
def test_by_default_a_slow_stop_script_finishes(node, line, of_group):
    install_script(node, held=["STOP"])
    node.namespace.write("/run/lab/any", "#!/bin/sh\nexec /run/lab/gated $3\n", mode=0o755)
    group = config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"), line)
    group += config.instance("advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.101/24"), name="VI_2", vrid=52)
    blocks = (group, config.pair_instance(config.V3, 1, 150)) if of_group else (config.pair_instance(config.V3, 1, 150, line),)
    node.start(config.whole(*blocks, globals_=ROOT))
    node.wait_holds(ADDRESS)
    outlasts_the_usual_limits(node, "STOP")


def test_a_script_that_lasts_in_every_state_does_not_delay_the_exit(node):
    install_script(node, held=["INSTANCE"])
    node.start(config.whole(config.pair_instance(config.V3, 1, 150, "notify /run/lab/gated"), globals_=ROOT))
    node.wait_holds(ADDRESS)
    before = time.monotonic()
    assert node.daemon.stop() == 0
    assert time.monotonic() - before < 10 and node.daemon.logged("at the stop, and is ended")


def test_the_wait_for_a_stop_script_does_not_count_for_child_wait_time(lab, node):
    node.start("child_wait_time 2\n" + gated(node, "stop", held=["stop"]), options=PATIENT)
    node.wait_holds(ADDRESS)
    node.daemon.signal(signal.SIGTERM)
    wait_step(node, "stop begins")
    node.wait_lacks(ADDRESS)
    lab.watch.observe(3)
    release(node, "stop")
    assert node.daemon.wait_exit() == 0
    assert steps(node) == ["stop begins", "stop ends"] and not node.daemon.logged("did not stop within")


def test_a_child_whose_parent_is_killed_runs_its_stop_script_at_once(node):
    node.start(gated(node, "master", "stop", held=["master"]), options=PATIENT)
    wait_step(node, "master begins")
    node.daemon.signal(signal.SIGKILL)
    wait_step(node, "stop ends")
    wait_step(node, "master is terminated")


def hand_over(node, start):
    old = node.daemon
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    start()
    old.wait_logged("Handed over to process")
    old.wait_exit()


def test_a_successor_waits_for_a_script_of_its_predecessor_and_runs_the_one_that_waited(lab, node):
    options = (*PATIENT, "--handover=3")
    text = gated(node, "backup", "master", held=["backup"])
    node.start(text, options=options)
    node.wait_holds(ADDRESS)
    for _ in range(2):
        hand_over(node, lambda: node.start(text, options=options))
        lab.wait_adverts(5, node.name)
    release(node, "backup")
    wait_step(node, "master ends")
    assert steps(node) == ["backup begins", "backup ends", "master begins", "master ends"]


@pytest.mark.parametrize("states", (["backup"], ["backup", "master"]), ids=("no later script", "a lasting one"))
def test_a_handover_ends_the_overdue_script_of_a_state_that_is_over(node, states):
    options = (*OPTIONS, "--handover=3")
    text = gated(node, *states, held=states)
    node.start(text, options=options)
    node.wait_holds(ADDRESS)
    wait_step(node, f"{states[-1]} begins")
    hand_over(node, lambda: node.start(text, options=options))
    wait_step(node, "backup is terminated")
    node.lab.watch.observe(1)
    wait_health(node, "OK", HEALTH_TIMEOUT)
    assert "master is terminated" not in steps(node)


def director(balancer):
    install_script(balancer.node, held=["down"])
    scripts = ' quorum_up "/run/lab/gated up"\n quorum_down "/run/lab/gated down"'
    return config.block("global_defs", *ROOT) + service("192.0.2.1 80", tcp(), ONE, more=scripts)


def test_quorum_up_starts_beside_a_slow_quorum_down(lab, balancer):
    balancer.start(director(balancer))
    wait_step(balancer.node, "down begins")
    before = steps(balancer.node).count("up ends")
    balancer.serve("127.0.1.1")
    lab.watch.poll(lambda: steps(balancer.node).count("up ends") > before, 15, "quorum_up")
    assert "down ends" not in steps(balancer.node)
    release(balancer.node, "down")
    balancer.node.daemon.wait_logged("ended after the script of a later state had started")


def test_by_default_a_slow_quorum_down_finishes_at_the_stop(balancer):
    install_script(balancer.node, held=["down"])
    balancer.serve("127.0.1.1")
    more = ' omega\n quorum_down "/run/lab/gated down"'
    balancer.start(config.block("global_defs", *ROOT) + service("192.0.2.1 80", tcp(), ONE, more=more))
    balancer.wait({ONE: 1})
    outlasts_the_usual_limits(balancer.node, "down")


def test_a_director_hands_its_scripts_over(lab, balancer):
    options = (*CHECKERS, "--notify-wait=60", "--handover=3")
    text = director(balancer)
    balancer.start(text, options)
    wait_step(balancer.node, "down begins")
    balancer.serve("127.0.1.1")
    balancer.wait({ONE: 1})
    hand_over(balancer.node, lambda: balancer.start(text, options))
    balancer.stays({ONE: 1}, seconds=1)
    release(balancer.node, "down")
    lab.watch.poll(lambda: steps(balancer.node)[-1] == "up ends", 15, "quorum_up")
    assert steps(balancer.node)[-4:] == ["down begins", "down ends", "up begins", "up ends"]
