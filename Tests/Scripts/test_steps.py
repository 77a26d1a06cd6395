"""Tests of the steps and background jobs of scripts/lab and scripts/test."""

import subprocess
import tempfile
import unittest
from pathlib import Path

HELPERS = Path(__file__).resolve().parents[2] / "scripts/helpers"


class Steps(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def bash(self, script):
        prelude = 'set -euo pipefail; . "$0/jobs.sh"; . "$0/steps.sh"; begin_steps 2 all.log\n'
        command = ["bash", "-c", prelude + script, HELPERS]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True, check=False)

    def test_a_step_prints_one_line_and_logs_its_output(self):
        self.assertRegex(self.bash("step Counting seq 2000").stdout, r"\A\[1/2\] Counting: done in \d+ s\n\Z")
        self.assertIn("\n1999\n2000\n", (self.directory / "all.log").read_text())

    def test_a_failed_step_ends_the_script_and_shows_its_cause_and_the_log(self):
        result = self.bash("fail() { echo the cause; (exit 3); echo too far; }; step Failing fail; step Next true")
        self.assertEqual(result.returncode, 1)
        self.assertEqual(result.stdout, "")
        self.assertIn("the cause\n[1/2] Failing: failed with exit code 3. The full output is in all.log", result.stderr)

    def test_an_idle_job_has_the_lowest_priority(self):
        self.assertEqual(self.bash('start_idle job nice; finish job; cat "$logs/job.log"').stdout, "19\n")

    def test_the_failure_of_an_idle_job_is_reported(self):
        self.assertIn('"job" failed with exit code 1', self.bash("start_idle job false; finish job").stderr)
