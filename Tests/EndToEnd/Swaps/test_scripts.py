"""The swap scripts of docs/examples against a cheating counterparty and bad files. cases.sh has what needs a chain."""

import hashlib
import json
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from embit import bech32, ec, hashes  # type: ignore[import-untyped, import-not-found, unused-ignore]
from embit.script import Script  # type: ignore[import-untyped, import-not-found, unused-ignore]
from embit.transaction import (  # type: ignore[import-untyped, import-not-found, unused-ignore]
    Transaction,
    TransactionInput,
    TransactionOutput,
)

EXAMPLES: Path = Path(__file__).resolve().parents[3] / "docs/examples"
COIN: int = 100_000_000
SECRET: bytes = bytes(range(32))
HASH: str = hashlib.sha256(SECRET).hexdigest()
CLAIM_KEY: bytes = b"a" * 32
REFUND_KEY: bytes = b"b" * 32


def run(script: str, arguments: list[str], given: bytes = b"") -> tuple[int, str, str]:
    command = [sys.executable, "-B", str(EXAMPLES / script), *arguments]
    result = subprocess.run(command, input=given, capture_output=True, timeout=300)
    return result.returncode, result.stdout.decode(), result.stderr.decode()


def key_hash(key: bytes) -> bytes:
    return bytes(hashes.hash160(ec.PrivateKey(key).sec()))


def address(program: bytes, prefix: str = "rltc") -> str:
    return str(bech32.encode(prefix, 0, program))


class SwapScriptTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.encoding = "utf-8"
        self.secret = SECRET.hex()
        self.key = ec.PrivateKey(CLAIM_KEY).wif()
        self.lock_for(hours=24)

    def lock_for(self, hours: float) -> None:
        deadline = int(time.time() + hours * 3600)
        number = deadline.to_bytes(deadline.bit_length() // 8 + 1, "little")
        claim, refund = key_hash(CLAIM_KEY), key_hash(REFUND_KEY)
        script = (
            f"6382012088a820{HASH}8876a914{claim.hex()}67{len(number):02x}{number.hex()}b17576a914{refund.hex()}6888ac"
        )
        program = hashlib.sha256(bytes.fromhex(script)).digest()
        self.locked = b"\x00\x20" + program
        self.lock: dict[str, object] = {
            "address": address(program),
            "script": script,
            "hash": HASH,
            "claimAddress": address(claim),
            "refundAddress": address(refund),
            "refundTime": deadline,
        }

    def write(self, name: str, text: str) -> str:
        (self.folder / name).write_bytes(self.encode(text))
        return str(self.folder / name)

    def encode(self, text: str) -> bytes:
        return (text if self.encoding == "utf-8" else f"\ufeff{text}\r\n").encode(self.encoding.removesuffix("-sig"))

    def transaction(self, *units: int) -> str:
        outputs = [TransactionOutput(value, Script(self.locked)) for value in units]
        change = TransactionOutput(9 * COIN, Script(b"\x00\x14" + key_hash(REFUND_KEY)))
        return str(Transaction(vin=[TransactionInput(b"c" * 32, 0)], vout=[change, *outputs]).serialize().hex())

    def scan(self, *units: int, confirmations: int = 6) -> str:
        common = {"txid": "cd" * 32, "scriptPubKey": self.locked.hex(), "height": 101 - confirmations}
        unspents = [common | {"vout": index, "amount": value / COIN} for index, value in enumerate(units)]
        return self.write("scan.json", json.dumps({"success": True, "height": 100, "unspents": unspents}))

    def spend(self, funding: str, *options: str) -> tuple[int, str, str]:
        lock = self.write("lock.json", json.dumps(self.lock))
        return run("spend_swap.py", [lock, funding, *options], self.encode(self.key))

    def claim(self, funding: str, *options: str) -> tuple[int, str, str]:
        return self.spend(funding, "--secret-file", self.write("secret", self.secret), *options)

    def claim_any(self, funding: str, *options: str) -> tuple[int, str, str]:
        return self.claim(funding, "--amount", "0.00000001", "--confirmations", "0", *options)

    def assert_refused(self, result: tuple[int, str, str], reason: str, code: int = 1) -> None:
        self.assertEqual(result[:2], (code, ""), result[2])
        self.assertIn(reason, result[2])
        for hidden in ("Traceback", self.secret, self.key):
            self.assertNotIn(hidden, result[2])

    def assert_pays(self, result: tuple[int, str, str], units: int, inputs: int = 1) -> None:
        self.assertEqual(result[0], 0, result[2])
        signed = Transaction.parse(bytes.fromhex(result[1]))
        self.assertEqual((len(signed.vin), [output.value for output in signed.vout]), (inputs, [units]))

    def test_one_output_must_hold_the_amount(self) -> None:
        for units in ([COIN - 1], [30_000, COIN - 30_000], [COIN // 500] * 500):
            self.assert_refused(self.claim(self.scan(*units), "--amount", "1"), "not 1.00000000")
        self.assert_pays(self.claim(self.scan(*[600] * 30, COIN), "--amount", "1"), COIN - 10_000)

    def test_coins_at_another_address_do_not_count(self) -> None:
        scan, transaction = self.scan(COIN), self.transaction(COIN)
        self.lock_for(hours=48)
        self.assert_refused(self.claim(scan, "--amount", "1"), "no confirmed, unspent coins")
        self.assert_refused(self.claim_any(transaction), "pays nothing")

    def test_the_coins_must_be_confirmed(self) -> None:
        self.assert_refused(self.claim(self.scan(COIN, confirmations=5), "--amount", "1"), "5 of 6")
        self.assert_refused(self.claim(self.transaction(COIN), "--amount", "1"), "no confirmations")
        self.assert_pays(self.claim(self.transaction(COIN), "--amount", "1", "--confirmations", "0"), COIN - 10_000)

    def test_a_claim_without_an_amount_is_refused(self) -> None:
        for source in (self.scan(COIN), self.transaction(COIN)):
            self.assert_refused(self.claim(source), "give the agreed --amount, or --revealed", code=2)

    def test_the_fee_neither_eats_the_coins_nor_strands_the_claim(self) -> None:
        self.assert_refused(self.claim_any(self.transaction(99_999)), "more than 10 %")
        self.assert_refused(self.claim_any(self.transaction(3_000), "--fee", "0.000002"), "dust")
        self.assert_refused(self.claim_any(self.transaction(COIN), "--fee", "0.000001"), "do not relay")
        for number in ("nan", "inf", "1e999999999", "1,5"):
            self.assert_refused(self.claim_any(self.transaction(COIN), "--fee", number), "not a number", code=2)
        self.assert_refused(self.claim(self.scan(COIN), "--amount", "0"), "above zero", code=2)

    def test_the_deadline_must_be_far(self) -> None:
        self.lock_for(hours=-0.1)
        self.assert_refused(self.claim_any(self.transaction(COIN)), "has passed")
        self.lock_for(hours=2.9)
        self.assert_refused(self.claim(self.scan(COIN), "--amount", "1"), "hours away")
        self.assert_refused(self.claim(self.scan(COIN), "--amount", "1", "--hours-left", "nan"), "hours away")
        self.assert_pays(self.claim(self.scan(COIN), "--amount", "1", "--hours-left", "2"), COIN - 10_000)
        self.lock_for(hours=(2**31 + 60 - time.time()) / 3600)
        self.assert_pays(self.claim(self.scan(COIN), "--amount", "1"), COIN - 10_000)

    def test_a_public_secret_takes_whatever_is_there(self) -> None:
        self.lock_for(hours=-1)
        self.assert_pays(self.claim(self.scan(20_000, 30_000, confirmations=1), "--revealed"), 40_000, inputs=2)

    def test_every_field_of_the_lock_must_match_its_script(self) -> None:
        honest, funding = self.lock, self.transaction(COIN)
        changes: list[tuple[str, object, str]] = [
            ("hash", "00" * 32, "does not match"),
            ("claimAddress", honest["refundAddress"], "does not match"),
            ("refundAddress", honest["claimAddress"], "does not match"),
            ("refundTime", 4_000_000_000, "does not match"),
            ("script", f"{honest['script']}75", "does not match"),
            ("address", address(b"d" * 32), "does not match"),
            ("claimAddress", address(key_hash(CLAIM_KEY), "bc"), "starts with rltc1"),
            ("refundTime", 1_000, "invalid"),
            ("script", None, "is not the output"),
        ]
        for name, value, reason in changes:
            with self.subTest(name=name, value=value):
                self.lock = honest | {name: value}
                self.assert_refused(self.claim_any(funding), reason)

    def test_the_key_must_be_the_branchs(self) -> None:
        self.assert_refused(self.spend(self.transaction(COIN)), "refund address")
        self.key = ec.PrivateKey(REFUND_KEY).wif()
        self.assert_refused(self.claim_any(self.transaction(COIN)), "claim address")
        self.key = self.key[:-1]
        self.assert_refused(self.claim_any(self.transaction(COIN)), "does not hold a private key")

    def test_the_secret_must_be_the_locks(self) -> None:
        for self.secret, reason in (("ee" * 32, "lock's hash"), (SECRET.hex() + "00", "does not hold a secret")):
            self.assert_refused(self.claim_any(self.transaction(COIN)), reason)

    def test_the_payee_must_be_on_the_locks_chain(self) -> None:
        self.assert_refused(
            self.claim_any(self.transaction(COIN), "--to", address(b"e" * 20, "bc")), "starts with rltc1"
        )

    def test_damaged_funding_is_refused(self) -> None:
        whole = self.transaction(COIN)
        for funding in ("", whole[:-2], whole[:-1], whole[:90], whole + "00"):
            self.assert_refused(self.claim_any(funding), "malformed")
        self.assert_refused(self.claim(self.write("scan.json", "[]"), "--amount", "1"), "scantxoutset")

    def test_a_refund_takes_the_largest_outputs(self) -> None:
        self.key = ec.PrivateKey(REFUND_KEY).wif()
        self.assert_pays(self.spend(self.transaction(30_000, COIN)), COIN + 20_000, inputs=2)
        self.assert_pays(self.spend(self.scan(*[1_000] * 100, COIN)), COIN + 9_000, inputs=20)

    def test_files_from_windows_are_read(self) -> None:
        for self.encoding in ("utf-8-sig", "utf-16-le", "utf-16-be"):
            self.assert_pays(self.claim(self.scan(COIN), "--amount", "1"), COIN - 10_000)

    def test_a_new_key_is_private_and_replaces_none(self) -> None:
        path = self.folder / "coin.key"
        printed = run("swap_key.py", [str(path), "--prefix", "rltc"])[1]
        self.key = path.read_text().strip()
        self.assertEqual(printed.strip(), address(key_hash(ec.PrivateKey.from_wif(self.key).secret)))
        self.assertEqual(path.stat().st_mode & 0o777, 0o600)
        self.assert_refused(run("swap_key.py", [str(path), "--prefix", "rltc"]), "exists")
        self.assertEqual(path.read_text().strip(), self.key)
        self.assert_refused(run("swap_key.py", [f"{path}2", "--prefix", "ltc1"]), "--prefix", code=2)

    def test_only_its_hash_identifies_the_secret(self) -> None:
        decoys = json.dumps({"txinwitness": ["ee" * 32, HASH, "01"]})
        self.assert_refused(run("swap_secret.py", [HASH], decoys.encode()), "no secret")
        found = run("swap_secret.py", [HASH], f'{decoys}\n["{self.secret}", "02"]\n{decoys}'.encode())
        self.assertEqual(found[:2], (0, self.secret + "\n"))


if __name__ == "__main__":
    unittest.main()
