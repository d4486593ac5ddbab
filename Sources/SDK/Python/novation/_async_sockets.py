"""Connects a socket under asyncio. A cancellation leaves none open.

asyncio's own ways fall short. It mistakes the full backlog of a Unix socket for a connection in progress. Its race
between a host's addresses leaks sockets when it is cancelled, and other loops, such as that of uvloop, have none.
"""

import asyncio
import socket
from contextlib import suppress
from typing import Any

from ._channel import Address

_FULL_BACKLOG_PAUSE_SECONDS: float = 0.02
# RFC 8305: the time after which a host's next address is tried as well.
_NEXT_ADDRESS_SECONDS: float = 0.25

# A family, and an address in it.
_Target = tuple[socket.AddressFamily, Any]


async def connected_socket(address: Address) -> socket.socket:
    if isinstance(address, str):
        return await _connect(socket.AF_UNIX, address)
    return await _race(await _resolve(*address))


async def _resolve(host: str, port: int) -> list[_Target]:
    """The second address is of another family than the first, if there is one, because a whole family may be broken."""
    try:
        # An IP address needs no thread of the resolver.
        found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
    except socket.gaierror:
        found = await asyncio.get_running_loop().getaddrinfo(host, port, type=socket.SOCK_STREAM)
    first, *others = [(family, address) for family, _, _, _, address in found]
    return [first, *sorted(others, key=lambda target: target[0] == first[0])]


async def _race(targets: list[_Target]) -> socket.socket:
    """The first connection that succeeds, or else the error of the last attempt."""
    attempts: list[asyncio.Task[socket.socket]] = []
    try:
        while True:
            if targets:
                attempts.append(asyncio.create_task(_connect(*targets.pop(0))))
            patience = _NEXT_ADDRESS_SECONDS if targets else None
            ended, _ = await asyncio.wait(attempts, timeout=patience, return_when=asyncio.FIRST_COMPLETED)
            for attempt in ended:
                attempts.remove(attempt)
                if attempt.exception() is None or not (attempts or targets):
                    return attempt.result()
    finally:
        for attempt in attempts:
            if not attempt.cancel():
                with suppress(OSError, asyncio.CancelledError):
                    attempt.result().close()


async def _connect(family: socket.AddressFamily, address: Any) -> socket.socket:
    is_path = isinstance(address, str)
    # asyncio turns Nagle's algorithm off only if the socket names its protocol.
    connection = socket.socket(family, socket.SOCK_STREAM, 0 if is_path else socket.IPPROTO_TCP)
    try:
        connection.setblocking(False)
        if is_path:
            await _connect_to_path(connection, address)
        else:
            await asyncio.get_running_loop().sock_connect(connection, address)
    except BaseException:
        connection.close()
        raise
    return connection


async def _connect_to_path(connection: socket.socket, path: str) -> None:
    while True:
        with suppress(BlockingIOError):
            return connection.connect(path)
        await asyncio.sleep(_FULL_BACKLOG_PAUSE_SECONDS)
