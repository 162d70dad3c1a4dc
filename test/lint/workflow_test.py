"""The workflow for a forge runs the commands that the documents show."""

import re

from lab import guide
from lint import tree

WORKFLOW = (tree.ROOT / ".github/workflows/ci.yml").read_text()


def job(name):
    return re.search(rf"^  {name}:\n(.*?)(?=^  \w|\Z)", WORKFLOW, re.MULTILINE | re.DOTALL)[1]


def commands_of(name):
    """Returns the steps of a job that have no name, because they are one command."""
    return re.findall(r"(?m)^ +- run: (.*)", job(name))


def test_two_jobs_run_the_blocks_of_the_readme():
    blocks = guide.shell_blocks((tree.ROOT / "README.md").read_text())
    assert [commands_of("demo"), commands_of("switch")] == [[line.partition("#")[0].strip() for line in lines] for lines in blocks]


def test_the_image_is_built_and_saved_as_its_page_says():
    shown = [block.split() for block in guide.blocks(guide.page("container.md")) if block.startswith(("podman build", "podman save"))]
    assert len(shown) == 2 and all(" ".join(words) in " ".join(job("image").split()) for words in shown)


def test_the_scripts_that_it_calls_are_programs_of_the_project():
    called = set(re.findall(r"(?:run: |\$\(|\) )((?:contrib|test|\.ci)/[\w/]+)", WORKFLOW))
    assert {".ci/run", "contrib/release"} <= called and [name for name in called if not (tree.ROOT / name).stat().st_mode & 0o100] == []
