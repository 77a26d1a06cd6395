"""Reaches an existing lab, and adds to its estate for the duration of the benchmark."""

import fcntl
import json
import os
import re
import secrets
import shlex
import shutil
import subprocess
import tempfile
import time
from collections.abc import Container, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from typing import Any

from full_size.labs import LABS, PROJECT, TRIVET
from full_size.processes import Failure, retry, run, say

from .timing import Sample, await_rest, end, timed

# The benchmark's stacks, volumes, databases, users and secrets start with this word, and all that do are removed.
PREFIX = "everyday"
VOLUMES = "/srv/trivet/volumes"
# The benchmark's directory on each host's own disk.
SCRATCH = f"/var/tmp/{PREFIX}"
RESTIC = "/etc/trivet/backup/restic"
VAULT_PORT = "2022"


def expect(what: str, found: object, expected: object) -> None:
    if found != expected:
        raise Failure(f"wrong result: {what} is {found!r} instead of {expected!r}")


def insert(text: str, keys: Sequence[str], entries: dict[str, str]) -> str:
    """Adds entries to a block mapping of an estate file that is indented by two spaces, and creates missing keys."""
    lines = text.splitlines()
    start, stop = 0, len(lines)
    for depth, key in enumerate(keys):
        heading = f"{'  ' * depth}{key}:"
        place = next((index for index in range(start, stop) if lines[index].startswith(heading)), stop)
        if place == stop:
            lines.insert(place, heading)
        elif lines[place].partition("#")[0].rstrip() != heading:
            raise Failure(f"`{'.'.join(keys)}` in the estate file must be in block style, as in examples/weather")
        start = place + 1
        sibling = re.compile(rf" {{0,{2 * depth}}}[^ #]")
        stop = next((index for index in range(start, len(lines)) if sibling.match(lines[index])), len(lines))
    lines[start:start] = [f"{'  ' * len(keys)}{name}: {value}" for name, value in entries.items()]
    return "\n".join(lines) + "\n"


