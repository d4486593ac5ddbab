"""Measures a mass default on a new devnet (docs/spec/development/benchmarks.md). Every account has 20 USD and one lot,
a gap of 24 % puts half of them in debt, and nobody bids. Prints the figures as JSON."""

import argparse
import asyncio
import contextlib
import json
import sys
import time
from dataclasses import dataclass
from pathlib import Path

import systems
from house_phases import Figures, seconds_of
from novation import Cancel, Place
from pacing import paced, wait_for
from population import BATCH, CLOCK_START, FUTURE, INDEX, OPENING_AT_ONCE, SIDES, Population, deposit, encode, key_of
from systems import BenchError, say

CASH: int = 20
LOT: str = "0.001"
LOTS_PER_CONTRACT: int = 1000
FALLEN_INDEX: int = INDEX * 76 // 100
# No whole number, so that cancels meet every moment of a price round.
CANCELS_PER_SECOND: float = 19.7
# Enough for a stall of 25 s.
RESTING_ORDERS: int = 500
REFILL_ORDERS: int = 10
# Before the gap, to learn what the cancels and the prices cost by themselves.
QUIET_SECONDS: int = 4
# After the last cure, so that the ledger's commit counts too.
COMMIT_SECONDS: int = 1
PROCESSORS: dict[str, str] = {"compact": "1", "spread": "8"}


@dataclass(frozen=True)
class SentCancel:
    # On the nodes' clock.
    sent_at: float
    seconds: float
    height: int


