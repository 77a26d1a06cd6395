"""Tests of the checks in scripts/checks."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"


class ScriptTest(unittest.TestCase):
    def file(self, text):
        path = Path(self.enterContext(tempfile.TemporaryDirectory())) / "input"
        path.write_text(text)
        return path

    def script(self, name, *arguments):
        return subprocess.run([SCRIPTS / name, *arguments], capture_output=True, text=True, check=False)


class LongFunctions(ScriptTest):
    def test_fifty_lines_pass_and_one_more_fails(self):
        for head in [
            "func a() {",
            "package init(\n    a: Int\n) {",
            "var a: Int {",
            "@Test func `a b`()\n    throws\n{",
        ]:
            for length, status in [(50, 0), (51, 1)]:
                body = "    a()\n" * (length - head.count("\n") - 2)
                self.assertEqual(
                    self.script("checks/long-functions", self.file(f"{head}\n{body}}}\n")).returncode, status, head
                )


class Shell(ScriptTest):
    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.project / "scripts/checks").mkdir(parents=True)
        (self.project / "Sources").mkdir()
        self.write("Old.swift", 'Command("sh", ["-c", script])\n')
        self.write("old.sh", "true\ntrue\n")
        self.assertEqual(self.check("--update").returncode, 0)

    def write(self, name, text):
        (self.project / "Sources" / name).write_text(text)

    def check(self, *options):
        return self.script("checks/shell", *options, self.project)

    def test_each_form_of_new_inline_shell_fails(self):
        for code in [
            'Command(\n    "bash",\n    arguments\n)',
            '["nice", "/bin/sh", "-ec", script]',
            '["bash", "-o", "pipefail", "-c", script]',
            '"exec sh -c \\(script)"',
            "connector.command(for: host, script: script)",
        ]:
            self.write("New.swift", code)
            result = self.check()
            self.assertEqual(result.returncode, 1, code)
            self.assertIn("Sources/New.swift: 1 shell commands instead of 0", result.stderr)

    def test_comments_and_other_programs_pass(self):
        self.write("New.swift", '/// Like `sh -c`.\nCommand("ssh", ["-c", cipher])\n"ssh -c x"\n["sh", "sql"]\n')
        self.assertEqual(self.check().returncode, 0)

    def test_a_shell_file_may_neither_grow_nor_appear(self):
        self.write("old.sh", "true\ntrue\ntrue\n")
        self.write("new.sh", "true\n")
        errors = self.check().stderr
        self.assertIn("Sources/old.sh: 3 lines instead of 2", errors)
        self.assertIn("Sources/new.sh: 1 lines instead of 0", errors)

    def test_removed_shell_cannot_return_once_the_baseline_is_updated(self):
        self.write("old.sh", "true\n")
        self.assertIn("--update", self.check().stderr)
        self.check("--update")
        self.assertEqual(self.check().returncode, 0)
        self.write("old.sh", "true\ntrue\n")
        self.assertEqual(self.check().returncode, 1)
