"""The Chinese page has the commands and the terms of the English pages, and no figures that could go out of date."""

import re

from lab import guide
from lint import tree

PAGE = guide.page("zh-cn.md")
ENGLISH = [path.read_text() for path in (tree.ROOT / "README.md", *(tree.ROOT / "contrib/docs").glob("*.md")) if path.name != "zh-cn.md"]


def prose(text):
    return guide.BLOCK.sub("", text)


def spans(text):
    return set(re.findall(r"`([^`\n]+)`", prose(text)))


def first_column(text):
    return [row[0] for row in guide.rows(text)]


def test_each_code_block_is_one_of_an_english_page():
    english = {block for text in ENGLISH for block in guide.blocks(text)}
    assert len(guide.blocks(PAGE)) >= 5 and [block for block in guide.blocks(PAGE) if block not in english] == []


def test_each_command_in_its_text_is_in_the_text_of_an_english_page():
    assert len(spans(PAGE)) >= 20 and spans(PAGE) - set().union(*map(spans, ENGLISH)) == set()


def test_it_has_the_commands_of_the_table_of_restarting_checks():
    assert first_column(PAGE.partition("的检查脚本\n")[2]) == first_column(guide.page("restarting-checks.md"))


def test_it_has_the_terms_of_the_glossary():
    assert first_column(PAGE.partition("## 术语表")[2]) == first_column(guide.page("operations.md").partition("## Glossary")[2])


def test_it_has_no_figure_with_a_unit():
    assert re.findall(r"\d ?(?:m?s\b|[kMG]i?B|%|毫?秒|分钟)", prose(PAGE)) == []


def test_it_says_that_it_is_machine_translated_and_the_readme_begins_with_its_link():
    assert "机器翻译" in PAGE and "machine-translated" in PAGE
    assert any("(contrib/docs/zh-cn.md)" in line for line in tree.lines("README.md")[:5])
