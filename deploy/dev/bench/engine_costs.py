"""Compares what an order, a price round and a mass liquidation cost two executables.

Each round opens the same house on a new devnet of each. Both validators then do the same work at the same time on one
core, so the machine's other load slows them alike. A cost is the processor time of the thread that executes blocks.
"""

import argparse
import asyncio
import contextlib
import os
import statistics
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path

import systems
import table
from house_phases import FALLEN_INDEX, HousePhases
from novation import Cancel, Place
from population import CLOCK_START, HELD, LEVERAGED_EVERY, OPTIONS, SIDES, Population, encode, key_of
from systems import LOOP_THREAD, BenchError, say

ACCOUNTS: int = 10_000
ORDER_TRANSACTIONS: int = 1000
# Below the mark of every option, so that these bids rest. Each price gets two of them.
RESTING_PRICES: tuple[int, ...] = (5, 10, 15, 20, 25) * 2
# Single price rounds differ by a tenth, so it takes many to tell a few percent.
PRICE_ROUNDS: int = 30


class Contender:
    """The house of one executable. Each workload gives the nanoseconds that one unit of it costs."""

    def __init__(self, executable: Path, directory: Path) -> None:
        self.house = Population(executable, directory, ACCOUNTS, has_history=False)
        self._node = self.house.nodes[0]

    def _threads(self) -> list[Path]:
        return list(Path(f"/proc/{self._node.pid}/task").iterdir())

    def pin(self, core: int) -> None:
        for thread in self._threads():
            with contextlib.suppress(ProcessLookupError):
                os.sched_setaffinity(int(thread.name), {core})

    def _loop_nanoseconds(self) -> int:
        for thread in self._threads():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if (thread / "comm").read_text().startswith(LOOP_THREAD):
                    return int((thread / "schedstat").read_text().split()[0])
        raise BenchError(f"the node has no thread {LOOP_THREAD}")

    async def place_orders(self) -> float:
        """Each transaction places 90 orders that rest and ten that trade, and then cancels the resting ones."""
        resting = encode(*(Place(name, "buy", "0.01", price) for name in OPTIONS for price in RESTING_PRICES))
        taking = [[self.house.take(name, side, "0.01") for name in HELD] for side in SIDES]
        cancel = encode(Cancel(all=True))
        traders = [account for account in range(ACCOUNTS) if account % LEVERAGED_EVERY][:ORDER_TRANSACTIONS]
        before = await self._trades()
        began = self._loop_nanoseconds()
        for account in traders:
            await self.house.send(key_of(account), resting + taking[account % len(SIDES)] + cancel)
        spent = self._loop_nanoseconds() - began
        if (trades := await self._trades() - before) != len(traders) * len(HELD):
            raise BenchError(f"{len(traders) * len(HELD):,} taking orders made {trades:,} trades")
        return spent / (len(traders) * (len(resting) + len(HELD)))

    async def follow_prices(self) -> float:
        """Nothing happens but the prices. The time is read at the events, so that it covers whole rounds."""
        spent_by_round: dict[int, int] = {}
        prices = self._node.events("marks", "price", await self._height())
        async with asyncio.timeout(self.house.patience_seconds), contextlib.aclosing(prices):
            while len(spent_by_round) <= PRICE_ROUNDS:
                event = await anext(prices)
                spent_by_round.setdefault(event["round"], self._loop_nanoseconds())
        return (max(spent_by_round.values()) - min(spent_by_round.values())) / PRICE_ROUNDS

    async def liquidate(self) -> float:
        """The index falls by 16 %, which liquidates a tenth of the accounts."""
        phases = HousePhases(self.house, scrapes=False)
        leveraged = await phases.bid_for_the_fall()
        height = await self._height()
        await self.house.move_index(FALLEN_INDEX)
        began = self._loop_nanoseconds()
        await phases.await_liquidations(leveraged, height)
        return (self._loop_nanoseconds() - began) / len(leveraged)

    async def _height(self) -> int:
        return int((await self._node.read("/v1/status"))["height"])

    async def _trades(self) -> int:
        return int((await self._node.read("/v1/status"))["totals"]["trades"])


WORKLOADS: dict[str, Callable[[Contender], Awaitable[float]]] = {
    "order": Contender.place_orders,
    "price round": Contender.follow_prices,
    "liquidated account": Contender.liquidate,
}


async def measure(contenders: list[Contender]) -> dict[str, list[float]]:
    """The cost of each workload to each contender, in microseconds."""
    costs: dict[str, list[float]] = {}
    async with contextlib.AsyncExitStack() as feeders:
        for contender in contenders:
            await feeders.enter_async_context(contender.house.priced())
        await asyncio.gather(*(contender.house.build() for contender in contenders))
        for contender in contenders:
            contender.pin(max(os.sched_getaffinity(0)))
        for name, workload in WORKLOADS.items():
            costs[name] = [nanoseconds / 1000 for nanoseconds in await asyncio.gather(*map(workload, contenders))]
    return costs


def measure_round(executables: list[Path], parent: Path) -> dict[str, list[float]]:
    with contextlib.ExitStack() as devnets:
        contenders = []
        for executable in executables:
            devnet = systems.devnet(executable, parent, "--validators=1", f"--clock-start={CLOCK_START}")
            contenders.append(Contender(executable, devnets.enter_context(devnet)))
        return asyncio.run(measure(contenders))


def compare(old: Path, new: Path, rounds: int, parent: Path) -> None:
    pairs: dict[str, list[tuple[float, float]]] = {name: [] for name in WORKLOADS}
    for index in range(rounds):
        say(f"round {index + 1} of {rounds}")
        # Every other round is reversed, so that going first favours neither.
        direction = -1 if index % 2 else 1
        for name, costs in measure_round([old, new][::direction], parent).items():
            old_cost, new_cost = costs[::direction]
            pairs[name].append((old_cost, new_cost))
            say(f"  {name}: {table.number(old_cost)} and {table.number(new_cost)} microseconds")
    print(f"{'microseconds for each':<22} {'old':>9} {'new':>9} {'new/old':>8}  range of the rounds")
    for name, measured in pairs.items():
        old_median, new_median = (table.number(statistics.median(costs)) for costs in zip(*measured, strict=True))
        ratios = [new_cost / old_cost for old_cost, new_cost in measured]
        spread = f"{min(ratios):.3f} to {max(ratios):.3f}"
        print(f"{name:<22} {old_median:>9} {new_median:>9} {statistics.median(ratios):>8.3f}  {spread}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="engine.sh", description=__doc__)
    parser.add_argument("old", type=Path, help="the executable to compare with, of release 0.4.0 or later")
    parser.add_argument("new", type=Path, help="the executable to judge")
    parser.add_argument("--rounds", type=int, default=6, metavar="N", help="pairs of devnets (default: %(default)s)")
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    systems.exit_on_stop_signals()
    try:
        systems.require_disk(options.dir)
        compare(options.old.resolve(), options.new.resolve(), options.rounds, options.dir.resolve())
    except* (BenchError, OSError, EOFError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
