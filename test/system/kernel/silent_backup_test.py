"""No frame with a virtual MAC as its source leaves a backup, because a switch would then send it the VIP's traffic."""

import socket

import pytest
from scapy.all import ARP, IP, Ether, IPOption_Router_Alert, IPv6, Raw, checksum
from scapy.layers import inet6

from lab import config
from system.support.frames import SENDER, SENDER_MAC, Sender

V4, V6 = config.PROTOCOLS[1:3]
FILES = {
    "IPv4": (V4, ("use_vmac",)),
    "IPv6": (V6, ("use_vmac",)),
    "IPv4 with an excluded IPv6 address": (V4, ("use_vmac", config.block("virtual_ipaddress_excluded", "fd00:9::100/64"))),
    "IPv6 with vmac_xmit_base": (V6, ("use_vmac", "vmac_xmit_base")),
}
# The longest delay of a membership report, in tenths of a second.
DELAY = 2


def arp_requests():
    for address in ("10.9.0.2", "10.9.0.100"):
        yield Ether(src=SENDER_MAC, dst="ff:ff:ff:ff:ff:ff") / ARP(hwsrc=SENDER_MAC, psrc=SENDER, pdst=address)


def solicitation(address):
    low = socket.inet_pton(socket.AF_INET6, address)[-3:]
    head = Ether(src=SENDER_MAC, dst=f"33:33:ff:{low.hex(':')}") / IPv6(src="fe80::3", dst=f"ff02::1:ff{low.hex(':', 2)}")
    return head / inet6.ICMPv6ND_NS(tgt=address) / inet6.ICMPv6NDOptSrcLLAddr(lladdr=SENDER_MAC)


def igmp_query(version):
    body = bytes(4 if version < 3 else 8)
    head = bytes([0x11, 0 if version == 1 else DELAY])
    message = head + checksum(head + bytes(2) + body).to_bytes(2, "big") + body
    packet = IP(src=SENDER, dst="224.0.0.1", ttl=1, proto=socket.IPPROTO_IGMP, options=[IPOption_Router_Alert()])
    return Ether(src=SENDER_MAC, dst="01:00:5e:00:00:01") / packet / Raw(message)


def mld_query(version):
    query = (inet6.ICMPv6MLQuery if version == 1 else inet6.ICMPv6MLQuery2)(mrd=DELAY * 100)
    packet = IPv6(src="fe80::3", dst="ff02::1", hlim=1) / inet6.IPv6ExtHdrHopByHop(options=[inet6.RouterAlert()])
    return Ether(src=SENDER_MAC, dst="33:33:00:00:00:01") / packet / query


def kind_of(frame):
    if ARP in frame:
        return "ARP"
    if IP in frame and frame[IP].proto == socket.IPPROTO_IGMP:
        return f"IGMP {bytes(frame[IP].payload)[0]:#x}"
    return next((layer.__name__ for layer in frame.layers() if layer.__name__.startswith("ICMPv6")), "other")


class SentFrames:
    """Collects the frames that leave a node's eth0."""

    def __init__(self, node):
        self.frames, self._watch = [], node.lab.watch
        with node.namespace.network():
            self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.htons(0x0003))
        self._socket.bind(("eth0", 0))
        self._watch.add(self._socket, self._receive)

    def _receive(self):
        data, where = self._socket.recvfrom(2048)
        if where[2] == socket.PACKET_OUTGOING:
            self.frames.append(Ether(data))
        return True

    def close(self):
        self._watch.remove(self._socket)
        self._socket.close()


def join_group(node, number):
    """No other host is in that group, so none suppresses the report."""
    node.run("ip", "address", "add", f"239.1.2.{number}/32", "dev", "vrrp.51", "autojoin")


def ask_everything(backup, sender, sent, has_ipv4):
    """A host answers in the oldest version that it has heard, so the newest queries go first."""
    solicitations = map(solicitation, ("fe80::2", "fd00:9::2", "fe80::100", "fd00:9::100"))
    rounds = [(arp_requests(), "ARP"), (solicitations, "ICMPv6ND_NA"), ([mld_query(2)], "ICMPv6MLReport2"),
              ([mld_query(1)], "ICMPv6MLReport")]
    if has_ipv4:
        rounds += [([igmp_query(3)], "IGMP 0x22"), ([igmp_query(2)], "IGMP 0x16"), ([igmp_query(1)], "IGMP 0x12")]
    for number, (questions, answer) in enumerate(rounds):
        first = len(sent.frames)
        for question in questions:
            sender.send(question)
        backup.lab.watch.observe(DELAY / 10 + 0.1)
        # The answer to a query of version 1 may take ten seconds, but a new membership is reported at once.
        if has_ipv4:
            join_group(backup, number)
        backup.lab.watch.until(lambda: answer in map(kind_of, sent.frames[first:]), 5, answer)


@pytest.mark.parametrize("protocol, lines", FILES.values(), ids=FILES)
def test_a_backup_answers_nothing_from_a_virtual_mac(lab, binaries, protocol, lines):
    master, backup = (lab.node(name, binaries["ours"]) for name in "ab")
    sender, sent = Sender(lab.node("sender")), SentFrames(backup)
    try:
        backup.run("sysctl", "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.default.rp_filter=0")
        master.start(config.pair(protocol, 1, 200, *lines)).wait_state("MASTER")
        backup.start(config.pair(protocol, 2, 100, *lines)).wait_logged("follows")
        ask_everything(backup, sender, sent, protocol is V4)
        assert backup.daemon.states() == ["BACKUP"]
        backup.daemon.stop()
        lab.watch.drain()
    finally:
        sender.close()
        sent.close()
    assert [frame.summary() for frame in sent.frames if frame.src.startswith("00:00:5e")] == []


def test_a_master_answers_for_an_address_that_it_proxies_on_its_vmac(lab, node):
    lab.node("b")
    node.run("sysctl", "net.ipv6.conf.all.forwarding=1", "net.ipv6.conf.all.proxy_ndp=1")
    vip = config.block("virtual_ipaddress", "fd00:9::100/64")
    node.start(config.whole(config.instance("advert_int 0.1", "use_vmac", vip)))
    node.wait_holds("fd00:9::100")
    node.run("ip", "neighbour", "add", "proxy", "fd00:9::99", "dev", "vrrp.51")
    sender, sent = Sender(lab.node("sender")), SentFrames(node)
    try:
        sender.send(solicitation("fd00:9::99"))
        lab.watch.until(lambda: any(inet6.ICMPv6ND_NA in one and one.tgt == "fd00:9::99" for one in sent.frames), 5, "the answer")
    finally:
        sender.close()
        sent.close()


def test_a_master_answers_for_a_vip_that_is_its_own_address_on_another_link(lab, node):
    client = lab.node("b")
    node.run("sh", "-ec", "ip link add lan1 up type veth peer name lan2; ip link set lan2 up; ip address add fe80::100/64 dev lan1")
    other = config.instance("advert_int 0.1", "use_vmac", config.block("virtual_ipaddress", "fe80::200/64"), name="VI_2", vrid=52)
    node.start(config.whole(config.pair_instance(V6, 1, 200, "use_vmac"), other.replace("eth0", "lan1")))
    node.wait_holds(V6.virtual_address)
    node.wait_holds("fe80::200")
    client.run("ping", "-c", "1", "-w", "10", "fe80::100%eth0")
