"""Keeps the latest figures of each subject between calls, and compares them with the targets."""

import hashlib
import json
import math
import os
import time
from pathlib import Path
from statistics import median
from typing import Any

from .labs import Lab
from .processes import say

FILE = Path(os.environ.get("TRIVET_CACHE", "/var/cache/trivet")) / "full-size.json"
Figures = dict[str, dict[str, Any]]

# The subject's runs from earlier calls that this call continues, by figure.
EARLIER: dict[str, dict[str, Any]] = {}


def load() -> Figures:
    return dict(json.loads(FILE.read_text())) if FILE.exists() else {}


def continue_series(subject: str) -> None:
    EARLIER.update({figure: subjects[subject] for figure, subjects in load().items() if subject in subjects})


def summary(seconds: list[float]) -> str:
    return f"{median(seconds):.2f} ({min(seconds):.2f} to {max(seconds):.2f}, n={len(seconds)})"


def record(lab: Lab, figure: str, seconds: list[float]) -> None:
    program = "-" if lab.subject == "swarm" else hashlib.sha256(Path(lab.program).read_bytes()).hexdigest()[:8]
    if EARLIER.get(figure, {}).get("program") == program:
        seconds = EARLIER[figure]["seconds"] + seconds
    say(f"{figure}, median s: {summary(seconds)}")
    figures = load()
    figures.setdefault(figure, {})[lab.subject] = {
        "seconds": seconds,
        "program": program,
        "date": time.strftime("%F %R"),
    }
    FILE.parent.mkdir(parents=True, exist_ok=True)
    draft = FILE.with_suffix(".new")
    draft.write_text(json.dumps(figures, indent=2))
    draft.replace(FILE)


def targets(figures: Figures) -> list[tuple[str, float]]:
    """Returns the current program's upper bounds, except those that depend on a missing figure."""

    def value(figure: str, subject: str = "current") -> float:
        return float(median(figures.get(figure, {}).get(subject, {}).get("seconds", [math.nan])))

    bounds = [("apply", 1.2 * value("apply", "swarm"))]
    for name in ("plan", "status"):
        bounds.append((f"{name}, 60 containers", 0.5 * value(f"{name}, 60 containers", "released")))
        bounds.append((f"first {name}, 60 containers", value(f"first {name}, 60 containers", "released")))
        bounds.append((f"{name}, 200 containers", value(f"{name}, 60 containers") * 200 / 60))
    for figure in ("rest: CPU of trivet in 30 s", "rest: CPU of mariadbd in 30 s"):
        bounds.append((figure, value(figure, "released")))
    for role in ("plain", "leader"):
        bounds.append((f"failover, {role}: last route", 4 + 1.5 * value("limit: routed containers")))
        for figure in (f"failover, {role}: last route", f"failover, {role}: last container"):
            bounds.append((figure, value(figure, "released")))
        for name in ("reboot", "nice-reboot"):
            bounds.append((f"{name}, {role}: last route", value(f"failover, {role}: last route")))
    return [(figure, bound) for figure, bound in bounds if not math.isnan(bound)]


def report() -> None:
    figures = load()
    say("\n| Figure | Subject | Median s | Target | Program's SHA-256 | Date |\n|---|---|---|---|---|---|")
    for figure, subjects in sorted(figures.items()):
        for subject, result in sorted(subjects.items()):
            bounds = [bound for name, bound in targets(figures) if name == figure and subject == "current"]
            verdicts = [
                f"≤ {bound:.2f}: {'met' if median(result['seconds']) <= bound else 'MISSED'}" for bound in bounds
            ]
            cells = [figure, subject, summary(result["seconds"]), ", ".join(verdicts) or "-"]
            say(f"| {' | '.join(cells)} | {result['program']} | {result['date']} |")
