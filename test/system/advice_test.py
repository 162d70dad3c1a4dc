"""Advice of --check that needs a real shell or a real host. test/data/advice has the other cases."""

import re
import shlex
import subprocess

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG
from script_test import HEALTHY, set_health, tracking


def findings(node, text):
    node.namespace.write(CONFIG, text)
    return node.run(BINARY, "--check", CONFIG, check=False)


@pytest.mark.parametrize("syntax", ("&>/dev/null", ">/dev/null 2>&1", "&& exit 0 || exit 1"))
def test_a_proposed_command_succeeds_only_while_the_service_is_up(node, syntax):
    proposed = re.search(r'help: write "(.*)"', findings(node, tracking(command=f'"test -e {HEALTHY} {syntax}"')))[1]
    assert "shell-syntax" not in findings(node, tracking(command=f'"{proposed}"'))
    for up in (True, False):
        set_health(node, up)
        assert (subprocess.run(node.namespace.command(*shlex.split(proposed)), check=False).returncode == 0) == up


def test_a_vip_that_is_the_only_address_is_reported(node):
    node.run("sh", "-c", "ip link add one type veth peer name two && ip address add 192.0.2.1/24 dev one")
    text = config.block("vrrp_instance A", "interface one", "virtual_router_id 5",
                        config.block("virtual_ipaddress", "192.0.2.1/24"))
    assert "[vip-is-only-address]" in findings(node, text)
    node.run("ip", "address", "add", "192.0.2.2/24", "dev", "one")
    assert "[vip-is-only-address]" not in findings(node, text)
