"""What the tests beside other people's network software share."""

import os

import pytest

from lab import config

# These neighbours need much CPU time, so a shorter advert interval would cause takeovers on a busy machine.
V4, V6 = config.Protocol("v3-ipv4", 3, 4, 0.5), config.Protocol("v3-ipv6", 3, 6, 0.5)
# The deadline, in seconds, for whatever a test does not measure.
TIMEOUT = 30


def needs(program):
    """Returns the marks of a test that runs a program of `contrib/prepare long`."""
    return [pytest.mark.long, pytest.mark.skipif(not os.path.exists(program), reason=f"{program} is not installed")]


def assert_only_master(master, protocol):
    """Waits for the node's adverts, and asserts that no other node sends any for longer than a master down interval."""
    lab = master.lab
    lab.watch.drain()
    lab.wait_adverts(1, master.name, TIMEOUT)
    since = lab.capture.adverts(node=master.name)[-1].stamp
    lab.watch.observe(protocol.master_down(1))
    lab.wait_adverts(1, master.name, TIMEOUT)
    assert {advert.node for advert in lab.capture.adverts(since=since)} == {master.name}, lab.report()


def assert_roles(master, backup, protocol):
    """Waits until two nodes with our daemon have these roles, and asserts that they keep them."""
    address, watch = protocol.virtual_address, master.lab.watch

    def have_roles():
        states = [node.daemon.states()[-1:] for node in (master, backup)]
        return states == [["MASTER"], ["BACKUP"]] and master.holds(address) and not backup.holds(address)

    watch.drain()
    watch.until(have_roles, TIMEOUT, f"{master.name} is master and {backup.name} is backup")
    assert_only_master(master, protocol)
    assert have_roles(), master.lab.report()


def assert_answers(master, client, protocol):
    """Asserts that the client's ping of the VIP is answered by this node alone."""
    lab = master.lab
    lab.watch.drain()
    known = len(lab.capture.echoes())
    client.run("ping", "-c", "1", "-w", "3", protocol.virtual_address)
    lab.watch.drain()
    assert {echo.node for echo in lab.capture.echoes()[known:] if echo.reply} == {master.name}, lab.report()
