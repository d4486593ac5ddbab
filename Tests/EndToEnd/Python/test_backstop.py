"""The devnet's backstop provider, and what a node says when there is none."""

import unittest
from decimal import Decimal

from fed_network import FUTURE, FedDevnet
from local_network import execute, until
from novation import Backstop, Place


class BackstopTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = FedDevnet()
        self.addCleanup(self.net.stop)
        self.provider = self.net.trader("backstop", self.net.operator)
        self.maker = self.net.trader("maker1", self.net.operator)

    def open_leveraged_position(self) -> None:
        execute(self.maker, Place(FUTURE, "sell", 1, 100_000))
        execute(self.net.new_account("alice", self.net.operator, 20_000), Place(FUTURE, "buy", 1, 100_000))

    def positions(self, account: str) -> list[Decimal]:
        return [position.quantity for position in self.net.operator.account(account).details.positions]

    def assert_warns(self, is_missing: bool) -> None:
        self.assertEqual(self.net.operator.status().backstop_warning is not None, is_missing)
        self.assertEqual("warning: leveraged positions have no backstop provider" in self.net.ask("status"), is_missing)
        self.assertIn(f"\nnovation_backstop_missing {int(is_missing)}\n", self.net.request("GET", "/metrics").text)

    def test_the_devnets_provider_takes_over_a_debtor_and_nobody_is_torn_up(self) -> None:
        self.open_leveraged_position()
        self.assert_warns(False)
        self.net.move_to(82_000)
        until(lambda: self.positions(self.provider.account), "the takeover")
        self.assertEqual(self.positions(self.maker.account), [-1])

    def test_status_and_the_metric_say_when_leveraged_positions_have_no_provider(self) -> None:
        execute(self.provider, Backstop(None))
        self.assert_warns(False)
        self.open_leveraged_position()
        self.assert_warns(True)
        execute(self.provider, Backstop(2_000_000))
        self.assert_warns(False)
