"""Records the stages of a failover from event streams, because polling would take CPU time from the hosts."""

import json
import sqlite3
from contextlib import closing
from datetime import datetime

from .labs import Lab
from .processes import Failure, Stream, say
from .stacks import LOST_SERVICES

ACTIONS = {"create": "created", "start": "started", "health_status: healthy": "healthy"}
STAGES = ["assigned", *ACTIONS.values(), "served"]


class Timeline:
    def __init__(self, lab: Lab, victim: str, survivors: list[str], off: float) -> None:
        self.lab, self.victim, self.survivors, self.off = lab, victim, survivors, off
        self.agents = [] if lab.subject == "swarm" else survivors
        # An agent blocks gossip with a host as soon as it suspects that host.
        self.firewalls = {host: lab.follow(host, "nft monitor new elements") for host in self.agents}
        self.dockers: dict[str, Stream] = {}
        for host in survivors:
            self.follow(host)

    def follow(self, host: str) -> None:
        filters = "-f type=container -f event=create -f event=start -f event=health_status"
        command = f"docker events --since {int(self.off) - 5} {filters} --format '{{{{json .}}}}'"
        self.dockers[host] = self.lab.follow(host, command)

    def close(self) -> None:
        for stream in [*self.firewalls.values(), *self.dockers.values()]:
            stream.close()

    def tasks(self) -> dict[tuple[str, str, str], dict[str, float]]:
        """Returns the times of each new container's stages, by service, host and task ID."""
        tasks: dict[tuple[str, str, str], dict[str, float]] = {}
        for host, stream in self.dockers.items():
            for event in (json.loads(line) for _, line in stream.lines):
                labels, at = event["Actor"]["Attributes"], event["timeNano"] / 1e9
                if at > self.off and event["Action"] in ACTIONS and "com.docker.swarm.task.id" in labels:
                    key = labels["com.docker.swarm.service.name"], host, labels["com.docker.swarm.task.id"]
                    tasks.setdefault(key, {})[ACTIONS[event["Action"]]] = at
        return tasks

    def last_start(self) -> float:
        started = sorted((stages["started"], key[0]) for key, stages in self.tasks().items() if "started" in stages)
        latest = {service: at for at, service in started}
        if missing := [service for service in LOST_SERVICES if service not in latest]:
            raise Failure(f"these services have no new container: {', '.join(missing)}")
        return max(latest[service] for service in LOST_SERVICES)

    def events(self) -> list[tuple[float, str, str]]:
        events = []
        address = self.lab.address(self.victim)
        for host in self.agents:
            blocks = [at for at, line in self.firewalls[host].lines if "silent" in line and address in line]
            events += [(at, host, "detected") for at in blocks[:1]]
            # `trivet events` rounds its times to seconds.
            path = self.lab.directory / f"hosts/{host}/root/var/lib/trivet/journal.sqlite"
            try:
                with closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True)) as journal:
                    query = "SELECT time, what, subject FROM entry WHERE time > ?"
                    for at, what, subject in journal.execute(query, [self.off]):
                        events.append((at, host, f"{'marked' if what == 'host lost' else what} {subject}"))
            except sqlite3.Error as error:
                say(f"cannot read {path}: {error}")
        return sorted(events)

    def show(self, served: dict[str, float]) -> None:
        for at, host, what in self.events():
            say(f"{at - self.off:6.2f}  {host:8} {what}")
        tasks = self.tasks()
        # Swarm may already have deleted a task that failed.
        inspect = f"timeout 20 docker inspect --type task {' '.join(key[2] for key in tasks)} || true"
        created = {
            task["ID"]: task["CreatedAt"] for task in json.loads(self.lab.on(self.survivors[0], inspect) or "[]")
        }
        say(f"{'service':18}{'host':8}" + "".join(f"{stage:>9}" for stage in STAGES))
        for (service, host, task), stages in sorted(tasks.items(), key=lambda item: item[1].get("started", 0)):
            if task in created:
                stages["assigned"] = datetime.fromisoformat(created[task]).timestamp()
            if service in served and "started" in stages:
                stages["served"] = served[service]
            cells = [f"{stages[stage] - self.off:.2f}" if stage in stages else "-" for stage in STAGES]
            say(f"{service:18}{host:8}" + "".join(f"{cell:>9}" for cell in cells))
