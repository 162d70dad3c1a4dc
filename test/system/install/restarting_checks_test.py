"""Follows contrib/docs/restarting-checks.md on two hosts with nginx. test/release/tutorial runs its table under systemd."""

import pytest

from lab import config, guide
from system.support.keepalivedctl import wait_health

PAGE = guide.page("restarting-checks.md")
VIP = "192.0.2.10"
NGINX = "pid /run/nginx.pid;\nevents {}\nhttp { server { listen 80; } }\n"
TIMEOUT = 30
SCRIPT = "/etc/keepalived/check-nginx"
FILE = config.block("vrrp_script nginx", f"script {SCRIPT}", "interval 2") + "\n" + config.block(
    "vrrp_instance site", "interface eth0", "virtual_router_id 100", "nopreempt", config.block("virtual_ipaddress", f"{VIP}/24"),
    config.block("track_script", "nginx"))


def write_check(host, last_line):
    host.namespace.write(f"{SCRIPT}.new", f"#!/bin/sh\npgrep -x nginx >/dev/null && exit 0\nsystemctl start nginx\n{last_line}\n", 0o755)
    host.run("mv", f"{SCRIPT}.new", SCRIPT)


def start_pair(lab, daemon, command):
    """Returns the master and the backup."""
    hosts = []
    for number, role in ((1, "is master"), (2, "ready to take over")):
        host = guide.installed_host(lab, f"lb{number}", f"192.0.2.{number}/24", daemon, "meta l4proto 112 accept")
        host.namespace.write("/etc/nginx/nginx.conf", NGINX)
        host.run("systemctl", "start", "nginx")
        host.namespace.write("/etc/keepalived/keepalived.conf", FILE)
        write_check(host, command)
        host.run("systemctl", "start", "keepalived")
        wait_health(host, role, TIMEOUT, program="keepalivedctl")
        hosts.append(host)
    return hosts


def daemon_pid(host):
    return host.run("cat", "/run/keepalived.pid")


def test_the_check_that_fails_moves_the_vip_and_leaves_a_backup(lab, binaries):
    master, backup = start_pair(lab, binaries["ours"], "service keepalived restart")
    before = daemon_pid(master)
    (last_line,) = guide.blocks(PAGE)
    for host in (backup, master):
        write_check(host, last_line)
    master.run("systemctl", "stop", "nginx")
    backup.wait_holds(VIP, TIMEOUT)
    wait_health(master, "ready to take over", TIMEOUT, program="keepalivedctl")
    assert daemon_pid(master) == before and not master.holds(VIP) and master.run("pgrep", "-x", "nginx")


@pytest.mark.parametrize("command", guide.restarting_checks())
def test_a_command_in_the_check_does_what_the_table_says(lab, binaries, command):
    vip_leaves, runs_again = guide.restarting_checks()[command]
    master, backup = start_pair(lab, binaries["ours"], command)
    before = daemon_pid(master)
    master.run("systemctl", "stop", "nginx")
    backup.wait_holds(VIP, TIMEOUT)
    if not runs_again:
        lab.watch.poll(lambda: not master.run("pgrep", "-x", "keepalived", check=False), TIMEOUT, "the daemon has ended")
        lab.wait_adverts(3, backup.name)
        # These hosts have the init script, with which the page says that SIGKILL leaves the VIP.
        assert not master.run("pgrep", "-x", "keepalived", check=False) and master.holds(VIP) == ("-9" in command or not vip_leaves)
        master.run("systemctl", "start", "keepalived")
    wait_health(master, "ready to take over", TIMEOUT, program="keepalivedctl")
    master.wait_lacks(VIP)
    assert daemon_pid(master) != before and backup.holds(VIP)
