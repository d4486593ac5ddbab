"""REKEY-6 on real processes: all four founders are replaced, and copies of their disks get nothing past anybody."""

import copy
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import patch

import ccxt  # type: ignore[import-untyped]
from faulty_proxy import FaultyProxy
from local_network import PATIENCE, ROOT, Devnet, execute, require_optimised, run, until
from novation import Client, Key, ProofError, Trader, Transfer, Unknown, Verifier
from novation.ccxt import Novation
from past_validators import Document, PastValidators, ReceiptEdits, raise_amount

FOUNDERS = range(4)


class PastValidatorTests(unittest.TestCase):
    """Each client has a home of its own, and was started with the first key before any founder left."""

    net: Devnet
    homes: list[Path]
    socket: str
    proxy: FaultyProxy
    pins: tuple[str, ...]
    payment: Transfer
    first_payment: str
    early: Document
    honest: Document
    trust_file: Path
    forgers: PastValidators
    key: str
    clients: dict[str, Client]
    traders: dict[str, Trader]
    exchange: Novation

    @classmethod
    def setUpClass(cls) -> None:
        require_optimised()
        cls.net = Devnet("--observers", "4", "--no-instruments")
        cls.addClassCleanup(cls.net.stop)
        cls.homes = [Path(node["socket"]).parent for node in cls.net.nodes]
        for spare in cls.homes[4:]:
            configuration = spare / "novation.toml"
            configuration.write_text(configuration.read_text().replace('role = "observer"', 'role = "validator"'))
            cls.net.command("devnet", "restart", "--node", spare.name, "--dir", spare.parent)
        cls.socket = cls.net.nodes[4]["socket"]
        cls.proxy = FaultyProxy(cls.socket)
        cls.addClassCleanup(cls.proxy.stop)
        cls.pins = ("--chain", cls.net.chain, "--group-key", cls.net.group_key)
        cls.payment = Transfer(Key.load(cls.net.key_file("maker1")).public, 1)
        cls.start_clients()
        cls.ask("withdraw", "--amount", "5", "--destination", "me", "--key", cls.net.key_file("bob"))
        cls.early = cls.ask("query", "withdrawal", "1", "--proof")
        cls.first_payment = execute(cls.traders["pinned"], cls.payment).transaction
        cls.trust_file = cls.net.folder / "pin.json"
        run(*cls.verify_line("--trust", cls.trust_file, *cls.pins, "--offline"), **cls.verify_options(cls.early, "x"))

        copies = [cls.net.folder / f"copy{founder}" for founder in FOUNDERS]
        for founder, target in zip(FOUNDERS, copies, strict=True):
            target.mkdir()
            for name in ("identity.key", "shares"):
                shutil.copy(cls.homes[founder] / name, target)
        cls.forgers = PastValidators(cls.net.chain, copies)
        for founder in FOUNDERS:
            cls.replace(founder)
        cls.key = cls.ask("status")["groupKey"]
        cls.honest = cls.ask("query", "withdrawal", "1", "--proof")

    @classmethod
    def start_clients(cls) -> None:
        cls.clients, cls.traders = {}, {}
        for name, key in (("pinned", cls.net.group_key), ("reading", cls.net.group_key), ("unpinned", None)):
            with cls.home(name):
                client = cls.enterClassContext(Client(cls.proxy.url, group_key=key, timeout=PATIENCE))
            cls.clients[name] = client
            cls.traders[name] = cls.net.trader("bob", client)
        options = {"keyFile": cls.net.key_file("bob"), "groupKey": cls.net.group_key}
        with cls.home("ccxt"):
            cls.exchange = Novation({"urls": {"api": cls.proxy.url}, "options": options, "timeout": PATIENCE * 1000})
            cls.addClassCleanup(cls.exchange.close)
            cls.exchange.cancel_all_orders_after(0)
        cls.pay("command")

    @classmethod
    def home(cls, name: str) -> Any:
        return patch.dict(os.environ, cls.environment(name))

    @classmethod
    def environment(cls, name: str) -> dict[str, str]:
        return {"XDG_DATA_HOME": str(cls.net.folder / f"home-{name}")}

    @classmethod
    def ask(cls, *words: str | Path) -> Any:
        return json.loads(cls.net.command(*words, "--socket", cls.socket, "--json", "--timeout", "3m"))

    @classmethod
    def pay(cls, home: str, *options: str) -> Any:
        words = ("transfer", "--to", cls.net.key_file("maker1"), "--amount", "1", "--key", cls.net.key_file("bob"))
        line = (
            os.environ["NOVATION_EXECUTABLE"],
            *map(str, words),
            "--node",
            cls.proxy.url,
            "--timeout",
            "3m",
            *options,
        )
        return json.loads(run(*line, "--json", env=cls.environment(home)))

    @classmethod
    def replace(cls, founder: int) -> None:
        home = cls.homes[founder + 4]
        key = Key.load(home / "identity.key").public
        address = re.findall(r'\nlisten = "(127\.0\.0\.1:\d+)"', (home / "novation.toml").read_text())[0]
        voters = [("--key", voter / "identity.key") for voter in cls.homes[founder + 1 : founder + 4]]
        cls.ask("validator", "propose", "replace", f"node{founder}", f"node{founder + 4}", key, address, *voters[0])
        for voter in voters[1:]:
            cls.ask("validator", "approve", str(founder + 1), *voter)
        until(lambda: cls.ask("query", "keys")["generation"] > founder, f"the replacement of node{founder}")

    @staticmethod
    def verify_line(*options: str | Path) -> list[str | Path]:
        return [os.environ["NOVATION_EXECUTABLE"], "verify", "-", "--json", *options]

    @classmethod
    def verify_options(cls, proof: Document, home: str, **variables: str) -> dict[str, Any]:
        return {"input": json.dumps(proof), "env": {**cls.environment(home), **variables}}

    def setUp(self) -> None:
        self.proxy.edits = {}

    def verify(self, proof: Document, home: str, *options: str | Path, refusal: str = "", **variables: str) -> Any:
        settings = self.verify_options(proof, home, **variables)
        line = self.verify_line(*options)
        result = subprocess.run(line, capture_output=True, text=True, timeout=PATIENCE, **settings)
        self.assertEqual(result.returncode, 1 if refusal else 0, result.stdout + result.stderr)
        self.assertIn(refusal, " ".join(result.stderr.split()))
        return None if refusal else json.loads(result.stdout)

    def forged(self, lie: Callable[[Document], None]) -> Document:
        withdrawal = copy.deepcopy(self.honest)
        lie(raise_amount(withdrawal, 1_000_000))
        return withdrawal

    def refuses_both_forgeries(self, home: str, *options: str | Path, **variables: str) -> None:
        lies = {"fetch the proof again": self.forgers.under_retired_key, "FORGERY": self.forgers.under_false_successor}
        for refusal, lie in lies.items():
            self.verify(self.forged(lie), home, *options, refusal=refusal, **variables)

    def forge_next_receipt(self, lie: Callable[[Document], None]) -> None:
        lies = [lie]
        self.proxy.edits = ReceiptEdits(lambda certificate: lies.pop()(certificate) if lies else None)

    def test_the_forgeries_are_good_enough_for_somebody_who_has_seen_nothing(self) -> None:
        self.assertEqual(self.forgers.group.public.hex(), self.net.group_key)
        report = self.verify(self.forged(self.forgers.under_retired_key), "blind", *self.pins, "--offline")
        self.assertIn("no node was asked", report["keyDoubt"])
        self.verify(self.forged(self.forgers.under_false_successor), "blind", *self.pins, "--offline")
        # The honest proof exposes that, and the error names the way out.
        link = self.net.folder / "home-blind/novation/known/successors" / self.net.group_key
        self.verify(self.honest, "blind", *self.pins, "--offline", refusal=f"delete {link}")
        link.unlink()
        self.verify(self.honest, "blind", *self.pins, "--offline")

    def test_a_custodian_s_node_exposes_them_at_the_first_attempt(self) -> None:
        forged = self.forged(self.forgers.under_false_successor)
        self.verify(forged, "first", *self.pins, refusal="FORGERY", NOVATION_SOCKET=self.socket)
        self.refuses_both_forgeries("custodian", *self.pins, NOVATION_SOCKET=self.socket)
        report = self.verify(self.honest, "custodian", *self.pins, NOVATION_SOCKET=self.socket)
        self.assertEqual((report["groupKey"], "keyConfirmedAt" in report), (self.key, True))
        self.verify(self.early, "custodian", *self.pins, "--offline", refusal="fetch the proof again")

    def test_a_custodian_whose_node_is_down_pays_nothing(self) -> None:
        absent = str(self.net.folder / "absent.sock")
        forged = self.forged(self.forgers.under_retired_key)
        self.verify(forged, "down", *self.pins, refusal="do not pay yet", NOVATION_SOCKET=absent)

    def test_a_trust_file_follows_and_needs_no_other_memory(self) -> None:
        self.refuses_both_forgeries("trusting", "--trust", self.trust_file, "--socket", self.socket)
        self.assertEqual(json.loads(self.trust_file.read_text())["groupKey"], self.key)
        options = ("--trust", str(self.trust_file), *self.pins, "--offline")
        self.verify(self.forged(self.forgers.under_retired_key), "new", *options, refusal="fetch the proof again")
        self.verify(self.forged(self.forgers.under_false_successor), "new", *options, refusal="not under the trusted")
        self.verify(self.honest, "new", *options)

    def test_a_proof_verifies_offline_under_every_key_of_the_chain(self) -> None:
        keys = [self.net.group_key] + [row["newKey"] for row in self.ask("query", "keys")["successions"]]
        self.assertEqual(len(set(keys)), 5)
        example = ROOT / "docs/examples/verify.py"
        for key in keys:
            self.verify(self.honest, key, "--chain", self.net.chain, "--group-key", key, "--offline")
            printed = run(sys.executable, example, self.net.chain, key, input=json.dumps(self.honest))
            self.assertIn("5.000000 USD", printed)
        self.refuses_both_forgeries(keys[0], *self.pins, "--offline")

    def test_running_python_clients_follow_and_refuse(self) -> None:
        for name in ("pinned", "unpinned"):
            trader = self.traders[name]
            self.proxy.edits = {}
            self.assertEqual(execute(trader, self.payment).document["proof"]["groupKey"], self.key)
            self.assertNotIn("successions", execute(trader, self.payment).document["proof"])
            self.assertEqual(len(execute(trader, self.payment, proof=True).document["proof"]["successions"]), 4)
            self.assertIsNotNone(self.clients[name].receipt(self.first_payment))
            # A reply that a hand-over has overtaken looks the same, so the client asks again.
            self.forge_next_receipt(self.forgers.under_retired_key)
            self.assertEqual(execute(trader, self.payment).document["proof"]["groupKey"], self.key)
            self.proxy.edits = ReceiptEdits(self.forgers.under_retired_key)
            self.assertRaisesRegex(ProofError, "has been replaced", self.clients[name].receipt, self.first_payment)
            self.proxy.edits = ReceiptEdits(self.forgers.under_false_successor)
            self.assertRaisesRegex(Unknown, "FORGERY", trader.submit, self.payment)

    def test_a_client_that_only_reads_learns_the_key(self) -> None:
        with self.home("reading"):
            bystander = Verifier(self.net.chain, self.net.group_key)
        client = self.clients["reading"]
        until(lambda: client.get("/v1/status") and bystander.group_key == self.key, "the client's next look")

    def test_a_new_client_starts_from_the_first_key(self) -> None:
        with self.home("late"), Client(self.proxy.url, group_key=self.net.group_key, timeout=PATIENCE) as client:
            self.assertIsNotNone(client.receipt(self.first_payment))

    def test_ccxt_follows_and_refuses(self) -> None:
        self.assertEqual(self.exchange.cancel_all_orders_after(0)["proof"]["groupKey"], self.key)
        self.forge_next_receipt(self.forgers.under_retired_key)
        self.assertEqual(self.exchange.cancel_all_orders_after(0)["proof"]["groupKey"], self.key)
        self.proxy.edits = ReceiptEdits(self.forgers.under_false_successor)
        self.assertRaisesRegex(ccxt.RequestTimeout, "FORGERY", self.exchange.cancel_all_orders_after, 0)

    def test_the_command_follows_and_refuses(self) -> None:
        self.assertEqual(self.pay("command")["proof"]["groupKey"], self.key)
        whole = self.pay("given", "--group-key", self.net.group_key, "--proven")
        self.verify(whole, "reader", *self.pins, "--offline")
        self.forge_next_receipt(self.forgers.under_retired_key)
        self.assertEqual(self.pay("command")["proof"]["groupKey"], self.key)
        for lie in (self.forgers.under_retired_key, self.forgers.under_false_successor):
            self.proxy.edits = ReceiptEdits(lie)
            self.assertRaisesRegex(AssertionError, "ended with 4", self.pay, "given", "--group-key", self.net.group_key)
