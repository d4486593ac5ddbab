"""The ccxt maker from a wheel outside the checkout, and the page that shows it. Runs every block of docs/ccxt.md."""

import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from decimal import Decimal
from pathlib import Path

from local_network import LAYOUT, PATIENCE, ROOT, Devnet, execute, require_optimised, run, until
from novation import Fill, Place
from test_examples import ENVIRONMENT, PACKAGE, pip


class CcxtExampleTests(unittest.TestCase):
    def test_from_a_wheel_the_maker_quotes_amends_cancels_and_outlives_its_node(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        python = folder / "venv/bin/python"
        pip("wheel", "--no-deps", "--wheel-dir", folder, ROOT / PACKAGE)
        run(sys.executable, "-m", "venv", "--without-pip", folder / "venv")
        pip("--python", python, "install", "--no-compile", f"{next(folder.glob('novation-*.whl'))}[ccxt]")
        script = shutil.copy(ROOT / "docs/examples/ccxt_maker.py", folder)

        net = Devnet("--validators", "1", "--observers", "1")
        self.addCleanup(net.stop)
        client, name, log = net.client(net.socket), "BTC-24JUN26-100000-C", folder / "fills"
        account, alice = net.trader("maker1", client).account, net.trader("alice", client)
        # The maker starts on the observer, which will die.
        options = ["BTC/USD:USD-260624-100000-C", f"--key={net.key_file('maker1')}"]
        nodes = [f"--node={url}" for url in reversed(net.urls)]
        with log.open("w") as output:
            # A shell's background job ignores SIGINT, and a child would inherit that.
            maker = subprocess.Popen(
                ["env", "--default-signal", python, script, *options, *nodes],
                stdout=output,
                env=ENVIRONMENT,
                cwd=folder,
            )
        self.addCleanup(maker.wait)
        self.addCleanup(maker.kill)
        fills: list[Fill] = []

        def quotes() -> dict[int, Decimal]:
            self.assertIsNone(maker.poll(), "the maker has ended")
            return {order.id: order.remaining for order in client.account(account).holdings.orders.values()}

        def take() -> list[Fill]:
            mark, size = client.instrument(name).mark_price or Decimal(0), Decimal(len(fills) + 1) / 100
            is_sale = len(fills) % 3 > 0
            price = mark * Decimal("0.9" if is_sale else "1.1") // 5 * 5
            order = Place(name, "sell" if is_sale else "buy", size, price, time_in_force="ioc")
            taken = execute(alice, order).fills
            fills.extend(taken)
            return taken

        def is_amended() -> bool:
            """Only an amendment gives an order that has been filled in part its whole size again."""
            until(take, "a fill")
            until(lambda: list(quotes().values()) == [1, 1], "whole quotes")
            return any(client.order(number).filled for number in quotes())

        until(lambda: len(quotes()) == 2, "both quotes")
        until(is_amended, "an amendment")
        until(take, "a fill")
        until(lambda: log.read_text().count("\n") == len(fills), "the first fills' lines")
        # The maker is paused, so that this fill falls between two of its connections.
        maker.send_signal(signal.SIGSTOP)
        os.kill(net.nodes[1]["pid"], signal.SIGKILL)
        take()
        maker.send_signal(signal.SIGCONT)
        until(is_amended, "an amendment through the other node")
        until(take, "a fill")
        until(lambda: log.read_text().count("\n") >= len(fills), "the last fill's line")
        last_quotes = until(quotes, "quotes")
        maker.send_signal(signal.SIGINT)
        self.assertEqual(maker.wait(PATIENCE), 0)

        self.assertEqual({client.order(number).reason for number in last_quotes}, {"requested"})
        self.assertEqual(
            [line.split() for line in log.read_text().splitlines()],
            [
                ["fill", str(fill.trade), "buy" if fill.side == "sell" else "sell"]
                + [str(float(amount)) for amount in (fill.quantity, fill.price)]
                for fill in fills
            ],
        )

    def test_the_page_can_be_followed(self) -> None:
        require_optimised()
        blocks = re.findall(r"^```(\w*)\n(.*?)^```", (ROOT / "docs/ccxt.md").read_text(), re.DOTALL | re.MULTILINE)
        # test_freqtrade.py runs the one in JSON.
        install, setup, *programs, maker = (text for language, text in blocks if language != "json")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "novation").symlink_to(Path(os.environ["NOVATION_EXECUTABLE"]).resolve())
        self.addCleanup(
            subprocess.run, [f"{folder}/novation", "devnet", "down", f"--dir={folder}/d"], capture_output=True
        )
        environment = {
            "PATH": f"{folder}:{Path(sys.executable).parent}:{os.environ['PATH']}",
            "PIP_CONFIG_FILE": os.devnull,
            "PIP_NO_INDEX": "1",
            "PIP_FIND_LINKS": f"{ROOT}/.build/python/wheels",
            "PYTHONDONTWRITEBYTECODE": "1",
            "HOME": str(folder),
            "D": f"{folder}/d",
            **LAYOUT,
        }
        # The test waits for the quotes where the reader sleeps.
        wait = "until [[ $(novation book BTC-22APR26-100000-P --json) = *price* ]]; do kill -0 $!; sleep 0.2; done"
        script = install + setup + 'python3 -c "$0"\n' + maker.replace("sleep 10", wait)
        output = run("bash", "-euc", script, "".join(programs), env=environment, cwd=ROOT)
        printed = re.findall(r"print\(.*# (.*)", "".join(programs))
        self.assertEqual(len(printed), 5)
        self.assertIn("\n".join(printed), output)
