"""Starts and handovers while the host's addresses change."""

import subprocess

from lab import config
from lab.daemon import OPTIONS
from system.support.handovers import HANDOVER, restart

VIP = config.V3.virtual_address
PROMOTION = "net.ipv4.conf.eth0.promote_secondaries"
CHURN = """until [ -e /run/lab/done ]; do
  echo 'address add 10.200.0.1/32 dev other'; echo 'address del 10.200.0.1/32 dev other'; sleep 0.002
done | ip -batch -"""


def test_the_daemon_starts_while_another_program_changes_addresses(node):
    addresses = "".join(f"address add 10.96.{number // 250}.{number % 250 + 1}/32 dev many{number // 1000}\n" for number in range(10000))
    links = "".join(f"link add {name} type bridge\n" for name in ("other", *(f"many{number}" for number in range(10))))
    node.namespace.write("/run/lab/batch", links + addresses)
    node.run("ip", "-batch", "/run/lab/batch")
    with subprocess.Popen(node.namespace.command("sh", "-c", CHURN)):
        try:
            node.start(config.pair(config.V3, 1, 100, config.block("virtual_routes", "blackhole 172.16.5.0/24"))).wait_state("MASTER", 30)
            node.lab.watch.poll(lambda: "172.16.5.0" in node.run("ip", "route"), 10, "the route")
            assert not node.daemon.logged("Cannot run")
        finally:
            node.namespace.write("/run/lab/done", "")


def test_the_hosts_address_stays_protected_if_it_is_missing_during_a_handover(node):
    text = config.whole(config.instance("priority 100", "advert_int 0.1", "mcast_src_ip 10.9.0.1",
                                        config.block("virtual_ipaddress", f"{VIP}/24")))
    node.start(text, HANDOVER)
    node.wait_holds(VIP)
    node.run("ip", "address", "delete", "10.9.0.1/24", "dev", "eth0")
    old, new = restart(node, text, OPTIONS)
    new.wait_logged("resumed as MASTER")
    old.wait_exit()
    node.run("ip", "address", "add", "10.9.0.1/24", "dev", "eth0")
    assert node.run("sysctl", "-n", PROMOTION) == "1\n"
    new.stop()
    assert " 10.9.0.1/24 " in node.run("ip", "address") and node.run("sysctl", "-n", PROMOTION) == "0\n"
