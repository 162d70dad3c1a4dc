"""In the machine: the hosts of contrib/docs/first-director.md; see director.

    python3 -m vm.guide_guest DAEMON
"""

import sys

from lab import guide
from lab.laboratory import Laboratory

PAGE = guide.page("first-director.md")
# Every firewall admits the replies to the host's own connections, which the health checks need.
REPLIES = "ct state established accept"
WITHIN = 60


def set_up(lab, daemon):
    lab.node("client", addresses=("192.0.2.50/24",))
    for number in (1, 2):
        guide.follow(guide.plain_host(lab, f"web{number}", f"192.0.2.2{number}/24"), guide.section(PAGE, 1))
    for number in (1, 2):
        director = guide.installed_host(lab, f"lb{number}", f"192.0.2.{number}/24", daemon, REPLIES)
        guide.follow(director, guide.section(guide.page("getting-started.md"), 3))
        guide.follow(director, guide.section(PAGE, 2))
        # The emulation is so slow that the page's four seconds decide nothing.
        lab.nodes["lb1"].wait_holds("192.0.2.10", WITHIN)


def prints_what_is_shown(host, command, shown):
    try:
        guide.run_example(host, command, shown, WITHIN)
    except (AssertionError, RuntimeError) as error:
        print(f"FAILED  {host.name}: {command}\n{error}", flush=True)
        return False
    print(f"passed  {host.name}: {command}", flush=True)
    return True


def main():
    with Laboratory() as lab:
        set_up(lab, sys.argv[1])
        results = [prints_what_is_shown(lab.nodes[name], command, shown) for name, command, shown in guide.EXAMPLE.findall(PAGE)]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if results and all(results) else 1)


if __name__ == "__main__":
    main()
