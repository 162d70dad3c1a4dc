"""Debian's Chromium, headless in a node. It is driven by the DevTools protocol over a pair of pipes."""

import base64
import itertools
import json
import os
import subprocess

# The node has only the laboratory's wire. The sandbox does not start for root.
OPTIONS = ("--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--no-first-run", "--no-proxy-server",
           "--disable-background-networking", "--disable-component-update", "--disable-lcd-text",
           "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--user-data-dir=/tmp/chromium",
           "--remote-debugging-pipe")
# Chromium reads commands from descriptor 3 and answers on 4.
WITH_PIPES = ("sh", "-c", 'HOME=/tmp exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh")
TIMEOUT = 120


class Browser:
    """One tab, until the end of the `with` block. `events` has what Chromium has reported of its own accord."""

    def __init__(self, node):
        self.events = []
        self._watch = node.lab.watch
        self._numbers, self._replies, self._rest, self._session = itertools.count(1), {}, b"", {}
        self._process = subprocess.Popen(node.namespace.command(*WITH_PIPES, *OPTIONS, "about:blank"),
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd="/")
        self._watch.add(self._process.stdout, self._read)

    def __enter__(self):
        tab = self._call("Target.createTarget", url="about:blank")
        self._session = self._call("Target.attachToTarget", targetId=tab["targetId"], flatten=True)
        for domain in ("Page", "Network", "Log"):
            self._call(f"{domain}.enable")
        return self

    def __exit__(self, *_):
        """Chromium exits when its commands end."""
        self._process.stdin.close()
        self._watch.until(lambda: self._process.stdout.closed, TIMEOUT, "Chromium exits")
        self._process.wait(timeout=TIMEOUT)

    def reported(self, method):
        """The parameters of each event of this kind."""
        return [event["params"] for event in self.events if event["method"] == method]

    def open(self, url):
        loads = self._loads()
        assert "errorText" not in self._call("Page.navigate", url=url)
        self._watch.until(lambda: self._loads() > loads, TIMEOUT, f"Chromium loads {url}")

    def wait_reload(self):
        """Waits until the page has loaded itself again."""
        self._watch.drain()
        loads = self._loads()
        self._watch.until(lambda: self._loads() > loads, TIMEOUT, "the page reloads itself")

    def hold(self):
        """Keeps the page from reloading itself, because Chromium never finishes a screenshot that a reload interrupts."""
        self.evaluate("window.stop(); true")

    def set_screen(self, width, scheme="light", colours=True):
        """A narrow screen is a telephone's, whose layout is as wide as the page's viewport element asks for."""
        self._call("Emulation.setDeviceMetricsOverride", width=width, height=400, deviceScaleFactor=1, mobile=width < 600)
        self._call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
        self._call("Emulation.setEmulatedVisionDeficiency", type="none" if colours else "achromatopsia")

    def evaluate(self, expression):
        """The value of a JavaScript expression. DevTools may run it whatever the page's policy says."""
        return self._call("Runtime.evaluate", expression=expression, returnByValue=True)["result"]["value"]

    def text(self):
        return " ".join(self.evaluate("document.body.innerText").split())

    def screenshot(self):
        """The whole page as PNG."""
        size = self.evaluate("({width: innerWidth, height: document.documentElement.offsetHeight})")
        shot = self._call("Page.captureScreenshot", captureBeyondViewport=True, clip={"x": 0, "y": 0, "scale": 1, **size})
        return base64.b64decode(shot["data"])

    def _loads(self):
        return len(self.reported("Page.loadEventFired"))

    def _call(self, method, **params):
        number = next(self._numbers)
        self._process.stdin.write(json.dumps({"id": number, "method": method, "params": params, **self._session}).encode() + b"\0")
        self._process.stdin.flush()
        self._watch.until(lambda: number in self._replies or self._process.stdout.closed, TIMEOUT, f"Chromium answers {method}")
        reply = self._replies.pop(number, {"error": "Chromium has exited"})
        if "error" in reply:
            raise RuntimeError(f"{method}: {reply['error']}")
        return reply["result"]

    def _read(self):
        part = os.read(self._process.stdout.fileno(), 1 << 20)
        *messages, self._rest = (self._rest + part).split(b"\0")
        for message in map(json.loads, messages):
            if "id" in message:
                self._replies[message["id"]] = message
            else:
                self.events.append(message)
        if not part:
            self._watch.remove(self._process.stdout)
            self._process.stdout.close()
        return True
