"""Quotes one contract around its mark, and prints each fill once. After the constructor it uses only ccxt's methods."""

import argparse
import asyncio
import itertools
import signal
import sys
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any

import ccxt  # type: ignore[import-untyped]
from novation.ccxt.pro import AsyncNovation


class Maker:
    SPREAD, SIZE, POSITION_LIMIT = 0.02, 1, 5

    def __init__(self, exchange: Any, symbol: str) -> None:
        self._exchange: Any = exchange
        self._symbol: str = symbol
        # Counting from the time keeps the IDs of a restarted maker new.
        self._client_ids: itertools.count[int] = itertools.count(exchange.milliseconds() * 1000)

    async def print_fills(self) -> None:
        for trade in await self._exchange.watch_my_trades(self._symbol):
            print("fill", trade["id"], trade["side"], trade["amount"], trade["price"], flush=True)

    async def requote(self) -> None:
        await self._exchange.cancel_all_orders_after(15_000)
        mark = (await self._exchange.fetch_ticker(self._symbol))["markPrice"]
        positions = await self._exchange.fetch_positions([self._symbol])
        orders = await self._exchange.fetch_open_orders(self._symbol)
        long = sum(held["contracts"] * (1 if held["side"] == "long" else -1) for held in positions)
        for side, sign in (("buy", 1), ("sell", -1)):
            is_wanted = mark and sign * long + self.SIZE <= self.POSITION_LIMIT
            price = mark * (1 - sign * self.SPREAD) if is_wanted else None
            # A refusal of one side must not keep the other from moving.
            try:
                await self._quote(side, price, [order for order in orders if order["side"] == side])
            except ccxt.ExchangeError as error:
                print(error, file=sys.stderr)
        await asyncio.sleep(1)

    async def _quote(self, side: str, price: float | None, resting: list[dict[str, Any]]) -> None:
        # An order that timed out may have arrived after its successor.
        while len(resting) > (1 if price else 0):
            await self._exchange.cancel_order(resting.pop()["id"], self._symbol)
        if price and resting:
            amount = round(resting[0]["filled"] + self.SIZE, 3)
            await self._exchange.edit_order(resting[0]["id"], self._symbol, "limit", side, amount, price)
        elif price:
            params = {"postOnly": True, "clientOrderId": str(next(self._client_ids))}
            await self._exchange.create_order(self._symbol, "limit", side, self.SIZE, price, params)


async def repeat(step: Callable[[], Awaitable[None]]) -> None:
    """After a failure the outcome may be unknown, so each step starts from what the exchange says."""
    while True:
        try:
            await step()
        except ccxt.OperationFailed as error:
            print(error, file=sys.stderr)
            await asyncio.sleep(1)


async def main(symbol: str, nodes: list[str], key_file: str) -> None:
    async with AsyncNovation({"urls": {"api": nodes}, "options": {"keyFile": key_file}}) as exchange:
        maker = Maker(exchange, symbol)
        # `kill` and a service manager stop it as ^C does.
        if task := asyncio.current_task():
            asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, task.cancel)
        try:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(repeat(maker.print_fills))
                tasks.create_task(repeat(maker.requote))
        except asyncio.CancelledError:
            await exchange.cancel_all_orders(symbol)


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("symbol", help="such as BTC/USD:USD-260624-100000-C")
parser.add_argument("--node", action="append", required=True, help="URL or socket; repeat it for failover")
parser.add_argument("--key", required=True, help="key file")
options = parser.parse_args()
with suppress(KeyboardInterrupt):
    asyncio.run(main(options.symbol, options.node, options.key))
