"""freqtrade from PyPI trades a perpetual on a devnet, with the configuration of docs/ccxt.md.

deploy/dev/freqtrade-tools.sh installs it. NOVATION_FREQTRADE_PYTHON can name another Python that has it.
"""

import json
import os
import re
import sqlite3
import subprocess
import tempfile
import unittest
from contextlib import closing
from decimal import Decimal
from pathlib import Path
from typing import Any

from local_network import PATIENCE, ROOT, Devnet, execute, require_optimised, until
from novation import Cancel, Client, Move, Place, Trader
from novation._actions import Side

PYTHON = Path(os.environ.get("NOVATION_FREQTRADE_PYTHON", ROOT / ".build/freqtrade-python/bin/python"))
PERPETUAL = "BTC-PERP"
CASH = 20_000

# It buys at the first candle, and sells once the test has created a file.
STRATEGY = """
import signal
from pathlib import Path
from freqtrade.strategy import IStrategy

class Once(IStrategy):
    timeframe = "1m"
    stoploss = -0.05
    minimal_roi = {}

    def bot_loop_start(self, **_):
        if Path("stop").exists():
            signal.raise_signal(signal.SIGTERM)

    def populate_indicators(self, dataframe, metadata):
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        return dataframe.assign(enter_long=1)

    def populate_exit_trend(self, dataframe, metadata):
        return dataframe

    def leverage(self, **_):
        return 4.0

    def confirm_trade_entry(self, **_):
        return Path("enter").exists() and not Path("exit").exists()

    def custom_exit(self, **_):
        return Path("exit").exists()
"""
# Python runs this first. The node's Unix socket is all that the bot may reach.
NO_NETWORK = """
import socket, sys

def refuse(event, arguments):
    is_sending = event in ("socket.connect", "socket.sendto") and arguments[0].family != socket.AF_UNIX
    if is_sending or event == "socket.getaddrinfo":
        print("the bot tried to reach", arguments, file=sys.stderr, flush=True)
        raise OSError("this test has no network")

sys.addaudithook(refuse)
"""


class Bot:
    """A freqtrade process in a folder of its own."""

    def __init__(self, test: unittest.TestCase, net: Devnet, account: str, **changes: object) -> None:
        self._folder = Path(test.enterContext(tempfile.TemporaryDirectory()))
        (block,) = re.findall(r"^```json\n(.*?)^```", (ROOT / "docs/ccxt.md").read_text(), re.DOTALL | re.MULTILINE)
        config = json.loads(block) | {"db_url": "sqlite:///trades.sqlite", "internals": {"process_throttle_secs": 1}}
        config["exchange"]["wallet_address"] = account
        config["exchange"]["ccxt_config"]["urls"]["api"] = net.socket
        config["exchange"]["ccxt_config"]["options"]["keyFile"] = str(net.key_file("alice"))
        (self._folder / "user_data/strategies").mkdir(parents=True)
        (self._folder / "user_data/strategies/once.py").write_text(STRATEGY)
        (self._folder / "sitecustomize.py").write_text(NO_NETWORK)
        (self._folder / "config.json").write_text(json.dumps(config | changes))
        with (self._folder / "log").open("w") as log:
            self.process = subprocess.Popen(
                [PYTHON, "-B", "-m", "novation.freqtrade", "trade", "--strategy", "Once"],
                cwd=self._folder,
                env={"HOME": str(self._folder), "PYTHONPATH": f"{self._folder}:{ROOT}/Sources/SDK/Python"},
                stdout=log,
                stderr=log,
            )
        test.addCleanup(self.process.wait)
        test.addCleanup(self.process.kill)

    @property
    def log(self) -> str:
        return (self._folder / "log").read_text()

    def tell(self, word: str) -> None:
        (self._folder / word).touch()

    def trade(self, condition: str) -> Any:
        """Waits for a trade in the bot's database that meets an SQL condition."""

        def find() -> Any:
            assert self.process.poll() is None, self.log
            if "Changing state to: RUNNING" not in self.log:
                return None
            with closing(sqlite3.connect(self._folder / "trades.sqlite")) as database:
                database.row_factory = sqlite3.Row
                return database.execute(f"SELECT * FROM trades WHERE {condition}").fetchone()

        try:
            return until(find, f"a trade with {condition}")
        except AssertionError as error:
            raise AssertionError(self.log) from error

    def stop(self) -> str:
        """The bot sends itself SIGTERM between two steps. In the middle of a commit, freqtrade would log an error."""
        self.tell("stop")
        self.process.wait(PATIENCE)
        return self.log


