"""Measures several ways of doing one thing in interleaved rounds, and reports their ratios to a baseline."""

import argparse
import collections
import contextlib
import json
import pathlib
import time
from collections.abc import Callable, Collection, Mapping

from commands import output_file, positive, write
from hosts import three

Measurement = Callable[[], float | dict[str, float]]  # A measurement with several figures names each.


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--rounds", type=positive, default=5)
    parser.add_argument("--warm-up", type=int, default=15, metavar="TURNS", help="the most uncounted turns of a JVM for each row")
    parser.add_argument("--json", type=output_file, metavar="FILE", help="also writes all samples to this file")


def compiler_seconds() -> float:
    """Returns the CPU time that the JIT compilers of all JVMs have used."""
    ticks = 0
    for file in pathlib.Path("/proc").glob("[0-9]*/task/*/stat"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # The thread has ended.
            name, _, fields = file.read_text(errors="replace").rpartition(")")
            if "CompilerThre" in name:
                ticks += sum(map(int, fields.split()[11:13]))
    return ticks / 100


class Rounds:
    """The rows of one run. The options are those of add_options."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.samples: list[dict[str, object]] = []

    def warm_up(self, measure: Measurement) -> None:
        """Repeats a measurement until the JIT compilers take less than a tenth of a core."""
        for turn in range(self.options.warm_up):
            compiling, began = compiler_seconds(), time.monotonic()
            measure()
            if turn > 0 and compiler_seconds() - compiling < (time.monotonic() - began) / 10:
                return

    def compare(self, row: str, unit: str, ways: Mapping[str, Measurement], baseline: str, jvms: Collection[str] = ()) -> None:
        """Warms up the ways that run on JVMs, measures all ways in rotating order, and prints minimum / median / maximum."""
        for way in jvms:
            self.warm_up(ways[way])
        figures: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: {way: [] for way in ways})
        order = collections.deque(ways)
        for number in range(self.options.rounds):
            for way in order:
                result = ways[way]()
                named = {f"{row} {name}": value for name, value in result.items()} if isinstance(result, dict) else {row: result}
                for figure, value in named.items():
                    figures[figure][way].append(value)
                    self.samples.append({"round": number, "row": figure, "way": way, "value": value})
            order.rotate()
        for figure, values in figures.items():
            for way, own in values.items():
                ratios = "" if way == baseline else f"{three([a / b for a, b in zip(own, values[baseline])])} of {baseline}"
                print(f"{figure:28} {way:10} {three(own):>22} {unit:7} {ratios}".rstrip(), flush=True)

    def finish(self) -> None:
        """Writes the samples in the form that the script "results" reads."""
        if self.options.json:
            write(self.options.json, json.dumps({"samples": self.samples}, indent=1))
