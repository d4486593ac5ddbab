"""The HTTP/1.1 connections to one node, for blocking and for asyncio programs. Each failure raises `OSError`.

A connection carries one request at a time, and is used again only after a whole reply. Any interruption closes it,
so a reply is never taken for that of another request.

No library's client is used. That of httpx takes several times as much processor time as all else that an order needs.
With that of aiohttp an order costs half as much again as here, and it can neither block nor use a SOCKS proxy.
"""

import time
import zlib
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from weakref import WeakValueDictionary

from ._channel import Channel
from ._endpoint import Endpoint
from ._reply_parser import ReplyParser

# Well below the time after which servers close an idle connection, which could cross with a request.
_IDLE_SECONDS_MAX: int = 5
# With this, zlib expects the header and the checksum of gzip.
_GZIP_WINDOW_BITS: int = zlib.MAX_WBITS | 16


@dataclass
class Connection:
    channel: Channel
    parser: ReplyParser = field(default_factory=ReplyParser)
    idle_since: float = 0


class Reply:
    """A reply whose status and headers have arrived. At the end of its body, it gives its connection to `release`."""

    def __init__(self, connection: Connection, release: Callable[[Connection], None]) -> None:
        self.status: int = connection.parser.status
        self._headers: dict[bytes, bytes] = connection.parser.headers
        self._connection: Connection | None = connection
        self._release: Callable[[Connection], None] = release
        encoding = self._headers.get(b"content-encoding", b"identity").lower()
        # With other or nested encodings, one read could expand without limit.
        self.is_decodable: bool = encoding in (b"gzip", b"identity")
        self._gzip: zlib._Decompress | None = zlib.decompressobj(_GZIP_WINDOW_BITS) if encoding == b"gzip" else None

    def header(self, name: str) -> str | None:
        value = self._headers.get(name.lower().encode())
        return None if value is None else value.decode(errors="replace")

    async def read(self, deadline: float) -> bytes:
        """The next part of the decoded body, or nothing at its end."""
        while connection := self._connection:
            if part := self._decoded(connection.parser.take_body()):
                return part
            if connection.parser.is_complete:
                self._connection = None
                self._release(connection)
            else:
                connection.parser.feed(await connection.channel.read(deadline))
        return b""

    def close(self) -> None:
        if self._connection:
            self._connection.channel.close()

    def _decoded(self, part: bytes) -> bytes:
        if self._gzip is None or not part:
            return part
        # zlib would keep all that follows the end.
        if self._gzip.eof:
            return b""
        try:
            return self._gzip.decompress(part)
        except zlib.error as error:
            raise ConnectionError(f"the reply is not valid gzip: {error}") from None


class Connections:
    """Threads share it without a lock, because taking an idle connection is a single step."""

    def __init__(self, endpoint: Endpoint, make_channel: Callable[[], Channel], idle_max: int) -> None:
        self._endpoint: Endpoint = endpoint
        self._make_channel: Callable[[], Channel] = make_channel
        self._idle_max: int = idle_max
        self._idle: list[Connection] = []
        self._channels: WeakValueDictionary[int, Channel] = WeakValueDictionary()
        self._is_closed: bool = False

    def take_idle(self) -> Connection | None:
        with suppress(IndexError):
            while True:
                connection = self._idle.pop()
                if time.monotonic() - connection.idle_since < _IDLE_SECONDS_MAX and connection.channel.is_quiet():
                    return connection
                connection.channel.close()
        return None

    async def connect(self, deadline: float) -> Connection:
        channel = self._make_channel()
        self._channels[id(channel)] = channel
        try:
            await self._endpoint.connect(channel, deadline)
            if self._is_closed:
                raise ConnectionError("the client is closed")
        except BaseException:
            channel.close()
            raise
        return Connection(channel)

    async def exchange(self, connection: Connection, request: bytes, deadline: float) -> Reply:
        """Sends the request, and waits for the head of its reply."""
        channel, parser = connection.channel, connection.parser
        try:
            parser.expect_reply()
            await channel.write(request, deadline)
            while not parser.status:
                parser.feed(await channel.read(deadline))
            return Reply(connection, self._release)
        except BaseException:
            channel.close()
            raise

    def close(self) -> None:
        """Also ends the requests and streams that are under way."""
        self._is_closed = True
        for reference in self._channels.valuerefs():
            if channel := reference():
                channel.close()

    def _release(self, connection: Connection) -> None:
        if connection.parser.allows_reuse and len(self._idle) < self._idle_max:
            connection.idle_since = time.monotonic()
            self._idle.append(connection)
        else:
            connection.channel.close()
