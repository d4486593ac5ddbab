"""Times cancels through an observer's trading listener, in alternating windows with and without open account pages."""

import asyncio
import multiprocessing
import re
import time
from concurrent.futures import Executor, ProcessPoolExecutor
from decimal import Decimal

from devnet_node import TradingListener
from house_phases import Figures
from novation import Place
from pacing import percentiles, wait_for
from population import Population, deposit, encode, key_of
from systems import BenchError, say
from timed_cancels import WINDOWS, TimedCancels

PAGES: int = 100
# So many of the watched accounts have this many positions, and the others ten.
LARGE_ACCOUNTS: int = 5
LARGE_POSITIONS: int = 500
# The windows with pages together outlast the time after which the node renews every outlook.
WINDOW_SECONDS: int = 12
# Pages open so much before a window, and stay so much longer.
MARGIN_SECONDS: float = 2
# The seconds for which the page's script waits after an answer.
PAUSE: re.Pattern[bytes] = re.compile(rb"<span id=pause>(\d+)")
INTERVAL_MAX_SECONDS: float = 3.5
ORDERS_AT_ONCE: int = 50


def keep_pages_open(url: str, accounts: list[str], seconds: float) -> int:
    """Runs in another process, and asks as the page's script does. Counts the updates that came with their chart."""

    async def watch(number: int, account: str, deadline: float) -> int:
        listener, updates = TradingListener(url, client=f"127.1.0.{number + 1}"), 0
        # Browsers open their pages at different moments.
        await asyncio.sleep(MARGIN_SECONDS * number / len(accounts))
        while time.monotonic() < deadline:
            page = await listener.fetch(f"/account?address={account}")
            updates += b"<polyline" in page
            await asyncio.sleep(min(int(PAUSE.findall(page)[0]), deadline - time.monotonic()))
        return updates

    async def watch_all() -> int:
        deadline = time.monotonic() + seconds
        return sum(await asyncio.gather(*(watch(number, account, deadline) for number, account in enumerate(accounts))))

    return asyncio.run(watch_all())


class OpenPages:
    def __init__(self, house: Population) -> None:
        self._house: Population = house
        self._url: str = house.observer_urls[0]
        self._listener: TradingListener = TradingListener(self._url, client="127.2.0.1")
        self._accounts: list[str] = [key_of(number).public for number in range(1, PAGES + 1)]
        self._updates: int = 0

    async def measure(self) -> Figures:
        await self._enlarge_accounts()
        samples: dict[bool, list[float]] = {False: [], True: []}
        with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
            # This starts the observer's history index, which then runs in both kinds of window.
            await asyncio.wrap_future(pool.submit(keep_pages_open, self._url, self._accounts, WINDOW_SECONDS))
            for number, is_watched in enumerate(WINDOWS, 1):
                say(f"    window {number} of {len(WINDOWS)}, {PAGES * is_watched} pages")
                samples[is_watched] += await self._window(pool if is_watched else None)
        # A node could spare its cancels by answering pages seldom, or without their outlook.
        interval = PAGES * sum(WINDOWS) * (WINDOW_SECONDS + 2 * MARGIN_SECONDS) / max(1, self._updates)
        if interval > INTERVAL_MAX_SECONDS:
            raise BenchError(f"a page was updated, with its chart, only every {interval:.1f} s")
        figures = percentiles("unwatched", samples[False]) | percentiles("watched", samples[True])
        return figures | {"updateSeconds": interval}

    async def _enlarge_accounts(self) -> None:
        """The maker sells each large account a little of many options."""
        house = self._house

        async def options() -> list[dict[str, str]]:
            return list((await house.nodes[0].read("/v1/instruments", "underlying=BTC", "kind=option"))["instruments"])

        async def unmarked() -> str:
            return "options have no mark" if any(option["markPrice"] is None for option in await options()) else ""

        await wait_for(unmarked, house.patience_seconds)
        await house.withdraw_quotes()
        dear = [option for option in await options() if Decimal(option["markPrice"]) > 100][:LARGE_POSITIONS]
        keys = [key_of(number) for number in range(1, PAGES + 1, PAGES // LARGE_ACCOUNTS)]
        await house.send(house.keys["custodian"], [deposit(key, 1_000_000, number=1) for key in keys])
        for first in range(0, len(dear), ORDERS_AT_ONCE):
            prices = {row["name"]: round(Decimal(row["markPrice"]) / 5) * 5 for row in dear[first:][:ORDERS_AT_ONCE]}
            offers = [Place(name, "sell", Decimal("0.01") * len(keys), price) for name, price in prices.items()]
            await house.send(house.keys["maker1"], encode(*offers))
            for key in keys:
                await house.send(key, encode(*(Place(name, "buy", "0.01", price) for name, price in prices.items())))
        for key in keys:
            if (held := len((await house.nodes[0].read(f"/v1/accounts/{key.public}"))["positions"])) < LARGE_POSITIONS:
                raise BenchError(f"a large account has only {held} positions")

    async def _window(self, pool: Executor | None) -> list[float]:
        cancels = await TimedCancels.prepare(self._house, WINDOW_SECONDS)
        seconds = WINDOW_SECONDS + 2 * MARGIN_SECONDS
        watching = pool.submit(keep_pages_open, self._url, self._accounts, seconds) if pool else None
        await asyncio.sleep(MARGIN_SECONDS)
        latencies = await cancels.send(self._listener)
        if watching:
            self._updates += await asyncio.wrap_future(watching)
        return latencies
