"""The connection to a network, for blocking and for asyncio programs: reads, streams and signed transactions."""

from collections.abc import Generator
from typing import Any, Self

from ._async_node import AsyncNode
from ._blocking_node import BlockingNode
from ._calls import Asynchronous, Blocking, run_blocking
from ._key import FilePath
from ._parameters import Parameter
from ._queries import Queries
from ._stream import AsyncStream, Stream
from ._subscription import stream_request


class Client(Queries, Blocking):
    """Talks to one or more nodes of a network, each given as a URL or the path of a Unix socket. Threads can share it.

    The receipts of a URL are verified under `group_key`, or else under the first key that this user has seen for its
    network. Either key is only the start: the client follows its successions, and never accepts a retired key again.
    With `proof=False` they are the node's word. `ca_file` replaces the system's certificates.
    A call tries the nodes in turn for `timeout` seconds. The constructor fails at once if all are down.
    After a fork or pickling, each process opens and closes connections of its own.
    """

    _node_type: type[BlockingNode] = BlockingNode

    def __init__(
        self,
        *nodes: FilePath,
        chain_id: str | None = None,
        group_key: str | None = None,
        ca_file: FilePath | None = None,
        timeout: float = 30,
        proof: bool | None = None,
    ) -> None:
        super().__init__(self._node_type, nodes, chain_id, group_key, ca_file, timeout, proof)
        run_blocking(self._open())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        run_blocking(self._close())

    def stream(self, *topics: str, after: str | int | None = None, **filters: Parameter) -> Stream:
        """Subscribes to topics of `/v1/stream`, with filters such as `account` and `instruments`.

        It starts now, or `after` a height or the cursor of an event from a stream with the same topics and filters.
        """
        return Stream(self._pool, *stream_request(topics, after, filters))


class AsyncClient(Queries, Asynchronous):
    """`Client` for asyncio. Tasks can share it, and any call can be cancelled.

    It connects in `async with`, when it is awaited, or at its first read or transaction. Only then does it have its
    `chain_id` and `underlyings`.
    """

    def __init__(
        self,
        *nodes: FilePath,
        chain_id: str | None = None,
        group_key: str | None = None,
        ca_file: FilePath | None = None,
        timeout: float = 30,
        proof: bool | None = None,
    ) -> None:
        super().__init__(AsyncNode, nodes, chain_id, group_key, ca_file, timeout, proof)

    def __await__(self) -> Generator[Any, None, Self]:
        return self.__aenter__().__await__()

    async def __aenter__(self) -> Self:
        await self._open()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        await self._close()

    def stream(self, *topics: str, after: str | int | None = None, **filters: Parameter) -> AsyncStream:
        """As `Client.stream`. It subscribes in `async with`, when it is awaited, or when it is first iterated."""
        return AsyncStream(self._pool, *stream_request(topics, after, filters))
