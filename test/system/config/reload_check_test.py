"""With reload_check_config, every reload of a file that fails -t is refused."""

import pytest

from lab import config
from lab.daemon import CONFIG
from system.support.doctor_setups import ctl, with_ctl
from system.support.script_setups import wait_priority

LOG = "/run/lab/check.log"
REFUSED = f"New config failed validation, see {LOG} for details"
MISTAKES = {"keyword": "unicast_peers 10.9.0.2", "security": "notify_master /usr/bin/true"}


def text(priority, *lines, keyword=f"reload_check_config {LOG}"):
    return config.whole(config.pair_instance(config.V3, 1, priority, *lines), globals_=(keyword,))


@pytest.fixture
def node(lab, binaries):
    return with_ctl(lab, binaries, "a")


@pytest.mark.parametrize("mistake", MISTAKES.values(), ids=MISTAKES)
def test_a_signal_loads_only_a_file_that_passes_the_test(subject, mistake):
    subject.start(text(100)).wait_state("MASTER")
    subject.reload(text(110, mistake, keyword=""))
    subject.daemon.wait_logged(REFUSED)
    assert ("unicast_peers" if "unicast" in mistake else "script_security") in subject.namespace.path(LOG).read_text()
    subject.reload(text(120))
    wait_priority(subject, 120)
    assert {advert.priority for advert in subject.lab.capture.adverts()} == {100, 120}
    assert subject.namespace.path(LOG).read_text() == ""


def test_force_and_its_preview_are_refused_too(node):
    node.start(text(100)).wait_state("MASTER")
    node.namespace.write(CONFIG, text(110, MISTAKES["keyword"]))
    status, output = ctl(node, "reload", "--force", "--dry-run")
    assert status == 1 and REFUSED in output and not node.namespace.path(LOG).exists()
    status, output = ctl(node, "reload", "--force")
    assert status == 1 and REFUSED in output
    assert "the last reload was refused" in ctl(node, "health")[1]


def test_the_keyword_of_the_new_file_refuses_nothing_yet(node):
    node.start(text(100, keyword="")).wait_state("MASTER")
    node.reload(text(110, MISTAKES["keyword"]))
    wait_priority(node, 110)


def test_a_daemon_that_started_with_a_wrong_file_refuses_only_new_errors(node):
    node.start(text(100, MISTAKES["keyword"])).wait_state("MASTER")
    node.reload(text(110, MISTAKES["keyword"]))
    wait_priority(node, 110)
    node.reload(text(120, MISTAKES["keyword"], "nonsense"))
    node.daemon.wait_logged(REFUSED)


@pytest.mark.parametrize("path", ("/run/lab/nowhere/check.log", "/run/lab/link"))
def test_a_log_file_that_cannot_be_written_refuses_nothing(node, path):
    node.namespace.write("/run/lab/precious", "kept")
    node.run("ln", "-s", "/run/lab/precious", "/run/lab/link")
    node.start(text(100, keyword=f"reload_check_config {path}")).wait_state("MASTER")
    node.reload(text(110, keyword=f"reload_check_config {path}"))
    wait_priority(node, 110)
    node.daemon.wait_logged(f"Cannot write {path}")
    assert node.namespace.path("/run/lab/precious").read_text() == "kept"
