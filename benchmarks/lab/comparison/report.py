"""Turns the record of a run into Markdown tables. The record is the content of the JSON file."""

import datetime
import math
import os
import pathlib
import platform
import re
import statistics
from typing import Any

from hosts import run

from . import programs
from .loads import LOADS
from .measurement import Row, Sample, Schedule
from .names import OVERLAYS
from .overlays import Settings

NOISE_LIMIT = 0.1  # of a core

Record = dict[str, Any]


def record(rows: list[Row], samples: list[dict[str, list[Sample]]], settings: Settings, schedule: Schedule) -> Record:
    commit = run("sh", "-c", 'git -C "$0" describe --always --dirty', str(programs.HOME), check=False).strip()
    return {
        "date": datetime.date.today().isoformat(), "commit": commit or "unknown", "peers": programs.peer_versions(),
        "machine": this_machine(), "rounds": schedule.rounds, "seconds": schedule.seconds, "warm": schedule.warms_up, "restarted": schedule.restarts,
        "pinned": settings.pin, "before": settings.before, "dataPath": settings.data_path,
        "rows": [row_record(row, own, settings) for row, own in zip(rows, samples)],
    }


def this_machine() -> Record:
    model = re.search(r"model name\s*:\s*(.*)", pathlib.Path("/proc/cpuinfo").read_text())
    return {"processor": model[1] if model else platform.machine(), "cores": os.cpu_count(), "linux": platform.release()}


def row_record(row: Row, samples: dict[str, list[Sample]], settings: Settings) -> Record:
    subject, *baselines = row.overlays
    load = LOADS[row.load]
    return {
        "label": row.label, "underlay": row.underlay, "load": row.load, "unit": load.unit, "workUnit": load.work_unit,
        "lessIsBetter": load.is_less_better, "subject": subject,
        "baselines": {name: {
            "title": f"Dunlin {settings.before}" if name.startswith("before") else OVERLAYS[name].title,
            "ratios": [ours["value"] / theirs["value"] for ours, theirs in zip(samples[subject], samples[name])],
        } for name in baselines},
        "samples": samples,
    }


def figure(value: float) -> str:
    """Formats a value with three significant digits, and without an exponent."""
    return f"{float(f'{value:.3g}'):,.0f}" if value >= 99.95 else f"{value:.1f}" if value >= 9.995 else f"{value:.2f}"


def spread(values: list[float]) -> str:
    if len(values) == 1:
        return figure(values[0])
    return f"{figure(min(values))} / **{figure(statistics.median(values))}** / {figure(max(values))}"


def confidence(ratios: list[float]) -> str:
    """Returns the 95 % confidence interval of the median by the sign test, which needs at least six independent rounds."""
    count, ordered = len(ratios), sorted(ratios)
    ranks = [rank for rank in range(count // 2) if sum(math.comb(count, i) for i in range(rank + 1)) / 2 ** count <= 0.025]
    return f" (95 %: {figure(ordered[ranks[-1]])} to {figure(ordered[-1 - ranks[-1]])})" if ranks else ""


def ratio_cell(ratios: list[float], is_restarted: bool) -> str:
    """Rounds with the same processes share their compiled code and memory layout, so they are not independent."""
    return spread(ratios) + (confidence(ratios) if is_restarted else "")


def median(samples: list[Sample], field: str) -> float:
    return float(statistics.median(sample[field] for sample in samples))


def headline(row: Record) -> str:
    return f"{figure(median(row['samples'][row['subject']], 'value'))} {row['unit']}"


def subject_name(run_record: Record) -> str:
    """Returns the name of the overlay that the others are compared with."""
    name: str = run_record["rows"][0]["subject"]
    return "Dunlin" if name.startswith("dunlin") else name


def full(run_record: Record) -> str:
    return "\n\n".join((details(run_record), summary(run_record), conditions(run_record)))


def summary(run_record: Record) -> str:
    """Returns a table with one result and its ratios for each row."""
    lines = [f"| Measurement | {subject_name(run_record)} | Comparison |", "|---|---|---|"]
    for row in run_record["rows"]:
        ratios = "; ".join(f"{figure(statistics.median(each['ratios']))} × {each['title']}" for each in row["baselines"].values())
        lines.append(f"| {row['label']} | {headline(row)} | {ratios} |")
    return "\n".join(lines)


def details(run_record: Record) -> str:
    """Returns a table with the spread and the cost of each overlay."""
    lines = ["| Load, underlay | Overlay | Result | First overlay ÷ this one | CPU s: overlay; machine | Resident MB | Other |",
             "|---|---|---|---|---|---|---|"]
    for row in run_record["rows"]:
        for name, samples in row["samples"].items():
            is_subject, resident = name == row["subject"], median(samples, "residentMegabytes")
            own_cpu = figure(median(samples, "overlayCpu")) if resident else "–"  # The kernel's overlays have no processes.
            cells = [
                f"`{row['load']}`, `{row['underlay']}`" if is_subject else "",
                f"`{name}`",
                f"{spread([sample['value'] for sample in samples])} {row['unit']}",
                "" if is_subject else ratio_cell(row["baselines"][name]["ratios"], run_record["restarted"]),
                f"{own_cpu}; {figure(median(samples, 'machineCpu'))} per {row['workUnit']}",
                f"{resident:,.0f}" if resident else "–",
                ", ".join(f"{median([sample['details'] for sample in samples], key):,.0f} {key}" for key in samples[0]["details"]),
            ]
            lines.append("| " + " | ".join(cells) + " |")
    return "\n".join(lines)


def method(run_record: Record) -> str:
    machine = run_record["machine"]
    return (f"{machine['processor']}, {machine['cores']} cores, Linux {machine['linux']}; "
            f"{run_record['rounds']} × {run_record['seconds']} s{', pinned' if run_record['pinned'] else ''}")


def conditions(run_record: Record) -> str:
    """Describes the machine and the versions, and warns if the figures cannot be trusted."""
    noise = [sample["noise"] for row in run_record["rows"] for samples in row["samples"].values() for sample in samples]
    lines = [f"{method(run_record)}; {', '.join([run_record['date'], *run_record['peers']])}.",
             f"Other processes and the hypervisor took {statistics.median(noise) * 100:.0f} % of a core (median),"
             f" and at most {max(noise) * 100:.0f} %."]
    if statistics.median(noise) > NOISE_LIMIT:
        lines.append("The machine was busy: repeat the run before you quote its figures.")
    if not run_record["warm"]:
        lines.append("The nodes were not warm: these figures only show that the measurements work.")
    return "\n".join(lines)
