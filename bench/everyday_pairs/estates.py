"""Checks, plans and applies an estate that has a large build directory, or many routes and databases."""

import json
import os
import re
import secrets
from dataclasses import replace
from functools import partial
from statistics import median

from full_size.processes import retry, run
from full_size.stacks import HEALTH_CHECK, IMAGES, WORKER_COMMAND, WORKER_IMAGE

from .console import time_page
from .engines import MariaDB, Postgres
from .lab import PREFIX, RESTIC, VOLUMES, expect, in_turn
from .suite import Pair, Suite, attempt
from .timing import Sample
from .volumes import PAYLOAD, small_files

# The exit code of `trivet plan --exit-code` if there are changes.
CHANGES = 3
NAMES = 30


class Builds(Suite):
    """Trivet's time is what the build directory adds to a plan."""

    stack = f"{PREFIX}-built"

    def pairs(self) -> list[Pair]:
        size, tool = f"{5000 * self.scale:,} files, added time", "tar into sha256sum"
        return [
            Pair("plan-build", size, partial(self.plan, 0), tool, self.hash_plainly),
            Pair("plan-build-edited", size, partial(self.plan, CHANGES), tool, self.hash_plainly),
        ]

    def set_up(self) -> None:
        lab = self.lab
        lab.apply()
        self.without_build = median(lab.time_trivet("plan").seconds for _ in range(5))
        self.source = lab.stack_files / "source"
        self.source.mkdir(parents=True)
        run(["env", "-C", str(self.source), "sh", "-ec", small_files(5000 * self.scale)])
        (self.source / "Dockerfile").write_text(f"FROM {WORKER_IMAGE}\nCOPY {PAYLOAD} /{PAYLOAD}\n")
        lab.write_stack(self.stack, {"app": {"build": "./source", "command": WORKER_COMMAND}})
        lab.apply()

    def plan(self, code: int) -> Sample:
        if code == CHANGES:
            (self.source / PAYLOAD / "1/aa").write_bytes(os.urandom(4096))
        sample = self.lab.time_trivet("plan", "--exit-code", codes=[code])
        return replace(sample, seconds=max(0.01, sample.seconds - self.without_build))

    def hash_plainly(self) -> Sample:
        return self.lab.time(["bash", "-o", "pipefail", "-c", 'tar -c -C "$0" . | sha256sum', str(self.source)])


