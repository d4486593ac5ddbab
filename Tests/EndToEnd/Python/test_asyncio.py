"""What is particular to the asyncio client: concurrency, cancellation and event loops."""

import asyncio
import inspect
import itertools
import unittest
from typing import Any, assert_type

from faulty_proxy import FaultyProxy
from local_network import PATIENCE, shared, until
from novation import (
    AsyncClient,
    AsyncTrader,
    Cancel,
    Client,
    Event,
    Instrument,
    InvalidInput,
    Key,
    NotSent,
    ReadError,
    Stop,
    Trader,
    Transfer,
)

FUTURE = "BTC-22APR26"


async def cancel_after(task: asyncio.Task[Any], steps: int) -> bool:
    """Cancels the task after so many steps of the event loop. False if it had finished."""
    for _ in range(steps):
        await asyncio.sleep(0)
    was_running = task.cancel()
    await asyncio.wait([task])
    assert task.cancelled() == was_running, f"the cancellation after {steps} steps was lost"
    return was_running


class AsyncTests(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.key, self.payee = Key.load(self.net.key_file("bob")), Key.load(self.net.key_file("maker1")).public

    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        self.client = await self.connect(*self.net.urls)
        self.bob = AsyncTrader(self.client, self.key)

    async def connect(self, *nodes: str) -> AsyncClient:
        return await self.enterAsyncContext(AsyncClient(*nodes, group_key=self.net.group_key, timeout=PATIENCE))

    async def test_both_forms_have_the_same_methods(self) -> None:
        for blocking, asynchronous in ((Client, AsyncClient), (Trader, AsyncTrader)):
            for name in {name for name in dir(blocking) + dir(asynchronous) if not name.startswith("_")}:
                one, other = getattr(blocking, name), getattr(asynchronous, name)
                self.assertEqual(inspect.signature(one).parameters, inspect.signature(other).parameters)
                self.assertFalse(inspect.iscoroutinefunction(one), name)
        waited = assert_type(await self.client.instrument(FUTURE), Instrument)
        self.assertEqual(assert_type(self.net.client().instrument(FUTURE), Instrument).expiry, waited.expiry)

    async def test_concurrent_transfers_each_execute_once(self) -> None:
        before = (await self.client.account(self.payee)).holdings.cash
        sent = (self.bob.submit(Transfer(self.payee, 1), lifetime=PATIENCE) for _ in range(50))
        self.assertEqual(len({receipt.transaction for receipt in await asyncio.gather(*sent)}), 50)
        self.assertEqual((await self.client.account(self.payee)).holdings.cash - before, 50)

    async def test_a_sealed_order_is_proven(self) -> None:
        client = self.net.client()
        until(lambda: client.get("/v1/sealing")["key"], "the sealing key")
        receipt = await self.bob.submit(Cancel(label=1), sealed=True, proof=True, lifetime=120)
        self.assertEqual(receipt.envelope, "opened")

    async def test_a_call_that_is_cancelled_at_any_step_leaves_nothing_behind(self) -> None:
        for client, steps in itertools.product((self.client, await self.connect(self.net.socket)), range(24)):
            # The first has an idle connection, and the second has to connect.
            for _ in range(2):
                await cancel_after(asyncio.create_task(client.instrument("ETH-22APR26")), steps)
            self.assertEqual((await client.instrument(FUTURE)).name, FUTURE)

    async def test_a_cancelled_send_can_be_repeated(self) -> None:
        before = (await self.client.account(self.payee)).holdings.cash
        transaction = self.bob.sign(Transfer(self.payee, 1), lifetime=PATIENCE)
        for steps in range(0, 40, 5):
            await cancel_after(asyncio.create_task(self.client.send(transaction)), steps)
        self.assertEqual((await self.client.send(transaction)).transaction, transaction.hash)
        self.assertEqual((await self.client.account(self.payee)).holdings.cash - before, 1)

    async def test_a_breaking_stream_with_cancelled_waits_misses_and_repeats_nothing(self) -> None:
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        proxy.stream_bytes = 500
        events: list[Event] = []
        async with (await self.connect(proxy.url)).stream("blocks", after=1) as blocks, asyncio.timeout(PATIENCE):
            while proxy.streams < 4:
                if not await cancel_after(wait := asyncio.create_task(blocks.__anext__()), 1):
                    events.append(wait.result())
                await asyncio.sleep(0.002)
        self.assertGreaterEqual(len(events), 3)
        self.assertEqual([event.document["height"] for event in events], list(range(2, 2 + len(events))))

    async def test_closing_ends_a_waiting_iteration_and_later_calls(self) -> None:
        trades = await self.client.stream("trades", instruments=[FUTURE])
        waiting = asyncio.ensure_future(anext(trades, None))
        await self.client.instrument(FUTURE)
        await trades.close()
        self.assertIsNone(await waiting)
        await self.client.close()
        with self.assertRaisesRegex(NotSent, "closed"):
            await self.bob.submit(Cancel(label=1))

    async def test_a_client_connects_at_its_first_call_even_after_a_failure(self) -> None:
        path = self.net.folder / "late.sock"
        client = AsyncClient(path, timeout=PATIENCE)
        self.addAsyncCleanup(client.close)
        with self.assertRaises(ReadError):
            await client
        path.symlink_to(self.net.socket)
        bob = AsyncTrader(client, self.key)
        self.assertRaisesRegex(InvalidInput, "async with", bob.sign, Cancel(label=1))
        self.assertIsNone((await bob.submit(Cancel(label=1), lifetime=PATIENCE)).rejection)

    async def test_signing_a_market_stop_needs_only_the_stop_s_purpose(self) -> None:
        future = await self.client.instrument(FUTURE)
        stop, unstated = (Stop.market(future, "sell", 1, 90_000, reduce_only=flag) for flag in (True, None))
        self.bob.sign(stop, allow_far_price=True)
        self.assertRaisesRegex(InvalidInput, "reduce_only=True", self.bob.sign, unstated, allow_far_price=True)

    async def test_the_two_forms_do_not_mix(self) -> None:
        self.assertRaisesRegex(InvalidInput, "AsyncTrader", Trader, self.client, self.key)
        self.assertRaisesRegex(InvalidInput, "AsyncClient", AsyncTrader, self.net.client(), self.key)
