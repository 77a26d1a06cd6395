"""Creates the lab of each subject, and brings it to a given size from any state."""

import filecmp
import json
import os
import re
import shlex
import shutil
import tempfile
import time
from abc import ABC, abstractmethod
from contextlib import suppress
from functools import partial
from pathlib import Path

from .processes import Failure, Stream, retry, run, say
from .stacks import IMAGES, LARGE, Stack, containers, generated

PROJECT = Path(__file__).resolve().parents[2]
WEATHER = PROJECT / "examples/weather"
TRIVET = os.path.abspath(os.environ.get("TRIVET_BINARY", "/usr/local/bin/trivet"))
LABS = Path("/var/lib/trivet/lab")
SUBJECTS = ["current", "released", "swarm"]
HOSTS = ["kestrel", "merlin", "osprey"]

FAILOVER_LABELS = ["trivet.lost", "trivet.vacated", "trivet.routes-first"]


def check_program() -> None:
    if os.geteuid() != 0:
        raise Failure("the lab needs root")
    if not os.access(TRIVET, os.X_OK):
        raise Failure(f"{TRIVET} is missing. Run scripts/build, and set TRIVET_BINARY")
    quick = PROJECT / ".build/quick/trivet"
    if quick.exists() and filecmp.cmp(TRIVET, quick, shallow=False):
        raise Failure(f"{TRIVET} is not optimised. Run scripts/build, and set TRIVET_BINARY")


class Lab(ABC):
    def __init__(self, subject: str) -> None:
        self.subject = subject
        self.name = f"full-{subject}"
        self.directory = LABS / self.name
        self.estate = self.directory / "estate/trivet.yaml"
        self.program = TRIVET
        self.size: int | None = None

    @abstractmethod
    def describe(self, size: int) -> None:
        """Starts the hosts, and writes the files for an estate of this size."""

    @abstractmethod
    def install(self) -> None:
        """Sets up everything except the stacks."""

    @abstractmethod
    def deployment(self, size: int) -> list[str]:
        """Returns the command that deploys the described stacks."""

    @abstractmethod
    def remove_surplus(self, size: int) -> None:
        """Removes the remains of a larger estate."""

    @abstractmethod
    def entrances(self, stack: Stack, client: str) -> list[str]:
        """Returns the addresses at which a client on this host looks for the stack."""

    def control(self, verb: str, *words: str) -> None:
        run([TRIVET, "lab", verb, "--name", self.name, *words])

    def up(self, *options: str) -> None:
        # Three hosts that start sixty containers on two cores may need longer to boot than the lab waits.
        retry(partial(self.control, "up", *options), seconds=180)
        if self.subject != "current":
            run([str(PROJECT / "bench/helpers/name-hosts"), self.name])

    def node(self, host: str) -> str:
        """Returns a shell word that names the host's Swarm node on a manager."""
        return f"$(docker node ls -q -f node.label=trivet.host={host})" if self.subject == "current" else host

    def in_estate(self, *words: str) -> list[str]:
        variables = {"TRIVET_ESTATE": self.estate, "TRIVET_BINARY": self.program, "XDG_RUNTIME_DIR": self.directory}
        return ["env", *(f"{name}={value}" for name, value in variables.items()), *words]

    def trivet(self, *words: str, stdin: str = "") -> str:
        return run(self.in_estate(self.program, *words), stdin)

    def close_connections(self) -> None:
        """Closes the SSH connections that earlier commands have left open to this lab."""
        for socket in filter(Path.is_socket, self.directory.glob("trivet-ssh-*/*")):
            with suppress(Failure):
                run(["ssh", "-F", "none", "-S", str(socket), "-O", "exit", "host"])

    def shell(self, host: str, script: str) -> list[str]:
        return [TRIVET, "lab", "shell", "--name", self.name, host, "--", "sh", "-ec", script]

    def on(self, host: str, script: str) -> str:
        return run(self.shell(host, script), timeout=300)

    def manager(self, script: str) -> str:
        return self.on(HOSTS[0], script)

    def follow(self, host: str, command: str) -> Stream:
        return Stream(self.shell(host, f"{command} & read -r _ || kill $!"))

    def machine(self, host: str) -> str:
        """Returns the name of the host's network namespace and cgroup."""
        number = json.loads((self.directory / "lab.json").read_text())["number"]
        return f"tl{number}-{host}"

    def in_network(self, host: str, *words: str) -> list[str]:
        return ["ip", "netns", "exec", self.machine(host), *words]

    def address(self, host: str) -> str:
        return str(re.findall(rf"{host}: .*address: ([0-9.]+)", self.estate.read_text())[0])

    def services_on(self, host: str) -> list[str]:
        names = self.on(host, """docker ps --format '{{.Label "com.docker.swarm.service.name"}}'""").split()
        return [name for name in names if not name.startswith("trivet-")]

    def set_availability(self, hosts: list[str], availability: str) -> None:
        for host in hosts:
            retry(partial(self.manager, f"docker node update --availability {availability} {self.node(host)}"))

    def check_ready(self) -> None:
        template = "{{.Status.State}} {{.ManagerStatus.Reachability}} {{.Spec.Labels}}"
        nodes = self.manager(f"docker node inspect --format '{template}' {' '.join(map(self.node, HOSTS))}")
        if nodes.count("ready reachable") != len(HOSTS) or any(label in nodes for label in FAILOVER_LABELS):
            raise Failure(f"a node is down or marked as lost:\n{nodes}")
        running = sum(len(self.services_on(host)) for host in HOSTS)
        if self.size and running != containers(self.size):
            raise Failure(f"{running} containers are running instead of {containers(self.size)}")
        for service in json.loads(self.manager("docker service inspect $(docker service ls -q)")):
            if service.get("UpdateStatus", {}).get("State") in ("updating", "rollback_started"):
                raise Failure(f"{service['Spec']['Name']} is being updated")

    def prepare(self, size: int) -> None:
        """Applies the program and the size unless this process has already done so, and waits for a healthy estate."""
        if self.size != size:
            say(f"preparing the lab {self.name} with {size} stacks")
            self.stop_other_subjects()
            self.describe(size)
            if not (installed := self.directory / "installed").exists():
                self.install()
                installed.touch()
            # An interrupted run may have left nodes paused, or hosts off.
            self.set_availability(HOSTS, "active")
            retry(partial(run, self.deployment(size)), seconds=90, pause=10)
            self.remove_surplus(size)
            self.size = size
        retry(self.check_ready, seconds=600)

    def stop_other_subjects(self) -> None:
        for name in (f"full-{subject}" for subject in SUBJECTS if subject != self.subject):
            if (LABS / name / "lab.json").exists():
                run([TRIVET, "lab", "kill", "--name", name, "--all"])

    def remove(self) -> None:
        if self.directory.exists():
            self.control("down")
        self.size = None


