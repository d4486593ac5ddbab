"""The connections of a `Client` to one node. These coroutines block, and never suspend."""

import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager

import httpx

from ._calls import run_blocking
from ._deadline import transport, within
from ._endpoint import Endpoint
from ._node import Node, Reply, Request
from ._process import ProcessLocal


class BlockingNode(Node):
    def __init__(self, endpoint: Endpoint) -> None:
        super().__init__(endpoint)
        self._clients: ProcessLocal[httpx.Client] = ProcessLocal()

    def __del__(self) -> None:
        # A process pool unpickles a client for every task, and nobody closes those.
        run_blocking(self.disconnect())

    @staticmethod
    async def sleep(seconds: float) -> None:
        time.sleep(seconds)

    @staticmethod
    @asynccontextmanager
    async def _within(seconds: float) -> AsyncIterator[None]:
        with within(seconds):
            yield

    @property
    def _http(self) -> httpx.Client:
        return self._clients.get_or_make(self._make_client)

    def _make_client(self) -> httpx.Client:
        return httpx.Client(transport=transport(**self._endpoint.transport_options), **self._endpoint.client_options)

    async def _send(self, request: Request, seconds: float) -> Reply:
        http = self._http
        return _BlockingReply(http.send(request.build(http, seconds), stream=True))

    async def disconnect(self) -> None:
        if http := self._clients.pop():
            http.close()


class _BlockingReply:
    def __init__(self, response: httpx.Response) -> None:
        self.head: httpx.Response = response
        self._chunks: Iterator[bytes] = response.iter_bytes()

    async def read(self) -> bytes:
        return next(self._chunks, b"")

    async def close(self) -> None:
        self.head.close()
