"""Uploads, lists, backs up and restores the files of a volume, and starts a copy of a stack."""

import os
import shlex
import shutil
from functools import partial

from full_size.processes import Failure, run
from full_size.stacks import HEALTH_CHECK, IMAGES, WORKER_COMMAND, WORKER_IMAGE

from .console import time_action, time_page
from .engines import ROWS_PER_MEGABYTE, MariaDB
from .lab import PREFIX, RESTIC, SCRATCH, VOLUMES, Lab, expect, moment
from .suite import Pair, Suite
from .timing import Sample

# The input is a directory or a file of this name, at the top of a volume.
PAYLOAD = "payload"
DIGEST = f"find {PAYLOAD} -type f | LC_ALL=C sort | xargs sha256sum | sha256sum"
FILES_PER_DIRECTORY, FILE_BYTES = 100, 4096


def small_files(count: int) -> str:
    """Returns a script that writes random files into the current directory."""
    write = f"head -c {FILES_PER_DIRECTORY * FILE_BYTES} /dev/urandom | split -b {FILE_BYTES} - {PAYLOAD}/N/"
    return f"seq {count // FILES_PER_DIRECTORY} | xargs -P 6 -I N sh -ec 'mkdir -p {PAYLOAD}/N; {write}'"


def digest(lab: Lab, volume: str) -> str:
    return lab.on(f"cd {VOLUMES}/{volume}; {DIGEST}")


