"""Times one call on a new and on a large network in turns, and ranks the results. It knows no interface."""

import contextlib
import math
import signal
import statistics
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from systems import first_cause
from table import number

# Makes a call once, and gives its milliseconds. The argument says whether it is the first.
Call = Callable[[bool], float]

# A call that takes longer at first is not repeated.
REPEATED_MILLISECONDS_MAX: float = 1000
# The figures of `make bench`, by their feature and interface. All are those of the account that never traded.
IDLE_FIGURES: dict[str, tuple[str, str]] = {
    "statement": ("statement, idle", "command"),
    "ownTrades": ("own trades, idle", "ccxt"),
    "ledger": ("ledger, idle", "ccxt"),
}
NETWORKS: tuple[str, ...] = ("new", "large")
FIGURES: tuple[str, ...] = tuple(f"{name}.{network}" for name in IDLE_FIGURES for network in NETWORKS)
LEGEND: str = "Milliseconds. * is the first call, which was too slow to repeat. > timed out."


class TimedOut(BaseException):
    """It is no Exception, so that no client takes it for a failure that it should try again."""


@contextlib.contextmanager
def interrupted_after(seconds: float) -> Iterator[None]:
    def interrupt(*_: object) -> None:
        raise TimedOut

    previous = signal.signal(signal.SIGALRM, interrupt)
    signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, previous)


@dataclass
class Timing:
    """The calls on one network, in milliseconds. One that timed out counts with the time that it was given."""

    calls: list[float] = field(default_factory=list)
    has_timed_out: bool = False
    failure: str | None = None

    def add(self, call: Call, timeout_seconds: float) -> None:
        """Does nothing once a call has failed or timed out, or if the first was slow."""
        if self.failure or self.has_timed_out or (self.calls and self.calls[0] > REPEATED_MILLISECONDS_MAX):
            return
        try:
            with interrupted_after(timeout_seconds):
                self.calls.append(call(not self.calls))
        except TimedOut:
            self.calls.append(1000 * timeout_seconds)
            self.has_timed_out = True
        except Exception as error:
            self.failure = first_cause(error)

    @property
    def samples(self) -> list[float]:
        """The first call is cold, and counts only if it was the last."""
        if self.failure:
            return []
        return self.calls[-1:] if self.has_timed_out else self.calls[1:] or self.calls

    @property
    def median(self) -> float:
        return math.inf if self.failure else statistics.median(self.samples)

    def texts(self) -> tuple[str, str]:
        """The median, and the first call if that is not the same."""
        if self.failure:
            return "failed", ""
        first = number(self.calls[0]) if len(self.calls) > 1 else ""
        mark = ">" if self.has_timed_out else "" if first else "*"
        return mark + number(self.median), first

    def document(self) -> dict[str, Any]:
        if self.failure:
            return {"failure": self.failure, "samples": []}
        return {"median": self.median, "first": self.calls[0], "samples": self.samples, "timedOut": self.has_timed_out}


@dataclass(frozen=True)
class Pair:
    feature: str
    interface: str
    new: Timing = field(default_factory=Timing)
    large: Timing = field(default_factory=Timing)

    def measure(self, on_new: Call, on_large: Call, rounds: int, timeout_seconds: float) -> None:
        """A cold call comes before the rounds. Every other round is reversed, so that drift favours no network."""
        turns = [(self.new, on_new), (self.large, on_large)]
        for index in range(1 + rounds):
            for timing, call in reversed(turns) if index % 2 else turns:
                timing.add(call, timeout_seconds)

    @property
    def failure(self) -> str | None:
        cause = self.new.failure or self.large.failure
        return cause and f"{self.feature} through {self.interface}: {cause}"

    @property
    def ratio(self) -> float | None:
        return None if self.failure or self.new.has_timed_out else self.large.median / self.new.median

    def cells(self) -> tuple[str, ...]:
        (new, new_first), (large, large_first) = self.new.texts(), self.large.texts()
        ratio = "" if self.ratio is None else (">" if self.large.has_timed_out else "") + number(self.ratio)
        return self.feature, self.interface, new, large, ratio, new_first, large_first

    def document(self) -> dict[str, Any]:
        timings = {"new": self.new.document(), "large": self.large.document()}
        return {"feature": self.feature, "interface": self.interface, "ratio": self.ratio, **timings}


def slowest_first(pairs: Iterable[Pair]) -> list[Pair]:
    return sorted(pairs, key=lambda pair: -max(pair.new.median, pair.large.median))


def render(pairs: Iterable[Pair]) -> str:
    lines = [("feature", "through", "new", "large", "ratio", "1st new", "1st large"), *(pair.cells() for pair in pairs)]
    return "\n".join([*("{:<26} {:<7} {:>8} {:>8} {:>7} {:>8} {:>9}".format(*line).rstrip() for line in lines), LEGEND])


def samples_of(report: Mapping[str, Any]) -> dict[str, list[float]]:
    """The samples of `FIGURES`, from what interfaces.sh prints."""
    pairs = {(pair["feature"], pair["interface"]): pair for pair in report["pairs"]}
    return {
        f"{name}.{network}": pairs[key][network]["samples"]
        for name, key in IDLE_FIGURES.items()
        for network in NETWORKS
    }
