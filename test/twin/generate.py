"""Generates random configurations and event sequences from a seed.

The schema says which keywords there are and what they take, `keywords.tsv` how often the
ones that matter are drawn. Any other that takes a choice, a number or nothing comes rarely.
"""

import csv
import dataclasses
import functools
import json
import pathlib
import random
import subprocess
from typing import Any

from lab.config_tree import Line, block, parse, render
from twin import events
from twin.events import Event
from twin.host import FIFO, INTERFACES, RUN_DIRECTORY, own_addresses

RARE = 3
PER_MILLE = 1000
LEFT_OUT = ("deprecated", "alias_of")
TABLE = pathlib.Path(__file__).with_name("keywords.tsv")
NAMES = ("A", "B", "C")
OWN = {address for name in INTERFACES for address in own_addresses(name)}


@dataclasses.dataclass(frozen=True)
class Case:
    """A configuration, and what happens from then on; the first event need not be the start.
    `options` are for our daemon's command line."""

    seed: int
    configuration: str
    events: tuple[Event, ...]
    options: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Keyword:
    name: str
    chance: int
    values: tuple[str, ...]

    def draw(self, source: random.Random) -> str | None:
        if source.randrange(PER_MILLE) >= self.chance:
            return None
        return f"{self.name} {source.choice(self.values)}".strip()


class Generator:
    def __init__(self, binary: str) -> None:
        schema = json.loads(subprocess.run([binary, "--dump-schema"], check=True, stdout=subprocess.PIPE).stdout)
        self._places = {place["path"]: keywords(place["path"], place["keywords"]) for place in schema["places"]}

    def case(self, seed: int) -> Case:
        source = random.Random(seed)
        first = self._file(source)
        return Case(seed, first, tuple(self._events(source, first)))

    def _events(self, source: random.Random, first: str) -> list[Event]:
        """Sometimes a fault precedes the start."""
        found, text = [], first
        if source.random() < 0.25:
            found.append(events.draw(source, text))
        found.append(Event("start"))
        for _ in range(source.randrange(2, 7)):
            if source.random() < 0.2:
                edit, text = self._edited(source, first, text)
                found.append(Event("reload", (text, edit)))
            else:
                found.append(events.draw(source, text))
            if found[-1].kind == "stop" and source.random() < 0.8:
                found.append(Event("start"))
        return found

    # A file.

    def _file(self, source: random.Random) -> str:
        count = source.choice((1, 1, 2, 2, 3))
        found = [self._instance(source, number) for number in range(count)]
        return render(Line("file", [self._globals(source), *trackers(), *fixtures(source), *groups(source, count), *found]))

    def _globals(self, source: random.Random) -> Line:
        return block("global_defs", "vrrp_version 3", "enable_script_security", "script_user root",
                     f"vrrp_notify_fifo {FIFO}", *self._options(source, "global_defs"))

    def _options(self, source: random.Random, place: str) -> list[str]:
        return [line for keyword in self._places[place] if (line := keyword.draw(source))]

    def _instance(self, source: random.Random, number: int) -> Line:
        """Generates instance `number`, which always has the same name and virtual router."""
        rare = lambda chance: source.random() < chance
        link = "eth1" if rare(0.2) else "eth0"
        family, subnet = (6 if rare(0.2) else 4), (9 if link == "eth0" else 8)
        owner = rare(0.05)
        version = 2 if family == 4 and rare(0.06) else 3
        own = [own_addresses(link)[family == 6]]
        lines: list[str | Line] = [
            f"interface {link}", f"state {source.choice(('MASTER', 'BACKUP'))}", f"virtual_router_id {51 + number}",
            f"priority {255 if owner else source.choice((100, 150, 200, 254))}", f"version {version}",
            f"advert_int {1 if version == 2 else source.choice((0.1, 0.2))}"]
        lines += self._options(source, "vrrp_instance")
        lines += virtual_link(source, number) if rare(0.25) else []
        lines += unicast(source, family, subnet) if rare(0.15) else []
        lines += notify_lines(source, NAMES[number])
        lines += tracked(source)
        lines += routes(source, link) if rare(0.25) and family == 4 else []
        lines.append(block("virtual_ipaddress", *(own if owner and rare(0.4) else addresses(source, family, subnet, number))))
        if rare(0.2):
            lines.append(block("virtual_ipaddress_excluded", *addresses(source, source.choice((family, 6)), subnet, number + 5)))
        return block(f"vrrp_instance {NAMES[number]}", *lines)

    # An edit.

    def _edited(self, source: random.Random, first: str, text: str) -> tuple[str, str]:
        """What was done, and the new file."""
        if text != first and source.random() < 0.3:
            return "back to the first file", first
        root = parse(text)
        inside = root.inside or []
        found = list(root.all("vrrp_instance"))
        one = source.choice(found)
        if len(found) > 1 and source.random() < 0.15:
            inside.remove(one)
            inside[:] = filter(None, (without_member(line, one.value) for line in inside))
            return f"without instance {one.value}", render(root)
        if len(found) < len(NAMES) and source.random() < 0.2:
            number = next(at for at, name in enumerate(NAMES) if name not in [line.value for line in found])
            inside.append(self._instance(source, number))
            return f"with instance {NAMES[number]}", render(root)
        return f"instance {one.value}: {self._change(source, one)}", render(root)

    def _change(self, source: random.Random, one: Line) -> str:
        """Replaces one keyword by its value in another random version of the same instance."""
        assert one.inside is not None
        other = self._instance(source, NAMES.index(one.value))
        words = sorted({line.keyword for line in [*one.inside, *(other.inside or [])]})
        if {*other.items("virtual_ipaddress"), *one.items("virtual_ipaddress")} & OWN:  # goes with priority 255 alone
            words = [word for word in words if word not in ("priority", "virtual_ipaddress", "interface")]
        now = lambda line, word: "".join(same.text() for same in line.all(word))
        word = source.choice([word for word in words if now(one, word) != now(other, word)] or words)
        had, gets = one.has(word), list(other.all(word))
        if gets or word not in NEEDED:
            one.inside[:] = [line for line in one.inside if line.keyword != word] + gets
        return f"{word} {'changed' if had and gets else 'added' if gets else 'removed'}"


