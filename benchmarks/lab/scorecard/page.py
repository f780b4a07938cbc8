"""Writes a run into the marked sections of RESULTS.md."""

import pathlib
import re
import statistics

from comparison.report import NOISE_LIMIT, figure as rounded

from .figures import Figure, Part, Record, series_of
from .parts import PARTS

ADRS = pathlib.Path(__file__).resolve().parents[3] / "docs/adr"


def render(page: str, conditions: Record, records: dict[str, Record]) -> str:
    """Returns the page with new contents in all its generated sections."""
    page = replace_section(page, "run", summary(conditions, records))
    for part in PARTS:
        page = render_part(page, part, records[part.name])
    return page


def render_part(page: str, part: Part, record: Record, own_run: Record | None = None) -> str:
    """Replaces the tables of one part. If it was measured alone, they name the conditions of its own run."""
    note = f"\n\nMeasured separately: commit `{own_run['commit']}`, {own_run['machine']['processor']}." if own_run else ""
    for name, figures in part.tables.items():
        page = replace_section(page, name, table(figures, record) + note)
    return page


def replace_section(page: str, name: str, content: str) -> str:
    begin, end = f"<!-- begin:{name} -->\n", f"<!-- end:{name} -->"
    page, count = re.subn(f"{begin}.*?{end}", lambda _: f"{begin}{content}\n\n{end}", page, flags=re.S)
    if count != 1:
        raise RuntimeError(f'the page has {count} sections from "{begin.strip()}" to "{end}", expected one')
    return page


def summary(conditions: Record, records: dict[str, Record]) -> str:
    noise = statistics.median(sample["noise"] for row in records["compare"]["rows"] for each in row["samples"].values() for sample in each)
    machine = conditions["machine"]
    return "\n".join([
        f"- Commit `{conditions['commit']}`, measured on {conditions['date']}",
        f"- {machine['processor']}, {machine['cores']} cores, Linux {machine['linux']}, {conditions['jdk']}",
        f"- Unless a table names others, nodes run on that JDK, and encrypt with {conditions['cipher']}",
        f"- {', '.join(conditions['peers'])}",
        f"- During `compare`, other processes and the hypervisor took {noise * 100:.0f} % of a core (median)"
        + (". **The machine was busy, so the figures are unreliable.**" if noise > NOISE_LIMIT else ""),
    ])


def table(figures: list[Figure], record: Record) -> str:
    series = series_of(record)

    def measured(row: str, way: str) -> str:
        return spread(list(series[row, way].values()))

    lines = ["| Measurement | Dunlin | Baseline | Ratio, or added | What limits it |", "|---|---|---|---|---|"]
    for figure in figures:
        values = figure.values(series)
        result = spread(values, figure)
        cells = [measured(figure.row, figure.way), measured(figure.row, figure.baseline), result] if figure.baseline else [result, "", ""]
        lines.append("| " + " | ".join([figure.label, *cells, limit(figure)]) + " |")
    return "\n".join([*lines, *setups(figures, record)])


def spread(values: list[float], result: Figure | None = None) -> str:
    """Formats a median with its range, in bold if it is the result of a figure."""
    median = statistics.median(values)
    text = f"**{'+' if result.subtracts and median >= 0 else ''}{rounded(median)}**" if result else rounded(median)
    return text if len(values) == 1 else f"{text} ({rounded(min(values))} to {rounded(max(values))})"


def limit(figure: Figure) -> str:
    return f"[{figure.limit}](../docs/adr/{next(ADRS.glob(f'{figure.adr:04}-*.md')).name})" if figure.adr else figure.limit


def setups(figures: list[Figure], record: Record) -> list[str]:
    """Returns the lines that name the JDKs and the engines that the benchmark has seen in use."""
    seen = {sample["way"]: sample["setup"] for sample in record.get("samples", []) if "setup" in sample}
    names = dict.fromkeys(seen[figure.way] for figure in figures if figure.way in seen)
    return ["", f"Dunlin ran with: {'; '.join(names)}."] if names else []
