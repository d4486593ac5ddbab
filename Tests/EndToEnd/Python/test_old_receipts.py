"""PROOF-5 to PROOF-7 on real processes: what came before three successions is proven under the present key."""

import copy
import json
import os
import re
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from local_network import PATIENCE, ROOT, Devnet, execute, require_optimised, run, until
from novation import Client, Key, ProofError, Transfer, Verifier

# The ledger notes its history tree once in so many blocks.
MARK_SPACING = 256


class OldReceiptTests(unittest.TestCase):
    """Spares replace node0 and node1, and a vote makes another key. A trader pays throughout, and waits for proofs."""

    net: Devnet
    homes: list[Path]
    socket: str
    client: Client
    receipts: list[Any]
    key: str

    @classmethod
    def setUpClass(cls) -> None:
        require_optimised()
        cls.net = Devnet("--observers", "2", "--no-instruments", "--heartbeat", "125ms")
        cls.addClassCleanup(cls.net.stop)
        cls.homes = [Path(node["socket"]).parent for node in cls.net.nodes]
        for spare in cls.homes[4:]:
            configuration = spare / "novation.toml"
            configuration.write_text(configuration.read_text().replace('role = "observer"', 'role = "validator"'))
            cls.restart(spare)
        cls.socket = cls.net.nodes[3]["socket"]
        cls.client = cls.enterClassContext(Client(cls.socket, timeout=PATIENCE))
        is_over = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            payments = pool.submit(cls.pay_until, is_over)
            try:
                cls.replace(0)
                cls.replace(1)
                goal = max(2 * MARK_SPACING, cls.client.get("/v1/status")["height"])
                until(lambda: cls.client.get("/v1/status")["height"] > goal, "two history marks")
                cls.decide(3, "group-key")
            finally:
                is_over.set()
        cls.receipts = payments.result()
        cls.key = cls.client.get("/v1/status")["groupKey"]

    @classmethod
    def restart(cls, home: Path) -> None:
        cls.net.command("devnet", "restart", "--node", home.name, "--dir", home.parent)

    @classmethod
    def ask(cls, *words: str | Path) -> Any:
        return json.loads(cls.net.command(*words, "--socket", cls.socket, "--json", "--timeout", "3m"))

    @classmethod
    def pay_until(cls, is_over: threading.Event) -> list[Any]:
        trader = cls.net.trader("bob", cls.net.client(cls.socket))
        payment = Transfer(Key.load(cls.net.key_file("maker1")).public, 1)
        receipts = [execute(trader, payment, proof=True).document]
        while not is_over.wait(0.2):
            receipts.append(execute(trader, payment, proof=True).document)
        return receipts

    @classmethod
    def decide(cls, change: int, *proposal: str) -> None:
        """Each change makes one key, so its number is that key's generation."""
        voters = [("--key", home / "identity.key") for home in cls.homes[min(change, 2) :][:3]]
        cls.ask("validator", "propose", *proposal, *voters[0])
        for voter in voters[1:]:
            cls.ask("validator", "approve", str(change), *voter)
        until(lambda: cls.ask("query", "keys")["generation"] == change, f"group key {change}")

    @classmethod
    def replace(cls, founder: int) -> None:
        home = cls.homes[founder + 4]
        address = re.findall(r'\nlisten = "(127\.0\.0\.1:\d+)"', (home / "novation.toml").read_text())[0]
        cls.decide(founder + 1, "replace", f"node{founder}", home.name, Key.load(home / "identity.key").public, address)

    def proven(self, receipt: Any) -> Any:
        return self.client.get(f"/v1/transactions/{receipt['transaction']}", proof=True)

    def command_verdict(self, document: Any) -> Any:
        line = ("verify", "-", "--json", "--offline", "--chain", self.net.chain, "--group-key", self.key)
        return json.loads(run(os.environ["NOVATION_EXECUTABLE"], *line, input=json.dumps(document)))

    def example_verdict(self, document: Any) -> str:
        example = ROOT / "docs/examples/verify.py"
        return run(sys.executable, example, self.net.chain, self.key, input=json.dumps(document))

    def test_every_receipt_is_proven_under_the_present_key_also_after_a_restart(self) -> None:
        self.assertEqual(self.receipts[0]["proof"]["groupKey"], self.net.group_key)
        self.restart(self.homes[3])
        verifier = Verifier(self.net.chain, self.key)
        for receipt in self.receipts:
            document = self.proven(receipt)
            self.assertEqual(document["proof"]["groupKey"], self.key)
            self.assertEqual(verifier.receipt(document, receipt["transaction"]).value.height, receipt["height"])
            self.assertLessEqual(len(document["proof"].get("earlierReceipt", {}).get("headers", [])), 16)

    def test_all_verifiers_accept_a_history_path_and_refuse_a_changed_one(self) -> None:
        transaction = self.receipts[0]["transaction"]
        document = self.proven(self.receipts[0])
        self.assertIn("stateRoot", self.command_verdict(document)["proven"])
        self.assertIn(transaction, self.example_verdict(document))
        history = document["proof"]["earlierReceipt"]["history"]
        blocks, path = history["blocks"], history["path"]
        changes = [{"blocks": count} for count in (0, blocks - 1, blocks + 1, 2**64)]
        changes += [{"path": other} for other in (path[:-1], [*path, path[0]], path[::-1], ["00" * 32, *path[1:]])]
        for change in changes:
            forged = copy.deepcopy(document)
            forged["proof"]["earlierReceipt"]["history"].update(change)
            with self.subTest(change):
                self.assertRaises(ProofError, Verifier(self.net.chain, self.key).receipt, forged, transaction)
                self.assertRaisesRegex(AssertionError, "history", self.command_verdict, forged)
                self.assertRaisesRegex(AssertionError, "not in the history", self.example_verdict, forged)

    def test_blocks_and_certificates_are_proven_on_both_sides_of_each_hand_over(self) -> None:
        hand_overs = [row["activatedAt"] for row in self.ask("query", "keys")["successions"]]
        for height in [1, MARK_SPACING - 1, MARK_SPACING, *(at + step for at in hand_overs for step in (-1, 0, 1))]:
            with self.subTest(height):
                block = self.ask("query", "block", str(height), "--proof")
                self.assertEqual(self.command_verdict(block)["height"], height)
                self.assertIn(block["hash"], self.example_verdict(block))
                self.command_verdict(self.ask("query", "certificate", str(height), "--proof"))
        stored = self.ask("query", "certificate", str(self.receipts[0]["height"]))
        self.assertEqual(stored["groupKey"], self.net.group_key)
