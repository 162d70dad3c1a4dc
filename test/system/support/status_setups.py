"""Configurations for the tests that query a running daemon."""

from lab import config

SECRET = "sesame"
MASTER = config.pair(config.V3, 1, 200)
CHECK = config.block("vrrp_script chk", f'script "/bin/sh -c \'exit 1\' {SECRET}"', "interval 1", "weight -20")


def started(node, text=MASTER, **how):
    daemon = node.start(text, **how)
    daemon.wait_logged("Startup complete")
    return daemon
