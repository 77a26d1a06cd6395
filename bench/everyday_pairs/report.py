"""Prints the results as a Markdown table, with the worst ratio first."""

from statistics import median

from full_size.processes import say
from full_size.results import summary

from .suite import LARGER, USUAL, Result
from .timing import Sample

EXTRA_SECONDS, RATIO, HALF = 1, 1.2, 0.5
TIME_GROWTH, MEMORY_GROWTH, SILENCE = 11, 1.5, 2
COLUMNS = ["Pair", "Input", "Trivet s", "Plain tool", "Plain s", "Ratio", "Machine's CPU ratio", "Peak MB", "CPU s"]
COLUMNS += ["Silence s", "Growth of time, memory", "Targets"]
LEGEND = f"""
Times are medians. Peak MB and CPU s belong to the local command or console. The machine's CPU time includes the hosts.
Targets:
  time      at most {EXTRA_SECONDS} s more than the plain tool on the usual input
            at most {RATIO} times its time on the larger input
  half      at most half of the plain tool's wall time or CPU time, for the pairs that can work in parallel
  growth    at most {TIME_GROWTH} times the time on ten times the input
  memory    at most {MEMORY_GROWTH} times the memory on ten times the input
  silence   at most {SILENCE} s without output"""


def seconds(samples: list[Sample]) -> float:
    return median(sample.seconds for sample in samples)


def machine_cpu(samples: list[Sample]) -> float:
    # The kernel counts in ticks, so a short command may have none.
    return max(0.01, median(sample.machine_cpu for sample in samples))


def peak(samples: list[Sample]) -> float:
    return max(sample.megabytes for sample in samples)


def ratio(result: Result) -> float:
    return seconds(result.ours) / seconds(result.plain) if result.plain else 0


def row(result: Result, usual: Result | None) -> list[str]:
    ours, plain = result.ours, result.plain
    met: dict[str, bool] = {}
    notes = []
    comparison, growth = ["-"] * 4, "-"
    if plain:
        cpu_ratio = machine_cpu(ours) / machine_cpu(plain)
        times = summary([sample.seconds for sample in plain])
        comparison = [result.pair.tool, times, f"{ratio(result):.2f}", f"{cpu_ratio:.2f}"]
        limit = seconds(plain) + EXTRA_SECONDS if result.scale == USUAL else seconds(plain) * RATIO
        met["time"] = seconds(ours) <= limit
        if result.pair.aims_at_half:
            shares = {"wall time": ratio(result), "CPU time": cpu_ratio}
            notes = [f"half of the {name}" for name, share in shares.items() if share <= HALF]
            met["half"] = bool(notes)
    if usual and result.scale == LARGER:
        slower, larger = seconds(ours) / seconds(usual.ours), peak(ours) / peak(usual.ours)
        growth = f"{slower:.1f}, {larger:.1f}"
        met |= {"growth": slower <= TIME_GROWTH, "memory": larger <= MEMORY_GROWTH}
    silence = max(sample.silence for sample in ours)
    met["silence"] = silence <= SILENCE
    missed = [target for target, is_met in met.items() if not is_met]
    verdict = "; ".join([f"MISSED: {', '.join(missed)}" if missed else "met", *notes])
    usage = [f"{peak(ours):.0f}", f"{median(sample.cpu for sample in ours):.2f}", f"{silence:.1f}"]
    times = summary([sample.seconds for sample in ours])
    return [result.pair.name, result.pair.input, times, *comparison, *usage, growth, verdict]


def report(results: list[Result]) -> None:
    measured = [result for result in results if result.ours and not result.failure]
    usual = {result.pair.name: result for result in measured if result.scale == USUAL}
    if measured:
        say(f"\n| {' | '.join(COLUMNS)} |\n{'|---' * len(COLUMNS)}|")
        for result in sorted(measured, key=ratio, reverse=True):
            say(f"| {' | '.join(row(result, usual.get(result.pair.name)))} |")
        say(LEGEND)
    for result in results:
        if result.failure:
            say(f"\nFAILED: {result.pair.name}, {result.pair.input}: {result.failure.strip()}")
