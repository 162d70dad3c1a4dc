"""Follows contrib/docs/cloud.md on two hosts, with a stand-in for the provider.

The provider is a third node of the laboratory, and the client too. Like a cloud it ignores GARP: it routes the VIP to the
host that it has assigned it to. The hosts' firewalls are the security group, and admit no multicast.
"""

import contextlib
import re
import select
import socket

import pytest

from lab import guide
from system.support.keepalivedctl import wait_health

PAGE = guide.page("cloud.md")
VIP, PROVIDER, API_PORT = "192.0.2.10", "192.0.2.50", 8080
HOSTS = {"lb1": "192.0.2.1", "lb2": "192.0.2.2"}
PROTOCOL = re.search(r"IP protocol (\d+)", PAGE)[1]
CLOUD = f"""#!/bin/sh
exec curl --silent --fail --noproxy '*' "http://{PROVIDER}:{API_PORT}/$1/$2/$3"
"""
TIMEOUT = 20


class Cloud:
    """The two hosts and their provider, which answers a request only when the test says so."""

    def __init__(self, lab, daemon, sockets):
        self.lab, self._daemon, self._sockets = lab, daemon, sockets
        self._provider = lab.node("provider", addresses=(f"{PROVIDER}/24",))
        self._provider.run("ip", "route", "add", "unreachable", VIP)
        self._api = self._listen(self._provider, API_PORT)
        self._services, self._requests = {}, {}

    def _listen(self, node, port):
        with node.namespace.network():
            listener = self._sockets.enter_context(socket.create_server(("", port)))
        listener.settimeout(TIMEOUT)
        return listener

    def add_host(self, name):
        admitted = f"ct state established accept; tcp dport 80 accept; ip daddr {HOSTS[name]} ip protocol {PROTOCOL} accept"
        host = guide.installed_host(self.lab, name, f"{HOSTS[name]}/24", self._daemon, admitted)
        host.namespace.write("/usr/bin/cloud", CLOUD, mode=0o755)
        self._services[name] = self._listen(host, 80)
        guide.follow(host, PAGE)
        return host

    def expect_request(self, name):
        connection = self._sockets.enter_context(self._api.accept()[0])
        connection.settimeout(TIMEOUT)
        with connection.makefile() as request:
            first, *_ = iter(request.readline, "\n")
        assert first.split()[1] == f"/assign/{VIP}/{name}"
        self._requests[name] = connection

    def answer(self, name, status):
        if status == 200:
            self._provider.run("ip", "route", "replace", VIP, "via", HOSTS[name])
        self._requests.pop(name).sendall(f"HTTP/1.1 {status} Done\r\nContent-Length: 0\r\n\r\n".encode())

    def has_new_request(self):
        return bool(select.select([self._api], [], [], 0)[0])

    def server(self, timeout=TIMEOUT):
        """Returns the name of the host that gets a client's connection to the VIP, or None."""
        with self._provider.namespace.network(), socket.socket() as client:
            client.settimeout(timeout)
            if client.connect_ex((VIP, 80)) != 0:
                return None
            (service,), _, _ = select.select(list(self._services.values()), [], [], timeout)
            service.accept()[0].close()
        return next(name for name, listener in self._services.items() if listener is service)

    def wait_health(self, name, text):
        wait_health(self.lab.nodes[name], text, program="keepalivedctl")

    def fail_over(self, source, target):
        """Returns while the script of the new master waits for the provider."""
        self.wait_health(target, "ready to take over")
        assert f"{HOSTS[target]} is master now" in self.lab.nodes[source].run("keepalivedctl", "failover")
        self.expect_request(target)
        self.lab.watch.drain()
        self.lab.nodes[target].wait_holds(VIP)
        self.lab.nodes[source].wait_lacks(VIP)


@pytest.fixture
def cloud(lab, binaries):
    """lb1 serves the VIP, and lb2 is its backup."""
    with contextlib.ExitStack() as sockets:
        made = Cloud(lab, binaries["ours"], sockets)
        made.add_host("lb1")
        made.expect_request("lb1")
        made.answer("lb1", 200)
        made.add_host("lb2")
        made.wait_health("lb2", "ready to take over")
        assert made.server() == "lb1" and not made.has_new_request()
        yield made


def test_the_script_moves_the_vip_when_the_master_is_lost(lab, cloud):
    lab.nodes["lb1"].cut()
    cloud.expect_request("lb2")
    cloud.answer("lb2", 200)
    assert cloud.server() == "lb2"


def test_a_manual_failover_is_an_outage_until_the_provider_has_acted(cloud):
    cloud.fail_over("lb1", "lb2")
    assert cloud.server(timeout=1) is None
    cloud.answer("lb2", 200)
    assert cloud.server() == "lb2"


def test_a_script_that_fails_is_reported_and_not_repeated(lab, cloud):
    cloud.fail_over("lb1", "lb2")
    cloud.answer("lb2", 503)
    cloud.wait_health("lb2", "WARNING, notify script /etc/keepalived/move-vip of site failed")
    lab.watch.drain()
    lab.wait_adverts(3, "lb2")
    assert lab.nodes["lb2"].holds(VIP) and not cloud.has_new_request()


def test_a_slow_script_can_leave_the_address_at_the_backup(lab, cloud):
    cloud.fail_over("lb1", "lb2")
    cloud.fail_over("lb2", "lb1")
    cloud.answer("lb1", 200)
    assert cloud.server() == "lb1"
    cloud.answer("lb2", 200)
    assert lab.nodes["lb1"].holds(VIP) and cloud.server(timeout=1) is None
