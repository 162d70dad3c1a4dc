"""The addresses and the files of a site of test/bench/pairs."""

from bench.pairs_plan import VRID
from lab.config import SHELL, block, whole

# The last numbers of addresses. Those of the nodes are drawn.
CLIENT, FOREIGN_ROUTER, VIP, FOREIGN_VIP = 50, 60, 100, 200

NOTIFY, NOTIFIED, SERVICE, WARMING_UP, BROKEN = (f"/run/lab/{name}" for name in ("notify", "notified", "service", "warming-up", "broken"))
NOTIFY_SCRIPT = f"""#!{SHELL}
# notify STATE BEFORE AFTER starts or stops the service. It takes no time while the site warms up.
printf '%s ' $1 >> {NOTIFIED}
[ $2 = 0 -o -e {WARMING_UP} ] || sleep $2
if [ $1 = master ]; then : > {SERVICE}; else rm -f {SERVICE}; fi
[ $3 = 0 -o -e {WARMING_UP} ] || sleep $3
"""


def address(setup, network, host):
    return f"10.9.{network}.{host}" if setup.family == 4 else f"fd00:9:{network + 1}::{host}"


def with_prefix(setup, network, host):
    return address(setup, network, host) + ("/24" if setup.family == 4 else "/64")


def instance(setup, network, vip, *lines):
    """For IPv6 the first VIP is link-local (RFC 9568 section 5.2.9)."""
    first = [] if setup.family == 4 else [f"fe80::{vip}/64"]
    return block(f"vrrp_instance VI_{network}", f"interface eth{network}", f"advert_int {setup.interval}", *lines,
                 block("virtual_ipaddress", *first, with_prefix(setup, network, vip)))


def file_of(setup, *blocks):
    return whole(*blocks, version=2 if setup.family == 4 and setup.interval >= 1 else 3, globals_=("script_user root",))


def notify_lines(setup, owner):
    return [f'notify_{state} "{NOTIFY} {state} {one.before} {one.after}"' for state, one in setup.scripts.items() if one.owner == owner]


def node_instance(setup, node, priority, network):
    lines = [f"state {setup.state if node == 'a' else 'BACKUP'}", f"virtual_router_id {VRID + network}", f"priority {priority}",
             setup.preempt, "use_vmac" if setup.vmac else ""]
    if setup.unicast:
        peers = [address(setup, network, host) for peer, host in setup.hosts.items() if peer != node]
        lines += [f"unicast_src_ip {address(setup, network, setup.hosts[node])}", block("unicast_peer", *peers)]
    if network == 0:
        lines += notify_lines(setup, "instance")
        lines += [] if setup.weight is None else [block("track_script", "chk")]
    return instance(setup, network, VIP, *lines)


def node_file(setup, node, priority):
    blocks = []
    if setup.weight is not None:
        blocks.append(block("vrrp_script chk", f'script "/usr/bin/test ! -e {BROKEN}"', "interval 1", f"weight {setup.weight}"))
    if setup.group:
        blocks.append(block("vrrp_sync_group G", block("group", "VI_0", "VI_1"), *notify_lines(setup, "group")))
    return file_of(setup, *blocks, *(node_instance(setup, node, priority, network) for network in setup.networks))


def foreign_file(setup, vrid, priority):
    """The file of another cluster's master, which uses multicast and has another VIP."""
    return file_of(setup, instance(setup, 0, FOREIGN_VIP, "state MASTER", f"virtual_router_id {vrid}", f"priority {priority}"))