NEEDED = ("interface", "virtual_router_id", "virtual_ipaddress")


@functools.cache
def table() -> dict[tuple[str, str], tuple[int, str]]:
    with TABLE.open() as lines:
        rows = csv.reader((line for line in lines if not line.startswith("#")), delimiter="\t")
        return {(place, name): (int(chance), values) for place, name, chance, values in rows}


def keywords(place: str, found: list[dict[str, Any]]) -> list[Keyword]:
    """Returns all keywords that may be generated there."""
    made = []
    for entry in found:
        chance, values = table().get((place, entry["name"]), (RARE, "*"))
        known = entry["since"] == "2.2.7" and entry["shape"] == "value" and not any(map(entry.get, LEFT_OUT))
        choices = allowed(entry) if values == "*" else tuple(value.strip() for value in values.split("|"))
        if known and chance and choices:
            made.append(Keyword(entry["name"], chance, choices))
    return made


def allowed(entry: dict[str, Any]) -> tuple[str, ...]:
    """Accepts keywords with no value, a boolean or a choice. Numbers come from the table, because most are times."""
    value = entry.get("value", "")
    if value == "" or value == "[true|false]":
        return ("", *(("true", "false") if value else ()))
    return tuple(value.split("|")) if value.islower() and value.replace("|", "").replace("_", "").isalpha() else ()


def trackers() -> list[Line]:
    return [block("vrrp_script check", f'script "{RUN_DIRECTORY}/check"', "interval 1", "fall 1", "rise 1"),
            block("vrrp_script weighing", f'script "{RUN_DIRECTORY}/check"', "interval 1", "weight -60"),
            block("vrrp_track_file file", f"file {RUN_DIRECTORY}/tracked/file")]


