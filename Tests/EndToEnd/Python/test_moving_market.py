"""The three example makers in a market that falls by 5 %. NOVATION_MAKER_SECONDS=600 makes that last ten minutes."""

import json
import os
import subprocess
import sys
import threading
import time
import unittest
from decimal import Decimal
from pathlib import Path
from typing import Any

from local_network import PATIENCE, ROOT, Devnet, until

SECONDS = int(os.environ.get("NOVATION_MAKER_SECONDS", "6"))
# The options of the next day are the most sensitive to the move.
NEXT_DAY, PUT = "26MAR26", "BTC/USD:USD-260326-100000-P"
# From 100,000 the index drifts down by 2 %, and then jumps by the other 3 %.
START, DRIFT, END = 100_000, 2000, 95_000


class MovingMarketTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = Devnet("--validators", "1")
        self.addCleanup(self.net.stop)
        self.client = self.net.client(self.net.socket)
        self.index = START
        self.expiries = {row.document["expiry"] for row in self.client.instruments(underlying="BTC", kind="option")}
        publish = (os.environ["NOVATION_EXECUTABLE"], "oracle", "publish", f"--socket={self.net.socket}")
        publisher = self.start(*publish, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)
        stop = threading.Event()
        feeder = threading.Thread(target=self.feed, args=(publisher, stop))
        feeder.start()
        self.addCleanup(feeder.join)
        self.addCleanup(stop.set)

    def start(self, *command: str | Path, **options: Any) -> subprocess.Popen[str]:
        process = self.enterContext(subprocess.Popen(command, text=True, bufsize=1, **options))
        self.addCleanup(process.kill)
        return process

    def feed(self, publisher: subprocess.Popen[str], stop: threading.Event) -> None:
        while not stop.wait(0.5):
            line, price = {"underlying": "BTC", "time": time.time_ns() // 10**6}, str(self.index)
            surfaces = ({"expiry": expiry, "forward": price, "volatilities": ["0.6"] * 9} for expiry in self.expiries)
            updates: list[dict[str, Any]] = [{"price": price}, *surfaces]
            for fields in updates:
                print(json.dumps(line | fields), file=publisher.stdin)

    def maker(self, script: str, owner: str, *options: str) -> subprocess.Popen[str]:
        command = (sys.executable, f"{ROOT}/docs/examples/{script}", f"--key={self.net.key_file(owner)}", *options)
        with (self.net.folder / owner).open("w") as log:
            return self.start(*command, f"--node={self.net.urls[0]}", stdout=subprocess.DEVNULL, stderr=log)

    def orders(self, owner: str) -> list[Any]:
        return list(self.client.account(self.net.trader(owner, self.client).account).holdings.orders.values())

    def follows_market(self, owner: str) -> bool:
        """Whether it has quotes, and all are near the marks of the present index."""
        rows = {row.name: row for row in self.client.instruments(underlying="BTC")}
        quotes = [(order.price, rows[order.instrument]) for order in self.orders(owner)]
        return bool(quotes) and all(
            row.index == self.index and abs(price - mark) <= mark / 30 + row.tick
            for price, row in quotes
            for mark in [row.mark_price or Decimal(0)]
        )

    def test_they_meet_no_refusal_and_cancel_their_quotes_when_they_are_killed(self) -> None:
        makers = {
            "maker1": self.maker("quoter.py", "maker1", f"BTC-{NEXT_DAY}*"),
            "maker2": self.maker("ccxt_maker.py", "maker2", PUT),
            "bob": self.maker("market_maker.py", "bob", f"--chain={self.net.chain}"),
        }
        until(lambda: all(map(self.follows_market, makers)), "the first quotes")
        for second in range(1, SECONDS + 1):
            self.index = START - DRIFT * second // SECONDS
            time.sleep(1)
        self.index = END
        until(lambda: all(map(self.follows_market, makers)), "quotes after the jump")

        for owner, maker in makers.items():
            with self.subTest(owner):
                maker.terminate()
                self.assertEqual(maker.wait(PATIENCE), 0)
                self.assertEqual(self.orders(owner), [])
                self.assertNotIn("nothing was signed", (self.net.folder / owner).read_text())
