"""The files that documents name exist, and the figures of README.md match the benchmarks."""

import re

from lint import tree

# Those of test/data are data.
DOCUMENTS = [path for path in tree.files(".md") if path.parts[:2] != ("test", "data")]
PAGES = "contrib/docs"
NAMED = re.compile(r"`((?:test|contrib|daemon|parser|vrrp|netlink|checkers)/[\w./-]+)")
FENCED = re.compile(r"^ *```\w+\n.*?^ *```$", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\[[^\]]+\]\(([^)\s]+)\)")


def links(document):
    """Where a document's links lead, relative to the root."""
    targets = (target.partition("#")[0] for line in tree.lines(document) for target in LINK.findall(line))
    return [(tree.ROOT / document).parent / target for target in targets if target and "://" not in target]


def test_every_path_in_a_document_exists():
    named = {(document, path.rstrip("./")) for document in DOCUMENTS for line in tree.lines(document)
             for path in NAMED.findall(line)}
    # A module is named without its suffix.
    missing = [(document, path) for document, path in sorted(named)
               if not (tree.ROOT / path).exists() and not list((tree.ROOT / path).parent.glob((tree.ROOT / path).name + "*"))]
    assert named and missing == []


def test_every_link_target_exists():
    followed = [(document, target) for document in DOCUMENTS for target in links(document)]
    assert followed and [(str(document), str(target)) for document, target in followed if not target.exists()] == []


def anchors(path):
    headings = re.findall(r"^#+ (.*)", FENCED.sub("", path.read_text()), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_every_linked_section_exists():
    sections = [(document, *target.split("#")) for document in DOCUMENTS for line in tree.lines(document)
                for target in LINK.findall(line) if "#" in target and "://" not in target]
    missing = [(str(document), page, anchor) for document, page, anchor in sections
               if anchor not in anchors((tree.ROOT / document).parent / (page or document.name))]
    assert sections and missing == []


def test_every_page_is_linked_and_installed_and_links_only_to_installed_files():
    pages = {path for path in DOCUMENTS if path.parent.as_posix() == PAGES}
    linked = {target.resolve() for target in links("README.md")}
    build = (tree.ROOT / PAGES / "meson.build").read_text()
    assert pages and [str(page) for page in pages if (tree.ROOT / page).resolve() not in linked] == []
    pictures = {target.name for page in pages for target in links(page) if target.suffix != ".md"}
    installed = set(re.findall(r"'([\w-]+\.\w+)'", build))
    assert {name for name in installed if name.endswith(".md")} == {page.name for page in pages}
    assert pictures <= installed
    assert [str(target) for page in pages for target in links(page) if target.parent != tree.ROOT / PAGES] == []


def test_every_code_block_of_a_page_is_fenced_and_names_its_language():
    pages = [path for path in DOCUMENTS if path.parent.as_posix() in (".", PAGES)]
    others = [(str(page), block) for page in pages
              for block in re.findall(r"\n\n {4,}\S.*|```.*", FENCED.sub("", (tree.ROOT / page).read_text()))]
    assert pages and others == []


def cells(document):
    return [[cell.strip() for cell in line.strip("|").split(" | ")] for line in tree.lines(document) if line.startswith("| ")]


def test_the_figures_in_the_readme_match_the_benchmarks():
    """Ours and keepalived's, each before its maximum in parentheses."""
    measured = {tuple(cell.partition(" (")[0] for cell in row[1:3]) for row in cells(f"{PAGES}/benchmarks.md")}
    shown = [tuple(row[1:]) for row in cells("README.md") if len(row) == 3 and re.match(r"\d", row[1])]
    assert shown and [figures for figures in shown if figures not in measured] == []
