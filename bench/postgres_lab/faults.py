"""Causes random faults while a client on each host writes."""

import random
import time
from collections.abc import Callable
from dataclasses import dataclass

from full_size.labs import HOSTS

from .lab import Ledgers, PostgresLab


@dataclass
class Fault:
    hit: list[str]
    begin: Callable[[], object]
    end: Callable[[], object] = lambda: None


def catalogue(lab: PostgresLab, primary: str, chance: random.Random) -> dict[str, Fault]:
    one, other = chance.sample([host for host in HOSTS if host != primary], 2)

    def power(*hosts: str) -> Fault:
        return Fault(list(hosts), lambda: lab.control("kill", *hosts), lambda: lab.control("start", "--all"))

    def cut(*words: str) -> Fault:
        return Fault([words[-1]], lambda: lab.control("cut", *words), lambda: lab.control("heal", "--all"))

    def signal(unit: str, name: str) -> Callable[[], object]:
        return lambda: lab.on(primary, f"systemctl kill --kill-whom=all --signal={name} {unit} || true")

    def second_loss() -> None:
        lab.control("kill", primary)
        time.sleep(chance.uniform(2, 6))
        lab.control("kill", one)

    return {
        "power of the primary": power(primary),
        "power of a standby": power(one),
        "power of both standbys": power(one, other),
        "power of all": power(*HOSTS),
        "power of the primary, then of another": Fault(
            [primary, one], second_loss, lambda: lab.control("start", "--all")
        ),
        "primary cut off": cut(primary),
        "standby cut off": cut(one),
        "primary cut from one standby": cut(primary, "--from", one),
        "server and Patroni killed": Fault([], signal("patroni", "KILL")),
        "server and Patroni frozen": Fault([], signal("patroni", "STOP"), signal("patroni", "CONT")),
        "etcd killed": Fault([], signal("etcd", "KILL")),
        "router killed": Fault([], signal("trivet-postgres-router.service", "KILL")),
        "rolling restart": Fault([], lambda: lab.trivet("db", "restart", "--all")),
    }


def cause(lab: PostgresLab, seed: int, minutes: int) -> None:
    """Every kind of fault comes once before any is repeated. The next begins when the estate is healthy again."""
    chance = random.Random(seed)
    end = time.monotonic() + 60 * minutes
    kinds: list[str] = []
    with Ledgers(lab, seconds=60 * minutes + 900) as ledgers:
        primary = lab.await_health()
        while time.monotonic() < end:
            faults = catalogue(lab, primary, chance)
            kinds = kinds or chance.sample(sorted(faults), len(faults))
            kind, length = kinds.pop(), chance.choice([2, 4, 10, 25])
            start = time.time()
            faults[kind].begin()
            time.sleep(length)
            faults[kind].end()
            primary = lab.await_health()
            ledgers.await_commits(HOSTS)
            pause = ledgers.longest_pause([host for host in HOSTS if host not in faults[kind].hit] or HOSTS, start)
            print(
                f"{kind}, for {length} s: {pause:.1f} s without a commit, healthy after {time.time() - start:.0f} s",
                flush=True,
            )
