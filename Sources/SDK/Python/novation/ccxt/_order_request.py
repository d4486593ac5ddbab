"""The arguments of `create_order`, checked and turned into one of the client's actions."""

import secrets
from dataclasses import replace
from decimal import Decimal
from typing import Any, cast

from .._actions import Place, Side, TimeInForce
from .._instrument import Instrument
from .._triggers import OneTriggersOther, Source, Stop, TakeProfit, Trigger
from ..models import AccountOrder
from ._arguments import flag, in_millionths, one_of, positive, rounded_amount, rounded_price
from ._client_ids import ClientIds
from ._exits import EXIT_NAMES, Exit
from ._library import ccxt

LEVELS: tuple[str, ...] = ("triggerPrice", "stopPrice", "stopLossPrice", "takeProfitPrice")
_TRIGGER_OPTIONS: tuple[str, ...] = ("triggerDirection", "triggerPriceType")
_OPTIONS: tuple[str, ...] = ("clientOrderId", "postOnly", "reduceOnly", "timeInForce", "slippage", "allowFarPrice")
ORDER_PARAMETERS: tuple[str, ...] = (*_OPTIONS, *LEVELS, *_TRIGGER_OPTIONS, *EXIT_NAMES, "sealed")

NewOrder = Place | Trigger | OneTriggersOther


