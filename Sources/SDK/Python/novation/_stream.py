"""One event stream over any number of connections and nodes."""

import time
from collections import deque
from collections.abc import Generator, Mapping
from typing import Self

from ._documents import Event, parse
from ._errors import ReadError, malformed_as
from ._failover import Attempts, Pool
from ._node import REPLY_BYTES_MAX, Failure, Node, Request

# A node that follows the chain sends an event or a position every second. After this long without either, it is
# taken to be stalled or cut off. Changing nodes loses nothing, so a false alarm is harmless.
_SILENCE_SECONDS: int = 5
_TOPICS_WITHOUT_POSITIONS: frozenset[str] = frozenset({"certificates", "greeks"})
_SNAPSHOTS_MAX: int = 100_000

# The fields of one server-sent event. A keep-alive has none, and a position has only an `id`.
Frame = dict[bytes, bytes]


class Stream:
    """An endless iterator of events, for one thread. It misses and repeats no event that has a cursor.

    It raises `ReadError` if no node serves it for the client's timeout. Iterating again then resumes it.
    """

    def __init__(self, pool: Pool, query: Mapping[str, str], after: str | None) -> None:
        self._pool: Pool = pool
        self._query: Mapping[str, str] = query
        # Of the last frame that was read, which is ahead of the caller only by snapshots.
        self._cursor: str | None = after
        self._pending: deque[Event] = deque()
        self._connection: tuple[Node, Generator[Frame, None, None]] | None = None
        self._is_closed: bool = False
        Attempts(pool).read(self._connect)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Event:
        # Connections that break before they deliver anything share one timeout.
        attempts: Attempts | None = None
        while not self._is_closed:
            if self._pending:
                return self._pending.popleft()
            if self._connection is None:
                attempts = attempts or Attempts(self._pool)
                attempts.read(self._connect)
                continue
            node, frames = self._connection
            self._connection = None
            try:
                if self._advance(frames):
                    self._connection = node, frames
                else:
                    self._pool.demote(node)
                attempts = None
            except Failure as failure:
                self._pool.demote(node)
                if attempts:
                    attempts.failed(node, failure)
            finally:
                if self._connection is None:
                    frames.close()
        raise StopIteration

    def close(self) -> None:
        self._is_closed = True
        if self._connection:
            self._connection[1].close()

    def _connect(self, node: Node, _seconds: float) -> None:
        """Reads up to the first position, so that the snapshots are whole and a later break leaves no gap."""
        headers = {"Last-Event-ID": self._cursor} if self._cursor else {}
        frames = _frames(node, Request("/v1/stream", self._query, headers=headers))
        has_positions = not _TOPICS_WITHOUT_POSITIONS.issuperset(self._query["topics"].split(","))
        try:
            for _, frame in zip(range(_SNAPSHOTS_MAX), frames, strict=False):
                # The first position repeats the cursor, except that 0 stands for the height of the genesis.
                is_position = b"id" in frame and b"data" not in frame
                if is_position and self._cursor and self._cursor != "0" and frame[b"id"] != self._cursor.encode():
                    reason = "a proxy may have dropped Last-Event-ID"
                    raise ReadError(
                        f"{node.name}: the stream does not resume at {self._cursor}: {reason}", "badResponse"
                    )
                self._take(frame)
                if b"id" in frame or not has_positions:
                    self._connection = node, frames
                    return
            raise ReadError(f"{node.name}: the stream has no position", "badResponse")
        finally:
            if self._connection is None:
                frames.close()
                self._pending.clear()

    def _advance(self, frames: Generator[Frame, None, None]) -> bool:
        """Takes the next event or position. False if the node is silent."""
        deadline = time.monotonic() + _SILENCE_SECONDS
        try:
            while not (frame := next(frames)):
                if time.monotonic() > deadline:
                    return False
        except Failure as failure:
            if failure.is_silent:
                return False
            raise
        try:
            self._take(frame)
        except ReadError as error:
            raise Failure(str(error), error.code, is_temporary=False) from None
        return True

    def _take(self, frame: Frame) -> None:
        with malformed_as(ReadError, "an event"):
            cursor = frame[b"id"].decode("ascii") if b"id" in frame else None
            if b"data" in frame:
                self._pending.append(Event(frame[b"event"].decode(), parse(frame[b"data"]), cursor))
            self._cursor = cursor or self._cursor


def _frames(node: Node, request: Request) -> Generator[Frame, None, None]:
    """Only whole frames. Raises `Failure` at the end of the connection."""
    with node.open(request, _SILENCE_SECONDS) as response:
        buffer = bytearray()
        for chunk in response.iter_bytes():
            searched = max(0, len(buffer) - 1)
            buffer += chunk
            while (end := buffer.find(b"\n\n", searched)) >= 0:
                lines = (line.partition(b":") for line in bytes(buffer[:end]).split(b"\n"))
                del buffer[: end + 2]
                searched = 0
                yield {name: value.removeprefix(b" ") for name, _, value in lines if name}
            if len(buffer) > REPLY_BYTES_MAX:
                raise Failure(f"{node.name}: an event is too long", "badResponse", is_temporary=False)
    raise Failure(f"{node.name}: the stream ended", "unreachable", is_temporary=True)
