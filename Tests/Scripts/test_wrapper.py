"""Tests of the wrapper trivet-docker and the image's entry point, with stand-ins for Docker and the machine."""

import itertools
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

PACKAGING = Path(__file__).resolve().parents[2] / "scripts/packaging"
BERLIN = "/usr/share/zoneinfo/Europe/Berlin"


class Wrapper(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.estate = self.root / "estate"
        for name in ["bin", "etc", "estate"]:
            (self.root / name).mkdir()
        (self.root / "etc/passwd").touch()
        for name in ["trivet-docker", "entry-point"]:
            self.program(name, (PACKAGING / name).read_text().replace("/etc/", f"{self.root}/etc/"))
        self.program("docker", 'if [ "$1" = info ]; then echo "$ENGINE"; else printf "%s\\n" "$@"; fi')
        self.program("uname", 'case ${1:-} in -r) echo "$KERNEL" ;; *) echo "$SYSTEM" ;; esac')
        self.environment = {
            "PATH": f"{self.root}/bin:{os.environ['PATH']}",
            "HOME": str(self.root),
            "TMPDIR": str(self.root),
            "TRIVET_IMAGE": "registry.example/trivet",
            "ENGINE": "Debian",
            "SYSTEM": "Linux",
            "KERNEL": "6.12.0",
        }

    def program(self, name, text):
        path = self.root / "bin" / name
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def output(self, *words, **variables):
        return subprocess.check_output(words, cwd=self.estate, env=self.environment | variables, text=True).strip()

    def values(self, option, **variables):
        """Returns the values that the wrapper gives an option of `docker run`."""
        words = self.output("trivet-docker", "plan", **variables).splitlines()
        return [value for name, value in itertools.pairwise(words) if name == option]

    def in_container(self, script, **variables):
        """Runs a script in Trivet's place, behind the entry point and with the wrapper's variables."""
        passed = dict(value.split("=", 1) for value in self.values("--env", **variables) if "=" in value)
        self.program("trivet", script)
        return self.output("entry-point", **variables | passed)

    def test_the_container_has_the_time_zone_of_the_machine(self):
        zone, clock = self.root / "etc/localtime", "date --date=@1799067800 +%T"
        for install in [os.symlink, shutil.copy]:
            with self.subTest(install.__name__):
                zone.unlink(missing_ok=True)
                install(BERLIN, zone)
                self.assertEqual(self.in_container(clock), "14:03:20")
                self.assertEqual(self.in_container(clock, TZ="Asia/Tokyo"), "22:03:20")

    def test_git_accepts_your_repository_although_the_container_shows_another_owner(self):
        self.output("git", "init", "--quiet")
        git = "GIT_TEST_ASSUME_DIFFERENT_OWNER=1 git rev-parse --git-dir 2> /dev/null || echo refused"
        self.assertEqual(self.in_container(git), ".git")
        self.program("id", f"echo {os.getuid() + 1}")
        self.assertEqual(self.in_container(git), "refused")

    def test_the_history_of_a_worktree_is_mounted(self):
        main = self.root / "main"
        self.output("git", "init", "--quiet", main)
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
        self.output("git", "-C", main, *identity, "commit", "--allow-empty", "-m.")
        self.output("git", "-C", main, "worktree", "add", "--quiet", self.estate)
        self.assertIn(f"{main}/.git:{main}/.git", self.values("--volume"))

    def test_each_kind_of_docker_gets_an_agent_and_a_user_that_work_there(self):
        own, relayed, you = "/tmp/agent", "/run/host-services/ssh-auth.sock", [f"{os.getuid()}:{os.getgid()}"]
        cases = [
            ("Darwin", "24.1.0", "Docker Desktop", relayed, you, "bridge"),
            ("Linux", "6.12.0", "Docker Desktop", relayed, [], "bridge"),
            ("Linux", "6.6.87.2-microsoft-standard-WSL2", "Docker Desktop", own, you, "bridge"),
            ("Linux", "6.12.0", "Debian [name=rootless]", own, [], "bridge"),
            ("Linux", "6.12.0", "Debian", own, you, "host"),
        ]
        for system, kernel, engine, agent, user, network in cases:
            with self.subTest(kernel=kernel, engine=engine):
                machine = {"SYSTEM": system, "KERNEL": kernel, "ENGINE": engine, "SSH_AUTH_SOCK": own}
                self.assertIn(f"{agent}:/run/ssh-agent", self.values("--volume", **machine))
                self.assertEqual(self.values("--user", **machine), user)
                self.assertEqual(self.values("--network", **machine), [network])
