"""The unified methods that read an account."""

from collections.abc import Sequence
from typing import Any

from .._calls import finished, operation
from .._documents import Account
from .._errors import ReadError, malformed_as
from ..models.accounts import AccountOrder, OpenOrder, WaitingTrigger
from ._arguments import flag, known, order_reference
from ._description import OWN_TRADES_DAYS, PAGE_ROWS
from ._errors import as_ccxt_errors
from ._library import Params, Structure, ccxt
from ._own_trades import LEDGER_TYPES, OwnTrade, OwnTrades
from ._paging import Pages, Period, moment_of
from ._shared import Shared
from ._symbols import order_instrument_of

OPEN_STATES: tuple[str, ...] = ("open", "waiting")
_CANCELED_STATES: tuple[str, ...] = ("cancelled", "expired", "rejected")
# The most blocks that a node searches for one page of events.
_PAGE_BLOCKS: int = 2000


class AccountData(Shared):
    @operation
    async def fetch_balance(self, params: Params = None) -> Structure:
        known(params)
        await self._load_markets_once()
        return self._structures.balance(await self._account())

    @operation
    async def fetch_positions(self, symbols: list[str] | None = None, params: Params = None) -> list[Structure]:
        known(params)
        await self._load_markets_once()
        names, account = await self._names(symbols), await self._account()
        held = [row for row in account.details.positions if row.quantity and (not names or row.instrument in names)]
        return [self._structures.position(position, account) for position in held]

    @operation
    async def fetch_position(self, symbol: str, params: Params = None) -> Structure | None:
        """None if the account has no position in this contract."""
        positions = await finished(self.fetch_positions([symbol], params))
        return positions[0] if positions else None

    @operation
    async def fetch_order(self, id: str | None, symbol: str | None = None, params: Params = None) -> Structure:
        """An order in any state, by its ID or by `clientOrderId`."""
        given = known(params, "clientOrderId", "trigger", "stop")
        order = await self._find_order(*order_reference(id, given), symbol)
        return await self._with_flags(order)

    @operation
    async def fetch_open_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """Resting orders and waiting triggers, or with the parameter `trigger` only one kind. Without `limit`, all."""
        given = known(params, "trigger", "stop")
        wants_triggers = flag(given, "trigger" if "trigger" in given else "stop")
        period = Period.of(since, limit, given)
        name = await self._optional_name(symbol)
        live = await self._live_orders(name)
        orders = [
            order
            for order in await self._recorded(set(live), name)
            if period.holds(order.placed) and wants_triggers in (None, isinstance(live[order.id], WaitingTrigger))
        ]
        return [self._structures.order(row, live[row.id]) for row in (orders if limit is None else period.cut(orders))]

    @operation
    async def fetch_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        return await self._past_orders(None, symbol, Period.of(since, limit, known(params, "until")))

    @operation
    async def fetch_closed_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """Those that have been filled completely."""
        return await self._past_orders(["filled"], symbol, Period.of(since, limit, known(params, "until")))

    @operation
    async def fetch_canceled_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        return await self._past_orders(_CANCELED_STATES, symbol, Period.of(since, limit, known(params, "until")))

    @operation
    async def fetch_my_trades(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The node reads every block of the period. Without `since`, that is the day before `until` or now."""
        period = Period.of(since, limit, known(params, "until"))
        name = await self._optional_name(symbol)
        if period.is_empty:
            return []
        heights = await self._heights(period)
        starts = heights[::_PAGE_BLOCKS]
        trades: list[OwnTrade] = []
        for start in reversed(starts) if period.since is None else starts:
            found = await self._trades_between(start, min(start + _PAGE_BLOCKS - 1, heights[-1]))
            found = [trade for trade in found if name in (None, trade.instrument) and period.holds(trade.time)]
            trades = found + trades if period.since is None else trades + found
            if len(trades) >= period.limit:
                break
        return list(map(self._structures.own_trade, period.cut(trades)))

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
            wanted = f"with the clientOrderId {client_id}" if order is None else order
            raise ccxt.OrderNotFound(f"novation the node's history of this account has no order {wanted}")
        if name not in (None, found.instrument):
            raise ccxt.BadRequest(f"novation order {found.id} is in {found.instrument}, not in {name}")
        return found

    @staticmethod
    def _still_unknown(client_id: int | None) -> Exception:
        error: Exception = ccxt.RequestTimeout(
            f"novation an earlier order with the clientOrderId {client_id} may still execute: ask again"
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
                # A market stop that has fired is open, but in no book.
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

    async def _past_orders(self, states: Sequence[str] | None, symbol: str | None, period: Period) -> list[Structure]:
        account, name = self._connection.account, await self._optional_name(symbol)

        async def read(**paging: Any) -> tuple[Sequence[AccountOrder], str | None]:
            page = await self._history(self._client.orders, account, instrument=name, state=states, **paging)
            return page.orders, page.next

        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            orders = await Pages(read, lambda order: order.placed).rows(period)
        live = await self._live_orders(name) if any(order.state in OPEN_STATES for order in orders) else {}
        return [self._structures.order(order, live.get(order.id)) for order in orders]

    async def _heights(self, period: Period) -> range:
        """The blocks of the period that the node has kept."""
        # This read waits for everything that any node has acknowledged, which a search of the ledger does not.
        last = (await self._account()).height
        end = self.milliseconds()
        if period.until is not None:
            end = min(end, period.until)
            last = (await self._history(self._client.height_at, moment_of(period.until + 1))).found or last
        start = max(0, end - OWN_TRADES_DAYS * 86_400_000) if period.since is None else period.since
        first = (await self._history(self._client.height_at, moment_of(start))).found
        return range(0) if first is None else range(first, last + 1)

    async def _trades_between(self, first: int, last: int) -> list[OwnTrade]:
        reader = OwnTrades()
        trades: list[OwnTrade] = []
        start: int | None = first
        while start is not None:
            page = await self._history(
                self._client.events, from_=start, to=last, account=self._connection.account, types=LEDGER_TYPES
            )
            with malformed_as(ReadError, "the page of events"):
                trades += map(reader.of_event, page.events)
            start = page.next
        return trades
