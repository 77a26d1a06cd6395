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
        shutil.copy(SCRIPTS.parent / "Package.swift", self.project)
        swift = self.project / "swift"
        swift.write_text(f"#!/bin/sh\ncat << 'END'\n{target}\nEND\n")
        swift.chmod(0o755)

    def start(self):
        environment = os.environ | {"PATH": f"{self.project}:{os.environ['PATH']}", "XDG_CACHE_HOME": str(self.project)}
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


class SharedLibraries(unittest.TestCase):
    """Runs the wrapper with a compiler that records its calls and writes its source into each product."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "cache").mkdir()
        self.calls = self.root / "calls"
        self.calls.touch()
        compiler = self.root / "swiftc"
        compiler.write_text(
            f"#!/bin/sh\necho >> {self.calls}\n"
            "xargs cat < Part.build/sources | tee Part.build/a.swift.o Modules/Part.swiftmodule Modules/Part.swiftdoc\n"
        )
        compiler.chmod(0o755)

    def compile(self, clone, text="first", folder=".build/checkouts/part", pins="1", option="-Onone"):
        """Returns whether the compiler ran."""
        clone = self.root / clone
        products, source = clone / ".build/debug", clone / folder / "a.swift"
        for directory in (products / "Part.build", products / "Modules", source.parent):
            directory.mkdir(parents=True)
        source.write_text(text)
        (products / "Part.build/sources").write_text(f"{source}\n")
        environment = os.environ | {"TRIVET_SWIFTC": str(self.root / "swiftc"), "TRIVET_PINS": pins}
        environment |= {"TRIVET_OBJECTS": str(self.root / "cache"), "TRIVET_CLONE": str(clone)}
        words = ["-module-name", "Part", "-emit-module-path", products / "Modules/Part.swiftmodule", option]
        words += ["-output-file-map", products / "Part.build/map.json", f"@{products}/Part.build/sources"]
        before = self.calls.read_text()
        command = [SCRIPTS / "helpers/swiftc", *words]
        subprocess.run(command, env=environment, cwd=products, check=True, capture_output=True)
        for product in ("Part.build/a.swift.o", "Modules/Part.swiftmodule"):
            self.assertEqual((products / product).read_text(), text)
        return self.calls.read_text() != before

    def test_a_second_clone_gets_a_library_without_compiling_it(self):
        self.assertEqual([self.compile("one"), self.compile("two")], [True, False])

    def test_a_library_is_compiled_again_for_another_source_option_or_pin(self):
        self.compile("one")
        self.assertTrue(self.compile("source", text="second"))
        self.assertTrue(self.compile("option", option="-O"))
        self.assertTrue(self.compile("pin", pins="2"))

    def test_the_projects_own_modules_are_always_compiled(self):
        self.assertEqual([self.compile(clone, folder="Sources") for clone in ("one", "two")], [True, True])
