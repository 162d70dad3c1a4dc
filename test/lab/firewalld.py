"""firewalld in a node, with its default settings and a bus of the node's own."""

from .bus import Bus, installed_policy

BINARY = "/usr/sbin/firewalld"
SETTINGS = "/etc/firewalld/firewalld.conf"


class Firewalld:
    """Runs until close(). The node's eth0 is in `zone`, or in no zone if that is None."""

    def __init__(self, node, zone):
        self._bus = Bus(node, installed_policy("FirewallD.conf"))
        node.namespace.hide("/etc/firewalld")
        # The kernel modules belong to the host, so firewalld must not unload them.
        node.namespace.write(SETTINGS, "DefaultZone=public\nCleanupModulesOnExit=no\n")
        node.namespace.launch(BINARY, "--log-file=/run/firewalld.log")
        node.lab.watch.poll(lambda: node.run("firewall-cmd", "--state", check=False) == "running\n", 60, "firewalld runs", pause=1)
        if zone:
            node.run("firewall-cmd", "--permanent", f"--zone={zone}", "--add-interface=eth0")
            node.run("firewall-cmd", "--reload")

    def close(self):
        self._bus.close()
