"""Tests of the shell lines that the manual and `trivet token create` give to a pipeline."""

import http.server
import os
import re
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
GUIDE = (PROJECT / "docs/guides/deploy-from-ci.md").read_text()


def shell(script, **variables):
    environment = {"PATH": os.environ["PATH"]} | variables
    return subprocess.run(["sh", "-ec", script], env=environment, capture_output=True, text=True, check=False)


class Redirect(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(302)
        self.send_header("Location", "/login")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class Pipelines(unittest.TestCase):
    def test_a_redirect_fails_the_deploy_call(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Redirect))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        for text in [GUIDE, (PROJECT / "Sources/Commands/ImageUpdates/TokenCommand.swift").read_text()]:
            call = re.search(r'curl --http1.*?"id=\$\w+"', text, re.DOTALL).group()
            result = shell(f"{call} --retry 0 http://127.0.0.1:{server.server_port}/")
            self.assertEqual(result.returncode, 47, result.stderr)

    def test_the_gitlab_jobs_stop_at_an_outdated_commit(self):
        repository = self.enterContext(tempfile.TemporaryDirectory())
        commit = "git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m."
        history = shell(f"cd {repository}; git init -q -b main; {commit}; {commit}; git rev-list HEAD")
        jobs = re.findall(r'title=".gitlab-ci.yml".*?\n  script:\s+- (.*?)\n', GUIDE, re.DOTALL)
        self.assertEqual(len(jobs), 2)
        for first_step in jobs:
            results = [
                shell(first_step, CI_REPOSITORY_URL=repository, CI_COMMIT_BRANCH="main", CI_COMMIT_SHA=name).returncode
                for name in history.stdout.split()
            ]
            self.assertEqual(results, [0, 1])
