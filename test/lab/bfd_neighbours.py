"""Other BFD implementations behind one interface: keepalived, FRR's bfdd and BIRD."""

import dataclasses

from . import config, frr, keepalived
from .line_reader import LineReader

LOG = "/run/log"


@dataclasses.dataclass(frozen=True)
class Session:
    """A session from the neighbour's point of view; `interval` is in milliseconds."""

    own: str
    other: str
    interval: int = 100
    passive: bool = False


class Keepalived:
    BINARY = keepalived.BINARY
    UP, DOWN = "Entering Up state", "Entering Down state"
    # Our diagnostic when this neighbour is switched off and just stops sending.
    FAREWELL = "Control Detection Time Expired"

    def __init__(self, lab, name):
        self.node = lab.node(name, self.BINARY)

    @property
    def log(self):
        return self.node.daemon.log

    def start(self, session):
        self.node.start(self.text(session))

    def change(self, session):
        self.node.reload(self.text(session))

    def switch_off(self, _):
        self.node.reload(config.whole())

    def switch_on(self, session):
        self.change(session)

    def kill(self):
        self.node.daemon.kill()

    @staticmethod
    def text(session):
        return config.whole(config.bfd_session(session.other, f"source_ip {session.own}", *["passive"] * session.passive,
                                               interval=session.interval))


class RoutingDaemon:
    """Runs in the background and writes its log to a FIFO."""

    def __init__(self, lab, name):
        self.node = lab.node(name, layers=frr.LAYERS)
        self._reader = None

    @property
    def log(self):
        return self._reader.lines

    def start(self, session):
        self.node.run("sh", "-c", f"rm -f {LOG}; mkfifo -m 666 {LOG}")
        self._reader = LineReader(self.node.namespace, LOG, self.node.lab.watch)
        self.launch(session)

    def kill(self):
        self.node.run("sh", "-c", f"kill -KILL $(cat {self.PID})")


class Frr(RoutingDaemon):
    BINARY, PID = f"{frr.PROGRAMS}/bfdd", f"{frr.DIRECTORY}/bfdd.pid"
    UP, DOWN = "-> up", "up -> down"
    # It sends AdminDown once.
    FAREWELL = "Neighbor Signaled Session Down"

    def launch(self, session):
        body = "\n".join(f" {line}" for line in self.times(session))
        frr.launch(self.node, "bfdd", f"debug bfd peer\nbfd\n{self.peer(session)}\n{body}\n",
                   "--log", f"file:{LOG}", "--log-level", "debug")

    @staticmethod
    def peer(session):
        return f"peer {session.other} local-address {session.own}"

    @staticmethod
    def times(session):
        passive = ("passive-mode",) if session.passive else ()
        return (f"receive-interval {session.interval}", f"transmit-interval {session.interval}", *passive)

    def change(self, session):
        self._control(session, *self.times(session))

    def switch_off(self, session):
        self._control(session, "shutdown")

    def switch_on(self, session):
        self._control(session, "no shutdown")

    def _control(self, session, *lines):
        frr.vtysh(self.node, "configure", "bfd", self.peer(session), *lines)


class Bird(RoutingDaemon):
    BINARY = "/usr/sbin/bird"
    CONFIG, CONTROL, PID = "/run/bird.conf", "/run/bird.ctl", "/run/bird.pid"
    UP, DOWN = "to Up", "from Up to Down"
    FAREWELL = "Control Detection Time Expired"

    def launch(self, session):
        self._write(session)
        self.node.namespace.launch(self.BINARY, "-c", self.CONFIG, "-s", self.CONTROL, "-P", self.PID)

    def change(self, session):
        self._write(session)
        self._control("configure")

    def switch_off(self, _):
        self._control("disable", "bfd1")

    def switch_on(self, _):
        self._control("enable", "bfd1")

    def _control(self, *words):
        self.node.run("birdc", "-s", self.CONTROL, *words)

    def _write(self, session):
        times = "".join(f" min {direction} interval {session.interval} ms;" for direction in ("rx", "tx"))
        passive = " passive yes;" * session.passive
        self.node.namespace.write(self.CONFIG, f"""log "{LOG}" all;
router id 10.9.0.2;
protocol device {{}}
protocol bfd bfd1 {{
  debug {{ states, events }};
  interface "eth0" {{{times} multiplier 3;{passive} }};
  neighbor {session.other} dev "eth0" local {session.own};
}}
""")
