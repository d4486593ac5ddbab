"""The client's values as ccxt's unified structures. What the node does not say is None, and never a guess.

That is why orders and positions avoid ccxt's `safe_order` and `safe_position`, which derive a cost from the limit
price and a margin from the leverage.
"""

from collections.abc import Iterable
from datetime import datetime
from decimal import Decimal
from typing import Any, NamedTuple

from .._book import OrderBook
from .._documents import Account, Fill, OrderResult, Receipt
from .._instrument import Instrument
from .._triggers import OneTriggersOther, Stop, Trigger
from ..models import (
    AccountOrder,
    Candle,
    FeeTier,
    FundingHour,
    FundingPayment,
    FundingRate,
    Greeks,
    LedgerEvent,
    Mark,
    MarkedPosition,
    OpenOrder,
    Settlement,
    Status,
    Ticker,
    Trade,
    WaitingTrigger,
)
from ._client_ids import ClientIds
from ._description import CURRENCY, CURRENCY_STEP
from ._leverage import NOTIONAL_MAX, LeverageTier
from ._library import Structure
from ._order_request import NewOrder
from ._own_trades import OwnTrade
from ._paging import milliseconds
from ._payments import Payment
from ._symbols import symbol_of

_QUANTITY_MAX: int = 100_000
_PRICE_MAX: int = 1_000_000
# The network states a funding rate for this many hours.
_RATE_HOURS: int = 8
_INACTIVE_STATES: frozenset[str] = frozenset({"cancelOnly", "halted", "settling", "settled"})
# ccxt's validators know only these three, so an expired order and a trigger that was rejected count as cancelled.
_STATUSES: dict[str, str] = {"waiting": "open", "open": "open", "filled": "closed"}
_TIMES_IN_FORCE: dict[str | None, str] = {"gtc": "GTC", "ioc": "IOC", "fok": "FOK"}
_ORDER_KEYS: str = """
    timestamp datetime lastTradeTimestamp lastUpdateTimestamp type timeInForce postOnly reduceOnly side price
    triggerPrice stopPrice stopLossPrice takeProfitPrice amount filled remaining cost average fee
"""


class _Best(NamedTuple):
    """One side of the top of a book."""

    price: Decimal | None
    quantity: Decimal | None = None
    volatility: Decimal | None = None


