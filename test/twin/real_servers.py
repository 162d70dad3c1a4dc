"""Real servers at the other end of the cables, with configurable responses."""

import contextlib
import socket
import struct
import subprocess
from collections.abc import Callable

from twin.sandbox import in_peer_namespace

# By their ports. Each has an address of its own, for without NAT all have the service's port.
ADDRESSES = {8001: "10.9.0.11", 8002: "10.9.0.12", 8003: "10.9.0.13"}
SORRY = "10.9.0.19 8009"
HEAD = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n"
HEALTHY = "well"
# None means no response, with the connection left open.
ANSWERS: dict[str, bytes | None] = {
    HEALTHY: HEAD + b"\r\nok",
    "with an error": b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n",
    "with another page": HEAD + b"\r\nno",
    "with a line that is no header": HEAD + b"nonsense\r\n\r\nok",
    "without a length": b"HTTP/1.0 200 OK\r\n\r\nok",
    "with half a page": b"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nok",
    "with bytes that are no text": HEAD + b"X-Name: \xff\xfe\r\n\r\nok",
    "another protocol": b"220 here\r\n",
    "with nothing": b"",
    "never": None,
}
REFUSES, RESETS = "refuses", "resets"
MANNERS = (*ANSWERS, REFUSES, RESETS)
RESET_AT_CLOSE = struct.pack("ii", 1, 0)


class RealServers:
    """All answer well at first. `read_with(descriptor, reader)` is the host's loop."""

    def __init__(self, read_with: Callable[[int, Callable[[], None]], None], forget: Callable[[int], None]) -> None:
        self._read_with, self._forget = read_with, forget
        self._listeners: dict[int, socket.socket] = {}
        self._manners: dict[int, str] = {}
        with in_peer_namespace():
            commands = ["link set lo up", *(f"addr add {address}/32 dev lo" for address in ADDRESSES.values())]
            subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)
        for port in ADDRESSES:
            self.behave(port, HEALTHY)

    def behave(self, port: int, manner: str) -> None:
        self._manners[port] = manner
        if manner == REFUSES:
            self._close(port)
        elif port not in self._listeners:
            self._listen(port)

    def _listen(self, port: int) -> None:
        with in_peer_namespace():
            listener = socket.create_server((ADDRESSES[port], port), backlog=64)
        listener.setblocking(False)
        self._listeners[port] = listener
        self._read_with(listener.fileno(), lambda: self._accept(port))

    def _close(self, port: int) -> None:
        listener = self._listeners.pop(port, None)
        if listener:
            self._forget(listener.fileno())
            listener.close()

    def _accept(self, port: int) -> None:
        with contextlib.suppress(OSError):
            connection = self._listeners[port].accept()[0]
            connection.setblocking(False)
            self._read_with(connection.fileno(), lambda: self._answer(port, connection))

    def _answer(self, port: int, connection: socket.socket) -> None:
        """Responds to the first data received. A client that only connects gets nothing."""
        manner = self._manners[port]
        with contextlib.suppress(OSError):
            asked = connection.recv(1 << 16)
            if asked and manner in ANSWERS and ANSWERS[manner] is None:
                return
            if asked and ANSWERS.get(manner):
                connection.sendall(ANSWERS[manner] or b"")
            if manner == RESETS:
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_AT_CLOSE)
        self._forget(connection.fileno())
        connection.close()
