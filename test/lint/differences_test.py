"""Each difference from keepalived in PAGE has tests that test/lint/differences.tsv names, and each row a reason, a cost and a remedy.

A row or list item begins with the terms to search for, each in backticks, and then has its subject in bold. A subject that
begins with such a term needs no other. The subject is the entry's name in TESTS, in upper or lower case.
"""

import pathlib
import re

import pytest

from lint import tree

PAGE = pathlib.Path("contrib/docs/differences.md")
TESTS = pathlib.Path("test/lint/differences.tsv")
OVERVIEW_HEAD = ["if you have", "what changes", "what to do"]
HEAD = ["Sempervivum", "keepalived", "reason, cost and remedy"]
SUBJECT = r"(?:`[^`]+`(?:, `[^`]+`)*: |(?=\*\*`))\*\*(.+?)\*\*"
# What each column must hold: the subject and what we do, what keepalived does, and the reason, the cost and the remedy.
CELLS = [SUBJECT + r".*\w.*", r".*\w.*", r".*\w.*\. Cost: .*\w.*\. Remedy: .*\w.*"]


def parts():
    """The overview, and the text of each section of the reference by its heading."""
    overview, *sections = re.split(r"^## (.*)", (tree.ROOT / PAGE).read_text(), flags=re.MULTILINE)
    return overview, dict(zip(sections[::2], sections[1::2]))


def rows(text, head=HEAD):
    """The cells of each row of the tables, without their heads."""
    cells = [[cell.strip() for cell in line.strip("|").split(" | ")] for line in text.splitlines() if line.startswith("| ")]
    return [row for row in cells if row != head]


def reference():
    return "".join(parts()[1].values())


def is_complete(row):
    return len(row) == len(CELLS) and all(map(re.fullmatch, CELLS, row))


def subjects():
    """The subject of each row, and of each item in the lists of differences that have no known cost.

    An entry without a subject yields its whole line, which TESTS does not name.
    """
    items = [line.removeprefix("* ") for line in reference().splitlines() if line.startswith("* ")]
    entries = [row[0] for row in rows(reference())] + items
    return [(found[1] if (found := re.match(SUBJECT, entry)) else entry).lower() for entry in entries]


def listed_tests():
    """(difference, file, test) for each line of the list."""
    return [line.split("\t") for line in tree.lines(TESTS)]


def has_test(path, name):
    """Whether the file has that test: a pytest or Catch2 case, or what a machine's test prints."""
    wanted = f'TEST_CASE("{name}"' if path.endswith(".cpp") else f"def {name}(" if name.startswith("test_") else name
    return wanted in (tree.ROOT / path).read_text()


def test_every_documented_difference_from_keepalived_has_a_reason_a_cost_and_a_remedy():
    assert rows(reference()) and [row[0] for row in rows(reference()) if not is_complete(row)] == []


@pytest.mark.parametrize("column, text", [
    (0, "`smtp_alert`: Mails are sent in order."), (0, "**Mails** are sent in order."), (0, "`smtp_alert`: **Mails**."), (1, ""),
    (2, "The last one counts. Remedy: none."), (2, "The last one counts. Cost: some are late."),
    (2, "The last one counts. Cost: some are late. Remedy: "), (2, "Cost: some are late. Remedy: none.")])
def test_a_row_that_lacks_a_part_is_incomplete(column, text):
    row = ["`smtp_alert`: **Mails** are sent in order.", "sends all at once", "The last one counts. Cost: some are late. Remedy: none."]
    assert is_complete(row)
    row[column] = text
    assert not is_complete(row)


def test_the_overview_gives_advice_and_links_to_every_section_that_has_a_cost():
    overview, sections = parts()
    advice = rows(overview, OVERVIEW_HEAD)
    assert [row for row in advice if len(row) != len(OVERVIEW_HEAD) or not all(cell.strip(" |") for cell in row)] == []
    linked = {anchor for row in advice for anchor in re.findall(r"\]\(#([\w-]+)\)", row[0])}
    assert linked == {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading, text in sections.items() if rows(text)}


def test_the_list_of_tests_covers_exactly_the_documented_differences():
    assert sorted(subjects()) == sorted({difference.lower() for difference, _, _ in listed_tests()})


def test_every_test_listed_for_a_difference_exists():
    assert [(path, name) for _, path, name in listed_tests() if not has_test(path, name)] == []
