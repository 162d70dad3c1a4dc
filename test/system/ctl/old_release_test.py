"""Step 1 of the switch beside an old keepalived. test/unit/parser/old_releases_test.cpp has a case for each rule."""

import threading

import pytest

from lab import config
from lab.daemon import CONFIG, OPTIONS
from system.support import frames, old_keepalived
from system.support.keepalivedctl import CTL, ctl, ctl_beside

SPLIT = "[switch-splits-pair]"
NOBODY = 65534
STRICT = config.block("global_defs", "vrrp_strict") + "\n" + config.block(
    "vrrp_instance VI_1", "interface eth0", "virtual_router_id 51", config.block("authentication", "auth_type PASS", "auth_pass 1234"),
    config.block("virtual_ipaddress", "10.9.0.100/24"))
CORRECTED = STRICT.replace("vrrp_strict", "")


@pytest.fixture
def backup(lab, binaries):
    node = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/etc", "/usr"))
    node.namespace.write(CONFIG, STRICT)
    return node


@pytest.fixture
def old_master(lab, backup):
    """Sends the adverts of 1.3.5 for STRICT, which have the password."""
    sender, ended = frames.Sender(lab.node("master", addresses=(f"{frames.SENDER}/24", "10.9.0.100/24"))), threading.Event()

    def advertise():
        while not ended.wait(0.5):
            sender.send(frames.frame(frames.advert2()))
    thread = threading.Thread(target=advertise)
    thread.start()
    yield
    ended.set()
    thread.join()
    sender.close()


def test_check_fails_beside_an_old_release_without_running_its_program(backup):
    with_file = ctl(backup, "check", CONFIG)
    old_keepalived.start(backup, "1.3.5", "-f", CONFIG)
    backup.run("chmod", "o+w", old_keepalived.PROGRAM, "/run/keepalived.pid")
    for user in (0, NOBODY):
        status, text, _ = ctl(backup, "check", user=user)
        assert status == 1 and "keepalived 1.3.5 uses this password" in text and SPLIT in text
    assert with_file[0] == 0 and ctl(backup, "check", CONFIG) == with_file
    assert not backup.namespace.path(old_keepalived.WAS_RUN).exists()


def test_doctor_foretells_two_masters_and_its_advice_prevents_them(lab, backup, old_master):
    old_keepalived.start(backup, "1.3.5", "-f", CONFIG)
    status, text, _ = ctl(backup, "doctor")
    assert status == 1 and SPLIT in next(line for line in text.splitlines() if "error:" in line), text
    backup.namespace.write(CONFIG, CORRECTED)
    assert ctl(backup, "check")[0] == 0 and SPLIT not in ctl(backup, "doctor")[1]
    backup.run("sh", "-c", "kill $(cat /run/keepalived.pid); rm /run/keepalived.pid")
    backup.start(CORRECTED).wait_state("BACKUP")
    lab.wait_adverts(10, "master", within=30)
    assert backup.daemon.states() == ["BACKUP"]


@pytest.mark.parametrize("release", ["2.2.7", "2.10.0", "ours"])
def test_check_says_nothing_new_beside_a_present_release(backup, release):
    if release == "ours":
        backup.start(STRICT, (*OPTIONS, "--status=off")).wait_logged("Entering")
    else:
        old_keepalived.start(backup, release, "-f", CONFIG)
    assert ctl(backup, "check") == ctl(backup, "check", CONFIG)


def test_check_says_that_it_does_not_know_the_release(backup):
    old_keepalived.start(backup, "", "-f", CONFIG)
    status, _, errors = ctl(backup, "check")
    assert status == 0 and "is unknown, so what a switch would change is not checked" in errors


def test_check_fails_if_the_switch_would_select_a_stale_file_below_the_prefix(backup):
    stale = "/usr/local/keepalived/etc/keepalived/keepalived.conf"
    backup.namespace.write("/etc/keepalived/keepalived.conf", CORRECTED)
    old_keepalived.start(backup, "2.0.19", program="/usr/local/keepalived/sbin/keepalived")
    for text, status in ((old_keepalived.SAMPLE, 0), (CORRECTED, 0), (CORRECTED.replace("51", "52"), 1)):
        backup.namespace.write(stale, text)
        got, output, errors = ctl(backup, "check")
        assert got == status and stale in errors and ("reads /etc/keepalived/keepalived.conf" in output) == bool(status)


def test_check_fails_if_the_switch_would_lose_a_relative_include(backup):
    below_prefix = "/usr/local/etc/keepalived/keepalived.conf"
    backup.namespace.write(below_prefix, "include site.conf\n")
    backup.namespace.write("/etc/keepalived/site.conf", CORRECTED)
    backup.run("ln", "-sf", below_prefix, "/etc/keepalived/keepalived.conf")
    old_keepalived.start(backup, "2.0.19", program="/usr/local/sbin/keepalived")
    status, output, _ = ctl(backup, "check")
    assert status == 1 and "`-f /etc/keepalived/keepalived.conf`" in output
