"""The connections of an `AsyncClient` to one node.

Each connection is an httpx client of its own, and is used again only after a whole reply. A shared httpx pool does
quadratic work for concurrent requests, and a cancellation could leave one of its connections occupied forever.
"""

import asyncio
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from http.cookiejar import CookieJar
from weakref import WeakSet

import httpx

from ._endpoint import Endpoint
from ._node import Failure, Node, Reply, Request
from ._process import ProcessLocal

# Half the connections that a trading listener gives one client. Further requests wait in order. Streams do not count.
_REQUESTS_MAX: int = 16
_GRACE_SECONDS: int = 1


class _Connections:
    """Those of the running event loop."""

    def __init__(self, endpoint: Endpoint) -> None:
        self.loop: asyncio.AbstractEventLoop = asyncio.get_running_loop()
        self.slots: asyncio.Semaphore = asyncio.Semaphore(_REQUESTS_MAX)
        self._endpoint: Endpoint = endpoint
        self._cookies: CookieJar = CookieJar()
        self._idle: list[httpx.AsyncClient] = []
        self._open: WeakSet[httpx.AsyncClient] = WeakSet()

    def take(self) -> httpx.AsyncClient:
        if self._idle:
            return self._idle.pop()
        transport = httpx.AsyncHTTPTransport(**self._endpoint.transport_options)
        http = httpx.AsyncClient(transport=transport, cookies=self._cookies, **self._endpoint.client_options)
        self._open.add(http)
        return http

    def reuse(self, http: httpx.AsyncClient) -> None:
        self._idle.append(http)

    async def close(self) -> None:
        for http in list(self._open):
            await http.aclose()


class AsyncNode(Node):
    def __init__(self, endpoint: Endpoint) -> None:
        super().__init__(endpoint)
        self._local: ProcessLocal[_Connections] = ProcessLocal()

    @staticmethod
    async def sleep(seconds: float) -> None:
        await asyncio.sleep(seconds)

    @staticmethod
    @asynccontextmanager
    async def _within(seconds: float) -> AsyncIterator[None]:
        try:
            # The timeouts of httpx come first, because they tell whether the request has left this process.
            async with asyncio.timeout(seconds + _GRACE_SECONDS):
                yield
        except TimeoutError:
            raise httpx.ReadTimeout("timed out") from None

    async def fetch(self, request: Request, seconds: float) -> bytes:
        slots = self._connections().slots
        try:
            async with asyncio.timeout(seconds):
                await slots.acquire()
        except TimeoutError:
            message = f"{self.name}: {_REQUESTS_MAX} earlier requests are still waiting for their replies"
            raise Failure(message, "unreachable", is_temporary=True, is_unsent=True, is_silent=True) from None
        try:
            return await super().fetch(request, seconds)
        finally:
            slots.release()

    def _connections(self) -> _Connections:
        connections = self._local.get()
        if connections is None or connections.loop is not asyncio.get_running_loop():
            self._local.set(connections := _Connections(self._endpoint))
        return connections

    async def _send(self, request: Request, seconds: float) -> Reply:
        connections = self._connections()
        http = connections.take()
        try:
            with _keeping_cancellation():
                return _AsyncReply(await http.send(request.build(http, seconds), stream=True), http, connections)
        except (Exception, asyncio.CancelledError):
            await http.aclose()
            raise

    async def disconnect(self) -> None:
        if (connections := self._local.pop()) and connections.loop is asyncio.get_running_loop():
            await connections.close()


class _AsyncReply:
    def __init__(self, response: httpx.Response, http: httpx.AsyncClient, connections: _Connections) -> None:
        self.head: httpx.Response = response
        self._chunks: AsyncIterator[bytes] = response.aiter_bytes()
        self._http: httpx.AsyncClient | None = http
        self._connections: _Connections = connections

    async def read(self) -> bytes:
        if self._connections.loop is not asyncio.get_running_loop():
            raise httpx.ReadError("the connection belongs to another event loop")
        with _keeping_cancellation():
            chunk = await anext(self._chunks, b"")
        if not chunk and self._http:
            self._connections.reuse(self._http)
            self._http = None
        return chunk

    async def close(self) -> None:
        if self._http and self._connections.loop is asyncio.get_running_loop():
            await self.head.aclose()
            await self._http.aclose()


@contextmanager
def _keeping_cancellation() -> Iterator[None]:
    """httpx cancels the task itself when it connects or times out, and swallows a cancellation that coincides."""
    task = asyncio.current_task()
    before = task.cancelling() if task else 0
    try:
        yield
    finally:
        if task and task.cancelling() > before:
            raise asyncio.CancelledError
