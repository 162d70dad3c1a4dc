"""Follows a guide of contrib/docs word for word: its configuration, its commands and their output are read from the page.

The hosts have no systemd, so a stand-in for systemctl calls the init scripts.
"""

import re
import textwrap

from .laboratory import project_root
from .operator_view import ctl_beside, masked

BLOCK = re.compile(r"^ *```\w+\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
PROMPT = r"[a-z]+\d?[#$] "
# A prompt with the host's name and a command, and the lines that follow it.
EXAMPLE = re.compile(rf"^(?={PROMPT})(\w+). (.*)\n((?:(?!{PROMPT}|```).*\n)*)", re.MULTILINE)
# A reader repeats these commands until the hosts have reached the state that the page shows.
QUERY = re.compile(r"keepalivedctl( (show|health|events|servers)\b.*)?|.*\bcurl .*")
OTHER_FIREWALLS = ("firewall-cmd", "ufw")
SYSTEMCTL = """#!/bin/sh -e
action=$1
shift
if [ "$action" = cat ]; then exec cat "/etc/systemd/system/$1.service"; fi
if [ "$action $1" = "enable --now" ]; then action=start; shift; fi
for unit; do "/etc/init.d/$unit" "$action" </dev/null >/dev/null 2>&1; done
"""


def page(name):
    return (project_root() / "contrib/docs" / name).read_text()


def section(text, number):
    """Returns the step with this number."""
    return re.search(rf"^## {number}\. .*?(?=^## |\Z)", text, re.MULTILINE | re.DOTALL)[0]


def blocks(text):
    """Returns the contents of the fenced code blocks."""
    return [textwrap.dedent(block) for block in BLOCK.findall(text)]


def shell_blocks(text):
    """Returns the lines of each block of shell commands."""
    return [block.splitlines() for block in blocks(text) if f"```sh\n{block}" in text]


def rows(text):
    """Returns the cells of each row of the first table, without its head."""
    table = re.search(r"^\|---.*\n((?:\|.*\n)+)", text, re.MULTILINE)[1]
    return [line.strip("| ").split(" | ") for line in table.splitlines()]


def restarting_checks():
    """Returns what restarting-checks.md says of each command: whether the VIP leaves the node, and whether its daemon runs again."""
    return {command.strip("`"): (vip == "moves", daemon.startswith("runs again"))
            for command, vip, daemon in rows(page("restarting-checks.md"))}


def first_file():
    """Returns the configuration of getting-started.md."""
    return blocks(page("getting-started.md"))[0]


def plain_host(lab, name, address, programs=None):
    """Returns a host with the packages of this machine, whose files the guide may change."""
    host = lab.node(name, addresses=(address,), binds=programs, layers=("/etc", "/usr", "/var"))
    host.namespace.write("/usr/bin/systemctl", SYSTEMCTL, mode=0o755)
    return host


def installed_host(lab, name, address, daemon, admitted=""):
    """Returns a host with Sempervivum. Its firewall is nftables, and drops all but what the rule `admitted` accepts."""
    host = plain_host(lab, name, address, {"/usr/sbin/keepalived": daemon, "/usr/bin/keepalivedctl": ctl_beside(daemon)})
    host.namespace.write("/etc/init.d/keepalived", (project_root() / "contrib/sysv/keepalived").read_text(), mode=0o755)
    chain = f"type filter hook input priority filter; policy drop; iif lo accept; {admitted}"
    host.run("nft", "-f", "-", input=f"table inet filter {{\n chain input {{\n{chain}\n}}\n}}\n")
    return host


def follow(host, text):
    """Writes the file of a text if it has one, and runs its commands that have no prompt."""
    steps = blocks(text)
    if path := re.search(r"Write this to `(.+?)`", text):
        host.namespace.write(path[1], steps.pop(0))
    for step in steps:
        if not re.match(PROMPT, step) and not step.startswith(OTHER_FIREWALLS):
            host.run("sh", "-ec", step)


def comparable(output):
    """Masks dates, times of day and durations."""
    return masked(re.sub(r"\d\d:\d\d:\d\d\.\d+|\d+\.\d+ s\b", "T", re.sub(r"(?m)^\d{4}-\d\d-\d\d\n", "", output)))


def run_example(host, command, shown, within=20):
    """Fails unless the command prints what is shown. A query has `within` seconds for that."""
    expected = comparable(shown)
    if not QUERY.fullmatch(command):
        output = host.run("sh", "-ec", command)
        assert comparable(output) == expected, output
        return
    printed = []

    def prints_what_is_shown():
        printed[:] = [host.run("sh", "-c", command, check=False)]
        return comparable(printed[0]) == expected

    host.lab.watch.report = lambda: printed[0]
    host.lab.watch.poll(prints_what_is_shown, within, f"{host.name}# {command} prints\n{shown}", pause=0.2)
