"""A test changes nothing outside its namespaces, because the host's network is in use."""

from lab import traces
from lab.laboratory import Laboratory


def test_the_test_laboratory_leaves_no_trace_on_the_host(binaries):
    before = traces.snapshot()
    with Laboratory() as lab:
        node = lab.node("a", binaries["ours"])
        assert "disable_ipv6 = 1" in lab.network.namespace.run("sysctl", "net.ipv6.conf.all.disable_ipv6")
        assert "disable_ipv6 = 0" in node.run("sysctl", "net.ipv6.conf.all.disable_ipv6")
    assert not traces.difference(before, traces.snapshot())
