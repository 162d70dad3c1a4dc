"""Each difference from keepalived in PAGE has tests that test/lint/differences.tsv names, and each row a reason and a cost."""

import pathlib

import tree

PAGE = pathlib.Path("contrib/docs/differences.md")
TESTS = pathlib.Path("test/lint/differences.tsv")
HEAD = ["what", "keepalived", "Sempervivum", "why", "who could be worse off"]


def rows():
    """The cells of each row of the tables, without their heads."""
    cells = [[cell.strip() for cell in line.strip("|").split(" | ")] for line in tree.lines(PAGE) if line.startswith("| ")]
    return [row for row in cells if row != HEAD]


def unnoticeable():
    """The subject of each item in the lists of differences that have no known cost, and so no row."""
    return {line.removeprefix("* ").partition(": ")[0] for line in tree.lines(PAGE) if line.startswith("* ")}


def listed_tests():
    """(difference, file, test) for each line of the list."""
    return [line.split("\t") for line in tree.lines(TESTS)]


def has_test(path, name):
    """Whether the file has that test: a pytest or Catch2 case, or what a machine's test prints."""
    wanted = f'TEST_CASE("{name}"' if path.endswith(".cpp") else f"def {name}(" if name.startswith("test_") else name
    return wanted in (tree.ROOT / path).read_text()


def test_every_documented_difference_from_keepalived_has_a_reason_and_a_cost():
    assert [row[0] for row in rows() if len(row) != len(HEAD) or not all(cell.strip(" |") for cell in row)] == []


def test_the_list_of_tests_covers_exactly_the_documented_differences():
    assert {row[0] for row in rows()} | unnoticeable() == {difference for difference, _, _ in listed_tests()}


def test_every_test_listed_for_a_difference_exists():
    assert [(path, name) for _, path, name in listed_tests() if not has_test(path, name)] == []