def fixtures(source: random.Random) -> list[Line]:
    found = []
    if source.random() < 0.1:
        found.append(block("static_ipaddress", "10.9.1.1/24 dev eth0"))
    if source.random() < 0.12:
        found.append(block("static_routes", source.choice(("172.17.0.0/16 via 10.9.0.2 dev eth0", "172.18.0.0/16 via 10.7.0.9 dev eth1"))))
    if source.random() < 0.05:
        found.append(block("static_rules", "from 10.9.1.1 table 77"))
    return found


def groups(source: random.Random, count: int) -> list[Line]:
    if count < 2 or source.random() > 0.2:
        return []
    return [block("vrrp_sync_group G", block("group", *NAMES[:count]), f'notify "{RUN_DIRECTORY}/tell group"')]


def without_member(line: Line, name: str) -> Line | None:
    """Removes the member from the group, and drops a group with one member."""
    if line.keyword != "vrrp_sync_group":
        return line
    for members in line.all("group"):
        members.inside = [member for member in members.inside or [] if member.words != name]
    return line if len(line.items("group")) > 1 else None


def virtual_link(source: random.Random, number: int) -> list[str | Line]:
    """Usually a unique name; sometimes one that another instance or another interface has."""
    return [f"use_vmac {source.choice(('', '', f'vrrp{number}', f'vrrp{number}', 'vrrp0', 'eth1'))}".strip()]


def unicast(source: random.Random, family: int, subnet: int) -> list[str | Line]:
    """Rarely, the address is the other host's, as in a copied file."""
    prefix = f"10.{subnet}.0." if family == 4 else f"fd00:{subnet}::"
    if source.random() < 0.1:
        return [f"unicast_src_ip {prefix}2", block("unicast_peer", f"{prefix}1")]
    lines: list[str | Line] = [block("unicast_peer", f"{prefix}2")]
    return [f"unicast_src_ip {prefix}1", *lines] if source.random() < 0.7 else lines


def notify_lines(source: random.Random, name: str) -> list[str | Line]:
    found: list[str | Line] = [f'notify "{RUN_DIRECTORY}/tell all"'] if source.random() < 0.3 else []
    if source.random() < 0.3:
        found += [f'notify_{state} "{RUN_DIRECTORY}/tell own INSTANCE {name} {state}"' for state in ("master", "backup", "fault")]
    return found


def tracked(source: random.Random) -> list[str | Line]:
    found: list[str | Line] = []
    if source.random() < 0.2:
        found.append(block("track_script", source.choice(("check", "weighing"))))
    if source.random() < 0.12:
        found.append(block("track_file", source.choice(("file", "file weight 0", "file weight -10"))))
    if source.random() < 0.1:
        found.append(block("track_interface", source.choice(("eth1", "eth1 weight -60", "eth0"))))
    return found


def routes(source: random.Random, link: str) -> list[str | Line]:
    """One of them has a gateway that is not known at first."""
    wanted = source.sample(("172.16.1.0/24 via 10.9.0.2 dev eth0", "172.16.2.0/24 dev eth1 scope link metric 5",
                            "172.16.3.0/24 via 10.7.0.9 dev eth1", "172.16.4.0/24 via 10.7.0.9 dev eth1 no_track",
                            "blackhole 172.16.5.0/24", f"172.16.6.0/24 dev {link} table 77"), source.randrange(1, 4))
    found: list[str | Line] = [block("virtual_routes", *wanted)]
    return [*found, block("virtual_rules", "from 172.16.0.0/16 table 77")] if source.random() < 0.4 else found


def addresses(source: random.Random, family: int, subnet: int, number: int) -> list[str]:
    """With the host's prefix, with that of a single host, without; rarely very many."""
    count = source.choice((1, 1, 2, 3))
    if family == 6:
        first = [f"fe80::{100 + number}/64"] if source.random() < 0.5 else []
        ending = source.choice(("/64", "/128", ""))
        return first + [f"fd00:{subnet}::{number + 1}:{at + 1}{ending}" for at in range(count)]
    if source.random() < 0.015:
        return [f"10.{subnet}.{100 + at // 250}.{at % 250 + 1}/32" for at in range(300)]
    ending = source.choice(("/24", "/24", "/32", ""))
    return [f"10.{subnet}.0.{100 + number * 10 + at}{ending}" for at in range(count)]
