"""Draws the ratios of a run as an SVG bar chart. The scale is logarithmic, so that half and double are equally long."""

import math
import statistics
from xml.sax.saxutils import escape

from .report import Record, figure, headline, method, subject_name

WIDTH, MARGIN, TOP, ROW_HEIGHT, BOTTOM = 900, 20, 66, 42, 62
PLOT_LEFT, PLOT_RIGHT = 470, 815
BAR_HEIGHT = 18
FASTER, SLOWER, GRID, INK, NOTE = "#54aeff", "#fb8f44", "#d0d7de", "#1f2328", "#57606a"


def text(x: float, y: float, content: str, attributes: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" {attributes}>{escape(content)}</text>'


def note(x: float, y: float, content: str, anchor: str = "start") -> str:
    return text(x, y, content, f'font-size="12" fill="{NOTE}" text-anchor="{anchor}"')


def line(x1: float, y1: float, x2: float, y2: float, color: str) -> str:
    return f'<path d="M{x1:.1f} {y1:.1f}L{x2:.1f} {y2:.1f}" stroke="{color}"/>'


def svg(run_record: Record) -> str:
    # Times are inverted, so that a bar to the right always means faster.
    bars = [(row, baseline["title"], [1 / ratio if row["lessIsBetter"] else ratio for ratio in baseline["ratios"]])
            for row in run_record["rows"] for baseline in row["baselines"].values()]
    exponents = [math.log2(speed) for _, _, speeds in bars for speed in speeds]
    lowest, highest = math.floor(min([-1, *exponents])), math.ceil(max([1, *exponents]))
    plot_bottom = TOP + ROW_HEIGHT * len(bars)
    height = plot_bottom + BOTTOM

    def x(speed: float) -> float:
        return PLOT_LEFT + (PLOT_RIGHT - PLOT_LEFT) * (math.log2(speed) - lowest) / (highest - lowest)

    title = f"{subject_name(run_record)}'s speed relative to other overlays"
    parts = [
        f"<title>{title}</title>",
        # An opaque background keeps the chart legible on dark pages.
        f'<rect x=".5" y=".5" width="{WIDTH - 1}" height="{height - 1}" rx="10" fill="#ffffff" stroke="{GRID}"/>',
        text(MARGIN, 32, title, 'font-size="16" font-weight="bold"'),
        note(x(1) - 8, TOP - 10, "← slower", "end"),
        note(x(1) + 8, TOP - 10, "faster →"),
        note(MARGIN, height - 16, f"Bars are medians, and lines span all rounds. Times are inverted. {method(run_record)}."),
    ]
    for exponent in range(lowest, highest + 1):
        position = x(2 ** exponent)
        parts.append(line(position, TOP - 4, position, plot_bottom, INK if exponent == 0 else GRID))
        parts.append(note(position, plot_bottom + 17, f"{2 ** exponent:g} ×", "middle"))
    for index, (row, baseline, speeds) in enumerate(bars):
        middle, speed = TOP + ROW_HEIGHT * (index + 0.5), statistics.median(speeds)
        left, right = sorted((x(1), x(speed)))
        parts += [
            text(MARGIN, middle - 3, row["label"]),
            note(MARGIN, middle + 12, f"{headline(row)}, against {baseline}"),
            f'<rect x="{left:.1f}" y="{middle - BAR_HEIGHT / 2:.1f}" width="{right - left:.1f}" height="{BAR_HEIGHT}"'
            f' fill="{FASTER if speed >= 1 else SLOWER}"/>',
            line(x(min(speeds)), middle, x(max(speeds)), middle, INK),
            text(WIDTH - MARGIN, middle + 5, f"{figure(speed)} ×", 'font-weight="bold" text-anchor="end"'),
        ]
    opening = (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" role="img"'
               f' font-family="Helvetica, Arial, sans-serif" font-size="13.5" fill="{INK}">')
    return "\n  ".join([opening, *parts]) + "\n</svg>\n"
