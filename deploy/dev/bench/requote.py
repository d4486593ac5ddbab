"""Measures the processor time of an asyncio market maker that requotes both sides of 1,450 options every second.

The maker uses only the package's public API and a trading listener with its default limits. It follows the chain's
Greeks and its own fills, and checks every side in every receipt, for which it asks no proof. The figures are printed
as JSON.
"""

import argparse
import asyncio
import json
import sys
import tempfile
import time
from decimal import Decimal
from pathlib import Path

import systems
from novation import AsyncClient, AsyncStream, AsyncTrader, Key, MassQuote, NovationError, Quote
from novation.models import ExpiryGreeks
from population import CLOCK_START
from systems import BenchError, say

# No strike is one that a devnet lists by itself.
OPTIONS: tuple[str, ...] = tuple(
    f"BTC-{expiry}-{strike}-{kind}"
    for expiry, strikes in (("1APR26", 241), ("22APR26", 242), ("24JUN26", 242))
    for strike in range(94_010, 94_010 + 50 * strikes, 50)
    for kind in "CP"
)
TICK: Decimal = Decimal(5)
SIZE: Decimal = Decimal("0.01")
SPREAD: Decimal = Decimal("0.02")
QUOTES_PER_TRANSACTION: int = 100


class Maker:
    def __init__(self, trader: AsyncTrader) -> None:
        self._trader: AsyncTrader = trader
        self._marks: dict[str, Decimal] = {}
        self.has_marks: asyncio.Event = asyncio.Event()

    async def follow(self, events: AsyncStream) -> None:
        async for event in events:
            if isinstance(chain := event.value, ExpiryGreeks):
                self._marks.update((row.instrument, row.mark_price) for row in chain.instruments if row.mark_price)
                if not self.has_marks.is_set() and self._marks.keys() >= set(OPTIONS):
                    self.has_marks.set()

    async def requote(self, size: Decimal) -> None:
        starts = range(0, len(OPTIONS), QUOTES_PER_TRANSACTION)
        await asyncio.gather(*(self._send(OPTIONS[start : start + QUOTES_PER_TRANSACTION], size) for start in starts))

    async def _send(self, names: tuple[str, ...], size: Decimal) -> None:
        receipt = await self._trader.submit(MassQuote([self._quote(name, size) for name in names]))
        resting = sum(order.state == "open" and order.remaining == size for order in receipt.orders)
        if resting != 2 * len(names):
            errors = {order.error for order in receipt.orders if order.error}
            raise BenchError(f"only {resting} of {2 * len(names)} sides rest: {', '.join(errors)}")

    def _quote(self, name: str, size: Decimal) -> Quote:
        ticks = self._marks[name] / TICK
        return Quote(name, (int(ticks * (1 - SPREAD)) * TICK, size), (int(ticks * (1 + SPREAD) + 1) * TICK, size))


async def measure(url: str, chain_id: str, key: Key, seconds: int) -> dict[str, float]:
    async with (
        AsyncClient(url, chain_id=chain_id, proof=False) as client,
        client.stream("greeks", "account", underlying="BTC", account=key.public) as events,
        asyncio.TaskGroup() as tasks,
    ):
        maker = Maker(AsyncTrader(client, key))
        following = tasks.create_task(maker.follow(events))
        await asyncio.wait_for(maker.has_marks.wait(), 60)
        began, used = time.monotonic(), time.process_time()
        for second in range(1, seconds + 1):
            # Every side changes, even if its mark has not.
            await maker.requote(SIZE * (1 + second % 2))
            elapsed = time.monotonic() - began
            await asyncio.sleep(second - elapsed)
            if second % 5 == 0:
                say(f"    requoted {second} of {seconds} times")
        following.cancel()
        return {
            "optionsPerSecond": len(OPTIONS) * seconds / max(seconds, elapsed),
            # Of the planned time, so that falling behind does not lower it.
            "cores": (time.process_time() - used) / seconds,
        }


def main() -> None:
    parser = argparse.ArgumentParser(prog="requote.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="an optimised novation")
    parser.add_argument("--seconds", type=int, default=20, help="length of the load (default: %(default)s)")
    parser.add_argument("--dir", type=Path, default=Path(tempfile.gettempdir()), help="where to put the devnet")
    options = parser.parse_args()
    if options.seconds < 1:
        parser.error("--seconds must be at least 1")
    systems.exit_on_stop_signals()
    executable, words = options.executable.resolve(), ("--validators=1", "--trading", f"--clock-start={CLOCK_START}")
    try:
        say(f"    listing {len(OPTIONS):,} options")
        with systems.devnet(executable, options.dir.resolve(), *words) as directory:
            devnet = json.loads((directory / "devnet.json").read_text())
            node, keys = devnet["nodes"][0], directory / "keys"
            terms = (f"--tick={TICK}", f"--lot={SIZE}", f"--key={keys}/authority.key", f"--socket={node['socket']}")
            for half in (OPTIONS[::2], OPTIONS[1::2]):
                systems.run([executable, "instrument", "add", *half, *terms], 60)
            key = Key.load(keys / "maker1.key")
            print(json.dumps(asyncio.run(measure(node["url"], devnet["chainId"], key, options.seconds))))
    except* (BenchError, NovationError, OSError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
