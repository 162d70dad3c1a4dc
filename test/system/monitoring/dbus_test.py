"""D-Bus: clients get the same properties and signals from our service as from keepalived's."""

import pathlib

import pytest

from lab import config, keepalived
from lab.bus import Bus
from lab.laboratory import Laboratory, project_root
from system.support.handovers import HANDOVER, restart

POLICY = (pathlib.Path(project_root()) / "contrib/dbus/org.keepalived.Vrrp1.conf").read_text()
ROOT = "/org/keepalived/Vrrp1"
GENERAL, FIRST, SIXTH = f"{ROOT}/Vrrp", f"{ROOT}/Instance/eth0/51/IPv4", f"{ROOT}/Instance/eth0_7/66/IPv6"
# keepalived reads the descriptions of its interfaces from files.
INTERFACE_FILES = {"layers": ("/usr/share",),
                   "binds": {f"/{path}": keepalived.FILES / path for path in
                             (f"usr/share/dbus-1/interfaces/org.keepalived.Vrrp1.{name}.xml" for name in ("Vrrp", "Instance"))}}
OURS, INSTANCE = "org.keepalived.Vrrp1.Vrrp", "org.keepalived.Vrrp1.Instance"


def text(second_vrid=66, *globals_):
    return config.whole(
        config.instance("priority 100", "advert_int 0.5", config.block("virtual_ipaddress", "10.9.0.100/24")),
        config.instance("priority 90", "advert_int 0.5", config.block("virtual_ipaddress", "fe80::100/64"),
                        name="VI_6", vrid=second_vrid).replace("eth0", "eth0.7"),
        globals_=("enable_dbus", *globals_))


class BusNode:
    """A node with a bus and a daemon on it, and a second interface."""

    def __init__(self, lab, binary, name="a", **files):
        self.node = lab.node(name, binary, **files)
        self.node.run("ip", "link", "add", "eth0.7", "type", "veth", "peer", "other")
        for link in ("other", "eth0.7"):
            self.node.run("ip", "link", "set", link, "up")
        # The kernel adds the link-local address asynchronously. Without it the IPv6 instance would start in FAULT.
        lab.watch.poll(lambda: "fe80::" in self.node.run("ip", "address", "show", "eth0.7"), 10, "eth0.7 has an address")
        self.bus = Bus(self.node, POLICY)

    def start(self, configuration=None):
        self.node.start(configuration or text())
        self.wait_signal((FIRST, "VrrpStatusChange", [2]))
        self.wait_signal((SIXTH, "VrrpStatusChange", [2]))

    def wait_signal(self, signal, count=1):
        self.node.lab.watch.until(lambda: self.bus.signals.count(signal) >= count, 15, f"signal {signal}")

    def signals_of(self, path):
        return [(member, data) for where, member, data in self.bus.signals if where == path]


@pytest.fixture
def bus_node(lab, binaries):
    bus_node = BusNode(lab, binaries["ours"])
    yield bus_node
    bus_node.bus.close()


def observe_run(bus_node):
    """Runs the daemon through everything that clients can observe, and returns their observations."""
    bus_node.start()
    seen = {"tree": [path for path in bus_node.bus.tree() if path.startswith("/org")],
            "members": {path: bus_node.bus.members(path) for path in (GENERAL, FIRST, SIXTH)},
            "master": bus_node.bus.properties(FIRST)}
    bus_node.node.run("ip", "link", "set", "eth0", "down")
    bus_node.wait_signal((FIRST, "VrrpStatusChange", [3]))
    seen["fault"] = bus_node.bus.properties(FIRST)
    bus_node.node.run("ip", "link", "set", "eth0", "up")
    bus_node.wait_signal((FIRST, "VrrpStatusChange", [2]), 2)
    bus_node.node.namespace.write("/run/lab/keepalived.conf", text(67))
    bus_node.bus.call(GENERAL, OURS, "ReloadConfig")
    bus_node.wait_signal((SIXTH.replace("66", "67"), "VrrpStatusChange", [2]))
    seen["tree after reload"] = [path for path in bus_node.bus.tree() if path.startswith("/org")]
    bus_node.node.daemon.stop()
    bus_node.wait_signal((GENERAL, "VrrpStopped", []))
    for path in (GENERAL, FIRST, SIXTH, SIXTH.replace("66", "67")):
        seen[f"signals of {path}"] = bus_node.signals_of(path)
    return seen


def without_startup_race(signals):
    """keepalived's D-Bus thread signals each instance's state once it has connected. If it connects before the instance
    has signalled BACKUP, clients get an extra signal, either INIT or a second BACKUP. Removes that one signal."""
    init, backup = ("VrrpStatusChange", [0]), ("VrrpStatusChange", [1])
    if signals[:2] in ([init, backup], [backup, init], [backup, backup]):
        return [backup, *signals[2:]]
    return signals


def test_dbus_objects_properties_and_signals_match_keepalived(binaries):
    """Names, types, values and signals on the same configuration."""
    seen = {}
    for kind in ("keepalived", "ours"):
        with Laboratory() as lab:
            bus_node = BusNode(lab, binaries[kind], **(INTERFACE_FILES if kind == "keepalived" else {}))
            try:
                seen[kind] = observe_run(bus_node)
            finally:
                bus_node.bus.close()
    name = (INSTANCE, "property", "Name")
    for path in (FIRST, SIXTH):
        # 2.2.7 declares the property as "s" and sends "(s)"; later versions and ours declare what they send.
        assert seen["keepalived"]["members"][path].pop(name) == ("(s)" if keepalived.is_2_3(binaries) else "s", "read")
        assert seen["ours"]["members"][path].pop(name) == ("(s)", "read")
        seen["keepalived"][f"signals of {path}"] = without_startup_race(seen["keepalived"][f"signals of {path}"])
    assert seen["ours"] == seen["keepalived"]


