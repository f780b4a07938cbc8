"""A figure of the results, and how it follows from the samples of a benchmark."""

import dataclasses
import math
from typing import Any

Record = dict[str, Any]  # the content of the file that a benchmark writes with --json
Series = dict[tuple[str, str], dict[int, float]]  # the value of each round, by row and way


@dataclasses.dataclass(frozen=True)
class Figure:
    """One line of a table. In each round, the way is divided by the baseline, unless the baseline is subtracted or absent."""

    label: str
    row: str
    way: str
    baseline: str | None
    limit: str = ""  # what limits the figure, as far as it is known
    adr: int = 0  # the number of the decision record that explains it
    subtracts: bool = False

    def values(self, series: Series) -> list[float]:
        """Returns the value of each round."""
        own = rounds_of(series, self.row, self.way)
        if self.baseline is None:
            return list(own.values())
        other = rounds_of(series, self.row, self.baseline)
        if own.keys() != other.keys():
            raise RuntimeError(f'"{self.row}" has the rounds {sorted(own)} for {self.way}, but {sorted(other)} for {self.baseline}')
        return [own[number] - other[number] if self.subtracts else own[number] / other[number] for number in own]


@dataclasses.dataclass(frozen=True)
class Part:
    """One benchmark of the run, and its tables."""

    name: str  # of the script in benchmarks/lab
    options: str
    minutes: float  # on a slow machine with two cores
    tables: dict[str, list[Figure]]  # by the name of their section of the page

    @property
    def figures(self) -> list[Figure]:
        return [figure for table in self.tables.values() for figure in table]


def rounds_of(series: Series, row: str, way: str) -> dict[int, float]:
    rounds = series.get((row, way), {})
    if not rounds or not all(math.isfinite(value) and value > 0 for value in rounds.values()):
        raise RuntimeError(f'"{row}" has the samples {list(rounds.values())} for {way}, expected positive numbers')
    return rounds


def series_of(record: Record) -> Series:
    series: Series = {}
    for sample in record["samples"] if "samples" in record else samples_of_comparison(record):
        rounds = series.setdefault((sample["row"], sample["way"]), {})
        if sample["round"] in rounds:
            raise RuntimeError(f'"{sample["row"]}" has round {sample["round"]} twice for {sample["way"]}')
        rounds[sample["round"]] = sample["value"]
    return series


def samples_of_comparison(record: Record) -> list[Record]:
    """Converts the record of benchmarks/lab/compare into samples of the rows "LOAD UNDERLAY" and "LOAD UNDERLAY memory"."""
    return [{"round": number, "row": f"{row['load']} {row['underlay']}{suffix}", "way": overlay, "value": sample[field]}
            for row in record["rows"] for overlay, samples in row["samples"].items() for number, sample in enumerate(samples)
            for suffix, field in (("", "value"), (" memory", "residentMegabytes"))]
