"""Follows contrib/docs/getting-started.md on two hosts with nginx, and runs README's examples on that pair.

The firewall of the hosts drops all that the page does not admit.
"""

import re

from lab import guide
from lab.laboratory import project_root

PAGE = guide.page("getting-started.md")
VIP = "192.0.2.10"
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


def run_examples(lab, text):
    """Runs the commands with a prompt. Returns the host that serves the VIP after each one that has output."""
    servers = []
    for name, command, shown in guide.EXAMPLE.findall(text):
        guide.run_example(lab.nodes[name], command, shown)
        if shown:
            servers.append(lab.nodes["client"].run("curl", "-s", "-m", "5", f"http://{VIP}/", check=False))
    return servers


def test_a_reader_who_follows_the_page_gets_a_pair_that_fails_over(lab, binaries):
    lab.node("client", addresses=("192.0.2.50/24",))
    for number in (1, 2):
        host = guide.installed_host(lab, f"lb{number}", f"192.0.2.{number}/24", binaries["ours"])
        host.namespace.write("/etc/nginx/nginx.conf", NGINX)
        guide.follow(host, PAGE)
    servers = run_examples(lab, PAGE)
    assert servers == ["lb1", "lb1", "lb2", "lb2", "lb2", "lb1"]
    assert run_examples(lab, (project_root() / "README.md").read_text())[-1] == "lb2"