class TrivetLab(Lab):
    def __init__(self, subject: str, package: Path) -> None:
        super().__init__(subject)
        self.package = package
        if subject == "released":
            self.program = str(self.directory / "package/usr/bin/trivet")

    def example(self) -> str:
        if self.subject == "released":
            return run(["git", "-C", str(PROJECT), "show", "323c537a:examples/weather/trivet.yaml"])
        return (WEATHER / "trivet.yaml").read_text()

    def describe(self, size: int) -> None:
        needs_package = not os.path.exists(self.program)
        if needs_package and not self.package.is_file():
            raise Failure(f"{self.package} is missing. Give --released FILE, or set TRIVET_RELEASED")
        entries = "".join(stack.estate_entry() for stack in generated(size))
        with tempfile.TemporaryDirectory() as source:
            shutil.copytree(WEATHER / "stacks", f"{source}/stacks")
            for stack in generated(size):
                Path(source, f"stacks/{stack.name}.yaml").write_text(stack.compose_for_trivet())
            # The example ends with its stacks. Automatic rebalancing would move tasks during a measurement.
            Path(source, "trivet.yaml").write_text(f"{self.example()}{entries}\nrebalance: off\n")
            self.up("--estate", f"{source}/trivet.yaml")
        if self.subject == "released":
            # That program does not accept `off` for these keys, which the lab adds.
            self.estate.write_text(self.estate.read_text().replace("backup: off\nnotify: off\n", ""))
        if needs_package:
            run(["dpkg-deb", "--extract", str(self.package), str(self.directory / "package")])

    def install(self) -> None:
        self.trivet("init")
        for secret in ("station-key", "blog-db", "blog-admin"):
            self.trivet("secret", "set", secret, stdin="bench")
        self.trivet("apply", "--yes", "--skip", "stacks")
        run(self.in_estate(str(WEATHER / "images/push"), str(self.estate.parent)))
        for host in HOSTS:
            self.on(host, f"for image in almanac station feeder; do docker pull -q {IMAGES}/$image:1; done")

    def deployment(self, size: int) -> list[str]:
        return self.in_estate(self.program, "apply", "--yes")

    def remove_surplus(self, size: int) -> None:
        volumes = self.manager("ls /srv/trivet/volumes").split()
        for stack in generated(LARGE):
            if stack.number > size and f"{stack.name}_data" in volumes:
                retry(partial(self.trivet, "volume", "remove", f"{stack.name}_data", "--yes"), seconds=120)

    def entrances(self, stack: Stack, client: str) -> list[str]:
        return [self.address(client)]

    def check_ready(self) -> None:
        for host in HOSTS:
            joined = self.on(host, "docker ps --no-trunc --filter name=trivet-anchor --format '{{.Networks}}'")
            if any(f"{stack.name}_default" not in joined for stack in generated(self.size or 0)):
                raise Failure(f"trivet-anchor on {host} has not joined all networks")
        super().check_ready()
        self.trivet("status")


