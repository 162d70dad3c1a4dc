"""More virtual addresses than an advert holds: the peer follows adverts that keepalived would send, and all are there."""

import pytest

from lab import config

TOO_MANY = "exceeds maximum/space available in packet"
FAMILIES = {
    "IPv4, more than the count can say": ("10.8.{}.{}/32", 300, 1500),
    "IPv4, more than a small packet holds": ("10.8.{}.{}/32", 240, 900),
    "IPv6": ("fd08::{}:{}/128", 120, 1500),
}


def addresses(pattern, count):
    return [pattern.format(1 + number // 250, 1 + number % 250) for number in range(count)]


def text(number, priority, listed):
    return config.whole(config.instance(f"priority {priority}", "advert_int 1", config.block("virtual_ipaddress", *listed)))


def held(node):
    return sum(" 10.8." in line or " fd08:" in line for line in node.run("ip", "-o", "addr", "show", "dev", "eth0").splitlines())


def wait_held(lab, node, count):
    lab.watch.until(lambda: held(node) == count, 20, f"{node.name} holds {count} addresses")


@pytest.mark.parametrize("other", ["keepalived", "ours"])
@pytest.mark.parametrize("pattern, count, mtu", FAMILIES.values(), ids=FAMILIES)
def test_a_peer_stays_backup_when_the_master_has_more_vips_than_fit_in_an_advert(lab, binaries, other, pattern, count, mtu):
    master, backup = lab.node("a", binaries["ours"]), lab.node("b", binaries[other])
    for node in (master, backup):
        node.run("ip", "link", "set", "eth0", "mtu", str(mtu))
    listed = addresses(pattern, count)
    master.start(text(1, 200, listed))
    wait_held(lab, master, count)
    backup.start(text(2, 100, listed))
    backup.daemon.wait_state("BACKUP")
    lab.watch.observe(5)
    assert backup.daemon.states() == ["BACKUP"] and master.daemon.states()[-1] == "MASTER"
    assert sum(TOO_MANY in line for line in master.daemon.log) == 1


def test_a_master_stays_master_when_a_reload_adds_more_vips_than_fit_in_an_advert(lab, node):
    node.start(text(1, 200, addresses("fd08::{}:{}/128", 80)))
    wait_held(lab, node, 80)
    node.reload(text(1, 200, addresses("fd08::{}:{}/128", 300)))
    wait_held(lab, node, 300)
    node.daemon.wait_states(["BACKUP", "MASTER"])
