"""Requests to a group with nftables_ipvs, through reloads and a handover."""

import contextlib
import socket

from vm.readings import TIMEOUT, wait
from vm.traffic_site import METHODS, REQUEST, SERVERS, BusyConnections, Client, Director, run

# The address of the group, and the client's.
GROUP = {"NAT": METHODS["NAT"]}
CLIENTS = [f"10.2.0.{number}" for number in range(10, 16)]


def group_configuration(*names):
    """The group web has the ports 80 and 443. The others only take marks."""
    servers = "".join(f" real_server {server} {{\n }}\n" for server in SERVERS)
    text = "global_defs {\n nftables_ipvs\n}\n"
    for name in names:
        ports = (80, 443) if name == "web" else (8000 + len(name),)
        text += (f"virtual_server_group {name} {{\n" + "".join(f" {GROUP['NAT'][0]} {port}\n" for port in ports) + "}\n"
                 f"virtual_server group {name} {{\n lb_algo rr\n lb_kind NAT\n protocol TCP\n persistence_timeout 600\n"
                 f"{servers}}}\n")
    return text


def servers_of(space, clients, port):
    """Returns the server that each client address reaches at this port of the group."""
    found = {}
    for client in clients:
        with space.network(), socket.create_connection((GROUP["NAT"][0], port), TIMEOUT, (client, 0)) as connection:
            connection.sendall(REQUEST % b"page")
            with connection.makefile("rb") as answer:
                found[client] = answer.read().split(b"Server-Name: ")[1].split(b"\r\n")[0].decode()
    return found


def test_a_group_keeps_each_client_on_one_server_across_its_ports(traffic_site, binaries, tmp_path):
    space = traffic_site.clients
    run(space, "; ".join(f"ip addr add {address}/24 dev eth1" for address in CLIENTS))
    with (contextlib.closing(Director(traffic_site.front, binaries["ours"], tmp_path)) as director,
          contextlib.closing(Client(space, GROUP)) as client):
        director.start(group_configuration("first", "web"), "-C", f"--handover={TIMEOUT}")
        wait(lambda: director.count_logged("Startup complete"), "the start")
        chosen = servers_of(space, CLIENTS, 80)
        assert set(chosen.values()) == set(SERVERS)
        assert servers_of(space, CLIENTS[::-1], 443) == chosen, "the clients of a group reach one server on both ports"
        connections = BusyConnections(space, GROUP["NAT"][0], 4)
        connections.start()
        client.start()
        for names in (("web", "first"), ("second", "web"), ("web",)) * 3:
            director.reload(group_configuration(*names))
        # The successor has no --handover, so that its stop removes the group.
        director.stop()
        director.start(group_configuration("web"), "-C")
        wait(lambda: director.count_logged("Handed over to process") and director.count_logged("Startup complete") == 2, "the handover")
        assert servers_of(space, CLIENTS[::-1], 443) == chosen, "they stay there through reloads and a handover"
        assert connections.finish() == 4, "no connection to the group is broken"
        assert client.requests and not client.failed(0), "no request to the group has failed"
