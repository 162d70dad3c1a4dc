"""Keeps adverts from a node, while all other packets pass."""

# With this line, any later announcement of a master is the answer to an advert.
ONE_BURST = "garp_master_delay 0"


def drop_adverts(node, *hooks):
    chains = "".join(f"chain {hook} {{ type filter hook {hook} priority 0; meta l4proto 112 drop; }}; " for hook in hooks)
    node.run("nft", f"table inet partition {{ {chains} }}")


def pass_adverts(node):
    node.run("nft", "delete table inet partition")
