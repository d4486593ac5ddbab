"""The unified methods that account for cash: the ledger, and what expiries have paid."""

from .._calls import finished, operation
from ..models import LedgerEvent, Settlement
from ._account_data import AccountData
from ._description import CURRENCY, PAGE_ROWS
from ._errors import as_ccxt_errors
from ._event_pages import windows
from ._ledger_search import Search
from ._library import Params, Structure, ccxt
from ._paging import Period
from ._parameters import PAGING, is_selected, market_type, read_params
from ._payments import payments_in
from ._symbols import expiry_in, future_of, is_swap, underlying_of

# The payoffs of a large expiry are booked over several blocks, each with at least this many (SETTLE-2).
_PAYOFFS_PER_BLOCK_MIN: int = 64
# This many more blocks allow for other expiries whose payoffs are booked at the same time.
_SPARE_BLOCKS: int = 2000


class Statements(AccountData):
    @operation
    async def fetch_ledger(
        self, code: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """Every movement of the account's cash. The amounts, less their fees, add up to its change."""
        period = Period.of(since, limit, read_params(params, *PAGING))
        if code not in (None, CURRENCY):
            raise ccxt.BadRequest(f"novation accounts hold only {CURRENCY}, not {code!r}")
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            payments = await self._ledger.rows(Search(None, payments_in), period)
        return list(map(self._structures.ledger_entry, payments))

    @operation
    async def fetch_settlement_history(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The settlement price of a contract's expiry. Without a symbol, each expiry is listed as its future."""
        period = Period.of(since, limit, read_params(params, *PAGING))
        if (name := await self._optional_name(symbol)) is not None:
            rows = [(name, row) for row in await self._settlements(name)]
        else:
            underlyings = [underlying.name for underlying in (await finished(self._client.status())).underlyings]
            rows = [(future_of(each, row.expiry), row) for each in underlyings for row in await self._settlements(each)]
        rows = sorted((pair for pair in rows if period.holds(pair[1].time)), key=lambda pair: pair[1].time)
        return [self._structures.settlement(*pair) for pair in period.cut(rows)]

    @operation
    async def fetch_my_settlement_history(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The account's positions that were held to their expiry, with the settlement price and what each paid."""
        given = read_params(params, *PAGING)
        period, wanted = Period.of(since, limit, given), market_type(given)
        name = await self._optional_name(symbol)

        def is_wanted(instrument: str) -> bool:
            return name in (None, instrument) and is_selected(instrument, wanted)

        def read(events: list[LedgerEvent]) -> list[LedgerEvent]:
            return [event for event in events if is_wanted(event.instrument or "")]

        search = Search(["settlement"], read)
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            kept = range(await self._ledger.first_height(), (await self._account()).height + 1)
            rows = await self._ledger.quiet_rows(search, period, kept)
            held = await self._ever_held() if rows is None else None
        if rows is None:
            ranges = windows(kept) if held is None else await self._settlement_blocks([*filter(is_wanted, held)], kept)
            rows = await self._ledger.rows_in(search, period, ranges)
        return list(map(self._structures.own_settlement, period.cut(rows)))

    async def _settlements(self, name: str) -> list[Settlement]:
        """All of them. The node selects a period by expiry, and ccxt by the time of the settlement."""
        rows: list[Settlement] = []
        cursor = None
        while True:
            with as_ccxt_errors(missing=ccxt.BadSymbol):
                page = await self._history(self._client.settlements, name, limit=PAGE_ROWS, cursor=cursor)
            rows += page.settlements
            if not (cursor := page.next):
                return rows

    async def _settlement_blocks(self, names: list[str], kept: range) -> list[range]:
        """Where these contracts were settled, ascending. This spares a busy account the blocks of all its trades."""
        expiries = {(underlying_of(name), expiry_in(name)) for name in names}
        # An underlying's list has only the dated expiries, and not the endings of its perpetual.
        rows = [row for name in filter(is_swap, names) for row in await self._settlements(name)]
        for underlying in {underlying for underlying, _ in expiries}:
            rows += [row for row in await self._settlements(underlying) if (underlying, row.expiry) in expiries]
        ranges: list[range] = []
        unread, last = kept.start, kept.stop - 1
        for row in sorted(rows, key=lambda row: row.height):
            end = min(last, row.height + row.positions // _PAYOFFS_PER_BLOCK_MIN + _SPARE_BLOCKS)
            if heights := range(max(unread, row.height), end + 1):
                ranges.append(heights)
                unread = heights.stop
        return ranges
