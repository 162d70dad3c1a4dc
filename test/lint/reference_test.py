"""Sources and documents refer only to what every reader of the repository can look up.

Refused are numbers of issues, and files of notes. RFCs, manuals and files of the repository may be named.
"""

import re

from lint import tree

OUTSIDE = (
    re.compile(r"\b(?:issue|pain|must show) #?\d", re.IGNORECASE),
    re.compile(r"\bbehaviour (?:file|facts?)\b|\bshared research\b", re.IGNORECASE),
)
FILE = re.compile(r"(?<![\w./*-])([\w-]+\.(?:md|tsv))\b")
SOURCE = re.compile(r"(?<![\w./*<-])(\w[\w/]*\.[ch]pp)\b")
COMMENT = re.compile(r"(?:^|\s)(?://+|#)\s(.*)$")
DOCSTRING = re.compile(r'"""(.*?)"""', re.DOTALL)
SOURCES = (*tree.CPP, ".py", ".build", ".sh", "")


def own(*suffixes):
    return [path for path in tree.files(*suffixes) if path.name != "reference_test.py" and path.name != "LICENSE"
            and path.parts[:2] != ("test", "data") and path.parts[:3] != ("test", "fuzz", "corpus")]


def prose(path):
    """Returns the prose of a file: all of a document, or the comments and docstrings of a source."""
    text = (tree.ROOT / path).read_text(errors="replace")
    if path.suffix == ".md":
        return text.splitlines()
    comments = [match[1] for line in text.splitlines() if (match := COMMENT.search(line))]
    if path.suffix not in tree.CPP:
        comments += [line for match in DOCSTRING.finditer(text) for line in match[1].splitlines()]
    return comments


def refused(line):
    return any(pattern.search(line) for pattern in OUTSIDE)


def test_no_text_cites_an_item_number_of_a_list_outside_the_repository():
    wrong = [f"{path}: {line.strip()}" for path in own(".md", *SOURCES) for line in prose(path) if refused(line)]
    assert not wrong, "\n".join(wrong)


def test_referenced_tables_and_documents_exist():
    there = {path.name for path in tree.files()}
    wrong = [f"{path}: {name}" for path in own(".md", *SOURCES) for line in prose(path)
             for name in FILE.findall(line) if name not in there]
    assert not wrong, "\n".join(wrong)


def test_referenced_sources_exist():
    """Matches as much of the path as is given, so that a move or a rename leaves no stale comments."""
    there = {"/".join(path.parts[begin:]) for path in tree.files(*tree.CPP) for begin in range(len(path.parts))}
    named = [(path, name) for path in own(".md", *SOURCES) for line in prose(path) for name in SOURCE.findall(line)]
    wrong = [f"{path}: {name}" for path, name in named if name not in there]
    assert named and not wrong, "\n".join(wrong)


def test_the_patterns_reject_only_external_references():
    for line in ("as issue 4 asks", "one of the behaviour facts"):
        assert refused(line), line
    for line in ("RFC 9568 section 6.1 (version 3)", "HMAC-MD5-96 (RFC 2403)", "an L2 switch", "the packages of EL8"):
        assert not refused(line), line
