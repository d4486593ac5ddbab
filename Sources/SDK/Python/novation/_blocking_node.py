"""One node of a `Client`. These coroutines block, and never suspend."""

import time

from ._blocking_channel import BlockingChannel
from ._calls import run_blocking
from ._connections import Connections
from ._endpoint import Endpoint
from ._node import Node
from ._process import ProcessLocal

# Fewer than the 32 connections that a trading listener gives one client, so that idle ones leave room for streams.
_IDLE_MAX: int = 20


class BlockingNode(Node):
    def __init__(self, endpoint: Endpoint) -> None:
        super().__init__(endpoint)
        self._local: ProcessLocal[Connections] = ProcessLocal()

    def __del__(self) -> None:
        # A process pool unpickles a client for every task, and nobody closes those.
        run_blocking(self.disconnect())

    @staticmethod
    async def sleep(seconds: float) -> None:
        time.sleep(seconds)

    def _connections(self) -> Connections:
        return self._local.get_or_make(lambda: Connections(self._endpoint, BlockingChannel, _IDLE_MAX))

    async def disconnect(self) -> None:
        if connections := self._local.pop():
            connections.close()
