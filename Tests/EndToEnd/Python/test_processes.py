"""Clients, traders and streams that pass to other processes."""

import asyncio
import gc
import multiprocessing
import pickle
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import patch

from local_network import PATIENCE, execute, shared
from nginx_server import NGINX, serving
from novation import AsyncClient, Cancel, Client, Transfer
from novation._node import Node

NAMES = [f"BTC-22APR26-{strike}-{kind}" for strike in (95_000, 100_000, 105_000) for kind in "CP"]
FORK = multiprocessing.get_context("fork")


def in_children(work: Callable[[], object], count: int = 1) -> list[Any]:
    """The results of forked processes that run at the same time."""
    results: multiprocessing.Queue[object] = FORK.Queue()

    def run() -> None:
        try:
            results.put(work())
        except Exception as error:
            results.put(repr(error))

    children = [FORK.Process(target=run) for _ in range(count)]
    for child in children:
        child.start()
    try:
        return [results.get(timeout=PATIENCE) for _ in children]
    finally:
        for child in children:
            child.kill()
            child.join()


class ProcessTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.client = self.net.client(self.net.socket)
        self.bob = self.net.trader("bob", self.client)

    def check_reads(self, client: Client) -> None:
        def read() -> list[str]:
            return [client.instrument(name).name for name in NAMES * 3]

        self.assertEqual([*in_children(read, 4), read()], [NAMES * 3] * 5)

    def test_each_child_gets_its_own_answers(self) -> None:
        self.check_reads(self.client)
        self.check_reads(self.net.client())

    @unittest.skipUnless(NGINX, "nginx is not installed")
    def test_children_and_copies_have_their_own_tls_sessions(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=self.net.folder))
        url = self.enterContext(serving(self.net.urls[0], folder))
        client = self.enterContext(Client(url, ca_file=folder / "fullchain.pem", timeout=PATIENCE))
        self.check_reads(client)
        with pickle.loads(pickle.dumps(client)) as copy:
            self.assertEqual(copy.instrument(NAMES[0]).name, NAMES[0])

    def test_the_same_transfer_of_each_child_executes(self) -> None:
        payee = self.net.trader("maker1", self.client).account
        before = self.client.account(payee).holdings.cash
        rejections = in_children(lambda: [execute(self.bob, Transfer(payee, 1)).rejection for _ in range(3)], 4)
        self.assertEqual((rejections, self.client.account(payee).holdings.cash - before), ([[None] * 3] * 4, 12))

    def test_nonces_of_one_millisecond_differ(self) -> None:
        def sign(count: int = 2) -> frozenset[str]:
            return frozenset(self.bob.sign(Cancel(label=1)).hash for _ in range(count))

        with patch("time.time_ns", lambda: 10**18):
            self.assertEqual(len(sign(3000)), 3000)
            self.assertEqual(len({*in_children(sign, 2), sign()}), 3)

    def test_a_child_may_drop_the_stream_that_it_has_inherited(self) -> None:
        streams = [self.client.stream("blocks")]
        self.addCleanup(lambda: streams[0].close())

        def work() -> str:
            streams.clear()
            gc.collect()
            with self.client:
                return self.client.instrument(NAMES[0]).name

        self.assertEqual(in_children(work), NAMES[:1])

    def test_parent_and_child_each_get_the_whole_stream(self) -> None:
        blocks = self.client.stream("blocks")
        first = next(blocks).document["height"]

        def read() -> list[int]:
            with self.client, blocks:
                return [next(blocks).document["height"] - first for _ in range(3)]

        self.assertEqual(in_children(read, 2), [[1, 2, 3]] * 2)
        with patch.object(Node, "open", side_effect=AssertionError("the parent had to connect again")):
            self.assertEqual(read(), [1, 2, 3])

    def test_a_child_runs_its_own_loop_with_the_parent_s_async_client(self) -> None:
        client = AsyncClient(*self.net.urls, timeout=PATIENCE)
        blocks = client.stream("blocks")

        async def read() -> tuple[str, list[int]]:
            async with client, blocks:
                name = (await client.instrument(NAMES[0])).name
                return name, [(await anext(blocks)).document["height"] for _ in range(2)]

        async def parent() -> None:
            await client
            first = (await anext(blocks)).document["height"]
            results = [*in_children(lambda: asyncio.run(read()), 2), await read()]
            self.assertEqual(results, [(NAMES[0], [first + 1, first + 2])] * 3)

        asyncio.run(parent())

    def test_a_pool_takes_bound_methods(self) -> None:
        with FORK.Pool(2) as pool:
            self.assertEqual([row.name for row in pool.map_async(self.client.instrument, NAMES).get(PATIENCE)], NAMES)
            sent = pool.apply_async(self.bob.submit, [Cancel(label=1)], {"lifetime": PATIENCE, "proof": True})
            self.assertIsNone(sent.get(PATIENCE).rejection)
