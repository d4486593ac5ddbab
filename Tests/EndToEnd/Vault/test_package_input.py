"""Key files, command lines and Ethereum replies: bad ones get one clear line, and no secret gets into it."""

import io
import json
import logging
import tempfile
import traceback
import unittest
from pathlib import Path
from typing import Any

from eth_account import Account
from local_chain import LocalChain
from local_ethereum.endpoint import Alteration
from novation import InvalidInput, ReadError
from novation.vault import Refused, Wallet
from novation.vault._ethereum import Call, Ethereum
from package_support import PAYEE, command, write_key

SECRET = bytes(range(1, 33))
API_KEY = "private-api-key"


class KeyFileTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.password = self.folder / "password"
        self.password.write_text("correct horse\nsecond line\n")

    def test_a_new_key_is_private_can_be_loaded_and_is_never_replaced(self) -> None:
        for name, options in (("plain", ["--unencrypted"]), ("encrypted", ["--password-file", self.password])):
            path = self.folder / name
            address = command("new-key", path, *options).output.strip()
            self.assertEqual(path.stat().st_mode & 0o777, 0o600)
            self.assertEqual(command("new-key", path, *options), (1, "", f"error: cannot create {path}: File exists\n"))
            self.assertEqual(Wallet.load(path, password_file=self.password).address, address)
        self.assertEqual(json.loads(path.read_text())["crypto"]["kdf"], "scrypt")

    def test_a_key_is_written_in_the_clear_only_on_request(self) -> None:
        outcome = command("new-key", self.folder / "key")
        self.assertEqual((outcome.code, (self.folder / "key").exists()), (2, False))
        self.assertIn("--password-file --unencrypted is required", outcome.errors)

    def test_a_bad_key_file_is_named_and_never_quoted(self) -> None:
        keystore: Any = Account.encrypt(SECRET, "correct horse", kdf="scrypt", iterations=2)
        crypto = keystore["crypto"]
        path = write_key(self.folder / "key", SECRET)
        path.write_text(json.dumps(keystore))
        self.assertEqual(Wallet.load(path, password_file=self.password).address, Account.from_key(SECRET).address)
        for text, password, words in (
            (json.dumps(keystore), None, "is encrypted"),
            (json.dumps(keystore), "wrong horse", "wrong password"),
            (json.dumps(keystore)[:-9], "correct horse", "damaged"),
            (json.dumps(keystore | {"crypto": crypto | {"cipherparams": {"iv": "00"}}}), "correct horse", "damaged"),
            (json.dumps(keystore).replace('"n": 2', f'"n": {2**40}'), "correct horse", "damaged"),
            (SECRET.hex()[:-1], None, "neither"),
            ("00" * 32, None, "above zero"),
        ):
            path.write_text(text)
            with self.assertRaisesRegex(InvalidInput, words) as caught:
                Wallet.load(path, password=password)
            self.assertNotRegex(str(caught.exception), f"{SECRET.hex()[:20]}|horse")

    def test_a_plain_key_must_be_a_private_file(self) -> None:
        path = write_key(self.folder / "key", SECRET)
        self.assertNotIn(SECRET.hex(), repr(Wallet.load(path)))
        path.chmod(0o640)
        with self.assertRaisesRegex(InvalidInput, "chmod 600"):
            Wallet.load(path)
        with self.assertRaisesRegex(InvalidInput, "^give the path of a key file or password file, not its contents$"):
            Wallet.load("0x" + SECRET.hex())


