"""One client's outlooks must not keep another's waiting.

Nothing here is timed. An outlook names the height at which its account was read, and so the request that it served.
"""

import select
import socket
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any, ClassVar

import httpx
from fed_network import FUTURE, FedDevnet
from local_network import PATIENCE, execute, has_optimised_cores, until
from novation import Place

OPTIONS = [f"{FUTURE}-{strike}-{kind}" for strike in range(90_000, 110_000, 1_000) for kind in "CP"]
# Both kinds of account have more than 64 orders, so they share a thread.
OTHER_ORDERS = 65


class OutlookTests(unittest.TestCase):
    net: ClassVar[FedDevnet]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = FedDevnet(*OPTIONS)
        cls.addClassCleanup(cls.net.stop)

    def account_with_orders(self, owner: str, names: list[str], count: int) -> str:
        trader = self.net.new_account(owner, self.net.operator, 20_000)
        orders = [Place(names[n % len(names)], "buy", "0.01", 5 + 5 * (n // len(names))) for n in range(count)]
        for first in range(0, count, 1000):
            execute(trader, *orders[first : first + 1000], allow_far_price=True)
        return trader.account

    def outlook(self, account: str, client: str) -> Any:
        """The devnet trusts its own host as a proxy, so each forwarded address is a client."""
        url = f"{self.net.urls[0]}/v1/accounts/{account}/risk"
        answer = httpx.get(url, headers={"X-Forwarded-For": client}, timeout=PATIENCE)
        if answer.status_code == httpx.codes.TOO_MANY_REQUESTS:
            return None
        return answer.raise_for_status().json()["underlyings"][0]["outlook"]

    def ask_and_leave(self, accounts: list[str], client: str) -> list[str]:
        """Returns the accounts that got no answer while the client stayed."""
        url = httpx.URL(self.net.urls[0])
        connections = [socket.create_connection((url.host, url.port)) for _ in accounts]
        for connection, account in zip(connections, accounts, strict=True):
            head = f"GET /v1/accounts/{account}/risk HTTP/1.1\r\nHost: node\r\nX-Forwarded-For: {client}\r\n\r\n"
            connection.sendall(head.encode())
        # Long enough for the node to begin, and much shorter than one outlook.
        time.sleep(0.05)
        answered, _, _ = select.select(connections, [], [], 0)
        for connection in connections:
            connection.close()
        return [
            account for account, connection in zip(accounts, connections, strict=True) if connection not in answered
        ]

    def test_nothing_is_computed_for_a_client_that_asks_about_32_heavy_accounts_and_leaves(self) -> None:
        # One outlook must take much longer than the client stays.
        orders = 4000 if has_optimised_cores() else 400
        heavy = [self.account_with_orders("alice", OPTIONS, orders) for _ in range(32)]
        other = self.account_with_orders("bob", [FUTURE], OTHER_ORDERS)
        left = self.ask_and_leave(heavy, "192.0.2.1")
        until(lambda: self.outlook(other, "192.0.2.2"), "the other client's outlook")

        # A block follows, so an outlook that is started from here on has a greater height than any that was kept.
        before = self.net.operator.status().height
        until(lambda: self.net.operator.status().height > before, "a block")
        for account in (left[0], left[1], left[-1]):
            outlook = until(lambda: self.outlook(account, "192.0.2.3"), "an outlook")  # noqa: B023
            self.assertGreater(outlook["height"], before)

    def test_a_client_that_stays_gets_the_outlooks_of_all_its_accounts(self) -> None:
        accounts = [self.account_with_orders("maker1", [FUTURE], 1) for _ in range(16)]

        def await_outlook(account: str) -> Any:
            return until(lambda: self.outlook(account, "192.0.2.4"), "an outlook")

        with ThreadPoolExecutor(len(accounts)) as pool:
            self.assertEqual([len(outlook["today"]) for outlook in pool.map(await_outlook, accounts)], [25] * 16)
