"""What all unified methods build on. Each is written once for both classes, as `_calls` describes."""

from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager, nullcontext
from typing import TYPE_CHECKING, Any, TypeVar

from .._calls import finished
from .._errors import InvalidInput, ReadError
from ._connection import AnyClient, Connection
from ._errors import as_ccxt_errors
from ._library import Structure, ccxt
from ._structures import Structures
from ._symbols import expiry_in, name_of, symbol_of, underlying_of
from ._unsettled import UnsettledOrders

T = TypeVar("T")


class Shared:
    """The subclasses also inherit from one of ccxt's two `Exchange` classes."""

    if TYPE_CHECKING:

        def __getattr__(self, name: str) -> Any:
            """The members of ccxt's class."""

    def _prepare(self, connection: Connection) -> None:
        self._connection: Connection = connection
        self._structures: Structures = Structures(self)
        self._unsettled: UnsettledOrders = UnsettledOrders()

    def check_required_credentials(self, error: bool = True) -> bool:
        """A key file serves in place of `privateKey`."""
        if error and not self._connection.has_key:
            raise ccxt.AuthenticationError("novation needs privateKey or options.keyFile")
        return self._connection.has_key

    def create_expired_option_market(self, symbol: str) -> Structure:
        """ccxt asks this for any option that is not among the loaded markets."""
        raise ccxt.BadSymbol(f"novation has no market {symbol!r}; if it is a new listing, call load_markets(True)")

    @property
    def _client(self) -> AnyClient:
        return self._connection.client

    async def _perform(self, call: Callable[[], Awaitable[T]]) -> T:
        with as_ccxt_errors():
            return await call()

    def _history_turn(self) -> AbstractAsyncContextManager[object]:
        """Is held during a read of a node's history."""
        return nullcontext()

    async def _history(self, query: Callable[..., Awaitable[T] | T], *arguments: object, **options: object) -> T:
        async with self._history_turn():
            return await finished(query(*arguments, **options))

    async def _load_markets_once(self) -> None:
        if not self.markets:
            await finished(self.load_markets())

    async def _market(self, symbol: str) -> Structure:
        """The listed market. The markets are loaded again if it is newer than they are."""
        name = name_of(symbol)
        await self._load_markets_once()
        if name not in self.markets_by_id:
            try:
                await finished(self._client.instrument(name))
            except (InvalidInput, ReadError) as error:
                if isinstance(error, ReadError) and error.code != "notFound":
                    raise
                raise ccxt.BadSymbol(f"novation has no market {symbol}: {error}") from error
            await finished(self.load_markets(True))
        market: Structure = self.market(symbol_of(name))
        return market

    async def _listed_or_expired(self, symbol: str) -> str:
        """A contract's name, for reading its past. A mistyped symbol must not pass for one without trades."""
        name = name_of(symbol)
        try:
            await self._market(symbol)
        except ccxt.BadSymbol:
            now = (await finished(self._client.status())).market_time
            with as_ccxt_errors(invalid=ccxt.BadSymbol):
                if underlying_of(name) not in self._client.underlyings or expiry_in(name) > now:
                    raise
        return name

    async def _optional_name(self, symbol: str | None) -> str | None:
        await self._load_markets_once()
        return None if symbol is None else await self._listed_or_expired(symbol)

    async def _names(self, symbols: list[str] | None) -> set[str] | None:
        """None, like an empty list, selects all markets."""
        if isinstance(symbols, str):
            raise ccxt.BadRequest("novation symbols must be a list")
        return {await self._listed_or_expired(symbol) for symbol in symbols} if symbols else None
