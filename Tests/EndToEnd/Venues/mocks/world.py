"""The true market, each venue's conduct, and the market as one venue reports it."""

import json
import threading
import time
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field, replace
from typing import Any

MODES = (
    "ok",
    "down",  # closes the connection without a reply
    "hang",  # does not reply until the mode changes
    "slow",  # replies after two seconds
    "error",  # the venue's reply during an outage
    "limited",  # the venue's reply beyond its rate limit
    "stale",  # repeats its last reply, timestamps included
    "frozen",  # repeats its last prices with current timestamps
    "empty",  # a well-formed reply without prices
    "garbage",  # an HTML page with terminal escapes
    "huge",  # a reply of 16 MiB
    "testnet",  # Deribit's test network
)

Query = dict[str, list[str]]


@dataclass
class Market:
    """The true market. A forward is price * exp(carry * T), and the smile is volatility * (1 + skew z + curve z^2)."""

    volatility: float = 0.55
    skew: float = -0.04
    curve: float = 0.02
    carry: float = 0.05
    # Seconds that the chain's calendar is ahead of the clock, for a network with its own market time.
    clock_ahead: float = 0.0
    # ISO 8601 times; empty for each venue's own calendar.
    expiries: list[str] = field(default_factory=list)
    # Strikes in each expiry. 45 make a chain of about 800 options.
    strikes: int = 17


@dataclass
class Venue:
    mode: str = "ok"
    # Multiplies every price that the venue reports.
    lie: float = 1.0
    # Multiplies an option venue's index, but not its forwards.
    index_lie: float = 1.0
    # Is added to every volatility: 0.2 is 20 points.
    volatility_lie: float = 0.0
    # Seconds in a Retry-After header of a "limited" reply; 0 for none.
    retry_after: int = 0
    requests: int = 0
    connections: int = 0


@dataclass
class View:
    """What a venue makes its reply from. Only its timestamps come from the clock."""

    venue: Venue
    prices: dict[str, float]
    market: Market
    # When the venue last saw the market, in seconds since 1970.
    time: float
    trades: int

    def price(self, symbol: str) -> float:
        """A live price is never still, so this moves by a cent or two every second."""
        return self.prices[symbol] * self.venue.lie + (int(self.time) % 3 - 1) / 100

    def index(self, symbol: str) -> float:
        return round(self.price(symbol) * self.venue.index_lie, 2)


@dataclass
class Reply:
    status: int
    body: bytes
    content_type: str = "application/json"
    retry_after: int = 0


def document(status: int, value: object, retry_after: int = 0) -> Reply:
    return Reply(status, json.dumps(value, separators=(",", ":")).encode(), retry_after=retry_after)


def milliseconds() -> int:
    return time.time_ns() // 1_000_000


class World:
    def __init__(self, names: Iterable[str]) -> None:
        self.lock = threading.Lock()
        self.prices: dict[str, float] = {"BTC": 100_000.0, "ETH": 3_500.0, "SOL": 150.0}
        self.market = Market()
        self.venues = {name: Venue() for name in names}
        self.last: dict[tuple[str, str], Reply] = {}
        self._views: dict[str, View] = {}

    def view(self, name: str) -> View:
        venue = self.venues[name]
        if venue.mode != "frozen" or name not in self._views:
            self._views[name] = View(venue, dict(self.prices), replace(self.market), time.time(), venue.requests)
        return self._views[name]

    def update(self, changes: dict[str, Any]) -> None:
        for name, members in changes.items():
            if name == "prices":
                self.prices.update(members)
                continue
            target = self.market if name == "market" else self.venues[name]
            for key, value in members.items():
                if not hasattr(target, key) or (key == "mode" and value not in MODES):
                    raise KeyError(f"{name}.{key} = {value}")
                setattr(target, key, value)

    def state(self) -> dict[str, Any]:
        venues = {name: asdict(venue) for name, venue in self.venues.items()}
        return {"prices": self.prices, "market": asdict(self.market), **venues}
