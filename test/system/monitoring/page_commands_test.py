"""The commands of operations.md for SNMP and D-Bus print the state of a master."""

from lab import config, guide
from lab.bus import Bus
from lab.daemon import OPTIONS
from lab.laboratory import project_root

PAGE = guide.page("operations.md")
POLICY = project_root() / "contrib/dbus/org.keepalived.Vrrp1.conf"
# Debian's snmpd.conf grants the community only this.
RESTRICTED = "view systemonly included .1.3.6.1.2.1.1\nrocommunity public default -V systemonly\n"


def blocks_of(heading):
    return guide.blocks(PAGE.partition(f"\n## {heading}\n")[2].partition("\n## ")[0])


def wait_prints(node, command, ending):
    node.lab.watch.poll(lambda: node.run("sh", "-c", command, check=False).endswith(ending), 30, f"{command} prints {ending}")


def test_snmpwalk_prints_the_state(lab, binaries):
    settings, command = blocks_of("SNMP")
    node = lab.node("a", binaries["ours"], layers=("/var",))
    node.namespace.write("/run/lab/snmpd.conf", RESTRICTED + settings)
    node.run("snmpd", "-m", "", "-C", "-c", "/run/lab/snmpd.conf")
    node.start(config.pair(config.V3, 1, 100), (*OPTIONS, "-x"))
    wait_prints(node, command, " = INTEGER: 2\n")


def test_busctl_prints_the_state(lab, binaries):
    (command,) = blocks_of("D-Bus")
    node = lab.node("a", binaries["ours"])
    bus = Bus(node, POLICY.read_text())
    try:
        node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=("enable_dbus",)))
        wait_prints(node, command, '(us) 2 "Master"\n')
    finally:
        bus.close()
