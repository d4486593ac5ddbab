"""The figures around an expiry: every screen in the settlement window, and the statement afterwards."""

import csv
import json
import re
import unittest
from decimal import Decimal
from typing import Any

import httpx
from local_network import PATIENCE, Devnet, execute, until
from novation import Negotiate, Place

FUTURE = "BTC-25MAR26"
CALL, PUT = f"{FUTURE}-100000-C", f"{FUTURE}-100000-P"
# So far from the money that its mark has no time value, from which a volatility could be implied.
WING = f"{FUTURE}-104000-C"
WING_ASK = 300
# A round of prices comes every second, and takes the market clock this many seconds on.
CLOCK_RATE = 60


class ExpiryFigureTests(unittest.TestCase):
    def setUp(self) -> None:
        clock = "--clock-start", "2026-03-25T07:15:00Z", "--clock-rate", str(CLOCK_RATE)
        self.net = net = Devnet("--validators", "1", "--no-instruments", "--dashboard", *clock)
        self.addCleanup(net.stop)
        self.client = net.client(net.socket)
        for name in (FUTURE, CALL, PUT, WING):
            self.command(
                "instrument", "add", name, "--tick", "1", "--lot", "1", "--key", str(net.key_file("authority"))
            )
        self.buyer, self.seller = net.trader("maker1", self.client), net.trader("maker2", self.client)

    def command(self, *arguments: str) -> str:
        return self.net.command(*arguments, "--socket", self.net.socket)

    def shown_in_one_round(self) -> tuple[dict[str, Any], dict[str, Any], str] | None:
        """The node's Greeks, the expiry of `chain` and the dashboard's chain. None until much of the mean is fixed."""
        before = {name: self.client.greeks(name) for name in (FUTURE, CALL, PUT, WING)}
        if before[FUTURE].delta > Decimal("0.8"):
            return None
        (expiry,) = json.loads(self.command("chain", "BTC", "--json"))["expiries"]
        page = httpx.get(f"http://{self.net.nodes[0]['listener']}/", timeout=PATIENCE, trust_env=False).text
        is_same_round = self.client.greeks(FUTURE) == before[FUTURE]
        return (before, expiry, page) if is_same_round else None

    def test_the_screens_agree_in_the_window_and_the_statement_adds_up(self) -> None:
        mark = until(lambda: self.client.instrument(CALL).mark_price, "a mark")
        price = max(1, round(mark))
        quote = self.seller.firm_quote(self.buyer.account, CALL, "sell", 10, price, lifetime=120, allow_far_price=True)
        execute(self.buyer, Negotiate([quote]), allow_far_price=True)
        execute(self.seller, Place(WING, "sell", 1, WING_ASK), allow_far_price=True)

        greeks, expiry, page = until(self.shown_in_one_round, "the settlement window")
        self.assertEqual(Decimal(expiry["forward"]), greeks[FUTURE].forward)
        options = [option for row in expiry["rows"] for option in (row["call"], row["put"]) if option]
        self.assertEqual([option["instrument"] for option in options], [CALL, PUT, WING])
        for option in options:
            own = greeks[option["instrument"]]
            shown = [Decimal(option[key]) for key in ("volatility", "delta", "gamma", "vega", "theta")]
            self.assertEqual(shown, [own.volatility, own.delta, own.gamma, own.vega_per_point, own.theta_per_day])
        # Volatility acts only on the part of the mean that is not fixed yet, which is the future's delta.
        acting = Decimal(options[-1]["askVolatility"]) * greeks[FUTURE].delta
        terms = f"--forward {expiry['forward']} --strike 104000 --days {greeks[WING].days} --volatility {acting:.6f}"
        priced = json.loads(self.net.command("price", "--kind", "call", *terms.split(), "--json"))
        self.assertAlmostEqual(float(priced["price"]), WING_ASK, delta=1)
        # The page can be a round old, in which time a volatility moves by far less than this.
        on_page = [float(text) for text in re.findall(r'class="?[^>]*\biv\b[^>]*>([\d.]+)', page)]
        for found, name in zip(on_page, (CALL, WING), strict=True):
            self.assertAlmostEqual(found, 100 * float(greeks[name].volatility), delta=5)

        until(lambda: self.client.instrument(CALL).state == "settled", "the settlement")
        for trader, bought in ((self.buyer, 10), (self.seller, -10)):
            rows = csv.DictReader(self.command("export", "statement", "--account", trader.account).splitlines())
            changes = [(row["type"], Decimal(row["quantity"])) for row in rows if row["instrument"] == CALL]
            self.assertEqual(changes, [("trade", bought), ("settlement", -bought)])
