"""One node of a site of test/bench/pairs from its boot to its loss of power: a daemon, its service manager, a service."""

import collections
import signal
import time

from bench.pairs_config import BROKEN, NOTIFIED, NOTIFY, NOTIFY_SCRIPT, SERVICE, WARMING_UP
from lab import truth
from lab.daemon import OPTIONS
from lab.namespace import descendants, signal_each

# Seconds from a boot to the start of the daemon, and from that to the next command.
BOOT_TIME, START_TIME = 0.2, 0.4
TIMEOUT = 30


class Server:
    """`node` is a node of the laboratory. As with a service manager, each command waits for the one before it."""

    def __init__(self, node, is_ours, has_handover):
        self.node, self._is_ours = node, is_ours
        self.is_on = self._is_paused = False
        self._options = (*OPTIONS, "--handover") if is_ours and has_handover else OPTIONS
        self._configuration = ""
        self._commands = collections.deque()
        self._is_ready = lambda: False
        node.namespace.write(NOTIFY, NOTIFY_SCRIPT, 0o755)
        node.namespace.write(NOTIFIED, "")

    def boot(self, configuration, is_warming_up):
        self.is_on, self._configuration = True, configuration
        self._set_flag(WARMING_UP, is_warming_up)
        self._is_ready = after(BOOT_TIME)
        self.start()

    def end_warm_up(self):
        self._set_flag(WARMING_UP, False)
        self.node.namespace.write(NOTIFIED, "")

    def power_off(self):
        """The caller cuts the cables first."""
        self.resume()
        self.is_on = False
        self._signal_all(signal.SIGKILL)
        self.node.namespace.end()

    def pause(self):
        """Signals twice, because a process may just have forked."""
        self._is_paused = True
        for _ in range(2):
            self._signal_all(signal.SIGSTOP)

    def resume(self):
        self._is_paused = False
        self._signal_all(signal.SIGCONT)

    def close(self):
        """Signals again and again, because `nsenter` may only now be suspending itself for a pause."""
        def has_ended():
            self.power_off()
            return all(daemon.exit_code is not None for daemon in self.node.daemons)
        self.node.lab.watch.poll(has_ended, TIMEOUT, f"{self.node.name}: the end of its daemons", pause=0.01)

    def _signal_all(self, number):
        for daemon in self.node.daemons:
            daemon.signal_all(number)
        if self.is_on:
            signal_each(descendants(self.node.namespace.pid), number)

    def truth(self):
        """Returns the real state, for lab.health_oracle."""
        return truth.truth_of_node(self.node, self._configuration, self._is_ours, not self.node.namespace.path(BROKEN).exists())

    # The service manager.

    def start(self):
        self._commands.append(self._start)

    def stop(self):
        self._commands.append(self._stop)

    def reload(self, configuration):
        self._configuration = configuration
        self._commands.append(lambda: self.node.reload(self._configuration))

    def execute_commands(self):
        while self._commands and self.is_on and not self._is_paused and self._is_ready():
            self._commands.popleft()()

    def _start(self):
        daemon, has_had_time = self.node.start(self._configuration, self._options), after(START_TIME)
        self._is_ready = lambda: has_had_time() and bool(daemon.log)

    def _stop(self):
        daemon = self.node.daemon
        daemon.signal(signal.SIGTERM)
        self._is_ready = lambda: daemon.exit_code is not None

    # The service.

    def set_broken(self, is_broken):
        self._set_flag(BROKEN, is_broken)

    def is_service_started(self):
        """Whether a notify script has started the service."""
        return self.is_on and self.node.namespace.path(SERVICE).exists()

    def notified(self):
        """Returns the states whose notify scripts have begun since the warm-up."""
        return self.node.namespace.path(NOTIFIED).read_text().split() if self.is_on else []

    def _set_flag(self, inside, is_set):
        if is_set:
            self.node.namespace.path(inside).touch()
        else:
            self.node.namespace.path(inside).unlink(missing_ok=True)


def after(seconds):
    """Returns a predicate that becomes true that long from now."""
    due = time.monotonic() + seconds
    return lambda: time.monotonic() >= due
