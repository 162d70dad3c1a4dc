"""A script gets the supplementary groups of its user only if the file asks for them."""

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.handovers import restart

OWN, OTHER, JOINED = 4001, 4002, 4003
RESULTS = "/run/lab/results"
SCRIPT = "/run/lab/groups"


@pytest.fixture
def node(lab, binaries):
    node = lab.node("a", binaries["ours"])
    for name, text in (("passwd", f"root:x:0:0::/:/bin/sh\nweb:x:4001:{OWN}::/:/bin/sh\n"),
                       ("group", f"root:x:0:\nweb:x:{OWN}:\nother:x:{OTHER}:\njoined:x:{JOINED}:web\n")):
        node.namespace.write(f"/run/lab/{name}", text)
        node.run("mount", "--bind", f"/run/lab/{name}", f"/etc/{name}")
    node.run("install", "-d", "-m", "777", RESULTS)
    node.namespace.write(SCRIPT, f"#!/bin/sh\nid -G > {RESULTS}/$$ && mv {RESULTS}/$$ {RESULTS}/$1\n", mode=0o755)
    return node


def groups(node, name):
    """Returns the script's group, and the set of its other groups."""
    file = node.namespace.path(f"{RESULTS}/{name}")
    node.lab.watch.poll(file.exists, 10, f"the script {name} has run")
    first, *others = map(int, file.read_text().split())
    return first, set(others)


@pytest.mark.parametrize("globals_, user, expected", (
    ((), "web", (OWN, set())), ((), "web other", (OTHER, set())), ((), "web :", (OWN, {JOINED})),
    ((), "web :other", (OTHER, {OWN, JOINED})), (("script_user web :",), "", (OWN, {JOINED})),
    (("script_user web :",), "web", (OWN, set())), (("set_supplementary_groups",), "web", (OWN, {JOINED})),
    (("script_user web", "set_supplementary_groups"), "", (OWN, {JOINED}))))
def test_a_script_has_the_groups_that_the_file_asks_for(node, globals_, user, expected):
    check = config.block("vrrp_script chk", f'script "{SCRIPT} check"', f"user {user}" if user else "")
    lines = config.block("track_script", "chk"), f'notify_master "{SCRIPT} master" {user}'
    node.start(config.whole(check, config.pair_instance(config.V3, 1, 100, *lines), globals_=globals_))
    assert groups(node, "check") == groups(node, "master") == expected


def test_a_notify_script_that_waits_through_a_handover_keeps_its_groups(node):
    gate = f"/bin/sh -c 'until [ -e {RESULTS}/open ]; do sleep 0.05; done'"
    text = config.pair(config.V3, 1, 100, f'notify_backup "{gate}" web', f'notify_master "{SCRIPT} master" web :')
    options = (*OPTIONS, "--handover=10", "--notify-wait=60")
    node.start(text, options).wait_state("MASTER")
    old, _ = restart(node, text, options)
    old.wait_logged("Handed over to process")
    assert not node.namespace.path(f"{RESULTS}/master").exists()
    node.run("touch", f"{RESULTS}/open")
    assert groups(node, "master") == (OWN, {JOINED})
