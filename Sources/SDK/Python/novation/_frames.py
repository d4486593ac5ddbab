"""The server-sent events of one connection."""

import time
from collections import deque
from collections.abc import Iterator

from ._connections import Reply
from ._node import REPLY_BYTES_MAX, Failure, Node

# The fields of one server-sent event. A keep-alive has none, and a position has only an `id`.
Frame = dict[bytes, bytes]


class Frames:
    def __init__(self, node: Node, reply: Reply, silence_seconds: float) -> None:
        self.node: Node = node
        self._reply: Reply = reply
        self._silence_seconds: float = silence_seconds
        self._whole: deque[bytes] = deque()
        self._rest: bytearray = bytearray()

    def arrived(self) -> Iterator[Frame]:
        """Takes the frames that need no waiting."""
        while self._whole:
            yield _fields(self._whole.popleft())

    async def next(self) -> Frame:
        """Only whole frames. Raises `Failure` at the end of the connection, and if the node is silent."""
        while not self._whole:
            if len(self._rest) > REPLY_BYTES_MAX:
                raise Failure(f"{self.node.name}: an event is too long", "badResponse", is_temporary=False)
            if not (chunk := await self.node.read(self._reply, time.monotonic() + self._silence_seconds)):
                raise Failure(f"{self.node.name}: the stream ended", "unreachable", is_temporary=True)
            searched = max(0, len(self._rest) - 1)
            self._rest += chunk
            if (end := self._rest.rfind(b"\n\n", searched)) >= 0:
                self._whole.extend(bytes(self._rest[:end]).split(b"\n\n"))
                del self._rest[: end + 2]
        return _fields(self._whole.popleft())

    def close(self) -> None:
        self._reply.close()


def _fields(text: bytes) -> Frame:
    frame = {}
    for line in text.split(b"\n"):
        name, _, value = line.partition(b":")
        if name:
            frame[name] = value.removeprefix(b" ")
    return frame
