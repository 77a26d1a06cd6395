"""Deploys, restarts, rolls back and inspects a service, and runs programs in it."""

import hashlib
import itertools
import json
import os
from collections.abc import Callable
from functools import partial

from full_size.stacks import HEALTH_CHECK, IMAGES

from .console import time_action, time_page
from .lab import PREFIX, Lab, expect
from .suite import Pair, Suite
from .timing import Sample

IMAGE = f"{IMAGES}/almanac:1"


class Services(Suite):
    """Trivet deploys two equal stacks, and Docker's own commands then change the second."""

    ours, plain = f"{PREFIX}-app", f"{PREFIX}-plain"

    def __init__(self, lab: Lab, scale: int) -> None:
        super().__init__(lab, scale)
        self.service, self.plain_service = f"{self.ours}_web", f"{self.plain}_web"
        self.counter = itertools.count(1)

    def pairs(self) -> list[Pair]:
        size = "one replica" if self.scale == 1 else f"{self.scale} replicas"
        restarting, inspecting = "docker service update --force", "docker stack services and ps"
        restart, roll_back = partial(self.restart, in_console=True), partial(self.roll_back, in_console=True)
        return [
            Pair("exec", size, partial(self.echo, "exec"), "docker exec", self.exec_plainly),
            Pair("exec-pipe", f"{20 * self.scale} MB", self.pipe, "docker exec -i", partial(self.pipe, False)),
            Pair("run", size, partial(self.echo, "run"), "docker run --rm", self.run_plainly),
            Pair("secret-set", f"{32 * self.scale} bytes", self.set_secret, "docker secret create", self.create_secret),
            Pair("status-stack", size, self.status, inspecting, self.status_plainly),
            Pair("console-stack", size, partial(self.status, in_console=True), inspecting, self.status_plainly),
            Pair("deploy", size, self.deploy, "docker service update", self.update_plainly),
            Pair("restart", size, self.restart, restarting, self.restart_plainly),
            Pair("console-restart", size, restart, restarting, self.restart_plainly),
            Pair("rollback", size, self.roll_back, "docker service rollback", self.roll_back_plainly),
            Pair("console-rollback", size, roll_back, "docker service rollback", self.roll_back_plainly),
        ]

    def write(self, stack: str, version: int) -> None:
        service = {"image": IMAGE, "healthcheck": HEALTH_CHECK, "environment": {"VERSION": str(version)}}
        service["deploy"] = {"replicas": self.scale}
        self.lab.write_stack(stack, {"web": service}, settings=f"routes: {{ {stack}.example: 'web:80' }}")

    def set_up(self) -> None:
        for host in self.lab.hosts:
            self.lab.on(f"docker pull -q {IMAGE}", host)
        self.write(self.ours, 0)
        self.write(self.plain, 0)
        self.lab.apply()

    def tasks(self, service: str) -> dict[str, str]:
        """Returns the version of each running task, by its ID."""
        tasks = json.loads(self.lab.on(f"docker inspect $(docker service ps -q -f desired-state=running {service})"))
        return {
            task["ID"]: dict(entry.split("=", 1) for entry in task["Spec"]["ContainerSpec"]["Env"])["VERSION"]
            for task in tasks
            if task["Status"]["State"] == "running"
        }

    def versions(self, service: str) -> list[str]:
        return list(self.tasks(service).values())

    def docker_exec(self, command: str, options: str = "") -> list[str]:
        """Returns the command for a container of the plain stack, on whichever host has one."""
        for host in self.lab.hosts:
            if found := self.lab.on(f"docker ps -q -f label=com.docker.swarm.service.name={self.plain_service}", host):
                break
        return self.lab.ssh(f"docker exec {options} {found.split()[0]} {command}", host)

    def check_echo(self, sample: Sample) -> Sample:
        expect("the output", self.lab.output.read_text(), "ready\n")
        return sample

    def echo(self, command: str) -> Sample:
        return self.check_echo(self.lab.time_trivet(command, self.service, "--", "echo", "ready"))

    def exec_plainly(self) -> Sample:
        return self.check_echo(self.lab.time(self.docker_exec("echo ready")))

    def run_plainly(self) -> Sample:
        return self.check_echo(self.lab.time(self.lab.ssh(f"docker run --rm --label {PREFIX} {IMAGE} echo ready")))

    def pipe(self, is_ours: bool = True) -> Sample:
        file = self.lab.work / "input"
        file.write_bytes(content := os.urandom(20_000_000 * self.scale))
        if is_ours:
            sample = self.lab.time_trivet("exec", self.service, "--", "sha256sum", stdin=file)
        else:
            sample = self.lab.time(self.docker_exec("sha256sum", "-i"), file)
        self.lab.expect_output(hashlib.sha256(content).hexdigest())
        return sample

    def new_secret(self) -> str:
        (self.lab.work / "input").write_text(os.urandom(16 * self.scale).hex())
        return f"{PREFIX}-{next(self.counter)}"

    def set_secret(self) -> Sample:
        name = self.new_secret()
        sample = self.lab.time_trivet("secret", "set", name, stdin=self.lab.work / "input")
        states = [secret["set"] for secret in self.lab.query("secret", "list") if secret["name"] == name]
        expect("the secret's state", states, [True])
        return sample

    def create_secret(self) -> Sample:
        name = self.new_secret()
        sample = self.lab.time(self.lab.ssh(f"docker secret create --label {PREFIX} {name} -"), self.lab.work / "input")
        self.lab.on(f"docker secret rm {name}")
        return sample

    def status(self, in_console: bool = False) -> Sample:
        lab = self.lab
        sample = time_page(lab, f"/stacks/{self.ours}") if in_console else lab.time_trivet("status", self.ours)
        lab.expect_output(self.service)
        return sample

    def status_plainly(self) -> Sample:
        sample = self.lab.time(self.lab.ssh(f"docker stack services {self.plain}; docker stack ps {self.plain}"))
        self.lab.expect_output(f"{self.plain_service}.{self.scale}")
        return sample

    def deploy(self) -> Sample:
        self.write(self.ours, version := next(self.counter))
        sample = self.lab.time_trivet("deploy", self.ours, "--yes")
        expect("the tasks' version", self.versions(self.service), [str(version)] * self.scale)
        return sample

    def time_docker(self, arguments: str) -> Sample:
        return self.lab.time(self.lab.ssh(f"docker service {arguments} --quiet {self.plain_service}"))

    def update_plainly(self) -> Sample:
        version = next(self.counter)
        sample = self.time_docker(f"update --env-add VERSION={version}")
        expect("the tasks' version", self.versions(self.plain_service), [str(version)] * self.scale)
        return sample

    def check_restart(self, service: str, restart: Callable[[], Sample]) -> Sample:
        before = self.tasks(service)
        sample = restart()
        expect("the number of new tasks", len(self.tasks(service).keys() - before.keys()), self.scale)
        return sample

    def restart(self, in_console: bool = False) -> Sample:
        if in_console:
            return self.check_restart(self.service, partial(time_action, self.lab, "restart", self.service))
        return self.check_restart(self.service, partial(self.lab.time_trivet, "service", "restart", self.service))

    def restart_plainly(self) -> Sample:
        return self.check_restart(self.plain_service, partial(self.time_docker, "update --force"))

    def roll_back(self, in_console: bool = False) -> Sample:
        lab = self.lab
        before = self.versions(self.service)
        live = next(str(one["number"]) for one in lab.query("rollback", self.ours, "--list") if one.get("isLive"))
        self.deploy()
        if in_console:
            sample = time_action(lab, "rollback", self.ours, live)
        else:
            sample = lab.time_trivet("rollback", self.ours, "--to", live, "--yes")
        expect("the tasks' version", self.versions(self.service), before)
        return sample

    def roll_back_plainly(self) -> Sample:
        before = self.versions(self.plain_service)
        self.update_plainly()
        sample = self.time_docker("rollback")
        expect("the tasks' version", self.versions(self.plain_service), before)
        return sample
