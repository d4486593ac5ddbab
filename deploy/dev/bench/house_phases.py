"""What a large house on one validator goes through while a client times its cancels."""

import asyncio
import contextlib
import json
import time
from collections.abc import Coroutine
from datetime import datetime, timedelta
from decimal import Decimal

from devnet_node import DevnetNode
from novation import Cancel, Place
from pacing import SAMPLES_MIN, paced, percentiles, wait_for
from population import (
    CLOCK_START,
    FUTURE,
    INDEX,
    LEVERAGED_CONTRACTS,
    LEVERAGED_EVERY,
    OPTIONS,
    Population,
    encode,
    key_of,
)
from price_age import PriceAge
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
PRICE_READ_SECONDS: float = 0.2
SETTLING_SECONDS: int = 4
# From the end of a restart to the expiry, without a grace and in the phase `outage`.
EXPIRY_LEAD_SECONDS: int = 15
OUTAGE_LEAD_SECONDS: int = 45
# The default of LIQ-2. With the largest error, the expiry still comes 5 s before the grace ends.
GRACE_SECONDS: int = 60
OUTAGE_LEAD_ERROR_SECONDS: int = 10


def seconds_of(timestamp: str) -> float:
    return datetime.fromisoformat(timestamp).timestamp()


class HousePhases:
    def __init__(self, house: Population, scrapes: bool) -> None:
        self._house: Population = house
        self._node: DevnetNode = house.nodes[0]
        self._scrapes: bool = scrapes
        self._orders: asyncio.Queue[int] = asyncio.Queue()
        self._start_seconds: float = 0
        # These two are on the node's clock.
        self._started_at: float = 0
        self._expiry_time: float = 0

    async def start(self, stopped_at: float) -> Figures:
        """Starts a stopped house, whose clock goes on where it stopped. Ends once a transaction is final."""
        house, began = self._house, time.monotonic()
        await house.start(at=stopped_at)
        await house.withdraw_quotes()
        self._start_seconds = time.monotonic() - began
        self._started_at = house.now()
        megabytes = self._node.anonymous_megabytes()
        status = await self._node.read("/v1/status")
        if status["protocolVersion"] != status["newestProtocolVersion"]:
            raise BenchError(f"the house is at version {status['protocolVersion']}, which is not the node's newest")
        genesis = json.loads((self._node.home.parent / "genesis.json").read_text())
        expiry = (await self._node.read(f"/v1/instruments/{EXPIRING[0]}"))["instrument"]["expiry"]
        self._expiry_time = seconds_of(genesis["time"]) + seconds_of(expiry) - seconds_of(CLOCK_START)
        return {
            "version": status["protocolVersion"],
            "startSeconds": self._start_seconds,
            "restartMegabytes": megabytes,
        }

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
        await self._house.move_index(FALLEN_INDEX)
        figures = await self._cancel_during("fall", self.await_liquidations(leveraged, before["height"]))
        trades = (await self._node.read("/v1/status"))["totals"]["trades"] - before["totals"]["trades"]
        if trades < len(leveraged):
            raise BenchError(f"{len(leveraged):,} liquidations made only {trades:,} trades")
        return figures | {"fallAccounts": len(leveraged), "fallTrades": trades}

    async def restart(self) -> Figures:
        """Stops the node. A restart takes as long as this stop and the start before the phases together."""
        began = time.monotonic()
        await self._house.stop()
        seconds = time.monotonic() - began
        return {"stopSeconds": seconds, "restartSeconds": seconds + self._start_seconds}

    async def expiry(self) -> Figures:
        """A restart moves the clock near the expiry. The house has no grace, so that outage changes nothing else."""
        # A devnet's node begins with synthetic prices near this index, which must not become a second fall.
        self._house.index = INDEX
        # This start may take somewhat longer than the first.
        await self._restart_before_expiry(1.2 * self._start_seconds + EXPIRY_LEAD_SECONDS)
        return await self._expire("expiry")

    async def outage(self) -> Figures:
        """The index falls while the node is down. Its grace then keeps the margin calls open when the expiry comes."""
        house = self._house
        await house.set_grace(GRACE_SECONDS)
        before = (await self._node.read("/v1/status"))["totals"]
        await house.stop()
        house.index = FALLEN_INDEX
        await self._restart_before_expiry(self._start_seconds + OUTAGE_LEAD_SECONDS)
        lead = self._expiry_time - self._started_at
        if abs(lead - OUTAGE_LEAD_SECONDS) > OUTAGE_LEAD_ERROR_SECONDS:
            raise BenchError(f"the expiry comes {lead:.0f} s after the restart, as two starts took unequal times")
        say(f"    {lead:.0f} s to the expiry, with margin calls")
        await asyncio.sleep(self._expiry_time - house.now() - 5)
        calls = (await self._node.read("/v1/status"))["totals"]["marginCalls"] - before["marginCalls"]
        if calls < (leveraged := len(range(0, house.accounts, LEVERAGED_EVERY))):
            raise BenchError(f"{leveraged:,} leveraged accounts got only {calls:,} margin calls")
        oldest = await self._node.read(f"/v1/accounts/{key_of(0).public}")
        if not any(
            held["instrument"] == FUTURE and Decimal(held["quantity"]) == LEVERAGED_CONTRACTS
            for held in oldest["positions"]
        ):
            raise BenchError("a leveraged account was liquidated during the grace")
        return await self._expire("outage") | {"outageLeadSeconds": lead, "outageMarginCalls": calls}

    async def _restart_before_expiry(self, seconds: float) -> None:
        await self._house.stop()
        await self._house.start(at=self._expiry_time - seconds)
        await self._house.withdraw_quotes()
        self._started_at = self._house.now()
        await self._prepare()
        if not any(held.issuperset(EXPIRING) for held in await self._house.sample_holdings()):
            raise BenchError("no account holds the options that are to expire")

    async def _expire(self, phase: str) -> Figures:
        house = self._house
        seconds = self._expiry_time - house.now()
        if seconds < 3:
            raise BenchError("the restart took until the expiry")
        say(f"    {seconds:.0f} s to the expiry")
        await asyncio.sleep(seconds - 2)
        figures = await self._cancel_during(phase, wait_for(self._unsettled, house.patience_seconds))
        if any(held.intersection(EXPIRING) for held in await house.sample_holdings()):
            raise BenchError("accounts still hold expired options")
        return figures

    async def _priced_at(self) -> float:
        """The time of the oldest index. The surfaces come in the same observations."""
        return min(seconds_of(entry["time"]) for entry in (await self._node.read("/v1/oracle"))["underlyings"])

    async def _watch_prices(self, age: PriceAge) -> None:
        while True:
            age.see(await self._priced_at(), self._house.now())
            await asyncio.sleep(PRICE_READ_SECONDS)

    async def _unpriced(self) -> str:
        """The first rounds after a start do work that belongs to no phase."""
        missing = self._started_at + SETTLING_SECONDS - await self._priced_at()
        return "the prices are not yet steady after the start" if missing > 0 else ""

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

    async def await_liquidations(self, leveraged: set[str], height: int) -> None:
        waiting = set(leveraged)

        async def missing() -> str:
            return f"{len(waiting):,} of {len(leveraged):,} liquidations have not ended" if waiting else ""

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
        await wait_for(self._unpriced, self._house.patience_seconds)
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
        age = PriceAge()
        began, processor = time.monotonic(), self._node.processor_seconds()
        async with asyncio.TaskGroup() as tasks:
            cancels = tasks.create_task(paced(CANCELS_PER_SECOND, cancel, is_due))
            watch = tasks.create_task(self._watch_prices(age))
            await event
            seconds, work = time.monotonic() - began, self._node.processor_seconds() - processor
            await cancels
            watch.cancel()
        return percentiles(phase, cancels.result()) | {
            f"{phase}Seconds": seconds,
            f"{phase}ProcessorSeconds": work,
            f"{phase}PriceAge": age.oldest_seconds,
            f"{phase}Cores": (self._node.processor_seconds() - processor) / (time.monotonic() - began),
            f"{phase}Megabytes": self._node.anonymous_megabytes(),
        }
