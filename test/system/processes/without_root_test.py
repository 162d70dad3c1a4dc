"""The whole daemon under an account of its own, beside root's keepalivedctl. test/vm/without-root has it under systemd."""

import pytest

from lab import config
from lab.daemon import CONFIG
from system.support.doctor_setups import ctl, with_ctl
from system.support.reload_site import PREVIOUS, TRACK, VIP, check

USER, CAPABILITIES = 987, "+net_admin,+net_raw"
AS_USER = ("setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", "--no-new-privs",
           f"--inh-caps={CAPABILITIES}", f"--ambient-caps={CAPABILITIES}")
MAINTENANCE = "/var/lib/keepalived/maintenance"
PLAIN = "use_pid_dir\n" + config.pair(config.V3, 1, 100)


@pytest.fixture
def node(lab, binaries):
    made = with_ctl(lab, binaries, "a")
    made.run("install", "-d", "-o", str(USER), "-g", str(USER), "/run/keepalived", "/var/lib/keepalived")
    return made


def set_maintenance(node):
    node.namespace.write(CONFIG, PLAIN)
    assert ctl(node, "maintenance", "on", f"--config={CONFIG}")[0] == 0


def wait_health(node, words):
    node.lab.watch.poll(lambda: words in ctl(node, "health")[1], 10, f"health says {words}")


def test_maintenance_that_root_sets_for_a_stopped_daemon_is_obeyed(node):
    set_maintenance(node)
    node.start(PLAIN, prefix=AS_USER).wait_state("FAULT")
    wait_health(node, "WARNING, maintenance since")
    assert ctl(node, "maintenance", "off")[0] == 0
    node.run("test", "!", "-e", MAINTENANCE)


def test_maintenance_that_cannot_be_read_is_a_warning_until_it_is_written_again(node):
    set_maintenance(node)
    node.run("chown", "root", MAINTENANCE)
    node.start(PLAIN, prefix=AS_USER).wait_state("MASTER")
    wait_health(node, f"WARNING, saved holds or maintenance are not applied: {MAINTENANCE} cannot be read")
    assert [ctl(node, "maintenance", *words)[0] for words in (("on", "--force"), ("off",))] == [0, 0]
    wait_health(node, "OK")


def test_check_repeats_that_the_daemon_cannot_run_a_script_of_another_user(node):
    script = config.block("vrrp_script chk", "script /bin/false", "interval 1", "user nobody")
    own = config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk"))
    node.start("use_pid_dir\n" + config.whole(script, own, globals_=("enable_script_security",)), prefix=AS_USER)
    wait_health(node, "/bin/false")
    status, output = ctl(node, "check")
    assert status == 0 and "the running daemon reports" in output and "/bin/false" in output


def test_an_edit_is_confirmed_or_undone_and_a_start_runs_the_copy(node):
    def tracking(command):
        return "use_pid_dir\n" + config.whole(check(command), config.pair_instance(config.V3, 1, 100, TRACK))

    copy = node.namespace.path(PREVIOUS)
    node.start(PLAIN, prefix=AS_USER).wait_state("MASTER")
    node.namespace.write(CONFIG, tracking("/bin/true"))
    status, output = ctl(node, "-H", "localhost", "reload")
    assert status == 0 and "The new file runs on localhost" in output, output
    node.lab.watch.poll(lambda: not list(copy.parent.glob("previous*")), 10, "the copy is removed")
    node.namespace.write(CONFIG, tracking("/bin/false"))
    status, output = ctl(node, "-H", "localhost", "reload")
    assert status == 1 and "The edit is undone" in output, output
    node.wait_holds(VIP)
    stored = copy.stat()
    assert (stored.st_mode & 0o777, stored.st_uid, stored.st_gid) == (0o600, USER, USER)
    assert node.daemon.stop() == 0
    node.wait_lacks(VIP)
    node.start(tracking("/bin/false"), prefix=AS_USER).wait_logged("the last good copy runs")
    node.wait_holds(VIP)


def test_root_restores_only_the_sysctls_that_a_daemon_changes(node):
    settings = ("ipv4/conf/eth0/arp_ignore", "ipv4/ip_forward")
    for path in settings:
        node.run("sh", "-c", f"echo 1 > /proc/sys/net/{path}")
    node.namespace.write("/run/keepalived/vrrp.pid.kept", "".join(f"{path} 0 1\n" for path in settings))
    node.start(PLAIN).wait_state("MASTER")
    node.daemon.stop()
    assert [node.run("cat", f"/proc/sys/net/{path}") for path in settings] == ["0\n", "1\n"]
