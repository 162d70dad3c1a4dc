"""Two hosts that share a VIP, and a client that asks it."""

import contextlib
import time

from engines.service import Client

# What a planned move may cost the client, in seconds.
PLANNED_LOSS = 0.1


class Site:
    """`operator` is the host of the client. `losses` collects the seconds that each measured event has cost it."""

    def __init__(self, lab, hosts, operator, vip, losses):
        self.lab, self.hosts, self.operator, self.vip, self._losses = lab, hosts, operator, vip, losses
        self._client = None

    def holders(self):
        return [host for host in self.hosts if host.node.holds(self.vip)]

    def other(self, host):
        (other,) = (one for one in self.hosts if one is not host)
        return other

    def elect(self, within=120):
        """Waits until both daemons run, and one host has had the VIP alone for a master down interval. Returns both
        hosts, the master first."""
        self.lab.watch.poll(lambda: all(host.daemon() for host in self.hosts), within, "both daemons run")
        self.lab.watch.until(lambda: len(self.holders()) == 1, 30, "one host has the VIP")
        self.lab.wait_adverts(5, within=30)
        (master,) = self.holders()
        self._client = self._client or Client(self.operator.node, self.vip)
        self._client.wait_served(master)
        return master, self.other(master)

    def wait_master(self, host, within=60):
        self.lab.watch.until(lambda: self.holders() == [host], within, f"only {host.name} has the VIP")
        self._client.wait_served(host)

    def wait_served(self, host):
        self._client.wait_served(host)

    @contextlib.contextmanager
    def measure(self, event, limit=None):
        """The block must end with the client served. Two more adverts follow it, so that a late loss counts too."""
        since = time.monotonic()
        yield
        self.lab.wait_adverts(2, within=30)
        loss = self._losses[event] = self._client.loss(since)
        assert limit is None or loss < limit, f"{event}: the client has lost {loss:.2f} s"

    def close(self):
        if self._client:
            self._client.close()