class SwarmLab(Lab):
    """A Swarm made by hand, with a heartbeat of 2 s. It has host ports instead of an edge, and no volumes."""

    def describe(self, size: int) -> None:
        self.up("--hosts", str(len(HOSTS)))
        for stack in map(Stack, range(1, size + 1)):
            (self.directory / f"hosts/{HOSTS[0]}/root/root/{stack.name}.yaml").write_text(stack.compose_for_swarm())

    def install(self) -> None:
        with tempfile.TemporaryDirectory() as images:
            run([str(WEATHER / "images/build"), images])
            for host in HOSTS:
                self.on(host, "systemctl enable --now docker; docker swarm leave --force || true")
                run(["sh", "-c", f'{shlex.join(self.shell(host, "docker load -q"))} < "$0"', f"{images}/weather.tar"])
        first = self.address(HOSTS[0])
        options = "--dispatcher-heartbeat 2s --default-addr-pool 10.201.0.0/16"
        self.manager(f"docker swarm init --advertise-addr {first} {options}")
        token = self.manager("docker swarm join-token -q manager")
        for host in HOSTS[1:]:
            run(self.shell(host, f'docker swarm join --token "$(cat)" {first}:2377'), token)

    def stacks(self) -> list[str]:
        return self.manager("docker stack ls --format '{{.Name}}'").split()

    def deployment(self, size: int) -> list[str]:
        missing = {Stack(number).name for number in range(1, size + 1)}.difference(self.stacks())
        deploy = "docker stack deploy --resolve-image never -c /root/$name.yaml $name"
        return self.shell(HOSTS[0], f"for name in {' '.join(sorted(missing))}; do {deploy}; done")

    def remove_surplus(self, size: int) -> None:
        surplus = {stack.name for stack in generated(LARGE) if stack.number > size}

        def remove() -> None:
            networks = "".join(self.on(host, "docker network ls") for host in HOSTS)
            if left := " ".join(name for name in sorted(surplus) if name in networks):
                self.manager(f"docker stack rm {left}")
                raise Failure(f"these stacks still have networks: {left}")

        retry(remove)

    def entrances(self, stack: Stack, client: str) -> list[str]:
        return [f"{self.address(host)}:{stack.port}" for host in HOSTS]


class Visitors(Stream):
    """Requests the stacks' routes from a host's network, beginning at the given time."""

    def __init__(self, lab: Lab, host: str, stacks: list[Stack], begin: float = 0) -> None:
        self.stacks = stacks
        targets = [f"{stack.route}@{address}" for stack in stacks for address in lab.entrances(stack, host)]
        super().__init__(lab.in_network(host, str(PROJECT / "bench/clients/outages"), str(begin), *targets))

    def served(self) -> dict[str, float]:
        """Returns the time since which each web service has responded without a failure."""
        latest = {target: (state, float(at)) for target, state, at in (line.split() for _, line in self.lines)}
        served: dict[str, float] = {}
        for target, (state, at) in latest.items():
            if state == "up":
                served.setdefault(f"{target.partition('.')[0]}_web", at)
        return served

    def wait(self) -> float:
        """Waits until every route responds, and returns the time at which the last one did."""
        deadline = time.monotonic() + 180
        while len(served := self.served()) < len(self.stacks):
            if time.monotonic() > deadline or self.process.poll() is not None:
                silent = [stack.route for stack in self.stacks if f"{stack.name}_web" not in served]
                raise Failure(f"these routes do not respond: {', '.join(silent)}")
            time.sleep(0.1)
        return max(served.values())
