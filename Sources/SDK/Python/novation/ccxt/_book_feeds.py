"""Local order books for `watch_order_book`. They share streams, because a node gives one client only a few."""

from .._book import OrderBook
from .._client import AsyncClient
from ._feed import Feed
from ._library import ccxt

# The most instruments that one stream can name.
_BOOKS_PER_STREAM: int = 64


class BookFeeds:
    def __init__(self, client: AsyncClient) -> None:
        self._client: AsyncClient = client
        self._groups: list[_Group] = []

    async def next_book(self, name: str) -> OrderBook:
        group = next((group for group in self._groups if group.has(name)), None) or self._group_with_room()
        return await group.next_book(name)

    def remove(self, name: str) -> None:
        for group in self._groups:
            group.remove(name)

    async def close(self) -> None:
        for group in self._groups:
            await group.close()

    def _group_with_room(self) -> "_Group":
        if all(group.is_full for group in self._groups):
            self._groups.append(_Group(self._client))
        return next(group for group in self._groups if not group.is_full)


class _Group:
    """The books of one stream. When their names change, it opens again with fresh snapshots."""

    def __init__(self, client: AsyncClient) -> None:
        self._client: AsyncClient = client
        self._feed: Feed = Feed(self._follow)
        # Only the books that the running stream keeps current.
        self._books: dict[str, OrderBook] = {}
        # By name, the number of events so far, and that number when the book was last returned.
        self._changes: dict[str, int] = {}
        self._returned: dict[str, int] = {}

    @property
    def is_full(self) -> bool:
        return len(self._changes) >= _BOOKS_PER_STREAM

    def has(self, name: str) -> bool:
        return name in self._changes

    async def next_book(self, name: str) -> OrderBook:
        """Returns at once if the book has changed since it was last returned."""
        if not self.has(name):
            self._changes[name] = self._returned[name] = 0
            self._restart()
        returned = self._returned[name]
        await self._feed.until(lambda: not self.has(name) or (name in self._books and self._changes[name] > returned))
        if not self.has(name):
            raise ccxt.UnsubscribeError(f"novation the book of {name} is no longer watched")
        self._returned[name] = self._changes[name]
        return self._books[name]

    def remove(self, name: str) -> None:
        if self.has(name):
            del self._changes[name], self._returned[name]
            self._restart()

    async def close(self) -> None:
        self._books = {}
        await self._feed.close()

    def _restart(self) -> None:
        self._books = {}
        self._feed.stop()

    async def _follow(self) -> None:
        books = self._books = {}
        try:
            async with self._client.stream("books", instruments=list(self._changes)) as events:
                async for event in events:
                    name = str(event.document.get("instrument"))
                    if event.name == "bookSnapshot" and self.has(name):
                        books[name] = OrderBook(name)
                    if name in books and books[name].apply(event):
                        self._changes[name] += 1
                        self._feed.notify()
        finally:
            books.clear()
