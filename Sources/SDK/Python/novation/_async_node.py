"""One node of an `AsyncClient`. It limits the requests that are under way, and further ones wait in order."""

import asyncio

from ._async_channel import AsyncChannel
from ._connections import Connections
from ._endpoint import Endpoint
from ._node import Failure, Node
from ._process import ProcessLocal
from ._request import Request

# Half the connections that a trading listener gives one client. Streams do not count.
_REMOTE_REQUESTS_MAX: int = 16
# A socket has no limit for each client. An order waits for its block, so the rate depends on how many are under way.
_SOCKET_REQUESTS_MAX: int = 128


class _LoopConnections(Connections):
    """Those of the running event loop."""

    def __init__(self, endpoint: Endpoint, requests_max: int) -> None:
        super().__init__(endpoint, AsyncChannel, requests_max)
        self.loop: asyncio.AbstractEventLoop = asyncio.get_running_loop()
        self.slots: asyncio.Semaphore = asyncio.Semaphore(requests_max)


class AsyncNode(Node):
    def __init__(self, endpoint: Endpoint) -> None:
        super().__init__(endpoint)
        self._requests_max: int = _REMOTE_REQUESTS_MAX if self.is_remote else _SOCKET_REQUESTS_MAX
        self._local: ProcessLocal[_LoopConnections] = ProcessLocal()

    @staticmethod
    async def sleep(seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def fetch(self, request: Request, seconds: float) -> bytes:
        slots = self._connections().slots
        await (self._wait_for_slot(slots, seconds) if slots.locked() else slots.acquire())
        try:
            return await super().fetch(request, seconds)
        finally:
            slots.release()

    async def _wait_for_slot(self, slots: asyncio.Semaphore, seconds: float) -> None:
        try:
            async with asyncio.timeout(seconds):
                await slots.acquire()
        except TimeoutError:
            message = f"{self.name}: {self._requests_max} earlier requests are still waiting for their replies"
            raise Failure(message, "unreachable", is_temporary=True, is_unsent=True, is_silent=True) from None

    def _connections(self) -> _LoopConnections:
        connections = self._local.get()
        if connections is None or connections.loop is not asyncio.get_running_loop():
            self._local.set(connections := _LoopConnections(self._endpoint, self._requests_max))
        return connections

    async def disconnect(self) -> None:
        if (connections := self._local.pop()) and connections.loop is asyncio.get_running_loop():
            connections.close()
            # The loop closes the sockets in its next step.
            await asyncio.sleep(0)
