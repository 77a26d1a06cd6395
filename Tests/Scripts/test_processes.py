"""Tests, scripts and benchmarks end only the processes that they have started."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[1] / "Doubles/process"


class BackgroundProcesses(unittest.TestCase):
    def setUp(self):
        self.records = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *words):
        environment = {**os.environ, "TRIVET_TEST_PROCESSES": str(self.records)}
        return subprocess.call([PROGRAM, *words], env=environment, stdout=subprocess.DEVNULL)

    def start(self, name):
        self.assertEqual(self.call("start", name, "sleep", "600"), 0)
        self.addCleanup(self.call, "stop", name)
        return (self.records / name).read_text()

    def test_a_stopped_process_has_ended(self):
        (self.records / "copy").write_text(self.start("ours"))
        self.call("stop", "ours")
        self.assertNotEqual(self.call("id", "copy"), 0)

    def test_a_process_with_the_same_command_line_survives(self):
        self.start("ours")
        self.start("theirs")
        self.call("stop", "ours")
        self.assertEqual(self.call("id", "theirs"), 0)

    def test_a_process_that_reuses_a_recorded_id_survives(self):
        (self.records / "stale").write_text(re.sub(r" \d+", " 1", self.start("theirs")))
        self.call("stop", "stale")
        self.assertEqual(self.call("id", "theirs"), 0)

    def test_stopping_a_process_that_never_started_succeeds(self):
        self.assertEqual(self.call("stop", "unknown"), 0)
