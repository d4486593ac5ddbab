"""Refuses a mistyped price before it is signed. Tests/EndToEnd/guards.json says what every client must do.

A mistyped price is far from the mark, so a mark that is five seconds old is enough to pass an ordinary order, which
then costs no request. Before the guard refuses, it reads the marks again, because an honest price is far from the mark
of before a jump. `PriceRule` decides, and `MarketMemory` reads.
"""

import time
from collections.abc import Awaitable, Callable, Sequence
from typing import Protocol

from ._actions import Action
from ._errors import InvalidInput, NotSent, ReadError
from ._exit_rule import objection_to_exits
from ._key import Key
from ._limits import limit_of_maker, limit_of_spread, orders_in, priced_amendments_in, triggers_in, volatility_orders_in
from ._marks import MarketMemory, Read
from ._model import Document
from ._names import Names
from ._price_rule import Objection, PriceRule
from ._rfq import FirmQuote
from ._spread import Spread
from ._triggers import OneTriggersOther

_MEMORY_SECONDS: int = 5
# For a check that cannot read. It is longer, so that marks which a reading check has just accepted are still good.
_OFFLINE_MEMORY_SECONDS: int = 120
_OVERRIDE: str = "pass allow_far_price=True"
_UNREAD: Objection = Objection(
    "there are no recent marks to check the prices with", "call `await trader.read_marks()` first"
)


class _Source(Protocol):
    """What the guard needs of a client."""

    _market: MarketMemory
    _names: Names

    def _read(
        self, path: str, parameters: dict[str, str], read: Callable[[Document], Document]
    ) -> Awaitable[Document]: ...

    def _glance(self, path: str, query: dict[str, str]) -> Awaitable[Document | None]: ...


class PriceGuard:
    """It serves one call. A check raises `InvalidInput` for a price that must not be signed."""

    def __init__(self, client: _Source, account: str, signer: Key, client_id: int | None) -> None:
        self._client: _Source = client
        self._memory: MarketMemory = client._market
        self._rule: PriceRule = PriceRule(client._market, client._names, account, signer)
        self._account: str = account
        self._client_id: int | None = client_id
        self._start: float = time.monotonic()

    async def check(self, actions: Sequence[Action], *, sealed: bool = False) -> None:
        """Raises `NotSent` if the marks cannot be read.

        Orders that only reduce a position pass without marks, because nobody must be kept in a position.
        """
        # A sealed request makes the same reads whatever it holds (SEAL-2), so it takes no shortcut.
        if not sealed and self._rule.passes_at_once(actions, self._start - _MEMORY_SECONDS):
            return
        read = self._glance if self._rule.only_reduces(actions) else self._read
        # A bracket's levels lie close to the price, so an old mark cannot pass them.
        needs_fresh_marks = not sealed and any(isinstance(action, OneTriggersOther) for action in actions)
        try:
            await self._read_marks(read, actions, self._start - (0 if needs_fresh_marks else _MEMORY_SECONDS), sealed)
            if not self._rule.doubts(actions) and not self._objection_to_exits(actions):
                return
            await self._read_marks(read, actions, self._start, sealed)
        except ReadError as error:
            if self._rule.only_reduces(actions):
                return
            raise self._unreadable(error, actions) from None
        self._refuse(self._objection(actions), actions)

    async def check_quote(self, quote: FirmQuote) -> None:
        """It reads the list of all contracts, so that the node does not learn which are quoted."""
        try:
            for oldest in (self._start - _MEMORY_SECONDS, self._start):
                await self._memory.read_list(self._read, "instruments", oldest)
                if not (objection := self._rule.objection_to(limit_of_maker(quote))):
                    return
        except ReadError as error:
            raise self._unreadable(error, ()) from None
        self._refuse(objection, ())

    def refuse_as_entered(self, actions: Sequence[Action]) -> None:
        """After a refusal. `check` sees a spread in its listed combo, which may have the other side and sign."""
        for limit in filter(None, map(limit_of_spread, actions)):
            if Spread(limit.legs, self._client._names).listed_legs != limit.legs:
                self._refuse(self._rule.objection_to(limit), actions)

    async def read_all_marks(self) -> None:
        await self._read_marks(self._read, (), self._start, sealed=True)

    def check_from_memory(self, actions: Sequence[Action]) -> None:
        has_marks = self._rule.has_marks(actions, self._start - _OFFLINE_MEMORY_SECONDS)
        objection = self._objection(actions) if has_marks else _UNREAD
        self._refuse(objection, actions)

    def check_quote_from_memory(self, quote: FirmQuote) -> None:
        has_marks = all(self._memory.read_at(leg) >= self._start - _OFFLINE_MEMORY_SECONDS for leg in quote.legs)
        self._refuse(self._rule.objection_to(limit_of_maker(quote)) if has_marks else _UNREAD, ())

    def _objection(self, actions: Sequence[Action]) -> Objection | None:
        return self._rule.objection(actions) or self._objection_to_exits(actions)

    def _objection_to_exits(self, actions: Sequence[Action]) -> Objection | None:
        return objection_to_exits([*triggers_in(actions), *self._rule.amended_triggers(actions)], self._memory)

    async def _read_marks(self, read: Read, actions: Sequence[Action], oldest: float, sealed: bool) -> None:
        """For a sealed request it reads all marks and the account, so that the reads say nothing about it (SEAL-2)."""
        memory = self._memory
        if sealed:
            await memory.read_orders(read, self._account, oldest)
            await memory.read_list(read, "instruments", oldest)
            await memory.read_list(read, "combos", oldest)
            await memory.read_forwards(read, oldest)
            return
        # Another program may have amended an order, or reused its client ID. So it is remembered no longer than a mark.
        amended = [memory.order(self._account, each) for each in priced_amendments_in(actions)]
        if any(order is None or order.seen_at < oldest for order in amended):
            await memory.read_orders(read, self._account, oldest)
        if volatility_orders_in(actions):
            await memory.read_forwards(read, oldest)
        await memory.read_marks(read, {name for limit in self._rule.limits(actions) for name in limit.legs}, oldest)

    async def _read(self, path: str, query: dict[str, str]) -> Document:
        """Empty if the node says that there is no such thing. The network then rejects the order, and explains why."""
        try:
            return await self._client._read(path, {**query, "consistency": "local"}, lambda document: document)
        except ReadError as error:
            if error.code != "notFound":
                raise
            return {}

    async def _glance(self, path: str, query: dict[str, str]) -> Document:
        if (document := await self._client._glance(path, query)) is None:
            raise ReadError("no node has answered at once", "unreachable")
        return document

    def _refuse(self, objection: Objection | None, actions: Sequence[Action]) -> None:
        if objection:
            raise InvalidInput(f"{self._unsigned(objection.remark, actions)}; {objection.advice}, or {_OVERRIDE}")

    def _unreadable(self, error: ReadError, actions: Sequence[Action]) -> NotSent:
        text = self._unsigned(f"the marks to check the prices with cannot be read: {error}", actions)
        return NotSent(f"{text}; try again, or {_OVERRIDE}", error.code)

    def _unsigned(self, reason: str, actions: Sequence[Action]) -> str:
        text = f"nothing was signed: {reason}"
        if self._client_id is not None or any(order.client_id is not None for order in orders_in(actions)):
            text += "; an earlier attempt with this client ID is not affected, and may have executed"
        return text
