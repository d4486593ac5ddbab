"""The unified methods that need no account."""

import time
from collections.abc import Sequence, Set
from contextlib import suppress
from datetime import datetime
from decimal import Decimal
from typing import Any

from .._calls import finished, operation
from .._documents import Event
from .._errors import ReadError, malformed_as
from .._instrument import EXPIRED_STATES, Instrument
from .._stream import AsyncStream, Stream
from ..models import Candle, ExpiryGreeks, Mark, PerpetualGreeks, Ticker, Trade
from ._arguments import count
from ._description import PAGE_ROWS, TIMEFRAMES
from ._errors import as_ccxt_errors
from ._library import Params, Structure, ccxt
from ._paging import Pages, Period, milliseconds
from ._parameters import PAGING, is_selected, market_type, read_params
from ._shared import Shared
from ._symbols import is_swap, symbol_of, underlying_of

_BOOK_LEVELS: int = 100


class MarketData(Shared):
    @operation
    async def fetch_time(self, params: Params = None) -> int:
        """The time of the latest block. Orders, trades and candles are on this clock."""
        read_params(params)
        return milliseconds((await finished(self._client.block())).timestamp)

    @operation
    async def fetch_status(self, params: Params = None) -> Structure:
        """`maintenance` while the node is catching up, or while no underlying is open for trading."""
        read_params(params)
        return self._structures.status(await finished(self._client.status()))

    @operation
    async def fetch_markets(self, params: Params = None) -> list[Structure]:
        """Futures, swaps and options. Their fees are those of the first tier, as a fraction of the index."""
        read_params(params)
        terms = await finished(self._client.parameters())
        values = {parameter.name: parameter.value for parameter in terms.market.parameters}
        with malformed_as(ReadError, "the list of parameters"):
            rates = [Decimal(values[f"fees.{name}Ppm"]) / 10**6 for name in ("taker", "maker", "premiumCap")]
        return [self._structures.market(contract, *rates) for contract in await self._contracts(None)]

    @operation
    async def fetch_ticker(self, symbol: str, params: Params = None) -> Structure:
        read_params(params)
        contract = await self._contract(symbol)
        return self._structures.ticker(contract, await self._day(contract))

    @operation
    async def fetch_tickers(self, symbols: list[str] | None = None, params: Params = None) -> dict[str, Structure]:
        """Takes one more request for each contract that has orders or has ever traded."""
        contracts = await self._selected(symbols, params)
        return {symbol_of(row.name): self._structures.ticker(row, await self._day(row)) for row in contracts}

    @operation
    async def fetch_bids_asks(self, symbols: list[str] | None = None, params: Params = None) -> dict[str, Structure]:
        """Tickers without the figures of the last day, and so in one request."""
        return {symbol_of(row.name): self._structures.prices(row) for row in await self._selected(symbols, params)}

    @operation
    async def fetch_mark_prices(self, symbols: list[str] | None = None, params: Params = None) -> dict[str, Structure]:
        """The same as `fetch_bids_asks`, since each of its tickers has the mark and the index."""
        return await finished(self.fetch_bids_asks(symbols, params))

    @operation
    async def fetch_open_interests(
        self, symbols: list[str] | None = None, params: Params = None
    ) -> dict[str, Structure]:
        contracts = await self._selected(symbols, params)
        return {symbol_of(row.name): self._structures.open_interest(row) for row in contracts}

    @operation
    async def fetch_order_book(self, symbol: str, limit: int | None = None, params: Params = None) -> Structure:
        """The best 100 levels by default. The `nonce` is the height of the block."""
        read_params(params)
        depth = count(limit, _BOOK_LEVELS)
        name = (await self._market(symbol))["id"]
        with as_ccxt_errors(missing=ccxt.BadSymbol):
            return self._structures.book(await finished(self._client.book(name, min(depth, PAGE_ROWS))))

    @operation
    async def fetch_trades(
        self, symbol: str, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        period = Period.of(since, limit, read_params(params, *PAGING))
        name = await self._listed_or_expired(symbol)

        async def read(**paging: Any) -> tuple[Sequence[Trade], str | None]:
            page = await self._history(self._client.trades, name, **paging)
            return page.trades, page.next

        with as_ccxt_errors(missing=ccxt.BadSymbol):
            return list(map(self._structures.public_trade, await Pages(read, _time_of).rows(period)))

    @operation
    async def fetch_ohlcv(
        self,
        symbol: str,
        timeframe: str = "1m",
        since: int | None = None,
        limit: int | None = None,
        params: Params = None,
    ) -> list[list[Any]]:
        """`{"price": "index"}` gives the candles of the underlying's index, which is also a swap's `mark`.

        An interval without trades has no candle, and does not count towards `limit`. So a program that pages through
        history gets the next candles that exist, and an empty list only at the end.
        """
        given = read_params(params, "price", *PAGING)
        period = Period.of(since, limit, given)
        if timeframe not in TIMEFRAMES:
            raise ccxt.BadRequest(f"novation has the timeframes {', '.join(TIMEFRAMES)}, not {timeframe!r}")
        name = await self._listed_or_expired(symbol)
        if (price := given.get("price", "index")) != "index" and not (price == "mark" and is_swap(name)):
            raise ccxt.NotSupported(
                f"novation has candles of trades, of the index and of a swap's mark, but none of {price!r} for {symbol}"
            )
        subject = underlying_of(name) if "price" in given else name

        async def read(**paging: Any) -> tuple[Sequence[Candle], str | None]:
            page = await self._history(self._client.candles, subject, timeframe, **paging)
            return page.candles[::-1], page.next

        with as_ccxt_errors(missing=ccxt.BadSymbol):
            return list(map(self._structures.candle, await Pages(read, _time_of).rows(period)))

    @operation
    async def fetch_option(self, symbol: str, params: Params = None) -> Structure:
        read_params(params)
        contract = await self._contract(symbol)
        if not contract.is_option:
            raise ccxt.BadSymbol(f"novation {symbol} is not an option")
        has_greeks = contract.mark_price is not None and contract.state not in EXPIRED_STATES
        greeks = await finished(self._client.greeks(contract.name)) if has_greeks else None
        return self._structures.option(contract, await self._day(contract), greeks)

    @operation
    async def fetch_option_chain(self, code: str, params: Params = None) -> dict[str, Structure]:
        """All unexpired options on an underlying such as BTC. It takes as many requests as `fetch_tickers`."""
        read_params(params)
        underlyings = [underlying.name for underlying in (await finished(self._client.status())).underlyings]
        if code not in underlyings:
            raise ccxt.BadSymbol(f"novation has no underlying {code!r}, only {', '.join(underlyings)}")
        contracts = _unexpired(await finished(self._client.instruments(underlying=code, kind="option")))
        marks = {name: mark for name, (mark, _) in (await self._marks(contracts)).items()}
        return {
            symbol_of(row.name): self._structures.option(row, await self._day(row), marks.get(row.name))
            for row in contracts
        }

    @operation
    async def fetch_greeks(self, symbol: str, params: Params = None) -> Structure:
        """Of one long contract. The volatility is a fraction, and `underlyingPrice` is the expiry's forward."""
        read_params(params)
        contract = await self._contract(symbol)
        greeks = await finished(self._client.greeks(contract.name))
        return self._structures.greeks(contract, await self._top(contract), greeks, greeks.forward)

    @operation
    async def fetch_all_greeks(self, symbols: list[str] | None = None, params: Params = None) -> dict[str, Structure]:
        """Of the given contracts, or of all unexpired options. Takes one more request for each that has orders."""
        read_params(params)
        names = await self._names(symbols)
        contracts = [row for row in _unexpired(await self._contracts(names)) if names or row.is_option]
        marks = await self._marks(contracts)
        return {
            symbol_of(row.name): self._structures.greeks(row, await self._top(row), *marks[row.name])
            for row in contracts
            if row.name in marks
        }

    async def _contract(self, symbol: str) -> Instrument:
        name = (await self._market(symbol))["id"]
        with as_ccxt_errors(missing=ccxt.BadSymbol):
            contract = await finished(self._client.instrument(name))
        self._note_indices([contract])
        return contract

    async def _contracts(self, names: Set[str] | None) -> list[Instrument]:
        underlyings = None if names is None else sorted(set(map(underlying_of, names)))
        contracts = await finished(self._client.instruments(underlying=underlyings))
        self._note_indices(contracts)
        return [contract for contract in contracts if names is None or contract.name in names]

    async def _selected(self, symbols: list[str] | None, params: Params) -> list[Instrument]:
        wanted = market_type(read_params(params))
        return [row for row in await self._contracts(await self._names(symbols)) if is_selected(row.name, wanted)]

    def _note_indices(self, contracts: list[Instrument]) -> None:
        self._indices.update({contract.underlying: contract.index for contract in contracts if contract.index})

    async def _day(self, contract: Instrument) -> Ticker | None:
        return (
            await self._history(self._client.ticker, contract.name) if contract.volume or _is_quoted(contract) else None
        )

    async def _top(self, contract: Instrument) -> Ticker | None:
        """The ticker, for its best bid and ask. Greeks are worth having even from a node without a history index."""
        with suppress(ReadError):
            return await self._day(contract) if _is_quoted(contract) else None
        return None

    async def _marks(self, contracts: list[Instrument]) -> dict[str, tuple[Mark, Decimal | None]]:
        """The Greeks and the forward, by name. A stream opens with every expiry's, where reads would give one each."""
        marks: dict[str, tuple[Mark, Decimal | None]] = {}
        awaited = {(contract.underlying, contract.expiry) for contract in contracts}
        if not awaited:
            return marks
        deadline = time.monotonic() + self._client._pool.timeout
        # The blocks keep the loop turning if an expiry never comes, as when it has been settled meanwhile.
        stream = self._client.stream("greeks", "blocks", underlying=sorted({name for name, _ in awaited}))
        try:
            while awaited:
                if isinstance(expiry := (await _next_event(stream)).value, ExpiryGreeks | PerpetualGreeks):
                    awaited.discard((expiry.underlying, expiry.expiry if isinstance(expiry, ExpiryGreeks) else None))
                    marks.update({mark.instrument: (mark, expiry.forward) for mark in expiry.instruments})
                if awaited and time.monotonic() > deadline:
                    raise ccxt.RequestTimeout("novation did not get the Greeks of every expiry in time")
        finally:
            await finished(stream.close())
        return marks


def _time_of(row: Trade | Candle) -> datetime:
    return row.time


def _is_quoted(contract: Instrument) -> bool:
    return contract.best_bid is not None or contract.best_ask is not None


def _unexpired(contracts: list[Instrument]) -> list[Instrument]:
    return [contract for contract in contracts if contract.state not in EXPIRED_STATES]


async def _next_event(stream: Stream | AsyncStream) -> Event:
    return next(stream) if isinstance(stream, Stream) else await anext(stream)
