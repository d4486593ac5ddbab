"""The exchange class for asyncio, with the `watch` methods. It stands for both `ccxt.async_support` and `ccxt.pro`."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager, suppress
from typing import TypeVar

from ccxt.async_support import Exchange  # type: ignore[import-untyped]

from .._calls import Asynchronous
from .._client import AsyncClient
from .._trader import AsyncTrader
from ._account_watches import AccountWatches
from ._batches import Batches
from ._connection import Connection
from ._description import description
from ._fees import TradingFees
from ._frameworks import register
from ._library import Params, Structure
from ._market_watches import MarketWatches
from ._statements import Statements
from ._swaps import Swaps

__all__ = ["AsyncNovation"]

T = TypeVar("T")

# A trading listener refuses a client's third read of history at once, and then has it wait for a second.
_HISTORY_READS_MAX: int = 2


class AsyncNovation(MarketWatches, AccountWatches, Batches, Statements, Swaps, TradingFees, Asynchronous, Exchange):  # type: ignore[misc]
    """ccxt's unified methods on an `AsyncClient`. It takes the settings of `Novation`, and needs `await close()`."""

    def __init__(self, config: Params = None) -> None:
        self._prepare(Connection(self, AsyncClient, AsyncTrader))
        self._prepare_streams()
        self._history_turns: asyncio.Semaphore = asyncio.Semaphore(_HISTORY_READS_MAX)
        super().__init__(config or {})

    def describe(self) -> Structure:
        described: Structure = self.deep_extend(super().describe(), description(can_watch=True))
        return described

    @classmethod
    def register(cls, settings: Params = None) -> None:
        """As `Novation.register`, for `ccxt.async_support` and `ccxt.pro`."""
        register(cls, ["ccxt.async_support", "ccxt.pro"], settings)

    def set_sandbox_mode(self, enabled: bool) -> None:
        """A `watch` call that is waiting moves to the other nodes too."""
        super().set_sandbox_mode(enabled)
        # Outside the event loop, the next call or update ends the streams.
        with suppress(RuntimeError):
            asyncio.get_running_loop()
            self._end_foreign_streams()

    async def load_markets(self, reload: bool = False, params: Params = None) -> dict[str, Structure]:
        markets: dict[str, Structure] = await super().load_markets(reload or self._are_markets_foreign, params)
        return markets

    async def close(self, clean_instance_data: bool = False) -> None:
        """Orders stay open. Waiting and later calls raise `ExchangeClosedByUser`, until `open` is called."""
        self.closed_by_user: bool = True
        await self._close_streams()
        await self._connection.close()
        await super().close(clean_instance_data)

    async def _perform(self, call: Callable[[], Awaitable[T]]) -> T:
        self._end_foreign_streams()
        return await super()._perform(call)

    def _history_turn(self) -> AbstractAsyncContextManager[object]:
        return self._history_turns

    async def _before_placing(self) -> None:
        """A program that starts to watch and then places an order must see that order and its trades."""
        if streams := self._streams:
            for feed in (streams.updates, streams.trades):
                if feed:
                    await feed.started()
