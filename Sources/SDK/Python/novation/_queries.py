"""The typed reads of both clients."""

import re
from collections.abc import Callable, Sequence
from datetime import date
from typing import Any, TypeVar, Unpack

from . import models
from ._actions import Place
from ._address import account_bytes
from ._book import OrderBook
from ._calls import operation
from ._documents import Account, Document, Receipt
from ._errors import InvalidInput, ReadError
from ._filters import Filters, OrderFilters, Paging, ReadOptions, When
from ._instrument import Instrument, contracts_in
from ._parameters import Parameter
from ._proven_receipts import looked_up
from ._records import hash_locks
from ._request import Request
from ._session import Session
from ._what_if import Move, SupposedTrades, what_if_request
from ._wire import Amount, counted, hex32, sized

T = TypeVar("T")

_HASH_LOCKS_TABLE: int = 81
_WITHDRAWALS_PER_PAGE: int = 1000


class Queries(Session):
    @operation
    async def instruments(self, /, **filters: Parameter) -> list[Instrument]:
        """The listed contracts, perpetuals last. The filters are those of `/v1/instruments`, such as `kind`."""
        return await self._read("/v1/instruments", filters, contracts_in)

    @operation
    async def instrument(self, name: str, **options: Unpack[ReadOptions]) -> Instrument:
        name = self._names.name(self._names.resolve(name))
        return await self._query(f"/v1/instruments/{name}", _one(Instrument.read, "instrument"), **options)

    @operation
    async def book(self, name: str, depth: int = 10, **options: Unpack[ReadOptions]) -> OrderBook:
        """The best levels of a contract or a combo."""
        name = self._names.name(self._names.resolve(name))
        return await self._query(f"/v1/books/{name}", OrderBook.read, depth=depth, **options)

    @operation
    async def account(self, account: str, *, proof: bool = False, **filters: Unpack[Filters]) -> Account:
        """With `proof` and a known group key, the holdings are verified. Filters narrow positions and orders."""
        verifier = await self._pin.required_verifier() if proof else None

        def read(document: Document) -> Account:
            if verifier:
                verifier.account(document, account)
            return Account.read(document)

        parameters: Document = {**filters, "proof": proof or None}
        return await self._read(f"/v1/accounts/{_id(account)}", parameters, read)

    @operation
    async def receipt(self, transaction: str, *, proof: bool | None = None) -> Receipt | None:
        """The receipt of the transaction with this hash, also of a rejected one.

        None does not show that it failed: it may not be final yet, or no node that answered has kept its block.
        `proof` is as for `Trader.submit`. A receipt that is not proven raises `ProofError`, and says nothing either.
        """
        needs_proof = await self._pin.needs_proof(proof)

        def read(document: Document) -> Receipt | None:
            if document["transaction"] != transaction.lower():
                raise ValueError("this is the receipt of another transaction")
            if document["status"] == "queued":
                return None
            return looked_up(document, self._verifier) if needs_proof and self._verifier else Receipt.read(document)

        path = f"/v1/transactions/{hex32(transaction, 'transaction').hex()}"
        try:
            return await self._read(path, {"proof": needs_proof or None}, read)
        except ReadError as error:
            if error.code != "notFound":
                raise
            return None

    # The market

    @operation
    async def combos(self, **options: Unpack[ReadOptions]) -> list[models.Combo]:
        return await self._query("/v1/combos", _each(models.Combo.read, "combos"), **options)

    @operation
    async def book_orders(
        self, name: str, depth: int | None = None, **options: Unpack[ReadOptions]
    ) -> models.BookOrders:
        """A book order by order, in priority."""
        return await self._query(f"/v1/books/{_segment(name)}/orders", models.BookOrders.read, depth=depth, **options)

    @operation
    async def greeks(self, name: str, **options: Unpack[ReadOptions]) -> models.Greeks:
        return await self._query(
            f"/v1/instruments/{_segment(name)}/greeks", _one(models.Greeks.read, "greeks"), **options
        )

    @operation
    async def trades(self, name: str, **options: Unpack[Paging]) -> models.Trades:
        """One page, newest first."""
        return await self._query(f"/v1/trades/{_segment(name)}", models.Trades.read, **options)

    @operation
    async def candles(self, name: str, interval: str = "1m", **options: Unpack[Paging]) -> models.Candles:
        """Of an instrument's trades or an underlying's index. Intervals are 1m, 5m, 15m, 30m, 1h, 4h and 1d."""
        return await self._query(f"/v1/candles/{_segment(name)}", models.Candles.read, interval=interval, **options)

    @operation
    async def ticker(self, name: str, **options: Unpack[ReadOptions]) -> models.Ticker:
        """The last 24 hours of an instrument or an underlying."""
        return await self._query(f"/v1/ticker/{_segment(name)}", models.Ticker.read, **options)

    @operation
    async def settlements(self, name: str, **options: Unpack[Paging]) -> models.Settlements:
        """Of an underlying, or of an instrument's expiry."""
        return await self._query(f"/v1/settlements/{_segment(name)}", models.Settlements.read, **options)

    @operation
    async def funding(self, **options: Unpack[ReadOptions]) -> list[models.FundingRate]:
        """Each perpetual's rate and total. A rate is a fraction for eight hours, and longs pay a positive one."""
        return await self._query("/v1/funding", _each(models.FundingRate.read, "perpetuals"), **options)

    @operation
    async def funding_history(self, name: str, **options: Unpack[Paging]) -> models.FundingHistory:
        """One page of a perpetual's hours, newest first. Each has its start, and a rate for that one hour."""
        return await self._query(f"/v1/instruments/{_segment(name)}/funding", models.FundingHistory.read, **options)

    @operation
    async def oracle(self, **options: Unpack[ReadOptions]) -> models.Oracle:
        """Index prices, forwards and volatilities."""
        return await self._query("/v1/oracle", models.Oracle.read, **options)

    @operation
    async def listing_rules(self, **options: Unpack[ReadOptions]) -> list[models.ListingRule]:
        return await self._query("/v1/listing-rules", _each(models.ListingRule.read, "rules"), **options)

    @operation
    async def liquidations(
        self, *, limit: int | None = None, cursor: str | None = None, **options: Unpack[ReadOptions]
    ) -> models.Liquidations:
        """Every account in liquidation, or one page of them if `limit` or `cursor` is given."""
        path, read = "/v1/liquidations", models.Liquidations.read
        if limit is not None or cursor is not None:
            return await self._query(path, read, limit=limit, cursor=cursor, **options)
        pages = await self._pages(path, read, lambda page: page.next, "cursor", **options)
        return read(_joined([page.document for page in pages], "liquidations"))

    # Accounts

    @operation
    async def what_if(
        self,
        account: str,
        *,
        positions: SupposedTrades | None = None,
        orders: Sequence[Place] = (),
        moves: Sequence[Move] = (),
        cash: Amount = 0,
        **options: Unpack[ReadOptions],
    ) -> models.WhatIf:
        """The margin with these trades, resting orders and cash added to the account, and then the market moved."""
        body = what_if_request(account, positions or {}, orders, moves, cash)
        return await self._query("/v1/margin/what-if", models.WhatIf.read, body, **options)

    @operation
    async def account_greeks(self, account: str, **options: Unpack[ReadOptions]) -> models.AccountGreeks:
        """Those of each position, with their sums by underlying in `totals` and by expiry in `expiries`."""
        return await self._query(f"/v1/accounts/{_id(account)}/greeks", models.AccountGreeks.read, **options)

    @operation
    async def account_risk(self, account: str, **options: Unpack[ReadOptions]) -> models.AccountRisk:
        """What the account's screen shows, with the prices at which it would reach each level of margin."""
        return await self._query(f"/v1/accounts/{_id(account)}/risk", models.AccountRisk.read, **options)

    @operation
    async def survival(
        self, account: str, *, reaction: int | None = None, **options: Unpack[ReadOptions]
    ) -> models.Survival:
        """The chance that the margin lasts until a hedge is final. `reaction` is in milliseconds."""
        return await self._query(
            f"/v1/accounts/{_id(account)}/survival", models.Survival.read, reaction=reaction, **options
        )

    @operation
    async def open_order(self, order: int, **options: Unpack[ReadOptions]) -> models.OpenOrder:
        """Fails with `notFound` once the order has left the book."""
        return await self._query(f"/v1/orders/{_segment(order)}", _one(models.OpenOrder.read, "order"), **options)

    @operation
    async def order(self, order: int, **options: Unpack[ReadOptions]) -> models.AccountOrder:
        """An order in any state, from the node's history."""
        return await self._query(
            f"/v1/orders/{_segment(order)}/history", _one(models.AccountOrder.read, "order"), **options
        )

    @operation
    async def orders(self, account: str, **options: Unpack[OrderFilters]) -> models.OrderHistory:
        """One page of past and present orders."""
        return await self._query(f"/v1/accounts/{_id(account)}/orders", models.OrderHistory.read, **options)

    @operation
    async def pnl(
        self,
        account: str,
        *,
        since: When = None,
        until: When = None,
        cursor: str | None = None,
        **options: Unpack[ReadOptions],
    ) -> models.Profit:
        """The P&L so far, or that of a period with its opening and closing positions, marks and equity.

        `since` and `until` are dates or whole minutes of market time. A date in `until` includes that day.
        """
        path = f"/v1/accounts/{_id(account)}/pnl"
        profit = await self._query(path, models.Profit.read, since=since, until=until, cursor=cursor, **options)
        if profit.period is None and (since is not None or until is not None):
            raise ReadError("the node has ignored the period; use one of a newer release", "badResponse")
        return profit

    @operation
    async def account_funding(
        self, account: str, *, instrument: str | None = None, **options: Unpack[Paging]
    ) -> models.AccountFunding:
        """One page of what the account's perpetuals have received in each hour, newest first. Negative if they paid."""
        return await self._query(
            f"/v1/accounts/{_id(account)}/funding", models.AccountFunding.read, instrument=instrument, **options
        )

    @operation
    async def events(
        self,
        *,
        from_: int | None = None,
        to: int | None = None,
        account: str | None = None,
        types: Sequence[str] | None = None,
        trades_of: str | None = None,
    ) -> models.LedgerEvents:
        """Fills and all else that moved cash or positions, between two heights. Continue `from_` its `next`.

        `trades_of` is an account or "all". It lists only trades, each once, as its taker's event."""
        return await self._query(
            "/v1/events",
            models.LedgerEvents.read,
            from_=from_,
            to=to,
            account=_optional_id(account),
            types=types,
            trades_of=trades_of if trades_of == "all" else _optional_id(trades_of),
        )

    @operation
    async def waiting_deposits(
        self,
        account: str | None = None,
        *,
        cursor: str | None = None,
        limit: int | None = None,
        **options: Unpack[ReadOptions],
    ) -> models.WaitingDeposits:
        """A page of the deposits that are booked, but not credited yet. Continue with its `next` as the `cursor`."""
        return await self._query(
            "/v1/waiting-deposits",
            models.WaitingDeposits.read,
            account=_optional_id(account),
            cursor=cursor,
            limit=limit,
            **options,
        )

    @operation
    async def withdrawals(self, *, from_: int | None = None, **options: Unpack[ReadOptions]) -> list[models.Withdrawal]:
        """The open withdrawals of all accounts, from a number on."""
        read = _each(models.Withdrawal.read, "withdrawals")
        pages = await self._pages("/v1/withdrawals", read, _next_withdrawal, "from_", from_=from_, **options)
        return [row for page in pages for row in page]

    @operation
    async def withdrawal(self, number: int, **options: Unpack[ReadOptions]) -> models.Withdrawal:
        return await self._query(f"/v1/withdrawals/{_segment(number)}", models.Withdrawal.read, **options)

    # The network

    @operation
    async def status(self) -> models.Status:
        status = await self._query("/v1/status", models.Status.read)
        self._pool.note_version(status.protocol_version)
        return status

    @operation
    async def genesis(self) -> models.Genesis:
        return await self._query("/v1/genesis", models.Genesis.read)

    @operation
    async def parameters(self, **options: Unpack[ReadOptions]) -> models.Parameters:
        return await self._query("/v1/parameters", models.Parameters.read, **options)

    @operation
    async def validators(self, **options: Unpack[ReadOptions]) -> list[models.Validator]:
        return await self._query("/v1/validators", _each(models.Validator.read, "validators"), **options)

    @operation
    async def group_keys(self, **options: Unpack[ReadOptions]) -> models.GroupKeys:
        return await self._query("/v1/keys", models.GroupKeys.read, **options)

    @operation
    async def sealing(self, **options: Unpack[ReadOptions]) -> models.Sealing:
        return await self._query("/v1/sealing", models.Sealing.read, **options)

    @operation
    async def reliability(self, *, target: int | None = None, window: str | None = None) -> models.Reliability:
        """The share of orders that are final by a deadline."""
        return await self._query("/v1/reliability", models.Reliability.read, target=target, window=window)

    @operation
    async def outages(self, underlying: str, **options: Unpack[ReadOptions]) -> models.Outages:
        """The margin add-on that follows from past outages of prices."""
        return await self._query(f"/v1/reliability/{_segment(underlying)}", models.Outages.read, **options)

    @operation
    async def height_at(self, time: date | str) -> models.HeightSearch:
        """The first block at or after a time."""
        return await self._query("/v1/heights", models.HeightSearch.read, time=time)

    @operation
    async def block(self, height: int | str = "latest", **options: Unpack[ReadOptions]) -> models.Block:
        return await self._query(f"/v1/blocks/{_segment(height)}", models.Block.read, **options)

    @operation
    async def certificate(self, height: int | str = "latest", **options: Unpack[ReadOptions]) -> models.Certificate:
        return await self._query(f"/v1/certificates/{_segment(height)}", models.Certificate.read, **options)

    # Swaps, links, shards and private books

    @operation
    async def swaps(self, payer: str) -> list[models.HashLock]:
        """The open locks of a main account and its sub-accounts, on the node's word."""
        record = bytes([_HASH_LOCKS_TABLE]) + sized(account_bytes(payer, "payer"))
        return await self._fetch(Request("/v1/records", {}, counted([record])), hash_locks)

    @operation
    async def links(self, **options: Unpack[ReadOptions]) -> list[models.LinkSummary]:
        return await self._query("/v1/links", _each(models.LinkSummary.read, "links"), **options)

    @operation
    async def link(self, link: str, *, account: str | None = None, **options: Unpack[ReadOptions]) -> models.Link:
        """A link with its unsettled packets and parcels, or only those of `account`."""
        path, owner = f"/v1/links/{_segment(link)}", _optional_id(account)
        pages = await self._pages(path, models.Link.read, lambda page: page.next, "cursor", account=owner, **options)
        return models.Link.read(_joined([page.document for page in pages], "packets", "parcels"))

    @operation
    async def shards(self, *, owner: str | None = None, **options: Unpack[ReadOptions]) -> models.Shards:
        """An anchor's shards; or on a shard, what has been sent home."""
        return await self._query("/v1/shards", models.Shards.read, owner=_optional_id(owner), **options)

    @operation
    async def shard(self, shard: str, *, owner: str | None = None, **options: Unpack[ReadOptions]) -> models.Shard:
        """By name or chain ID, with what it has `paid` to `owner`."""
        return await self._query(
            f"/v1/shards/{_segment(shard)}", models.Shard.read, owner=_optional_id(owner), **options
        )

    @operation
    async def private_books(self, **options: Unpack[ReadOptions]) -> list[models.PrivateBookSummary]:
        return await self._query("/v1/private-books", _each(models.PrivateBookSummary.read, "books"), **options)

    @operation
    async def private_book(self, book: int, **options: Unpack[ReadOptions]) -> models.PrivateBook:
        return await self._query(f"/v1/private-books/{_segment(book)}", models.PrivateBook.read, **options)

    @operation
    async def seat(self, book: int, seat: int, **options: Unpack[ReadOptions]) -> models.Seat:
        return await self._query(
            f"/v1/private-books/{_segment(book)}/seats/{_segment(seat)}", _one(models.Seat.read, "seat"), **options
        )

    @operation
    async def sheet(self, book: int, **options: Unpack[ReadOptions]) -> models.Sheet:
        return await self._query(
            f"/v1/private-books/{_segment(book)}/sheet", _one(models.Sheet.read, "sheet"), **options
        )

    async def _query(
        self, path: str, read: Callable[[Document], T], body: Document | None = None, /, **parameters: Any
    ) -> T:
        if parameters.get("proof"):
            raise InvalidInput("only accounts and receipts can be verified; `get` fetches any other proof unchecked")
        return await self._read(path, parameters, read, body)

    async def _pages(
        self,
        path: str,
        read: Callable[[Document], T],
        find_next: Callable[[T], str | int | None],
        selector: str,
        /,
        **parameters: Any,
    ) -> list[T]:
        """Every page of a list. `find_next` gives the value of the parameter `selector` for the page after one."""
        pages = [await self._query(path, read, **parameters)]
        followed: set[str | int] = set()
        while (cursor := find_next(pages[-1])) is not None:
            if cursor in followed:
                raise ReadError("the node repeats a page", "badResponse")
            followed.add(cursor)
            pages.append(await self._query(path, read, **{**parameters, selector: cursor}))
        return pages


def _joined(pages: list[Document], *lists: str) -> Document:
    """The last page, with the rows of all pages in these lists."""
    return pages[-1] | {name: [row for page in pages for row in page[name]] for name in lists}


def _next_withdrawal(page: list[models.Withdrawal]) -> int | None:
    """Only a full page can have one after it."""
    return page[-1].withdrawal + 1 if len(page) >= _WITHDRAWALS_PER_PAGE else None


def _one(read: Callable[[Document], T], key: str) -> Callable[[Document], T]:
    return lambda document: read(document[key])


def _each(read: Callable[[Document], T], key: str) -> Callable[[Document], list[T]]:
    return lambda document: list(map(read, document[key]))


def _id(account: str) -> str:
    return account_bytes(account, "account").hex()


def _optional_id(account: str | None) -> str | None:
    return None if account is None else _id(account)


def _segment(value: str | int) -> str:
    """An empty value, or one with a slash, would select another route."""
    if not isinstance(value, str | int) or not re.fullmatch(r"\w[\w.-]*", str(value), re.ASCII):
        raise InvalidInput(f"{value!r} is not a name or a number")
    return str(value)
