"""ANSWER-3: the table of outcomes, against both clients. OutcomeTableTests runs it against Swift and the command.

Its receipts are made up, so they are taken without a proof, as on a socket.
"""

import asyncio
import inspect
import json
import unittest
from collections.abc import Callable
from functools import partial
from typing import Any
from unittest.mock import patch

from faulty_proxy import FaultyProxy, Handler
from local_network import PATIENCE, ROOT, shared
from novation import AsyncClient, AsyncTrader, Cancel, Client, Key, NotSent, Rejected, Trader, Transaction, Unknown

TABLE = json.loads((ROOT / "Tests/EndToEnd/outcomes.json").read_text())


def reply(handler: Handler, row: dict[str, Any], status: int) -> None:
    sent = handler.rfile.read(int(handler.headers["Content-Length"]))
    handler.server.transactions.append(sent)
    body = json.dumps(TABLE["receipt"] | row["receipt"] if "receipt" in row else row["body"])
    if status:
        handler.answer(status, body.replace("$HASH", Transaction(sent).hash).encode())


async def outcome(call: Callable[[], object]) -> str:
    try:
        if inspect.isawaitable(result := call()):
            await result
    except (Rejected, NotSent, Unknown) as error:
        return {Rejected: "rejected", NotSent: "refused", Unknown: "unknown"}[type(error)]
    return "final"


class OutcomeTableTests(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.key = Key.load(self.net.key_file("bob"))
        self.proxy = FaultyProxy(self.net.socket)
        self.addCleanup(self.proxy.stop)
        self.enterContext(patch("novation._failover._FIRST_PATIENCE_SECONDS", PATIENCE))
        # No second attempt fits into the timeout, so nothing waits.
        for name in ("_PAUSE_SECONDS_MIN", "_PAUSE_SECONDS_MAX"):
            self.enterContext(patch(f"novation._failover.{name}", 2 * PATIENCE))

    async def check(self, client: Client | AsyncClient, trader: Trader | AsyncTrader) -> None:
        asyncio.get_running_loop().slow_callback_duration = PATIENCE
        for row in TABLE["rows"]:
            options = {"sealed": row.get("sealed", False), "client_id": 7 if row.get("clientId") else None}
            for status in row["statuses"]:
                answer = partial(reply, row=row, status=status)
                with (
                    self.subTest(row["reply"], status=status),
                    patch.object(Handler, "do_POST", autospec=True, side_effect=answer),
                ):
                    new = await outcome(partial(trader.submit, Cancel(label=1), proof=False, **options))
                    resent = await outcome(partial(client.send, Transaction(self.proxy.transactions[-1]), proof=False))
                    self.assertEqual((new, resent), (row["new"], row["resent"]))

    async def test_the_blocking_client(self) -> None:
        client = self.net.client(self.proxy.url)
        await self.check(client, Trader(client, self.key))

    async def test_the_asyncio_client(self) -> None:
        async with AsyncClient(self.proxy.url, group_key=self.net.group_key, timeout=PATIENCE) as client:
            await self.check(client, AsyncTrader(client, self.key))
