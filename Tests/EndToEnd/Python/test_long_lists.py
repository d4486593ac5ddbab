"""Lists that are longer than a page, through the API, the command and the package."""

import json
import secrets
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import ClassVar

from fed_network import FUTURE, FedDevnet
from local_network import execute, until
from novation import Backstop, Key, OpenSubAccount, Place, Trader, Transfer, Withdraw, address

# An owner may have 16 open withdrawals, and a page has 1,000 rows.
OWNERS, EACH = 64, 16
COUNT = OWNERS * EACH


class LongListTests(unittest.TestCase):
    """Each owner has 16 open withdrawals, and 16 sub-accounts in liquidation whose positions nobody buys."""

    net: ClassVar[FedDevnet]
    accounts: ClassVar[list[str]]

    @classmethod
    def setUpClass(cls) -> None:
        net = cls.net = FedDevnet()
        cls.addClassCleanup(net.stop)
        execute(net.trader("backstop", net.operator), Backstop(None))
        execute(net.trader("maker1", net.operator), Place(FUTURE, "sell", str(COUNT / 100), 100_000))
        with ThreadPoolExecutor(8) as pool:
            cls.accounts = sorted(
                account for some in pool.map(cls.open_owner, range(1, OWNERS + 1)) for account in some
            )
        net.move_to(92_000)
        until(lambda: net.operator.liquidations(limit=1).total == COUNT, "the liquidations")

    @classmethod
    def open_owner(cls, number: int) -> list[str]:
        key, client = Key(secrets.token_bytes(32)), cls.net.operator
        deposit = (f"--number={number}", f"--account={address(key.public)}", "--amount=4000")
        cls.net.ask("attest", "deposit", *deposit, "--key", str(cls.net.key_file("custodian")))
        accounts = {sub: key.sub_account(sub) for sub in range(1, EACH + 1)}
        owner = Trader(client, key)
        execute(owner, *map(OpenSubAccount, accounts), *(Transfer(account, 200) for account in accounts.values()))
        execute(owner, *[Withdraw(10, "reference", public=True)] * EACH)
        for account in accounts.values():
            execute(Trader(client, key, account), Place(FUTURE, "buy", "0.01", 100_000))
        return list(accounts.values())

    def test_the_pages_of_liquidations_have_each_account_once(self) -> None:
        for limit, sizes in ((None, [1000, COUNT - 1000]), (512, [512, 512])):
            pages = [self.net.operator.liquidations(limit=limit, cursor="0")]
            while pages[-1].next:
                pages.append(self.net.operator.liquidations(limit=limit, cursor=pages[-1].next))
            self.assertEqual([(len(page.liquidations), page.total) for page in pages], [(n, COUNT) for n in sizes])
            self.assertEqual(sorted(row.account for page in pages for row in page.liquidations), self.accounts)

    def test_a_request_without_a_limit_gets_one_sorted_page(self) -> None:
        page = self.net.request("GET", "/v1/liquidations").json()
        listed = [row["account"] for row in page["liquidations"]]
        self.assertEqual((len(listed), listed, page["consistency"]), (1000, sorted(listed), "linearizable"))
        self.assertIsNotNone(page["next"])

    def test_bad_pages_are_refused_and_one_past_the_end_is_empty(self) -> None:
        link = "/v1/links/" + "0" * 64
        for query in ("limit=0", "limit=1001", "limit=x", "cursor=-1", "cursor=", "cursor=1.1"):
            self.assertEqual(self.net.request("GET", "/v1/liquidations?" + query).status_code, 400, query)
        self.assertEqual(self.net.request("GET", link + "?cursor=1.x").status_code, 400)
        page = self.net.operator.liquidations(cursor="4000000000")
        self.assertEqual((page.liquidations, page.next), ([], None))

    def test_the_package_reads_to_the_end_also_through_the_trading_listener(self) -> None:
        for client in (self.net.operator, self.net.client()):
            whole = client.liquidations()
            self.assertEqual((sorted(row.account for row in whole.liquidations), whole.next), (self.accounts, None))
            self.assertEqual(len(whole.document["liquidations"]), COUNT)
            self.assertEqual([row.withdrawal for row in client.withdrawals(from_=3)], list(range(3, COUNT + 1)))

    def test_the_commands_read_to_the_end(self) -> None:
        listed = json.loads(self.net.ask("query", "liquidations", "--json"))
        self.assertEqual(
            (sorted(row["account"] for row in listed["liquidations"]), listed["next"]), (self.accounts, None)
        )
        self.assertLessEqual(set(self.accounts), set(self.net.ask("query", "liquidations").split()))
        self.assertIn(f"{COUNT} in liquidation", self.net.ask("top", "--once"))
        self.assertEqual(len(json.loads(self.net.ask("top", "--json"))["liquidations"]["liquidations"]), COUNT)
        withdrawals = json.loads(self.net.ask("query", "withdrawals", "--json"))["withdrawals"]
        self.assertEqual([row["withdrawal"] for row in withdrawals], list(range(1, COUNT + 1)))
