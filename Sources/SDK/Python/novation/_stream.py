"""A subscription as an iterator, for blocking and for asyncio programs."""

import asyncio
from collections.abc import Generator, Mapping
from typing import Any, Self

from ._calls import run_blocking
from ._documents import Event
from ._failover import Pool
from ._process import ProcessLocal
from ._subscription import Subscription


class Stream:
    """An endless iterator of events, for one thread. It misses and repeats no event that has a cursor.

    It raises `ReadError` if no node serves it for the client's timeout. Iterating again then resumes it.
    After a fork, parent and child each get all the remaining events.
    """

    def __init__(self, pool: Pool, query: Mapping[str, str], after: str | None) -> None:
        self._subscription: Subscription = Subscription(pool, query, after)
        run_blocking(self._subscription.open())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Event:
        if not self._subscription.pending:
            run_blocking(self._subscription.fill())
        if self._subscription.is_closed:
            raise StopIteration
        return self._subscription.pending.popleft()

    def close(self) -> None:
        run_blocking(self._subscription.close())


class AsyncStream:
    """`Stream` for asyncio. Cancelling the wait for an event loses neither an event nor the connection.

    Closing the stream ends the iteration of a task that waits for it.
    """

    def __init__(self, pool: Pool, query: Mapping[str, str], after: str | None) -> None:
        self._subscription: Subscription = Subscription(pool, query, after)
        # It outlives a cancelled wait. Otherwise a caller with short timeouts would never notice a silent node.
        self._reader: ProcessLocal[asyncio.Task[Exception | None]] = ProcessLocal()

    def __await__(self) -> Generator[Any, None, Self]:
        return self.__aenter__().__await__()

    async def __aenter__(self) -> Self:
        if self._reader.get() is None:
            await self._subscription.open()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Event:
        while True:
            reader = self._reader.get()
            if reader is None:
                if self._subscription.is_closed:
                    raise StopAsyncIteration
                if self._subscription.pending:
                    return self._subscription.pending.popleft()
                self._reader.set(asyncio.create_task(self._fill()))
            elif not reader.done():
                await asyncio.wait([reader])
            else:
                self._reader.pop()
                if not reader.cancelled() and (error := reader.result()):
                    raise error

    async def close(self) -> None:
        self._subscription.is_closed = True
        if (reader := self._reader.pop()) and reader.cancel():
            await asyncio.wait([reader])
        await self._subscription.close()

    async def _fill(self) -> Exception | None:
        """Returns its error, which asyncio would log if nobody waited for another event."""
        try:
            await self._subscription.fill()
        except Exception as error:
            return error
        return None
