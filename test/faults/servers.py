"""The real servers of the director."""

import contextlib
import socket
import ssl
import subprocess
import threading

PAGE = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
CLIENT_TIMEOUT = 5


def tls_context(directory):
    both = directory / "server.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", both,
                    "-out", both, "-subj", "/CN=lab"], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(both)
    return context


class Server:
    """Listens in a namespace, and satisfies the check whose keyword is `check`."""

    def __init__(self, namespace, endpoint, check, directory):
        address, port = endpoint.split(":")
        with namespace.network():
            self._listener = socket.create_server((address, int(port)), backlog=1024)
        self._tls = tls_context(directory) if check == "SSL_GET" else None
        self._dialog = {"HTTP_GET": self._http, "SSL_GET": self._https, "SMTP_CHECK": self._smtp}.get(check)
        # A TCP check only connects, so the kernel's backlog is server enough.
        if self._dialog:
            threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=(self._listener.accept()[0],), daemon=True).start()

    def _serve(self, connection):
        with connection, contextlib.suppress(OSError):
            connection.settimeout(CLIENT_TIMEOUT)
            self._dialog(connection)

    @staticmethod
    def _http(connection):
        if connection.recv(4096):
            connection.sendall(PAGE)

    def _https(self, connection):
        with self._tls.wrap_socket(connection, server_side=True) as secured:
            self._http(secured)

    @staticmethod
    def _smtp(connection):
        connection.sendall(b"220 lab\r\n")
        while command := connection.recv(4096):
            connection.sendall(b"221 bye\r\n" if command.startswith(b"QUIT") else b"250 ok\r\n")
