"""Events for real servers, the IPVS table and the checker process."""

import random
import signal

from lab.config_tree import Instance
from twin.events import WITH_SERVERS, kind
from twin.host import CHECKERS_PID, Host
from twin.real_servers import ADDRESSES, HEALTHY, MANNERS, REFUSES

# A silent server costs the whole connect_timeout, twice.
SILENCE = 0.5


def server(source: random.Random, _: list[Instance]) -> tuple[object, ...]:
    return source.choice(list(ADDRESSES)), source.choice((HEALTHY, HEALTHY, REFUSES, REFUSES, *MANNERS))


@kind(0, server, extra=SILENCE)
def server_answers(host: Host, port: int, manner: str) -> None:
    if host.servers:
        host.servers.behave(port, manner)


@kind(0, extra=SILENCE)
def all_servers_fail(host: Host) -> None:
    for port in ADDRESSES:
        server_answers(host, port, REFUSES)


@kind(0, extra=SILENCE)
def all_servers_recover(host: Host) -> None:
    for port in ADDRESSES:
        server_answers(host, port, HEALTHY)


@kind(0, extra=SILENCE)
def kill_the_checkers(host: Host) -> None:
    host.signal(signal.SIGKILL, CHECKERS_PID)


WITH_SERVERS.update({
    "server answers": 30, "all servers fail": 5, "all servers recover": 8, "kill the checkers": 5, "restart": 4,
    "kill everything and start": 3, "kill the child": 1, "reload unchanged": 5, "stop": 2, "checks fail": 4, "checks succeed": 5,
    "another router": 3, "the other router is gone": 3, "link flaps": 1, "virtual address removed": 1, "freeze": 1,
})
