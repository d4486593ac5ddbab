"""The unified methods that read an account."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from .._calls import finished, operation
from .._documents import Account
from .._errors import NovationError, ReadError
from ..models import AccountOrder, LedgerEvent, OpenOrder, WaitingTrigger
from ._arguments import flag, order_reference
from ._description import PAGE_ROWS
from ._errors import as_ccxt_errors
from ._ledger_search import LedgerSearch, Search
from ._library import Params, Structure, ccxt
from ._own_trades import LEDGER_TYPES, OwnTrade, OwnTrades
from ._paging import Pages, Period
from ._parameters import PAGING, is_selected, market_type, read_params
from ._shared import Shared
from ._symbols import order_instrument_of

OPEN_STATES: tuple[str, ...] = ("open", "waiting")
_CANCELED_STATES: tuple[str, ...] = ("cancelled", "expired", "rejected")
# `fetch_order` is polled, so it reads at most this many pages for an order's trades.
_ORDER_PAGES_MAX: int = 25


class AccountData(Shared):
    @operation
    async def fetch_balance(self, params: Params = None) -> Structure:
        read_params(params)
        await self._load_markets_once()
        return self._structures.balance(await self._account())

    @operation
    async def fetch_positions(self, symbols: list[str] | None = None, params: Params = None) -> list[Structure]:
        wanted = market_type(read_params(params))
        await self._load_markets_once()
        names, account = await self._names(symbols), await self._account()
        held = [row for row in account.details.positions if row.quantity and (not names or row.instrument in names)]
        return [self._structures.position(row, account) for row in held if is_selected(row.instrument, wanted)]

    @operation
    async def fetch_position(self, symbol: str, params: Params = None) -> Structure | None:
        """None if the account has no position in this contract."""
        positions = await finished(self.fetch_positions([symbol], params))
        return positions[0] if positions else None

    @operation
    async def fetch_order(self, id: str | None, symbol: str | None = None, params: Params = None) -> Structure:
        """An order in any state, by its ID or by `clientOrderId`, with its `trades`."""
        given = read_params(params, "clientOrderId", "trigger", "stop")
        order = await self._find_order(*self._reference(id, given), symbol)
        structure = await self._with_flags(order)
        # The order is worth having even from a node that cannot give its trades.
        with suppress(NovationError):
            trades = await self._ledger.trades_of(order, _ORDER_PAGES_MAX)
            structure["trades"] = list(map(self._structures.own_trade, trades or []))
        return structure

    @operation
    async def fetch_order_trades(
        self,
        id: str | None,
        symbol: str | None = None,
        since: int | None = None,
        limit: int | None = None,
        params: Params = None,
    ) -> list[Structure]:
        given = read_params(params, "clientOrderId", *PAGING)
        period = Period.of(since, limit, given)
        order = await self._find_order(*self._reference(id, given), symbol)
        trades = [trade for trade in await self._ledger.trades_of(order) or [] if period.holds(trade.time)]
        return list(map(self._structures.own_trade, period.cut(trades)))

    @operation
    async def fetch_open_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """Resting orders and waiting triggers, or with the parameter `trigger` only one kind. Without `limit`, all."""
        given = read_params(params, "trigger", "stop", *PAGING)
        wants_triggers = flag(given, "trigger" if "trigger" in given else "stop")
        period = Period.of(since, limit, given)
        name = await self._optional_name(symbol)
        live = await self._live_orders(name)
        ids = {number for number, order in live.items() if is_selected(order.instrument, market_type(given))}
        orders = [
            order
            for order in await self._recorded(ids, name)
            if period.holds(order.placed) and wants_triggers in (None, isinstance(live[order.id], WaitingTrigger))
        ]
        return [self._structures.order(row, live[row.id]) for row in (orders if limit is None else period.cut(orders))]

    @operation
    async def fetch_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        return await self._past_orders(None, symbol, since, limit, params)

    @operation
    async def fetch_closed_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """Those that have been filled completely."""
        return await self._past_orders(["filled"], symbol, since, limit, params)

    @operation
    async def fetch_canceled_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        return await self._past_orders(_CANCELED_STATES, symbol, since, limit, params)

    @operation
    async def fetch_canceled_and_closed_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        return await self._past_orders(["filled", *_CANCELED_STATES], symbol, since, limit, params)

    @operation
    async def fetch_my_trades(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """Every change of a position, also by an expiry. Without `since`, the last day's, or else the latest ones."""
        given = read_params(params, *PAGING)
        period, wanted = Period.of(since, limit, given), market_type(given)
        name = await self._optional_name(symbol)

        def is_wanted(instrument: str) -> bool:
            return name in (None, instrument) and is_selected(instrument, wanted)

        def read(events: list[LedgerEvent]) -> list[OwnTrade]:
            return list(map(OwnTrades().of_event, (event for event in events if is_wanted(event.instrument or ""))))

        async def may_exist() -> bool:
            with suppress(ReadError):
                held = await self._ever_held()
                return held is None or any(map(is_wanted, held))
            return True

        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            trades = await self._ledger.rows(Search(LEDGER_TYPES, read), period, may_exist)
        return list(map(self._structures.own_trade, trades))

    @property
    def _ledger(self) -> LedgerSearch:
        return LedgerSearch(self._client, self._history, self._connection.account, self._known_trades)

    def _reference(self, order: object, given: Mapping[str, Any]) -> tuple[int | None, int | None]:
        """The ID or the client ID by which a call names its order."""
        text = given.get("clientOrderId")
        return order_reference(order, None if text is None else self._client_ids.number(text))

    async def _ever_held(self) -> list[str] | None:
        """The contracts in which the account has had a position. None if the node's index began too late to know."""
        names: list[str] = []
        cursor = None
        while True:
            page = await self._history(self._client.pnl, self._connection.account, cursor=cursor)
            if not page.coverage.complete:
                return None
            names += [position.instrument for position in page.positions]
            if not (cursor := page.next):
                return names

    async def _account(self, instrument: str | None = None) -> Account:
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            return await finished(self._client.account(self._connection.account, instrument=instrument))

    async def _look_up(self, order: int | None, client_id: int | None) -> AccountOrder | None:
        """The account's order with this ID, or its newest with this client ID."""
        page = await self._history(
            self._client.orders, self._connection.account, id=order, client_id=client_id, limit=1
        )
        return page.orders[0] if page.orders else None

    async def _find_order(self, order: int | None, client_id: int | None, symbol: str | None) -> AccountOrder:
        name = None if symbol is None else order_instrument_of(symbol)
        await self._load_markets_once()
        may_arrive = self._unsettled.may_still_execute(client_id)
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            found = await self._look_up(order, client_id)
        if found is None and may_arrive:
            raise self._still_unknown(client_id)
        if found is None:
            wanted = order if client_id is None else f"with the clientOrderId {self._client_ids.text(client_id)}"
            raise ccxt.OrderNotFound(f"novation the node's history of this account has no order {wanted}")
        if name not in (None, found.instrument):
            raise ccxt.BadRequest(f"novation order {found.id} is in {found.instrument}, not in {name}")
        return found

    def _still_unknown(self, client_id: int | None) -> Exception:
        text = None if client_id is None else self._client_ids.text(client_id)
        error: Exception = ccxt.RequestTimeout(
            f"novation an earlier order with the clientOrderId {text} may still execute: ask again"
        )
        return error

    async def _live_orders(self, name: str | None) -> dict[int, OpenOrder | WaitingTrigger]:
        details = (await self._account(name)).details
        return {order.id: order for order in details.orders} | {trigger.id: trigger for trigger in details.triggers}

    async def _with_flags(self, order: AccountOrder) -> Structure:
        """A resting order can be read alone, but a trigger only with the whole account."""
        live: OpenOrder | WaitingTrigger | None = None
        if order.state == "waiting":
            live = (await self._live_orders(order.instrument)).get(order.id)
        elif order.state == "open":
            try:
                live = await finished(self._client.open_order(order.id))
            except ReadError as error:
                if error.code != "notFound":
                    raise
                # A stop that has fired is open, but in no book.
                if order.origin in ("trigger", "sealed"):
                    live = (await self._live_orders(order.instrument)).get(order.id)
        return self._structures.order(order, live)

    async def _recorded(self, ids: set[int], name: str | None) -> list[AccountOrder]:
        """The history's entries of those orders that are still open, oldest first."""
        found: dict[int, AccountOrder | None] = {}
        cursor = None
        while ids - found.keys():
            page = await self._history(
                self._client.orders,
                self._connection.account,
                instrument=name,
                state=OPEN_STATES,
                limit=PAGE_ROWS,
                cursor=cursor,
            )
            found.update({order.id: order for order in page.orders if order.id in ids})
            cursor = page.next
            # An old order can lie behind millions of closed ones, and is then quicker to ask for by its ID.
            if not cursor or not page.orders:
                break
        for missing in ids - found.keys():
            found[missing] = await self._look_up(missing, None)
        orders = [order for order in found.values() if order and order.state in OPEN_STATES]
        return sorted(orders, key=lambda order: (order.placed, order.id))

    async def _past_orders(
        self, states: Sequence[str] | None, symbol: str | None, since: int | None, limit: int | None, params: Params
    ) -> list[Structure]:
        given = read_params(params, *PAGING)
        period, wanted = Period.of(since, limit, given), market_type(given)
        account, name = self._connection.account, await self._optional_name(symbol)
        filters = {"instrument": name, "state": states, "kind": wanted and [wanted]}

        async def read(**paging: Any) -> tuple[Sequence[AccountOrder], str | None]:
            page = await self._history(self._client.orders, account, **filters, **paging)
            return page.orders, page.next

        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            orders = await Pages(read, lambda order: order.placed).rows(period)
        live = await self._live_orders(name) if any(order.state in OPEN_STATES for order in orders) else {}
        return [self._structures.order(order, live.get(order.id)) for order in orders]