class MassDefault:
    def __init__(self, house: Population) -> None:
        self._house: Population = house
        self._orders: asyncio.Queue[int] = asyncio.Queue()
        self._cancels: list[SentCancel] = []

    async def open(self) -> None:
        """The even accounts buy from the maker and the odd ones sell to it, so the maker ends without a position."""
        house, maker = self._house, self._house.keys["maker1"]
        contracts = house.accounts // 2 // LOTS_PER_CONTRACT
        await self._withdraw_backstop()
        await house.decide("risk.gapAllowance.BTC", 2 * contracts * INDEX)
        await house.send(house.keys["custodian"], [deposit(maker, contracts * INDEX)])
        # The marks follow the prices after a round, and a fitted surface after another.
        await asyncio.sleep(3)
        prices = {"buy": INDEX + 5, "sell": INDEX - 5}
        await house.send(maker, encode(Place(FUTURE, "sell", contracts, prices["buy"])))
        await house.send(maker, encode(Place(FUTURE, "buy", contracts, prices["sell"])))
        orders = [encode(Place(FUTURE, side, LOT, prices[side], time_in_force="ioc")) for side in SIDES]
        places = asyncio.Semaphore(OPENING_AT_ONCE)

        async def trade(account: int) -> None:
            async with places:
                await house.send(keys[account % BATCH], orders[account % 2])

        for first in range(0, house.accounts, BATCH):
            if first % (20 * BATCH) == 0:
                say(f"    {first:,} of {house.accounts:,} accounts are open")
            keys = [key_of(account) for account in range(first, first + BATCH)]
            await house.send(house.keys["custodian"], [deposit(key, CASH) for key in keys])
            await asyncio.gather(*map(trade, range(first, first + BATCH)))
        if (held := await self._open_interest()) != contracts:
            raise BenchError(f"{house.accounts:,} accounts hold {held} contracts on each side, and not {contracts}")
        while self._orders.qsize() < RESTING_ORDERS:
            await self._refill()

    async def measure(self) -> Figures:
        """The processor time is the first validator's, less what it would have used without the default."""
        house, node = self._house, self._house.nodes[0]
        is_over = False

        async def cancel(number: int) -> None:
            if number % REFILL_ORDERS == 0:
                tasks.create_task(self._refill())
            await self._cancel(through=number % len(house.nodes))

        await house.move_index(INDEX)
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(paced(CANCELS_PER_SECOND, cancel, lambda _: not is_over))
            await asyncio.sleep(COMMIT_SECONDS)
            processor = node.processor_seconds()
            await asyncio.sleep(QUIET_SECONDS)
            quiet_cores = (node.processor_seconds() - processor) / QUIET_SECONDS
            say(f"    measuring the default: pid {node.pid}")
            await house.move_index(FALLEN_INDEX)
            began, processor = house.now(), node.processor_seconds()
            await wait_for(self._uncured, house.patience_seconds)
            seconds = house.now() - began
            await asyncio.sleep(COMMIT_SECONDS)
            work = node.processor_seconds() - processor - quiet_cores * (house.now() - began)
            is_over = True
        cancels = [cancel for cancel in self._cancels if cancel.sent_at >= began]
        return {
            "seconds": seconds,
            "processorSeconds": work,
            "cancels": len(cancels),
            "longestWaitSeconds": max(cancel.seconds for cancel in cancels),
            "mostBlocksPassing": await self._most_blocks_passing(cancels),
        }

    async def _withdraw_backstop(self) -> None:
        """A devnet's provider would take over the positions that nobody is to buy."""
        house = self._house
        if "backstop" in house.keys:
            signer = f"--key={house.directory}/keys/backstop.key", f"--socket={house.nodes[0].socket}"
            await asyncio.to_thread(
                systems.run, [house.executable, "liquidation", "backstop", "--limit=0", *signer], 60
            )

    async def _open_interest(self) -> float:
        return float((await self._house.nodes[0].read(f"/v1/instruments/{FUTURE}"))["instrument"]["openInterest"])

    async def _uncured(self) -> str:
        contracts = await self._open_interest()
        return f"{contracts * LOTS_PER_CONTRACT:,.0f} debtors wait for their cure" if contracts else ""

    async def _refill(self) -> None:
        """In another underlying, where no cure can fill them."""
        bids = encode(Place("ETH-22APR26", "buy", "0.001", 3000)) * REFILL_ORDERS
        for order in json.loads(await self._house.send(self._house.keys["bob"], bids))["orders"]:
            self._orders.put_nowait(int(order["id"]))

    async def _cancel(self, through: int) -> None:
        house, actions = self._house, encode(Cancel(order=await self._orders.get()))
        sent_at, began = house.now(), time.monotonic()
        receipt = json.loads(await house.send(house.keys["bob"], actions, through))
        self._cancels.append(SentCancel(sent_at, time.monotonic() - began, receipt["height"]))

    async def _most_blocks_passing(self, cancels: list[SentCancel]) -> int:
        """A block passes a cancel over if it was proposed after the cancel was sent, and precedes its block."""
        times: dict[int, float] = {}

        async def proposed_at(height: int) -> float:
            if height not in times:
                block = json.loads(await self._house.nodes[0].fetch(f"/v1/blocks/{height}"))
                times[height] = seconds_of(block["timestamp"])
            return times[height]

        most = 0
        for cancel in cancels:
            passing = 0
            while await proposed_at(cancel.height - 1 - passing) > cancel.sent_at:
                passing += 1
            most = max(most, passing)
        return most


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="mass-default.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="release 0.5.0 or later")
    parser.add_argument("--accounts", type=int, default=20_000, help="a multiple of 2000 (default: %(default)s)")
    parser.add_argument("--validators", type=int, default=1, help="cancels go to each in turn (default: %(default)s)")
    parser.add_argument("--layout", choices=PROCESSORS, default="compact", help="of the threads (default: %(default)s)")
    parser.add_argument("--moving", action="store_true", help="the index goes on moving within 0.05 %% after the gap")
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    options = parser.parse_args()
    if not 0 < options.accounts <= systems.HOUSE_ACCOUNTS_MAX or options.accounts % (2 * LOTS_PER_CONTRACT):
        parser.error("--accounts must be a multiple of 2000, from 2000 to 1000000")
    options.executable = options.executable.resolve()
    options.dir = options.dir.resolve()
    return options


async def measure(house: Population, is_moving: bool) -> Figures:
    default = MassDefault(house)
    async with house.priced():
        await default.open()
    async with house.priced() if is_moving else contextlib.nullcontext():
        return await default.measure()


def main() -> None:
    options = parse_options()
    systems.exit_on_stop_signals()
    words = f"--validators={options.validators}", f"--clock-start={CLOCK_START}"
    variables = {"NOVATION_PROCESSORS": PROCESSORS[options.layout]}
    try:
        systems.require_disk(options.dir)
        with systems.devnet(options.executable, options.dir, *words, variables=variables) as directory:
            house = Population(options.executable, directory, options.accounts, has_history=False)
            figures = asyncio.run(measure(house, options.moving))
        setting = {name: getattr(options, name) for name in ("accounts", "validators", "layout", "moving")}
        print(json.dumps(setting | {name: round(value, 3) for name, value in figures.items()}))
    except* (BenchError, OSError, EOFError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
