"""The manual's two programs on four validators, each in a new virtual environment outside the checkout."""

import os
import shutil
import signal
import subprocess
import sys
import unittest
from decimal import Decimal
from pathlib import Path
from typing import ClassVar

from local_network import DELAYS, PATIENCE, ROOT, Devnet, execute, run, until
from nginx_server import NGINX, serving
from novation import Client, Fill, MassQuote, Place, Quote, ReadError

PACKAGE = "Sources/SDK/Python"
OFFLINE = (
    "--quiet",
    "--disable-pip-version-check",
    "--no-cache-dir",
    "--no-index",
    f"--find-links={ROOT}/.build/python/wheels",
)
# Without PYTHONPATH, which names the checkout, and without the user's settings for pip and git.
ENVIRONMENT = {"PATH": os.environ["PATH"], "PIP_CONFIG_FILE": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
# What else the spread's script can end with when its 30 s pass without processor time.
SLOW = ("timed out", "is unknown", "generating a sealing key", "sealingUnavailable", "certified")


def pip(*arguments: str | Path) -> None:
    run(sys.executable, "-m", "pip", *arguments, *OFFLINE, env=ENVIRONMENT)


class ExampleTests(unittest.TestCase):
    net: ClassVar[Devnet]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = Devnet()
        cls.addClassCleanup(cls.net.stop)

    def setUp(self) -> None:
        self.folder = self.net.folder / self._testMethodName
        self.folder.mkdir()
        # No test stops this node.
        self.client = self.net.client(self.net.nodes[3]["socket"])

    def install(self, requirement: str | Path, example: str) -> list[str | Path]:
        """The command that runs a copy of the example."""
        run(sys.executable, "-m", "venv", "--without-pip", self.folder / "venv")
        python = self.folder / "venv/bin/python"
        pip("--python", python, "install", "--no-compile", requirement)
        self.assertTrue(list(self.folder.glob("venv/lib/*/site-packages/novation/py.typed")))
        return [python, shutil.copy(ROOT / "docs/examples" / example, self.folder)]

    def test_the_examples_are_short_and_the_manual_has_the_real_one(self) -> None:
        spread, quoter = ((ROOT / "docs/examples" / name).read_text() for name in ("sealed_spread.py", "quoter.py"))
        self.assertIn(spread, (ROOT / "docs/python.md").read_text())
        self.assertLessEqual(spread.count("\n"), 15)
        self.assertLess(quoter.count("\n"), 80)

    @unittest.skipUnless(NGINX, "nginx is not installed")
    def test_from_a_wheel_a_sealed_spread_trades_through_nginx(self) -> None:
        pip("wheel", "--no-deps", "--wheel-dir", self.folder, ROOT / PACKAGE)
        script = self.install(next(self.folder.glob("novation-*.whl")), "sealed_spread.py")
        low, high = "BTC-22APR26-100000-C", "BTC-22APR26-110000-C"
        execute(self.net.trader("maker2", self.client), MassQuote([Quote(low, ask=(7000, 5)), Quote(high, (3000, 5))]))
        with serving(self.net.urls[3], self.folder) as url:
            with self.assertRaisesRegex(ReadError, "CERTIFICATE_VERIFY_FAILED"):
                Client(url, timeout=PATIENCE)
            with self.assertRaisesRegex(ReadError, "expects https"):
                Client(url.replace("https", "http"), timeout=PATIENCE)
            certificate = self.folder / "fullchain.pem"
            with Client(url, ca_file=certificate, timeout=PATIENCE) as remote, remote.stream("blocks") as blocks:
                self.assertEqual(next(blocks).name, "block")
            command = [*script, url, self.net.chain, self.net.group_key, self.net.key_file("bob")]
            environment = {**ENVIRONMENT, "SSL_CERT_FILE": str(certificate)}

            def attempt() -> str | None:
                try:
                    return run(*command, env=environment, cwd=self.folder)
                except AssertionError as error:
                    if any(code in str(error).splitlines()[-1] for code in (*DELAYS, *SLOW)):
                        return None
                    raise

            output = until(attempt, "the spread")
        self.assertEqual(output, f"proven: buy 0.500 {low} at 7000.000000\nproven: sell 0.500 {high} at 3000.000000\n")
        self.assertTrue(self.client.get("/v1/events", types="sealResolved", from_=1)["events"])

    def test_from_a_git_url_the_market_maker_outlives_its_node(self) -> None:
        repository = self.folder / "novation"
        shutil.copytree(ROOT / PACKAGE, repository / PACKAGE)
        for step in ("init", "add .", "-c user.name=test -c user.email=test@localhost commit --message Snapshot"):
            run("git", *step.split(), cwd=repository, env=ENVIRONMENT)
        script = self.install(f"git+file://{repository}#subdirectory={PACKAGE}", "quoter.py")
        name, log = "BTC-24JUN26-100000-C", self.folder / "fills"
        maker, alice = self.net.trader("maker1", self.client).account, self.net.trader("alice", self.client)
        options: list[str | Path] = [name, "--key", self.net.key_file("maker1"), "--group-key", self.net.group_key]
        nodes = [f"--node={url}" for url in self.net.urls[:3]]
        with log.open("w") as output:
            # A shell's background job ignores SIGINT, and a child would inherit that.
            quoter = subprocess.Popen(
                ["env", "--default-signal", *script, *options, *nodes], stdout=output, env=ENVIRONMENT
            )
        self.addCleanup(quoter.wait)
        self.addCleanup(quoter.kill)
        fills: list[Fill] = []

        def take() -> list[Fill]:
            self.assertIsNone(quoter.poll(), "the market maker has ended")
            size = Decimal(len(fills) + 1) / 100
            order = Place(
                name, "sell" if len(fills) % 3 else "buy", size, 5 if len(fills) % 3 else 50_000, time_in_force="ioc"
            )
            taken = execute(alice, order, allow_far_price=True).fills
            fills.extend(taken)
            return taken

        def orders() -> set[int]:
            return set(self.client.account(maker).holdings.orders)

        for _ in range(4):
            until(take, "a fill")
        # The market maker is paused, so that this fill falls between two of its connections.
        quoter.send_signal(signal.SIGSTOP)
        os.kill(self.net.nodes[0]["pid"], signal.SIGKILL)
        take()
        old = orders()
        quoter.send_signal(signal.SIGCONT)
        until(lambda: orders() - old, "new quotes")
        for _ in range(4):
            until(take, "a fill")
        until(lambda: log.read_text().count("\n") >= len(fills), "the last fill's line")
        quoter.send_signal(signal.SIGINT)
        self.assertEqual(quoter.wait(PATIENCE), 0)

        lines = [line.split() for line in log.read_text().splitlines()]
        self.assertEqual(
            [(instrument, Decimal(change), Decimal(price)) for _, instrument, change, price, _ in lines],
            [(name, fill.quantity if fill.side == "sell" else -fill.quantity, fill.price) for fill in fills],
        )
        self.assertEqual(Decimal(lines[-1][-1]), self.client.account(maker).holdings.positions[name].quantity)
