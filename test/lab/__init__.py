"""The laboratory: network namespaces on one wire, with real daemons in them, and whatever else several directories use.

It is the lowest layer of test/, and contrib/demo is built from it too. The first line of each module says what it provides.
A test begins with these:

    laboratory  the nodes, their wire, the capture and the event loop, all together
    watch       the one event loop: every wait is for an event, with a deadline
    daemon      a keepalived-compatible process in a node, with its log
    config      configuration texts
    capture     every frame at the port of its sender, stamped by the kernel
    oracle      what must hold of a capture: one master, no gap

These modules use only Python's standard library and Debian's iproute2, tcpdump and util-linux.
"""