class BadInputTests(unittest.TestCase):
    chain: LocalChain

    @classmethod
    def setUpClass(cls) -> None:
        cls.chain = cls.enterClassContext(LocalChain(block_seconds=None))

    def setUp(self) -> None:
        self.endpoint = self.chain.add_endpoint()
        self.url = f"http://user:private-password@127.0.0.1:{self.endpoint.port}/v3/{API_KEY}?token=private-token"

    def assert_fails(self, code: int, words: str, *arguments: object) -> None:
        outcome = command(*arguments, NOVATION_ETHEREUM=self.url, NOVATION_VAULT=PAYEE)
        self.assertEqual((outcome.code, outcome.output), (code, ""), outcome.errors)
        self.assertRegex(outcome.errors, rf"\Aerror: [^\n\x1b]*{words}[^\n\x1b]*\n\Z")
        self.assertNotRegex(outcome.errors, f"private-|{SECRET.hex()}")

    def test_a_wrong_command_line_exits_with_2(self) -> None:
        pay = ("pay", "--key=absent.key", "--node=absent.sock")
        for words, *arguments in (
            ("required: COMMAND",),
            ("invalid choice", "--ethereum", self.url, "pay"),
            ("required: --key", "freeze"),
            ("unknown option --etherum", *pay, f"--etherum={self.url}"),
            ("too many arguments", *pay, SECRET.hex()),
            ("must have the form", *pay, f"--ethereum=127.0.0.1/{API_KEY}"),
            ("must have the form", *pay, f"--ethereum=ws://127.0.0.1/{API_KEY}"),
            ("must have the form", *pay, "--node=ftp://127.0.0.1"),
            ("40 hexadecimal digits", *pay, "--vault=vault.eth"),
            ("40 hexadecimal digits", *pay, f"--vault=0x{SECRET.hex()}"),
            ("checksum", *pay, f"--vault={PAYEE.replace('aA', 'Aa')}"),
            ("6 decimal places", *pay, "--least=0.0000001"),
            ("from 0 to", *pay, "--least=-1"),
            ("from 0.05 to 60", *pay, "--every=nan"),
            ("from 0.000000001 to", *pay, "--highest-gas-price=0"),
            ("from 0.000000001 to", *pay, "--daily-gas=0"),
            ("whole number", *pay, "--ethereum-chain=1.5"),
            ("HOST:PORT", *pay, "--metrics-listen=7488"),
            ("Unix socket", "watch", "--key=absent.key", f"--node={self.url}"),
        ):
            with self.subTest(words):
                self.assert_fails(2, words, *arguments)
        self.assert_fails(1, "cannot read absent.key", *pay)

    def test_a_wrong_chain_or_contract_is_refused(self) -> None:
        payouts = ("payouts", "--from-number=1", "--ethereum-chain=1337")
        self.assert_fails(1, "serves the chain 1337, not 1", "payouts", "--from-number=1")
        self.assert_fails(1, "knows no contract", *payouts)
        self.assert_fails(1, "vault code of neither", *payouts, f"--vault={self.chain.token.address}")

    def test_a_failing_ethereum_node_is_named_without_its_secrets(self) -> None:
        payouts = ("payouts", "--from-number=1", "--ethereum-chain=1337")
        refusal = {"error": {"code": 1, "message": f"bad key\n\x1b[2J{API_KEY} private-token"}}

        def answer(reply: Any) -> Alteration:
            return lambda _request, _reply: reply

        for words, reply in (
            ("not answer in JSON", b"<html>"),
            ("not answer in JSON", b"[]"),
            ("malformed", {"result": None}),
            ("malformed", {"result": "-0x1"}),
            ("malformed", {"error": API_KEY}),
            ("refused eth_chainId: bad key", refusal),
        ):
            self.endpoint.alter = answer(reply)
            self.assert_fails(1, words, *payouts)
        self.endpoint.http_status = 401
        self.assert_fails(1, f"http://127.0.0.1:{self.endpoint.port} answered with status 401", *payouts)
        self.endpoint.stop()
        self.assert_fails(3, "does not answer", *payouts)

    def test_neither_a_debug_log_nor_a_traceback_shows_the_url(self) -> None:
        text, root = io.StringIO(), logging.getLogger()
        root.addHandler(handler := logging.StreamHandler(text))
        self.addCleanup(root.removeHandler, handler)
        self.addCleanup(root.setLevel, root.level)
        root.setLevel(logging.DEBUG)
        ethereum = Ethereum(self.url, 1337)
        ethereum.check_chain()
        self.endpoint.stop()
        try:
            ethereum.check_chain()
        except ReadError as error:
            traceback.print_exception(error, file=text)
        self.assertIn("does not answer", text.getvalue())
        self.assertNotIn("private-", text.getvalue())

    def test_an_offchain_lookup_is_a_refusal_and_is_not_followed(self) -> None:
        gateway = self.chain.add_endpoint()
        types = ["address", "string[]", "bytes", "bytes4", "bytes"]
        lookup = "0x556f1830" + self.chain.web3.codec.encode(types, [PAYEE, [gateway.url], b"", bytes(4), b""]).hex()
        self.endpoint.alter = lambda *_: {"error": {"code": 3, "message": "execution reverted", "data": lookup}}
        with self.assertRaises(Refused):
            Ethereum(self.url, 1337).call(Call("a call", PAYEE, b""), bytes)
        self.assertEqual(self.endpoint.counts, {"eth_call": 1})
