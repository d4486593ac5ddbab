"""Exchanges for the tests. Every structure that one returns passes through ccxt's own validators, with no skips."""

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

T = TypeVar("T")

_CLIENT_IDS = itertools.count(time.time_ns() // 1000)


def new_id() -> str:
    return str(next(_CLIENT_IDS))


def validate(exchange: Any, method: str, result: Any) -> None:
    """Fails for a method whose structure it does not know, so that none goes unchecked."""
    now = exchange.milliseconds()
    is_collection = method in ("load_markets", "fetch_tickers", "fetch_option_chain", "fetch_all_greeks")
    rows = list(result.values()) if is_collection else list(result) if isinstance(result, list) else [result]
    for row in rows:
        arguments: tuple[Any, ...] = (exchange, {}, method, row)
        if method.endswith("markets"):
            validators.test_market(*arguments)
        elif "ticker" in method:
            validators.test_ticker(*arguments, row["symbol"])
        elif "order_book" in method:
            validators.test_order_book(*arguments, row["symbol"])
        elif method.endswith("ohlcv"):
            validators.test_ohlcv(*arguments, None, now)
        elif method.endswith("trades"):
            validators.test_trade(*arguments, row["symbol"], now, method == "fetch_trades")
        elif "order" in method:
            validators.test_order(*arguments, row["symbol"], now)
        elif "position" in method:
            validators.test_position(*arguments, row["symbol"], now)
        elif method == "fetch_balance":
            validators.test_balance(*arguments)
        else:
            # ccxt has no validator for these two, but declares their keys.
            declared = {"greeks": types.Greeks, "option": types.Option, "chain": types.Option}[method.split("_")[-1]]
            assert set(row) == set(declared.__annotations__), row


class Validated:
    """Stands for an exchange of either class."""

    _UNSTRUCTURED = ("cancel_all_orders_after", "un_watch_order_book")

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

    net: ClassVar[Devnet]
    client: ClassVar[Client]
    accounts: ClassVar[dict[str, Trader]]
    maker: ClassVar[Any]
    taker: ClassVar[Any]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = shared()
        cls.client = cls.net.client(cls.net.socket)
        cls.accounts = {name: cls.net.new_account(name, cls.client, 50_000) for name in ("maker1", "maker2")}
        cls.maker, cls.taker = (Validated(Novation(cls.settings(name))) for name in cls.accounts)
        cls.addClassCleanup(cls.maker.close)
        cls.addClassCleanup(cls.taker.close)

    @classmethod
    def settings(cls, name: str = "maker1", node: str | None = None, **others: Any) -> dict[str, Any]:
        return {
            "urls": {"api": node or cls.net.socket},
            "options": {"keyFile": cls.net.key_file(name)},
            "walletAddress": cls.accounts[name].account,
            "timeout": PATIENCE * 1000,
            **others,
        }

    def contract(self, suffix: str) -> tuple[str, float]:
        """The symbol, and a whole price near its mark."""
        symbol = f"ETH/USD:USD-260401{suffix}"
        self.addCleanup(self.maker.cancel_all_orders, symbol)
        return symbol, round(until(lambda: self.maker.fetch_ticker(symbol)["markPrice"], "a mark"))

    def offer(self, symbol: str, amount: float, price: float, **params: Any) -> Any:
        return patiently(self.maker.create_order, symbol, "limit", "sell", amount, price, params)

    def take(self, symbol: str, amount: float) -> Any:
        return patiently(self.taker.create_order, symbol, "market", "buy", amount)
