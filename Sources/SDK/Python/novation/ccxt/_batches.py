"""The unified methods that place, amend or cancel several orders in one transaction.

Each order stands alone, as on other venues. The answer has a row for each, and the row of one that the network has
refused has the status `rejected`. If it refuses all of them, the call raises the first refusal.
A batch is sealed as a whole, or not at all.
"""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import ExitStack
from typing import Any

from .._actions import Amend, Cancel
from .._calls import operation
from .._documents import Receipt
from .._errors import ReadError, malformed_as
from .._outcomes import Rejected
from ._arguments import flag, listed, order_reference
from ._errors import as_ccxt_errors
from ._library import Params, Structure, ccxt
from ._order_request import OrderRequest
from ._orders import CANCEL_PARAMETERS, EDIT_PARAMETERS, Orders, Overtaken, submit, unknown_if_unreadable
from ._parameters import is_sealed, order_params
from ._symbols import order_instrument_of

_ORDER_KEYS: tuple[str, ...] = ("symbol", "type", "side", "amount", "price", "params")


class Batches(Orders):
    @operation
    async def create_orders(self, orders: list[Structure], params: Params = None) -> list[Structure]:
        """Each dict has the arguments of `create_order`, and `params` applies to all of them.

        A retry returns the orders that its client IDs have placed, and places only the others. After a `NetworkError`
        the error's `client_order_ids` name them all.
        """
        rows = _arguments_of(orders, params, _ORDER_KEYS)
        requests = [self._request(*(row[key] for key in _ORDER_KEYS)) for row in rows]
        if len({request.client_id for request in requests}) < len(requests):
            raise ccxt.InvalidOrder("novation each order of a batch needs a clientOrderId of its own")
        # This refuses a mixture, so the first order can speak for all.
        is_sealed(self.options, *(row["params"] for row in rows))
        with self._placing(requests):
            answers = await self._create_all(requests)
        return [answers[request.client_id] for request in requests]

    @operation
    async def edit_orders(self, orders: list[Structure], params: Params = None) -> list[Structure]:
        """Each dict has the arguments of `edit_order`, and `params` applies to all of them."""
        rows = _arguments_of(orders, params, ("id", *_ORDER_KEYS))
        given = [order_params(row["params"], self.options, *EDIT_PARAMETERS) for row in rows]
        network, sealed = self._connection.network, is_sealed(self.options, *given)
        prepared = [
            await self._amendment(row["id"], row["symbol"], row["type"], row["side"], row["amount"], row["price"], own)
            for row, own in zip(rows, given, strict=True)
        ]
        amendments = [each for each in prepared if isinstance(each, Amend)]
        if not amendments:
            if overtaken := [each for each in prepared if isinstance(each, Overtaken)]:
                raise overtaken[0].error
            return []
        self._connection.require(network)
        sent = iter(await self._amend_all(amendments, all(flag(own, "allowFarPrice") for own in given), sealed))
        return [self._overtaken(each) if isinstance(each, Overtaken) else next(sent) for each in prepared]

    @operation
    async def cancel_orders(self, ids: list[str], symbol: str | None = None, params: Params = None) -> list[Structure]:
        """By their IDs, or by the parameter `clientOrderIds`. The rows are as short as those of `cancel_all_orders`."""
        given = order_params(params, self.options, "clientOrderIds", *CANCEL_PARAMETERS)
        sealed = is_sealed(self.options, given)
        if symbol is not None:
            order_instrument_of(symbol)
        if client_ids := listed(given.get("clientOrderIds", ()), "clientOrderIds"):
            if ids is not None and listed(ids, "ids"):
                raise ccxt.BadRequest("novation cancelOrders() takes either ids or clientOrderIds")
            return await self._cancel_all([(None, self._client_ids.number(each)) for each in client_ids], sealed)
        numbers = [] if ids is None and "clientOrderIds" in given else listed(ids, "ids")
        return await self._cancel_all([order_reference(each, None) for each in numbers], sealed)

    @operation
    async def cancel_orders_for_symbols(self, orders: list[Structure], params: Params = None) -> list[Structure]:
        """Each dict has an `id` or a `clientOrderId`. Those are enough to find an order in any market."""
        shared = order_params(params, self.options, *CANCEL_PARAMETERS)
        rows = _arguments_of(orders, None, ("id", "clientOrderId", "symbol", "params"))
        given = [
            shared | order_params(row["params"], self.options, "clientOrderId", *CANCEL_PARAMETERS) for row in rows
        ]
        sealed = is_sealed(self.options, *given)
        return await self._cancel_all(
            [await self._one_order(row["id"], {**row, **own}) for row, own in zip(rows, given, strict=True)], sealed
        )

    async def _create_all(self, requests: list[OrderRequest]) -> dict[int, Structure]:
        """The answers by client ID."""
        answers: dict[int, Structure] = {}
        network = self._connection.network
        for request in requests:
            if earlier := await self._earlier_attempt(request):
                answers[request.client_id] = earlier
        new = [request for request in requests if request.client_id not in answers]
        try:
            with as_ccxt_errors(invalid=ccxt.InvalidOrder):
                await self._place_all(new, answers, network)
        except ccxt.ExchangeError as error:
            # An exception would say that nothing has executed, although an earlier attempt has placed some orders.
            if not answers or isinstance(error, ccxt.DuplicateOrderId):
                raise
            for request in new:
                refusal = {"code": getattr(error.__cause__, "code", None), "message": str(error)}
                answers.setdefault(request.client_id, self._rejected(request, refusal))
        return answers

    async def _place_all(
        self, requests: list[OrderRequest], answers: dict[int, Structure], network: tuple[object, ...]
    ) -> None:
        """Adds to `answers`, also before it raises."""
        if not requests:
            return
        trader = self._connection.trader
        actions = await self._actions(requests)
        is_far_allowed = all(request.allows_far_price for request in requests)
        await self._before_placing()
        self._connection.require(network)
        try:
            with ExitStack() as attempts:
                for request in requests:
                    attempts.enter_context(self._unsettled.attempt(request.client_id))
                receipt = await submit(
                    trader, *actions, sealed=requests[0].is_sealed, best_effort=True, allow_far_price=is_far_allowed
                )
        except Rejected as rejection:
            # The receipt has only the first order's reason. Any other order may have been refused as a repetition.
            if rejection.code == "duplicateClientId":
                answers[requests[0].client_id] = await self._duplicate(requests[0])
            for request in requests[1:]:
                if request.is_client_id_given:
                    with unknown_if_unreadable(request):
                        if earlier := await self._look_up(None, request.client_id):
                            answers[request.client_id] = await self._repeated(request, earlier)
            if requests[0].client_id not in answers:
                raise
            rest = [request for request in requests if request.client_id not in answers]
            return await self._place_all(rest, answers, network)
        for index, (request, action) in enumerate(zip(requests, actions, strict=True)):
            if receipt.refused.get(index) == "duplicateClientId":
                answers[request.client_id] = await self._duplicate_in_batch(request)
            elif index in receipt.refused:
                answers[request.client_id] = self._rejected(request, _refusal(receipt, index))
            else:
                answers[request.client_id] = self._placed(request, action, receipt)

    async def _duplicate_in_batch(self, request: OrderRequest) -> Structure:
        """Other orders of the batch have executed, so one with other terms gets a row in place of an exception."""
        try:
            return await self._duplicate(request)
        except ccxt.DuplicateOrderId as error:
            return self._rejected(request, {"code": "duplicateClientId", "message": str(error)})

    def _rejected(self, request: OrderRequest, refusal: Structure) -> Structure:
        if self._may_still_arrive(request):
            raise self._still_unknown(request.client_id)
        return {**self._structures.refused_order(None, request.client_id, refusal), "symbol": request.symbol}

    def _refused(self, receipt: Receipt, index: int, order: int | None, client_id: int | None) -> Structure:
        return self._structures.refused_order(order, client_id, _refusal(receipt, index))

    def _overtaken(self, amendment: Overtaken) -> Structure:
        refusal = {"code": amendment.code, "message": str(amendment.error)}
        return self._structures.refused_order(amendment.order, amendment.client_id, refusal)

    async def _amend_all(self, amendments: Sequence[Amend], is_far_allowed: bool, sealed: bool) -> list[Structure]:
        with as_ccxt_errors(invalid=ccxt.InvalidOrder):
            receipt = await submit(
                self._connection.trader, *amendments, sealed=sealed, best_effort=True, allow_far_price=is_far_allowed
            )
        return [
            self._refused(receipt, index, amendment.order, None)
            if index in receipt.refused
            else await self._order_after(receipt, amendment.order, None)
            for index, amendment in enumerate(amendments)
        ]

    async def _cancel_all(self, references: Sequence[tuple[int | None, int | None]], sealed: bool) -> list[Structure]:
        if not references:
            return []
        cancels = [Cancel(order=order, client_id=client_id) for order, client_id in references]
        may_arrive = [self._unsettled.may_still_execute(client_id) for _, client_id in references]
        try:
            receipt = await submit(self._connection.trader, *cancels, sealed=sealed, best_effort=True)
        except Rejected:
            for cancel, is_unsettled in zip(cancels, may_arrive, strict=True):
                if is_unsettled:
                    await self._require_gone(cancel.client_id)
            raise
        answers: list[Structure] = []
        for index, (order, client_id) in enumerate(references):
            if index not in receipt.refused:
                answers.append(self._changed(receipt, order, client_id))
                continue
            if may_arrive[index]:
                await self._require_gone(client_id)
            answers.append(self._refused(receipt, index, order, client_id))
        return answers


def _arguments_of(orders: Iterable[object], params: Params, keys: Sequence[str]) -> list[dict[str, Any]]:
    """Each order's value for every key, with its own `params` laid over those of the batch."""
    rows: list[dict[str, Any]] = []
    for order in listed(orders, "orders"):
        if not isinstance(order, Mapping):
            raise ccxt.BadRequest(f"novation each order must be a dict, not {type(order).__name__}")
        if unknown := [key for key, value in order.items() if key not in keys and value is not None]:
            raise ccxt.BadRequest(f"novation an order has no key {unknown[0]!r}; it takes {', '.join(keys)}")
        layers = [layer for layer in (params, order.get("params")) if layer is not None]
        if not all(isinstance(layer, Mapping) for layer in layers):
            raise ccxt.BadRequest("novation params must be a dict")
        merged = {name: value for layer in layers for name, value in layer.items() if value is not None}
        rows.append({**{key: order.get(key) for key in keys}, "params": merged})
    return rows


def _refusal(receipt: Receipt, index: int) -> Structure:
    with malformed_as(ReadError, "the receipt of a transaction that has executed"):
        refusal: Structure = {row["action"]: row["error"] for row in receipt.document["refused"]}[index]
        return refusal
