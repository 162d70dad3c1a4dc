"""Follows contrib/docs/getting-started.md on two hosts with nginx, and runs README's examples on that pair.

The configuration, the commands and their output are read from the pages. The hosts have no systemd, so a stand-in for
systemctl calls the init scripts. Their firewall is nftables, and drops all that the page does not admit.
"""

import pathlib
import re
import textwrap

import pytest

from lab.laboratory import project_root
from lab.operator_view import masked

ROOT = project_root()
PAGE = (ROOT / "contrib/docs/getting-started.md").read_text()
VIP = "192.0.2.10"
BLOCK = re.compile(r"^    \S.*\n(?:\n*    .*\n)*", re.MULTILINE)
# A prompt with the host's name and a command, and the lines that follow it.
EXAMPLE = re.compile(r"^    (lb\d)# (.*)\n((?:    (?!lb\d# ).*\n)*)", re.MULTILINE)
# A reader repeats these commands until the pair has reached the state that the page shows.
QUERY = re.compile(r"keepalivedctl( (show|health|events)\b.*)?")
OTHER_FIREWALLS = ("firewall-cmd", "ufw")
FIREWALL = """table inet filter {
    chain input {
        type filter hook input priority filter; policy drop;
        iif lo accept
    }
}
"""
SYSTEMCTL = """#!/bin/sh -e
action=$1
shift
if [ "$action $1" = "enable --now" ]; then action=start; shift; fi
for unit; do "/etc/init.d/$unit" "$action" </dev/null >/dev/null 2>&1; done
"""
LISTEN = " ".join(re.findall(r"`(listen [^`]+)`", PAGE))
NGINX = f"""pid /run/nginx.pid;
events {{}}
http {{
    server {{
        {LISTEN}
        return 200 $hostname;
    }}
}}
"""

pytestmark = pytest.mark.ours


def installed_host(lab, name, address, daemon):
    """Returns a host on which step 1 is done."""
    programs = {"/usr/sbin/keepalived": daemon,
                "/usr/bin/keepalivedctl": pathlib.Path(daemon).resolve().parent / "ctl/keepalivedctl"}
    host = lab.node(name, addresses=(address,), binds=programs, layers=("/etc", "/usr", "/var"))
    host.namespace.write("/etc/init.d/keepalived", (ROOT / "contrib/sysv/keepalived").read_text(), mode=0o755)
    host.namespace.write("/usr/bin/systemctl", SYSTEMCTL, mode=0o755)
    host.namespace.write("/etc/nginx/nginx.conf", NGINX)
    host.run("nft", "-f", "-", input=FIREWALL)
    return host


def follow_steps(host):
    """Writes the page's file, and runs its commands that have no prompt."""
    configuration, *blocks = map(textwrap.dedent, BLOCK.findall(PAGE))
    host.namespace.write(re.search(r"Write this to `(.+?)`", PAGE)[1], configuration)
    for block in blocks:
        if not block.startswith(("lb", *OTHER_FIREWALLS)):
            host.run("sh", "-ec", block)


def comparable(output):
    """Masks dates, times of day and durations."""
    return masked(re.sub(r"\d\d:\d\d:\d\d\.\d+|\d+\.\d+ s\b", "T", re.sub(r"(?m)^\d{4}-\d\d-\d\d\n", "", output)))


def run_example(host, command, shown):
    expected = comparable(textwrap.dedent(shown))
    if not QUERY.fullmatch(command):
        assert comparable(host.run("sh", "-ec", command)) == expected
        return
    printed = []

    def prints_what_is_shown():
        printed[:] = [host.run("sh", "-c", command, check=False)]
        return comparable(printed[0]) == expected

    host.lab.watch.report = lambda: printed[0]
    host.lab.watch.poll(prints_what_is_shown, 20, f"{host.name}# {command} prints\n{shown}", pause=0.2)


def run_examples(lab, text):
    """Runs the commands with a prompt. Returns the host that serves the VIP after each one that has output."""
    servers = []
    for name, command, shown in EXAMPLE.findall(text):
        run_example(lab.nodes[name], command, shown)
        if shown:
            servers.append(lab.nodes["client"].run("curl", "-s", "-m", "5", f"http://{VIP}/", check=False))
    return servers


def test_a_reader_who_follows_the_page_gets_a_pair_that_fails_over(lab, binaries):
    lab.node("client", addresses=("192.0.2.50/24",))
    for number in (1, 2):
        follow_steps(installed_host(lab, f"lb{number}", f"192.0.2.{number}/24", binaries["ours"]))
    servers = run_examples(lab, PAGE)
    assert servers == ["lb1", "lb1", "lb2", "lb2", "lb2", "lb1"]
    assert run_examples(lab, (ROOT / "README.md").read_text())[-1] == "lb2"