class Structures:
    def __init__(self, exchange: Any, client_ids: ClientIds) -> None:
        self._exchange: Any = exchange
        self._client_ids: ClientIds = client_ids

    # The market

    def status(self, status: Status) -> Structure:
        is_open = not status.syncing and any(underlying.condition == "open" for underlying in status.underlyings)
        return {
            "status": "ok" if is_open else "maintenance",
            "updated": self._exchange.milliseconds(),
            "eta": None,
            "url": None,
            "info": status.document,
        }

    def market(self, contract: Instrument, taker: Decimal, maker: Decimal, premium_cap: Decimal) -> Structure:
        """`premiumCap` is no key of ccxt's. It is the largest share of an option's premium that its fee can be."""
        is_option = contract.is_option
        kind = {"future": "future", "perpetual": "swap"}.get(contract.kind, "option")
        expiry = None if contract.expiry is None else milliseconds(contract.expiry)
        market = {
            "id": contract.name,
            "symbol": symbol_of(contract.name),
            **dict.fromkeys(("base", "baseId"), contract.underlying),
            **dict.fromkeys(("quote", "quoteId", "settle", "settleId"), CURRENCY),
            **dict.fromkeys(("spot", "margin", "inverse"), False),
            **dict.fromkeys(("contract", "linear"), True),
            "type": kind,
            "subType": "linear",
            **{each: each == kind for each in ("future", "swap", "option")},
            "active": contract.state not in _INACTIVE_STATES,
            "expiry": expiry,
            "expiryDatetime": self._exchange.iso8601(expiry),
            "optionType": contract.kind if is_option else None,
            **self._numbers(strike=contract.strike, contractSize=1, taker=taker, maker=maker),
            **self._numbers(premiumCap=premium_cap if is_option else None),
            # Without `cost` and `quote`, ccxt would round sums of money to the tick.
            "precision": self._numbers(
                amount=contract.lot, price=contract.tick, cost=CURRENCY_STEP, quote=CURRENCY_STEP
            ),
            "limits": {
                "amount": self._numbers(min=contract.lot, max=_QUANTITY_MAX),
                "price": self._numbers(min=contract.tick, max=_PRICE_MAX),
                "cost": {"min": None, "max": None},
                "leverage": {"min": None, "max": None},
            },
            "marginModes": {"cross": True, "isolated": False},
            "info": contract.document,
        }
        return dict(self._exchange.safe_market_structure(market))

    def ticker(self, contract: Instrument, day: Ticker | None) -> Structure:
        """`day` is None for a contract that has no orders and has never traded."""
        last = day.last if day else None
        volume, turnover = (day.volume, day.turnover) if day else (Decimal(0), Decimal(0))
        first = day.open if day else None
        change = last - first if last and first else None
        bid, ask = _best(contract, day)
        return {
            "symbol": symbol_of(contract.name),
            **self._now(),
            **self._numbers(bid=bid.price, ask=ask.price, bidVolume=bid.quantity, askVolume=ask.quantity),
            **self._numbers(open=first, high=day.high if day else None, low=day.low if day else None),
            **self._numbers(last=last, close=last, previousClose=None, change=change),
            **self._numbers(percentage=_ratio(change, first, 100), average=_middle(first, last)),
            **self._numbers(baseVolume=volume, quoteVolume=turnover, vwap=_ratio(turnover, volume)),
            **self._numbers(markPrice=contract.mark_price, indexPrice=contract.index),
            "info": {**contract.document, "ticker": day.document if day else None},
        }

    def prices(self, contract: Instrument) -> Structure:
        """A ticker that says nothing about the last day."""
        return {**self.ticker(contract, None), "baseVolume": None, "quoteVolume": None, "info": contract.document}

    def open_interest(self, contract: Instrument) -> Structure:
        """The value is that of the underlying which the open contracts are on."""
        amount = contract.open_interest
        value = None if amount is None or contract.index is None else amount * contract.index
        return {
            "symbol": symbol_of(contract.name),
            **self._now(),
            **self._numbers(openInterestAmount=amount, openInterestValue=value, baseVolume=None, quoteVolume=None),
            "info": contract.document,
        }

    def settlement(self, name: str, settlement: Settlement) -> Structure:
        """As on other venues, the price is the underlying's, also for an option."""
        price = self._numbers(price=settlement.price)
        return {"symbol": symbol_of(name), **price, **self._time(settlement.time), "info": settlement.document}

    def option(self, contract: Instrument, day: Ticker | None, mark: Mark | Greeks | None) -> Structure:
        ticker = self.ticker(contract, day)
        return {
            **{key: ticker[key] for key in ("symbol", "timestamp", "datetime", "change", "percentage", "info")},
            **{key: ticker[key] for key in ("baseVolume", "quoteVolume")},
            "currency": contract.underlying,
            **self._prices(contract),
            **self._numbers(midPrice=_middle(contract.best_bid, contract.best_ask), underlyingPrice=contract.index),
            **self._numbers(impliedVolatility=mark.volatility if mark else None, openInterest=contract.open_interest),
        }

    def greeks(
        self, contract: Instrument, day: Ticker | None, mark: Mark | Greeks, forward: Decimal | None
    ) -> Structure:
        """As on other option venues, vega is for one point of volatility, and theta for one day."""
        bid, ask = _best(contract, day)
        return {
            "symbol": symbol_of(contract.name),
            **self._now(),
            **dict.fromkeys(("rho", "vanna", "volga", "charm")),
            **self._prices(contract),
            **self._numbers(bidPrice=bid.price, bidSize=bid.quantity, bidImpliedVolatility=bid.volatility),
            **self._numbers(askPrice=ask.price, askSize=ask.quantity, askImpliedVolatility=ask.volatility),
            **self._numbers(delta=mark.delta, gamma=mark.gamma, vega=mark.vega_per_point, theta=mark.theta_per_day),
            **self._numbers(markImpliedVolatility=mark.volatility, underlyingPrice=forward),
            "info": mark.document,
        }

    def book(self, book: OrderBook, depth: int | None = None) -> Structure:
        sides = {"bids": book.bids[:depth], "asks": book.asks[:depth]}
        return {
            "symbol": symbol_of(book.instrument),
            **{side: [list(map(self._number, level)) for level in levels] for side, levels in sides.items()},
            **self._now(),
            "nonce": book.height,
        }

    def candle(self, candle: Candle) -> list[Any]:
        amounts = (candle.open, candle.high, candle.low, candle.close, candle.volume)
        return [milliseconds(candle.time), *map(self._number, amounts)]

    def public_trade(self, trade: Trade) -> Structure:
        return {
            **self._trade(trade.instrument, trade.taker_side, trade.price, trade.quantity, None),
            **self._time(trade.time),
            "id": str(trade.sequence),
            "order": None,
            "takerOrMaker": "taker",
            "info": trade.document,
        }

    # Swaps

    def funding_rate(self, rate: FundingRate) -> Structure:
        """For one hour, like the past rates. The next payment is seconds away."""
        payment = None if rate.period_end is None else milliseconds(rate.period_end)
        return {
            **dict.fromkeys(("nextFundingRate", "nextFundingTimestamp", "nextFundingDatetime", "estimatedSettlePrice")),
            **dict.fromkeys(("previousFundingRate", "previousFundingTimestamp", "previousFundingDatetime")),
            "symbol": symbol_of(rate.instrument),
            **self._now(),
            **self._numbers(fundingRate=rate.rate / _RATE_HOURS, interestRate=rate.carry / _RATE_HOURS),
            **self._numbers(markPrice=rate.index, indexPrice=rate.index),
            "fundingTimestamp": payment,
            "fundingDatetime": self._exchange.iso8601(payment),
            "interval": "1h",
            "info": rate.document,
        }

    def past_funding_rate(self, name: str, hour: FundingHour, time: datetime) -> Structure:
        rate = self._numbers(fundingRate=hour.rate)
        return {"symbol": symbol_of(name), **rate, **self._time(time), "info": hour.document}

    def funding_payment(self, payment: FundingPayment, time: datetime) -> Structure:
        return {
            "id": f"{payment.instrument}-{milliseconds(payment.time)}",
            "symbol": symbol_of(payment.instrument),
            **self._time(time),
            "type": "funding",
            "code": CURRENCY,
            **self._numbers(amount=payment.amount, rate=None),
            "info": payment.document,
        }

    def leverage_tier(self, name: str, tier: LeverageTier) -> Structure:
        return {
            "symbol": symbol_of(name),
            "currency": CURRENCY,
            **self._numbers(tier=1, minNotional=0, maxNotional=NOTIONAL_MAX),
            **self._numbers(maintenanceMarginRate=tier.maintenance_rate, maxLeverage=tier.leverage_max),
            "info": {"priceRange": f"{tier.price_range:f}", "initialMarginRate": f"{tier.initial_rate:f}"},
        }

    # The account

    def balance(self, account: Account) -> Structure:
        """The total is the equity, which includes the value of positions. What is free is what new risk can use."""
        margin = account.details.margin
        total = max(margin.equity, Decimal(0))
        free = min(max(margin.excess - margin.outage_add_on, Decimal(0)), total)
        amounts = self._numbers(free=free, used=total - free, total=total, debt=total - margin.equity)
        by_kind = {kind: {CURRENCY: amount} for kind, amount in amounts.items()}
        return {CURRENCY: amounts, **by_kind, **self._now(), "info": account.document}

    def position(self, position: MarkedPosition, account: Account) -> Structure:
        """Margin belongs to the whole portfolio, so the collateral, leverage and margin ratio rest on its equity.

        A swap's `entryPrice` is its break-even price, so its `unrealizedPnl` includes the funding so far.
        """
        mark, size = position.mark_price, abs(position.quantity)
        notional = None if mark is None else size * mark
        profit = None if mark is None else (mark - position.average_price) * position.quantity
        equity = account.equity if account.equity > 0 else None
        return {
            **dict.fromkeys(("id", "lastUpdateTimestamp", "lastPrice", "realizedPnl", "liquidationPrice")),
            **dict.fromkeys(("initialMargin", "initialMarginPercentage", "positionMargin", "stopLossPrice")),
            **dict.fromkeys(("maintenanceMargin", "maintenanceMarginPercentage", "takeProfitPrice")),
            "symbol": symbol_of(position.instrument),
            **self._now(),
            "side": "long" if position.quantity > 0 else "short",
            "marginMode": "cross",
            "hedged": False,
            **self._numbers(contracts=size, contractSize=1, entryPrice=position.average_price, markPrice=mark),
            **self._numbers(notional=notional, collateral=equity, leverage=_ratio(notional, equity)),
            **self._numbers(unrealizedPnl=profit, percentage=_ratio(profit, size * abs(position.average_price), 100)),
            **self._numbers(marginRatio=_ratio(account.maintenance_margin or None, equity)),
            "info": position.document,
        }

    def closed_position(self, position: Structure) -> Structure:
        """What becomes of a position that was open when it was last read."""
        kept = {key: position[key] for key in ("symbol", "side", "marginMode", "hedged", "contractSize")}
        zeros = self._numbers(contracts=0, notional=0, unrealizedPnl=0)
        return {**dict.fromkeys(position), **kept, **zeros, **self._now(), "info": {}}

    def trading_fee(self, symbol: str, tier: FeeTier) -> Structure:
        rates = self._numbers(taker=Decimal(tier.taker_ppm) / 10**6, maker=Decimal(tier.maker_ppm) / 10**6)
        return {"symbol": symbol, **rates, "percentage": True, "tierBased": True, "info": tier.document}

    def ledger_entry(self, payment: Payment) -> Structure:
        """The fee is not part of the amount. The node's events do not say what the balance was."""
        event = payment.event
        amount = event.amount or Decimal(0)
        return {
            "id": payment.id,
            **self._time(event.time),
            "type": payment.type,
            "direction": "out" if (amount or -(event.fee or 0)) < 0 else "in",
            "account": event.account,
            "referenceId": _text(event.trade),
            "referenceAccount": event.counterparty,
            "currency": CURRENCY,
            **self._numbers(amount=abs(amount), before=None, after=None),
            "fee": self._fee(event.fee or Decimal(0))["fee"],
            "status": "ok",
            "info": event.document,
        }

    def own_settlement(self, event: LedgerEvent) -> Structure:
        """Beside ccxt's keys, it has the position that ended, and the `amount` received, which can be negative."""
        quantity = event.quantity or Decimal(0)
        return {
            "symbol": symbol_of(event.instrument or ""),
            **self._time(event.time),
            "side": "long" if quantity > 0 else "short",
            **self._numbers(price=event.price, contracts=abs(quantity), amount=event.amount),
            "info": event.document,
        }

    def own_trade(self, trade: OwnTrade) -> Structure:
        return {
            **self._trade(trade.instrument, trade.side, trade.price, trade.quantity, trade.fee),
            **self._time(trade.time),
            "id": trade.id,
            "order": _text(trade.order),
            "takerOrMaker": trade.role,
            "info": trade.document,
        }

    def order(self, order: AccountOrder, live: OpenOrder | WaitingTrigger | None = None) -> Structure:
        """An order from the node's history. Only the `live` order in the account has its flags and trigger price."""
        cost = order.filled and (None if order.average_price is None else order.filled * order.average_price)
        is_post_only = live.post_only if isinstance(live, OpenOrder) else None
        return {
            **self._order(order),
            **self._time(order.placed),
            "clientOrderId": self._client_order_id(order.client_id),
            "lastUpdateTimestamp": milliseconds(order.time),
            "type": "market" if isinstance(live, WaitingTrigger) and live.market else "limit",
            "side": order.side,
            **_time_in_force(order.time_in_force, is_post_only),
            "reduceOnly": live.reduce_only if live else None,
            **self._trigger_price(live.level if isinstance(live, WaitingTrigger) else None),
            **self._numbers(price=order.price, amount=order.quantity, filled=order.filled, remaining=order.remaining),
            **self._numbers(cost=cost, average=order.average_price if order.filled else None),
            **self._fee(order.fee),
            "info": order.document,
        }

    def placed_order(
        self, action: NewOrder, kind: str, receipt: Receipt, result: OrderResult, row: Structure
    ) -> Structure:
        """A new order from its receipt, which has the fills but no time. `result` and `row` are its part of that."""
        order = action.order if isinstance(action, Trigger | OneTriggersOther) else action
        exits = action.triggers if isinstance(action, OneTriggersOther) else ()
        levels = {"stopLossPrice" if isinstance(each, Stop) else "takeProfitPrice": each.level for each in exits}
        all_fills = zip(receipt.fills, receipt.document["fills"], strict=True)
        fills = [(fill, document) for fill, document in all_fills if fill.order == result.id]
        cost = _sum(fill.price * fill.quantity for fill, _ in fills)
        # A reduce-only order may have been cut to its position.
        amount = result.filled + result.remaining if order.reduce_only else order.quantity
        return {
            **self.changed_order(result, row),
            "type": kind,
            "side": order.side,
            **_time_in_force(order.time_in_force, order.post_only),
            "reduceOnly": bool(order.reduce_only),
            **self._trigger_price(action.level if isinstance(action, Trigger) else None),
            **self._numbers(**levels),
            **self._numbers(price=result.price or order.price, amount=amount, filled=result.filled),
            **self._numbers(cost=cost, average=_ratio(cost, result.filled)),
            **self._fee(_sum(fill.fee for fill, _ in fills)),
            "trades": [self._taken(fill, document) for fill, document in fills],
            "info": receipt.document,
        }

    def changed_order(self, result: OrderResult, row: Structure) -> Structure:
        """An order from a receipt's `row`. That may lack the fills before an amendment, so they are left out."""
        return {
            **self._order(result),
            "clientOrderId": self._client_order_id(row.get("clientId")),
            **self._numbers(price=result.price, remaining=result.remaining),
            "info": row,
        }

    def refused_order(self, order: int | None, client_id: int | None, refusal: Structure) -> Structure:
        """The row of a batch for a request that was not carried out. It says nothing about the state of an order."""
        return {
            **dict.fromkeys(_ORDER_KEYS.split()),
            "id": _text(order),
            "clientOrderId": self._client_order_id(client_id),
            "symbol": None,
            "status": "rejected",
            "trades": [],
            "fees": [],
            "info": refusal,
        }

    # Their parts

    def _client_order_id(self, number: int | str | None) -> str | None:
        return None if number is None else self._client_ids.text(int(number))

    def _order(self, order: AccountOrder | OrderResult) -> Structure:
        return {
            **dict.fromkeys(_ORDER_KEYS.split()),
            "id": str(order.id),
            "symbol": symbol_of(order.instrument),
            "status": _STATUSES.get(order.state, "canceled"),
            "trades": [],
            "fees": [],
        }

    def _taken(self, fill: Fill, row: Structure) -> Structure:
        return {
            **self._trade(fill.instrument, fill.side, fill.price, fill.quantity, fill.fee),
            "timestamp": None,
            "datetime": None,
            "id": _text(fill.trade),
            "order": _text(fill.order),
            "takerOrMaker": "taker",
            "info": row,
        }

    def _trade(self, name: str, side: str, price: Decimal, quantity: Decimal, fee: Decimal | None) -> Structure:
        amounts = self._numbers(price=price, amount=quantity, cost=price * quantity)
        return {"symbol": symbol_of(name), "type": None, "side": side, **amounts, **self._fee(fee)}

    def _fee(self, cost: Decimal | None) -> Structure:
        fee = {"currency": None if cost is None else CURRENCY, "cost": self._number(cost)}
        return {"fee": fee, "fees": [] if cost is None else [dict(fee)]}

    def _prices(self, contract: Instrument) -> Structure:
        best = self._numbers(bidPrice=contract.best_bid, askPrice=contract.best_ask)
        return {**best, **self._numbers(markPrice=contract.mark_price, lastPrice=contract.last_price)}

    def _trigger_price(self, level: object) -> Structure:
        return self._numbers(triggerPrice=level, stopPrice=level)

    def _time(self, moment: datetime) -> Structure:
        return {"timestamp": (at := milliseconds(moment)), "datetime": self._exchange.iso8601(at)}

    def _now(self) -> Structure:
        """A read of the present state has a height but no time, so it gets that of its arrival."""
        return {"timestamp": (at := self._exchange.milliseconds()), "datetime": self._exchange.iso8601(at)}

    def _numbers(self, **amounts: object) -> Structure:
        return {key: self._number(amount) for key, amount in amounts.items()}

    def _number(self, amount: object) -> Any:
        """A float, unless the exchange's setting `number` names another type."""
        return None if amount is None else self._exchange.parse_number(f"{Decimal(str(amount)):f}")


def _best(contract: Instrument, day: Ticker | None) -> tuple[_Best, _Best]:
    """The bid and the ask. Only the node's ticker has their sizes, and each size must come with its own price."""
    if day is None:
        return _Best(contract.best_bid), _Best(contract.best_ask)
    bid = _Best(day.best_bid, day.best_bid_quantity, day.bid_volatility)
    return bid, _Best(day.best_ask, day.best_ask_quantity, day.ask_volatility)


def _time_in_force(name: str | None, is_post_only: bool | None) -> Structure:
    return {"timeInForce": "PO" if is_post_only else _TIMES_IN_FORCE.get(name), "postOnly": is_post_only}


def _text(number: object) -> str | None:
    return None if number is None else str(number)


def _sum(amounts: Iterable[Decimal]) -> Decimal:
    return sum(amounts, Decimal(0))


def _ratio(part: Decimal | None, whole: Decimal | None, scale: int = 1) -> Decimal | None:
    return part * scale / whole if part is not None and whole else None


def _middle(first: Decimal | None, second: Decimal | None) -> Decimal | None:
    return (first + second) / 2 if first and second else None
