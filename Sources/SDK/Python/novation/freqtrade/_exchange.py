"""The exchange class, which tells freqtrade what the venue supports and translates its portfolio margin.

freqtrade gives each trade a stake and a leverage. The network knows neither: all of an account's equity backs all of
its positions. So the only margin mode is `cross`, and a leverage only sizes an order.
"""

import math
from contextlib import suppress
from datetime import datetime
from typing import Any

import freqtrade.exchange  # type: ignore[import-not-found]
from freqtrade.enums import MarginMode, PriceType, TradingMode  # type: ignore[import-not-found]
from freqtrade.exceptions import (  # type: ignore[import-not-found]
    ConfigurationError,
    ExchangeError,
    InvalidOrderException,
)
from freqtrade.persistence import Trade  # type: ignore[import-not-found]

from .. import ccxt as blocking
from ..ccxt._description import CURRENCY
from ..ccxt._library import Params, Structure
from ..ccxt._symbols import is_swap
from ..ccxt.pro import AsyncNovation
from ._figures import FilledOrder, funding_since, liquidation_price


def register() -> None:
    """Makes the name `novation` known to ccxt and to freqtrade, in this process."""
    blocking.Novation.register()
    AsyncNovation.register()
    freqtrade.exchange.Novation = Novation


class Novation(freqtrade.exchange.Exchange):  # type: ignore[misc]
    """Trades the perpetuals of an account that nothing else uses."""

    _supported_trading_mode_margin_pairs: list[tuple[Any, Any]] = [(TradingMode.FUTURES, MarginMode.CROSS)]
    _ft_has: Structure = {
        "order_time_in_force": ["GTC", "IOC", "FOK", "PO"],
        "trades_has_history": True,
        "balance_includes_unrealized_pnl": True,
        "stoploss_on_exchange": True,
        "stoploss_order_types": {"market": "market", "limit": "limit"},
        # A stop reserves nothing, so it can go on guarding the position while an exit rests in the book.
        "stoploss_blocks_assets": False,
        "stop_price_prop": "triggerPrice",
        "stop_price_type_field": "triggerPriceType",
        "stop_price_type_value_mapping": {PriceType.MARK: "mark", PriceType.INDEX: "index"},
    }

    def validate_trading_mode_and_margin_mode(self, trading_mode: Any, margin_mode: Any, **options: Any) -> None:
        """freqtrade's own check lets `spot` pass, which is its default."""
        if trading_mode != TradingMode.FUTURES or margin_mode not in (MarginMode.CROSS, None):
            raise ConfigurationError(
                'Novation needs "trading_mode": "futures" and "margin_mode": "cross", because all of an account\'s '
                "equity backs each position. To limit what the bot can lose, give it a sub-account."
            )
        super().validate_trading_mode_and_margin_mode(trading_mode, margin_mode, **options)

    def close(self) -> None:
        """freqtrade closes only a ccxt class that has used ccxt's own HTTP library."""
        loop, exchange = getattr(self, "loop", None), getattr(self, "_api_async", None)
        if loop and exchange and not loop.is_closed() and not loop.is_running():
            loop.run_until_complete(exchange.close())
        super().close()

    def get_tickers(self, symbols: list[str] | None = None, **options: Any) -> dict[str, Structure]:
        """Those of all markets would take a request for each option."""
        tickers: dict[str, Structure] = super().get_tickers(symbols or list(self.get_markets()), **options)
        return tickers

    # Orders

    def create_order(self, **terms: Any) -> Structure:
        """freqtrade books what an immediate exit has filled in part only if its status is `expired`."""
        order: Structure = super().create_order(**terms)
        return {**order, "status": "expired"} if order["status"] == "canceled" else order

    def _get_stop_params(self, side: str, ordertype: str, stop_price: float) -> Structure:
        """A strategy's stop of 99 % is no typing error. If the guard refused it, freqtrade would close the trade."""
        return {**super()._get_stop_params(side, ordertype, stop_price), "allowFarPrice": True}

    def cancel_stoploss_order(self, order_id: str, pair: str, params: Params = None) -> Structure:
        """The network ends a stop together with its position, before freqtrade comes to cancel it."""
        try:
            order: Structure = super().cancel_stoploss_order(order_id, pair, params)
        except InvalidOrderException:
            order = self.fetch_stoploss_order(order_id, pair)
            if order["status"] == "open":
                raise
        return order

    # The account

    def get_balances(self, params: Params = None) -> Structure:
        """A trade's whole stake counts as used. Otherwise freqtrade would stake the part that is not margin again."""
        balances: Structure = super().get_balances(params)
        total = balances[CURRENCY]["total"]
        free = min(balances[CURRENCY]["free"], max(0.0, total - Trade.total_open_trades_stakes()))
        return {CURRENCY: {"free": free, "used": total - free, "total": total}}

    def fetch_positions(self, pair: str | None = None, params: Params = None) -> list[Structure]:
        """The swaps, each with its trade's stake and leverage in place of the whole account's."""
        positions = super().fetch_positions(None, params)
        swaps = [row for row in positions if is_swap(row["info"]["instrument"]) and pair in (None, row["symbol"])]
        return [{**row, **_stake(row), "liquidationPrice": self._liquidation_price(row, positions)} for row in swaps]

    def get_funding_fees(self, pair: str, amount: float, is_short: bool, open_date: datetime) -> float:
        """Since the trade's last fill. freqtrade dates that fill by its own clock, so the history is only a fallback.

        If that clock were a moment behind the network's, the history would count from the fill before.
        """
        if not self._config["dry_run"] and (trade := _open_trade(pair)):
            if not (orders := _filled_orders(trade)):
                return 0.0
            with suppress(ExchangeError):
                for position in self.fetch_positions(pair):
                    if math.isclose(_quantity(position), sum(order.quantity for order in orders)):
                        return funding_since(orders, position["entryPrice"])
        return float(super().get_funding_fees(pair, amount, is_short, open_date))

    def dry_run_liquidation_price(
        self,
        pair: str,
        open_rate: float,
        is_short: bool,
        amount: float,
        stake_amount: float,
        leverage: float,
        wallet_balance: float,
        open_trades: list[Any],
    ) -> float:
        """For dry runs and backtests. The other trades count at their opening prices."""
        values = {trade.pair: trade.amount * trade.open_rate for trade in open_trades} | {pair: amount * open_rate}
        margin = sum(value * self._maintenance_rate(symbol) for symbol, value in values.items())
        quantity = -amount if is_short else amount
        return liquidation_price(quantity, open_rate, wallet_balance - margin, self._maintenance_rate(pair))

    def _liquidation_price(self, position: Structure, positions: list[Structure]) -> float | None:
        """None if another contract of the underlying moves with it, or if a figure is missing."""
        symbol, mark, equity, ratio = (position[key] for key in ("symbol", "markPrice", "collateral", "marginRatio"))
        is_alone = sum(row["symbol"].startswith(symbol) for row in positions) == 1
        if not is_alone or None in (mark, equity, ratio) or symbol not in self._leverage_tiers:
            return None
        return liquidation_price(_quantity(position), mark, equity * (1 - ratio), self._maintenance_rate(symbol))

    def _maintenance_rate(self, pair: str) -> float:
        return float(self.get_maintenance_ratio_and_amt(pair, 0)[0])


def _open_trade(pair: str) -> Any:
    return next(iter(Trade.get_trades_proxy(pair=pair, is_open=True)), None)


def _filled_orders(trade: Any) -> list[FilledOrder]:
    return [
        FilledOrder(order.safe_filled * (1 if order.side == "buy" else -1), order.safe_price, order.funding_fee or 0.0)
        for order in trade.select_filled_orders()
    ]


def _quantity(position: Structure) -> float:
    return float(position["contracts"] if position["side"] == "long" else -position["contracts"])


def _stake(position: Structure) -> Structure:
    """A position that is no trade of the bot's counts as paid in full."""
    if trade := _open_trade(position["symbol"]):
        return {"collateral": trade.stake_amount, "leverage": trade.leverage}
    return {"collateral": position["notional"], "leverage": 1.0}
