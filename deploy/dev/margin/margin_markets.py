"""The markets and moves that the margin search uses. Nothing here asks the engine or a solver."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from itertools import pairwise

from margin_probe import Contract, Slice, Surface

DAY = 86_400
# The generated markets stand at 08:00 UTC on 2 January 2026.
START = 1_767_340_800
PILLARS = (-3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2, 3)

# How much of a generated move each place on the smile takes, from -1 to 1.
SHAPES: dict[str, Callable[[float], float]] = {
    "level": lambda place: 1,
    "tilt": lambda place: max(-1, min(1, place / 2)),
    "bend": lambda place: 1 - min(2, abs(place)),
    "middle": lambda place: 1 if place == 0 else 0,
    "low wing": lambda place: max(0, min(1, -place / 2)),
    "high wing": lambda place: max(0, min(1, place / 2)),
}
# A generated move changes a volatility by up to this share of itself, which is about 5 points at 65 %.
SMILE_MOVE = 0.08
# One forward is reported this far from its last value. That is more than Z1 covers, so BASIS-1 has to hold it back.
FORWARD_MOVE = 0.1


@dataclass(frozen=True)
class Move:
    name: str
    after: Surface


def generated_surface(volatility: float = 0.65) -> Surface:
    """BTC at 100,000, with flat smiles and five expiries from a week to nine months."""
    strikes = [1_000.0 * strike for strike in (40, 50, 60, 70, *range(80, 121, 5), 130, 150, 170, 200, 250)]
    slices = [Slice(START + days * DAY, 100_000, [volatility] * 9, strikes) for days in (7, 28, 91, 182, 273)]
    return Surface("BTC", START, 100_000, slices)


def listed_contracts(surface: Surface) -> list[Contract]:
    """Each expiry's future, and at each strike the option that is out of the money.

    The other option adds nothing. It gains what this one and a future gain, and its charges are no lower.
    """
    contracts = []
    for part in surface.slices:
        contracts.append(Contract("future", part.expiry))
        contracts += [
            Contract("put" if strike < part.forward else "call", part.expiry, strike) for strike in part.strikes
        ]
    return contracts


def generated_moves(surface: Surface) -> list[Move]:
    """Every shape in both directions, with neighbouring expiries moving opposite ways, and every forward by itself."""
    moves = []
    for sign, direction in ((1, "up"), (-1, "down")):
        for name, shape in SHAPES.items():
            slices = [_reshaped(part, shape, sign * (-1) ** n * SMILE_MOVE) for n, part in enumerate(surface.slices)]
            moves.append(Move(f"{name}, first expiry {direction}", replace(surface, slices=slices)))
        for number, part in enumerate(surface.slices):
            slices = list(surface.slices)
            slices[number] = replace(part, forward=part.forward * (1 + sign * FORWARD_MOVE))
            moves.append(Move(f"forward {number + 1} {direction}", replace(surface, slices=slices)))
    return moves


def _reshaped(part: Slice, shape: Callable[[float], float], size: float) -> Slice:
    pillars = zip(PILLARS, part.volatilities, strict=True)
    return replace(part, volatilities=[volatility * (1 + size * shape(place)) for place, volatility in pillars])


def recorded_moves(surfaces: list[Surface]) -> list[tuple[Surface, Move]]:
    """Each snapshot, with the move in which its volatilities become those of the underlying's next snapshot.

    The index, the forwards and the time stay as they are. So does the smile of an expiry that the next snapshot lacks.
    """
    moves = []
    for symbol in sorted({surface.symbol for surface in surfaces}):
        for before, after in pairwise(surface for surface in surfaces if surface.symbol == symbol):
            smiles = {part.expiry: part.volatilities for part in after.slices}
            slices = [replace(part, volatilities=smiles.get(part.expiry, part.volatilities)) for part in before.slices]
            name = f"{symbol} {_moment(before.time)} to {_moment(after.time)}"
            moves.append((before, Move(name, replace(before, slices=slices))))
    return moves


def _moment(time: int) -> str:
    return f"{datetime.fromtimestamp(time, UTC):%Y-%m-%d %H:%M}"
