"""The adverts of many instances queue up in a backup's socket. None is lost, and all are read before a takeover."""

import os
import signal

import re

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


def test_the_resignations_of_many_instances_fit_into_the_socket_of_a_busy_keepalived(lab, binaries):
    """Its receive buffer has the kernel's default size, and drops only second copies.
    The master's long interval keeps other adverts out of it."""
    high, low = lab.node("high", binaries["ours"]), lab.node("low", binaries["keepalived"])
    high.start(many_instances(config.OWNER).replace("advert_int 0.5", "advert_int 40").replace("state BACKUP", "state MASTER"))
    lab.wait_adverts(ROUTERS)
    low.start(many_instances(LOW).replace("advert_int 0.5", "advert_int 40"))
    low.daemon.wait_logged(rf"\(VI_{ROUTERS}\) Entering BACKUP")
    low.daemon.freeze()
    try:
        high.daemon.stop()
    finally:
        low.daemon.thaw()
    informed = lambda: set(re.findall(r"\((VI_\d+)\).* received priority 0", "\n".join(low.daemon.log)))
    lab.watch.until(lambda: len(informed()) == ROUTERS, 10, "all resignations are read")