class CrowdedEstate(Suite):
    """One stack has many routes, and both engines have many databases."""

    stack = f"{PREFIX}-routed"
    volume = f"{stack}_data"

    def pairs(self) -> list[Pair]:
        self.route_count, self.database_count = NAMES * self.scale, 4 * self.scale
        size = f"{self.route_count} routes, {self.database_count} more databases per engine"
        inspecting = "docker node ls, docker service ls, ceph status"
        volume = f"100 files beside {2 * self.database_count} databases"
        return [
            Pair("check", size, self.check, "docker stack config", self.check_plainly),
            Pair("plan", size, partial(self.lab.time_trivet, "plan", "--exit-code")),
            Pair("apply-unchanged", size, partial(self.lab.time_trivet, "apply", "--yes")),
            Pair("status", size, self.status, inspecting, self.status_plainly),
            Pair("console-status", size, partial(self.status, in_console=True), inspecting, self.status_plainly),
            Pair("db-status", size, self.database_status, "mariadb, psql", partial(self.database_status, False)),
            Pair("routes", size, self.probe, "curl", self.probe_plainly),
            Pair("backup-beside-databases", volume, self.backup, "restic", self.backup_plainly, self.start_backups),
            # This pair comes last, because the hosts go on ordering its certificates.
            Pair("apply-routes", f"{self.route_count} new routes", self.apply_routes),
        ]

    def write_routes(self) -> None:
        self.domain = f"{PREFIX}-{secrets.token_hex(4)}.example"
        # The lab's certificate authority hangs under hundreds of orders, so the larger input has more paths instead.
        paths = ["", *(f"/part{number}" for number in range(1, self.scale))]
        self.routes = [f"site{number}.{self.domain}{path}" for number in range(NAMES) for path in paths]
        service = {"image": f"{IMAGES}/almanac:1", "healthcheck": HEALTH_CHECK, "volumes": ["data:/data"]}
        plain, stripped = "'web:80'", "{ to: 'web:80', strip: true }"
        entries = ", ".join(f"{route}: {stripped if '/' in route else plain}" for route in self.routes)
        self.lab.write_stack(self.stack, {"web": service}, ["data"], f"routes: {{ {entries} }}")

    def set_up(self) -> None:
        lab = self.lab
        self.engines = [MariaDB(lab), Postgres(lab)]
        for engine in self.engines:
            for number in range(self.database_count):
                lab.add_database(engine.key, f"{PREFIX}_{engine.kind}_{number}")
        self.write_routes()
        lab.apply()
        # Ordering certificates would take CPU time from the pairs. Only `routes` needs all of them.
        attempt("waiting for the certificates", partial(retry, partial(lab.trivet, "routes"), 600, 20))

    def check(self) -> Sample:
        return self.lab.time_trivet("check")

    def check_plainly(self) -> Sample:
        file = self.lab.stack_files / f"{self.stack}.yaml"
        sample = self.lab.time(self.lab.ssh("docker stack config --compose-file -"), file)
        self.lab.expect_output("almanac")
        return sample

    def status(self, in_console: bool = False) -> Sample:
        sample = time_page(self.lab, "/") if in_console else self.lab.time_trivet("status")
        self.lab.expect_output(self.lab.hosts[-1] if in_console else "all is well")
        return sample

    def status_plainly(self) -> Sample:
        sample = self.lab.time(self.lab.ssh("docker node ls; docker service ls; ceph status"))
        self.lab.expect_output(f"{self.stack}_web")
        return sample

    def database_status(self, is_ours: bool = True) -> Sample:
        if is_ours:
            sample = self.lab.time_trivet("db", "status")
        else:
            queries = [engine.ssh(f"echo '{engine.sizes_query}' | {engine.client()}") for engine in self.engines]
            sample = self.lab.time(in_turn(*queries))
        names = set(re.findall(rf"{PREFIX}_[a-z]+_\d+", self.lab.output.read_text()))
        expect("the number of databases", len(names), 2 * self.database_count)
        return sample

    def probe(self) -> Sample:
        sample = self.lab.time_trivet("routes", "--format", "json", codes=(0, 1))
        routes = [route for route in json.loads(self.lab.output.read_text()) if self.domain in route["name"]]
        expect("the number of working routes", sum(route.get("answer") == 200 for route in routes), self.route_count)
        return sample

    def probe_plainly(self) -> Sample:
        """Requests every route from every host's public address, as Trivet does."""
        curl = ["curl", "--silent", "--insecure", "--noproxy", "*", "--parallel", "--parallel-max", "8"]
        urls = [f"https://{route}/" for route in self.routes]
        addresses = [login.partition("@")[2] for login in self.lab.logins.values()]
        sample = self.lab.time(in_turn(*([*curl, "--connect-to", f"::{address}:", *urls] for address in addresses)))
        expect("the number of pages", self.lab.output.read_text().count("sunrise"), len(urls) * len(addresses))
        return sample

    def start_backups(self) -> None:
        # Trivet does not back up a database without tables.
        for engine in self.engines:
            for name in self.lab.databases[engine.key]:
                engine.generate(name, 1, 10)
        self.lab.on(f"cd {VOLUMES}/{self.volume}; {small_files(100)}")
        self.lab.start_backups()
        self.backup_plainly()

    def time_backup(self, listing: str, backup: partial[Sample]) -> Sample:
        before = len(json.loads(self.lab.on(listing)))
        sample = backup()
        expect("the number of backups", len(json.loads(self.lab.on(listing))), before + 1)
        return sample

    def backup(self) -> Sample:
        item = f"volume/{self.volume}"
        backup = partial(self.lab.time_trivet, "backup", "run", item)
        return self.time_backup(f"{RESTIC} snapshots --json --tag {item}", backup)

    def backup_plainly(self) -> Sample:
        restic = self.lab.plain_restic
        backup = partial(self.lab.time, self.lab.ssh(f"{restic} backup --tag {self.volume} {VOLUMES}/{self.volume}"))
        return self.time_backup(f"{restic} snapshots --json --tag {self.volume}", backup)

    def apply_routes(self) -> Sample:
        self.write_routes()
        sample = self.lab.time_trivet("apply", "--yes", "--allow-removals")
        routes = [route["host"] for route in self.lab.query("status")["routes"]]
        expect("the number of new routes", len(set(routes).intersection(self.routes)), self.route_count)
        return sample
