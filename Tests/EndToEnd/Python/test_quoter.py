"""The example maker, from a wheel, on a replayed option chain. NOVATION_QUOTER_SECONDS=600 runs it for ten minutes."""

import itertools
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

from local_network import PATIENCE, ROOT, Devnet, execute, require_optimised, run, until
from novation import Negotiate, Order, Place
from novation.models import LedgerEvent
from test_examples import ENVIRONMENT, PACKAGE, pip

SECONDS = int(os.environ.get("NOVATION_QUOTER_SECONDS", "0"))
RECORDED = ROOT / os.environ.get("NOVATION_SHARED", "../shared") / "data/deribit-chain"
# The first snapshot. One expiry passes and another is listed within the next twelve hours.
START = datetime(2026, 1, 29, 21, 27, 44, tzinfo=UTC)
EXPIRING, LASTING, NEW = "ETH-30JAN26", "ETH-6FEB26", "ETH-3FEB26"
# Two days of market time outlast the run.
CLOCK_RATE = 172_800 // max(SECONDS, 120)


def chain_files(folder: Path) -> list[Path]:
    if RECORDED.is_dir():
        return [path for path in sorted(RECORDED.glob("*.csv.gz")) if path.name.split("_")[-1] >= f"{START:%Y%m%dT%H}"][
            :14
        ]
    rows = ["timestamp,instrument_name,bid_price,ask_price,mark_price,forward,implied_volatility"]
    for step, expiry, strike in itertools.product(range(14), (EXPIRING, LASTING, NEW), range(2600, 3100, 100)):
        if expiry != (NEW if step < 2 else EXPIRING):
            rows += [
                f"{START + timedelta(hours=6 * step)},{expiry}-{strike}-{kind},,,,{2800 - 10 * step},0.6"
                for kind in "CP"
            ]
    (folder / "chain.csv").write_text("\n".join(rows) + "\n")
    return [folder / "chain.csv"]


