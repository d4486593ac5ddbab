"""What all unified methods build on. Each is written once for both classes, as `_calls` describes."""

from collections import OrderedDict
from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager, nullcontext, suppress
from decimal import Decimal
from typing import TYPE_CHECKING, Any, TypeVar, cast

from .._calls import finished
from .._errors import InvalidInput, ReadError
from ._client_ids import ClientIds
from ._connection import AnyClient, Connection
from ._errors import as_ccxt_errors
from ._ledger_search import KnownTrades
from ._library import Structure, ccxt
from ._structures import Structures
from ._symbols import expiry_in, is_swap, name_of, names_of, symbol_of, underlying_of
from ._unsettled import UnsettledOrders

T = TypeVar("T")


class Shared:
    """The subclasses also inherit from one of ccxt's two `Exchange` classes."""

    if TYPE_CHECKING:

        def __getattr__(self, name: str) -> Any:
            """The members of ccxt's class."""

    def _prepare(self, connection: Connection) -> None:
        self._connection: Connection = connection
        self._client_ids: ClientIds = ClientIds(self)
        self._structures: Structures = Structures(self, self._client_ids)
        self._unsettled: UnsettledOrders = UnsettledOrders()
        self._known_trades: KnownTrades = OrderedDict()
        # By underlying, the index that was last read.
        self._indices: dict[str, Decimal] = {}
        # The `Connection.network` that the markets came from.
        self._network_of_markets: object = None

    def after_construct(self, userConfig: Structure | None = None) -> None:
        self.has["sandbox"] = bool(self.urls.get("test"))
        cast(Any, super()).after_construct(userConfig or {})

    def set_sandbox_mode(self, enabled: bool) -> None:
        """Sends all later calls to the nodes of `urls.test`, or again to those that `urls.api` had before."""
        if enabled:
            if not self.urls.get("test"):
                raise ccxt.NotSupported("novation has no sandbox of its own: set urls.test to a test network's nodes")
            self.urls.setdefault("apiBackup", self.urls.get("api"))
            self.urls["api"] = self.urls["test"]
        elif "apiBackup" in self.urls:
            self.urls["api"] = self.urls.pop("apiBackup")
        self.isSandboxModeEnabled = bool(enabled)

    def set_markets(self, markets: object, currencies: object = None) -> dict[str, Structure]:
        self._network_of_markets = self._connection.network
        indexed: dict[str, Structure] = cast(Any, super()).set_markets(markets, currencies)
        return indexed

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

    @property
    def _are_markets_foreign(self) -> bool:
        """Whether the settings have named other nodes since the markets were loaded."""
        return self._network_of_markets not in (None, self._connection.network)

    async def _load_markets_once(self) -> None:
        if not self.markets or self._are_markets_foreign:
            await finished(self.load_markets())

    async def _market(self, symbol: str, *, sealed: bool = False) -> Structure:
        """The listed market. The markets are loaded again if it is newer than they are.

        For a `sealed` request, no read names the contract.
        """
        name = name_of(symbol)
        await self._load_markets_once()
        if name not in self.markets_by_id and sealed:
            await finished(self.load_markets(True))
            if name not in self.markets_by_id:
                raise ccxt.BadSymbol(f"novation has no market {symbol}")
        elif name not in self.markets_by_id:
            try:
                await finished(self._client.instrument(name))
            except (InvalidInput, ReadError) as error:
                if isinstance(error, ReadError) and error.code != "notFound":
                    raise
                raise ccxt.BadSymbol(f"novation has no market {symbol}: {error}") from error
            await finished(self.load_markets(True))
        market: Structure = self.market(symbol_of(name))
        return market

    async def _listed_or_expired(self, symbol: str, *, sealed: bool = False) -> str:
        """A contract's name, for reading its past. A mistyped symbol must not pass for one without trades."""
        name = name_of(symbol)
        try:
            await self._market(symbol, sealed=sealed)
        except ccxt.BadSymbol:
            if is_swap(name) and not sealed and await self._has_ended(name):
                return name
            now = (await finished(self._client.status())).market_time
            with as_ccxt_errors(invalid=ccxt.BadSymbol):
                if underlying_of(name) not in self._client.underlyings or expiry_in(name) > now:
                    raise
        return name

    async def _has_ended(self, perpetual: str) -> bool:
        """Its name has no date that would tell."""
        with suppress(ReadError):
            return bool((await self._history(self._client.settlements, perpetual, limit=1)).settlements)
        return False

    async def _optional_name(self, symbol: str | None) -> str | None:
        await self._load_markets_once()
        return None if symbol is None else await self._listed_or_expired(symbol)

    async def _names(self, symbols: list[str] | None) -> set[str] | None:
        """None, like an empty list, selects all markets."""
        return {await self._listed_or_expired(name) for name in names_of(symbols) or ()} or None
