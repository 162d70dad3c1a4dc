"""Requests through NAT, direct routing and IP in IP, while a real server is killed, returns and is drained.

Requests may fail only on the killed server, between its death and its removal from the table. The cases share one daemon
and one client, and each leaves all servers in the table.
"""

import contextlib
import subprocess
import time

import pytest

from lab.operator_view import ctl_beside
from vm.readings import TIMEOUT, wait
from vm.traffic_site import METHODS, SERVERS, Client, Director

DRAIN = 40
FIRST, *OTHERS = SERVERS
# The exit statuses of a command for each service.
DONE, REFUSED = [0] * len(METHODS), [1] * len(METHODS)


def configuration(servers, weights=None):
    text = "global_defs {\n script_user root\n}\n"
    for method, (address, _) in METHODS.items():
        text += (f"virtual_server {address} 80 {{\n delay_loop 1\n lb_algo rr\n lb_kind {method}\n protocol TCP\n"
                 f" drain_timeout {DRAIN}\n")
        for server in servers:
            text += (f" real_server {server} 80 {{\n weight {(weights or {}).get(server, 1)}\n TCP_CHECK {{\n"
                     "  connect_timeout 10\n  retry 0\n }\n }\n")
        text += "}\n"
    return text


@pytest.fixture(scope="module")
def shared_director(traffic_site, binaries, tmp_path_factory):
    with contextlib.closing(Director(traffic_site.front, binaries["ours"], tmp_path_factory.mktemp("director"))) as director:
        director.start(configuration(SERVERS), "-C")
        director.wait_servers(*SERVERS)
        yield director


@pytest.fixture(autouse=True)
def director(shared_director):
    """Prints the log, which pytest shows if the case has failed."""
    yield shared_director
    print(shared_director.log())


@pytest.fixture(scope="module")
def client(traffic_site, shared_director):
    with contextlib.closing(Client(traffic_site.clients, METHODS)) as running:
        running.start()
        yield running


def begin_downloads(client, director):
    """Starts slow downloads, and waits until all are in progress."""
    downloads = client.slow_ones(3)
    wait(lambda: sum(active for _, _, active in director.rows()) >= len(downloads), "downloads")
    return downloads


def servers_of(downloads):
    """Waits for their end. A download that has failed gives None."""
    return [download.result(TIMEOUT) for download in downloads]


def requests_to(client, server, since):
    return [request for request in client.requests if request[3] == server and request[0] > since]


def set_server(director, state, server):
    """Runs `keepalivedctl server` for this server of every service, and returns the exit statuses."""
    command = [ctl_beside(director.binary), "-s", f"{director.config}.sock", "server", state]
    return [subprocess.run([*command, f"{address}:80", f"{server}:80"], stdout=subprocess.DEVNULL, check=False).returncode
            for address, _ in METHODS.values()]


def test_all_servers_answer(client):
    assert not client.failed_until_all_answer(0, SERVERS), "all servers answer through NAT, DR and TUN"


def test_a_killed_server_loses_only_the_requests_before_its_removal(traffic_site, client, director):
    client.failed_until_all_answer(0, SERVERS)
    killed_at = time.monotonic()
    traffic_site.servers[0].kill()
    director.wait_servers(*OTHERS)
    removed_at = time.monotonic()
    assert not client.failed_until_all_answer(removed_at, OTHERS), "after a killed server has left the table nothing fails"
    lost = client.failed(killed_at - 20)
    assert all(end >= killed_at and begin <= removed_at for begin, end, _, _ in lost), "what failed was sent to it before it left"

    returned_at = time.monotonic()
    traffic_site.servers[0].start()
    director.wait_servers(*SERVERS)
    assert not client.failed_until_all_answer(returned_at, SERVERS), "nothing fails when it returns"


def test_reloads_lose_no_request(client, director):
    begin = time.monotonic()
    downloads = begin_downloads(client, director)
    activations = director.count_logged("Activating healthchecker")
    director.reload(configuration(SERVERS))
    director.reload(configuration(SERVERS, {SERVERS[1]: 2}))
    assert director.count_logged("Activating healthchecker") == activations > 0, "a reload activates new checks only"
    assert None not in servers_of(downloads), "downloads survive reloads"
    assert not client.failed_until_all_answer(begin, SERVERS), "nothing fails through reloads"


def test_a_server_that_a_reload_removes_is_drained(client, director):
    begin = time.monotonic()
    downloads = begin_downloads(client, director)
    director.reload(configuration(OTHERS))
    wait(lambda: director.weights_of(FIRST) == {0}, "weight 0")
    drained_at = time.monotonic()
    sources = servers_of(downloads)
    assert None not in sources and FIRST in sources, "downloads from a server that a reload removed are finished"
    assert not client.failed_until_all_answer(begin, OTHERS), "nothing fails while it drains"
    assert not requests_to(client, FIRST, drained_at), "it gets no new connection"
    director.wait_servers(*OTHERS)
    assert time.monotonic() - drained_at > DRAIN / 2, "it leaves the table when its time is over"
    assert not client.failed_until_all_answer(begin, OTHERS), "nothing fails afterwards"
    director.reload(configuration(SERVERS))
    director.wait_servers(*SERVERS)


def test_the_commands_for_a_server_lose_no_request(client, director):
    second, last = OTHERS
    begin = time.monotonic()
    downloads = begin_downloads(client, director)
    statuses = set_server(director, "drain", FIRST)
    drained_at = time.monotonic()
    assert statuses == DONE and director.weights_of(FIRST) == {0}, "a command drains a server"
    sources = servers_of(downloads)
    assert None not in sources and FIRST in sources, "downloads from it are finished"
    assert not requests_to(client, FIRST, drained_at), "it gets no new connection"
    assert set_server(director, "off", FIRST) == DONE and director.servers() == set(OTHERS), "a command takes it out of the table"

    statuses = [set_server(director, state, server) for state, server in (("drain", second), ("drain", last), ("off", last))]
    assert statuses == [DONE, REFUSED, REFUSED], "the last server cannot be drained nor taken out"
    assert director.weights_of(last) == {1}, "it keeps its weight"

    statuses = [set_server(director, "ready", server) for server in (FIRST, second)]
    assert statuses == [DONE, DONE] and director.servers() == set(SERVERS), "a command brings them back"
    assert not client.failed_until_all_answer(time.monotonic(), SERVERS), "all servers answer again"
    assert not client.failed(begin), "nothing has failed because of the commands"
