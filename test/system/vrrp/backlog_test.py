"""A backup reads the adverts in its socket before it declares a master down."""

import os
import signal

from lab import config, oracle
from system.support.pairs import HIGH, LOW

ROUTERS = 200


def many_instances(priority):
    addresses = (config.block("virtual_ipaddress", f"10.9.1.{number}/24") for number in range(1, ROUTERS + 1))
    return config.whole(*(config.instance(f"priority {priority}", "advert_int 0.5", address, name=f"VI_{number}", vrid=number)
                          for number, address in enumerate(addresses, 1)))


def test_a_backup_that_stalls_until_its_timers_expire_does_not_take_over(lab, binaries):
    """It wakes less than an interval after the timers are due, with hundreds of adverts queued."""
    high, low = (lab.node(name, binaries["ours"]) for name in ("high", "low"))
    high.start(many_instances(HIGH))
    lab.wait_master("high")
    low.start(many_instances(LOW))
    low.daemon.wait_logged(rf"\(VI_{ROUTERS}\) Entering BACKUP")
    lab.wait_adverts(2 * ROUTERS)
    child = low.daemon.child()
    os.kill(child, signal.SIGSTOP)
    try:
        lab.wait_adverts(4 * ROUTERS)
    finally:
        os.kill(child, signal.SIGCONT)
    lab.wait_adverts(3 * ROUTERS)
    assert oracle.masters(lab.capture.adverts()) == ["high"]
    assert not low.daemon.logged("Entering MASTER")
