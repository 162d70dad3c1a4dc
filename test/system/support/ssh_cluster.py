"""Nodes that `keepalivedctl -H` reaches over OpenSSH. The operator types on lb1, which has no sshd."""

from lab import ssh_site
from lab.daemon import OPTIONS
from lab.operator_view import ctl_beside
from system.support.keepalivedctl import Command

CTL = f"{ssh_site.BIN}/keepalivedctl"


class Cluster(ssh_site.SshSite):
    def __init__(self, lab, binaries, *kinds, binds=lambda number: {}):
        """A node of the kind "keepalived" has no keepalivedctl. `binds` gives each node's further files."""
        ours = {CTL: ctl_beside(binaries["ours"])}
        self.nodes = [lab.node(f"lb{number}", binaries[kind], binds={**(ours if kind == "ours" else {}), **binds(number)},
                               layers=("/etc", "/var/lib"))
                      for number, kind in enumerate(kinds, 1)]
        super().__init__(self.nodes[0], self.nodes[1:])

    def start(self, *texts, **how):
        """The first text is that of the master."""
        for node, text in zip(self.nodes, texts):
            node.start(text, OPTIONS, **how).wait_state("MASTER" if node is self.origin else "BACKUP")

    def begin(self, hosts, *words):
        """Runs `keepalivedctl -H` in the background."""
        return Command(self.origin, "-H", hosts, *words, program=("env", f"PATH={ssh_site.PATH}", CTL))

    def wrap_ctl(self, node, script):
        """Replaces the node's keepalivedctl by a shell script, in which $real is the program."""
        node.run("sh", "-ec", f"touch {CTL}.real; mount --bind {CTL} {CTL}.real; umount {CTL}")
        node.namespace.write(CTL, f"#!/bin/sh\nreal={CTL}.real\n{script}\n", 0o755)

    def rewrite_answers(self, node, script):
        """Passes the output of the node's keepalivedctl through sed."""
        self.wrap_ctl(node, f"$real \"$@\" | sed -E '{script}'")
