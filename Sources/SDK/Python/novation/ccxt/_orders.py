"""The unified methods that place, amend and cancel orders.

Three rules hold throughout. An order that may have executed is never reported as refused. Once a transaction has a
receipt, no later read can turn the call into an error. And no read before a sealed transaction names its contract or
the order that it changes, because the node would learn from that what the envelope hides (SEAL-2).
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Any, cast

from .._actions import Action, Amend, Cancel, Lease
from .._calls import finished, operation
from .._documents import Document, OrderResult, Receipt
from .._earlier_versions import lacks_named_terms, read_version
from .._errors import InvalidInput, NotSent, NovationError, ReadError, malformed_as
from .._exit_defaults import with_exit_defaults
from .._instrument import Instrument
from .._marks import is_combo
from .._outcomes import Rejected
from .._sealing import SEALED_ACTIONS_MAX
from .._trader import Trading
from ..models import AccountOrder, OpenOrder, WaitingTrigger
from ._account_data import OPEN_STATES, AccountData
from ._arguments import flag, in_millionths, one_of, positive, rounded_amount, rounded_price
from ._description import BATCH_ORDERS_MAX
from ._errors import as_ccxt_errors
from ._library import Params, Structure, ccxt
from ._order_request import LEVELS, ORDER_PARAMETERS, NewOrder, OrderRequest
from ._parameters import is_sealed, order_params
from ._symbols import order_instrument_of, symbol_of
from ._unsettled import LIFETIME_SECONDS

EDIT_PARAMETERS: tuple[str, ...] = ("clientOrderId", "allowFarPrice", "trigger", "stop", *LEVELS, "sealed")
CANCEL_PARAMETERS: tuple[str, ...] = ("trigger", "stop", "sealed")
_TOTALS_SINCE_VERSION: int = 6


@dataclass(frozen=True)
class Overtaken:
    """An amendment that is not sent, because its order has ended or has already filled the new amount."""

    order: int | None
    client_id: int | None
    # The nearest of the network's rejection codes.
    code: str
    error: Exception


class Orders(AccountData):
    @operation
    async def create_order(
        self,
        symbol: str,
        type: str,
        side: str,
        amount: float | Decimal | str,
        price: float | Decimal | str | None = None,
        params: Params = None,
    ) -> Structure:
        """Returns once the order is in a final block. A retry with the same `clientOrderId` returns the first order.

        After a `NetworkError` the order may have executed. The error's `client_order_id` names it, also if the call
        gave none.
        """
        request = self._request(symbol, type, side, amount, price, params)
        with self._placing([request]):
            return await self._create(request)

    @operation
    async def create_order_with_take_profit_and_stop_loss(
        self,
        symbol: str,
        type: str,
        side: str,
        amount: float | Decimal | str,
        price: float | Decimal | str | None = None,
        takeProfit: float | Decimal | str | None = None,
        stopLoss: float | Decimal | str | None = None,
        params: Params = None,
    ) -> Structure:
        """ccxt's own method writes the exits into `params` or its shared default, so later orders would get them."""
        terms = (symbol, type, side, amount, price)
        own = self.set_take_profit_and_stop_loss_params(*terms, takeProfit, stopLoss, {**(params or {})})
        return await finished(self.create_order(*terms, own))

    @operation
    async def edit_order(
        self,
        id: str | None,
        symbol: str | None,
        type: str | None,
        side: str | None,
        amount: float | Decimal | str | None = None,
        price: float | Decimal | str | None = None,
        params: Params = None,
    ) -> Structure:
        """Amends an order, which keeps its ID. `amount` includes what has been filled, and None keeps a value.

        From protocol version 7 it can be a stop or a take-profit, whose level is the parameter `triggerPrice`.

        A fill during this call counts towards `amount`, and the order ends if that fill reaches it. A network before
        protocol version 6 takes only the new remainder, so there such a fill comes on top.
        """
        given = order_params(params, self.options, *EDIT_PARAMETERS)
        network, sealed = self._connection.network, is_sealed(self.options, given)
        amendment = await self._amendment(id, symbol, type, side, amount, price, given)
        if isinstance(amendment, Overtaken):
            raise amendment.error
        self._connection.require(network)
        with as_ccxt_errors(invalid=ccxt.InvalidOrder):
            receipt = await submit(
                self._connection.trader, amendment, sealed=sealed, allow_far_price=bool(flag(given, "allowFarPrice"))
            )
        return await self._order_after(receipt, amendment.order, None)

    @operation
    async def cancel_order(self, id: str | None, symbol: str | None = None, params: Params = None) -> Structure:
        """Raises `OrderNotFound` if the order is no longer open. Then `fetch_order` says whether it was filled."""
        given = order_params(params, self.options, "clientOrderId", *CANCEL_PARAMETERS)
        sealed = is_sealed(self.options, given)
        order, client_id = await self._one_order(id, given)
        if symbol is not None:
            order_instrument_of(symbol)
        may_arrive = self._unsettled.may_still_execute(client_id)
        try:
            receipt = await submit(self._connection.trader, Cancel(order=order, client_id=client_id), sealed=sealed)
        except Rejected as rejection:
            if may_arrive and rejection.code == "unknownOrder":
                await self._require_gone(client_id)
            raise
        return await self._order_after(receipt, order, client_id)

    @operation
    async def cancel_all_orders(self, symbol: str | None = None, params: Params = None) -> list[Structure]:
        """Cancels the resting orders, and leaves stops and take-profits. With the parameter `trigger`, the reverse.

        The network itself selects the resting orders of a symbol. For all else, this reads the account and cancels by
        ID, which also suits a key that may trade only some underlyings.
        """
        given = order_params(params, self.options, *CANCEL_PARAMETERS)
        sealed = is_sealed(self.options, given)
        if "type" in given and symbol is None:
            raise ccxt.BadRequest("novation cancelAllOrders() cannot select orders by type: give a symbol, or no type")
        wants_triggers = bool(flag(given, "trigger" if "trigger" in given else "stop"))
        trader = self._connection.trader
        name = None if symbol is None else order_instrument_of(symbol)
        if symbol is not None and not is_combo(symbol):
            await self._listed_or_expired(symbol, sealed=sealed)
        if name is not None and not wants_triggers:
            await read_version(self._client)
            if not lacks_named_terms(self._client):
                return await self._cancel_if_open(trader, [Cancel(instrument=name)], sealed)
        details = (await self._account()).details
        orders: Sequence[OpenOrder | WaitingTrigger] = details.triggers if wants_triggers else details.orders
        numbers = sorted(order.id for order in orders if name in (None, order.instrument))
        cancels = [Cancel(order=number) for number in numbers]
        cancelled: list[Structure] = []
        size = SEALED_ACTIONS_MAX if sealed else BATCH_ORDERS_MAX
        for start in range(0, len(cancels), size):
            cancelled += await self._cancel_if_open(trader, cancels[start : start + size], sealed)
        return cancelled

    @operation
    async def cancel_all_orders_after(self, timeout: int, params: Params = None) -> Structure:
        """A dead man's switch: cancels this key's orders once it has sent nothing for `timeout` ms. 0 ends it.

        It says nothing about any order and cannot be sealed, so the option `sealed` does not apply to it.
        """
        given = order_params(params, self.options, "sealed")
        if flag(given, "sealed"):
            raise ccxt.NotSupported("novation cancelAllOrdersAfter() cannot be sealed")
        if "type" in given:
            raise ccxt.BadRequest("novation cancelAllOrdersAfter() covers the orders of every type: give no type")
        seconds = None if timeout == 0 else positive(timeout, "timeout") / 1000
        return (await submit(self._connection.trader, Lease(seconds), sealed=False)).document

    async def _cancel_if_open(self, trader: Trading, cancels: Sequence[Cancel], sealed: bool) -> list[Structure]:
        """An order that has ended since it was read is left out of the answer. An expired contract has none."""
        try:
            receipt = await submit(trader, *cancels, sealed=sealed, best_effort=True)
        except Rejected as rejection:
            if rejection.code not in ("unknownOrder", "unknownInstrument"):
                raise
            return []
        rows = zip(receipt.orders, receipt.document["orders"], strict=True)
        return [self._structures.changed_order(result, row) for result, row in rows if result.state == "cancelled"]

    async def _before_placing(self) -> None:
        """What has to happen before an order can be filled."""

    def _request(
        self, symbol: str, kind: str, side: str, amount: object, price: object, params: Params
    ) -> OrderRequest:
        given = order_params(params, self.options, *ORDER_PARAMETERS)
        sealed = is_sealed(self.options, given)
        request = OrderRequest(symbol, kind, side, amount, price, given, self._client_ids, sealed=sealed)
        request.may_have_rival = self._unsettled.may_still_execute(request.client_id)
        return request

    @contextmanager
    def _placing(self, requests: Sequence[OrderRequest]) -> Iterator[None]:
        """Surrounds all that can go wrong with new orders, and gives each error their client IDs."""
        try:
            with as_ccxt_errors(invalid=ccxt.InvalidOrder):
                yield
        except ccxt.BaseError as error:
            is_refusal = isinstance(error, ccxt.ExchangeError) and not isinstance(error, ccxt.DuplicateOrderId)
            for request in requests:
                # The refusal of a retry says nothing about an attempt that is still on its way.
                if is_refusal and self._may_still_arrive(request):
                    raise _naming(self._still_unknown(request.client_id), requests) from error
            _naming(error, requests)
            raise

    def _may_still_arrive(self, request: OrderRequest) -> bool:
        return request.may_have_rival or self._unsettled.may_still_execute(request.client_id)

    async def _create(self, request: OrderRequest) -> Structure:
        trader, network = self._connection.trader, self._connection.network
        if earlier := await self._earlier_attempt(request):
            return earlier
        (action,) = await self._actions([request])
        await self._before_placing()
        self._connection.require(network)
        try:
            with self._unsettled.attempt(request.client_id):
                receipt = await submit(
                    trader, action, sealed=request.is_sealed, allow_far_price=request.allows_far_price
                )
        except Rejected as rejection:
            if rejection.code != "duplicateClientId":
                raise
            return await self._duplicate(request)
        return self._placed(request, action, receipt)

    async def _earlier_attempt(self, request: OrderRequest) -> Structure | None:
        """The network forgets a closed order's client ID after 211 s, and only a node's history remembers it longer."""
        is_checked = request.is_client_id_given and self.options.get("checkClientOrderIds")
        if is_checked or self._unsettled.may_have_executed(request.client_id):
            with unknown_if_unreadable(request):
                if earlier := await self._look_up(None, request.client_id):
                    return await self._repeated(request, earlier)
        return None

    async def _actions(self, requests: Sequence[OrderRequest]) -> list[NewOrder]:
        """The answers must show whether a trigger is reduce-only, so that is decided here and not by the trader."""
        listed: dict[str, Instrument] = {}
        if any(request.is_sealed and request.needs_prices for request in requests):
            listed = {contract.name: contract for contract in await finished(self._client.instruments())}
        actions = [await self._action(request, listed) for request in requests]
        return cast(list[NewOrder], await with_exit_defaults(actions, self._client, self._connection.account))

    async def _action(self, request: OrderRequest, listed: Mapping[str, Instrument]) -> NewOrder:
        """A sealed order takes its prices from `listed`, the list of all contracts."""
        market = await self._market(request.symbol, sealed=request.is_sealed)
        if not request.needs_prices:
            contract = Instrument.read(market["info"])
        elif not request.is_sealed:
            contract = await finished(self._client.instrument(market["id"]))
        elif market["id"] in listed:
            contract = listed[market["id"]]
        else:
            raise ccxt.BadSymbol(f"novation {request.symbol} is no longer listed")
        return request.action(self, market["symbol"], contract)

    def _placed(self, request: OrderRequest, action: NewOrder, receipt: Receipt) -> Structure:
        result, row = _result_in(receipt, None, request.client_id)
        with malformed_as(ReadError, "the receipt of an order that has executed"):
            return self._structures.placed_order(action, request.kind, receipt, result, row)

    async def _duplicate(self, request: OrderRequest) -> Structure:
        """The answer to a request whose client ID the network has refused as taken."""
        if earlier := await self._look_up_if_possible(request.client_id):
            with unknown_if_unreadable(request):
                return await self._repeated(request, earlier)
        raise ccxt.RequestTimeout(
            f"novation an order with the clientOrderId {request.client_order_id} exists, but could not be read"
        )

    async def _repeated(self, request: OrderRequest, earlier: AccountOrder) -> Structure:
        """The answer to a request whose client ID the `earlier` order has."""
        # A contract that has expired since is no market any more, and still must not make this a plain refusal.
        with suppress(ccxt.BadSymbol, ccxt.InvalidOrder):
            if request.is_retry_of(earlier, self, await self._market(request.symbol, sealed=request.is_sealed)):
                return await self._flagged_if_possible(earlier)
        raise ccxt.DuplicateOrderId(
            f"novation the clientOrderId {request.client_order_id} belongs to order {earlier.id} in "
            f"{symbol_of(earlier.instrument)}, which has other terms and is {earlier.state}; nothing new was placed"
        )

    async def _amendment(
        self,
        id: str | None,
        symbol: str | None,
        kind: str | None,
        side: str | None,
        amount: object,
        price: object,
        given: Mapping[str, Any],
    ) -> Amend | Overtaken:
        level = _level_in(given)
        if amount is None and price is None and level is None:
            raise ccxt.ArgumentsRequired("novation editOrder() needs an amount, a price or a triggerPrice")
        reference = await self._one_order(id, given)
        await read_version(self._client)
        # Programs pass the present price with any market order, and do not mean it as a limit.
        limit = None if str(kind).lower() == "market" else price
        try:
            if is_sealed(self.options, given):
                live = await self._find_privately(*reference, symbol)
                _check_terms(live, live if isinstance(live, WaitingTrigger) else None, kind, side, level)
                return await self._sealed_amendment_of(live, amount, limit, level)
            order = await self._find_order(*reference, symbol)
            trigger = await self._trigger_of(order)
            _check_amendable(order, trigger)
            _check_terms(order, trigger, kind, side, level)
            return await self._amendment_of(order, trigger, amount, limit, level)
        except ccxt.OrderNotFound as error:
            return Overtaken(*reference, "unknownOrder", error)

    async def _trigger_of(self, order: AccountOrder) -> WaitingTrigger | None:
        """None for a resting order, and on a network that cannot amend a trigger. One that has fired counts as open."""
        may_be_trigger = order.state == "waiting" or (order.state == "open" and order.origin in ("trigger", "sealed"))
        if not may_be_trigger or lacks_named_terms(self._client):
            return None
        if (live := (await self._live_orders(order.instrument)).get(order.id)) is None:
            raise ccxt.OrderNotFound(f"novation order {order.id} has just ended")
        return live if isinstance(live, WaitingTrigger) else None

    async def _amendment_of(
        self, order: AccountOrder, trigger: WaitingTrigger | None, amount: object, price: object, level: Decimal | None
    ) -> Amend | Overtaken:
        unified = (await self._market(order.instrument))["symbol"]
        total = order.quantity if amount is None else rounded_amount(self, unified, amount)
        if amount is not None and total <= order.filled:
            return _already_filled(order, order.filled)
        kept_price = order.price if lacks_named_terms(self._client) else None
        limit = kept_price if price is None else rounded_price(self, unified, price)
        amendment = Amend(order=order.id, price=limit, level=level)
        if total == order.quantity and (limit is not None or level is not None):
            return amendment
        return replace(amendment, total=total) if trigger else await self._resized(amendment, order, total)

    async def _resized(self, amendment: Amend, order: AccountOrder, total: Decimal) -> Amend:
        """Adds the new total to an amendment, in the best form that the network takes."""
        with as_ccxt_errors(missing=ccxt.OrderNotFound):
            if 0 < self._client._protocol_version < _TOTALS_SINCE_VERSION:
                return replace(amendment, quantity=total - order.filled)
            resting = await finished(self._client.open_order(order.id))
        # The network does not count what a quote filled before it was requoted, nor what an order filled before it was
        # replaced under an earlier version.
        filled = order.filled if resting.total_filled is None else resting.total_filled
        return replace(amendment, total=total - max(Decimal(0), filled - resting.filled))

    async def _find_privately(
        self, number: int | None, client_id: int | None, symbol: str | None
    ) -> OpenOrder | WaitingTrigger:
        """Finds an open order in the whole account, so that the node does not learn which one is meant."""
        name = None if symbol is None else order_instrument_of(symbol)
        may_arrive = self._unsettled.may_still_execute(client_id)
        for order in (await self._live_orders(None)).values():
            if order.id == number or (number is None and order.client_id == client_id):
                if name not in (None, order.instrument):
                    raise ccxt.BadRequest(f"novation order {order.id} is in {order.instrument}, not in {name}")
                return order
        if may_arrive:
            raise self._still_unknown(client_id)
        wanted = number if client_id is None else f"with the clientOrderId {self._client_ids.text(client_id)}"
        raise ccxt.OrderNotFound(f"novation this account has no open order {wanted}")

    async def _sealed_amendment_of(
        self, order: OpenOrder | WaitingTrigger, amount: object, price: object, level: Decimal | None
    ) -> Amend | Overtaken:
        """As `_amendment_of`, from what the account says about the order."""
        if isinstance(order, WaitingTrigger) and lacks_named_terms(self._client):
            raise _waits(order)
        unified = (await self._market(order.instrument, sealed=True))["symbol"]
        kept_price = order.price if lacks_named_terms(self._client) else None
        limit = kept_price if price is None else rounded_price(self, unified, price)
        amendment = Amend(order=order.id, price=limit, level=level)
        if amount is None:
            return amendment
        total = rounded_amount(self, unified, amount)
        if isinstance(order, WaitingTrigger):
            return replace(amendment, total=total)
        filled = max(order.filled, order.total_filled or Decimal(0))
        if total <= filled:
            return _already_filled(order, filled)
        if 0 < self._client._protocol_version < _TOTALS_SINCE_VERSION:
            return replace(amendment, quantity=total - filled)
        return replace(amendment, total=total - (filled - order.filled))

    async def _one_order(self, order: object, given: Mapping[str, Any]) -> tuple[int | None, int | None]:
        """As `_reference`, for a call that changes the order. An ID and a client ID must name the same one."""
        number, client_id = self._reference(order, given)
        if client_id is not None and order not in (None, ""):
            found: AccountOrder | OpenOrder | WaitingTrigger | None = None
            if is_sealed(self.options, given):
                with suppress(NovationError, ccxt.BaseError):
                    found = await self._find_privately(None, client_id, None)
            else:
                found = await self._look_up_if_possible(client_id)
            if found and str(found.id) != str(order):
                raise ccxt.BadRequest(f"novation this clientOrderId belongs to order {found.id}, and not to {order}")
        return number, client_id

    async def _look_up_if_possible(self, client_id: int | None) -> AccountOrder | None:
        with suppress(NovationError, ccxt.BaseError):
            return await self._look_up(None, client_id)
        return None

    async def _require_gone(self, client_id: int | None) -> None:
        """A cancel has missed an order that was on its way. Unless that has come and gone, it can still arrive."""
        found = await self._look_up_if_possible(client_id)
        if found is None or found.state in OPEN_STATES:
            raise self._still_unknown(client_id)

    def _changed(self, receipt: Receipt, order: int | None, client_id: int | None) -> Structure:
        return self._structures.changed_order(*_result_in(receipt, order, client_id))

    async def _order_after(self, receipt: Receipt, number: int | None, client_id: int | None) -> Structure:
        """The whole order that was amended or cancelled. If no node gives it, what the receipt says has to do."""
        result, row = _result_in(receipt, number, client_id)
        with suppress(NovationError, ccxt.BaseError):
            order = await self._history(self._client.order, result.id, consistency="causal", at_least=receipt.height)
            return await self._flagged_if_possible(order)
        return self._structures.changed_order(result, row)

    async def _flagged_if_possible(self, order: AccountOrder) -> Structure:
        with suppress(NovationError, ccxt.BaseError):
            return await self._with_flags(order)
        return self._structures.order(order)


