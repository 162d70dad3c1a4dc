"""System tests of VRRP and BFD on the wire."""
