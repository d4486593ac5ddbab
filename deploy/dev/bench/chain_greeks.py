"""Times cancels on one validator, in alternating windows with and without subscribers to a whole chain's Greeks."""

import asyncio
import contextlib
import multiprocessing
import re
import selectors
import socket
import time
from concurrent.futures import Executor, ProcessPoolExecutor
from datetime import date, timedelta
from pathlib import Path

from house_phases import Figures
from pacing import percentiles, wait_for
from population import Population
from systems import BenchError, say
from timed_cancels import WINDOWS, TimedCancels

SUBSCRIBERS: int = 50
OPTIONS: int = 1450
EXPIRIES: int = 10
WINDOW_SECONDS: int = 4
# Subscribers come so much before a window, and stay so much longer.
MARGIN_SECONDS: float = 1
EVENT: re.Pattern[bytes] = re.compile(rb'"expiry":"([^"]+)","forward":"([^"]+)","instruments":(.*)\n\n')

# The number of instruments with Greeks, by expiry and forward.
Received = dict[tuple[str, str], int]


def subscribe(path: Path, seconds: float) -> list[Received]:
    """Runs in another process. It parses afterwards, since real subscribers do that on their own machines."""
    streams: list[list[bytes]] = [[] for _ in range(SUBSCRIBERS)]
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as connections:
        for chunks in streams:
            connection = connections.enter_context(socket.socket(socket.AF_UNIX))
            connection.connect(str(path))
            connection.sendall(b"GET /v1/stream?topics=instruments,greeks&underlying=BTC HTTP/1.0\r\n\r\n")
            selector.register(connection, selectors.EVENT_READ, (connection, chunks))
        deadline = time.monotonic() + seconds
        while (left := deadline - time.monotonic()) > 0:
            for key, _ in selector.select(left):
                connection, chunks = key.data
                chunks.append(connection.recv(1 << 20))
                if not chunks[-1]:
                    raise BenchError(f"the node ended a stream that began with {b''.join(chunks)[:400]!r}")
    return [
        {(event[1].decode(), event[2].decode()): event[3].count(b'"delta":"') for event in EVENT.finditer(text)}
        for text in map(b"".join, streams)
    ]


class ChainGreeks:
    def __init__(self, house: Population) -> None:
        self._house: Population = house

    async def list_options(self) -> None:
        """Fills the devnet's chain up to `OPTIONS`. Prices must not move yet, since it adds expiries."""
        listed = {entry["name"] for entry in await self._chain("kind=option")}
        days = [date(2026, 4, 1) + timedelta(weeks=week) for week in range(EXPIRIES)]
        names = [
            f"BTC-{day.day}{day:%b%y}-{strike}-{kind}".upper()
            for strike in range(65_000, 150_000, 1000)
            for day in days
            for kind in "CP"
        ]
        missing = [name for name in names if name not in listed][: OPTIONS - len(listed)]
        for first in range(0, len(missing), 500):
            await self._house.list_options(missing[first : first + 500])

    async def measure(self) -> Figures:
        node = self._house.nodes[0]
        samples: dict[bool, list[float]] = {False: [], True: []}
        await wait_for(self._unmarked, 60)
        with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
            await asyncio.wrap_future(pool.submit(time.sleep, 0))
            for number, is_read in enumerate(WINDOWS, 1):
                say(f"    window {number} of {len(WINDOWS)}, {SUBSCRIBERS * is_read} subscribers: pid {node.pid}")
                samples[is_read] += await self._window(pool if is_read else None)
        figures = percentiles("unread", samples[False]) | percentiles("read", samples[True])
        return figures | {"options": len(await self._chain("kind=option"))}

    async def _chain(self, *filters: str) -> list[dict[str, str]]:
        return list((await self._house.nodes[0].read("/v1/instruments", "underlying=BTC", *filters))["instruments"])

    async def _unmarked(self) -> str:
        count = sum(entry["markPrice"] is None for entry in await self._chain())
        return f"{count} instruments have no mark" if count else ""

    async def _window(self, pool: Executor | None) -> list[float]:
        node = self._house.nodes[0]
        cancels = await TimedCancels.prepare(self._house, WINDOW_SECONDS)
        reading = pool.submit(subscribe, node.socket, WINDOW_SECONDS + 2 * MARGIN_SECONDS) if pool else None
        await asyncio.sleep(MARGIN_SECONDS)
        first = (await node.read("/v1/status"))["height"]
        latencies = await cancels.send(node)
        last = (await node.read("/v1/status"))["height"]
        if reading:
            await self._check(await asyncio.wrap_future(reading), first, last)
        return latencies

    async def _check(self, subscribers: list[Received], first: int, last: int) -> None:
        """Each must have every instrument's Greeks at every forward that became final in the window."""
        expiries = [entry["expiry"] for entry in await self._chain()]
        due: Received = {}
        async with contextlib.aclosing(self._house.nodes[0].events("marks", "price", first)) as prices:
            while (price := await anext(prices))["height"] <= last:
                if price["underlying"] == "BTC" and price["expiry"]:
                    due[price["expiry"], price["price"]] = expiries.count(price["expiry"])
        if sum(due.values()) < OPTIONS * (WINDOW_SECONDS - 1):
            raise BenchError(f"only {len(due)} forwards moved in {WINDOW_SECONDS} s")
        for received in subscribers:
            if missed := due.items() - received.items():
                raise BenchError(f"a subscriber missed {len(missed)} of {len(due)} events, such as {min(missed)}")
