"""The key files of auth_hmac: the process that reads the configuration reads them, and nothing runs without its key."""

import fcntl
import os
import signal
import subprocess

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG, OPTIONS
from system.support.keepalivedctl import ctl_beside

CTL, KEY_FILE = "/run/lab/keepalivedctl", "/run/lab/key"
ADDRESS = config.V3.virtual_address
KEY = "sesame-" * 5


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


@pytest.fixture
def peer(lab, node, binaries):
    """Debian's keepalived has no auth_hmac."""
    return lab.node("b", binaries["ours"])


def text(number, priority, key=f"file:{KEY_FILE}"):
    hmac = config.block("auth_hmac", f"key 1 {key}", "active_key 1")
    return config.pair(config.V3, number, priority, "down_timer_adverts 10", hmac)


def outcome(node, *words):
    done = subprocess.run(node.namespace.command(*words), capture_output=True, text=True, timeout=60, check=False)
    return done.returncode, done.stdout + done.stderr


def start_pair(node, peer, content=KEY, mode=0o600, inline=KEY, **how):
    """The node is master with its key in a file, and the peer follows it."""
    node.namespace.write(KEY_FILE, content, mode)
    node.start(text(1, 200), **how)
    node.wait_holds(ADDRESS)
    peer.start(text(2, 100, inline)).wait_logged("follows 10.9.0.1")


def assert_peer_still_follows(node, peer):
    node.lab.wait_adverts(15, node.name)
    assert peer.daemon.states() == ["BACKUP"] and not peer.daemon.logged("dropped an advert")


@pytest.mark.parametrize("content, mode, inline", (
    ("hex:" + "5a17" * 32 + "\n", 0o600, "hex:" + "5a17" * 32),
    (KEY + "\r\n", 0o600, KEY),
    (KEY, 0o640, KEY),
), ids=("hexadecimal", "CR LF", "readable by the group"))
def test_a_key_file_is_read_as_keepalived_reads_it(node, peer, content, mode, inline):
    start_pair(node, peer, content, mode, inline)
    assert bool(node.daemon.logged("accessible to group or others")) == (mode != 0o600)


@pytest.mark.parametrize("content, mode, of_test, of_check", (
    (KEY, 0o700, 0, 0), (KEY, 0o640, 6, 0), (None, 0, 5, 1), (KEY[:7], 0o600, 5, 1), (KEY[:7], 0o644, 6, 1),
    (KEY + "\n" * 104, 0o600, 5, 1),
), ids=("good", "shared", "missing", "short", "short and shared", "too large"))
def test_the_configuration_checks_read_the_key_file(node, content, mode, of_test, of_check):
    if content:
        node.namespace.write(KEY_FILE, content, mode)
    node.namespace.write(CONFIG, text(1, 200, "file:key"))
    tested, checked = outcome(node, BINARY, "-t", "-f", CONFIG), outcome(node, BINARY, "--check", "-f", CONFIG)
    assert (tested[0], checked[0]) == (of_test, of_check)
    assert (KEY_FILE in checked[1]) == (of_test != 0) and "sesame" not in tested[1] + checked[1]


def test_a_check_without_root_does_not_fail_on_a_key_that_only_root_may_read(node):
    node.namespace.write(KEY_FILE, KEY, 0o600)
    node.namespace.write(CONFIG, text(1, 200))
    status, output = outcome(node, "setpriv", "--reuid=nobody", BINARY, "--check", "-f", CONFIG)
    assert status == 0 and "hmac-key-unread" in output


def test_an_instance_without_its_key_is_in_fault_until_a_reload_finds_it(lab, node):
    node.start(text(1, 255)).wait_state("FAULT")
    status, output = outcome(node, CTL, "health")
    assert status == 2 and f"VI_1 is in fault: no usable auth_hmac key (key 1 in {KEY_FILE} cannot be read" in output
    assert outcome(node, CTL, "reload")[0] == 0
    assert node.daemon.states() == ["FAULT"] and not lab.capture.adverts()
    node.namespace.write(KEY_FILE, KEY, 0o600)
    node.reload()
    node.wait_holds(ADDRESS)


def test_a_reload_that_would_lose_the_active_key_is_refused(node, peer):
    start_pair(node, peer)
    node.namespace.path(KEY_FILE).unlink()
    for words in (("reload", "--dry-run"), ("reload", "--force")):
        status, output = outcome(node, CTL, *words)
        assert status == 1 and "`vrrp_instance VI_1` would have no active key" in output
    assert_peer_still_follows(node, peer)


