"""Tests of the scripts that decide whether a run of scripts/test passes."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
SCHEDULE = """
required 5 Site/it serves
rotating 80 Site/it deploys
rotating 80 Site/it scales
drill 60 Power/one is off
drill 60 Power/all are off
long 900 Kernel/it boots
"""


def passed(*names):
    return "".join(f'✔ Test "{name}" passed after 1.5 seconds.\n' for name in names)


class ScriptTest(unittest.TestCase):
    def file(self, text):
        path = Path(self.enterContext(tempfile.TemporaryDirectory())) / "input"
        path.write_text(text)
        return path

    def script(self, name, *arguments):
        return subprocess.run([SCRIPTS / name, *arguments], capture_output=True, text=True, check=False)


class Schedule(ScriptTest):
    def schedule(self, action, *texts, turn=0):
        return self.script(
            "schedule", action, *map(self.file, texts), f"--turn={turn}", "--schedule", self.file(SCHEDULE)
        )

    def test_each_turn_has_the_required_tests_another_share_and_another_drill(self):
        self.assertEqual(self.schedule("select").stdout, "Site/`it serves`|Site/`it deploys`|Power/`one is off`\n")
        self.assertEqual(
            self.schedule("select", turn=1).stdout, "Site/`it serves`|Site/`it scales`|Power/`all are off`\n"
        )

    def test_the_required_tests_can_be_chosen_alone(self):
        result = self.script("schedule", "select", "--scope=required", "--schedule", self.file(SCHEDULE))
        self.assertEqual(result.stdout, "Site/`it serves`\n")

    def test_a_passing_run_names_the_tests_that_it_did_not_choose(self):
        result = self.schedule("report", passed("it serves", "it deploys", "one is off"))
        self.assertEqual(result.returncode, 0)
        self.assertIn("(3):\n  Site/it scales\n  Power/all are off\n  Kernel/it boots\n", result.stdout)

    def test_a_required_test_that_did_not_run_fails_the_run(self):
        for log in ["", '➜ Test "it serves" skipped.\n', "left out: it serves\n" + passed("it serves")]:
            result = self.schedule("report", log + passed("it deploys", "one is off"))
            self.assertEqual(result.returncode, 1)
            self.assertIn("Had to run, but did not (1):\n  Site/it serves", result.stdout)

    def test_the_deadline_may_leave_out_a_drill(self):
        result = self.schedule("report", passed("it serves", "it deploys") + "left out: one is off\n")
        self.assertEqual(result.returncode, 0)
        self.assertIn("the time was up (1):\n  Power/one is off", result.stdout)

    def test_a_failed_test_passes_only_by_a_second_attempt_and_is_then_called_flaky(self):
        first = passed("it serves", "it deploys") + '✘ Test "one is off" failed after 2.0 seconds with 1 issue.\n'
        self.assertEqual(self.schedule("failed", first).stdout, "Power/`one is off`\n")
        self.assertEqual(self.schedule("report", first, "").returncode, 1)
        result = self.schedule("report", first, passed("one is off"))
        self.assertEqual(result.returncode, 0)
        self.assertIn("second attempt (1):\n  Power/one is off", result.stdout)

    def test_a_test_that_the_schedule_lacks_and_one_that_is_gone_are_both_named(self):
        result = self.schedule("check", "EndToEndTests.EndToEnd/Site/`it is new`(host:)\n")
        self.assertEqual(result.returncode, 1)
        self.assertIn("Site/it is new", result.stdout)
        self.assertIn("Site/it serves", result.stdout)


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
