"""The lab with PostgreSQL, and the clients that note its acknowledged rows."""

import json
import os
import re
import subprocess
import tempfile
import time
from itertools import count, pairwise
from types import TracebackType

from full_size.labs import HOSTS, LABS, PROJECT, TRIVET
from full_size.processes import Failure, retry, run, say

PASSWORD = "bench"
MEMBER_CERTIFICATE = "PGSSLCERT=/etc/trivet/postgres/cert.pem PGSSLKEY=/etc/trivet/postgres/key.pem"
SETTINGS = "monitoring: off\npostgres: { databases: { forum: { password: !secret forum-db } } }\n"


class PostgresLab:
    name = "bench-postgres"
    directory = LABS / name
    estate = directory / "estate/trivet.yaml"

    def control(self, verb: str, *words: str) -> None:
        run([TRIVET, "lab", verb, "--name", self.name, *words])

    def trivet(self, *words: str, stdin: str = "") -> str:
        key = self.directory / "age.key"
        return run(["env", f"TRIVET_ESTATE={self.estate}", f"TRIVET_KEY={key}", TRIVET, *words], stdin)

    def on(self, host: str, script: str) -> str:
        return run([TRIVET, "lab", "shell", "--name", self.name, host, "--", "sh", "-ec", script])

    def network(self, host: str) -> str:
        number = json.loads((self.directory / "lab.json").read_text())["number"]
        return f"tl{number}-{host}"

    def in_network(self, host: str, *words: str) -> list[str]:
        return ["ip", "netns", "exec", self.network(host), *words]

    def address(self, host: str) -> str:
        return str(re.findall(rf"{host}: .*address: ([0-9.]+)", self.estate.read_text())[0])

    def sql(self, statements: str) -> list[str]:
        return self.trivet("db", "shell", "forum", stdin=f"\\set QUIET on\n\\a\n\\t\n{statements}").split()

    def prepare(self) -> None:
        say(f"preparing the lab {self.name}")
        if not self.estate.exists():
            self.control("up", "--hosts", "3")
            self.estate.write_text(
                re.sub(r"(address: [0-9.]+)", r"\1, disks: [/dev/vdb]", self.estate.read_text()) + SETTINGS
            )
            self.trivet("init")
            self.trivet("secret", "set", "forum-db", stdin=PASSWORD)
        self.control("start", "--all")
        self.trivet("apply", "--yes")
        self.await_health()

    def primary(self) -> str:
        """Returns the primary's host, or fails unless PostgreSQL has all its members."""
        status = json.loads(self.trivet("db", "status", "--format", "json"))["postgres"]["status"]
        if "refusal" in status:
            raise Failure(status["refusal"])
        return str(status["primary"])

    def await_health(self) -> str:
        """Waits until the whole estate is healthy, and returns the primary's host."""
        retry(lambda: self.trivet("status"), seconds=420, pause=2)
        retry(self.primary)
        return self.primary()


class Ledgers:
    """A client on each host. Leaving the `with` block checks that every acknowledged row exists."""

    def __init__(self, lab: PostgresLab, seconds: int) -> None:
        self.lab = lab
        lab.sql("DROP TABLE IF EXISTS ledger; CREATE TABLE ledger (number bigint PRIMARY KEY);")
        self.directory = tempfile.TemporaryDirectory()
        self.seconds = seconds
        self.first_numbers = count(0, 10**9)
        self.clients = {host: self.start(host) for host in HOSTS}

    def start(self, host: str) -> subprocess.Popen[bytes]:
        client = ["env", f"PGPASSWORD={PASSWORD}", str(PROJECT / "Tests/Drills/clients/postgres-ledger")]
        words = self.lab.in_network(host, *client, str(next(self.first_numbers)), str(self.seconds))
        with open(f"{self.directory.name}/{host}", "a") as output:
            return subprocess.Popen(words, stdout=output)

    def entries(self, host: str) -> list[tuple[str, float]]:
        with open(f"{self.directory.name}/{host}") as lines:
            return [(line.split()[0], float(line.split()[1])) for line in lines if line.endswith("\n")]

    def longest_pause(self, hosts: list[str], since: float) -> float:
        """Returns the longest time from `since` until now in which one of these hosts' clients had no commit."""
        pauses = []
        for host in hosts:
            times = [since, *(at for _, at in self.entries(host) if at > since), time.time()]
            pauses += [later - earlier for earlier, later in pairwise(times)]
        return max(pauses)

    def await_commits(self, hosts: list[str], seconds: int = 120) -> None:
        """Waits until each of these hosts' clients has had a hundred further commits."""
        for host in hosts:
            # A host that has lost power returns with a new network.
            if not os.path.samefile(f"/proc/{self.clients[host].pid}/ns/net", f"/run/netns/{self.lab.network(host)}"):
                self.clients[host].terminate()
                self.clients[host].wait()
                self.clients[host] = self.start(host)
        goals = {host: len(self.entries(host)) + 100 for host in hosts}
        end = time.monotonic() + seconds
        while any(len(self.entries(host)) < goal for host, goal in goals.items()):
            if time.monotonic() > end:
                raise Failure(f"PostgreSQL has taken no writes for {seconds} s")
            time.sleep(0.5)

    def __enter__(self) -> "Ledgers":
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: TracebackType | None) -> None:
        for client in self.clients.values():
            client.terminate()
            client.wait()
        acknowledged = {number for host in HOSTS for number, _ in self.entries(host)}
        self.directory.cleanup()
        if error is None:
            lost = acknowledged - set(self.lab.sql("SELECT number FROM ledger"))
            print(f"{len(lost)} of {len(acknowledged)} acknowledged rows are lost")
            if lost:
                raise Failure(f"rows are lost, such as {sorted(lost)[:5]}")
