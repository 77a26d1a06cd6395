"""Checks the links and the completeness of the manual. ManualTests.swift checks its commands and YAML."""

import functools
import re
import unittest
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
DOCS = PROJECT / "docs"
READMES = [*PROJECT.glob("Sources/*/README.md"), *PROJECT.glob("examples/*/*.md"), PROJECT / "bench/README.md"]
PAGES = [*PROJECT.glob("*.md"), *DOCS.rglob("*.md"), *READMES]
CODE_BLOCK = re.compile(r"^ *```([^\n]*)\n.*?^ *```$", re.MULTILINE | re.DOTALL)


def prose(page):
    return CODE_BLOCK.sub("", page.read_text())


def anchor(heading):
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


@functools.cache
def anchors(page):
    return {anchor(heading) for heading in re.findall(r"^#+ (.*)", prose(page), re.MULTILINE)}


def leads_somewhere(link, page):
    path, _, fragment = link.partition("#")
    target = (page.parent / path).resolve() if path else page
    return target.exists() and (not fragment or fragment in anchors(target))


def sources(folders=("Sources", "examples")):
    for folder in folders:
        yield from (file for file in (PROJECT / folder).rglob("*") if file.suffix in (".swift", ".sh", ".yml", ".yaml"))


class Manual(unittest.TestCase):
    def assert_none(self, faults):
        self.assertFalse(bool(faults), "\n" + "\n".join(faults))

    def test_every_link_within_the_repository_leads_to_a_file_and_a_heading(self):
        links = [(page, link) for page in PAGES for link in re.findall(r"\]\((?!https://)([^)\s]+)\)", prose(page))]
        self.assertGreater(len(links), 100)
        self.assert_none([f"{page}: {link}" for page, link in links if not leads_somewhere(link, page)])

    def test_every_page_and_heading_that_the_sources_cite_exists(self):
        citation = re.compile(r'(?:"([A-Z][^"\n]*)" in )?(docs/[\w/-]+\.md)(?:#([\w-]+)|, "([A-Z][^"\n]*)")?')
        faults = []
        for file in sources():
            text = re.sub(r"\n *(///?|#) ", " ", file.read_text()).replace('\\"', '"')
            for before, page, fragment, after in citation.findall(text):
                link = f"{page}#{anchor(before or fragment or after)}"
                if not leads_somewhere(link, PROJECT / "README.md"):
                    faults.append(f"{file}: {link}")
        self.assert_none(faults)

    def test_every_code_block_names_a_language_so_that_none_escapes_the_checks(self):
        unchecked = {"", "bash", "shell", "yml"}
        self.assert_none([str(page) for page in PAGES if unchecked & set(CODE_BLOCK.findall(page.read_text()))])

    def test_the_navigation_lists_every_page(self):
        listed = re.findall(r"[\w/-]+\.md$", (PROJECT / "mkdocs.yml").read_text(), re.MULTILINE)
        self.assertCountEqual(listed, [str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")])

    def test_every_built_in_alert_has_a_troubleshooting_entry(self):
        alerts = {name for file in sources(["Sources"]) for name in re.findall(r"- alert: (\w+)", file.read_text())}
        self.assertGreater(len(alerts), 20)
        self.assert_none([name for name in alerts if anchor(name) not in anchors(DOCS / "troubleshooting/alerts.md")])
