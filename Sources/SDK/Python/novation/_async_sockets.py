"""Connects a socket under asyncio. A cancellation leaves none open."""

import asyncio
import socket
from contextlib import suppress

from aiohappyeyeballs import start_connection

_FULL_BACKLOG_PAUSE_SECONDS: float = 0.02
# RFC 8305: the time after which a host's next address is tried as well.
_NEXT_ADDRESS_SECONDS: float = 0.25


async def connect_to_host(host: str, port: int) -> socket.socket:
    """asyncio's own race between a host's addresses leaks sockets when it is cancelled, and uvloop has none."""
    try:
        # An IP address needs no thread of the resolver.
        found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
    except socket.gaierror:
        found = await asyncio.get_running_loop().getaddrinfo(host, port, type=socket.SOCK_STREAM)
    return await start_connection(found, happy_eyeballs_delay=_NEXT_ADDRESS_SECONDS)


async def connect_to_path(path: str) -> socket.socket:
    """asyncio would mistake the full backlog of a Unix socket for a connection in progress."""
    connection = socket.socket(socket.AF_UNIX)
    try:
        connection.setblocking(False)
        while True:
            with suppress(BlockingIOError):
                connection.connect(path)
                return connection
            await asyncio.sleep(_FULL_BACKLOG_PAUSE_SECONDS)
    except BaseException:
        connection.close()
        raise
