"""How samples become a cell of the benchmark page: their median, and their range in parentheses."""

import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

import table
from table import Key, Samples


def rounded(value: float) -> str:
    """Two significant digits below 100, and three from there on."""
    digits = 3 if value >= 100 else 2
    value = float(f"{value:.{digits}g}")
    return f"{value:,.{max(0, digits - 1 - math.floor(math.log10(value)))}f}"


def two_decimals(ratio: float) -> str:
    return f"{ratio:.2f}"


def percent_off(ratio: float) -> str:
    percent = round(100 * (ratio - 1))
    return f"{percent:+} %" if percent else "0 %"


def with_range(median: float, values: list[float], show: Callable[[float], str]) -> str:
    least, most = show(min(values)), show(max(values))
    return show(median) if least == most else f"{show(median)} ({least} to {most})"


class Cell(Protocol):
    @property
    def keys(self) -> tuple[Key, ...]: ...

    def text(self, samples: Samples) -> str: ...


@dataclass(frozen=True)
class Figure:
    name: str
    system: str = "new"
    scale: float = 1
    show: Callable[[float], str] = rounded

    @property
    def keys(self) -> tuple[Key, ...]:
        return ((self.name, self.system),)

    def text(self, samples: Samples) -> str:
        (key,) = self.keys
        values = [self.scale * value for value in samples[key]]
        return with_range(self.scale * table.median(samples, key), values, self.show)


@dataclass(frozen=True)
class Total:
    """The sum of the rounds' counts, which may be zero."""

    name: str

    @property
    def keys(self) -> tuple[Key, ...]:
        return ((self.name, "new"),)

    def text(self, samples: Samples) -> str:
        return f"{sum(samples[self.name, 'new']):,.0f}"


@dataclass(frozen=True)
class Ratio:
    """The ratio of two medians, as `make bench` prints it. The range is that of the rounds' own ratios."""

    name: str
    other: str
    other_system: str = "new"
    show: Callable[[float], str] = two_decimals

    @property
    def keys(self) -> tuple[Key, ...]:
        return (self.name, "new"), (self.other, self.other_system)

    def text(self, samples: Samples) -> str:
        above, below = self.keys
        median = table.median(samples, above) / table.median(samples, below)
        rounds = [one / other for one, other in zip(samples[above], samples[below], strict=False)]
        return with_range(median, [median, *rounds], self.show)
