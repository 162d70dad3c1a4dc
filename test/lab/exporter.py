"""`keepalivedctl metrics --listen` in a node, and a client for it."""

import dataclasses
import html.parser
import http.client
import signal
import subprocess

from . import rights
from .namespace import children, signal_each

PORT = 9165
NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")


class _BodyText(html.parser.HTMLParser):
    def __init__(self):
        super().__init__()
        self.parts = []

    def handle_starttag(self, tag, attrs):
        if tag == "body":
            self.parts.clear()
        self.parts.append(" ")

    def handle_data(self, data):
        self.parts.append(data)


@dataclasses.dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def text(self):
        """The text of an HTML page, with one blank between words."""
        parser = _BodyText()
        parser.feed(self.body.decode())
        return " ".join("".join(parser.parts).split())


class Exporter:
    """Runs `program`, a path in the namespace, without privileges until the end of the `with` block."""

    def __init__(self, namespace, watch, program):
        self._namespace, self._watch = namespace, watch
        become = () if rights.has_one_user() else NOBODY
        self._process = subprocess.Popen(namespace.command(*become, program, "metrics", f"--listen=:{PORT}"),
                                         stdin=subprocess.DEVNULL, cwd="/")

    def ask(self, target="/", method="GET"):
        connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=20)
        try:
            with self._namespace.network():
                connection.connect()
            connection.request(method, target)
            response = connection.getresponse()
            return Answer(response.status, response.headers, response.read())
        finally:
            connection.close()

    def wait_text(self, *parts, within=20):
        """Returns the status page as soon as its text has all of `parts`."""
        answers = []

        def is_shown():
            answers[:] = [self.ask()]
            return all(part in answers[0].text() for part in parts)
        try:
            self._watch.poll(is_shown, within, f"the page has {parts}")
        except AssertionError as overdue:
            raise AssertionError(f"the page says: {answers[0].text()[:3000]}") from overdue
        return answers[0]

    def _listens(self):
        try:
            return self.ask("/none").status == 404
        except ConnectionRefusedError:
            return False

    def __enter__(self):
        self._watch.poll(self._listens, 10, "the exporter listens")
        return self

    def __exit__(self, *_):
        signal_each(children(self._process.pid), signal.SIGTERM)
        self._process.wait(timeout=10)