def test_a_reload_accepts_the_loss_of_the_key_that_was_active_before(node):
    def rotating(active):
        hmac = config.block("auth_hmac", f"key 1 file:{KEY_FILE}", f"key 2 {KEY.upper()}", f"active_key {active}")
        return config.pair(config.V3, 1, 200, hmac)
    node.namespace.write(KEY_FILE, KEY, 0o600)
    node.start(rotating(1)).wait_state("MASTER")
    node.namespace.path(KEY_FILE).unlink()
    node.reload(rotating(2))
    node.daemon.wait_logged("Reload complete")


def test_a_key_that_the_startup_script_fetches_is_used(node):
    node.namespace.write(f"{KEY_FILE}.new", KEY, 0o600)
    node.namespace.write("/run/lab/fetch", f"#!/bin/sh\nmv {KEY_FILE}.new {KEY_FILE}\n", mode=0o755)
    node.start(config.block("global_defs", "script_user root", "startup_script /run/lab/fetch") + text(1, 200))
    node.wait_holds(ADDRESS)


def test_a_reload_applies_a_changed_key_file(node, peer):
    start_pair(node, peer)
    node.namespace.write(KEY_FILE, KEY.upper(), 0o600)
    node.reload()
    peer.daemon.wait_logged("wrong HMAC")


def test_a_respawned_process_has_the_key_of_the_last_reload(node, peer):
    node.start(text(1, 200)).wait_state("FAULT")
    node.namespace.write(KEY_FILE, KEY, 0o600)
    node.reload()
    node.daemon.wait_logged("Reload complete")
    node.namespace.path(KEY_FILE).unlink()
    vrrp = node.daemon.child()
    os.kill(vrrp, signal.SIGKILL)
    node.daemon.wait_logged("Respawning")
    peer.start(text(2, 1, KEY)).wait_logged("follows 10.9.0.1")


def test_a_handover_keeps_the_key(node, peer):
    options = (*OPTIONS, "--handover=3")
    start_pair(node, peer, options=options)
    node.daemon.signal(signal.SIGTERM)
    node.daemon.wait_parent_exit()
    node.start(text(1, 199), options=options).wait_logged("Taking over from process")
    assert_peer_still_follows(node, peer)


def test_a_key_file_that_is_busy_delays_only_the_reload(node, peer):
    start_pair(node, peer)
    with node.namespace.lease(KEY_FILE):
        node.reload()
        node.daemon.wait_logged(f"read {KEY_FILE}")
        assert_peer_still_follows(node, peer)
    node.daemon.wait_logged("Reload complete")


def test_a_blocking_iproute2_file_delays_only_the_reload(lab, node):
    node.start(config.pair(config.V3, 1, 200))
    node.wait_holds(ADDRESS)
    node.namespace.write("/run/lab/names/rt_tables", "77 late\n")
    rule = config.block("virtual_rules", "to 10.7.0.0/24 ipproto tcp table late preference 5")
    with node.namespace.lease("/run/lab/names/rt_tables") as names:
        node.reload(config.whole(config.pair_instance(config.V3, 1, 200, rule), globals_=("iproute_etc_dir /run/lab/names",)))
        lab.watch.poll(lambda: fcntl.fcntl(names, fcntl.F_GETLEASE) != fcntl.F_WRLCK, 10, "the daemon opens the file")
        lab.wait_adverts(5, node.name)
        assert not node.daemon.logged("Reload complete")
    node.daemon.wait_logged("Reload complete")
    assert "ipproto tcp lookup 77" in node.run("ip", "rule")


def test_no_output_reveals_the_key(node):
    node.namespace.write(KEY_FILE, KEY, 0o644)
    node.start(text(1, 200).replace("router_id", "config_save_dir /run/lab/saved\n router_id", 1), options=(*OPTIONS, "--dump-conf"))
    node.wait_holds(ADDRESS)
    node.namespace.write(KEY_FILE, KEY + "2", 0o644)
    outputs = [node.run(CTL, *words) for words in (("--json",), ("reload", "--dry-run"), ("reload",), ("events",))]
    node.run(CTL, "report", "/run/lab/report")
    outputs.append(node.run("sh", "-c", "cat /run/lab/saved/*; zcat -f /run/lab/report"))
    outputs.append(node.run(BINARY, "--dump-config", "-f", CONFIG))
    everything = "\n".join(outputs + node.daemon.log)
    assert "auth_hmac" in everything and "sesame" not in everything and b"sesame".hex() not in everything
