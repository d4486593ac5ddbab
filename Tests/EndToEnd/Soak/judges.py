"""Pure functions that turn what a soak observed into figures, and the table that holds each against its limit."""

import bisect
import itertools
import statistics
from collections.abc import Iterable, Sequence
from typing import NamedTuple


class Point(NamedTuple):
    seconds: float
    value: float


class Gap(NamedTuple):
    length: float
    start: float


class Verdict(NamedTuple):
    """One row of the final table. A row without a limit is only reported; one without a value fails."""

    name: str
    measured: float | None
    limit: float | None
    unit: str = ""

    @property
    def passed(self) -> bool:
        return self.limit is None or (self.measured is not None and self.measured <= self.limit)


def longest_gap(moments: Iterable[float], start: float, end: float) -> Gap:
    """The longest part of the period in which nothing happened. Silence at either end counts."""
    inside = sorted(moment for moment in moments if start < moment < end)
    return max(Gap(later - earlier, earlier) for earlier, later in itertools.pairwise([start, *inside, end]))


def values_between(series: Sequence[Point], start: float, end: float) -> list[float]:
    return [point.value for point in series if start <= point.seconds <= end]


def peak(series: Sequence[Point], start: float, end: float) -> float | None:
    return max(values_between(series, start, end), default=None)


def level(series: Sequence[Point], start: float, end: float) -> float | None:
    values = values_between(series, start, end)
    return statistics.median(values) if values else None


def trend(series: Sequence[Point], start: float, end: float) -> float | None:
    """Growth over the period, along the line through the medians of its first and last thirds (Tukey's resistant line).

    Spikes do not move it, and a steady leak shows in full. None if a third has no samples.
    """
    third = (end - start) / 3
    first, last = level(series, start, start + third), level(series, end - third, end)
    return None if first is None or last is None else (last - first) * 3 / 2


def largest_rise(counter: Sequence[Point], window: float, start: float, end: float) -> float:
    """The most that a counter rose within `window` seconds, of the windows that end in the period."""
    times = [point.seconds for point in counter]
    rises = (
        point.value - counter[bisect.bisect_left(times, point.seconds - window)].value
        for point in counter
        if start <= point.seconds <= end
    )
    return max(rises, default=0)


def excess(value: float | None, baseline: float | None) -> float | None:
    return None if value is None or baseline is None else value - baseline


def table(verdicts: Sequence[Verdict]) -> str:
    def cell(value: float | None, unit: str) -> str:
        if value is None:
            return "-"
        return f"{value:,.2f} {unit}" if unit else f"{value:,.0f}"

    rows = [("check", "measured", "limit", "")]
    for verdict in verdicts:
        outcome = "" if verdict.limit is None else "ok" if verdict.passed else "FAILED"
        rows.append((verdict.name, cell(verdict.measured, verdict.unit), cell(verdict.limit, verdict.unit), outcome))
    widths = [max(len(row[column]) for row in rows) for column in range(3)]
    return "\n".join(
        f"{name:<{widths[0]}}  {measured:>{widths[1]}}  {limit:>{widths[2]}}  {outcome}".rstrip()
        for name, measured, limit, outcome in rows
    )
