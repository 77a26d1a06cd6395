"""Measures how long routes are down after their host loses power."""

import random
import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, nullcontext
from functools import partial

from . import priority, results
from .labs import HOSTS, Lab, Visitors
from .processes import CPUProfile, Failure, retry, run, say
from .stacks import FULL, LOST, LOST_SERVICES
from .timeline import Timeline


def others(host: str) -> list[str]:
    return [other for other in HOSTS if other != host]


def choose_victim(lab: Lab, role: str) -> str:
    """Returns the host with this role that needs the fewest tasks moved."""
    inspect = "docker node inspect --format '{{.ManagerStatus.Leader}}'"
    leaders = [host for host in HOSTS if "true" in lab.manager(f"{inspect} {lab.node(host)}")]
    servers = [] if lab.subject == "swarm" else re.findall(r"0=(\w+)=up:active", lab.manager("ceph mds stat"))
    say(f"Swarm leader: {' '.join(leaders)}. Active MDS: {' '.join(servers) or 'none'}.")
    fitting = leaders if role == "leader" else [host for host in HOSTS if host not in leaders + servers]
    return min(fitting, key=lambda host: len(set(lab.services_on(host)) ^ set(LOST_SERVICES)))


def move(lab: Lab, services: set[str], away_from: list[str]) -> None:
    def check_moved() -> None:
        placed = {host: set(lab.services_on(host)) for host in HOSTS}
        waiting = {name for host in away_from for name in placed[host] & services}
        if waiting := waiting | services.difference(*placed.values()):
            raise Failure(f"these services have not moved: {', '.join(sorted(waiting))}")

    if not services:
        return
    lab.set_availability(away_from, "pause")
    try:
        for service in sorted(services):
            retry(partial(lab.manager, f"docker service update --detach --force --no-resolve-image {service}"), 30)
        retry(check_moved)
    finally:
        lab.set_availability(away_from, "active")


def arrange(lab: Lab, victim: str) -> None:
    """Makes the victim run exactly the services in LOST_SERVICES, with freshly written files in their volumes."""
    present, wanted = set(lab.services_on(victim)), set(LOST_SERVICES)
    move(lab, present - wanted, away_from=[victim])
    move(lab, wanted - present, away_from=others(victim))
    lab.prepare(FULL)
    if misplaced := wanted ^ set(lab.services_on(victim)):
        raise Failure(f"these services moved unexpectedly: {', '.join(sorted(misplaced))}. Run the measure again")
    with closing(Visitors(lab, others(victim)[0], LOST)) as visitors:
        visitors.wait()
    for stack in LOST:
        if stack.has_volume and lab.subject != "swarm":
            headers = ["-H", f"Host: {stack.route}", "-H", "X-Station-Key: bench"]
            curl = ["curl", "-fsS", "-m", "20", "--noproxy", "*", *headers, "-d", '{"time":1}']
            run(lab.in_network(victim, *curl, f"http://{lab.address(victim)}/readings"))


def cut_power(lab: Lab, victim: str, measure: str) -> tuple[float, float]:
    """Returns the seconds until the last route responded, and until the last container started."""

    def switch() -> None:
        lab.control("kill", victim)
        if measure != "failover":
            lab.control("start", victim)
            say(f"{victim} has booted after {time.time() - off:.2f} s")
            timeline.follow(victim)

    # The delay lets the observers start, and varies the age of the last heartbeat.
    off = time.time() + 2 + random.random()
    with (
        closing(Timeline(lab, victim, others(victim), off)) as timeline,
        closing(Visitors(lab, others(victim)[0], LOST, begin=off + 1.5)) as visitors,
        ThreadPoolExecutor() as pool,
    ):
        time.sleep(max(0, off - 0.3 - time.time()))
        profile = CPUProfile()
        time.sleep(max(0, off - time.time()))
        power = pool.submit(switch)
        try:
            with priority.lowered(lab.machine(victim)) if measure == "nice-reboot" else nullcontext():
                visitors.wait()
            say(profile.summary())
            power.result()
            retry(timeline.last_start, seconds=180, pause=0.5)
            # A route that fails again counts as down until its second recovery. A request takes up to 5 s to fail.
            time.sleep(6)
            return visitors.wait() - off, timeline.last_start() - off
        finally:
            power.result()
            timeline.show(visitors.served())


def measure(lab: Lab, name: str, role: str, runs: int) -> None:
    routes, starts = [], []
    for number in range(1, runs + 1):
        lab.prepare(FULL)
        victim = choose_victim(lab, role)
        arrange(lab, victim)
        say(f"\n{name} {number} of {runs}: seconds after {victim} loses power at about {time.strftime('%T')}")
        try:
            route, start = cut_power(lab, victim, name)
        finally:
            lab.control("start", victim)
        routes.append(route)
        starts.append(start)
        results.record(lab, f"{name}, {role}: last route", routes)
        results.record(lab, f"{name}, {role}: last container", starts)
