"""The options that a venue lists, priced with Black-76 and not yet in any venue's format."""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from .world import Market, View

YEAR = 365 * 86400
MONTHS = ("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC")


@dataclass
class Calendar:
    """How many of the next days, Fridays and last Fridays of a quarter a venue lists."""

    days: int
    fridays: int
    quarters: int

    def expiries(self, market: Market, now: datetime) -> list[datetime]:
        if market.expiries:
            return [expiry for expiry in map(datetime.fromisoformat, market.expiries) if expiry > now]
        today = now.replace(hour=8, minute=0, second=0, microsecond=0)
        days = [day for day in (today + timedelta(days=count) for count in range(380)) if day > now]
        fridays = [day for day in days if day.weekday() == 4]
        quarters = [day for day in fridays if day.month % 3 == 0 and (day + timedelta(days=7)).month != day.month]
        return sorted({*days[: self.days], *fridays[: self.fridays], *quarters[: self.quarters]})


@dataclass
class Option:
    expiry: datetime
    strike: int
    # "C" or "P".
    kind: str
    forward: float
    volatility: float
    # In USD.
    value: float
    # False for the highest strike, which the venue has only just listed.
    is_marked: bool

    @property
    def day(self) -> str:
        """The expiry as in 27MAR26."""
        return f"{self.expiry.day}{MONTHS[self.expiry.month - 1]}{self.expiry:%y}"


def options(view: View, symbol: str, calendar: Calendar) -> Iterator[Option]:
    """Calls and puts with strikes out to four standard deviations. There are none in the mode "empty"."""
    market = view.market
    now = datetime.fromtimestamp(view.time + market.clock_ahead, UTC)
    side = market.strikes // 2
    for expiry in [] if view.venue.mode == "empty" else calendar.expiries(market, now):
        years = (expiry - now).total_seconds() / YEAR
        forward = view.price(symbol) * math.exp(market.carry * years)
        deviation = market.volatility * math.sqrt(years)
        places = (4 * step / side for step in range(-side, side + 1))
        strikes = sorted({max(1, round(forward * math.exp(place * deviation))) for place in places})
        for strike in strikes:
            z = math.log(strike / forward) / deviation
            volatility = market.volatility * (1 + market.skew * z + market.curve * z * z) + view.venue.volatility_lie
            call = black_call(forward, strike, volatility * math.sqrt(years))
            for kind, value in (("C", call), ("P", call - forward + strike)):
                yield Option(expiry, strike, kind, forward, volatility, value, strike != strikes[-1])


def black_call(forward: float, strike: float, deviation: float) -> float:
    d = math.log(forward / strike) / deviation + deviation / 2
    return (forward * math.erfc(-d / math.sqrt(2)) - strike * math.erfc((deviation - d) / math.sqrt(2))) / 2