class FreqtradeTests(unittest.TestCase):
    net: Devnet
    client: Client
    maker: Trader

    @classmethod
    def setUpClass(cls) -> None:
        require_optimised()
        if not PYTHON.exists():
            raise unittest.SkipTest("no freqtrade: run deploy/dev/test-tools.sh --release")
        cls.net = Devnet("--validators", "1")
        cls.addClassCleanup(cls.net.stop)
        cls.client = cls.net.client(cls.net.socket)
        cls.maker = cls.net.trader("maker1", cls.client)

    def setUp(self) -> None:
        self.trader = self.net.new_account("alice", self.client, CASH)

    def quote(self) -> dict[Side, Decimal]:
        """The prices at which a taker can trade. They are too far from the index to give the funding a premium."""
        mark = round(until(lambda: self.client.instrument(PERPETUAL).mark_price, "a mark"), -1)
        bid, ask = mark - 600, mark + 600
        quotes = Place(PERPETUAL, "buy", 5, bid), Place(PERPETUAL, "sell", 5, ask)
        execute(self.maker, Cancel(instrument=PERPETUAL), *quotes, best_effort=True)
        return {"buy": ask, "sell": bid}

    def take(self, side: Side, quantity: str) -> None:
        order = Place(PERPETUAL, side, quantity, self.quote()[side], time_in_force="ioc")
        self.assertTrue(execute(self.trader, order).fills)

    def funding(self) -> Decimal:
        return sum((row.amount for row in self.client.account_funding(self.trader.account).payments), Decimal(0))

    def assert_liquidation_price(self, trade: Any) -> None:
        """freqtrade keeps 5 % of the distance as a buffer. Without it, the equity must just cover the margin."""
        price = (trade["liquidation_price"] - 0.05 * trade["open_rate"]) / 0.95
        index = self.client.instrument(PERPETUAL).index or Decimal(0)
        held = PERPETUAL in self.client.account(self.trader.account).holdings.positions
        supposed = {} if held else {PERPETUAL: (f"{trade['amount']:.3f}", f"{trade['open_rate']:.3f}")}
        move = Move("BTC", spot=f"{price / float(index) - 1:.6f}")
        after = self.client.what_if(self.trader.account, positions=supposed, moves=[move]).after
        self.assertAlmostEqual(float(after.equity / after.maintenance), 1, delta=0.05)

    def test_it_opens_a_position_places_its_stop_closes_it_and_reports_its_funding(self) -> None:
        bot = Bot(self, self.net, self.trader.account, dry_run=False, stake_amount=15_000)
        # An earlier position gives the bot a candle. Its funding is in the same hour, and must not count again.
        self.take("buy", "0.5")
        until(lambda: abs(self.funding()) >= Decimal("0.002"), "the earlier position's funding")
        self.take("sell", "0.5")
        earlier = self.funding()

        bot.tell("enter")
        opened = bot.trade("amount > 0 AND liquidation_price IS NOT NULL")
        (stop,) = until(lambda: self.client.account(self.trader.account).details.triggers, "the stop")
        position = self.client.account(self.trader.account).holdings.positions[PERPETUAL]
        self.assertEqual((float(position.quantity), opened["leverage"]), (opened["amount"], 4))
        self.assertEqual(
            (stop.side, stop.quantity, stop.reduce_only, stop.market), ("sell", position.quantity, True, True)
        )
        self.assertAlmostEqual(float(stop.level), opened["open_rate"] * (1 - 0.05 / 4), delta=1)
        self.assert_liquidation_price(opened)

        until(lambda: abs(self.funding() - earlier) >= Decimal("0.002"), "the trade's funding")
        self.quote()
        least = self.funding() - earlier
        bot.tell("exit")
        closed = bot.trade("NOT is_open")
        most = self.funding() - earlier
        account = self.client.account(self.trader.account)
        self.assertEqual((account.holdings.positions, account.details.triggers), ({}, []))
        self.assertEqual(closed["exit_reason"], "custom_exit")
        self.assertAlmostEqual(
            closed["funding_fees"], float(least + most) / 2, delta=float(abs(most - least)) / 2 + 1e-5
        )
        self.assertNotRegex(bot.stop(), "ERROR|Traceback|tried to reach")

    def test_a_dry_run_has_the_liquidation_price_that_the_network_would_have(self) -> None:
        execute(self.net.trader("bob", self.client), Place(PERPETUAL, "buy", "0.01", self.quote()["buy"]))
        bot = Bot(self, self.net, self.trader.account, dry_run=True, dry_run_wallet=CASH, stake_amount=15_000)
        bot.tell("enter")
        self.assert_liquidation_price(bot.trade("amount > 0 AND liquidation_price IS NOT NULL"))
        self.assertEqual(self.client.orders(self.trader.account).orders, [])
        bot.tell("exit")
        bot.trade("NOT is_open")
        self.assertNotRegex(bot.stop(), "ERROR|Traceback|tried to reach")

    def test_spot_and_isolated_margin_are_refused(self) -> None:
        for changes in ({"trading_mode": "spot", "margin_mode": ""}, {"margin_mode": "isolated"}):
            with self.subTest(changes):
                bot = Bot(self, self.net, self.trader.account, **changes)
                bot.process.wait(PATIENCE)
                self.assertIn('Novation needs "trading_mode": "futures" and "margin_mode": "cross"', bot.log)
