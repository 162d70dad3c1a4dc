"""What another program changes in the IPVS table stays until the file or a check changes the same server.
Servers enter the table in the order of the file."""

import errno
import json
import os
import re
import signal
import socket

import pytest

from lab import ipvs_stand_in as ipvs
from lab.balancer import CHECKERS, ONE, THREE, TWO, VIP, Balancer, Shortage, service, tcp
from system.support.keepalivedctl import CTL, ctl, ctl_beside

SERVICE, SPARE, NEW = "192.0.2.1:80", "127.0.1.9:8001", "127.0.1.4:8001"
ALL = {ONE: 1, TWO: 1, THREE: 1}
EDITED = {ONE: 0, THREE: 1, SPARE: 5}


def text(*servers, settings="", more=""):
    return service("192.0.2.1 80", f"{settings}\n{tcp()}", *(servers or ALL), more=more)


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path, binds={CTL: ctl_beside(binaries["ours"])})
    made.listeners = {server: made.serve(server.split(":")[0]) for server in (*ALL, NEW)}
    yield made
    made.kernel.close()


def start_and_edit(balancer, options=CHECKERS):
    balancer.start(text(), options).wait_logged("Startup complete")
    balancer.wait(ALL)
    balancer.kernel.ipvsadm("-e", "-t", SERVICE, "-r", ONE, "-m", "-w", "0")
    balancer.kernel.ipvsadm("-d", "-t", SERVICE, "-r", TWO)
    balancer.kernel.ipvsadm("-a", "-t", SERVICE, "-r", SPARE, "-m", "-w", "5")
    balancer.kernel.changes.clear()


def fail(balancer, server):
    balancer.listeners[server].shutdown(socket.SHUT_RDWR)
    balancer.listeners[server].close()
    balancer.node.daemon.wait_logged(rf"Removing service \[{server.split(':')[0]}\]")


def preview(balancer, new_text, *options):
    balancer.node.namespace.path("/run/lab/new.conf").write_text(new_text)
    return ctl(balancer.node, "reload", "--dry-run", "/run/lab/new.conf", *options)[1]


def test_a_reload_applies_only_the_difference_between_the_files(balancer):
    start_and_edit(balancer)
    assert preview(balancer, text()) == "nothing changes\n"
    balancer.reload(text())
    assert not balancer.kernel.changes
    balancer.reload(text(ONE, TWO, NEW, settings="uthreshold 9"))
    balancer.wait({ONE: 0, NEW: 1, SPARE: 5})
    heavier = text(ONE, TWO, NEW, settings="weight 2")
    lines = preview(balancer, heavier)
    assert "[127.0.1.1]:tcp:8001 weight 1 -> 2, although another program has set 0" in lines
    assert "[127.0.1.2]:tcp:8001 returns with weight 2, although another program has removed it" in lines
    balancer.reload(heavier)
    balancer.wait({ONE: 2, TWO: 2, NEW: 2, SPARE: 5})


def test_servers_marks_the_changes_of_another_program(balancer):
    start_and_edit(balancer)
    rows = ctl(balancer.node, "servers")[1].partition("WHY\n")[2].splitlines()
    expected = (r"tcp rr +up +6 ", rf"{ONE} +up +0 .*another program has set weight 0$",
                rf"{TWO} +missing +0 .*another program has removed it from IPVS$", rf"{THREE} +up +1 +0 +\S+$",
                rf"{SPARE} +up +5 .*another program has added it to IPVS$")
    assert len(rows) == len(expected) and all(map(re.search, expected, rows)), rows
    (report,) = json.loads(ctl(balancer.node, "status", "--json")[1])["services"]
    assert [server.get("foreign") for server in report["servers"] + report["foreign_servers"]] == [
        {"change": "weight", "weight": 0}, {"change": "removed", "weight": 0}, None, {"change": "added", "weight": 5}]


def test_a_verdict_changes_only_its_own_server(balancer):
    start_and_edit(balancer)
    fail(balancer, THREE)
    balancer.wait({ONE: 0, SPARE: 5})
    balancer.kernel.ipvsadm("-a", "-t", SERVICE, "-r", THREE, "-m", "-w", "3")
    balancer.serve("127.0.1.3")
    balancer.node.daemon.wait_logged(r"Adding service \[127.0.1.3\]")
    for server in (ONE, TWO):
        fail(balancer, server)
    balancer.wait({THREE: 3, SPARE: 5})
    for server in (ONE, TWO):
        balancer.serve(server.split(":")[0])
    balancer.wait({ONE: 1, TWO: 1, THREE: 3, SPARE: 5})
    assert not balancer.node.daemon.logged("IPVS: cannot")


