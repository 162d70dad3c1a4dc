"""A director for the cases that run in a virtual machine, which has real IPVS."""

import re

from lab.balancer import CHECKERS, Balancer


class KernelTable:
    """Reads a node's real IPVS table as the system tests read their stand-in."""

    def __init__(self, node):
        self._node = node

    def servers(self, name):
        listed = self._node.run("ipvsadm", "-Sn")
        return {server: int(weight) for server, weight in re.findall(rf"-a -t {name.split()[1]} -r (\S+) -m -w (\d+)", listed)}


class Director(Balancer):
    """A Balancer without the stand-in."""

    def __init__(self, node):
        self.node, self.watch = node, node.lab.watch
        self.kernel = KernelTable(node)

    def start(self, text, options=CHECKERS):
        return self.node.start(text, options)
