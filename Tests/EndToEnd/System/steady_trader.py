#!/usr/bin/env python3
"""Places orders at a steady rate until SIGTERM, through a client that fails over between nodes.

    steady_trader.py KEY_FILE INSTRUMENT PRICE NODE...

Each is a small immediate-or-cancel bid at PRICE, so it needs an open market but leaves nothing behind.
An order's wait counts from when it was due, so a stall also counts against the orders that queue behind it.
At the end, every node must have every receipt. The program prints one JSON document: the number of orders, the
longest wait, and what went wrong.
"""

import asyncio
import json
import signal
import sys
import time

from novation import AsyncClient, AsyncTrader, Key, NovationError, Place, Receipt

ORDERS_PER_SECOND = 10
# Beyond this the oldest order has waited for seconds, and a longer queue would only slow the host down further.
PENDING_MAX = 30


class Tally:
    def __init__(self) -> None:
        self.receipts: list[Receipt] = []
        self.problems: list[str] = []
        self.longest_wait: float = 0

    async def place(self, trader: AsyncTrader, order: Place, due: float) -> None:
        try:
            self.receipts.append(await trader.submit(order))
        except NovationError as error:
            self.problems.append(f"{time.strftime('%T')} {type(error).__name__}: {error}")
        waited = time.monotonic() - due
        self.longest_wait = max(self.longest_wait, waited)
        if waited > 0.5:
            print(f"{time.strftime('%T')} an order waited {waited:.3f} s", file=sys.stderr, flush=True)

    async def compare_with(self, node: str) -> None:
        async with AsyncClient(node) as client:
            for receipt in self.receipts:
                found = await client.receipt(receipt.transaction)
                if found is None or found.height != receipt.height:
                    self.problems.append(f"{node} does not have {receipt.transaction} at height {receipt.height}")


async def main() -> None:
    key_file, instrument, price, *nodes = sys.argv[1:]
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    tally = Tally()
    pending: set[asyncio.Task[None]] = set()
    order = Place(instrument, "buy", "0.1", price, time_in_force="ioc")
    async with AsyncClient(*nodes) as client, asyncio.TaskGroup() as orders:
        trader = AsyncTrader(client, Key.load(key_file))
        await trader.submit(order)
        print("trading", file=sys.stderr, flush=True)
        due = time.monotonic()
        while not stop.is_set():
            if len(pending) < PENDING_MAX:
                task = orders.create_task(tally.place(trader, order, due))
                pending.add(task)
                task.add_done_callback(pending.discard)
            due += 1 / ORDERS_PER_SECOND
            await asyncio.sleep(due - time.monotonic())
    await asyncio.gather(*map(tally.compare_with, nodes))
    summary = {
        "orders": len(tally.receipts),
        "longestWaitMilliseconds": round(tally.longest_wait * 1000),
        "problems": tally.problems,
    }
    print(json.dumps(summary))


if __name__ == "__main__":
    asyncio.run(main())
