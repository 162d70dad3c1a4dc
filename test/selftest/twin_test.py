"""What the twin's tables excuse, and which findings fail a case. No daemon runs here."""


import pytest

from twin import compare, table
from twin.events import Event
from twin.generate import Case
from twin.host import Checkpoint, first_crash
from twin.outcome import Finding, Outcome

FILE = """vrrp_instance A {
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {
        10.9.0.100/32
    }
}
"""
TWO_MASTERS = Finding(1, "freeze", "RULE two masters: VRID 51, IPv4")
DIFFERENCE = Finding(1, "freeze", "only ours: routes: unicast 172.16.1.0/24")
STAYS_IN_FAULT = table.explanation("stays", "STATE", "keepalived FAULT, ours BACKUP or MASTER", "link flaps", "why")


def checkpoint(state):
    lines = {"links": [], "scripts": [], "told": [f'INSTANCE "A" {state} 100'],
             "addresses": ["eth0 10.9.0.100/32"] if state == "MASTER" else []}
    return Checkpoint("event", lines, {}, set(), set(), FILE, True, {"A": state}, [])


@pytest.fixture
def compared(monkeypatch):
    """Compares hosts that have the given (keepalived's state, our state) after each event, and that break no rule."""
    monkeypatch.setattr(compare, "violations", lambda *_: ())

    def run(rows, *states, event="link flaps"):
        theirs, ours = (list(map(checkpoint, side)) for side in zip(*states))
        return compare.evaluate(Case(0, FILE, (Event(event),)), ours, theirs, ours, rows)
    return run


def test_the_tables_load_and_no_name_occurs_twice():
    names = [row.name for path in (table.TABLE, table.BALANCE_TABLE) for row in table.explanations(path)]
    assert names and len(names) == len(set(names))


@pytest.mark.parametrize("whose, line", [
    ("any", "STATE"), ("STATE", ""), ("STATE", ".*"), ("STATE", "keepalived FAULT"), ("STATE", "keepalived FAULT, ours .*"),
    ("STATE", "keepalived MASTER or BACKUP, ours BACKUP or MASTER"), ("state", "keepalived FAULT, ours MASTER")])
def test_a_state_row_without_a_direction_is_refused(tmp_path, whose, line):
    (tmp_path / "rows.tsv").write_text(f"vague\t{whose}\t{line}\tlink flaps\twhy\n")
    with pytest.raises(ValueError, match="row vague"):
        table.explanations(tmp_path / "rows.tsv")


@pytest.mark.parametrize("ours", ["BACKUP", "MASTER"])
def test_a_state_row_excuses_its_direction_with_all_that_follows_from_it(compared, ours):
    assert compared([STAYS_IN_FAULT], ("FAULT", ours)) == Outcome([], frozenset({"stays"}))


@pytest.mark.parametrize("theirs, ours", [("MASTER", "FAULT"), ("BACKUP", "FAULT"), ("BACKUP", "MASTER")])
def test_a_state_row_excuses_no_other_direction(compared, theirs, ours):
    outcome = compared([STAYS_IN_FAULT], (theirs, ours))
    assert (outcome.failures[0].text, outcome.used) == (f"STATE A: keepalived {theirs}, ours {ours}", frozenset())


def test_a_state_row_excuses_nothing_in_other_runs(compared):
    assert compared([STAYS_IN_FAULT], ("FAULT", "MASTER"), event="freeze").failures


def test_an_excused_state_does_not_excuse_the_next_one(compared):
    assert {one.step for one in compared([STAYS_IN_FAULT], ("FAULT", "MASTER"), ("BACKUP", "MASTER")).failures} == {1}


def test_a_row_for_lines_excuses_no_state(compared):
    outcome = compared([table.explanation("all", "any", "", "", "why")], ("MASTER", "FAULT"))
    assert [one.text for one in outcome.failures] == ["STATE A: keepalived MASTER, ours FAULT"]


def test_a_row_that_applies_to_the_run_but_excuses_nothing_is_unused(compared):
    assert table.unused([STAYS_IN_FAULT], compared([STAYS_IN_FAULT], ("MASTER", "MASTER")).used) == ["stays"]


@pytest.mark.parametrize("order", (1, -1), ids=("parent first", "child first"))
def test_a_crash_is_described_by_the_last_line_of_the_child(order):
    lines = [*("Starting VRRP child process, pid=27", "last words")[::order], "pid 27 exited due to segmentation fault (SIGSEGV)."]
    assert first_crash("".join(f"Sun Jan  3 19:22:12 2027: {line}\n" for line in lines)) == "crashes after 'last words'"


def test_a_case_that_has_broken_a_rule_gets_no_second_chance():
    assert Outcome([DIFFERENCE]).may_still_pass and not Outcome([DIFFERENCE, TWO_MASTERS]).may_still_pass


@pytest.mark.parametrize("first, second, failures, sometimes", [
    ([DIFFERENCE], [], [], [DIFFERENCE]),
    ([DIFFERENCE], [DIFFERENCE], [DIFFERENCE], []),
    ([DIFFERENCE], [TWO_MASTERS], [TWO_MASTERS], [DIFFERENCE]),
    ([TWO_MASTERS], [], [TWO_MASTERS], [])])
def test_a_difference_fails_if_every_run_has_it_and_a_rule_if_any_run_breaks_it(first, second, failures, sometimes):
    both = Outcome(first, frozenset({"one"})).followed_by(Outcome(second, frozenset({"two"})))
    assert both == Outcome(failures, frozenset({"one", "two"}), sometimes, repeated=1)
