"""container.md's commands for podman and compose, on two hosts."""

import contextlib
import os
import signal

import pytest

from engines.host import Host, documented
from engines.site import PLANNED_LOSS, Site
from lab import guide
from lab.laboratory import Laboratory

VIP, ADDED = "192.0.2.10", "192.0.2.11"
CONFIG = "/etc/keepalived/keepalived.conf"
RUN, COMPOSE = documented("podman run -d"), documented("compose.yaml")
REMOVE = {RUN: "podman stop keepalived; podman rm keepalived", COMPOSE: COMPOSE.replace("up -d", "down")}
EACH_WAY = pytest.mark.parametrize("start", (RUN, COMPOSE), ids=("run", "compose"))


@contextlib.contextmanager
def site_with(kind, losses):
    """Both hosts have the image, the service and the example file."""
    with Laboratory() as lab:
        hosts = [Host(lab, name, kind) for name in ("a", "b")]
        lab.watch.report = lambda: "".join(host.node.run("podman", "logs", "keepalived", check=False) for host in hosts)
        for host in hosts:
            host.load_image()
            host.start("api", "podman system service --time=0 unix:///run/docker.sock")
            host.serve()
            lab.watch.poll(host.node.namespace.path("/run/docker.sock").exists, 30, "podman's API listens")
            host.sh(documented("web.conf"))
        with contextlib.closing(Site(lab, hosts, Host(lab, "client"), VIP, losses[kind])) as site:
            yield site


@pytest.fixture
def site(losses):
    with site_with("ours", losses) as made:
        yield made


def started(site, command=RUN):
    for host in site.hosts:
        host.sh(command)
    return site.elect()


def ctl(host, words):
    return host.attempt(f"podman exec keepalived keepalivedctl {words}")


@EACH_WAY
def test_a_hardened_pair_elects_a_master_and_leaves_a_dead_service(site, start):
    master, backup = started(site, start)
    for host in site.hosts:
        host.assert_hardened()
        assert ctl(host, "health")[0] == 0
        host.sh("podman healthcheck run keepalived")
    with site.measure("podman: the service dies"):
        master.kill_service()
        site.wait_master(backup)


@pytest.mark.parametrize("kind", ("ours", "keepalived"))
def test_a_stop_and_a_restart_move_the_vip(kind, losses):
    limit = PLANNED_LOSS if kind == "ours" else None
    with site_with(kind, losses) as site:
        master, backup = started(site)
        with site.measure("podman: stop", limit):
            master.sh("podman stop keepalived")
            site.wait_master(backup)
        assert master.sh("podman inspect --format '{{.State.ExitCode}}' keepalived") == "0"
        master.sh("podman start keepalived")
        assert site.elect() == (backup, master)
        with site.measure("podman: restart", limit):
            backup.sh("podman restart keepalived")
            site.wait_master(master)


@pytest.mark.parametrize("init", ("", "--init"))
def test_a_stop_with_handover_leaves_no_vip(site, init):
    master, backup = started(site, RUN.replace(" -d ", f" -d {init} ").rstrip() + " --handover")
    master.sh("podman stop keepalived")
    site.wait_master(backup, 10)
    assert "There is no handover, because the container ends" in master.sh("podman logs keepalived")


def test_after_kill_9_the_peer_takes_over_and_the_next_start_removes_the_old_vip(site):
    master, backup = started(site)
    master.sh("podman kill keepalived")
    site.wait_served(backup)
    assert site.holders() == site.hosts
    master.sh("podman start keepalived")
    site.wait_master(backup)


def test_a_crashed_container_is_started_again(site):
    master, _ = started(site)
    crashed = master.daemon()
    os.kill(crashed, signal.SIGKILL)
    site.lab.watch.poll(lambda: master.daemon() not in (None, crashed) and ctl(master, "health ready")[0] == 0, 60, "a new daemon")
    site.elect()


@EACH_WAY
def test_maintenance_outlasts_the_container(site, start):
    master, backup = started(site, start)
    with site.measure("podman: maintenance on", PLANNED_LOSS):
        assert ctl(master, "maintenance on")[0] == 0
        site.wait_master(backup)
    master.sh(REMOVE[start])
    master.sh(start)
    assert site.elect() == (backup, master)
    assert "MAINT" in ctl(master, "show")[1]


def test_a_replaced_file_is_checked_and_reloaded(site):
    master, _ = started(site)
    text = master.read(CONFIG)
    master.write(CONFIG, text.replace("priority", "priorty"))
    status, output = master.attempt(documented(" --check"))
    assert status == 1 and "did you mean `priority`" in output
    master.write(CONFIG, text.replace(f"{VIP}/24", f"{VIP}/24\n{ADDED}/24"))
    master.sh(documented(" --check"))
    master.sh(documented("podman exec"))
    master.node.wait_holds(ADDED)


def test_the_file_of_getting_started_works_with_three_more_capabilities(site):
    for host in site.hosts:
        host.write(CONFIG, guide.first_file())
    master, backup = started(site, RUN.replace(" --read-only", " --cap-add=SETUID,SETGID,KILL --read-only"))
    master.kill_service()
    site.wait_master(backup)


def test_the_image_has_the_commands_that_the_page_names(site):
    host = site.hosts[0]
    commands = ("curl -sSf http://127.0.0.1/ && nc -z 127.0.0.1 80 && pgrep bash && killall -0 bash && ip link show eth0 && "
                "test -s /etc/ssl/certs/ca-certificates.crt")
    host.sh(f"podman run --rm --network=host --entrypoint bash localhost/sempervivum -c '{commands}'")
