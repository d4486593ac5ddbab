"""Rows of a stream that wait until a `watch` call returns them, so that none is lost between two calls."""

from collections.abc import Callable, Mapping
from itertools import islice

from ._feed import Feed
from ._library import Structure, ccxt

# This bounds the memory of a program that has stopped calling one of the two methods.
_WAITING_MAX: int = 20_000
_RECENT_MAX: int = 1000


class _Queue:
    """The updates that wait for the calls with one symbol, or with none. An order's update replaces its last one."""

    def __init__(self, rows: Mapping[str, Structure], capacity: int) -> None:
        self._capacity: int = capacity
        self.rows: dict[str, Structure] = dict(rows)
        self.lost: int = 0
        # The latest time of an update that was lost.
        self.lost_until: int = -1
        # Concurrent calls all get the same batch, as in ccxt.
        self.batches: int = 0
        self.batch: list[Structure] = []

    def add(self, row: Structure) -> None:
        self.rows[row["id"]] = row
        if len(self.rows) > self._capacity:
            self.lost_until = max(self.lost_until, changed_at(self.rows.pop(next(iter(self.rows)))))
            self.lost += 1

    def drop_before(self, since: int) -> None:
        self.rows = {key: row for key, row in self.rows.items() if changed_at(row) >= since}

    def take(self, limit: int | None) -> None:
        self.batch = [self.rows.pop(key) for key in list(islice(self.rows, limit))]
        self.batches += 1


class Updates:
    """The orders or the trades of a stream. `on_row` sees each as it arrives."""

    def __init__(self, feed: Feed, on_row: Callable[[Structure], None]) -> None:
        self._feed: Feed = feed
        self._on_row: Callable[[Structure], None] = on_row
        # For a symbol's first call, which may come long after the stream has started.
        self._recent: _Queue = _Queue({}, _RECENT_MAX)
        self._queues: dict[str | None, _Queue] = {}

    def add(self, row: Structure) -> None:
        self._on_row(row)
        for queue in (self._recent, self._queues.get(None), self._queues.get(row["symbol"])):
            if queue:
                queue.add(row)

    def subscribe(self, symbol: str | None, since: int | None) -> None:
        if symbol not in self._queues:
            recent = {key: row for key, row in self._recent.rows.items() if symbol in (None, row["symbol"])}
            self._queues[symbol] = _Queue(recent, _WAITING_MAX)
            if since is not None and since <= self._recent.lost_until:
                self._queues[symbol].lost = self._recent.lost

    def unsubscribe(self, symbol: str) -> None:
        self._queues.pop(symbol, None)
        self._recent.rows = {key: row for key, row in self._recent.rows.items() if row["symbol"] != symbol}
        self._feed.notify()

    async def next_batch(self, symbol: str | None, since: int | None, limit: int | None) -> list[Structure]:
        """At most `limit` updates, oldest first. The rest wait for the next call."""
        queue = self._queues.get(symbol) or _Queue({}, 0)
        batches = queue.batches

        def is_ready() -> bool:
            if since is not None:
                queue.drop_before(since)
            return queue.batches > batches or bool(queue.rows) or self._queues.get(symbol) is not queue

        await self._feed.until(is_ready)
        if self._queues.get(symbol) is not queue:
            raise ccxt.UnsubscribeError(f"novation {symbol} is no longer watched")
        if queue.lost:
            lost, queue.lost = queue.lost, 0
            raise ccxt.ExchangeError(f"novation dropped {lost} updates that no call came for: fetch them instead")
        if queue.batches == batches:
            queue.take(limit)
        return sorted(map(dict, queue.batch), key=lambda row: row["timestamp"])


def changed_at(row: Structure) -> int:
    """An order's `timestamp` is when it was placed. That can be long before the `since` of a call that awaits it."""
    at: int = row.get("lastUpdateTimestamp") or row["timestamp"]
    return at
