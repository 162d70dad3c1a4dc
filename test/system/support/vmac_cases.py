"""Instances with each form of virtual MAC."""

from lab import config


def instance(*lines, addresses=("10.9.0.100/24",), priority=100, **which):
    return config.instance(f"priority {priority}", "advert_int 0.1", *lines,
                           config.block("virtual_ipaddress", *addresses), **which)


CASES = {
    "plain": (instance("use_vmac"),),
    "named": (instance("use_vmac virtual0"),),
    "hardware address": (instance("use_vmac virtual0 02:00:00:00:00:07"),),
    "from the base": (instance("use_vmac", "vmac_xmit_base"),),
    "unicast": (instance("use_vmac", config.block("unicast_peer", "10.9.0.99")),),
    "IPv6": (instance("use_vmac", addresses=("fe80::100/64", "fd00:9::100/64")),),
    "IPv6 from the base": (instance("use_vmac", "vmac_xmit_base", addresses=("fe80::100/64",)),),
    "both families": (instance("use_vmac"),
                      instance("use_vmac", name="VI_2", addresses=("fe80::100/64", "fd00:9::100/64"))),
    "own links of addresses": (instance("use_vmac_addr", config.block("virtual_ipaddress_excluded", "fd00:9::7/64"),
                                        addresses=("10.9.0.100/24", "10.9.5.5/24 use_vmac")),),
    "excluded": (instance("use_vmac", config.block("virtual_ipaddress_excluded", "fd00:9::7/64",
                                                   "fd00:9::8/64 use_vmac", "10.9.0.101/24")),),
    "routes": (instance("use_vmac", config.block("virtual_routes", "10.20.0.0/16 via 10.9.0.3 dev eth0")),),
}
