"""What the kernel has, read by netlink within a millisecond: links, addresses, routes, rules.

Everything is a line of text, the same for the same thing in any namespace: interfaces
are named, times and numbers that the kernel draws are left out. Messages are those of
rtnetlink(7): a 16 byte header, a struct of the kind, then attributes.
"""

import ipaddress
import socket
import struct
from collections.abc import Iterator

GETLINK, GETADDR, GETROUTE, GETRULE = 18, 22, 26, 34
REQUEST_DUMP, DONE, ERROR = 0x301, 3, 2
SOL_NETLINK, ADD_MEMBERSHIP = 270, 1
GROUPS = (1, 5, 7, 8, 9, 11, 19)  # links; IPv4 addresses, routes, rules; IPv6 addresses, routes, rules
LOCAL_TABLE, BY_KERNEL = 255, 2
TENTATIVE, PERMANENT, SECONDARY = 0x40, 0x80, 0x01
FOREVER = 0xFFFFFFFF
UP, LOWER_UP = 1, 1 << 16

Attributes = dict[int, bytes]
Snapshot = dict[str, list[str]]

# The kernel's numbers of what is worth a name; all others are shown by number.
SETTINGS4 = {8: "rp_filter", 13: "arp_filter", 19: "arp_ignore", 20: "promote_secondaries", 23: "accept_local"}
SETTINGS6 = {3: "accept_ra", 5: "autoconf", 26: "disable_ipv6"}
# Reported after the MTU, which is compared by itself.
SETTINGS6_LEFT_OUT = (2,)
TYPES = {1: "unicast", 2: "local", 3: "broadcast", 4: "anycast", 5: "multicast", 6: "blackhole", 7: "unreachable",
         8: "prohibit", 9: "throw"}
ROUTE_WORDS = {2: "from", 5: "via", 7: "src"}
RULE_WORDS = {3: "iif", 17: "oif"}
RULE_NUMBERS = {4: "goto", 10: "fwmark", 13: "suppress_ifgroup", 14: "suppress_prefixlength", 15: "lookup", 21: "proto"}
RULE_IGNORED = (1, 2, 6, 16)


def open_socket() -> socket.socket:
    found = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    found.bind((0, 0))
    return found


def open_monitor() -> socket.socket:
    """Readable whenever something has changed."""
    found = open_socket()
    found.setblocking(False)
    for group in GROUPS:
        found.setsockopt(SOL_NETLINK, ADD_MEMBERSHIP, group)
    return found


def dump(source: socket.socket, kind: int) -> Iterator[bytes]:
    """The payload of each message that the kernel answers with."""
    source.send(struct.pack("IHHIIB15x", 32, kind, REQUEST_DUMP, 1, 0, socket.AF_UNSPEC))
    while True:
        data = source.recv(1 << 16)
        while len(data) >= 16:
            length, answer = struct.unpack_from("IH", data)
            if answer in (DONE, ERROR):
                return
            yield data[16:length]
            data = data[(length + 3) & ~3:]


def attributes(data: bytes) -> Attributes:
    found = {}
    while len(data) >= 4:
        length, kind = struct.unpack_from("HH", data)
        if length < 4:
            break
        found[kind & 0x3FFF] = data[4:length]
        data = data[(length + 3) & ~3:]
    return found


def number(value: bytes | None) -> int:
    return int.from_bytes(value or b"", "little")


def text(value: bytes | None) -> str:
    return (value or b"").rstrip(b"\0").decode(errors="replace")


def address(value: bytes) -> str:
    return str(ipaddress.ip_address(value)) if len(value) in (4, 16) else value.hex()


def snapshot(source: socket.socket) -> Snapshot:
    links = [(struct.unpack_from("BxHiII", data), attributes(data[16:])) for data in dump(source, GETLINK)]
    names = {head[2]: text(found[3]) for head, found in links}
    addresses = [line for data in dump(source, GETADDR) if (line := address_line(data, names))]
    return {
        "links": sorted(link_line(head, found, names) for head, found in links),
        "settings": sorted(line for _, found in links if text(found[3]) != "lo" for line in setting_lines(found)),
        "addresses": sorted(addresses),
        "first": first_lines(addresses),
        "routes": sorted(line for data in dump(source, GETROUTE) if (line := route_line(data, names))),
        "rules": sorted(rule_line(data) for data in dump(source, GETRULE)),
    }


def link_line(head: tuple[int, ...], found: Attributes, names: dict[int, str]) -> str:
    info = attributes(found.get(18, b""))
    words = [text(found[3]), "up" if head[3] & UP else "down", "" if head[3] & LOWER_UP else "no-carrier",
             f"mtu {number(found.get(4))}", found.get(1, b"").hex(":"), text(info.get(1))]
    if 5 in found and 37 not in found:
        words.append(f"over {names.get(number(found[5]), '?')}")
    if 10 in found:
        words.append(f"in {names.get(number(found[10]), '?')}")
    if text(info.get(1)) in ("macvlan", "ipvlan"):
        words.append(f"mode {number(attributes(info.get(2, b'')).get(1))}")
    return " ".join(filter(None, words))


