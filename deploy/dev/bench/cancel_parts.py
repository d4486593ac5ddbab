"""The parts of cancels.sh: their networks, the windows of a round, and the names of the figures."""

from collections.abc import Mapping
from dataclasses import dataclass

from distant_links import DELAYS_MS, Delays, one_apart
from table import Key

# The validator that is distant or slow, and the others.
APART: int = 3
NEAR: tuple[int, ...] = (0, 1, 2)
QUANTILES: tuple[str, ...] = ("P50", "P99")


@dataclass(frozen=True)
class Window:
    """Cancels that go to these validators in turn. The system "previous" is the baseline."""

    name: str
    system: str
    validators: tuple[int, ...] = (*NEAR, APART)
    has_envelopes: bool = False


@dataclass(frozen=True)
class Part:
    name: str
    # None for links without a proxy.
    delays: Delays | None
    # Windows that are compared are neighbours.
    windows: tuple[Window, ...]
    # Further figures of the checkout.
    others: tuple[str, ...]

    def key(self, figure: str, system: str = "new") -> Key:
        return f"cancels.{self.name}.{figure}", system

    @property
    def keys(self) -> list[Key]:
        timed = [self.key(window.name + quantile, window.system) for window in self.windows for quantile in QUANTILES]
        return timed + [self.key(figure) for figure in self.others]

    @property
    def systems(self) -> list[str]:
        return sorted({system for _, system in self.keys})


EVEN_WINDOWS: tuple[Window, ...] = (
    Window("plain", "previous"),
    Window("plain", "new"),
    Window("sealed", "new", has_envelopes=True),
)
DISTANT_WINDOWS: tuple[Window, ...] = tuple(
    Window(name, system, validators)
    for name, validators in (("near", NEAR), ("far", (APART,)))
    for system in ("previous", "new")
)
SLOW: Part = Part("slow", one_apart(near_ms=0, far_ms=25), (), ("passSeconds", "leadSeconds"))
PARTS: dict[str, Part] = {
    part.name: part
    for part in (
        Part("continents", DELAYS_MS, EVEN_WINDOWS, ("passedOver",)),
        Part("site", None, EVEN_WINDOWS, ("passedOver",)),
        Part("distant", one_apart(near_ms=5, far_ms=73), DISTANT_WINDOWS, ("passedOver",)),
        SLOW,
    )
}


def samples_of(report: Mapping[str, Mapping[str, list[float]]]) -> dict[Key, list[float]]:
    """Of what cancels.sh prints."""
    return {(name.partition("/")[0], name.partition("/")[2]): values for name, values in report["samples"].items()}
