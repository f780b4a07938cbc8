"""Writes a run into the marked sections of RESULTS.md. Only this module decides whether a target is missed."""

import pathlib
import re
import statistics

from comparison.report import NOISE_LIMIT, figure as rounded

from .figures import Figure, Part, Record, Series, series_of
from .targets import PARTS, ROUNDS

ADRS = pathlib.Path(__file__).resolve().parents[3] / "docs/adr"


def render(page: str, conditions: Record, records: dict[str, Record]) -> str:
    """Returns the page with new contents in all its generated sections."""
    page = replace_section(page, "run", summary(conditions, records))
    for part in PARTS:
        page = replace_section(page, part.name, table(part, series_of(records[part.name])))
    return page


def replace_section(page: str, name: str, content: str) -> str:
    begin, end = f"<!-- begin:{name} -->\n", f"<!-- end:{name} -->"
    page, count = re.subn(f"{begin}.*?{end}", lambda _: f"{begin}{content}\n\n{end}", page, flags=re.S)
    if count != 1:
        raise RuntimeError(f'the page has {count} sections from "{begin.strip()}" to "{end}", expected one')
    return page


def summary(conditions: Record, records: dict[str, Record]) -> str:
    verdicts = [is_missed(figure, series_of(records[part.name])) for part in PARTS for figure in part.figures if figure.target]
    noise = statistics.median(sample["noise"] for row in records["compare"]["rows"] for each in row["samples"].values() for sample in each)
    machine = conditions["machine"]
    return "\n".join([
        f"**This run misses {sum(verdicts)} of its {len(verdicts)} targets.**",
        "",
        f"- Commit `{conditions['commit']}`, measured on {conditions['date']}",
        f"- {machine['processor']}, {machine['cores']} cores, Linux {machine['linux']}, {conditions['jdk']}",
        f"- {', '.join(conditions['peers'])}",
        f"- During `compare`, other processes and the hypervisor took {noise * 100:.0f} % of a core (median)"
        + (". **The machine was busy, so the figures are unreliable.**" if noise > NOISE_LIMIT else ""),
    ])


def table(part: Part, series: Series) -> str:
    shown: set[tuple[str, str]] = set()

    def measured(row: str, way: str) -> str:
        """Gives each figure only once, although several lines may compare it."""
        if (row, way) in shown:
            return "as above"
        shown.add((row, way))
        return spread(list(series[row, way].values()))

    lines = ["| Measurement | Dunlin | Baseline | Ratio, or added | Target | Result |", "|---|---|---|---|---|---|"]
    for figure in part.figures:
        values = figure.values(series)
        label = figure.label + ("" if len(values) in (1, ROUNDS) else f" ({len(values)} rounds)")
        judged = spread(values, figure)
        cells = [measured(figure.row, figure.way), measured(figure.row, figure.baseline), judged] if figure.baseline else [judged, "", ""]
        lines.append("| " + " | ".join([label, *cells, *verdict(figure, series)]) + " |")
    return "\n".join(lines)


def spread(values: list[float], judged: Figure | None = None) -> str:
    """Formats a median with its range. A median that a figure's target applies to is never rounded across that target."""
    median = statistics.median(values)
    text, digits = rounded(median), 3
    while judged and judged.target and judged.target.is_met(float(text.replace(",", ""))) != judged.target.is_met(median):
        text, digits = f"{median:.{digits}f}", digits + 1
    if judged:
        text = f"**{'+' if judged.subtracts and median >= 0 else ''}{text}**"
    return text if len(values) == 1 else f"{text} ({rounded(min(values))} to {rounded(max(values))})"


def is_missed(figure: Figure, series: Series) -> bool:
    return figure.target is not None and not figure.target.is_met(statistics.median(figure.values(series)))


def verdict(figure: Figure, series: Series) -> tuple[str, str]:
    """Returns the cells of the target and of the result."""
    target = figure.target
    if target is None:
        return "", ""
    adr = next(ADRS.glob(f"{target.adr:04}-*.md"), ADRS / "README.md")
    result = f"**missed** ([why](../docs/adr/{adr.name}))" if is_missed(figure, series) else "met"
    return f"{'≤' if target.is_maximum else '≥'} {'+' if figure.subtracts else ''}{target.limit:g}", result