def setting_lines(found: Attributes) -> Iterator[str]:
    """IFLA_AF_SPEC has all of /proc/sys/net/ipv?/conf/INTERFACE as two arrays."""
    name, families = text(found[3]), attributes(found.get(26, b""))
    four = attributes(families.get(socket.AF_INET, b"")).get(1, b"")
    six = attributes(families.get(socket.AF_INET6, b"")).get(2, b"")
    for at, (value,) in enumerate(struct.iter_unpack("i", four), 1):
        yield f"{name} ipv4 {SETTINGS4.get(at, at)} = {value}"
    for at, (value,) in enumerate(struct.iter_unpack("i", six)):
        if at not in SETTINGS6_LEFT_OUT:
            yield f"{name} ipv6 {SETTINGS6.get(at, at)} = {value}"


def address_line(data: bytes, names: dict[int, str]) -> str:
    _, length, _, scope, index = struct.unpack_from("BBBBI", data)
    found = attributes(data[8:])
    name = names.get(index, "?")
    own = found.get(2, found.get(1, b""))
    words = [name, f"{address(own)}/{length}", f"scope {scope}" if scope else ""]
    if found.get(1, own) != own:
        words.append(f"peer {address(found[1])}")
    if 4 in found:
        words.append(f"brd {address(found[4])}")
    if text(found.get(3)) not in ("", name):
        words.append(f"label {text(found.get(3))}")
    flags = number(found.get(8)) & ~(TENTATIVE | PERMANENT)
    if len(own) == 4 and flags & SECONDARY:
        words.append("secondary")
        flags &= ~SECONDARY
    preferred = struct.unpack_from("I", found[6])[0] if 6 in found else FOREVER
    words.append("deprecated" if preferred == 0 else "")
    words.append(f"flags {flags:#x}" if flags & ~0x20 else "")
    return "" if name == "lo" and address(own) in ("127.0.0.1", "::1") else " ".join(filter(None, words))


def first_lines(lines: list[str]) -> list[str]:
    """Which IPv4 address comes first decides which is the source of packets to anywhere."""
    found: dict[str, str] = {}
    for line in lines:
        name, one = line.split()[:2]
        if ":" not in one:
            found.setdefault(name, one.split("/")[0])
    return [f"{name}: {one}" for name, one in sorted(found.items())]


def route_line(data: bytes, names: dict[int, str]) -> str:
    family, length, _, tos, table, protocol, scope, kind, flags = struct.unpack_from("BBBBBBBBI", data)
    found = attributes(data[12:])
    table = number(found.get(15)) or table
    if protocol == BY_KERNEL and table == LOCAL_TABLE:
        return ""
    empty = b"\0" * (4 if family == socket.AF_INET else 16)
    words = [TYPES.get(kind, str(kind)), f"{address(found.get(1, empty))}/{length}"]
    words += [f"{word} {address(found[key])}" for key, word in ROUTE_WORDS.items() if key in found]
    words += [f"dev {names.get(number(found[4]), '?')}"] if 4 in found else []
    words += [f"hops {hops(found[9], names)}"] if 9 in found else []
    words += [f"metrics {found[8].hex()}"] if 8 in found else []
    words += [f"{word} {value}" for word, value in (("metric", number(found.get(6))), ("table", table if table != 254 else 0),
                                                    ("scope", scope), ("tos", tos), ("flags", flags & ~0x10)) if value]
    return " ".join([*words, f"proto {protocol}"])


def hops(data: bytes, names: dict[int, str]) -> str:
    """struct rtnexthop with attributes of its own, one after the other."""
    found = []
    while len(data) >= 8:
        length, _, weight, index = struct.unpack_from("HBBi", data)
        inner = attributes(data[8:length])
        found.append(f"{address(inner[5]) if 5 in inner else ''}@{names.get(index, '?')}*{weight + 1}")
        data = data[(length + 3) & ~3:]
    return ",".join(found)


def rule_line(data: bytes) -> str:
    family, to_length, from_length, tos, table, _, _, action, flags = struct.unpack_from("BBBBBBBBI", data)
    found = attributes(data[12:])
    words = [f"{number(found.get(6))}: ipv{4 if family == socket.AF_INET else 6}"]
    words += [f"from {address(found[2])}/{from_length}"] if 2 in found else []
    words += [f"to {address(found[1])}/{to_length}"] if 1 in found else []
    words += [f"{word} {text(found[key])}" for key, word in RULE_WORDS.items() if key in found]
    words += [f"{word} {number(found[key])}" for key, word in RULE_NUMBERS.items()
              if key in found and number(found[key]) != FOREVER]
    known = {*RULE_WORDS, *RULE_NUMBERS, *RULE_IGNORED}
    words += [f"attribute {key} {value.hex()}" for key, value in sorted(found.items()) if key not in known]
    return " ".join([*words, f"action {action}", f"tos {tos}" if tos else "", f"flags {flags}" if flags else ""]).strip()