async def submit(
    trader: Trading, *actions: Action, sealed: bool, best_effort: bool = False, allow_far_price: bool = False
) -> Receipt:
    # An envelope keeps the trader's shorter lifetime, which limits how long a node can hold it back.
    lifetime = None if sealed else LIFETIME_SECONDS
    try:
        return await finished(
            trader.submit(
                *actions, sealed=sealed, best_effort=best_effort, lifetime=lifetime, allow_far_price=allow_far_price
            )
        )
    except InvalidInput as error:
        raise InvalidInput(_with_own_override(error)) from None
    except NotSent as error:
        raise NotSent(_with_own_override(error), error.code) from None


def _with_own_override(error: NovationError) -> str:
    """The client's advice names its own arguments."""
    text = str(error).replace("allow_far_price=True", "the parameter allowFarPrice")
    return text.replace("the client's group_key", "options.groupKey")


@contextmanager
def unknown_if_unreadable(request: OrderRequest) -> Iterator[None]:
    """Surrounds the search for an earlier attempt. A node that refuses to say has not refused the order."""
    try:
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            yield
    except (ccxt.AccountNotEnabled, ccxt.DuplicateOrderId):
        raise
    except ccxt.ExchangeError as error:
        raise ccxt.OperationFailed(
            f"novation cannot tell whether an order with the clientOrderId {request.client_order_id} has executed, and "
            f"has placed no new one; ask a node that keeps history ({error})"
        ) from error