class Volumes(Suite):
    """Trivet and the plain tools each have a volume of the same stack."""

    stack = f"{PREFIX}-files"
    ours, plain, copy = f"{stack}_ours", f"{stack}_plain", f"{stack}_copy"

    def __init__(self, lab: Lab, scale: int, is_one_file: bool) -> None:
        super().__init__(lab, scale)
        self.is_one_file = is_one_file
        self.is_filled = False
        self.size = f"one file of {50 * scale} MB" if is_one_file else f"{500 * scale:,} files"
        # Each write to ceph-fuse takes a round trip, so the blocks must be large.
        large_file = f"dd if=/dev/urandom of={PAYLOAD} bs=5MB count={10 * scale} iflag=fullblock status=none"
        self.generator = large_file if is_one_file else small_files(500 * scale)

    def pairs(self) -> list[Pair]:
        size, backups = self.size, self.start_backups
        suffix = "-large-file" if self.is_one_file else ""
        upload, plain_upload = partial(self.upload, self.ours), partial(self.upload, self.plain)
        backup, plain_backup = partial(self.backup, self.ours), partial(self.backup, self.plain)
        first = Pair(f"volume-upload{suffix}", size, upload, "rsync --fsync", plain_upload)
        with_backups = [
            Pair(f"volume-backup{suffix}", f"{size}, all new", backup, "restic", plain_backup, backups),
            Pair(f"volume-restore{suffix}", size, self.restore, "restic", self.restore_plainly, backups),
        ]
        if self.is_one_file:
            return [first, *with_backups]
        unchanged, plain_unchanged = partial(backup, is_new=False), partial(plain_backup, is_new=False)
        button = partial(unchanged, in_console=True)
        return [
            first,
            Pair("volume-upload-over", size, partial(upload, True), "rsync --fsync", partial(plain_upload, True)),
            Pair("volume-list", size, self.list_volumes, "docker volume ls, getfattr", self.list_plainly, self.fill),
            Pair("console-data", size, self.show_data, "docker volume ls, getfattr", self.list_plainly, self.fill),
            Pair("snapshot-restore", size, self.restore_snapshot, "cp -a", self.copy_snapshot, self.make_snapshot),
            *with_backups,
            Pair("volume-backup-unchanged", size, unchanged, "restic", plain_unchanged, backups),
            Pair("console-volume-backup", f"{size}, unchanged", button, "restic", plain_unchanged, backups),
        ]

    def set_up(self) -> None:
        service = {"image": WORKER_IMAGE, "command": WORKER_COMMAND, "volumes": ["ours:/ours", "plain:/plain"]}
        self.lab.write_stack(self.stack, {"app": service}, ["ours", "plain"])
        self.lab.apply()

    def generate(self, volume: str) -> None:
        self.lab.on(f"cd {VOLUMES}/{volume}; {self.generator}; sync -f .")

    def fill(self) -> None:
        if not self.is_filled:
            self.generate(self.ours)
            self.generate(self.plain)
            self.is_filled = True

    def upload(self, volume: str, is_over_files: bool = False) -> Sample:
        lab = self.lab
        source = lab.work / "upload"
        shutil.rmtree(source, ignore_errors=True)
        source.mkdir()
        expected = run(["env", "-C", str(source), "sh", "-ec", f"{self.generator}; {DIGEST}"])
        os.sync()
        if is_over_files:
            self.generate(volume)
        else:
            lab.empty(f"{VOLUMES}/{volume}")
        if volume == self.ours:
            sample = lab.time_trivet("volume", "upload", volume, str(source / PAYLOAD), "--yes")
        else:
            remote = ["--rsh", shlex.join(lab.ssh_client(lab.first)), "--rsync-path", lab.as_root(lab.first, "rsync")]
            target = f"{lab.logins[lab.first]}:{VOLUMES}/{volume}/"
            options = ["--recursive", "--times", "--ignore-times", "--whole-file", "--fsync"]
            sample = lab.time(["rsync", *options, *remote, str(source / PAYLOAD), target])
        expect("the checksum of the uploaded files", digest(lab, volume), expected)
        return sample

    def list_volumes(self) -> Sample:
        sample = self.lab.time_trivet("volume", "list")
        self.lab.expect_output(self.ours)
        return sample

    def show_data(self) -> Sample:
        sample = time_page(self.lab, "/data")
        self.lab.expect_output(self.ours)
        return sample

    def list_plainly(self) -> Sample:
        sample = self.lab.time(self.lab.ssh(f"docker volume ls; getfattr -n ceph.dir.rbytes {VOLUMES}/*"))
        self.lab.expect_output(self.ours)
        return sample

    def check_copy(self) -> None:
        found = digest(self.lab, self.copy)
        self.lab.await_backups()
        self.lab.remove_volume(self.copy)
        expect("the checksum of the restored files", found, self.expected)

    def make_snapshot(self) -> None:
        self.fill()
        self.expected = digest(self.lab, self.ours)
        self.lab.trivet("volume", "snapshot", self.ours)
        names = [snapshot["name"] for snapshot in self.lab.query("volume", "snapshots", self.ours)]
        self.snapshot = max(name for name in names if name.startswith("manual-"))
        self.moment = moment()
        self.is_filled = False
        self.lab.on(f"rm -r {VOLUMES}/{self.ours}/{PAYLOAD}/1")

    def restore_snapshot(self) -> Sample:
        sample = self.lab.time_trivet("restore", f"volume/{self.ours}", "--at", self.moment, "--as", self.copy, "--yes")
        self.check_copy()
        return sample

    def copy_snapshot(self) -> Sample:
        script = f"cd {VOLUMES}; cp -a {self.ours}/.snap/{self.snapshot} {self.copy}; sync -f {self.copy}"
        sample = self.lab.time(self.lab.ssh(script))
        self.check_copy()
        return sample

    def plain_backup(self) -> list[str]:
        return self.lab.ssh(f"cd {VOLUMES}/{self.plain}; {self.lab.plain_restic} backup --tag {self.plain} {PAYLOAD}")

    def start_backups(self) -> None:
        self.fill()
        self.lab.start_backups()
        self.lab.time(self.plain_backup())

    def backup(self, volume: str, is_new: bool = True, in_console: bool = False) -> Sample:
        lab = self.lab
        if is_new:
            self.generate(volume)
        if volume == self.plain:
            sample = lab.time(self.plain_backup())
            restore = f"{lab.plain_restic} restore latest --tag {volume}"
        else:
            item = f"volume/{volume}"
            sample = time_action(lab, "save", item) if in_console else lab.time_trivet("backup", "run", item)
            restore = f"{RESTIC} --quiet restore latest --tag {item}"
        # The two backups have the files at different depths.
        enter = f'cd "$(find {SCRATCH} -name {PAYLOAD} -printf %h -quit)"'
        saved = lab.on(f"rm -rf {SCRATCH}; {restore} --target {SCRATCH} >&2; {enter}; {DIGEST}; rm -rf {SCRATCH}")
        expect("the checksum of the saved files", saved, digest(lab, volume))
        return sample

    def restore(self) -> Sample:
        self.expected = digest(self.lab, self.ours)
        sample = self.lab.time_trivet("restore", f"volume/{self.ours}", "--as", self.copy, "--yes")
        if "snapshot of" in sample.messages:
            raise Failure(f"the files came from a snapshot instead of the backup:\n{sample.messages}")
        self.check_copy()
        return sample

    def restore_plainly(self) -> Sample:
        self.expected = digest(self.lab, self.plain)
        target = f"{VOLUMES}/{self.copy}"
        script = f"{self.lab.plain_restic} restore latest --tag {self.plain} --target {target}; sync -f {target}"
        sample = self.lab.time(self.lab.ssh(script))
        self.check_copy()
        return sample


