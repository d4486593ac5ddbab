"""The bytes of one connection, which is all that blocking and asyncio programs handle differently."""

import ssl
import time
from typing import Protocol

# A gzip body expands at most a thousand times, so this also bounds what one read can become.
READ_BYTES_MAX: int = 64 << 10

# The path of a Unix socket, or a host and a port.
Address = str | tuple[str, int]


class Channel(Protocol):
    """A failure raises `OSError`. That is a `TimeoutError` at the `deadline`, a time of the monotonic clock."""

    async def connect(self, address: Address, deadline: float) -> None: ...

    async def start_tls(self, context: ssl.SSLContext, host: str, deadline: float) -> None: ...

    async def write(self, data: bytes, deadline: float) -> None:
        """If the peer has closed the connection, the next read tells, because a reply may have come first."""

    async def read(self, deadline: float) -> bytes:
        """At most `READ_BYTES_MAX`, and nothing at the end of the connection."""

    def is_quiet(self) -> bool:
        """Whether it is open and nothing has arrived, not even its end."""

    def close(self) -> None:
        """It never waits, and may be called at any time and more than once."""


def seconds_until(deadline: float) -> float:
    """Raises `TimeoutError` if none are left."""
    if (seconds := deadline - time.monotonic()) <= 0:
        raise TimeoutError
    return seconds
