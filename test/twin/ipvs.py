"""The kernel's IPVS table, or its mock, as lines of text."""

import errno
import os
import subprocess

from lab.ipvs_stand_in import FLAGS, SCHEDULER, IpvsStandIn, attributes, number, packed

TIMEOUT, NETMASK, ENGINE = 8, 9, 11
METHODS = {0: "NAT", 1: "local", 2: "tunnel", 3: "route", 4: "bypass"}
METHOD, WEIGHT, UPPER, LOWER, TUNNEL, TUNNEL_PORT = 3, 4, 5, 6, 13, 14
HASHED = 2
NEW_DAEMON, DEL_DAEMON, GET_DAEMON, DAEMON = 9, 10, 11, 3
ROLE, INTERFACE, SYNC_ID = 1, 2, 3
ROLES = {1: "master", 2: "backup"}


class WithSyncDaemons(IpvsStandIn):
    """Also keeps the kernel's two threads for connection synchronisation, by their roles."""

    def __init__(self, directory: str) -> None:
        self.sync_daemons: dict[int, dict[int, bytes]] = {}
        super().__init__(directory)

    def _carry_out(self, command: int, data: dict[int, bytes]) -> list[tuple[int, dict[int, bytes]]]:
        if command == GET_DAEMON:
            return [(NEW_DAEMON, {DAEMON: packed(daemon)}) for daemon in self.sync_daemons.values()]
        if command not in (NEW_DAEMON, DEL_DAEMON):
            return super()._carry_out(command, data)
        daemon = attributes(data[DAEMON])
        role = number(daemon[ROLE])
        # At each reload keepalived asks for a daemon without an interface, which the kernel refuses.
        if command == NEW_DAEMON and not daemon[INTERFACE].rstrip(b"\0"):
            raise OSError(errno.ENODEV, "interface")
        if (role in self.sync_daemons) == (command == NEW_DAEMON):
            raise OSError(errno.EEXIST if command == NEW_DAEMON else errno.ESRCH, "daemon")
        if self.sync_daemons.pop(role, None) is None:
            self.sync_daemons[role] = daemon
        return []


class Table:
    def __init__(self, directory: str) -> None:
        self._kernel = WithSyncDaemons(directory)
        self.environment: dict[str, str] = self._kernel.environment

    def lines(self) -> list[str]:
        found = []
        for key, (service, servers) in self._kernel.snapshot().items():
            flags = int.from_bytes(service[FLAGS][:4], "little") & ~HASHED
            words = [key, service[SCHEDULER].rstrip(b"\0").decode(), f"flags {flags:#x}" if flags else ""]
            if flags & 1:
                words.append(f"persistent {number(service[TIMEOUT])} s, {service[NETMASK].hex()}")
            words.append(service.get(ENGINE, b"").rstrip(b"\0").decode())
            found.append(" ".join(filter(None, words)))
            found += [f"{key} → {name} {server_words(server)}" for name, server in servers.items()]
        for role, daemon in dict(self._kernel.sync_daemons).items():
            interface = daemon[INTERFACE].rstrip(b"\0").decode()
            found.append(f"sync daemon {ROLES[role]} on {interface} id {number(daemon[SYNC_ID])}")
        return sorted(found)

    def change(self, *arguments: str) -> None:
        """Changes the table as an administrator would with ipvsadm."""
        subprocess.run(["ipvsadm", *arguments], env={**os.environ, **self.environment}, check=False,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def server_words(server: dict[int, bytes]) -> str:
    method = number(server[METHOD]) & 7
    words = [f"weight {number(server[WEIGHT])}", METHODS.get(method, str(method))]
    words += [f"{word} {number(server[kind])}"
              for word, kind in (("upper", UPPER), ("lower", LOWER), ("type", TUNNEL), ("port", TUNNEL_PORT))
              if number(server.get(kind, b""))]
    return " ".join(words)
