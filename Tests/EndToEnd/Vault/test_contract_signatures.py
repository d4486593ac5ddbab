"""The vault's Ed25519 against libsodium's, also where RFC 8032 leaves a choice."""

import hashlib
import json
import os
import random
import unittest
from collections import Counter
from collections.abc import Iterator
from itertools import accumulate, count, product
from pathlib import Path

import artifacts
from fast_evm import Deployed, Evm
from nacl import bindings, exceptions
from nacl.signing import SigningKey, VerifyKey
from signed_proofs import little

RANDOM_CASES: int = 10_000 if os.environ.get("NOVATION_TEST_FULL") else 500
# The field's prime, and the order of the base point.
P: int = 2**255 - 19
L: int = 2**252 + 27742317777372353535851937790883648493
SIGN_BIT: int = 2**255

add = bindings.crypto_core_ed25519_add
NEUTRAL: bytes = little(1, 32)
OF_ORDER_8: bytes = bytes.fromhex("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a")
# All eight points of small order. Entry i is i times OF_ORDER_8.
SMALL: list[bytes] = list(accumulate([OF_ORDER_8] * 7, add, initial=NEUTRAL))
# Other encodings of some of them: with P added to y, or with a sign for an x of zero.
SMALL_IN_DISGUISE: list[bytes] = [
    little(number, 32) for number in (P, P + 1, P + SIGN_BIT, P + 1 + SIGN_BIT, 1 + SIGN_BIT, P - 1 + SIGN_BIT)
]


def times_base(scalar: int) -> bytes:
    return bindings.crypto_scalarmult_ed25519_base_noclamp(little(scalar, 32)) if scalar else NEUTRAL


def challenge(r_point: bytes, key: bytes, message: bytes) -> int:
    return int.from_bytes(hashlib.sha512(r_point + key + message).digest(), "little") % L


def signatures(secret: int, key: bytes, nonce: int, r_point: bytes) -> Iterator[tuple[bytes, bytes, int]]:
    """For one message after another: the message, its signature, and its challenge k modulo 8.

    If the key is [secret]B + SMALL[i] and R is [nonce]B + SMALL[j], then [S]B = R + [k]A holds exactly when j + k * i
    is a multiple of 8.
    """
    for number in count():
        message = little(number, 4)
        k = challenge(r_point, key, message)
        yield message, r_point + little((nonce + k * secret) % L, 32), k % 8


def libsodium_accepts(key: bytes, message: bytes, signature: bytes) -> bool:
    try:
        VerifyKey(key).verify(message, signature)
    except exceptions.BadSignatureError:
        return False
    return True


def is_point_of_large_order(encoding: bytes) -> bool:
    try:
        return add(encoding, NEUTRAL) not in SMALL
    except exceptions.RuntimeError:
        return False