class OrderRequest:
    """The constructor checks all that needs no node."""

    def __init__(
        self,
        symbol: str,
        kind: str,
        side: str,
        amount: object,
        price: object,
        given: dict[str, Any],
        ids: ClientIds,
        *,
        sealed: bool,
    ) -> None:
        self.is_sealed: bool = sealed
        self._params: dict[str, Any] = given
        self.symbol: str = symbol
        self.kind: str = one_of(kind, "type", "limit", "market")
        self._side: Side = cast(Side, one_of(side, "side", "buy", "sell"))
        self._amount: Decimal = positive(amount, "amount")
        self._price: Decimal | None = None if price is None and self.kind == "market" else positive(price, "price")
        self.allows_far_price: bool = bool(flag(self._params, "allowFarPrice"))
        self.is_client_id_given: bool = "clientOrderId" in self._params
        # Every order has one, so that it can be found after a timeout. JSON readers see 53 bits exactly.
        self.client_id: int = ids.number(self._params.get("clientOrderId", secrets.randbits(53)))
        self.client_order_id: str = ids.text(self.client_id)
        # Whether an earlier attempt with the client ID could still arrive when this one began.
        self.may_have_rival: bool = False
        self._level_name: str | None = self._read_level_name()
        self._time_in_force: str = self._read_time_in_force()
        is_closing = True if self._level_name in ("stopLossPrice", "takeProfitPrice") else None
        self._is_reduce_only: bool | None = flag({"reduceOnly": is_closing, **self._params}, "reduceOnly")
        if "slippage" in self._params and self.kind != "market":
            raise ccxt.InvalidOrder("novation slippage is only for market orders")
        self._exits: list[Exit] = [each for name in EXIT_NAMES if (each := Exit.read(name, self._params.get(name)))]
        if self._exits and (self._level_name or self._is_reduce_only):
            raise ccxt.InvalidOrder("novation an order with a trigger or reduceOnly takes no stopLoss or takeProfit")
        if sealed and self._level_name and self._is_reduce_only is None:
            raise ccxt.InvalidOrder(
                "novation a sealed stop needs reduceOnly, because reading the position would give it away: "
                "True closes a position, and False may open one"
            )

    @property
    def needs_prices(self) -> bool:
        """Whether `action` needs a contract that has just been read."""
        return self.kind == "market" or bool(self._exits)

    def is_retry_of(self, order: AccountOrder, exchange: Any, market: dict[str, Any]) -> bool:
        """Whether it asks for the same as the order that has its client ID. A market order's limit moves meanwhile."""
        amount = rounded_amount(exchange, market["symbol"], self._amount)
        # A reduce-only order is cut to its position, and so may be a trigger that has fired.
        may_be_cut = self._is_reduce_only or self._level_name is not None
        has_amount = order.quantity == amount or (may_be_cut and order.state != "waiting" and order.quantity < amount)
        if order.instrument != market["id"] or not has_amount:
            return False
        price = order.price if self.kind == "market" else rounded_price(exchange, market["symbol"], self._price)
        is_trigger = self._level_name is not None
        if order.origin == "sealed":
            # The history knows only what such an order has shown by waiting, resting or trading.
            has_kind = is_trigger or order.state != "waiting"
            return has_kind and order.side in (None, self._side) and order.price in (None, price)
        return (order.side, order.price, order.origin == "trigger") == (self._side, price, is_trigger)

    def action(self, exchange: Any, symbol: str, contract: Instrument) -> NewOrder:
        amount = rounded_amount(exchange, symbol, self._amount)
        slippage = str(self._params.get("slippage", "0.01"))
        source = cast(Source, one_of(self._params.get("triggerPriceType", "mark"), "triggerPriceType", "mark", "index"))
        level = None if self._level_name is None else in_millionths(self._params[self._level_name], self._level_name)
        if self.kind == "limit":
            order = Place(contract.name, self._side, amount, rounded_price(exchange, symbol, self._price))
        elif level is not None and (self._price is None or source == "mark" or not contract.is_option):
            # Programs pass the present price with any market order. A stop trades near its level, and not near that.
            order = Stop.market(contract, self._side, amount, level, source=source, slippage=slippage).order
        else:
            order = Place.market(contract, self._side, amount, self._reference_price(contract), slippage=slippage)
        is_post_only = self._time_in_force == "PO"
        order = replace(
            order,
            time_in_force=cast(TimeInForce, "gtc" if is_post_only else self._time_in_force.lower()),
            post_only=is_post_only,
            reduce_only=self._is_reduce_only,
            client_id=self.client_id,
        )
        if self._exits:
            return OneTriggersOther(order, [each.trigger(exchange, symbol, contract, order) for each in self._exits])
        if level is None:
            return order
        has_own_limit = self.kind == "limit" or "slippage" in self._params or self._time_in_force == "FOK"
        return self._trigger_class(contract, source)(order, level, source=source, keeps_trying=not has_own_limit)

    def _reference_price(self, contract: Instrument) -> Decimal:
        """What a market order's slippage counts from. With an empty book the order is sent too, and trades nothing."""
        if self._price is not None:
            return in_millionths(self._price, "price")
        price = (contract.best_ask if self._side == "buy" else contract.best_bid) or contract.mark_price
        if not price:
            raise ccxt.OrderNotFillable(f"novation {contract.name} has neither orders nor a mark: give a limit order")
        return price

    def _trigger_class(self, contract: Instrument, source: Source) -> type[Stop] | type[TakeProfit]:
        """Without a direction it is a stop. Guessing from the price would turn a late stop into a take-profit."""
        if "triggerDirection" not in self._params:
            return TakeProfit if self._level_name == "takeProfitPrice" else Stop
        direction = one_of(self._params["triggerDirection"], "triggerDirection", "ascending", "descending")
        is_inverse = source == "index" and contract.kind == "put"
        stop_ascends = (self._side == "buy") != is_inverse
        return Stop if stop_ascends == (direction == "ascending") else TakeProfit

    def _read_level_name(self) -> str | None:
        names = [name for name in LEVELS if name in self._params]
        # `stopPrice` is the older name of `triggerPrice`, and some programs give both.
        if names == ["triggerPrice", "stopPrice"] and self._params["triggerPrice"] == self._params["stopPrice"]:
            names.pop()
        if len(names) > 1:
            raise ccxt.InvalidOrder(f"novation an order takes only one of {' and '.join(names)}")
        if "triggerDirection" in self._params and names not in (["triggerPrice"], ["stopPrice"]):
            raise ccxt.InvalidOrder("novation triggerDirection needs a triggerPrice")
        if "triggerPriceType" in self._params and not names:
            raise ccxt.InvalidOrder("novation triggerPriceType needs a triggerPrice, stopLossPrice or takeProfitPrice")
        return names[0] if names else None

    def _read_time_in_force(self) -> str:
        choices = ("IOC", "FOK") if self.kind == "market" else ("GTC", "IOC", "FOK", "PO")
        given = self._params.get("timeInForce", choices[0])
        time_in_force = one_of(given, f"the timeInForce of a {self.kind} order", *choices)
        match flag(self._params, "postOnly"), time_in_force:
            case True, "GTC":
                return "PO"
            case (True, "IOC" | "FOK") | (False, "PO"):
                raise ccxt.InvalidOrder(f"novation postOnly contradicts a {self.kind} order that is {time_in_force}")
        return time_in_force