def _result_in(receipt: Receipt, order: int | None, client_id: int | None) -> tuple[OrderResult, Document]:
    """What a transaction has done to the order with this ID or client ID, and the node's own row for that.

    The last row counts, because a later order of a batch can cancel an earlier one to prevent a self-trade.
    """
    key, wanted = ("clientId", client_id) if order is None else ("id", order)
    with malformed_as(ReadError, "the receipt of a transaction that has executed"):
        pairs = zip(receipt.orders, receipt.document["orders"], strict=True)
        own = [(result, row) for result, row in pairs if row.get(key) == str(wanted)]
        return ([(result, row) for result, row in own if result.state != "rejected"] or own)[-1]


def _naming(error: Exception, requests: Sequence[OrderRequest]) -> Exception:
    vars(error)["client_order_ids"] = [request.client_order_id for request in requests]
    if len(requests) == 1:
        vars(error)["client_order_id"] = requests[0].client_order_id
    return error


def _level_in(given: Mapping[str, Any]) -> Decimal | None:
    """The new level of a trigger, under any of ccxt's names for it."""
    levels = {in_millionths(given[name], name) for name in LEVELS if name in given}
    if len(levels) > 1:
        raise ccxt.InvalidOrder("novation editOrder() changes one trigger, so it takes one triggerPrice")
    return next(iter(levels), None)


