"""The command, the package and ccxt in front of a node that lies, with no option given."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from operator import methodcaller
from pathlib import Path
from typing import Any
from unittest.mock import patch

import ccxt  # type: ignore[import-untyped]
from faulty_proxy import FaultyProxy, Handler
from local_network import PATIENCE, execute, shared, until
from novation import (
    Client,
    Key,
    Negotiate,
    NotSent,
    ProofError,
    ReadError,
    Rejected,
    Trader,
    Transaction,
    Transfer,
    Unknown,
)
from novation.ccxt import Novation

OTHER = "ab" * 32


class RemoteTrustTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(patch.dict(os.environ, XDG_DATA_HOME=str(self.home)))
        self.proxy = self.new_proxy()
        self.direct = self.net.client(self.net.socket)
        self.key_file = self.net.key_file("bob")
        self.payee = Key.load(self.net.key_file("maker1")).public
        self.payment = Transfer(self.payee, 1)
        self.trust_file = self.home / f"novation/known/chains/{self.net.chain}.json"
        self.node_file = self.home / f"novation/known/nodes/127.0.0.1:{self.proxy.server_port}"

    def new_proxy(self) -> FaultyProxy:
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        return proxy

    def connect(self, **options: Any) -> Client:
        return self.enterContext(Client(self.proxy.url, timeout=PATIENCE, **options))

    def bob(self, **options: Any) -> Trader:
        return self.net.trader("bob", self.connect(**options))

    def command(self, *words: str | Path, code: int = 0, says: str = "") -> Any:
        line = [os.environ["NOVATION_EXECUTABLE"], *words, "--node", self.proxy.url, "--json"]
        environment = {"XDG_DATA_HOME": os.environ["XDG_DATA_HOME"]}
        result = subprocess.run(line, capture_output=True, text=True, timeout=PATIENCE, env=environment)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        self.assertIn(says, result.stderr)
        return json.loads(result.stdout or "null")

    def pay(self, *options: str, code: int = 0, says: str = "") -> Any:
        words = ("transfer", "--to", self.payee, "--amount", "1", "--key", self.key_file)
        return self.command(*words, *options, code=code, says=says)

    def drop_transactions(self, **members: Any) -> None:
        """From now on the proxy passes no transaction on, and answers with an earlier receipt under the new hash."""
        earlier = execute(self.net.trader("bob", self.direct), self.payment, proof=True).document
        forward = Handler.do_POST

        def answer(handler: Handler) -> None:
            if not handler.path.startswith("/v1/transactions"):
                return forward(handler)
            sent = Transaction(handler.rfile.read(int(handler.headers["Content-Length"])))
            handler.answer(200, json.dumps({**earlier, "transaction": sent.hash, **members}).encode())

        self.enterContext(patch.object(Handler, "do_POST", answer))

    def test_a_dropped_payment_is_unknown_to_the_command(self) -> None:
        signed = self.home / "signed"
        signed.write_bytes(self.bob().sign(self.payment).data)
        self.drop_transactions()
        for options in ((), ("--group-key", self.net.group_key), ("--no-wait",)):
            self.assertEqual(self.pay(*options, code=4, says="not proven")["status"], "unknown")
        self.command("submit", signed, code=4, says="not proven")
        sealed = ("cancel", "--all", "--sealed", "--group-key", self.net.group_key, "--key", self.key_file)
        until(lambda: self.direct.get("/v1/sealing")["key"], "the sealing key")
        self.command(*sealed, code=4, says="not proven")
        self.assertEqual(self.pay("--no-proven")["status"], "final")

    def test_a_dropped_payment_is_unknown_to_the_package_and_to_ccxt(self) -> None:
        self.drop_transactions()
        bob = self.bob()
        self.assertRaises(Unknown, bob.submit, self.payment)
        self.assertRaises(Unknown, self.connect().send, bob.sign(self.payment))
        self.assertIsNone(bob.submit(self.payment, proof=False).rejection)
        self.assertIsNone(self.bob(proof=False).submit(self.payment).rejection)
        options = {"keyFile": self.key_file}
        exchange = Novation({"urls": {"api": self.proxy.url}, "options": options, "timeout": PATIENCE * 1000})
        self.addCleanup(exchange.close)
        self.assertRaises(ccxt.RequestTimeout, exchange.cancel_all_orders_after, 0)
        exchange.options["proof"] = False
        self.assertEqual(exchange.cancel_all_orders_after(0)["status"], "final")

    def test_a_false_rejection_is_unknown(self) -> None:
        rejection = {"code": "badAmount", "message": "no", "hint": ""}
        self.proxy.edits["/v1/transactions"] = methodcaller("update", status="rejected", error=rejection)
        self.pay(code=4, says="not proven")
        self.assertRaises(Unknown, self.bob().submit, self.payment)

    def test_an_expired_firm_quote_is_a_rejection_and_not_a_copy(self) -> None:
        bob, maker, future = self.bob(), self.net.trader("maker1", self.direct), "BTC-24JUN26"
        mark = until(lambda: self.direct.instrument(future).mark_price, "a mark")
        quote = maker.firm_quote(bob.account, future, "sell", "0.01", mark // 10 * 10, lifetime=0.001)
        take = Negotiate([quote])

        def expired() -> Transaction | None:
            signed = bob.sign(take, lifetime=120)
            with self.assertRaises(Rejected) as raised:
                self.connect().send(signed)
            return signed if raised.exception.code == "expired" else None

        signed = until(expired, "fresh prices")
        looked_up = self.connect().receipt(signed.hash)
        self.assertEqual(looked_up and looked_up.rejection, "expired")
        self.assertEqual(self.command("query", "transaction", signed.hash)["error"]["code"], "expired")
        (self.home / "signed").write_bytes(signed.data)
        self.assertEqual(self.command("submit", self.home / "signed", code=1)["error"]["code"], "expired")
        (self.home / "quote").write_text(quote.text)
        self.command("rfq", "take", self.home / "quote", "--key", self.key_file, code=1, says="rejected")

    def test_a_retry_gets_the_rejection_of_the_first_attempt(self) -> None:
        bob, payment = self.bob(), Transfer(Key(os.urandom(32)).public, 1)
        for _ in range(2):
            with self.assertRaises(Rejected) as raised:
                bob.submit(payment, client_id=4711)
            self.assertEqual(raised.exception.code, "unknownAccount")
        words = ("--to", Key(os.urandom(32)).public, "--amount", "1", "--client-id", "4712", "--key", self.key_file)
        for _ in range(2):
            self.assertEqual(self.command("transfer", *words, code=1)["error"]["code"], "unknownAccount")

    def test_a_sender_s_receipt_has_the_transfers_that_were_signed(self) -> None:
        bob, nobody = self.bob(), Transfer(Key(os.urandom(32)).public, 1)
        honest = execute(bob, nobody, self.payment, best_effort=True, proof=False).document["payments"]
        self.assertEqual([(row["action"], row["amount"]) for row in honest], [(1, "1.000000")])
        for lie in ([{**honest[0], "amount": "1000.000000", "recipient": OTHER}], [], honest * 2):
            self.proxy.edits["/v1/transactions"] = methodcaller("update", payments=lie)
            receipt = execute(bob, nobody, self.payment, best_effort=True)
            self.assertEqual(receipt.document["payments"], honest)
            self.assertEqual([(row.amount, row.recipient) for row in receipt.payments], [(1, self.payee)])

    def test_an_account_s_proof_is_verified_before_it_is_printed(self) -> None:
        queries = [
            ("query", "account", self.payee, "--proof"),
            ("order", "list", self.payee, "--underlying", "BTC", "--proof"),
        ]
        for query in queries:
            self.assertEqual(self.command(*query)["account"], self.payee)
        other = self.direct.account(self.bob().account, proof=True).document
        for lie in ({"balances": {"USD": "1.000000"}}, {"proof": None}, other):
            self.proxy.edits[f"/v1/accounts/{self.payee}"] = methodcaller("update", lie)
            for query in queries:
                self.command(*query, code=1, says="not proven")

    def test_a_lookup_shows_only_what_is_proven(self) -> None:
        sent = self.pay()["transaction"]
        path, client = f"/v1/transactions/{sent}", self.connect()
        honest = client.receipt(sent)
        self.assertEqual(honest and [payment.amount for payment in honest.payments], [Decimal(1)])

        self.proxy.edits[path] = lambda receipt: receipt["payments"][0].update(amount="1000.000000")
        self.assertEqual(self.command("query", "transaction", sent)["payments"][0]["amount"], "1.000000")
        inflated = client.receipt(sent)
        self.assertEqual(inflated and [payment.amount for payment in inflated.payments], [Decimal(1)])

        lies: list[dict[str, Any]] = [{"proof": None}, {"height": 1}, {"withdrawals": [7], "proof": None}]
        for lie in lies:
            self.proxy.edits[path] = methodcaller("update", lie)
            self.command("query", "transaction", sent, code=4, says="--no-proven")
            self.assertRaises(ProofError, client.receipt, sent)
        self.assertEqual(self.command("query", "transaction", sent, "--no-proven")["withdrawals"], [7])

    def test_each_client_refuses_another_key_than_the_other_has_seen(self) -> None:
        for learn in (self.pay, self.connect):
            shutil.rmtree(self.home / "novation", ignore_errors=True)
            self.proxy = self.new_proxy()
            learn()
            # Another URL of the same network is no fresh start.
            self.proxy = self.new_proxy()
            self.proxy.edits["/v1/keys"] = methodcaller("update", groupKey=OTHER)
            self.pay(code=1, says=f"delete {self.trust_file}")
            self.assertRaisesRegex(ReadError, f"delete {self.trust_file}", self.connect)
            self.assertEqual(self.proxy.transactions, [])

    def test_a_replaced_key_is_taken_when_it_is_given_or_the_file_is_deleted(self) -> None:
        self.pay()
        self.trust_file.write_text(self.trust_file.read_text().replace(self.net.group_key, OTHER))
        self.pay(code=1, says="impostor")
        self.pay("--group-key", self.net.group_key)
        execute(self.bob(group_key=self.net.group_key), self.payment)
        self.trust_file.unlink()
        self.pay()

    def test_another_chain_at_a_known_url_is_refused(self) -> None:
        self.connect()
        self.pay()
        self.assertEqual(list(self.node_file.parent.iterdir()), [self.node_file])
        self.node_file.write_text(OTHER + "\n")
        self.pay("--no-proven", code=1, says=f"delete {self.node_file}")
        self.assertRaisesRegex(ReadError, f"delete {self.node_file}", self.connect, proof=False)

    def test_a_damaged_file_is_no_fresh_start(self) -> None:
        self.connect()
        for path in (self.trust_file, self.node_file):
            for content in (b"", b"\xff[", b"[]"):
                path.write_bytes(content)
                self.pay(code=1, says=f"{path} is damaged")
                self.assertRaisesRegex(ReadError, "is damaged", self.connect)
            path.unlink()
            self.pay()

    def test_nothing_is_sent_while_no_key_is_known(self) -> None:
        self.proxy.edits["/v1/keys"] = methodcaller("update", groupKey=None)
        self.pay(code=1, says="--no-proven")
        bob = self.bob()
        self.assertRaisesRegex(NotSent, "proof=False", bob.submit, self.payment)
        self.assertEqual(self.proxy.transactions, [])
        self.proxy.edits.clear()
        self.assertTrue(execute(bob, self.payment).document["proof"])

    def test_receipts_are_verified_where_nothing_can_be_written(self) -> None:
        (self.home / "novation").write_text("not a directory")
        self.drop_transactions()
        self.pay(code=4, says="cannot be remembered")
        with self.assertWarnsRegex(UserWarning, "cannot be remembered"):
            self.assertRaises(Unknown, self.bob().submit, self.payment)

    def test_clients_that_start_together_agree(self) -> None:
        with ThreadPoolExecutor() as threads:
            for start in [threads.submit(start) for start in (self.pay, self.connect) * 3]:
                start.result()
        self.assertEqual({path for path in self.home.rglob("*") if path.is_file()}, {self.trust_file, self.node_file})
