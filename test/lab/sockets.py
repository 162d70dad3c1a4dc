"""Socket options that Python lacks."""

import socket

SO_RCVBUFFORCE = 33


def enlarge_receive_buffer(endpoint, size):
    """In a user namespace, the host's limit applies."""
    try:
        endpoint.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, size)
    except PermissionError:
        endpoint.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, size)
