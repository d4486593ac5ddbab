"""An account's events in a range of blocks, newest page first.

A node pages forwards, and skips the blocks in which the account has no events. So a quiet account's whole past takes
one request, but a busy one's newest events could lie behind thousands of pages. Windows that grow backwards suit both.
If a window holds more than a page, its rest is halved, and the later half is read first. No block is read twice.
"""

from collections.abc import Awaitable, Callable
from typing import Self

from ..models import LedgerEvent, LedgerEvents

# A node reads at most this many blocks for a page, so the newest window mostly takes one request.
_FIRST_WINDOW_BLOCKS: int = 2000
_WINDOW_GROWTH: int = 32


def windows(heights: range) -> list[range]:
    """The parts of `heights`, ascending. The last is the shortest."""
    parts: list[range] = []
    size = _FIRST_WINDOW_BLOCKS
    while heights:
        parts.insert(0, heights[-size:])
        heights, size = heights[:-size], size * _WINDOW_GROWTH
    return parts


class NewestFirst:
    """Yields the events of whole blocks in their order. `read` gives the first page of a range, and `ranges` ascend."""

    def __init__(self, read: Callable[[range], Awaitable[LedgerEvents]], ranges: list[range]) -> None:
        self._read: Callable[[range], Awaitable[LedgerEvents]] = read
        # The ranges that have not been read, and the pages that wait for later ones, ascending.
        self._pending: list[range | list[LedgerEvent]] = list(ranges)

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> list[LedgerEvent]:
        while self._pending:
            newest = self._pending.pop()
            if not isinstance(newest, range):
                return newest
            page = await self._read(newest)
            self._pending.append(page.events)
            if page.next is not None:
                middle = (page.next + newest.stop) // 2
                self._pending.extend(half for half in (range(page.next, middle), range(middle, newest.stop)) if half)
        raise StopAsyncIteration
