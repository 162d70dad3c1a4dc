"""One event loop for all sources; waiting is always for an event, with a deadline."""

import selectors
import time

# A condition may come true without an event. It is noticed after this many seconds, and not only at the deadline.
LONGEST_SLEEP = 0.5


class WaitTimeout(AssertionError):
    """What was waited for did not happen in time."""


class Watch:
    """Calls each source's reader when the source is readable."""

    def __init__(self):
        self._selector = selectors.DefaultSelector()
        self.report = lambda: ""  # what to add to the message of an overdue wait

    def add(self, source, reader):
        """`source` has a fileno(); `reader()` takes what is there and returns False at its end."""
        self._selector.register(source, selectors.EVENT_READ, reader)

    def remove(self, source):
        self._selector.unregister(source)

    def until(self, predicate, within, what):
        """Returns as soon as `predicate()` is true; raises WaitTimeout after `within` seconds."""
        deadline = time.monotonic() + within
        while not predicate():
            left = deadline - time.monotonic()
            if left <= 0:
                raise WaitTimeout(f"not within {within} s: {what}\n{self.report()}")
            self._dispatch(min(left, LONGEST_SLEEP))

    def poll(self, predicate, within, what, pause=0.1):
        """Like until(), for conditions that cause no event: polls after each `pause`."""
        deadline = time.monotonic() + within
        while not predicate():
            if time.monotonic() > deadline:
                raise WaitTimeout(f"not within {within} s: {what}\n{self.report()}")
            self.observe(pause)

    def observe(self, seconds):
        """Processes events for a while, to show that something does not happen."""
        deadline = time.monotonic() + seconds
        while (left := deadline - time.monotonic()) > 0:
            self._dispatch(left)

    def drain(self):
        """Processes the events that have already arrived."""
        while self._dispatch(0):
            pass

    def close(self):
        self._selector.close()

    def _dispatch(self, timeout):
        ready = self._selector.select(timeout)
        for key, _ in ready:
            if key.data() is False:
                self.remove(key.fileobj)
        return bool(ready)