@pytest.mark.parametrize("commands", [{ipvs.NEW_DEST, ipvs.DEL_DEST}, {ipvs.GET_SERVICE}], ids=["changes", "reads"])
def test_a_retry_leaves_the_changes_of_another_program(balancer, commands):
    start_and_edit(balancer)
    shortage = Shortage(balancer)
    shortage.begin(commands)
    balancer.reload(text(ONE, TWO, NEW))
    shortage.end_after(4)
    balancer.wait({ONE: 0, NEW: 1, SPARE: 5})


def hand_over(balancer):
    old = balancer.node.daemon
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    balancer.start(text()).wait_logged("Taking over from process")
    old.wait_exit(20)


def test_a_handover_leaves_the_changes_of_another_program(balancer):
    start_and_edit(balancer, (*CHECKERS, "--handover=20"))
    hand_over(balancer)
    balancer.node.daemon.wait_logged("Startup complete")
    assert ctl(balancer.node, "servers")[1].count("another program has") == 3
    assert not balancer.kernel.changes


def test_a_successor_makes_the_change_that_its_predecessor_could_not(balancer):
    balancer.start(text(), (*CHECKERS, "--handover=20")).wait_logged("Startup complete")
    balancer.wait(ALL)
    shortage = Shortage(balancer)
    shortage.begin({ipvs.DEL_DEST})
    fail(balancer, THREE)
    assert "another program" not in ctl(balancer.node, "servers")[1]
    hand_over(balancer)
    shortage.end_after(1)
    balancer.wait({ONE: 1, TWO: 1})


def test_a_new_checker_process_makes_the_table_match_the_file(balancer):
    start_and_edit(balancer)
    os.kill(balancer.node.daemon.child("Healthcheck"), signal.SIGKILL)
    balancer.wait(ALL)


def test_the_ready_command_undoes_the_change_of_another_program(balancer):
    start_and_edit(balancer)
    assert ctl(balancer.node, "server", "ready", SERVICE, ONE)[0] == 0
    assert balancer.kernel.servers(VIP) == {**EDITED, ONE: 1}
    assert ctl(balancer.node, "server", "ready", SERVICE, TWO)[0] == 0
    assert balancer.kernel.servers(VIP) == {**ALL, SPARE: 5}


def test_a_reload_restores_a_deleted_service_and_says_so(balancer):
    start_and_edit(balancer)
    balancer.kernel.ipvsadm("-D", "-t", SERVICE)
    assert "another program has removed the service" in ctl(balancer.node, "servers")[1]
    assert preview(balancer, text()) == (
        "[192.0.2.1]:tcp:80  is restored, because another program has removed it from IPVS\n1 of 1 services change\n")
    described = json.loads(preview(balancer, text(), "--json"))
    assert described["changes"] == 1 and described["services"][0]["restored"]
    balancer.reload(text())
    balancer.wait(ALL)
    balancer.node.daemon.wait_logged(r"restoring service \[192.0.2.1\]:80")


def test_a_change_that_the_kernel_has_refused_is_tried_again_by_a_reload(balancer):
    start_and_edit(balancer)
    shortage = Shortage(balancer, errno.EINVAL)
    shortage.begin({ipvs.DEL_DEST})
    balancer.reload(text(ONE, TWO))
    shortage.end_after(1)
    balancer.node.daemon.wait_logged("IPVS: cannot remove server")
    balancer.reload(text(ONE, TWO))
    balancer.wait({ONE: 0, SPARE: 5})


@pytest.mark.parametrize("more, settings", [("", ""), ("alpha\n inhibit_on_failure", ""), ("alpha", "warmup 0")],
                         ids=["plain", "inhibited", "alpha"])
def test_servers_enter_the_table_in_the_order_of_the_file(balancer, more, settings):
    def group(*servers):
        return ("virtual_server_group G {\n 192.0.2.1 80\n 192.0.2.2 80\n}\n"
                + service("group G", tcp(), *servers, more=f"{more}\n{settings}"))
    balancer.start(group(THREE, ONE))
    balancer.wait({THREE: 1, ONE: 1})
    balancer.reload(group(NEW, THREE, ONE, TWO))
    for address in (VIP, "tcp 192.0.2.2:80"):
        balancer.wait({**ALL, NEW: 1}, address)
        assert list(balancer.kernel.servers(address)) == [THREE, ONE, NEW, TWO]
