"""Derives the sequence of masters and the timing of their adverts from a capture."""

import dataclasses


@dataclasses.dataclass
class MasterTerm:
    """An unbroken run of adverts from one node; `resigned` if priority 0 ended it."""

    node: str
    first: float
    last: float
    count: int = 1
    resigned: bool = False


def master_terms(adverts):
    """Returns the successive masters, from the first advert to the last."""
    found = []
    for advert in adverts:
        if advert.priority == 0:
            resign(found, advert)
        elif found and found[-1].node == advert.node and not found[-1].resigned:
            found[-1].last = advert.stamp
            found[-1].count += 1
        else:
            found.append(MasterTerm(advert.node, advert.stamp, advert.stamp))
    return found


def resign(found, advert):
    for term in reversed(found):
        if term.node == advert.node:
            term.resigned = True
            return


def masters(adverts):
    """The names alone: ["a", "b", "a"] is a take-over by b and a fail-back to a.
    Two masters at once would show as an alternation."""
    return [term.node for term in master_terms(adverts)]


def longest_silence(adverts):
    """The longest time between two adverts of any master."""
    stamps = [advert.stamp for advert in adverts if advert.priority > 0]
    return max((later - earlier for earlier, later in zip(stamps, stamps[1:])), default=0.0)


def worst_lateness(adverts, interval):
    """How much later than `interval` after its predecessor an advert left, at worst."""
    return longest_silence(adverts) - interval
