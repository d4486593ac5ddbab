"""A `Channel` for asyncio. A request costs it one write, one timer and one future."""

import asyncio
import select
import ssl
from collections import deque
from typing import cast

from ._async_sockets import connect_to_host, connect_to_path
from ._channel import READ_BYTES_MAX, Address, seconds_until

# With this many reads that nobody has taken, the node has to wait.
_UNREAD_MAX: int = 16


class AsyncChannel(asyncio.BufferedProtocol):
    """It belongs to the event loop in which it was made."""

    def __init__(self) -> None:
        self._loop: asyncio.AbstractEventLoop = asyncio.get_running_loop()
        self._transport: asyncio.Transport | None = None
        self._descriptor: int = -1
        self._buffer: memoryview = memoryview(bytearray(READ_BYTES_MAX))
        self._unread: deque[bytes] = deque()
        self._is_paused: bool = False
        self._has_ended: bool = False
        # Why it has ended, unless the peer closed it in good order.
        self._error: Exception | None = None
        self._waiter: asyncio.Future[None] | None = None

    async def connect(self, address: Address, deadline: float) -> None:
        async with asyncio.timeout(seconds_until(deadline)):
            if isinstance(address, str):
                await self._loop.create_unix_connection(lambda: self, sock=await connect_to_path(address))
            else:
                await self._loop.create_connection(lambda: self, sock=await connect_to_host(*address))

    async def start_tls(self, context: ssl.SSLContext, host: str, deadline: float) -> None:
        # Anybody on the way may have written them, and they would pass for the certified node's reply.
        if self._unread:
            raise ConnectionError("bytes arrived before the TLS handshake")
        async with asyncio.timeout(seconds_until(deadline)):
            self._transport = await self._loop.start_tls(self._open_transport(), self, context, server_hostname=host)

    async def write(self, data: bytes, deadline: float) -> None:
        """It never waits: the transport keeps what the socket does not take, and the next read has the deadline."""
        self._open_transport().write(data)

    async def read(self, deadline: float) -> bytes:
        if not _is_running(self._loop):
            raise ConnectionError("the connection belongs to another event loop")
        while not self._unread:
            if self._error:
                raise ConnectionError(str(self._error)) from self._error
            if self._has_ended:
                return b""
            if self._is_paused and self._transport:
                self._is_paused = False
                self._transport.resume_reading()
                continue
            timer = self._loop.call_later(seconds_until(deadline), self._wake)
            self._waiter = self._loop.create_future()
            try:
                await self._waiter
            finally:
                timer.cancel()
        return self._unread.popleft()

    def is_quiet(self) -> bool:
        if self._unread or self._transport is None or self._transport.is_closing():
            return False
        # A busy loop has not yet seen that the node closed the connection. A transaction that was written to it
        # would have an unknown outcome, although the node never got it.
        return not _is_readable(self._descriptor)

    def close(self) -> None:
        # A forked child shares the selector of its parent's loop, so it must leave the parent's transports alone.
        if self._transport and _is_running(self._loop):
            self._transport.abort()
            self.connection_lost(ConnectionError("the connection is closed"))

    # The event loop calls the next four methods.

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._descriptor = transport.get_extra_info("socket").fileno()

    def get_buffer(self, sizehint: int) -> memoryview:
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        self._unread.append(self._buffer[:nbytes].tobytes())
        if len(self._unread) >= _UNREAD_MAX and self._transport and not self._is_paused:
            self._is_paused = True
            self._transport.pause_reading()
        self._wake()

    def connection_lost(self, exc: Exception | None) -> None:
        self._transport, self._has_ended, self._error = None, True, self._error or exc
        self._wake()

    def _wake(self) -> None:
        if self._waiter and not self._waiter.done():
            self._waiter.set_result(None)

    def _open_transport(self) -> asyncio.Transport:
        if self._transport is None or self._transport.is_closing():
            raise ConnectionError("the connection is closed") from self._error
        return self._transport


def _is_running(loop: asyncio.AbstractEventLoop) -> bool:
    """Whether the caller runs in that loop."""
    try:
        return asyncio.get_running_loop() is loop
    except RuntimeError:
        return False


def _is_readable(descriptor: int) -> bool:
    # Windows has only `select`, which elsewhere fails for high descriptors.
    if not hasattr(select, "poll"):
        return bool(select.select([descriptor], [], [], 0)[0])
    poll = select.poll()
    poll.register(descriptor, select.POLLIN)
    return bool(poll.poll(0))
