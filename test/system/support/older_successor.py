"""Claims a handover as a release before 0.3.0 does: without saying what it understands."""

CLAIM = """
import re, socket
name, = set(re.findall(r"@(sempervivum-handover:\\S+)", open("/proc/net/unix").read()))
with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as successor:
    successor.connect("\\0" + name)
    successor.send(bytes([8]))
    assert successor.recv(4096) == bytes([9]), "the first reply is the handover state"
"""


def claim(node):
    """The node's daemon has one child, which waits for a successor."""
    node.run("/usr/bin/python3", "-c", CLAIM)
