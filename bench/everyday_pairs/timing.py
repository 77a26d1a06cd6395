"""Times one command, as an operator at a terminal would see it."""

import fcntl
import os
import pty
import re
import select
import shlex
import signal
import subprocess
import termios
import time
from collections.abc import Container, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path

from full_size.processes import CPUProfile, Failure

# A child of this script would inherit the script's peak memory, so GNU time starts the command.
GNU_TIME = "/usr/bin/time"
TICKS = os.sysconf("SC_CLK_TCK")
CHUNK = 1 << 20


@dataclass(frozen=True)
class Sample:
    seconds: float
    # The longest time without any output.
    silence: float
    # The CPU seconds of the whole machine, which include those of the lab's hosts.
    machine_cpu: float
    # The CPU seconds and the peak resident memory of the local command.
    cpu: float
    megabytes: float
    # The end of the standard error.
    messages: str = ""


class Stopwatch:
    def __init__(self, limit: float) -> None:
        self.limit = limit
        self.busy, _ = CPUProfile.totals()
        self.start = self.last_output = time.monotonic()
        self.silence = 0.0

    def note_output(self) -> None:
        now = time.monotonic()
        self.silence = max(self.silence, now - self.last_output)
        self.last_output = now

    def check_limit(self) -> None:
        if time.monotonic() - self.start > self.limit:
            raise Failure(f"the command did not finish within {self.limit:.0f} s. Raise --timeout")

    def stop(self) -> tuple[float, float, float]:
        """Returns the elapsed time, the longest silence and the machine's CPU time."""
        self.note_output()
        return self.last_output - self.start, self.silence, (CPUProfile.totals()[0] - self.busy) / TICKS


def await_rest() -> None:
    """Waits up to two minutes for a second in which a third of the machine is idle.

    After a large write, the replicas and the log archive go on working, and would slow down the next command.
    """
    for _ in range(120):
        busy, idle = CPUProfile.totals()
        time.sleep(1)
        later_busy, later_idle = CPUProfile.totals()
        if 2 * (later_idle - idle) >= later_busy - busy:
            return


def end(process: subprocess.Popen[bytes]) -> None:
    """Ends a child that leads its own session, together with the programs that it has started."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGTERM)
        # The child is not reaped before the second signal, so its ID cannot have been reused.
        exited = os.pidfd_open(process.pid)
        select.select([exited], [], [], 10)
        os.close(exited)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def timed(words: Sequence[str], output: Path, stdin: Path | None, codes: Container[int], limit: float) -> Sample:
    """Runs the command, and writes its standard output to a file.

    Its standard error is a terminal, because Trivet reports its progress less often to a pipe.
    """
    usage = output.with_suffix(".usage")
    messages = b""
    with ExitStack() as stack:
        screen, terminal = pty.openpty()
        reader, writer = os.pipe()
        for descriptor in (screen, terminal, reader, writer):
            stack.callback(os.close, descriptor)
        termios.tcsetwinsize(terminal, (50, 200))
        fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, CHUNK)
        source = stack.enter_context(open(stdin or os.devnull, "rb"))
        sink = stack.enter_context(output.open("wb"))
        measured = [GNU_TIME, "--quiet", "--output", str(usage), "--format", "%M %U %S", *words]
        watch = Stopwatch(limit)
        process = subprocess.Popen(measured, stdin=source, stdout=writer, stderr=terminal, start_new_session=True)
        stack.callback(end, process)
        # The end of the output is no sign of the command's end, because a shared SSH connection may inherit it.
        exited = os.pidfd_open(process.pid)
        stack.callback(os.close, exited)
        while (ready := select.select([reader, screen, exited], [], [], 1)[0]) != [exited]:
            watch.check_limit()
            if ready:
                watch.note_output()
            if reader in ready:
                sink.write(os.read(reader, CHUNK))
            if screen in ready:
                messages = messages[-8000:] + os.read(screen, CHUNK)
        times = watch.stop()
        code = process.wait()
    text = re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", messages.decode(errors="replace")).replace("\r\n", "\n")
    # A terminal shows only what follows a line's last carriage return.
    text = "\n".join(line.rpartition("\r")[2] for line in text.split("\n"))
    if code not in codes:
        with output.open(errors="replace") as printed:
            raise Failure(f"{shlex.join(words)} exited with code {code}:\n{printed.read(1000)}\n{text[-3000:]}")
    kilobytes, user, system = map(float, usage.read_text().split())
    return Sample(*times, cpu=user + system, megabytes=kilobytes / 1024, messages=text)