class QuoterTests(unittest.TestCase):
    def setUp(self) -> None:
        require_optimised()
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        pip("wheel", "--no-deps", "--wheel-dir", folder, ROOT / PACKAGE)
        run(sys.executable, "-m", "venv", "--without-pip", folder / "venv")
        pip("--python", folder / "venv/bin/python", "install", "--no-compile", *folder.glob("*.whl"))

        start = START - timedelta(seconds=10 * CLOCK_RATE)
        self.net = net = Devnet("--no-instruments", "--clock-start", start.isoformat(), "--clock-rate", str(CLOCK_RATE))
        self.addCleanup(net.stop)
        replay = ("replay", *map(str, chain_files(folder)), "--underlying=ETH", f"--dir={net.folder}/d")
        layout = () if RECORDED.is_dir() else ("--column", "futures_price=forward")
        self.replay = self.start(os.environ["NOVATION_EXECUTABLE"], *replay, *layout, stdout=subprocess.DEVNULL)
        self.client = net.client(net.socket)
        self.taker = net.new_account("maker1", self.client, 10**7)
        self.desk = net.new_account("maker2", self.client, 10**7)
        self.maker = self.desk.account
        self.log = folder / "fills"
        command = folder / "venv/bin/python", shutil.copy(ROOT / "docs/examples/quoter.py", folder)
        patterns = ["ETH-*"] if SECONDS else [f"{expiry}-*" for expiry in (EXPIRING, LASTING, NEW)]
        options = f"--key={net.key_file('maker2')}", f"--account={self.maker}", f"--group-key={net.group_key}"
        nodes = [f"--node={url}" for url in reversed(net.urls)]
        with self.log.open("w") as log:
            self.quoter = self.start(*command, *patterns, *options, *nodes, stdout=log, cwd=folder)

    def start(self, *command: str | Path, **options: Any) -> subprocess.Popen[bytes]:
        process = subprocess.Popen(command, env=ENVIRONMENT, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def wait(self, is_done: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + PATIENCE + SECONDS
        while not is_done():
            self.assertEqual((self.quoter.poll(), self.replay.poll()), (None, None), f"before {what}")
            self.assertLess(time.monotonic(), deadline, f"gave up waiting for {what}")
            time.sleep(0.5)

    def quotes(self, expiry: str) -> list[Order]:
        return list(self.client.account(self.maker, expiry=expiry[4:]).holdings.orders.values())

    def take(self, expiry: str) -> bool:
        """Trades with a quote that is better than those of the replay's own makers."""
        best = {row.name: (row.best_bid, row.best_ask) for row in self.client.instruments(expiry=expiry[4:])}
        leading = [order for order in self.quotes(expiry) if order.price in best.get(order.instrument, ())]
        if not leading:
            return False
        quote = max(leading, key=lambda order: order.price)
        order = Place(
            quote.instrument, "sell" if quote.side == "buy" else "buy", "0.01", quote.price, time_in_force="ioc"
        )
        fills = execute(self.taker, order, allow_far_price=True).document["fills"]
        return any(fill["maker"] == self.maker for fill in fills)

    def negotiate(self, quote: Order) -> tuple[int, str, Decimal]:
        """Fills the maker even if its lease has run out, or others quote better. Returns what it should print."""
        size = Decimal("0.02")
        offer = self.desk.firm_quote(self.taker.account, quote.instrument, "buy", size, quote.price, lifetime=120)
        return execute(self.taker, Negotiate([offer])).height, quote.instrument, size

    def printed(self) -> list[tuple[int, str, Decimal]]:
        lines = [line.split() for line in self.log.read_text().split("\n")[:-1]]
        return [(int(cursor.split(".")[0]), name, Decimal(change)) for cursor, name, change, *_ in lines]

    def ledger(self) -> Iterator[LedgerEvent]:
        height: int | None = 1
        while height:
            page = self.client.events(from_=height, account=self.maker, types=["trade", "settlement", "positionMoved"])
            yield from page.events
            height = page.next

    def test_it_follows_listings_and_outlives_an_expiry_a_halt_and_its_node(self) -> None:
        end = time.monotonic() + SECONDS
        self.wait(lambda: self.take(EXPIRING), "a fill before the expiry")
        details = self.client.account(self.maker).details
        self.assertTrue(details.lease and details.protections)

        authority = ("--key", "authority", "--socket", self.net.socket)
        self.wait(lambda: self.take(LASTING), "a fill before the halt")
        self.net.command("instrument", "halt", "ETH", "--reason", "test", *authority)
        self.wait(lambda: not self.quotes(LASTING), "the quotes to go")
        self.net.command("instrument", "resume", "ETH", *authority)
        self.wait(lambda: self.take(LASTING), "a fill after the halt")

        quote = max(until(lambda: self.quotes(LASTING), "quotes"), key=lambda order: order.price)
        # The maker is paused, so that this fill falls between two of its connections.
        self.quoter.send_signal(signal.SIGSTOP)
        os.kill(self.net.nodes[-1]["pid"], signal.SIGKILL)
        missed = self.negotiate(quote)
        self.quoter.send_signal(signal.SIGCONT)

        self.wait(lambda: self.take(NEW), "a fill in a new listing")
        self.wait(lambda: self.client.settlements(EXPIRING).settlements, "the expiry")
        self.wait(lambda: self.take(LASTING), "a fill after the expiry")
        while time.monotonic() < end:
            time.sleep(2)
            self.wait(lambda: self.take(LASTING), "another fill")

        last = self.client.account(self.maker).height
        self.wait(lambda: self.take(LASTING) and any(fill[0] > last for fill in self.printed()), "a later fill's line")
        self.quoter.kill()
        until(lambda: not self.quotes(LASTING), "the dead man's switch")
        events = [event for event in self.ledger() if event.height <= last]
        booked = [
            (row.height, row.instrument, -row.quantity if row.type == "settlement" else row.quantity)
            for row in events
            if row.quantity
        ]
        self.assertEqual(self.printed().count(missed), 1)
        self.assertIn("settlement", {event.type for event in events})
        self.assertCountEqual([fill for fill in self.printed() if fill[0] <= last], booked)
