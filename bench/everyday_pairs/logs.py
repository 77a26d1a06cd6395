"""Reads and searches the containers' logs, the visitors' requests and the events."""

import json
import re
import secrets
import shlex
import time
from functools import partial
from urllib.parse import urlencode

from full_size.processes import Failure, retry, run
from full_size.stacks import HEALTH_CHECK, IMAGES, WORKER_COMMAND, WORKER_IMAGE

from .console import time_page
from .lab import PREFIX, expect
from .suite import Pair, Suite
from .timing import Sample

# The format of `seq` for a line of 100 bytes.
LINE = "entry %09.0f level=info method=GET path=/forecast/tomorrow status=200 took=12ms agent=Firefox/140"
ENTRY = re.compile(rb"entry (\d{9}) ")
# The search matches the nine oldest lines of each container, so it must read everything.
PATTERN, MATCHES = "entry 00000000[1-9] ", 9
DOWNLOAD_LINES = 50_000


class Logs(Suite):
    """A container on each host has written numbered lines. The plain tool reads one host after the other."""

    stack = f"{PREFIX}-logs"
    service = f"{stack}_app"

    def pairs(self) -> list[Pair]:
        size, searching = f"{50 * self.scale} MB", "docker logs into grep"
        download = f"{DOWNLOAD_LINES:,} lines of {size}"
        return [
            Pair("logs-all", size, self.read_all, "docker logs", partial(self.read_all, False)),
            Pair("logs-tail", f"100 lines of {size}", self.tail, "docker logs", partial(self.tail_plainly, 100)),
            Pair("logs-grep", size, self.search, searching, self.search_plainly, aims_at_half=True),
            Pair("console-logs-grep", size, partial(self.search, in_console=True), searching, self.search_plainly),
            Pair("console-logs-download", download, self.download, "docker logs", self.download_plainly),
        ]

    def set_up(self) -> None:
        self.lines = 500_000 * self.scale // len(self.lab.hosts)
        service = {
            "image": WORKER_IMAGE,
            "command": ["sh", "-c", f"trap exit TERM; seq -f '{LINE}' {self.lines}; sleep infinity & wait"],
            "deploy": {"mode": "global"},
            # Docker would otherwise keep only 100 MB of each container.
            "logging": {"driver": "local", "options": {"max-size": "1g", "max-file": "2"}},
        }
        self.lab.write_stack(self.stack, {"app": service})
        self.lab.apply()
        retry(partial(self.tail_plainly, 1), seconds=self.lab.limit, pause=5)

    def docker_logs(self, options: str = "", then: str = "") -> list[str]:
        container = f"$(docker ps -q -f label=com.docker.swarm.service.name={self.service})"
        return self.lab.on_each_host(f"docker logs {options} {container} {then}")

    def entries(self) -> tuple[int, int]:
        """Returns the count and the sum of the line numbers in the output."""
        count = total = 0
        with self.lab.output.open("rb") as output:
            while lines := output.readlines(1 << 20):
                numbers = ENTRY.findall(b"".join(lines))
                count += len(numbers)
                total += sum(map(int, numbers))
        return count, total

    def check(self, first: int, last: int) -> None:
        """Checks that the output has these lines of every container."""
        numbers, hosts = range(first, last + 1), len(self.lab.hosts)
        expect("the count and sum of the line numbers", self.entries(), (hosts * len(numbers), hosts * sum(numbers)))

    def check_end(self, count: int) -> None:
        """Checks the last lines of the merged log, in which any container may have written last."""
        if (found := self.entries()[0]) < count:
            raise Failure(f"wrong result: the output has {found} lines instead of {count}")
        self.lab.expect_output(f"entry {self.lines:09} ")

    def read_all(self, is_ours: bool = True) -> Sample:
        lab = self.lab
        sample = lab.time_trivet("logs", self.service, "--tail", "all") if is_ours else lab.time(self.docker_logs())
        self.check(1, self.lines)
        return sample

    def tail(self) -> Sample:
        sample = self.lab.time_trivet("logs", self.service, "--tail", "100")
        self.check_end(100)
        return sample

    def tail_plainly(self, count: int, options: str = "") -> Sample:
        sample = self.lab.time(self.docker_logs(f"--tail {count} {options}"))
        self.check(self.lines - count + 1, self.lines)
        return sample

    def search(self, in_console: bool = False) -> Sample:
        if in_console:
            sample = time_page(self.lab, f"/logs?{urlencode({'grep': PATTERN, 'name': self.service})}")
        else:
            sample = self.lab.time_trivet("logs", self.service, "--grep", PATTERN, "--timeout", "300")
        self.check(1, MATCHES)
        return sample

    def search_plainly(self) -> Sample:
        sample = self.lab.time(self.docker_logs(then=f"| grep -E '{PATTERN}'"))
        self.check(1, MATCHES)
        return sample

    def download(self) -> Sample:
        sample = time_page(self.lab, f"/log?log={self.service}")
        self.check_end(DOWNLOAD_LINES)
        return sample

    def download_plainly(self) -> Sample:
        return self.tail_plainly(DOWNLOAD_LINES // len(self.lab.hosts), "--timestamps")


class Requests(Suite):
    """A client in each host's network has requested numbered pages from that host's edge."""

    stack = f"{PREFIX}-visited"
    rare_path = "/rare/"

    def pairs(self) -> list[Pair]:
        size = f"{20_000 * self.scale:,} requests"
        return [
            Pair("requests-summary", size, self.summarise, "zcat into awk", self.summarise_plainly),
            Pair("requests-path", size, self.search, "zcat into grep", partial(self.search, False)),
            Pair("console-traffic", size, self.show_traffic, "zcat into awk", self.summarise_plainly),
        ]

    def set_up(self) -> None:
        lab = self.lab
        # The hosts keep the requests of earlier runs, so each run has a route of its own.
        self.route = f"{PREFIX}-{secrets.token_hex(4)}.example"
        service = {"image": f"{IMAGES}/almanac:1", "healthcheck": HEALTH_CHECK}
        lab.write_stack(self.stack, {"web": service}, settings=f"routes: {{ {self.route}: 'web:80' }}")
        lab.apply()
        self.start = int(time.time())
        self.since = time.strftime("%FT%TZ", time.gmtime(self.start))
        each = 20_000 * self.scale // len(lab.hosts)
        self.total = each * len(lab.hosts)
        curl = ["curl", "--silent", "--noproxy", "*", "--max-time", "30", "--header", f"Host: {self.route}"]
        clients = []
        for host in lab.hosts:
            pages = [f"http://{lab.addresses[host]}{path}" for path in (f"{self.rare_path}1", f"/page/[2-{each}]")]
            clients.append(shlex.join(lab.in_network(host, "timeout", str(lab.limit), *curl, *pages)))
        run(["sh", "-c", "".join(f"{client} > /dev/null & " for client in clients) + "wait"], timeout=lab.limit + 10)
        retry(self.summarise_plainly, seconds=60)

    def archive(self, reader: str) -> list[str]:
        files = f"find /var/lib/trivet-requests -name '*.tsv*' -newermt @{self.start - 1}"
        return self.lab.on_each_host(f"{files} -exec zcat -f {{}} + | {reader}")

    def check_total(self, count: int) -> None:
        # Trivet's own checks of the front page add a few requests.
        if not self.total <= count <= self.total * 1.01:
            raise Failure(f"wrong result: {count} requests were counted instead of {self.total}")

    def summarise(self) -> Sample:
        sample = self.lab.time_trivet("requests", "--summary", "--since", self.since, "--format", "json")
        routes = json.loads(self.lab.output.read_text())
        self.check_total(sum(route["requests"] for route in routes if route["route"] == self.route))
        return sample

    def summarise_plainly(self) -> Sample:
        # The columns are the time, status, duration, size, whether an error was planned, and the route.
        program = (
            "{ n[$6]++; sent[$6] += $4; bad[$6] += ($2 >= 500) } END { for (r in n) print r, n[r], bad[r], sent[r] }"
        )
        sample = self.lab.time(self.archive(f"awk -F '\\t' '{program}'"))
        rows = [line.split() for line in self.lab.output.read_text().splitlines()]
        self.check_total(sum(int(row[1]) for row in rows if row[0] == self.route))
        return sample

    def search(self, is_ours: bool = True) -> Sample:
        lab = self.lab
        if is_ours:
            sample = lab.time_trivet("requests", "--path", self.rare_path, "--since", self.since)
        else:
            sample = lab.time(self.archive(f"grep -F {self.rare_path}"))
        found = [line for line in lab.output.read_text().splitlines() if self.route in line]
        expect("the number of matching requests", len(found), len(lab.hosts))
        return sample

    def show_traffic(self) -> Sample:
        sample = time_page(self.lab, f"/routes?route={self.route}")
        self.lab.expect_output(self.route)
        self.lab.expect_output("Requests per minute")
        return sample


class Events(Suite):
    """The plain tool reads as many entries from the hosts' journals, because Docker keeps no lasting events."""

    def pairs(self) -> list[Pair]:
        self.count = 50 * self.scale
        return [
            Pair("events", f"{self.count} events", self.list_events, "journalctl", self.list_plainly),
            Pair("console-events", f"the newest of {self.count} events", self.show, "journalctl", self.list_plainly),
        ]

    def set_up(self) -> None:
        """Adds the missing events by changing a quota, which is the fastest command that records one."""
        lab, stack = self.lab, f"{PREFIX}-events"
        if (missing := self.count - len(lab.query("events", "--limit", str(self.count)))) > 0:
            service = {"image": WORKER_IMAGE, "command": WORKER_COMMAND, "volumes": ["data:/data"]}
            lab.write_stack(stack, {"app": service}, ["data"])
            lab.apply()
            for number in range(missing):
                lab.trivet("volume", "quota", f"{stack}_data", f"{100 + number}M")

    def list_events(self) -> Sample:
        sample = self.lab.time_trivet("events", "--limit", str(self.count), "--format", "json")
        expect("the number of events", len(json.loads(self.lab.output.read_text())), self.count)
        return sample

    def show(self) -> Sample:
        sample = time_page(self.lab, "/events")
        self.lab.expect_output('<ol class="news"><li>')
        return sample

    def list_plainly(self) -> Sample:
        each = self.count // len(self.lab.hosts)
        sample = self.lab.time(self.lab.on_each_host(f"journalctl --lines {each} --output json"))
        expect("the number of entries", len(self.lab.output.read_text().splitlines()), each * len(self.lab.hosts))
        return sample
