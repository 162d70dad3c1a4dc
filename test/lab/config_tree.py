"""A configuration file as a tree of lines, and what it asks of the host."""

import dataclasses
import re
from collections.abc import Iterator

COMMENT = re.compile(r"(?m)(^|\s)[#!].*$")
PIECE = re.compile(r"[{}]|(?:\"[^\"\n]*\"|[^{}\n\"])+")
INDENT = "    "


@dataclasses.dataclass
class Line:
    """`words` alone, or the head of the block that `inside` is."""

    words: str
    inside: "list[Line] | None" = None

    @property
    def keyword(self) -> str:
        return self.words.split()[0]

    @property
    def value(self) -> str:
        return self.words.partition(" ")[2].strip()

    def all(self, keyword: str) -> "Iterator[Line]":
        return (line for line in self.inside or () if line.keyword == keyword)

    def get(self, keyword: str, default: str = "") -> str:
        return next((line.value for line in self.all(keyword)), default)

    def has(self, keyword: str) -> bool:
        return any(self.all(keyword))

    def items(self, keyword: str) -> list[str]:
        """The lines of a list such as virtual_ipaddress."""
        return [item.words for block in self.all(keyword) for item in block.inside or ()]

    def text(self, indent: str = "") -> str:
        if self.inside is None:
            return f"{indent}{self.words}\n"
        return f"{indent}{self.words} {{\n" + "".join(line.text(indent + INDENT) for line in self.inside) + f"{indent}}}\n"


def block(words: str, *lines: "str | Line") -> Line:
    return Line(words, [Line(line) if isinstance(line, str) else line for line in lines])


def parse(text: str) -> Line:
    """A simple parser that handles valid files only."""
    root = Line("file", [])
    path = [root]
    for piece in PIECE.findall(COMMENT.sub("", text)):
        inside = path[-1].inside
        assert inside is not None
        if piece == "}":
            path[1:] = path[1:-1]
        elif piece == "{":
            head = inside[-1] if inside else Line("nothing")
            head.inside = []
            path.append(head)
        elif piece.strip():
            inside.append(Line(" ".join(piece.split())))
    return root


def render(root: Line) -> str:
    return "".join(line.text() for line in root.inside or ())


@dataclasses.dataclass(frozen=True)
class Instance:
    """The externally visible properties of an instance; `addresses` are (address, interface)."""

    name: str
    interface: str
    vrid: int
    version: int
    family: int
    priority: int
    interval: float
    advertised: tuple[str, ...]
    addresses: tuple[tuple[str, str], ...]
    virtual_link: str
    source: str
    peers: tuple[str, ...]
    password: str
    given_source: bool
    tracks: bool
    missed_adverts: int

    @property
    def down_interval(self) -> float:
        skew = (256 - self.priority) / 256 * (1 if self.version == 2 else self.interval)
        return self.missed_adverts * self.interval + skew


def instances(root: Line) -> list[Instance]:
    version = next((int(line.get("vrrp_version", "2")) for line in root.all("global_defs")), 2)
    return [instance(line, version) for line in root.all("vrrp_instance")]


def sync_instance(root: Line) -> str:
    """Returns the name of the instance that lvs_sync_daemon follows, or ""."""
    found = re.search(r"lvs_sync_daemon \S+ inst (\S+)", render(root))
    return found[1] if found else ""


def instance(line: Line, version: int) -> Instance:
    items = line.items("virtual_ipaddress")
    interface = line.get("interface", "eth0")
    family = 6 if any(":" in item.split()[0] for item in items[:1]) else 4
    vrid = int(line.get("virtual_router_id", "1"))
    link = virtual_link(line, vrid, family)
    version = int(line.get("version", "3" if family == 6 else str(version)))
    interval = float(line.get("advert_int", "1"))
    return Instance(
        line.value, interface, vrid, version, family,
        int(line.get("priority", "100")), max(1, round(interval)) if version == 2 else interval, tuple(map(bare, items)),
        tuple((bare(item), device(item, link or interface)) for item in items + line.items("virtual_ipaddress_excluded")),
        link, line.get("unicast_src_ip"), tuple(words.split()[0] for words in line.items("unicast_peer")),
        next((inner.get("auth_pass") for inner in line.all("authentication")), ""),
        line.has("mcast_src_ip"), any(map(line.has, ("track_script", "track_file", "track_process", "track_bfd"))),
        int(line.get("down_timer_adverts", "3")))


def virtual_link(line: Line, vrid: int, family: int) -> str:
    if not line.has("use_vmac"):
        return ""
    return line.get("use_vmac") or f"vrrp{'6' if family == 6 else ''}.{vrid}"


def bare(item: str) -> str:
    return item.split()[0].split("/")[0]


def device(item: str, default: str) -> str:
    found = re.search(r"\sdev (\S+)", item)
    return found[1] if found else default
