"""Requests through a pair of directors, while each is restarted with --handover."""

import contextlib
import pathlib
import time

import pytest

from vm.readings import TIMEOUT, wait
from vm.traffic_site import SERVERS, BusyConnections, Client, Director

# The address that the directors share, and the client's.
PAIR = {"DR": ("10.1.0.102", "10.1.0.2")}
HANDOVER = f"--handover={TIMEOUT}"


def pair_configuration(priority):
    address = PAIR["DR"][0]
    servers = "".join(f" real_server {server} 80 {{\n TCP_CHECK {{\n  connect_timeout 20\n }}\n }}\n" for server in SERVERS)
    return ("global_defs {\n lvs_sync_daemon eth0 VI\n lvs_flush\n}\n"
            f"vrrp_instance VI {{\n interface eth0\n virtual_router_id 9\n priority {priority}\n advert_int 4\n"
            f" virtual_ipaddress {{\n  {address}/24\n }}\n}}\n"
            f"virtual_server {address} 80 {{\n delay_loop 3\n lb_algo rr\n lb_kind DR\n protocol TCP\n alpha\n{servers}}}\n")


def sync_threads():
    """The kernel's threads of all sync daemons, by their process numbers."""
    found = {}
    for path in pathlib.Path("/proc").glob("[0-9]*/comm"):
        with contextlib.suppress(OSError):
            if (name := path.read_text()).startswith(("ipvs-m", "ipvs-b")):
                found[path.parent.name] = name[:6]
    return found


@pytest.fixture
def directors(traffic_site, binaries, tmp_path_factory):
    """Returns the master and the backup."""
    with contextlib.ExitStack() as stack:
        pair = [Director(traffic_site.add_host(address), binaries["ours"], tmp_path_factory.mktemp(name))
                for name, address in (("master", "10.1.0.3"), ("backup", "10.1.0.4"))]
        for director, priority in zip(pair, (200, 50)):
            stack.callback(director.close)
            director.start(pair_configuration(priority), HANDOVER)
        for director in pair:
            director.wait_servers(*SERVERS)
        wait(lambda: pair[0].count_logged("setting VIPs") and "ipvs-m" in sync_threads().values(), "a master")
        yield pair


def restart(director):
    """Returns when the processes for VRRP and for the checks have both handed over."""
    before = director.count_logged("Handed over to process")
    director.stop()
    director.start(director.config.read_text(), HANDOVER)
    wait(lambda: director.count_logged("Handed over to process") == before + 2
         and director.count_logged("Startup complete") == before // 2 + 2, "the handover")


def transitions(directors):
    return [(director.count_logged("Gained quorum"), director.count_logged("Entering")) for director in directors]


def test_handovers_break_no_connection_and_refuse_no_new_one(traffic_site, directors):
    master, backup = directors
    with contextlib.closing(Client(traffic_site.clients, PAIR)) as client:
        client.start()
        assert not client.failed_until_all_answer(0, SERVERS), "all servers answer through a pair of directors"
        threads, transitions_before = sync_threads(), transitions(directors)
        connections = BusyConnections(client.space, PAIR["DR"][0], 6)
        connections.start()
        for name, director in (("master", master), ("backup", backup), ("master", master)):
            restart(director)
            assert not client.failed_until_all_answer(time.monotonic(), SERVERS), f"all servers answer after the handover of {name}"
        assert connections.finish() == 6, "no connection is broken by handovers"
        assert not client.failed_until_all_answer(0, SERVERS), "no new connection is refused"
    assert sync_threads() == threads and sorted(threads.values()) == ["ipvs-b", "ipvs-m"], "the sync daemons are the same"
    assert transitions(directors) == transitions_before, "no quorum is gained again, and the master stays"
