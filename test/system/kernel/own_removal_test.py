"""What a reload removes, directly or through the kernel, is not logged as removed by another process."""

from lab import config

MANY = [f"10.9.1.{number}" for number in range(1, 101)]
VIP = config.V3.virtual_address


def master(addresses, *lines):
    return config.whole(config.instance("priority 150", "advert_int 0.1", config.block("virtual_ipaddress", *addresses), *lines))


def assert_undisturbed(node):
    node.lab.wait_adverts(3)
    assert not node.daemon.logged("removed by another process")
    assert node.daemon.states() == ["BACKUP", "MASTER"]


def test_relabelling_many_addresses_is_not_logged_as_external_removal(node):
    def labelled(label):
        return master([f"{address}/32 label {label}" for address in MANY])
    node.start(labelled("eth0:v0"))
    node.wait_holds(MANY[-1])
    for label in ("eth0:v1", "eth0:v2", "eth0:v3"):
        node.reload(labelled(label))
        node.lab.watch.until(lambda label=label: node.run("ip", "address").count(label) == len(MANY), 10, label)
    assert_undisturbed(node)


def test_a_route_lost_with_its_source_address_is_not_logged_as_external_removal(node):
    route = config.block("virtual_routes", f"10.7.0.0/24 via 10.9.0.9 dev eth0 src {VIP}")

    def is_set(length):
        return f"{VIP}/{length}" in node.run("ip", "address") and node.run("ip", "route", "show", "10.7.0.0/24")
    node.start(master([f"{VIP}/32"], route))
    node.wait_holds(VIP)
    for length in (24, 32, 24):
        node.reload(master([f"{VIP}/{length}"], route))
        node.lab.watch.until(lambda length=length: is_set(length), 10, "the address and its route")
        node.lab.wait_adverts(3)
    assert_undisturbed(node)