def test_a_garp_can_be_requested_over_dbus(bus_node):
    bus_node.start()
    before = len(bus_node.node.lab.capture.announcements("10.9.0.100"))
    bus_node.bus.call(FIRST, INSTANCE, "SendGarp")
    bus_node.node.lab.watch.until(lambda: len(bus_node.node.lab.capture.announcements("10.9.0.100")) > before, 5, "a gratuitous ARP")


def test_a_backup_sends_no_garp_on_request(bus_node, binaries):
    lab, path = bus_node.node.lab, bus_node.node.namespace.path("/tmp/keepalived.data")
    bus_node.start()
    rival = lab.node("b", binaries["ours"])
    rival.start(text().replace("priority 100", "priority 200").replace("eth0.7", "eth0").replace("enable_dbus", ""))
    bus_node.wait_signal((FIRST, "VrrpStatusChange", [1]), 2)
    lab.wait_adverts(len(lab.capture.adverts()) + 2)
    since = len(lab.capture.announcements(node=bus_node.node.name))
    bus_node.bus.call(FIRST, INSTANCE, "SendGarp")
    # Requests are processed in order.
    bus_node.bus.call(GENERAL, OURS, "PrintData")
    lab.watch.until(path.exists, 5, "the data")
    lab.wait_adverts(len(lab.capture.adverts()) + 2)
    assert len(lab.capture.announcements(node=bus_node.node.name)) == since


@pytest.mark.parametrize("method, file", (("PrintData", "data"), ("PrintStats", "stats"), ("PrintStatsClear", "stats")))
def test_dumps_can_be_requested_over_dbus(bus_node, method, file):
    bus_node.start()
    bus_node.bus.call(GENERAL, OURS, method)
    path = bus_node.node.namespace.path(f"/tmp/keepalived.{file}")
    bus_node.node.lab.watch.until(path.exists, 5, f"{path} written")


def test_unprivileged_users_have_read_only_access(bus_node):
    bus_node.start()
    stranger = ("setpriv", "--reuid=65534", "--clear-groups", "busctl")
    shown = bus_node.node.run(*stranger, "get-property", "org.keepalived.Vrrp1", FIRST, INSTANCE, "State")
    assert shown == '(us) 2 "Master"\n'
    refused = bus_node.node.run(*stranger, "call", "org.keepalived.Vrrp1", GENERAL, OURS, "ReloadConfig", check=False)
    assert "denied" in refused or "rejected" in refused


def test_a_late_or_lost_bus_does_not_disturb_the_daemon(bus_node):
    bus_node.bus.close()
    bus_node.node.namespace.path("/run/dbus/system_bus_socket").unlink(missing_ok=True)
    bus_node.node.start(text())
    bus_node.node.wait_holds("10.9.0.100")
    bus_node.node.daemon.wait_logged("DBus: cannot offer org.keepalived.Vrrp1")
    bus_node.bus = Bus(bus_node.node, POLICY)
    bus_node.node.lab.watch.until(lambda: FIRST in bus_node.bus.tree(), 15, "the service is on the bus")
    assert bus_node.bus.properties(FIRST)["State"]["data"] == [2, "Master"]
    bus_node.bus.close()
    bus_node.node.lab.watch.until(lambda: sum("DBus: cannot offer" in line for line in bus_node.node.daemon.log) == 2, 15,
                                  "the second outage is logged too")


def test_the_dbus_service_name_and_object_paths_follow_the_configuration(lab, binaries):
    bus_node = BusNode(lab, binaries["ours"])
    bus_node.bus.close()
    bus_node.bus = Bus(bus_node.node, POLICY.replace("org.keepalived.Vrrp1", "org.example.Router"))
    configuration = "instance east-1\n" + text(66, "dbus_service_name org.example.Router")
    bus_node.node.start(configuration)
    path = f"{ROOT}/east_1/Instance/eth0/51/IPv4"
    bus_node.wait_signal((path, "VrrpStatusChange", [2]))
    assert path in bus_node.bus.tree("org.example.Router")
    assert f"{ROOT}/east_1/Vrrp" in bus_node.bus.tree("org.example.Router")
    bus_node.bus.close()


def test_an_instance_with_a_vmac_is_named_only_for_its_interface(bus_node):
    bus_node.start(text().replace("priority 100", "priority 100\nuse_vmac"))
    bus_node.wait_signal((FIRST, "VrrpStatusChange", [2]))
    assert bus_node.bus.properties(FIRST)["State"]["data"] == [2, "Master"]
    assert FIRST.replace("eth0", "vrrp_51") not in bus_node.bus.tree()


def test_the_service_returns_after_a_handover_without_an_error(bus_node):
    node = bus_node.node
    node.start(text(), HANDOVER)
    bus_node.wait_signal((FIRST, "VrrpStatusChange", [2]))
    _, new = restart(node, text())
    bus_node.wait_signal((GENERAL, "VrrpStarted", []), 2)
    assert FIRST in bus_node.bus.tree() and not new.logged("DBus: cannot")
