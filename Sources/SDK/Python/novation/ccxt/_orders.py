"""The unified methods that place, amend and cancel orders.

Two rules hold throughout. An order that may have executed is never reported as refused. And once a transaction has a
receipt, no later read can turn the call into an error.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from decimal import Decimal

from .._actions import Action, Amend, Cancel, Lease
from .._calls import finished, operation
from .._documents import Receipt
from .._errors import InvalidInput, NovationError, ReadError, malformed_as
from .._instrument import Instrument
from .._outcomes import Rejected
from .._trader import Trading
from ..models.accounts import AccountOrder
from ._account_data import OPEN_STATES, AccountData
from ._arguments import flag, known, one_of, order_reference, positive
from ._errors import as_ccxt_errors
from ._library import Params, Structure, ccxt
from ._order_request import OrderRequest, rounded_amount, rounded_price
from ._symbols import order_instrument_of, symbol_of
from ._unsettled import LIFETIME_SECONDS

_TOTALS_SINCE_VERSION: int = 6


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
        request = OrderRequest(type, side, amount, price, params)
        earlier_may_arrive = self._unsettled.may_still_execute(request.client_id)
        try:
            with as_ccxt_errors(invalid=ccxt.InvalidOrder):
                return await self._create(request, symbol)
        except ccxt.BaseError as error:
            is_refusal = isinstance(error, ccxt.ExchangeError) and not isinstance(error, ccxt.DuplicateOrderId)
            # The refusal of a retry says nothing about an attempt that is still on its way.
            if is_refusal and (earlier_may_arrive or self._unsettled.may_still_execute(request.client_id)):
                raise _naming(self._still_unknown(request.client_id), request) from error
            _naming(error, request)
            raise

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
        """Amends a resting order, which keeps its ID. `amount` includes what has been filled, and None keeps a value.

        A fill during this call counts towards `amount`, and the order ends if that fill reaches it. A network before
        protocol version 6 takes only the new remainder, so there such a fill comes on top.
        """
        given = known(params, "clientOrderId", "allowFarPrice")
        if amount is None and price is None:
            raise ccxt.ArgumentsRequired("novation editOrder() needs an amount or a price")
        order = await self._find_order(*order_reference(id, given), symbol)
        _check_amendable(order, type, side)
        symbol = (await self._market(order.instrument))["symbol"]
        total = order.quantity if amount is None else rounded_amount(self, symbol, amount)
        if total <= order.filled:
            raise ccxt.InvalidOrder(
                f"novation order {order.id} has filled {order.filled}, so its amount must be more; or cancel it"
            )
        amendment = Amend(order=order.id, price=order.price if price is None else rounded_price(self, symbol, price))
        if total != order.quantity:
            amendment = await self._resized(amendment, order, total)
        with as_ccxt_errors(invalid=ccxt.InvalidOrder):
            receipt = await _submit(
                self._connection.trader, amendment, allow_far_price=bool(flag(given, "allowFarPrice"))
            )
        return await self._order_after(receipt)

    @operation
    async def cancel_order(self, id: str | None, symbol: str | None = None, params: Params = None) -> Structure:
        """Raises `OrderNotFound` if the order is no longer open. Then `fetch_order` says whether it was filled."""
        order, client_id = order_reference(id, known(params, "clientOrderId", "trigger", "stop"))
        if symbol is not None:
            order_instrument_of(symbol)
        may_arrive = self._unsettled.may_still_execute(client_id)
        try:
            receipt = await _submit(self._connection.trader, Cancel(order=order, client_id=client_id))
        except Rejected as rejection:
            if may_arrive and rejection.code == "unknownOrder":
                # Unless it has come and gone, the order can still arrive after this cancel.
                found = await self._look_up_if_possible(client_id)
                if found is None or found.state in OPEN_STATES:
                    raise self._still_unknown(client_id) from rejection
            raise
        return await self._order_after(receipt)

    @operation
    async def cancel_all_orders(self, symbol: str | None = None, params: Params = None) -> list[Structure]:
        """Cancels resting orders and waiting triggers in one transaction."""
        known(params)
        with as_ccxt_errors(invalid=ccxt.BadSymbol):
            cancel = Cancel(all=True) if symbol is None else Cancel(instrument=order_instrument_of(symbol))
            receipt = await _submit(self._connection.trader, cancel)
        return list(map(self._structures.changed_order, receipt.orders, receipt.document["orders"]))

    @operation
    async def cancel_all_orders_after(self, timeout: int, params: Params = None) -> Structure:
        """A dead man's switch: cancels all orders once the account has sent nothing for `timeout` ms. 0 ends it."""
        known(params)
        seconds = None if timeout == 0 else positive(timeout, "timeout") / 1000
        return (await _submit(self._connection.trader, Lease(seconds))).document

    async def _before_placing(self) -> None:
        """What has to happen before an order can be filled."""

    async def _create(self, request: OrderRequest, symbol: str) -> Structure:
        trader = self._connection.trader
        # The network forgets a closed order's client ID after 211 s, and only a node's history remembers it longer.
        is_checked = request.is_client_id_given and self.options.get("checkClientOrderIds")
        if is_checked or self._unsettled.may_have_executed(request.client_id):
            with _unknown_if_unreadable(request.client_id):
                if earlier := await self._look_up(None, request.client_id):
                    return await self._repeated(request, symbol, earlier)
        market = await self._market(symbol)
        if request.kind == "market":
            contract = await finished(self._client.instrument(market["id"]))
        else:
            contract = Instrument.read(market["info"])
        action = request.action(self, market["symbol"], contract)
        await self._before_placing()
        try:
            with self._unsettled.attempt(request.client_id):
                receipt = await _submit(trader, action, allow_far_price=request.allows_far_price)
        except Rejected as rejection:
            if rejection.code != "duplicateClientId":
                raise
            if earlier := await self._look_up_if_possible(request.client_id):
                with _unknown_if_unreadable(request.client_id):
                    return await self._repeated(request, symbol, earlier)
            message = f"novation an order with the clientOrderId {request.client_id} exists, but could not be read"
            raise ccxt.RequestTimeout(message) from rejection
        with malformed_as(ReadError, "the receipt of an order that has executed"):
            return self._structures.placed_order(action, request.kind, receipt)

    async def _repeated(self, request: OrderRequest, symbol: str, earlier: AccountOrder) -> Structure:
        """The answer to a request whose client ID the `earlier` order has."""
        # A contract that has expired since is no market any more, and still must not make this a plain refusal.
        with suppress(ccxt.BadSymbol, ccxt.InvalidOrder):
            if request.is_retry_of(earlier, self, await self._market(symbol)):
                return await self._flagged_if_possible(earlier)
        raise ccxt.DuplicateOrderId(
            f"novation the clientOrderId {request.client_id} belongs to order {earlier.id} in "
            f"{symbol_of(earlier.instrument)}, which has other terms and is {earlier.state}; nothing new was placed"
        )

    async def _resized(self, amendment: Amend, order: AccountOrder, total: Decimal) -> Amend:
        """Adds the new total to an amendment, in the best form that the network takes."""
        with as_ccxt_errors(missing=ccxt.OrderNotFound):
            if (await finished(self._client.parameters())).protocol_version < _TOTALS_SINCE_VERSION:
                return replace(amendment, quantity=total - order.filled)
            resting = await finished(self._client.open_order(order.id))
        # The network does not count what a quote filled before it was requoted, nor what an order filled before it was
        # replaced under an earlier version.
        filled = order.filled if resting.total_filled is None else resting.total_filled
        return replace(amendment, total=total - max(Decimal(0), filled - resting.filled))

    async def _look_up_if_possible(self, client_id: int | None) -> AccountOrder | None:
        with suppress(NovationError, ccxt.BaseError):
            return await self._look_up(None, client_id)
        return None

    async def _order_after(self, receipt: Receipt) -> Structure:
        """The whole order that was amended or cancelled. If no node gives it, what the receipt says has to do."""
        with malformed_as(ReadError, "the receipt of a transaction that has executed"):
            result, row = receipt.orders[0], receipt.document["orders"][0]
        with suppress(NovationError, ccxt.BaseError):
            order = await self._history(self._client.order, result.id, consistency="causal", at_least=receipt.height)
            return await self._flagged_if_possible(order)
        return self._structures.changed_order(result, row)

    async def _flagged_if_possible(self, order: AccountOrder) -> Structure:
        with suppress(NovationError, ccxt.BaseError):
            return await self._with_flags(order)
        return self._structures.order(order)


