"""What a large house on one validator goes through while a client times its cancels."""

import asyncio
import contextlib
import json
import time
from collections.abc import Coroutine
from datetime import datetime, timedelta

from devnet_node import DevnetNode
from novation import Cancel, Place
from pacing import SAMPLES_MIN, paced, percentiles, wait_for
from population import FUTURE, INDEX, LEVERAGED_CONTRACTS, LEVERAGED_EVERY, OPTIONS, Population, encode, key_of
from systems import BenchError, say

Figures = dict[str, float]

# No whole number, so that cancels meet every moment of a price round.
CANCELS_PER_SECOND: float = 97.3
# Enough for a stall of five seconds. The margin of many more would slow the small house, and flatter the ratios.
RESTING_ORDERS: int = 500
REFILL_ORDERS: int = 10
STEADY_SECONDS: int = 15
SCRAPE_SECONDS: int = 5
FALLEN_INDEX: int = INDEX * 84 // 100
EXPIRING: tuple[str, ...] = OPTIONS[:3]


class HousePhases:
    def __init__(self, house: Population, scrapes: bool) -> None:
        self._house: Population = house
        self._node: DevnetNode = house.nodes[0]
        self._scrapes: bool = scrapes
        self._orders: asyncio.Queue[int] = asyncio.Queue()

    async def steady(self) -> Figures:
        await self._prepare()
        figures = await self._cancel_during("steady", asyncio.sleep(STEADY_SECONDS))
        if calls := (await self._node.read("/v1/status"))["totals"]["marginCalls"]:
            raise BenchError(f"steady prices caused {calls:,} margin calls")
        return figures

    async def report(self) -> Figures:
        """Of a day that holds every opening trade, in all formats."""
        peak: Figures = {}

        async def write() -> None:
            peak["reportPeakMegabytes"] = await asyncio.to_thread(self._house.report, cut_off.isoformat())

        await self._prepare()
        now = datetime.fromisoformat((await self._node.read("/v1/oracle"))["marketTime"])
        cut_off = now.replace(second=0, microsecond=0) + timedelta(minutes=1)
        say(f"    {60 - now.second} s to the cut-off")
        await asyncio.sleep(63 - now.second)
        return await self._cancel_during("report", write()) | peak

    async def ranking(self) -> Figures:
        """Of all accounts by margin use, through every page."""
        first: Figures = {}

        async def read() -> None:
            began = time.monotonic()
            page = await self._node.read("/v1/accounts", "limit=1000", "sort=marginUse")
            first["rankingFirstPageSeconds"] = time.monotonic() - began
            listed = [entry["account"] for entry in page["accounts"]]
            while page["next"]:
                page = await self._node.read("/v1/accounts", "limit=1000", f"cursor={page['next']}")
                listed += [entry["account"] for entry in page["accounts"]]
            if not self._house.accounts <= len(set(listed)) == len(listed):
                raise BenchError(f"the list has {len(listed):,} entries for {len(set(listed)):,} accounts")

        await self._prepare()
        return await self._cancel_during("ranking", read()) | first

    async def bid_for_the_fall(self) -> set[str]:
        """The maker bids at the fallen index for all that the leveraged accounts hold. Gives those accounts."""
        house = self._house
        leveraged = {key_of(account).public for account in range(0, house.accounts, LEVERAGED_EVERY)}
        await house.withdraw_quotes()
        bid = Place(FUTURE, "buy", len(leveraged) * LEVERAGED_CONTRACTS, FALLEN_INDEX)
        await house.send(house.keys["maker1"], encode(bid))
        return leveraged

    async def fall(self) -> Figures:
        await self._prepare()
        leveraged = await self.bid_for_the_fall()
        before = await self._node.read("/v1/status")
        figures = await self._cancel_during("fall", self.liquidate(leveraged, before["height"]))
        trades = (await self._node.read("/v1/status"))["totals"]["trades"] - before["totals"]["trades"]
        if trades < len(leveraged):
            raise BenchError(f"{len(leveraged):,} liquidations made only {trades:,} trades")
        return figures | {"fallAccounts": len(leveraged), "fallTrades": trades}

    async def restart(self) -> Figures:
        """From the request to stop until a transaction is final again."""
        began = time.monotonic()
        await self._restart()
        await self._house.withdraw_quotes()
        return {"restartSeconds": time.monotonic() - began, "restartMegabytes": self._node.anonymous_megabytes()}

    async def expiry(self) -> Figures:
        """Nobody knows at genesis how long the accounts take to open, so a restart moves the clock near the expiry."""
        house = self._house
        await self._prepare()
        # The jump is a price outage, whose grace would cover the expiry.
        await house.decide("governance.noticeSeconds", 1)
        await house.decide("liquidation.graceSeconds", 0)
        await wait_for(self._grace, house.patience_seconds)
        await self._restart(int(await self._seconds_to_expiry()) - 15 - house.accounts // 4000)
        holders = sum(held.issuperset(EXPIRING) for held in await house.sample_holdings())
        seconds = await self._seconds_to_expiry()
        if holders == 0:
            raise BenchError("no account holds the options that are to expire")
        if seconds < 3:
            raise BenchError("the restart took until the expiry")
        say(f"    {seconds:.0f} s to the expiry")
        await asyncio.sleep(seconds - 2)
        figures = await self._cancel_during("expiry", wait_for(self._unsettled, house.patience_seconds))
        if any(held.intersection(EXPIRING) for held in await house.sample_holdings()):
            raise BenchError("accounts still hold expired options")
        return figures

    async def _restart(self, ahead_seconds: int = 0) -> None:
        # A devnet's node begins with synthetic prices near this index, which must not become a second fall.
        self._house.index = INDEX
        await self._house.restart(ahead_seconds)

    async def _seconds_to_expiry(self) -> float:
        expiry = (await self._node.read(f"/v1/instruments/{EXPIRING[0]}"))["instrument"]["expiry"]
        # Market time is that of the last block, so make one.
        await self._house.withdraw_quotes()
        now = (await self._node.read("/v1/oracle"))["marketTime"]
        return (datetime.fromisoformat(expiry) - datetime.fromisoformat(now)).total_seconds()

    async def _grace(self) -> str:
        seconds = (await self._node.read("/v1/genesis"))["liquidation"]["graceSeconds"]
        return f"the grace is still {seconds} s" if seconds else ""

    async def _unsettled(self) -> str:
        for name in EXPIRING:
            option = (await self._node.read(f"/v1/instruments/{name}"))["instrument"]
            if option["settlementPrice"] is None or float(option["openInterest"]):
                return f"{name} is {option['state']}, with {option['openInterest']} contracts open"
        # Payments go from the oldest account to the newest.
        newest = await self._node.read(f"/v1/accounts/{key_of(self._house.accounts - 1).public}")
        if any(position["instrument"] in EXPIRING for position in newest["positions"]):
            return "the newest account is not paid yet"
        return ""

    async def liquidate(self, leveraged: set[str], height: int) -> None:
        waiting = set(leveraged)

        async def missing() -> str:
            return f"{len(waiting):,} of {len(leveraged):,} liquidations have not ended" if waiting else ""

        self._house.index = FALLEN_INDEX
        endings = self._node.events("liquidations", "liquidationEnded", height)
        async with asyncio.TaskGroup() as tasks, contextlib.aclosing(endings):
            progress = tasks.create_task(wait_for(missing, self._house.patience_seconds))
            while waiting:
                account = (await anext(endings))["account"]
                if account not in leveraged:
                    raise BenchError(f"the fall liquidated {account}, which is not leveraged")
                waiting.discard(account)
            progress.cancel()

    async def _prepare(self) -> None:
        while self._orders.qsize() < RESTING_ORDERS:
            await self._refill()
        await self._house.await_history()

    async def _refill(self) -> None:
        """In another underlying, where no liquidation can fill them."""
        bids = encode(Place("ETH-22APR26", "buy", "0.001", 3000)) * REFILL_ORDERS
        for order in json.loads(await self._house.send(self._house.keys["bob"], bids))["orders"]:
            self._orders.put_nowait(int(order["id"]))

    async def _cancel_during(self, phase: str, event: Coroutine[None, None, None]) -> Figures:
        """Cancels until the event is over and the samples suffice."""

        async def cancel(number: int) -> None:
            if number % REFILL_ORDERS == 0:
                tasks.create_task(self._refill())
            if self._scrapes and number % int(SCRAPE_SECONDS * CANCELS_PER_SECOND) == 0:
                tasks.create_task(self._node.fetch("/metrics"))
            await self._house.send(self._house.keys["bob"], encode(Cancel(order=await self._orders.get())))

        def is_due(number: int) -> bool:
            return seconds is None or number < SAMPLES_MIN

        say(f"    measuring {phase}: pid {self._node.pid}")
        seconds: float | None = None
        began, processor = time.monotonic(), self._node.processor_seconds()
        async with asyncio.TaskGroup() as tasks:
            cancels = tasks.create_task(paced(CANCELS_PER_SECOND, cancel, is_due))
            await event
            seconds = time.monotonic() - began
        return percentiles(phase, cancels.result()) | {
            f"{phase}Seconds": seconds,
            f"{phase}Cores": (self._node.processor_seconds() - processor) / (time.monotonic() - began),
            f"{phase}Megabytes": self._node.anonymous_megabytes(),
        }
