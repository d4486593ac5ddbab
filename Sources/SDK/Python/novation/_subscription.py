"""One event stream over any number of connections and nodes."""

import re
import time
from collections import deque
from collections.abc import Mapping, Sequence

from ._address import account_bytes, resembles_address
from ._documents import Event, parse
from ._errors import InvalidInput, ReadError, advise, malformed_as, printable
from ._failover import Attempts, Pool
from ._frames import Frame, Frames
from ._node import Failure, Node
from ._parameters import Parameter, query_of
from ._process import ProcessLocal
from ._request import Request

# A node that follows the chain sends an event or a position every second. After this long without either, it is
# taken to be stalled or cut off. Changing nodes loses nothing, so a false alarm is harmless.
_SILENCE_SECONDS: int = 5
_SNAPSHOTS_MAX: int = 100_000
_PATH: str = "/v1/stream"


def stream_request(
    topics: Sequence[str], after: str | int | None, filters: dict[str, Parameter]
) -> tuple[dict[str, str], str | None]:
    """The query and the first cursor."""
    if not topics or "topics" in filters:
        raise InvalidInput("give at least one topic, such as trades, books or account, each as a positional argument")
    if after is not None and not re.fullmatch(r"(0|[1-9]\d*)(\.[\w.]+)?", str(after), re.ASCII):
        raise InvalidInput(f"after must be a height or an event's cursor, not {after!r}")
    # A mistyped address is refused before any node is asked.
    if isinstance(account := filters.get("account"), str) and resembles_address(account):
        filters["account"] = account_bytes(account, "account").hex()
    return query_of({**filters, "topics": topics}), None if after is None else str(after)


class Subscription:
    """Fills `pending` for one reader. Any interruption, also a fork, costs only the connection."""

    def __init__(self, pool: Pool, query: Mapping[str, str], after: str | None) -> None:
        self.pending: deque[Event] = deque()
        self.is_closed: bool = False
        self._pool: Pool = pool
        self._query: Mapping[str, str] = query
        # Of the last frame that was taken, which is ahead of the caller by `pending`.
        self._cursor: str | None = after
        self._connection: ProcessLocal[Frames] = ProcessLocal()
        self._is_open: bool = False
        # Why the account's stream will stay empty, if a node has said so.
        self._warning: str | None = None

    async def open(self) -> None:
        if self._is_open or self.is_closed:
            return
        await Attempts(self._pool).read(self._connect)
        try:
            if self._warning:
                advise(printable(self._warning))
        except Exception:
            await self.close()
            raise
        self._is_open = True

    async def close(self) -> None:
        self.is_closed = True
        self._disconnect()

    async def fill(self) -> None:
        """Waits until an event is pending, or the subscription is closed."""
        await self.open()
        # Connections that break before they deliver anything share one timeout.
        attempts: Attempts | None = None
        while not self.pending and not self.is_closed:
            frames = self._connection.get()
            if frames is None:
                attempts = attempts or Attempts(self._pool)
                await attempts.read(self._reconnect)
                continue
            is_alive = False
            try:
                if not (is_alive := await self._advance(frames)):
                    self._pool.demote(frames.node)
                attempts = None
            except Failure as failure:
                self._pool.demote(frames.node)
                if attempts:
                    attempts.failed(frames.node, failure)
            finally:
                if not is_alive:
                    self._disconnect()

    def _disconnect(self) -> None:
        if frames := self._connection.pop():
            frames.close()

    async def _reconnect(self, node: Node, seconds: float) -> None:
        try:
            await self._connect(node, seconds)
        except Failure as failure:
            # A node has served this query, so another one may serve it again.
            failure.hint = None
            raise

    async def _connect(self, node: Node, seconds: float) -> None:
        if self._cursor or self._is_open:
            # The node may have come back with another chain, where a cursor means something else.
            await self._pool.check_chain(node, seconds, again=True)
        headers = {"Last-Event-ID": self._cursor} if self._cursor else {}
        reply = await node.open(Request(_PATH, self._query, headers=headers), _SILENCE_SECONDS)
        frames = Frames(node, reply, _SILENCE_SECONDS)
        try:
            self._take(*await self._opening(frames))
        except BaseException:
            frames.close()
            raise
        self._connection.set(frames)
        self._warning = reply.header("Account-Warning")

    async def _opening(self, frames: Frames) -> list[Frame]:
        """Reads up to the first position, so that the snapshots are whole and a later break leaves no gap."""
        unpositioned = {"certificates", "greeks"} if self._query.get("instruments") else {"certificates"}
        has_positions = not unpositioned.issuperset(self._query["topics"].split(","))
        opening: list[Frame] = []
        for _ in range(_SNAPSHOTS_MAX):
            opening.append(frame := await frames.next())
            # The first position repeats the cursor, except that 0 stands for the height of the genesis.
            is_position = b"id" in frame and b"data" not in frame
            if is_position and self._cursor and self._cursor != "0" and frame[b"id"] != self._cursor.encode():
                reason = f"the stream does not resume at {self._cursor}: a proxy may have dropped Last-Event-ID"
                raise ReadError(f"{frames.node.name}: {reason}", "badResponse")
            if b"id" in frame or not has_positions:
                return opening
        raise ReadError(f"{frames.node.name}: the stream has no position", "badResponse")

    async def _advance(self, frames: Frames) -> bool:
        """Takes the next event or position, and those that arrived with it. False if the node is silent."""
        deadline = time.monotonic() + _SILENCE_SECONDS
        try:
            while not (frame := await frames.next()):
                if time.monotonic() > deadline:
                    return False
            self._take(frame, *frames.arrived())
        except Failure as failure:
            if failure.is_silent:
                return False
            raise
        except ReadError as error:
            raise Failure(str(error), error.code, is_temporary=False) from None
        return True

    def _take(self, *frames: Frame) -> None:
        """All or none."""
        events, last = [], self._cursor
        with malformed_as(ReadError, "an event"):
            for frame in frames:
                cursor = frame[b"id"].decode("ascii") if b"id" in frame else None
                if b"data" in frame:
                    events.append(Event(frame[b"event"].decode(), parse(frame[b"data"]), cursor))
                last = cursor or last
        self.pending += events
        self._cursor = last