class SignatureTests(unittest.TestCase):
    def setUp(self) -> None:
        self.harness: Deployed = Evm(0).deploy(artifacts.compiled("Harness"))
        self.generator: random.Random = random.Random(self._testMethodName)

    def verdict(self, key: bytes, message: bytes, signature: bytes) -> bool:
        """The contract's verdict, which must be libsodium's."""
        is_valid: bool = self.harness("verify", key, message, (signature[:32], signature[32:]))
        case = f"key {key.hex()}, message {message.hex()}, signature {signature.hex()}"
        self.assertEqual(is_valid, libsodium_accepts(key, message, signature), case)
        return is_valid

    def scalar(self) -> int:
        return self.generator.randrange(1, L)

    def test_the_vectors_of_rfc_8032(self) -> None:
        vectors = json.loads(Path(__file__).with_name("rfc8032.json").read_text())["vectors"]
        self.assertEqual(len(vectors), 5)
        for vector in vectors:
            key, message, signature = (bytes.fromhex(vector[name]) for name in ("key", "message", "signature"))
            with self.subTest(vector["name"]):
                self.assertTrue(self.verdict(key, message, signature))
                self.assertFalse(self.verdict(key, message + b"\x00", signature))

    def test_random_signatures_valid_and_altered(self) -> None:
        verdicts: Counter[bool] = Counter()
        for _ in range(RANDOM_CASES // 2):
            signer = SigningKey(self.generator.randbytes(32))
            message = self.generator.randbytes(self.generator.choice((32, self.generator.randint(1, 1024))))
            parts = [bytes(signer.verify_key), message, signer.sign(message).signature]
            verdicts[self.verdict(*parts)] += 1
            index = self.generator.choice((0, 1, 2, 2))
            parts[index] = self.altered(parts[index])
            verdicts[self.verdict(*parts)] += 1
        self.assertEqual(verdicts, {True: RANDOM_CASES // 2, False: RANDOM_CASES // 2})

    def altered(self, content: bytes) -> bytes:
        """With one bit flipped, which is often the last one of an encoded point, or with many."""
        bits = 8 * len(content)
        one_bit = 1 << self.generator.randrange(bits)
        sign_bit = 1 << min(255, bits - 1)
        mask = self.generator.choice((one_bit, one_bit, sign_bit, self.generator.randrange(1, 2**bits)))
        return little(int.from_bytes(content, "little") ^ mask, len(content))

    def test_secrets_and_nonces_at_the_ends_of_their_range(self) -> None:
        for secret, nonce in product((1, 2, 3, 2**252, L - 1), repeat=2):
            key = times_base(secret)
            message, signature, _ = next(signatures(secret, key, nonce, times_base(nonce)))
            self.assertTrue(self.verdict(key, message, signature))

    def test_an_s_of_l_or_more_is_refused_although_the_equation_holds(self) -> None:
        signer = SigningKey(self.generator.randbytes(32))
        signature = signer.sign(b"message").signature
        s = int.from_bytes(signature[32:], "little")
        for other in (*range(s + L, 2**256, L), s + 2**254, s + 2**255, 0, L - 1, L, 2**256 - 1):
            self.assertFalse(self.verdict(bytes(signer.verify_key), b"message", signature[:32] + little(other, 32)))

    def test_a_key_of_small_order_is_refused_although_the_equation_holds(self) -> None:
        self.assertEqual((len(set(SMALL)), add(SMALL[7], OF_ORDER_8)), (8, NEUTRAL))
        for key in SMALL + SMALL_IN_DISGUISE:
            nonce = self.scalar()
            message, signature, _ = next(case for case in signatures(0, key, nonce, times_base(nonce)) if case[2] == 0)
            self.assertFalse(self.verdict(key, message, signature))

    def test_a_key_that_is_no_point_is_not_taken_for_the_neutral_one(self) -> None:
        key = little(2, 32)
        self.assertFalse(is_point_of_large_order(key))
        message, signature, _ = next(signatures(0, key, 5, times_base(5)))
        self.assertFalse(self.verdict(key, message, signature))

    def test_an_r_of_small_order_is_refused_although_the_equation_holds(self) -> None:
        for r_point in SMALL + SMALL_IN_DISGUISE:
            secret = self.scalar()
            key = add(times_base(secret), OF_ORDER_8)
            j = SMALL.index(add(r_point, NEUTRAL))
            message, signature, _ = next(case for case in signatures(secret, key, 0, r_point) if (j + case[2]) % 8 == 0)
            self.assertFalse(self.verdict(key, message, signature))

    def test_points_of_mixed_order_pass_exactly_if_the_equation_holds_without_the_cofactor(self) -> None:
        verdicts: Counter[bool] = Counter()
        for i, j in product(range(8), repeat=2):
            secret, nonce = self.scalar(), self.scalar()
            key = add(times_base(secret), SMALL[i])
            cases = signatures(secret, key, nonce, add(times_base(nonce), SMALL[j]))
            for message, signature, k in (next(cases) for _ in range(4)):
                is_valid = self.verdict(key, message, signature)
                self.assertEqual(is_valid, (j + k * i) % 8 == 0)
                verdicts[is_valid] += 1
        self.assertGreater(min(verdicts[True], verdicts[False]), 15)

    def test_a_y_of_p_or_more_is_refused_in_a_key_and_in_an_r(self) -> None:
        signer = SigningKey(self.generator.randbytes(32))
        signature = signer.sign(b"").signature
        for y, sign in product(range(P, 2**255), (0, SIGN_BIT)):
            encoding = little(y + sign, 32)
            self.assertFalse(self.harness("is_key", encoding))
            self.assertFalse(self.verdict(encoding, b"", signature))
            self.assertFalse(self.verdict(bytes(signer.verify_key), b"", encoding + signature[32:]))

    def test_a_key_is_a_point_whose_order_is_not_small(self) -> None:
        ends = [little(y + sign, 32) for y in (*range(19), *range(P - 19, P)) for sign in (0, SIGN_BIT)]
        encodings = SMALL + SMALL_IN_DISGUISE + ends + [self.generator.randbytes(32) for _ in range(200)]
        expected = [is_point_of_large_order(encoding) for encoding in encodings]
        self.assertEqual([self.harness("is_key", encoding) for encoding in encodings], expected)
        self.assertGreater(min(expected.count(True), expected.count(False)), 50)
