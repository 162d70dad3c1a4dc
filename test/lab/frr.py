"""FRR's daemons in a node, and its vrrpd as a VRRP peer."""

import json

PROGRAMS, DIRECTORY = "/usr/lib/frr", "/run/frr"
# FRR leaves its crash logs and its state below /var.
LAYERS = ("/var/tmp", "/var/lib")


def launch(node, program, text, *options):
    """Starts one of FRR's daemons with this configuration."""
    stem = f"{DIRECTORY}/{program}"
    node.run("install", "-d", "-o", "frr", "-g", "frr", DIRECTORY)
    node.namespace.write(f"{stem}.conf", text)
    node.namespace.launch(f"{PROGRAMS}/{program}", "-d", "-f", f"{stem}.conf", "-i", f"{stem}.pid", "-P", "0",
                          "-z", f"{DIRECTORY}/zebra", "--vty_socket", DIRECTORY, *options)


def vtysh(node, *lines):
    """Runs the commands and returns their output. By default, vtysh would add them to a history in root's home."""
    arguments = [word for line in lines for word in ("-c", line)]
    return node.run("env", "VTYSH_HISTFILE=/dev/null", "vtysh", "--vty_socket", DIRECTORY, *arguments)


class Vrrpd:
    """A node with the virtual router 51 of a config.Protocol.

    vrrpd needs a macvlan that always has the VIPs, and sets it protodown unless it is master."""

    BINARY = f"{PROGRAMS}/vrrpd"

    def __init__(self, lab, name, protocol):
        self.node, self._protocol = lab.node(name, layers=LAYERS), protocol
        virtual_mac = f"00:00:5e:00:0{1 if protocol.family == 4 else 2}:33"
        self.node.run("sh", "-ec", f"""
sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
ip link add vrrp link eth0 address {virtual_mac} type macvlan mode bridge
ip link set vrrp addrgenmode random
for address in {" ".join(protocol.addresses)}; do ip address add $address dev vrrp noprefixroute; done
""")

    def start(self, priority):
        protocol = self._protocol
        self.node.run("ip", "link", "set", "vrrp", "up")
        for program in ("zebra", "vrrpd"):
            launch(self.node, program, "")
        keyword = "ip" if protocol.family == 4 else "ipv6"
        self._configure(f"vrrp 51 version {protocol.version}", f"vrrp 51 priority {priority}",
                        f"vrrp 51 advertisement-interval {round(protocol.interval * 1000)}",
                        *(f"vrrp 51 {keyword} {address.partition('/')[0]}" for address in protocol.addresses))

    def switch_off(self):
        self._configure("vrrp 51 shutdown")

    def switch_on(self):
        self._configure("no vrrp 51 shutdown")

    def status(self):
        (router,) = json.loads(vtysh(self.node, "show vrrp json"))
        return router[f"v{self._protocol.family}"]

    def wait_state(self, state, within):
        self.node.lab.watch.poll(lambda: self.status()["status"] == state, within, f"vrrpd is {state}", pause=0.5)

    def _configure(self, *lines):
        vtysh(self.node, "configure", "interface eth0", *lines)
