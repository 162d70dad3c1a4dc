"""The networks of a site of test/bench/pairs, and the client on the first of them."""

from bench.pairs_config import CLIENT, VIP, address, with_prefix
from lab import echo_client
from lab.network import Network

EMPTY_FILTER = ["add table bridge site",
                *(f"add chain bridge site {hook} {{ type filter hook {hook} priority 0; }}" for hook in ("prerouting", "forward")),
                "flush table bridge site"]
# In seconds; longer than any run.
NEIGHBOUR_LIFETIME = 3600


class Switch:
    """`resources` is an ExitStack. A node has the interface ethN in network N."""

    def __init__(self, lab, setup, resources):
        self._lab, self._setup = lab, setup
        self._networks = [lab.network]
        for _ in setup.networks[1:]:
            self._networks.append(Network())
            resources.callback(self._networks[-1].close)
        self._dropped = []

    def add_node(self, name, host, daemon=None, binds=None):
        """The MAC address follows from `host`, so that it survives a reboot and orders the link-local addresses."""
        node = self._lab.node(name, daemon, addresses=(), binds=binds)
        commands = []
        for number, network in enumerate(self._networks):
            if number > 0:
                network.attach(node.namespace, f"eth{number}", ())
            commands += [f"link set eth{number} down", f"link set eth{number} address 02:00:00:00:0{number}:{host:02x} up",
                         f"address add {with_prefix(self._setup, number, host)} dev eth{number}"]
        node.run("ip", "-batch", "-", input="\n".join(commands))
        return node

    def set_link(self, node, network, is_up):
        if is_up:
            self._networks[network].reconnect(node)
        else:
            self._networks[network].cut(node)

    def drop(self, matches):
        """From now on drops the frames that these nftables expressions match, and no others."""
        if matches != self._dropped:
            self._dropped = matches
            commands = "; ".join([*EMPTY_FILTER, *map(drop_rule, matches)])
            for network in self._networks:
                network.namespace.run("nft", commands)


def drop_rule(match):
    """A frame that reaches nobody is dropped before the bridge learns from it. It would take a VMAC from the master."""
    return f"add rule bridge site {'forward' if 'oifname' in match else 'prerouting'} {match} drop"


def ports(prefix):
    """Returns the nftables pattern for the ports of the nodes whose names begin so."""
    return f'"p-{prefix}*"'


class Client:
    """Sends echo requests to the VIP. Like a router, it keeps the MAC address that it was last told."""

    def __init__(self, lab, switch, setup):
        self._capture, self._vip, self._sequence = lab.capture, address(setup, 0, VIP), 0
        node = switch.add_node("user", CLIENT)
        table = f"net.ipv{setup.family}.neigh.eth0"
        node.run("sysctl", "-q", "-w", f"{table}.base_reachable_time_ms={NEIGHBOUR_LIFETIME * 1000}",
                 f"{table}.delay_first_probe_time={NEIGHBOUR_LIFETIME}")
        with node.namespace.network():
            self._socket, self._kind = echo_client.open_socket(self._vip)

    def ask(self):
        self._capture.clear()
        self._sequence += 1
        echo_client.send(self._socket, echo_client.echo_request(self._sequence, self._kind), self._vip)

    def answered_by(self):
        """Returns the name of the node that has answered the last request first, or None."""
        return next((echo.node for echo in self._capture.echoes() if echo.reply and echo.sequence == self._sequence), None)

    def close(self):
        self._socket.close()
