"""Defines pairs and suites, runs them, and removes what they have added to the lab."""

import shutil
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial

from full_size.processes import Failure, say

from .engines import MariaDB, Postgres
from .lab import PREFIX, SCRATCH, Lab
from .timing import Sample

USUAL, LARGER = 1, 10


@dataclass(frozen=True)
class Pair:
    """A feature and its plain tool. Each side arranges its input, times one command, and checks the result."""

    name: str
    input: str
    ours: Callable[[], Sample]
    tool: str = ""
    plain: Callable[[], Sample] | None = None
    # Runs once before the pair's first run.
    prepare: Callable[[], None] | None = None
    # Whether the target is half of the plain tool's wall time or CPU time.
    aims_at_half: bool = False


@dataclass
class Result:
    pair: Pair
    scale: int
    ours: list[Sample] = field(default_factory=list)
    plain: list[Sample] = field(default_factory=list)
    failure: str = ""


class Suite(ABC):
    """The pairs that share a set-up, at one scale. Only `set_up` and the pairs touch the lab."""

    def __init__(self, lab: Lab, scale: int) -> None:
        self.lab = lab
        self.scale = scale

    @abstractmethod
    def pairs(self) -> list[Pair]:
        """Returns the pairs in the order of their runs. Those that start the backups come last."""

    @abstractmethod
    def set_up(self) -> None:
        """Adds the stacks and databases of the pairs."""


def attempt(what: str, step: Callable[[], object]) -> str:
    """Runs the step, and prints and returns its error. Even an unforeseen error must not end a run of hours."""
    try:
        step()
    except Exception as error:
        text = str(error) if isinstance(error, Failure) else repr(error)
        say(f"{what} FAILED: {text}")
        return text
    return ""


def alternate(result: Result, runs: int) -> None:
    pair = result.pair
    if pair.prepare:
        pair.prepare()
    for number in range(1, runs + 1):
        result.ours.append(pair.ours())
        line = f"{pair.name}, {pair.input}, run {number}: {result.ours[-1].seconds:.2f} s"
        if pair.plain:
            result.plain.append(pair.plain())
            line += f", {pair.tool} {result.plain[-1].seconds:.2f} s"
        say(line)


def measure(suite: Suite, pairs: list[Pair], runs: int, results: list[Result]) -> None:
    """Appends each result before its runs begin, so that an interrupted benchmark can report those that it has."""
    names = ", ".join(pair.name for pair in pairs)
    say(f"preparing the {'usual' if suite.scale == USUAL else 'larger'} input of {names}")
    failure = attempt("the set-up", suite.set_up)
    for pair in pairs:
        results.append(result := Result(pair, suite.scale, failure=failure))
        if not failure:
            result.failure = attempt(f"{pair.name}, {pair.input}", partial(alternate, result, runs))


def sweep(lab: Lab) -> bool:
    """Removes everything whose name has the benchmark's prefix, and returns whether that has worked."""

    def remove_copies() -> None:
        for copy in lab.query("copy"):
            if copy["stack"].startswith(PREFIX):
                lab.trivet("copy", copy["stack"], "--remove")

    def remove_from_hosts() -> None:
        containers = f"docker ps -aq --filter label={PREFIX} | xargs -r docker rm -f"
        for host in lab.hosts:
            lab.on(f"{containers}; rm -rf {SCRATCH}", host)
        lab.on(f"docker secret ls -q --filter label={PREFIX} | xargs -r docker secret rm")

    def remove_entries() -> None:
        lab.stacks.clear()
        lab.databases = {key: [] for key in lab.databases}
        lab.has_backups = False
        lab.apply()
        shutil.rmtree(lab.stack_files, ignore_errors=True)

    def remove_databases() -> None:
        for engine in (MariaDB(lab), Postgres(lab)):
            if engine.key in lab.databases:
                engine.drop_databases()
                engine.drop_users()

    def remove_volumes() -> None:
        for name in (volume["name"] for volume in lab.query("volume", "list")):
            if name.startswith(PREFIX):
                for snapshot in lab.query("volume", "snapshots", name):
                    if snapshot["name"].startswith("manual-"):
                        lab.trivet("volume", "snapshot", name, "--remove", snapshot["name"])
                lab.remove_volume(name)

    def remove_images() -> None:
        for image in lab.query("image", "list"):
            # Trivet refuses to remove an image that a rollback may still need.
            with suppress(Failure):
                if image["name"].removeprefix("registry.internal:5000/").startswith(PREFIX):
                    lab.trivet("image", "remove", f"{image['name']}:{image['tag']}", "--yes")

    def remove_secrets() -> None:
        for secret in lab.query("secret", "list"):
            if secret["name"].startswith(PREFIX):
                lab.trivet("secret", "remove", secret["name"])

    say("cleaning up")
    steps = [lab.await_backups, remove_copies, remove_from_hosts, remove_entries]
    steps += [remove_databases, remove_volumes, remove_images, remove_secrets]
    return not any([attempt("cleaning up", step) for step in steps])
