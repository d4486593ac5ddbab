"""Loopback proxies that put the four validators of a devnet on three continents."""

import asyncio
import contextlib
import json
import tomllib
from collections.abc import AsyncIterator
from functools import partial
from pathlib import Path

import systems

# One way, between Frankfurt, Virginia, Tokyo and Singapore.
DELAYS_MS: tuple[tuple[int, ...], ...] = ((0, 45, 115, 80), (45, 0, 75, 110), (115, 75, 0, 35), (80, 110, 35, 0))


class DistantLinks:
    """The links have no delay until `delay` is called."""

    def __init__(self, executable: Path, directory: Path) -> None:
        self._executable: Path = executable
        self._directory: Path = directory
        self._is_distant: bool = False

    def delay(self) -> None:
        self._is_distant = True

    @contextlib.asynccontextmanager
    async def linked(self) -> AsyncIterator[None]:
        """Restarts the devnet with a proxy on each link."""
        await self._devnet("down")
        files = [self._directory / f"node{node}/novation.toml" for node in range(len(DELAYS_MS))]
        ports = [int(tomllib.loads(file.read_text())["network"]["listen"].rpartition(":")[2]) for file in files]
        with contextlib.ExitStack() as proxies:
            for file, delays in zip(files, DELAYS_MS, strict=True):
                peers = []
                for peer in (peer for peer, delay in enumerate(delays) if delay):
                    proxy = await asyncio.start_server(partial(self._link, ports[peer], delays[peer]), "127.0.0.1", 0)
                    proxies.callback(proxy.close)
                    peers.append(f"{peer}@127.0.0.1:{proxy.sockets[0].getsockname()[1]}")
                file.write_text(file.read_text().replace("\npeers = []", f"\npeers = {json.dumps(peers)}"))
            await self._devnet("up", "--detach")
            yield

    async def _devnet(self, *words: str) -> None:
        await asyncio.to_thread(systems.run, [self._executable, "devnet", *words, "--dir", self._directory], 600)

    async def _link(self, port: int, delay_ms: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        # A node dials again if its peer is not up yet. Python 3.11 would log the cancellation at the end of a run.
        with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.CancelledError):
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port)
            await asyncio.gather(self._carry(reader, far_writer, delay_ms), self._carry(far_reader, writer, delay_ms))

    async def _carry(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, delay_ms: int) -> None:
        """The delay never falls, so bytes stay in order."""
        with contextlib.closing(writer):
            while data := await reader.read(1 << 18):
                asyncio.get_running_loop().call_later(delay_ms / 1000 if self._is_distant else 0, writer.write, data)
