"""Compares docs/internals/architecture.md with the imports of the sources."""

import re
import unittest
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]


def imports():
    """Each of Trivet's Swift modules, with those that it imports."""
    found = {}
    for file in (PROJECT / "Sources").rglob("*.swift"):
        names = re.findall(r"^(?:[@\w]+ )*import (\w+)$", file.read_text(), re.MULTILINE)
        found.setdefault(file.relative_to(PROJECT).parts[1], set()).update(names)
    return {module: names & found.keys() for module, names in found.items()}


def below(module, graph):
    return graph[module].union(*(below(other, graph) for other in graph[module]))


def arrows():
    """The imports that do not follow from others, in Mermaid's syntax."""
    graph = imports()
    for module in sorted(graph, key=lambda module: (-len(below(module, graph)), module)):
        if direct := graph[module].difference(*(below(other, graph) for other in graph[module])):
            yield f"{module} --> {' & '.join(sorted(direct))}"


class Architecture(unittest.TestCase):
    page = (PROJECT / "docs/internals/architecture.md").read_text()

    def test_the_diagram_shows_the_imports_of_the_modules(self):
        self.assertCountEqual(re.findall(r"\w+ --> .*", self.page), arrows())

    def test_no_shared_type_is_noncopyable_because_swift_would_skip_its_deinit(self):
        declaration = re.compile(r"package (struct|enum) [^{]*~Copyable")
        files = (PROJECT / "Sources").rglob("*.swift")
        self.assertEqual([file.name for file in files if declaration.search(file.read_text())], [])

    def test_the_table_describes_every_module(self):
        self.assertEqual([module for module in imports() if f"\n| `{module}` |" not in self.page], [])
