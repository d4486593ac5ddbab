"""The unified methods of perpetuals, which ccxt calls swaps.

Funding accrues every few seconds, and a node's history sums it by the hour. So every rate here is for one hour, and an
hour has the time of its end, as on a venue that pays hourly.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any

from .._calls import finished, operation
from .._errors import ReadError, malformed_as
from .._wire import EPOCH
from ..models import FundingHour, FundingPayment
from ._description import PAGE_ROWS
from ._errors import as_ccxt_errors
from ._leverage import LeverageTier
from ._library import Params, Structure, ccxt
from ._paging import Pages, Period, moment_of
from ._parameters import PAGING, read_params
from ._shared import Shared
from ._symbols import is_swap, name_of, names_of, symbol_of, underlying_of

_HOUR: timedelta = timedelta(hours=1)


class Swaps(Shared):
    @operation
    async def fetch_funding_rate(self, symbol: str, params: Params = None) -> Structure:
        """The present rate for one hour. Longs pay a positive one."""
        for rate in (await finished(self.fetch_funding_rates([symbol], params))).values():
            return rate
        raise ccxt.BadSymbol(f"novation {symbol} is no longer listed")

    @operation
    async def fetch_funding_rates(
        self, symbols: list[str] | None = None, params: Params = None
    ) -> dict[str, Structure]:
        read_params(params)
        names = await self._listed_swaps(symbols)
        rates = {rate.instrument: rate for rate in await finished(self._client.funding())} if names else {}
        return {symbol_of(name): self._structures.funding_rate(rates[name]) for name in names if name in rates}

    @operation
    async def fetch_funding_rate_history(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The hours that are over. One without any funding has no row."""
        period = Period.of(since, limit, read_params(params, *PAGING))
        name = await self._listed_or_expired(_swap(symbol))
        now = self.milliseconds()
        past = replace(period, until=now if period.until is None else min(period.until, now))

        async def read(since: datetime | None, **paging: Any) -> tuple[Sequence[FundingHour], str | None]:
            # The node selects an hour by its start.
            start = None if since is None else max(EPOCH, since - _HOUR)
            page = await self._history(self._client.funding_history, name, since=start, **paging)
            return page.hours, page.next

        with as_ccxt_errors(missing=ccxt.BadSymbol):
            hours = await Pages(read, _end_of).rows(past)
        return [self._structures.past_funding_rate(name, hour, _end_of(hour)) for hour in hours]

    @operation
    async def fetch_funding_history(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """What the account has received in each hour, or paid if it is negative.

        The hour of `since` counts from the last fill until then, so an earlier position's funding is left out.
        The running hour has the present time and its amount so far. It keeps its `id` while those change.
        """
        period = Period.of(since, limit, read_params(params, *PAGING))
        name = await self._optional_name(None if symbol is None else _swap(symbol))
        account, now = self._connection.account, moment_of(self.milliseconds())

        def time_of(payment: FundingPayment) -> datetime:
            return min(_end_of(payment), now)

        # `Pages` would divide the period, and the node would then cut an hour at each part's `since`.
        start = None if period.since is None else moment_of(period.since)
        payments: list[FundingPayment] = []
        cursor = None
        while True:
            with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
                page = await self._history(
                    self._client.account_funding, account, instrument=name, since=start, limit=PAGE_ROWS, cursor=cursor
                )
            payments += [payment for payment in page.payments if period.holds(time_of(payment))]
            if not (cursor := page.next) or (start is None and len(payments) >= period.limit):
                return [self._structures.funding_payment(row, time_of(row)) for row in period.cut(payments[::-1])]

    @operation
    async def fetch_leverage_tiers(
        self, symbols: list[str] | None = None, params: Params = None
    ) -> dict[str, list[Structure]]:
        """One tier for each swap: the margin that it needs now, in an account that holds nothing else."""
        read_params(params)
        names = await self._listed_swaps(symbols)
        ranges = {row.name: row.price_range for row in (await finished(self._client.oracle())).underlyings}
        terms = await finished(self._client.parameters())
        with malformed_as(ReadError, "the list of parameters"):
            values = {parameter.name: parameter.value for parameter in terms.market.parameters}
            delta, maintenance = (Decimal(values[f"risk.{name}Ppm"]) / 10**6 for name in ("delta", "maintenance"))
        # An underlying has no price range before its first price.
        priced = [name for name in names if ranges.get(underlying_of(name))]
        tiers = {name: LeverageTier(ranges[underlying_of(name)], delta, maintenance) for name in priced}
        return {symbol_of(name): [self._structures.leverage_tier(name, tier)] for name, tier in tiers.items()}

    @operation
    async def fetch_market_leverage_tiers(self, symbol: str, params: Params = None) -> list[Structure]:
        return (await finished(self.fetch_leverage_tiers([symbol], params))).get(symbol_of(name_of(symbol)), [])

    async def _listed_swaps(self, symbols: list[str] | None) -> list[str]:
        """The names of these swaps, or of all."""
        if names := names_of(symbols):
            return [(await self._market(_swap(name)))["id"] for name in sorted(names)]
        await self._load_markets_once()
        return sorted(filter(is_swap, self.markets_by_id))


def _swap(symbol: str | None) -> str:
    if symbol is None:
        raise ccxt.ArgumentsRequired("novation needs the symbol of a swap for this call, such as BTC/USD:USD")
    if not is_swap(name := name_of(symbol)):
        raise ccxt.BadSymbol(f"novation {symbol_of(name)} is not a swap such as BTC/USD:USD")
    return symbol_of(name)


def _end_of(row: FundingHour | FundingPayment) -> datetime:
    return row.time + _HOUR
