"""A task that reads a stream in the background, for any number of `watch` calls."""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

from ._library import ccxt


class Feed:
    """`follow` reads events into its owner's state, and calls `notify` after each. It runs until it fails."""

    def __init__(self, follow: Callable[[], Coroutine[Any, Any, None]]) -> None:
        self._follow: Callable[[], Coroutine[Any, Any, None]] = follow
        self._task: asyncio.Task[None] | None = None
        # Tasks that were cancelled, and may still be closing their connections.
        self._ending: set[asyncio.Task[None]] = set()
        self._waiters: set[asyncio.Future[Exception | None]] = set()
        self._is_closed: bool = False

    def start(self) -> None:
        """Also after a failure."""
        if self._is_closed:
            raise ccxt.ExchangeClosedByUser("novation the exchange was closed")
        if self._task is None or self._task.done():
            self._task = asyncio.create_task(self._run())

    def stop(self) -> None:
        """A call that still waits starts it again."""
        if self._task and self._task.cancel():
            self._ending.add(self._task)
            self._task.add_done_callback(self._ending.discard)
        self._task = None
        self.notify()

    async def close(self) -> None:
        self._is_closed = True
        self.stop()
        if self._ending:
            await asyncio.wait(self._ending)

    def notify(self, error: Exception | None = None) -> None:
        waiters, self._waiters = self._waiters, set()
        for waiter in waiters:
            if not waiter.done():
                waiter.set_result(error)

    async def until(self, is_ready: Callable[[], object]) -> None:
        """Raises what ends the task meanwhile. Cancelling the wait leaves the task running."""
        while not is_ready():
            self.start()
            waiter: asyncio.Future[Exception | None] = asyncio.get_running_loop().create_future()
            self._waiters.add(waiter)
            try:
                error = await waiter
            finally:
                self._waiters.discard(waiter)
            if error and not is_ready():
                raise error

    async def _run(self) -> None:
        try:
            await self._follow()
        except Exception as error:
            self.notify(error)
        else:
            self.notify(ccxt.ExchangeClosedByUser("novation the stream was closed"))