class Lab:
    def __init__(self, limit: float) -> None:
        self.limit = limit
        self.estate = Path(os.environ.get("TRIVET_ESTATE", LABS / "weather-watch/estate/trivet.yaml")).absolute()
        self.directory = self.estate.parent
        self.stack_files = self.directory / PREFIX
        self.stacks: dict[str, str] = {}
        # The added databases, by the key of their engine in the estate file.
        self.databases: dict[str, list[str]] = {}
        self.has_backups = False
        self.vault: subprocess.Popen[bytes] | None = None

    def open(self, stack: ExitStack) -> None:
        """Connects to the hosts, and registers with `stack` everything that must be undone."""
        description = self.directory.parent / "lab.json"
        if not (self.estate.exists() and description.exists()):
            raise Failure(f"there is no lab at {self.estate}. Run scripts/lab --optimised, or set TRIVET_ESTATE")
        try:
            fcntl.flock(stack.enter_context(description.open()), fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure("another bench/everyday is using this lab") from None
        self.number = int(json.loads(description.read_text())["number"])
        self.work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix=f"{PREFIX}-", dir="/var/tmp")))
        self.output = self.work / "output"
        os.environ.update(TRIVET_ESTATE=str(self.estate), XDG_RUNTIME_DIR=str(self.work), NO_COLOR="1")
        stack.callback(self.close_connections)
        self.was_interrupted = self.saved(self.estate).exists()
        for file in (self.estate, self.directory / "known_hosts"):
            if not self.saved(file).exists():
                shutil.copy(file, self.saved(file))
            shutil.copy(self.saved(file), file)
        self.original = self.estate.read_text()
        if re.search(r"^database:", self.original, re.M):
            self.databases["database"] = []
        hosts = re.findall(r"^ +([a-z0-9-]+): *\{ *ssh: *([^ ,]+), *address: *([0-9.]+)", self.original, re.M)
        self.logins = {name: str(login) for name, login, _ in hosts}
        self.addresses = {name: str(address) for name, _, address in hosts}
        self.hosts: list[str] = list(self.logins)
        if not self.hosts:
            raise Failure(f"{self.estate} does not list its hosts as `trivet lab up` writes them")
        self.first = self.hosts[0]
        self.vault_address = f"{self.logins[self.first].partition('@')[2].rpartition('.')[0]}.254"
        # The second repository is on the same server, and has the same password.
        self.plain_restic = f"{RESTIC} --quiet --repo sftp:{self.vault_address}:/vault/plain"
        stack.callback(self.stop_vault)
        for host in self.hosts:
            words = [*self.ssh_client(host), "-M", "-N", self.logins[host]]
            stack.callback(end, subprocess.Popen(words, stdin=subprocess.DEVNULL, start_new_session=True))
            retry(partial(run, [*self.ssh_client(host), "-O", "check", self.logins[host]]), seconds=20, pause=0.2)

    def saved(self, file: Path) -> Path:
        """Returns the place of a file's original, from which the next run recovers if this one is killed."""
        return self.directory.parent / f"{file.name}.before-{PREFIX}"

    def restore_files(self) -> None:
        files = (self.estate, self.directory / "known_hosts")
        for file in files:
            shutil.copy(self.saved(file), file)
        self.trivet("apply", "--yes", "--allow-removals")
        for file in files:
            self.saved(file).unlink()

    def close_connections(self) -> None:
        for socket in filter(Path.is_socket, self.work.glob("trivet-ssh-*/*")):
            with suppress(Failure):
                run(["ssh", "-F", "none", "-S", str(socket), "-O", "exit", "host"])

    def ssh_client(self, host: str) -> list[str]:
        options = ["-o", "BatchMode=yes", "-S", str(self.work / f"ssh-{host}")]
        return ["ssh", "-F", str(self.directory / "ssh_config"), *options]

    def as_root(self, host: str, command: str) -> str:
        return command if self.logins[host].startswith("root@") else f"sudo -n {command}"

    def ssh(self, script: str, host: str = "") -> list[str]:
        """Returns the command that runs a script as root over the open connection, by default on the first host."""
        host = host or self.first
        shell = f"env -C / LC_ALL=C.UTF-8 bash -eo pipefail -c {shlex.quote(script)}"
        return [*self.ssh_client(host), self.logins[host], self.as_root(host, shell)]

    def on(self, script: str, host: str = "", stdin: str = "") -> str:
        return run(self.ssh(script, host), stdin, self.limit)

    def on_each_host(self, script: str) -> list[str]:
        """Returns the command that runs a script on one host after the other."""
        return in_turn(*(self.ssh(script, host) for host in self.hosts))

    def in_network(self, host: str, *words: str) -> list[str]:
        return ["ip", "netns", "exec", f"tl{self.number}-{host}", *words]

    def trivet(self, *words: str, stdin: str = "") -> str:
        return run([TRIVET, *words], stdin, self.limit)

    def query(self, *words: str) -> Any:
        """Returns a command's JSON, also if the command reports a problem with exit code 1."""
        return json.loads(run(["sh", "-c", '"$@" || [ $? = 1 ]', "sh", TRIVET, *words, "--format", "json"]))

    def settle(self) -> None:
        self.await_backups()
        await_rest()

    def time(self, words: Sequence[str], stdin: Path | None = None, codes: Container[int] = (0,)) -> Sample:
        self.settle()
        return timed(words, self.output, stdin, codes, self.limit)

    def time_trivet(self, *words: str, stdin: Path | None = None, codes: Container[int] = (0,)) -> Sample:
        self.settle()
        # Trivet closes idle connections, while those of the plain tools stay open.
        for host in self.hosts:
            self.trivet("host", "shell", host, "--", "true")
        return timed([TRIVET, *words], self.output, stdin, codes, self.limit)

    def expect_output(self, text: str) -> None:
        """Checks that the last timed command has printed this text."""
        if text not in (printed := self.output.read_text(errors="replace")):
            raise Failure(f"wrong result: the output lacks {text!r}:\n{printed[-1000:]}")

    def write_stack(self, name: str, services: dict[str, Any], volumes: Sequence[str] = (), settings: str = "") -> None:
        """Adds or changes a stack in the files. `settings` are further keys of its entry, in flow style."""
        self.stack_files.mkdir(exist_ok=True)
        document: dict[str, Any] = {"services": services}
        if volumes:
            document["volumes"] = {volume: {} for volume in volumes}
        (self.stack_files / f"{name}.yaml").write_text(json.dumps(document, indent=2))
        self.stacks[name] = "{ " + ", ".join(filter(None, [f"compose: {PREFIX}/{name}.yaml", settings])) + " }"
        self.write_estate()

    def add_database(self, key: str, name: str) -> None:
        self.trivet("secret", "set", name, stdin=secrets.token_hex(16))
        self.databases.setdefault(key, []).append(name)

    def write_estate(self) -> None:
        text = insert(self.original, ["stacks"], self.stacks) if self.stacks else self.original
        for key, names in self.databases.items():
            if names:
                text = insert(text, [key, "databases"], {name: f"{{ password: !secret {name} }}" for name in names})
            elif not re.search(rf"^{key}:", text, re.M):
                # The engine keeps running without databases, so that those of the last suite can be dropped.
                text += f"\n{key}: {{ databases: {{}} }}\n"
        if self.has_backups:
            target = f"sftp://root@{self.vault_address}:{VAULT_PORT}//vault/estate"
            text = re.sub(r"^backup: off$", f'backup: {{ to: "{target}", drill: off }}', text, flags=re.M)
        self.estate.write_text(text)

    def apply(self) -> None:
        self.write_estate()
        self.trivet("apply", "--yes", "--allow-removals")

    def start_backups(self) -> None:
        """Backs up everything to a server on the lab's network, so that no scheduled backup is due afterwards."""
        if not re.search(r"^backup: off$", self.original, re.M):
            raise Failure("the estate file must have `backup: off`, because the benchmark brings its own repository")
        if not self.vault:
            server = [str(PROJECT / "Tests/Doubles/vault/vault"), self.vault_address, VAULT_PORT]
            words = [*server, str(self.work / "vault"), str(self.directory.parent / "id_ed25519.pub")]
            null = subprocess.DEVNULL
            self.vault = subprocess.Popen(words, stdin=null, stdout=null, stderr=null, start_new_session=True)
            retry(self.check_vault, seconds=30, pause=0.5)
        if not self.has_backups:
            say("setting up backups")
            self.has_backups = True
            self.write_estate()
            self.trivet("backup", "init", "--yes")
            self.on(f"{self.plain_restic} cat config || {self.plain_restic} init")
        self.trivet("backup", "run")

    def check_vault(self) -> None:
        keys = run(["ssh-keyscan", "-t", "ed25519", "-p", VAULT_PORT, self.vault_address])
        if (self.work / "vault/host_key.pub").read_text().split()[1] not in keys:
            raise Failure(f"another server listens on {self.vault_address}:{VAULT_PORT}")

    def stop_vault(self) -> None:
        if self.vault:
            end(self.vault)

    def await_backups(self) -> None:
        """Waits until no host has run a backup job for three seconds. New data makes the hosts start one."""
        deadline = time.monotonic() + self.limit
        quiet = 0
        while self.has_backups and quiet < 4:
            if time.monotonic() > deadline:
                raise Failure(f"the hosts' backup jobs did not end within {self.limit:.0f} s")
            time.sleep(1)
            hosts = self.query("backup", "status")["hosts"]
            quiet = 0 if any(record.get("isRunning") for host in hosts for record in host["records"]) else quiet + 1

    def empty(self, directory: str) -> None:
        """Deletes a directory's contents in parallel, because each deletion on CephFS takes a round trip."""
        below = f"find {directory} -mindepth 2 -maxdepth 2 -print0 | xargs -0 -r -P 8 -n 1 rm -rf"
        self.on(f"{below}; find {directory} -mindepth 1 -delete")

    def remove_volume(self, name: str) -> None:
        # The trash would keep the files for a week.
        self.empty(f"{VOLUMES}/{name}")
        retry(partial(self.trivet, "volume", "remove", name, "--yes"), seconds=120)


def in_turn(*commands: Sequence[str]) -> list[str]:
    return ["sh", "-ec", "; ".join(map(shlex.join, commands))]


def moment() -> str:
    """Returns a time for --at that lies between everything before and everything after the call."""
    time.sleep(2)
    text = time.strftime("%F %T")
    time.sleep(2)
    return text
