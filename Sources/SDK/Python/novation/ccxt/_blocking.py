"""The exchange class for blocking programs."""

from .._calls import Blocking, run_blocking
from .._client import Client
from .._trader import Trader
from ._batches import Batches
from ._connection import Connection
from ._description import description
from ._fees import TradingFees
from ._frameworks import register
from ._library import Params, Structure, ccxt
from ._market_data import MarketData
from ._statements import Statements
from ._swaps import Swaps


class Novation(MarketData, Batches, Statements, Swaps, TradingFees, Blocking, ccxt.Exchange):  # type: ignore[misc]
    """ccxt's unified methods on a `Client`, which connects at the first call.

    For example: `Novation({"urls": {"api": [first_node, second_node]}, "options": {"keyFile": "alice.key"}})`.
    """

    def __init__(self, config: Params = None) -> None:
        self._prepare(Connection(self, Client, Trader))
        super().__init__(config or {})

    def describe(self) -> Structure:
        described: Structure = self.deep_extend(super().describe(), description(can_watch=False))
        return described

    @classmethod
    def register(cls, settings: Params = None) -> None:
        """Adds `ccxt.novation`, which has these settings by default, and lists it in `ccxt.exchanges`."""
        register(cls, ["ccxt"], settings)

    def load_markets(self, reload: bool = False, params: Params = None) -> dict[str, Structure]:
        markets: dict[str, Structure] = super().load_markets(reload or self._are_markets_foreign, params)
        return markets

    def close(self, clean_instance_data: bool = False) -> None:
        """Closes the connections. Orders stay open, and a later call connects again."""
        run_blocking(self._connection.close())
        super().close(clean_instance_data)
