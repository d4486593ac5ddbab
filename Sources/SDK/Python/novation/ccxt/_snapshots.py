"""Watches a state that no stream carries whole, such as a ticker or a balance, by reading it again.

A stream only says when that is worth doing. So a watch gives exactly what the `fetch` method gives, and a program
that is slow, or has lost its node for a while, gets the present state and no backlog.
"""

import asyncio
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Set
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar

from ._feed import Feed
from ._library import ccxt

T = TypeVar("T")

# Marks, best prices and deposits change without an event in the streams that are followed.
POLL_SECONDS: int = 1


class Subject(NamedTuple):
    """What one caller watches. `names` is None for all contracts, and `variant` is such as a timeframe."""

    kind: str
    names: frozenset[str] | None
    variant: str | None = None


@dataclass
class _Watch:
    # What its last call has returned, in the form that its `read` compares. None before the first.
    state: Any = None
    # The number of events, and the monotonic time, when it was last read.
    events: int = -1
    read_at: float = 0


class Snapshots:
    def __init__(self, feed: Feed) -> None:
        self._feed: Feed = feed
        # By contract, and for all of them under None.
        self._events: Counter[str | None] = Counter()
        self._watches: dict[Subject, _Watch] = {}

    @property
    def is_idle(self) -> bool:
        return not self._watches

    def note(self, name: str) -> None:
        """Something has happened in this contract. The feed's owner then notifies the waiting calls."""
        self._events.update((name, None))

    def remove(self, kind: str, names: Set[str] | None, variant: str | None = None) -> None:
        """Ends the watches of this kind that include one of the contracts, or with None all of them."""
        for subject in list(self._watches):
            is_named = names is None or subject.names is None or bool(subject.names & names)
            if subject.kind == kind and is_named and variant in (None, subject.variant):
                del self._watches[subject]
        self._feed.notify()

    async def next_change(
        self, subject: Subject, read: Callable[[Any], Awaitable[tuple[Any, T | None]]], poll_seconds: int | None
    ) -> T:
        """`read` takes the earlier state. It gives the present one, and the answer or None if nothing has changed."""
        watch = self._watches.setdefault(subject, _Watch())
        # Concurrent calls compare with the same state, so each of them gets the change.
        before = watch.state
        while True:
            await self._until_due(subject, watch, poll_seconds)
            events, now = self._count(subject), time.monotonic()
            try:
                state, answer = await read(before)
            except ccxt.ExchangeClosedByUser:
                # Removing the last watch closes the feed, which a `read` may be waiting for.
                self._require(subject, watch)
                raise
            self._require(subject, watch)
            watch.events, watch.read_at = events, now
            if answer is not None:
                watch.state = state
                return answer

    async def _until_due(self, subject: Subject, watch: _Watch, poll_seconds: int | None) -> None:
        seen = watch.events
        with suppress(TimeoutError):
            async with asyncio.timeout(poll_seconds and watch.read_at + poll_seconds - time.monotonic()):
                await self._feed.until(lambda: self._count(subject) > seen or self._watches.get(subject) is not watch)
        self._require(subject, watch)

    def _require(self, subject: Subject, watch: _Watch) -> None:
        if self._watches.get(subject) is not watch:
            raise ccxt.UnsubscribeError(f"novation the {subject.kind} are no longer watched")

    def _count(self, subject: Subject) -> int:
        return sum(self._events[name] for name in subject.names or [None])
