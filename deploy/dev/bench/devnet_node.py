"""One node of a devnet: its API socket, its trading listener and its process.

The Python package's client needs a thread for each request under way, and would take processor time from the nodes.
"""

import abc
import asyncio
import contextlib
import json
import os
import re
import socket
import time
from collections.abc import AsyncGenerator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from systems import BenchError

# Half of `limits.connections`. With few, requests would queue here when the node is slow.
CONNECTIONS: int = 2048
# Half of `limits.idle_timeout`.
IDLE_SECONDS: int = 30
REPLY_SECONDS: int = 150


class Listener(abc.ABC):
    """HTTP requests over connections that are kept open."""

    def __init__(self, name: str, headers: str = "") -> None:
        self._name: str = name
        self._headers: str = headers
        self._idle: list[tuple[asyncio.StreamReader, asyncio.StreamWriter, float]] = []
        self._slots: asyncio.Semaphore = asyncio.Semaphore(CONNECTIONS)

    async def request(self, path: str, body: bytes = b"", kind: str = "octet-stream") -> tuple[int, bytes]:
        """The status and body of a GET, or of a POST of `body`."""
        head = f"{'POST' if body else 'GET'} {path} HTTP/1.1\r\nHost: node\r\n{self._headers}"
        if body:
            head += f"Content-Type: application/{kind}\r\nContent-Length: {len(body)}\r\n"
        async with self._slots, asyncio.timeout(REPLY_SECONDS):
            reader, writer = await self._connection()
            writer.write(f"{head}\r\n".encode() + body)
            headers = await reader.readuntil(b"\r\n\r\n")
            length = headers.lower().partition(b"content-length:")[2].partition(b"\r")[0]
            reply = await reader.readexactly(int(length))
            self._idle.append((reader, writer, time.monotonic()))
        return int(headers.split()[1]), reply

    async def fetch(self, path: str, body: bytes = b"", kind: str = "octet-stream") -> bytes:
        """The body of a request that has to succeed."""
        status, reply = await self.request(path, body, kind)
        if status != 200:
            raise BenchError(f"{self._name} answered {path} with {status}: {reply[:400].decode()}")
        return reply

    async def read(self, path: str, *parameters: str) -> Any:
        return json.loads(await self.fetch("&".join([f"{path}?consistency=local", *parameters])))

    async def events(self, topic: str, name: str, after: int) -> AsyncGenerator[Any, None]:
        """The events of one name after a height. Resumes a stream that the node ends for being behind."""
        cursor, wanted, is_wanted = str(after), f"event: {name}\n".encode(), False
        while True:
            reader, writer = await self._connection()
            with contextlib.closing(writer):
                writer.write(f"GET /v1/stream?topics={topic} HTTP/1.0\r\nLast-Event-ID: {cursor}\r\n\r\n".encode())
                if b" 200 " not in (status := await reader.readline()):
                    raise BenchError(f"{self._name} refused the stream of {topic}: {status.decode()}")
                async for line in reader:
                    if line.startswith(b"id:"):
                        cursor = line[3:].strip().decode()
                    elif line.startswith(b"event:"):
                        is_wanted = line == wanted
                    elif is_wanted and line.startswith(b"data:"):
                        yield json.loads(line[5:])

    async def _connection(self) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        while self._idle:
            reader, writer, since = self._idle.pop()
            if time.monotonic() - since < IDLE_SECONDS and not reader.at_eof():
                return reader, writer
            writer.close()
        return await self._connect()

    @abc.abstractmethod
    async def _connect(self) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]: ...


class TradingListener(Listener):
    """A devnet trusts the loopback address as a proxy, so each `client` address gets limits of its own."""

    def __init__(self, url: str, client: str) -> None:
        super().__init__(url, f"X-Forwarded-For: {client}\r\n")
        self._url: str = url

    async def _connect(self) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        address = urlsplit(self._url)
        return await asyncio.open_connection(address.hostname, address.port)


class DevnetNode(Listener):
    def __init__(self, home: Path) -> None:
        super().__init__(home.name)
        self.home: Path = home
        self.socket: Path = home / "novation.sock"

    async def _connect(self) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        connection = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        while True:
            try:
                connection.connect(str(self.socket))
                return await asyncio.open_unix_connection(sock=connection)
            except BlockingIOError:
                # A stalled node's backlog is full, which asyncio would mistake for a connection in progress.
                await asyncio.sleep(0.05)

    @property
    def pid(self) -> int:
        return int((self.home / "pid").read_text().split()[0])

    def processor_seconds(self) -> float:
        user, system = Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")

    def anonymous_megabytes(self) -> float:
        return int(re.findall(r"RssAnon:\s*(\d+)", Path(f"/proc/{self.pid}/status").read_text())[0]) * 1024 / 1e6

    def disk_megabytes(self) -> float:
        """Of the ledger and the history index."""
        return sum(file.stat().st_blocks for file in (self.home / "ledger").rglob("*.mdb")) * 512 / 1e6
