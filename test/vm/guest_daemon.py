"""A daemon in a Space. It costs far fewer processes than a node of the laboratory, which matters in an emulated machine."""

import signal
import subprocess

STOP_TIMEOUT = 60


class GuestDaemon:
    """Ours or keepalived. Its file, its pid files and its log are in `directory`. The log is kept over restarts."""

    def __init__(self, space, binary, directory):
        self.space, self.binary, self.directory = space, binary, directory
        self.config = directory / "conf"
        self._process = None

    def start(self, text, *options):
        self.config.write_text(text)
        pid_files = [f"--{kind}={self.config}.{kind}" for kind in ("pid", "vrrp_pid", "checkers_pid")]
        with self.space.network(), (self.directory / "log").open("a") as log:
            self._process = subprocess.Popen([self.binary, "-n", "-l", "-D", "-G", *pid_files, *options, "-f", self.config],
                                             stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT)

    def begin_reload(self, text):
        self.config.write_text(text)
        self._process.send_signal(signal.SIGHUP)

    def begin_stop(self):
        self._process.terminate()

    def wait_exit(self):
        """Kills a daemon that does not end in time, and raises then."""
        try:
            self._process.wait(STOP_TIMEOUT)
        finally:
            self._process.kill()

    def stop(self):
        """Does nothing unless the daemon runs."""
        if self._process:
            self.begin_stop()
            self.wait_exit()

    def close(self):
        """Stops the daemon, and prints its log. pytest shows that if the case has failed."""
        try:
            self.stop()
        finally:
            print(self.log())

    def log(self):
        path = self.directory / "log"
        return path.read_text(errors="replace") if path.exists() else ""

    def count_logged(self, words):
        return self.log().count(words)
