"""Sends a browser's requests to `trivet console` on the loopback address."""

import http.client
import re
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from urllib.parse import urlencode

from full_size.labs import TRIVET
from full_size.processes import Failure, retry

from .lab import Lab
from .timing import CHUNK, TICKS, Sample, Stopwatch, end


class Console:
    """One process serves one measurement, so that it has no cached pages and its peak memory belongs to the request."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.cookie = ""
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.port = int(probe.getsockname()[1])
        self.log = lab.work / "console.log"
        with self.log.open("wb") as log:
            words = [TRIVET, "console", "--port", str(self.port)]
            null = subprocess.DEVNULL
            self.process = subprocess.Popen(words, stdin=null, stdout=log, stderr=log, start_new_session=True)

    def close(self) -> None:
        end(self.process)

    def request(self, path: str, form: dict[str, str] | None = None) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=self.lab.limit)
        headers = {"Origin": f"http://127.0.0.1:{self.port}", "Cookie": self.cookie}
        if form:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        connection.request("POST" if form else "GET", path, urlencode(form) if form else None, headers)
        response = connection.getresponse()
        if response.status != (303 if form else 200):
            raise Failure(f"the console responded to {path} with {response.status}: {response.read()[-1000:]!r}")
        return response

    def log_in(self) -> None:
        if not (link := re.search(r"/enter#(\S+)\s", self.log.read_text())):
            raise Failure(f"the console has printed no link: {self.log.read_text()}")
        self.cookie = self.request("/enter", {"code": link[1]}).headers["Set-Cookie"].partition(";")[0]

    def cpu(self) -> float:
        """Returns the CPU seconds of the console and of the commands that it has run."""
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(") ")[2].split()
        return sum(map(int, fields[11:15])) / TICKS

    def time(self, visit: Callable[[Stopwatch], None]) -> Sample:
        retry(self.log_in, seconds=30, pause=0.1)
        retry(lambda: self.request("/").read(), seconds=30, pause=0.5)
        # The first snapshot of the estate may lack parts, such as its volumes and backups.
        time.sleep(3)
        before = self.cpu()
        watch = Stopwatch(self.lab.limit)
        visit(watch)
        times = watch.stop()
        peak = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[0]
        return Sample(*times, cpu=self.cpu() - before, megabytes=int(peak) / 1024)


def time_page(lab: Lab, path: str) -> Sample:
    """Times a page or a download, and writes it to the lab's output file."""

    def visit(watch: Stopwatch) -> None:
        with console.request(path) as response, lab.output.open("wb") as output:
            while chunk := response.read1(CHUNK):
                watch.note_output()
                watch.check_limit()
                output.write(chunk)

    lab.settle()
    with closing(Console(lab)) as console:
        return console.time(visit)


def time_action(lab: Lab, action: str, subject: str, answer: str = "") -> Sample:
    """Times a button, from its confirmation until its page says "done"."""

    def visit(watch: Stopwatch) -> None:
        path = console.request(f"/do/{action}", {"on": subject, "answer": answer, "sure": "yes"}).headers["Location"]
        shown = ""
        while True:
            page = console.request(path).read().decode()
            if not (found := re.search(r'</h1>\s*<p>(.*?)</p>\s*<pre class="steps">(.*?)</pre>', page, re.S)):
                raise Failure(f"the console's page {path} shows no action: {page[-1000:]}")
            state, steps = found.groups()
            if ">done<" in state:
                return
            if ">running<" not in state:
                raise Failure(f"the console's action {action} ended with {state}:\n{steps[-3000:]}")
            if steps != shown:
                shown = steps
                watch.note_output()
            watch.check_limit()
            time.sleep(0.1)

    lab.settle()
    with closing(Console(lab)) as console:
        return console.time(visit)
