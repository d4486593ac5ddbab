"""Loopback proxies that put the four validators of a devnet on three continents, or at other distances."""

import asyncio
import contextlib
import json
import tomllib
from collections import deque
from collections.abc import AsyncIterator
from functools import partial
from pathlib import Path

import systems

# Milliseconds one way, from each validator to each other one. A link with 0 gets no proxy.
Delays = tuple[tuple[int, ...], ...]

# Between Frankfurt, Virginia, Tokyo and Singapore.
DELAYS_MS: Delays = ((0, 45, 115, 80), (45, 0, 75, 110), (115, 75, 0, 35), (80, 110, 35, 0))


def one_apart(near_ms: int, far_ms: int) -> Delays:
    """Three validators that are close together, and the last one."""
    return tuple(
        tuple(0 if peer == node else far_ms if 3 in (node, peer) else near_ms for peer in range(4)) for node in range(4)
    )


def in_leader_order(delays: Delays, leaders: list[int]) -> Delays:
    """Gives the places to the validators in the order in which they lead. The last validator keeps its place.

    Each network draws its own order, and a view lasts longer if successive leaders are far apart.
    """
    nodes = range(len(leaders))
    last = leaders.index(nodes[-1])
    places = [(leaders.index(node) - last - 1) % len(leaders) for node in nodes]
    return tuple(tuple(delays[places[node]][places[peer]] for peer in nodes) for node in nodes)


class DistantLinks:
    """The links have no delay until `delay` is called."""

    def __init__(self, executable: Path, directory: Path, delays: Delays = DELAYS_MS) -> None:
        self._executable: Path = executable
        self._directory: Path = directory
        self._delays: Delays = delays
        self._is_distant: bool = False

    def delay(self) -> None:
        self._is_distant = True

    def recover(self) -> None:
        self._is_distant = False

    @contextlib.asynccontextmanager
    async def linked(self) -> AsyncIterator[None]:
        """Restarts the devnet with a proxy on each link that has a delay."""
        await self._devnet("down")
        files = [self._directory / f"node{node}/novation.toml" for node in range(len(self._delays))]
        ports = [int(tomllib.loads(file.read_text())["network"]["listen"].rpartition(":")[2]) for file in files]
        with contextlib.ExitStack() as proxies:
            for node, (file, delays) in enumerate(zip(files, self._delays, strict=True)):
                direct = [peer for peer, delay in enumerate(delays) if not delay and peer != node]
                peers = [f"{peer}@127.0.0.1:{ports[peer]}" for peer in direct]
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
        """Each timer sends the oldest bytes, so they stay in order when the delay falls."""
        loop = asyncio.get_running_loop()
        under_way: deque[bytes] = deque()
        with contextlib.closing(writer):
            while data := await reader.read(1 << 18):
                under_way.append(data)
                loop.call_later(delay_ms / 1000 if self._is_distant else 0, lambda: writer.write(under_way.popleft()))
