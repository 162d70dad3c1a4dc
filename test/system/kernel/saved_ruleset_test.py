"""nft must load what it has listed. It loads a file whole or not at all, so one bad rule costs a host its firewall."""

import contextlib

import pytest

from lab import config
from lab.balancer import ONE, Balancer, service, tcp
from lab.daemon import OPTIONS

# The lines of each instance, and its VIPs. With dont_track_primary, a link-local VIP is filtered by the link's name.
INSTANCES = (("use_vmac", "10.9.0.100/24"), ("use_vmac", "fe80::100/64\nfd00:9::100/64"),
             ("", "fe80::101/64"), ("dont_track_primary", "fe80::102/64"))
# Each family has an address and a range, with a port and without one. A service beside the group is exempt from its mark.
GROUP = ("192.0.2.1 80", "192.0.2.16-31 80", "192.0.2.2", "192.0.2.32-47",
         "2001:db8::1 80", "2001:db8::10-1f 80", "2001:db8::2", "2001:db8::20-2f")
SERVICES = ("group all", "192.0.2.2 22", "2001:db8::2 22")
PROTOCOLS = ("tcp", "udp", "sctp")


def mark_maps(length):
    kinds = ("marks", f"marks_{length}", "any_port_marks", f"any_port_marks_{length}", "exempt")
    return [f"{protocol}_{kind}" for protocol in PROTOCOLS for kind in kinds]


PARTS = {"ip keepalived": ["vips", "vmac_map"],
         "ip6 keepalived": ["vips", "vips_link_local", "vips_link_local_name", "vmac_map", "vmac_set", "parent_link_local"],
         "ip keepalived_ipvs": mark_maps(28), "ip6 keepalived_ipvs": mark_maps(124)}


def with_every_table(*settings):
    instances = [config.instance("advert_int 0.1", "no_accept", line, config.block("virtual_ipaddress", vips),
                                 name=f"VI_{vrid}", vrid=vrid) for vrid, (line, vips) in enumerate(INSTANCES, 1)]
    services = [service(name, tcp(), ONE, more=f" protocol {protocol.upper()}\n lb_kind TUN\n persistence_timeout 50")
                for name in SERVICES for protocol in PROTOCOLS]
    return config.whole(*instances, config.block("virtual_server_group all", *GROUP), *services,
                        globals_=("nftables", "nftables_ipvs", *settings))


@pytest.mark.parametrize("settings", ((), ("nftables_counters",)), ids=("plain", "counters"))
def test_nft_loads_its_listing_of_every_kind_of_table(lab, binaries, tmp_path, settings):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    node = balancer.node
    with contextlib.closing(balancer.kernel):
        daemon = balancer.start(with_every_table(*settings), OPTIONS)
        daemon.wait_logged("Startup complete", 20)
        for vip in ("10.9.0.100", "fd00:9::100", "fe80::101", "fe80::102"):
            node.wait_holds(vip)
        for table, parts in PARTS.items():
            listed = node.run("nft", f"list table {table}")
            assert [part for part in parts if f" {part} {{" not in listed] == [], listed
        # The daemon would restore the tables of the marks by itself.
        daemon.freeze()
        try:
            before = node.run("nft", "--stateless", "list", "ruleset")
            node.run("sh", "-ec", "nft list ruleset >/tmp/saved; nft flush ruleset; nft -f /tmp/saved")
            assert node.run("nft", "--stateless", "list", "ruleset") == before
        finally:
            daemon.thaw()
        daemon.stop()
    assert node.run("nft", "list", "ruleset") == ""
