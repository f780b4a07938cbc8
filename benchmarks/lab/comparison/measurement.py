"""Measures overlays against each other.

1. The overlays of a group start side by side, each in its own namespaces.
2. Each must carry a TCP connection. Dunlin's nodes must also report that they are warm.
3. Each load runs once without being counted, which starts its server and lets the JIT compiler see its packets.
4. In each round, the overlays take turns, and a different one goes first. A change in the machine's speed thus affects all.
5. Each sample is checked. A broken one raises a RuntimeError, and ends the run.
"""

import contextlib
import dataclasses
import math
import os
import pathlib
import re
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from hosts import machine_ticks

from .loads import LOADS, Result
from .names import OVERLAYS
from .overlays import Overlay, Settings

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
KERNEL_THREADS_PARENT = 2
LARGEST_FRAME = 1514

Sample = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Row:
    """One load on one underlay. The first overlay is compared with each of the others."""

    underlay: str
    load: str
    overlays: tuple[str, ...]
    label: str


@dataclasses.dataclass(frozen=True)
class Schedule:
    rounds: int
    seconds: int  # of each sample
    warms_up: bool
    restarts: bool  # whether each round gets new processes


def measure(rows: list[Row], settings: Settings, schedule: Schedule) -> list[dict[str, list[Sample]]]:
    """Returns the samples of each row, by overlay and in the order of the rounds."""
    samples: dict[Row, dict[str, list[Sample]]] = {row: {name: [] for name in row.overlays} for row in rows}
    groups: dict[tuple[str, tuple[str, ...]], list[Row]] = {}
    for row in samples:
        groups.setdefault((row.underlay, row.overlays), []).append(row)
    rounds = range(schedule.rounds)
    for (underlay, names), group in groups.items():
        for series in [[number] for number in rounds] if schedule.restarts else [list(rounds)]:
            with running(underlay, names, settings, schedule.warms_up) as overlays:
                for row in group:
                    for overlay in overlays if schedule.warms_up else []:
                        take_sample(overlay, row.load, overlay.warm_up_seconds)
                    for number in series:
                        first = number % len(overlays)
                        for overlay in overlays[first:] + overlays[:first]:
                            sample = take_sample(overlay, row.load, schedule.seconds)
                            samples[row][overlay.name].append(sample)
                            print(f"{underlay} {row.load} round {number + 1} {overlay.name}: {sample['value']:,.2f} {LOADS[row.load].unit}",
                                  file=sys.stderr)
    return [samples[row] for row in rows]


@contextlib.contextmanager
def running(underlay: str, names: tuple[str, ...], settings: Settings, warms_up: bool) -> Iterator[list[Overlay]]:
    with contextlib.ExitStack() as stack:
        directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="lab")))
        directory.chmod(0o711)  # PostgreSQL runs as another user.
        overlays = [OVERLAYS[name](name, directory, underlay, settings) for name in names]
        for overlay in overlays:
            stack.callback(overlay.hosts.down)
            overlay.up()
        for overlay in overlays:
            overlay.await_ready(warms_up)
        yield overlays


def take_sample(overlay: Overlay, load: str, seconds: int) -> Sample:
    try:
        carried = overlay.carried()
        processes, machine, started = process_ticks(), machine_ticks(), time.monotonic()
        result = LOADS[load].run(overlay, seconds)
        busy, stolen, _ = (after - before for before, after in zip(machine, machine_ticks()))
        spent = {pid: ticks - processes.get(pid, 0) for pid, ticks in process_ticks().items()}
        elapsed = time.monotonic() - started
        overlay.hosts.check_running()
        check(overlay.underlay, result, *(after - before for before, after in zip(carried, overlay.carried())))
    except RuntimeError as error:
        raise RuntimeError(f"{load} through {overlay.name} on the underlay {overlay.underlay} is broken: {error}") from None
    own = sum(spent[pid] for pid in overlay.hosts.counted)
    foreign = sum(ticks for pid, ticks in spent.items() if not belongs_to_lab(pid))
    return {
        "value": result.value,
        "overlayCpu": own / TICKS_PER_SECOND / result.work,
        "machineCpu": busy / TICKS_PER_SECOND / result.work,
        "residentMegabytes": max(map(resident_megabytes, overlay.hosts.counted), default=0),
        "noise": (foreign + stolen) / TICKS_PER_SECOND / elapsed,
        "details": result.details,
    }


def check(underlay: str, result: Result, carried_bytes: int, carried_packets: int) -> None:
    """Rejects a result that cannot be a measurement of the intended path. It does not judge the speed."""
    if not (math.isfinite(result.value) and result.value > 0 and result.work > 0):
        raise RuntimeError(f"the result is {result.value}, expected a positive number")
    if carried_bytes < result.sent_bytes:
        raise RuntimeError(f"the underlay carried {carried_bytes} bytes, expected at least {result.sent_bytes}: the load took another path")
    if underlay != "uncut" and carried_bytes > LARGEST_FRAME * carried_packets:
        raise RuntimeError(f"frames have {carried_bytes // carried_packets} bytes on average, expected at most {LARGEST_FRAME}:"
                           " segmentation offloads are still on")


def stat_fields(pid: int) -> list[str]:
    """Returns the fields of /proc/PID/stat that follow the name, or none if the process has exited."""
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text(errors="replace").rpartition(")")[2].split()
    except (FileNotFoundError, ProcessLookupError):
        return []


def process_ticks() -> dict[int, int]:
    """Returns the user and system time of each process."""
    processes = {int(name): stat_fields(int(name)) for name in os.listdir("/proc") if name.isdigit()}
    return {pid: int(fields[11]) + int(fields[12]) for pid, fields in processes.items() if fields}


def belongs_to_lab(pid: int) -> bool:
    """Tells whether a process descends from this one. Kernel threads count too, because they process the lab's packets."""
    while pid not in (os.getpid(), KERNEL_THREADS_PARENT):
        fields = stat_fields(pid)
        if not fields:
            return False
        pid = int(fields[1])
    return True


def resident_megabytes(pid: int) -> float:
    return int(re.findall(r"VmRSS:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) / 1024
