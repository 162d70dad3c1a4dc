"""Cases from real-world configuration files, with random events chosen by seed."""

import pathlib
import random
from collections.abc import Iterable, Iterator

from twin import events
from twin.events import Event
from twin.generate import Case


def cases(directory: pathlib.Path, seeds: Iterable[int]) -> Iterator[Case]:
    """One for each file that has an instance."""
    files = sorted(path for path in directory.rglob("*") if path.is_file())
    for seed, path in zip(seeds, files):
        text = path.read_text(errors="replace")
        source = random.Random(seed)
        if "vrrp_instance" in text:
            yield Case(seed, text, (Event("start"), *(events.draw(source, text) for _ in range(4))))
