"""Nodes that die, prune their blocks or come back with another chain."""

import asyncio
import os
import secrets
import signal
import unittest
from unittest.mock import patch

from local_network import PATIENCE, Devnet, execute, require_optimised, shared, until
from novation import (
    AsyncClient,
    AsyncTrader,
    Cancel,
    Delegate,
    Key,
    Place,
    ReadError,
    Rejected,
    Revoke,
    Trader,
    Transfer,
    Unknown,
)


class FailoverTests(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        require_optimised()
        self.net = Devnet("--validators", "1", "--observers", "1", "--heartbeat", "100ms")
        self.addCleanup(self.net.stop)
        self.client = self.net.client(self.net.socket)
        self.alice, self.payee = self.net.trader("alice", self.client), self.net.trader("bob", self.client).account

    async def test_asyncio_calls_and_streams_move_to_the_next_node(self) -> None:
        asyncio.get_running_loop().slow_callback_duration = PATIENCE
        client = await self.enterAsyncContext(AsyncClient(*reversed(self.net.urls), timeout=PATIENCE))
        alice = AsyncTrader(client, Key.load(self.net.key_file("alice")))
        before = await client.account(self.payee)
        blocks = await self.enterAsyncContext(client.stream("blocks", after=before.height))
        # More than the client has connections, so some are on their way and some still wait.
        sent = [asyncio.create_task(alice.submit(Transfer(self.payee, 1), lifetime=PATIENCE)) for _ in range(40)]
        await asyncio.wait(sent, return_when=asyncio.FIRST_COMPLETED)
        os.kill(self.net.nodes[1]["pid"], signal.SIGKILL)
        self.assertFalse(all(task.done() for task in sent))
        await asyncio.gather(*sent)
        after = await client.account(self.payee)
        self.assertEqual(after.holdings.cash - before.holdings.cash, len(sent))
        heights = list(range(before.height + 1, after.height + 3))
        self.assertEqual([(await anext(blocks)).document["height"] for _ in heights], heights)

    def test_a_stream_does_not_resume_on_another_chain(self) -> None:
        path = self.net.folder / "link.sock"
        path.symlink_to(self.net.nodes[1]["socket"])
        client, later = self.net.client(str(path)), self.net.client(str(path))
        other = shared().trader("bob", shared().client())
        blocks = self.enterContext(client.stream("blocks"))
        os.kill(self.net.nodes[1]["pid"], signal.SIGKILL)
        path.unlink()
        path.symlink_to(shared().socket)
        height = self.client.status().height
        until(lambda: execute(other, Cancel(label=1)).height > height, "the same height on the other chain")
        beyond = (event for event in blocks if event.document["height"] > height)
        for call in (beyond.__next__, client.status, lambda: later.stream("blocks", after=height)):
            with self.assertRaises(ReadError) as caught:
                call()
            self.assertEqual(caught.exception.code, "wrongChain")

    def test_a_revoked_key_s_order_is_never_called_rejected_and_a_full_node_finds_it(self) -> None:
        """ANSWER-3: a block rejects the copy as notAuthorized, and a pruned node cannot rule out an earlier one."""
        net, key = self.net, Key(secrets.token_bytes(32))
        bot = Trader(self.client, key, self.alice.account)
        execute(self.alice, Delegate(key.public, until=10**9, order_notional="unlimited"))
        order = execute(bot, Place("BTC-24JUN26", "buy", 1, 90_000)).orders[0].id
        transaction = bot.sign(Cancel(order=order), lifetime=PATIENCE)
        receipt = self.client.send(transaction)
        execute(self.alice, Revoke(key.public))
        self.assertRaisesRegex(Rejected, "notAuthorized", execute, bot, Cancel(label=1))
        for node in (net.socket, *net.urls):
            self.assertEqual(net.client(node).send(transaction), receipt)

        settings = net.folder / "d/node0/novation.toml"
        pruning = settings.read_text().replace('history = "full"', 'history = "pruned"')
        settings.write_text(pruning.replace("keep_blocks = 1000000", "keep_blocks = 100"))
        net.command("devnet", "restart", "--dir", net.folder / "d", "--node", "0")
        until(lambda: execute(self.alice, Cancel(label=1)) and not self.client.receipt(transaction.hash), "pruning")

        both = net.client(*net.urls)
        self.assertEqual(both.receipt(transaction.hash), receipt)
        self.assertEqual((both.block(receipt.height).height, both.order(order).state), (receipt.height, "cancelled"))
        self.assertIsNone(both.receipt("0" * 64))
        # The listener screens the first copy out. The socket puts the second into a block, where the third finds it.
        for pruned in (net.client(net.urls[0]), self.client, self.client):
            # One attempt each.
            waits = {"_PAUSE_SECONDS_MIN": 2 * PATIENCE, "_PAUSE_SECONDS_MAX": 2 * PATIENCE}
            with patch.dict("novation._failover.__dict__", waits, _FIRST_PATIENCE_SECONDS=PATIENCE):
                self.assertRaisesRegex(Unknown, "history does not cover", pruned.send, transaction)
        self.assertEqual(both.send(transaction), receipt)

        os.kill(net.nodes[1]["pid"], signal.SIGKILL)
        self.assertIsNone(both.receipt("0" * 64))
