"""Exchanges for the tests. Every structure that one returns passes through ccxt's own validators.

`validate` names the few checks that are skipped, each with its reason.
"""

import asyncio
import inspect
import itertools
import time
import unittest
from collections.abc import Callable
from typing import Any, ClassVar, TypeVar

import ccxt  # type: ignore[import-untyped]
from ccxt.base import types  # type: ignore[import-untyped]
from ccxt.test.exchange import base as validators  # type: ignore[import-untyped]
from local_network import DELAYS, PATIENCE, Devnet, shared, until
from novation import Client, Trader
from novation.ccxt import Novation
from novation.ccxt.pro import AsyncNovation

T = TypeVar("T")

# The methods that return a dict by symbol.
_COLLECTIONS = (
    *("load_markets", "tickers", "chain", "all_greeks", "bids_asks", "mark_prices", "interests", "fees"),
    *("funding_rates", "fetch_leverage_tiers"),
)
_CLIENT_IDS = itertools.count(time.time_ns() // 1000)


def new_id() -> str:
    return str(next(_CLIENT_IDS))


def pick(structure: dict[str, Any], keys: str) -> tuple[Any, ...]:
    return tuple(structure[key] for key in keys.split())


def ids(rows: list[dict[str, Any]]) -> list[str]:
    return [row["id"] for row in rows]


def validate(exchange: Any, method: str, result: Any) -> None:
    """Fails for a method whose structure it does not know, so that none goes unchecked."""
    now = exchange.milliseconds()
    is_collection = method.endswith(_COLLECTIONS)
    rows = list(result.values()) if is_collection else list(result) if isinstance(result, list) else [result]
    for row in rows:
        arguments: tuple[Any, ...] = (exchange, {}, method, row)
        if method.endswith("markets"):
            validators.test_market(*arguments)
        elif "ticker" in method or "mark_price" in method or method == "fetch_bids_asks":
            validators.test_ticker(*arguments, row["symbol"])
        elif "order_book" in method:
            validators.test_order_book(*arguments, row["symbol"])
        elif method.endswith("ohlcv"):
            validators.test_ohlcv(*arguments, None, now)
        elif method.endswith("trades"):
            validators.test_trade(*arguments, row["symbol"], now, method in ("fetch_trades", "watch_trades"))
        elif "order" in method and row["status"] == "rejected":
            # ccxt's venues mark a refused row of a batch like this. Its validator knows only orders that exist.
            assert row["info"]["message"] and row["filled"] is None, row
        elif "order" in method:
            validators.test_order(*arguments, row["symbol"], now)
        elif "position" in method and not row["contracts"]:
            # The validator knows only open positions.
            assert set(row) >= set(types.Position.__annotations__) - {"isolated", "exitPrice"}, row
        elif "position" in method:
            validators.test_position(*arguments, row["symbol"], now)
        elif method.endswith("balance"):
            validators.test_balance(*arguments)
        elif method == "fetch_ledger":
            # The node's events have no balance. The validator lacks the type `settlement`, which Binance has too.
            skipped = {"before": True, "after": True, **({"type": True} if row["type"] == "settlement" else {})}
            validators.test_ledger_entry(exchange, skipped, method, row, "USD", now)
        elif "open_interest" in method:
            validators.test_open_interest(*arguments)
        elif "trading_fee" in method:
            validators.test_trading_fee(*arguments[:-1], row["symbol"], row)
        elif method == "fetch_funding_rate_history":
            validators.test_funding_rate_history(*arguments, row["symbol"])
        elif "funding" in method:
            assert set(row) == set((types.FundingRate if "rate" in method else types.FundingHistory).__annotations__), (
                row
            )
        elif method.endswith("leverage_tiers"):
            for tier in row if is_collection else [row]:
                validators.test_leverage_tier(*arguments[:-1], tier)
        elif method.endswith("settlement_history"):
            # ccxt declares no structure. These are the keys that its venues have in common.
            assert set(row) >= {"info", "symbol", "price", "timestamp", "datetime"}, row
        else:
            # ccxt has no validator for these, but declares their keys.
            kinds = {"greeks": types.Greeks, "option": types.Option, "chain": types.Option, "status": types.Status}
            assert set(row) == set(kinds[method.split("_")[-1]].__annotations__), row


class Validated:
    """Stands for an exchange of either class."""

    _UNSTRUCTURED = ("cancel_all_orders_after", "fetch_time")

    def __init__(self, exchange: Any) -> None:
        self.unchecked: Any = exchange

    def __getattr__(self, name: str) -> Any:
        member = getattr(self.unchecked, name)
        if name in self._UNSTRUCTURED or not name.startswith(("load", "fetch", "create", "edit", "cancel", "watch")):
            return member

        def checked(result: Any) -> Any:
            if result is not None:
                validate(self.unchecked, name, result)
            return result

        async def awaited(*arguments: Any, **options: Any) -> Any:
            return checked(await member(*arguments, **options))

        if inspect.iscoroutinefunction(member):
            return awaited
        return lambda *arguments, **options: checked(member(*arguments, **options))


def patiently(call: Callable[..., T], *arguments: Any, **options: Any) -> T:
    """Calls again after a refusal that is only due to a busy machine."""

    def attempt() -> list[T]:
        try:
            return [call(*arguments, **options)]
        except (ccxt.OperationRejected, ccxt.InvalidNonce) as error:
            if getattr(error.__cause__, "code", None) in DELAYS:
                return []
            raise

    return until(attempt, "fresh prices")[0]


class TwoTraders(unittest.TestCase):
    """A maker and a taker, each with a new sub-account. Each test trades a contract of its own."""

    expiry: ClassVar[str] = "260401"
    net: ClassVar[Devnet]
    client: ClassVar[Client]
    accounts: ClassVar[dict[str, Trader]]
    maker: ClassVar[Any]
    taker: ClassVar[Any]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = cls.network()
        cls.client = cls.net.client(cls.net.socket)
        cls.accounts = {name: cls.net.new_account(name, cls.client, 50_000) for name in ("maker1", "maker2")}
        cls.maker, cls.taker = (Validated(Novation(cls.settings(name))) for name in cls.accounts)
        cls.addClassCleanup(cls.maker.close)
        cls.addClassCleanup(cls.taker.close)

    @classmethod
    def network(cls) -> Devnet:
        return shared()

    @classmethod
    def settings(cls, name: str = "maker1", node: str | None = None, **others: Any) -> dict[str, Any]:
        return {
            "urls": {"api": node or cls.net.socket},
            "options": {"keyFile": cls.net.key_file(name)},
            "walletAddress": cls.accounts[name].account,
            "timeout": PATIENCE * 1000,
            **others,
        }

    def contract(self, suffix: str) -> tuple[str, int]:
        """The symbol, and a whole price near its mark."""
        symbol = f"ETH/USD:USD-{self.expiry}{suffix}"
        self.addCleanup(self.maker.cancel_all_orders, symbol)
        return symbol, round(until(lambda: self.maker.fetch_ticker(symbol)["markPrice"], "a mark"))

    def offer(self, symbol: str, amount: float, price: float, **params: Any) -> Any:
        return patiently(self.maker.create_order, symbol, "limit", "sell", amount, price, params)

    def take(self, symbol: str, amount: float) -> Any:
        return patiently(self.taker.create_order, symbol, "market", "buy", amount)


class Watchers(TwoTraders, unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)

    def exchange(self, name: str = "maker1", node: str | None = None, **settings: Any) -> Any:
        exchange = AsyncNovation(self.settings(name, node or self.net.urls[0], **settings))
        self.addAsyncCleanup(exchange.close)
        return Validated(exchange)

    async def collect(self, watch: Any, symbol: str | None, count: int, **options: Any) -> list[Any]:
        rows: list[Any] = []
        async with asyncio.timeout(PATIENCE):
            while len(rows) < count:
                rows += await watch(symbol, **options)
        return rows

    async def first(self, watch: Callable[[], Any], is_wanted: Callable[[Any], object]) -> Any:
        """The first answer of `watch` that is the wanted one."""
        async with asyncio.timeout(PATIENCE):
            while not is_wanted(answer := await watch()):
                pass
        return answer
