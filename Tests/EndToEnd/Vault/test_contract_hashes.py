"""The vault's SHA-512 and BLAKE2b against libsodium's."""

import os
import random
import unittest

import artifacts
from fast_evm import Deployed, Evm, Reverted
from nacl import bindings

RANDOM_CASES: int = 10_000 if os.environ.get("NOVATION_TEST_FULL") else 300
SHA512_BYTES_MAX: int = 1088
BLAKE2B_BYTES_MAX: int = 640


class HashTests(unittest.TestCase):
    def setUp(self) -> None:
        self.harness: Deployed = Evm(0).deploy(artifacts.compiled("Harness"))

    def assert_both_agree(self, message: bytes) -> None:
        """A message that is too long for BLAKE2b is cut for it."""
        halves = self.harness("hash_sha512", message)
        digest = b"".join(half.to_bytes(32) for half in halves)
        self.assertEqual(digest, bindings.crypto_hash_sha512(message), message.hex())
        message = message[: len(message) % (BLAKE2B_BYTES_MAX + 1)]
        expected = bindings.crypto_generichash_blake2b_salt_personal(message, digest_size=32)
        self.assertEqual(self.harness("hash_blake2b", message), expected, message.hex())

    def test_every_length(self) -> None:
        generator = random.Random(1)
        for length in range(SHA512_BYTES_MAX + 1):
            self.assert_both_agree(generator.randbytes(length))

    def test_bytes_that_look_like_padding_around_the_ends_of_blocks(self) -> None:
        # SHA-512's length field begins 16 bytes before a block's end.
        lengths = [end + offset for end in range(128, 1025, 128) for offset in (-18, -17, -16, -15, -1, 0, 1)]
        for byte in (b"\x00", b"\x80", b"\xff"):
            for length in (1, *lengths):
                self.assert_both_agree(byte * length)

    def test_random_messages_and_each_with_one_bit_altered(self) -> None:
        generator = random.Random(2)
        for _ in range(RANDOM_CASES // 2):
            message = bytearray(generator.randbytes(generator.randint(1, generator.choice((128, 640, 1088)))))
            self.assert_both_agree(bytes(message))
            message[generator.randrange(len(message))] ^= 1 << generator.randrange(8)
            self.assert_both_agree(bytes(message))

    def test_a_tag_with_two_hashes(self) -> None:
        generator = random.Random(3)
        for _ in range(RANDOM_CASES):
            parts = [generator.randbytes(length) for length in (1, 32, 32)]
            expected = bindings.crypto_generichash_blake2b_salt_personal(b"".join(parts), digest_size=32)
            self.assertEqual(self.harness("hash_pair", *parts), expected)

    def test_a_longer_message_is_refused_and_not_cut(self) -> None:
        for name, length in (("hash_sha512", SHA512_BYTES_MAX), ("hash_blake2b", BLAKE2B_BYTES_MAX)):
            with self.subTest(name), self.assertRaises(Reverted):
                self.harness(name, bytes(length + 1))
