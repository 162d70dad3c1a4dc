"""The laboratory: network namespaces on one wire, with real daemons in them.

test/system, test/bench and contrib/demo are built from these parts:

    watch       the one event loop: every wait is for an event, with a deadline
    probe       whether this machine allows namespaces; rights is the same for Python
    keepalived  Debian's keepalived, unpacked
    programs    the command that runs a module of test/
    traces      what tests left outside their namespaces
    namespace   a machine's own network, mounts, processes; gone with its holder
    network     the bridge that joins nodes; links go up and down here
    packets     frames as values: adverts, announcements, probes
    capture     every frame at the port of its sender, stamped by the kernel
    kernel      everything else a daemon may change there
    addresses   who holds which address, from netlink
    rtnetlink   a snapshot of links, addresses, routes and rules, as lines of text
    daemon      a keepalived-compatible process in a node, with its log
    config      configuration texts
    config_tree a configuration text as a tree, and its instances
    echo_client a client asking once a millisecond
    web_client  a client requesting a page over and over
    syslog      what a node says to /dev/log
    nginx_pair  the five machines of the setup in test/data/nginx_pair
    frr, firewalld, network_manager, open_vswitch
                these programs, each inside a node or the wire
    oracle      what must hold of a capture: one master, no gap
    health_oracle, truth
                what `keepalivedctl health` may say in the real state of the nodes, and that state
    laboratory  all of it together

The laboratory itself uses only Python's standard library and Debian's iproute2, tcpdump and util-linux.
"""
