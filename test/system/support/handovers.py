"""Restarts a node's daemon with --handover."""

from lab.daemon import OPTIONS

HANDOVER = (*OPTIONS, "--handover=3")


def restart(node, text, options=HANDOVER):
    """Stops the daemon, whose VRRP process stays, and starts another."""
    old = node.daemon
    old.signal(15)
    old.wait_parent_exit()
    return old, node.start(text, options=options)
