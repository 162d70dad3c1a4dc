"""Open vSwitch with multicast snooping in place of the wire's bridge. Its userspace datapath needs no module but tun."""

BINARY = "/usr/sbin/ovs-vswitchd"
START = """
ip link delete br0
mount -t sysfs -o ro sysfs /sys
mkdir /run/openvswitch /dev/net
mknod /dev/net/tun c 10 200
ovsdb-tool create /run/openvswitch/conf.db
ovsdb-server /run/openvswitch/conf.db --remote=punix:/run/openvswitch/db.sock --detach
ovs-vsctl --no-wait init
ovs-vswitchd --disable-system --detach --pidfile
"""


class SnoopingSwitch:
    """Joins the nodes that the laboratory has. It has no querier, and forwards a group only to the ports that have joined it."""

    def __init__(self, lab):
        self._wire = lab.network.namespace
        self._wire.launch("sh", "-ec", START)
        self._wire.run("ovs-vsctl", "add-br", "br0", "--", "set", "bridge", "br0", "datapath_type=netdev", "mcast_snooping_enable=true",
                       "other_config:mcast-snooping-disable-flood-unregistered=true")
        self._names = {str(node.number): node.name for node in lab.nodes.values()}
        for number, name in self._names.items():
            self._wire.run("ovs-vsctl", "add-port", "br0", f"p-{name}", "--", "set", "interface", f"p-{name}", f"ofport_request={number}")

    def members(self, group):
        """The names of the nodes whose ports are in the multicast group."""
        rows = map(str.split, self._wire.run("ovs-appctl", "mdb/show", "br0").splitlines())
        return {self._names[row[0]] for row in rows if group in row}
