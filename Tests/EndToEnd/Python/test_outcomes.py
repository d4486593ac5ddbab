"""Rejected, not sent or unknown: what the package concludes when replies are lost or false."""

import base64
import secrets
import unittest
from decimal import Decimal
from operator import methodcaller
from typing import Any
from unittest.mock import patch

from faulty_proxy import Fault, FaultyProxy
from local_network import PATIENCE, execute, shared, until
from novation import (
    Cancel,
    Client,
    CreateCombo,
    InvalidInput,
    Key,
    NotSent,
    ProofError,
    ReadError,
    Rejected,
    Trader,
    Transaction,
    Transfer,
    Unknown,
)
from novation._calls import run_blocking

LOST = Fault(forwards=True, status=0)


class OutcomeTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        # A slow reply would cause an attempt that the test does not expect.
        self.enterContext(patch("novation._failover._FIRST_PATIENCE_SECONDS", PATIENCE))
        self.proxy = FaultyProxy(self.net.socket)
        self.addCleanup(self.proxy.stop)
        self.direct, self.client = self.net.client(), self.net.client(self.proxy.url)
        self.bob = self.net.trader("bob", self.client)
        self.payee = Key.load(self.net.key_file("maker1")).public
        self.payment = Transfer(self.payee, 1)
        self.before = self.cash()

    def cash(self) -> Decimal:
        return self.direct.account(self.payee).holdings.cash

    def test_the_same_bytes_are_resent_and_execute_once(self) -> None:
        self.proxy.faults = [LOST, Fault(True, 502), Fault(False, 429)]
        receipt = execute(self.bob, self.payment)
        self.assertEqual({Transaction(data).hash for data in self.proxy.transactions}, {receipt.transaction})
        self.assertEqual((self.proxy.faults, self.cash() - self.before), ([], 1))

    def test_a_rejection_has_its_receipt(self) -> None:
        with self.assertRaises(Rejected) as caught:
            execute(self.bob, self.payment, Cancel(order=2**60), proof=True)
        self.assertEqual((caught.exception.code, self.cash()), ("unknownOrder", self.before))
        self.assertEqual(self.direct.receipt(caught.exception.receipt.transaction), caught.exception.receipt)

    def test_a_certain_refusal_is_not_sent(self) -> None:
        with self.assertRaises(NotSent) as caught:
            Trader(self.direct, Key(secrets.token_bytes(32))).submit(self.payment)
        self.assertEqual(caught.exception.code, "unknownAccount")
        self.proxy.faults = [Fault(False, 401)]
        with self.assertRaisesRegex(NotSent, "401"):
            self.bob.submit(self.payment)

    def test_without_a_connection_only_new_bytes_are_not_sent(self) -> None:
        path = self.net.folder / "link.sock"
        path.symlink_to(self.net.socket)
        client = self.net.client(str(path))
        bob = self.net.trader("bob", client)
        path.unlink()
        run_blocking(client._pool.nodes[0].disconnect())
        client._pool.timeout = 0.2
        with self.assertRaises(NotSent) as caught:
            bob.submit(self.payment)
        self.assertEqual(caught.exception.code, "unreachable")
        with self.assertRaises(Unknown):
            client.send(bob.sign(self.payment))

    def test_a_refusal_after_a_lost_reply_is_unknown_until_it_is_sent_again(self) -> None:
        for faults in ([Fault(True, 403)], [LOST, Fault(False, 401)]):
            self.proxy.faults = faults
            with self.assertRaises(Unknown) as caught:
                execute(self.bob, self.payment)
            self.assertEqual(self.direct.send(caught.exception.transaction).transaction, caught.exception.hash)
        self.assertEqual(self.cash() - self.before, 2)

    def test_bytes_that_expired_unexecuted_are_not_sent(self) -> None:
        transaction = self.bob.sign(self.payment, lifetime=1e-6)
        execute(self.bob, Cancel(label=1))
        with self.assertRaises(NotSent) as caught:
            self.direct.send(transaction)
        self.assertEqual((caught.exception.code, self.cash()), ("expired", self.before))

    def test_expired_settles_nothing_while_the_node_has_no_later_block(self) -> None:
        """A node of 0.2.0 says this by its clock, however far behind its ledger is."""
        self.proxy.faults = [LOST, Fault(False, 409, "expired")]
        self.bob.submit(self.payment, lifetime=PATIENCE)
        self.assertEqual((self.proxy.faults, self.cash() - self.before), ([], 1))

    def test_a_used_nonce_after_a_lost_reply_is_unknown(self) -> None:
        """A node of 0.2.0 that lacks the first copy's block gives the receipt of the second."""
        self.proxy.faults = [LOST]
        self.proxy.edits["/v1/transactions"] = methodcaller("update", status="rejected", error={"code": "nonceUsed"})
        with self.assertRaises(Unknown):
            execute(self.bob, self.payment)

    def test_the_proven_rejection_of_a_stranger_s_imitation_is_unknown(self) -> None:
        stranger = Trader(self.net.client(self.net.socket), Key(secrets.token_bytes(32)), self.bob.account)
        with self.assertRaises(Rejected) as caught:
            execute(stranger, self.payment, client_id=11, proof=True)
        self.proxy.edits["/v1/transactions"] = methodcaller("update", caught.exception.receipt.document)
        with self.assertRaises(Unknown):
            execute(self.bob, self.payment, client_id=11, proof=True)
        self.assertEqual(self.cash() - self.before, 1)

    def test_a_lookup_refuses_the_receipt_of_another_transaction(self) -> None:
        sent = execute(self.bob, Cancel(label=1)).transaction
        self.proxy.edits[f"/v1/transactions/{sent}"] = methodcaller("update", transaction="0" * 64)
        with self.assertRaisesRegex(ReadError, "another transaction"):
            self.client.receipt(sent)

    def test_a_combo_with_other_legs_is_refused(self) -> None:
        wanted, other = ({"BTC-24JUN26-100000-C": 1, "BTC-24JUN26-120000-C": ratio} for ratio in (-1, -2))
        names = [execute(self.bob, CreateCombo(legs)).combos[0] for legs in (wanted, other)]
        self.assertEqual(self.bob.combo(wanted), names[0])
        self.proxy.edits["/v1/combos"] = lambda page: [combo.update(name=names[1]) for combo in page["combos"]]
        with self.assertRaisesRegex(ProofError, "other legs"):
            self.bob.combo(wanted)

    def test_a_stream_that_resumes_elsewhere_fails(self) -> None:
        self.proxy.forwards_cursor, self.proxy.stream_bytes = False, 900
        with self.assertRaisesRegex(ReadError, "Last-Event-ID"):
            self.client.stream("trades", after=1)

    def test_a_reply_that_is_compressed_twice_is_not_expanded(self) -> None:
        self.proxy.headers["Content-Encoding"] = "gzip, gzip"
        with self.assertRaisesRegex(ReadError, "encoding"):
            Client(self.proxy.url, timeout=PATIENCE)

    def test_the_password_of_a_url_is_sent_but_not_shown(self) -> None:
        client = self.net.client(self.proxy.url.replace("//", "//desk:s%40cret@"))
        self.assertEqual(self.proxy.authorization, "Basic " + base64.b64encode(b"desk:s@cret").decode())
        with self.assertRaisesRegex(ReadError, self.proxy.url) as caught:
            client.get("/v1/nothing")
        self.assertNotIn("cret", str(caught.exception))

    def test_a_closed_client_sends_nothing(self) -> None:
        self.client.close()
        with self.assertRaisesRegex(NotSent, "closed"):
            self.bob.submit(self.payment)

    def test_another_node_gets_what_the_first_lost(self) -> None:
        bob = self.net.trader("bob", self.net.client(self.proxy.url, self.net.socket))
        self.proxy.faults = [Fault(True, 403)]
        self.assertIsNone(execute(bob, self.payment, proof=True).rejection)
        self.assertEqual(self.cash() - self.before, 1)

    def test_a_repeated_client_id_gets_the_first_receipt(self) -> None:
        first = execute(self.bob, self.payment, client_id=7, proof=True)
        self.assertEqual(execute(self.bob, self.payment, client_id=7, proof=True), first)
        with self.assertRaises(Rejected) as caught:
            execute(self.bob, Transfer(self.payee, 2), client_id=7, proof=True)
        self.assertEqual((caught.exception.receipt.duplicate_of, self.cash() - self.before), (first.transaction, 1))

    def test_a_false_receipt_is_unknown(self) -> None:
        other = execute(self.bob, Cancel(label=1), client_id=8, proof=True).document
        rejection = {"status": "rejected", "error": {"code": "badAmount"}}
        cases: list[tuple[dict[str, Any], dict[str, Any]]] = [
            (other, {}),
            (other, {"client_id": 9, "proof": True}),
            (rejection, {"proof": True}),
            ({"fills": None}, {}),
        ]
        for members, options in cases:
            with self.subTest(options), self.assertRaises(Unknown):
                self.proxy.edits["/v1/transactions"] = methodcaller("update", members)
                execute(self.bob, Cancel(label=1), **options)

    def test_nothing_is_sealed_to_an_unproven_key(self) -> None:
        with Client(self.proxy.url, timeout=PATIENCE) as unpinned, self.assertRaisesRegex(InvalidInput, "group_key"):
            self.net.trader("bob", unpinned).submit(Cancel(label=1), sealed=True)

        def substitute(document: dict[str, Any]) -> None:
            for record in (document.get("proof") or {}).get("records", []):
                record["value"] = record["value"] and record["value"].replace(document["key"], self.payee)
            document["key"] = self.payee

        until(lambda: self.direct.get("/v1/sealing")["key"], "the sealing key")
        self.proxy.edits["/v1/sealing"] = substitute
        with self.assertRaisesRegex(NotSent, "not proven.*table 71"):
            self.bob.submit(Cancel(label=1), sealed=True)
        self.assertEqual(self.proxy.transactions, [])

    def test_an_envelope_is_sealed_again_when_its_key_was_replaced(self) -> None:
        current = until(lambda: self.direct.get("/v1/sealing")["key"], "the sealing key")
        keys = [bytes.fromhex(self.payee), bytes.fromhex(current)]
        with (
            patch.object(self.client, "_sealing_key", side_effect=keys),
            patch("novation._trader._RESEALING_SECONDS", PATIENCE),
        ):
            receipt = execute(self.bob, Cancel(label=1), sealed=True, proof=True, client_id=10)
        first = self.direct.receipt(Transaction(self.proxy.transactions[0]).hash)
        self.assertEqual((first and first.rejection, receipt.envelope), ("sealKeyChanged", "opened"))
        with self.assertRaises(Unknown) as caught:
            execute(self.bob, Cancel(label=1), sealed=True, client_id=10)
        self.assertEqual(caught.exception.hash, receipt.transaction)
