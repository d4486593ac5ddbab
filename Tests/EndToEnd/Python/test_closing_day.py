"""A remote desk reads the P&L of a period and its Greeks by expiry, on a network whose minutes last a second."""

import unittest
from datetime import date, datetime, timedelta
from decimal import Decimal

import novation as n
from local_network import Devnet, execute, until

FIRST_DAY = date(2026, 3, 25)
NEAR, FAR = "BTC-22APR26", "BTC-24JUN26"


class ClosingDayTests(unittest.TestCase):
    def setUp(self) -> None:
        net = Devnet("--validators", "1", "--clock-rate", "60")
        self.addCleanup(net.stop)
        self.client = net.client()
        self.maker, self.desk = (net.new_account(name, self.client, 500_000) for name in ("maker1", "maker2"))

    def trade(self, name: str, quantity: int) -> int:
        """The desk buys at the mark, or sells a negative quantity. Returns the price."""
        price = int(until(lambda: self.client.instrument(name).mark_price, "a mark"))
        execute(self.maker, n.Place(name, "sell" if quantity > 0 else "buy", abs(quantity), price))
        execute(self.desk, n.Place(name, "buy" if quantity > 0 else "sell", abs(quantity), price))
        return price

    def minute(self) -> datetime:
        """The start of the latest block's minute."""
        period = self.client.pnl(self.desk.account, since=FIRST_DAY).period
        assert period
        return period.closing.time.replace(second=0, microsecond=0)

    def next_minute(self) -> datetime:
        first = self.minute()
        return until(lambda: later if (later := self.minute()) > first else None, "the next minute")

    def test_a_period_reconciles_and_greeks_are_summed_by_expiry(self) -> None:
        account = self.desk.account
        bought = self.trade(FAR, 3)
        start = self.next_minute()
        sold = self.trade(FAR, -1)
        self.trade(NEAR, -1)
        execute(self.desk, n.Transfer(self.maker.account, "12.5"))
        end = self.next_minute()
        self.trade(FAR, 1)

        profit = self.client.pnl(account, since=start, until=end)
        period, totals = profit.period, profit.totals
        assert period
        self.assertEqual((period.opening.time, period.closing.time), (start, end))
        self.assertEqual((totals.realised, profit.reconciliation.transfers), (sold - bought, Decimal("-12.5")))
        self.assertEqual(period.closing.equity - period.opening.equity + Decimal("12.5"), totals.net)
        self.assertEqual(sum(row.net for row in profit.positions), totals.net)
        near, far = profit.positions
        assert near.opening and near.closing and far.opening and far.closing and far.opening.mark_price
        self.assertEqual((near.opening.quantity, near.opening.mark_price, near.closing.quantity), (0, None, -1))
        self.assertEqual((far.opening.quantity, far.closing.quantity), (3, 2))
        self.assertEqual(period.opening.equity, period.opening.cash + 3 * (far.opening.mark_price - bought))
        self.assertEqual(period.closing.equity, period.closing.cash + near.closing.value + far.closing.value)
        self.assertIsNone(self.client.pnl(account).period)

        with self.assertRaisesRegex(n.ReadError, "whole minutes"):
            self.client.pnl(account, since=start + timedelta(seconds=1))
        with self.assertRaisesRegex(n.ReadError, "is not over") as caught:
            self.client.pnl(account, since=FIRST_DAY, until=date(2027, 1, 1))
        self.assertEqual(caught.exception.code, "periodNotOver")

        greeks = self.client.account_greeks(account)
        sums = [(row.expiry and row.expiry.date(), row.delta) for row in greeks.expiries or []]
        self.assertEqual(sums, [(date(2026, 4, 22), -1), (date(2026, 6, 24), 3)])
        self.assertEqual([(row.expiry, row.delta) for row in greeks.totals], [(None, 2)])