async def _submit(trader: Trading, action: Action, *, allow_far_price: bool = False) -> Receipt:
    try:
        return await finished(trader.submit(action, lifetime=LIFETIME_SECONDS, allow_far_price=allow_far_price))
    except InvalidInput as error:
        # The guard's advice names the client's arguments.
        advice = str(error).replace("allow_far_price=True", "the parameter allowFarPrice")
        raise InvalidInput(advice.replace('time_in_force="ioc"', "the timeInForce IOC")) from None


@contextmanager
def _unknown_if_unreadable(client_id: int) -> Iterator[None]:
    """Surrounds the search for an earlier attempt. A node that refuses to say has not refused the order."""
    try:
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            yield
    except (ccxt.AccountNotEnabled, ccxt.DuplicateOrderId):
        raise
    except ccxt.ExchangeError as error:
        raise ccxt.OperationFailed(
            f"novation cannot tell whether an order with the clientOrderId {client_id} has executed, and has placed "
            f"no new one; ask a node that keeps history ({error})"
        ) from error


def _naming(error: Exception, request: OrderRequest) -> Exception:
    vars(error)["client_order_id"] = str(request.client_id)
    return error


def _check_amendable(order: AccountOrder, kind: str | None, side: str | None) -> None:
    if order.state == "waiting":
        raise ccxt.InvalidOrder(f"novation order {order.id} waits for its trigger: cancel it, and place another")
    if order.state != "open":
        raise ccxt.OrderNotFound(f"novation order {order.id} is not open, but {order.state}")
    if kind is not None:
        one_of(kind, "the type of an amended order", "limit")
    if side is not None and order.side is not None:
        one_of(side, f"the side of order {order.id}", order.side)