def _already_filled(order: AccountOrder | OpenOrder, filled: Decimal) -> Overtaken:
    message = f"novation order {order.id} has filled {filled}, so its amount must be more; or cancel it"
    return Overtaken(order.id, order.client_id, "badQuantity", ccxt.InvalidOrder(message))


def _waits(order: AccountOrder | WaitingTrigger) -> Exception:
    error: Exception = ccxt.InvalidOrder(
        f"novation order {order.id} waits for its trigger: cancel it, and place another"
    )
    return error


def _check_amendable(order: AccountOrder, trigger: WaitingTrigger | None) -> None:
    if order.state == "waiting" and trigger is None:
        raise _waits(order)
    if order.state not in OPEN_STATES:
        raise ccxt.OrderNotFound(f"novation order {order.id} is not open, but {order.state}")


def _check_terms(
    order: AccountOrder | OpenOrder | WaitingTrigger,
    trigger: WaitingTrigger | None,
    kind: str | None,
    side: str | None,
    level: Decimal | None,
) -> None:
    if level is not None and trigger is None:
        raise ccxt.InvalidOrder(f"novation order {order.id} has no trigger to move; edit each exit by its own ID")
    if kind is not None:
        one_of(kind, "the type of an amended order", "limit", *(["market"] if trigger and trigger.market else []))
    if side is not None and order.side is not None:
        one_of(side, f"the side of order {order.id}", order.side)
