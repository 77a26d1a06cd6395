"""Tests of what scripts/build prepares before it calls the package manager."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"


class Build(unittest.TestCase):
    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(SCRIPTS, self.project / "scripts")
        target = subprocess.run(["swift", "-print-target-info"], capture_output=True, text=True, check=True).stdout
        swift = self.project / "swift"
        swift.write_text(f"#!/bin/sh\ncat << 'END'\n{target}\nEND\n")
        swift.chmod(0o755)

    def start(self):
        environment = os.environ | {"PATH": f"{self.project}:{os.environ['PATH']}"}
        return subprocess.Popen([self.project / "scripts/build", "--tests"], env=environment, stdout=subprocess.DEVNULL)

    def test_builds_that_start_together_all_succeed_and_remove_outdated_headers(self):
        self.assertEqual(self.start().wait(), 0)
        objects = next(self.project.rglob("standard.h")).parent
        for number in range(5000):
            header = objects / str(number) / "standard.pch"
            header.parent.mkdir()
            header.touch()
            os.utime(header, (0, 0))
        builds = [self.start() for _ in range(8)]
        self.assertEqual([build.wait() for build in builds], [0] * 8)
        self.assertEqual(list(objects.rglob("standard.pch")), [])