class Copies(Suite):
    """A stack with a volume and a database, which has the stack's name."""

    stack = f"{PREFIX}shop"
    volume = f"{stack}_data"
    image = f"{IMAGES}/almanac:1"

    def pairs(self) -> list[Pair]:
        size = f"{500 * self.scale:,} files, {10 * self.scale} MB of rows"
        return [Pair("copy", size, self.copy, "cp -a, mariadb-dump into mariadb, docker run", self.copy_plainly)]

    def set_up(self) -> None:
        lab = self.lab
        self.engine = MariaDB(lab)
        lab.add_database(self.engine.key, self.stack)
        service = {"image": self.image, "healthcheck": HEALTH_CHECK, "volumes": ["data:/data"]}
        service["environment"] = {"PASSWORD": "${PASSWORD}"}
        settings = f"env: {{ PASSWORD: !secret {self.stack} }}, routes: {{ {self.stack}.example: 'web:80' }}"
        lab.write_stack(self.stack, {"web": service}, ["data"], settings)
        lab.apply()
        lab.on(f"docker pull -q {self.image}; cd {VOLUMES}/{self.volume}; {small_files(500 * self.scale)}; sync -f .")
        self.engine.generate(self.stack, 1, 10 * self.scale * ROWS_PER_MEGABYTE)
        self.files, self.rows = digest(lab, self.volume), self.engine.checksum(self.stack, 1)

    def copy(self) -> Sample:
        lab = self.lab
        sample = lab.time_trivet("copy", self.stack, "--detach", "--yes")
        files = lab.trivet("exec", f"{self.stack}-copy_web", "--workdir", "/data", "--", "sh", "-c", DIGEST)
        rows = lab.trivet("db", "shell", self.stack, "--copy", self.stack, stdin=self.engine.checksum_query(1))
        lab.trivet("copy", self.stack, "--remove")
        expect("the checksum of the copy's files", files, self.files)
        expect("the checksum of the copy's rows", rows.split()[-2:], [str(number) for number in self.rows])
        return sample

    def copy_plainly(self) -> Sample:
        lab, engine, name = self.lab, self.engine, f"{self.stack}_plain"
        engine.recreate(name)
        steps = [
            f"cp -a {VOLUMES}/{self.volume} {SCRATCH}",
            f"{engine.dumper(self.stack)} | {engine.client(name)}",
            f"docker run -d --name {name} --label {PREFIX} --network none -v {SCRATCH}:/data {self.image}",
            f"timeout 60 sh -c 'until docker exec {name} answers 80 /; do sleep 0.1; done'",
        ]
        sample = lab.time(lab.ssh("; ".join(steps)))
        files = lab.on(f"docker exec --workdir /data {name} sh -c '{DIGEST}'")
        lab.on(f"docker rm -f {name}; rm -rf {SCRATCH}")
        expect("the checksum of the copy's files", files, self.files)
        expect("the checksum of the copy's rows", engine.checksum(name, 1), self.rows)
        return sample
