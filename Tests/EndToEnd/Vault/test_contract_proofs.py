"""Which proofs `request` accepts (VAULT-3)."""

import dataclasses
import random
from collections.abc import Iterator
from typing import Any

from contract_case import (
    ACCOUNT,
    AMOUNT_MAX,
    DEPOSITOR,
    DISPUTE_PERIOD,
    HOUR,
    NETWORK,
    NOBODY,
    PAYEE,
    SOURCE,
    START,
    USD,
    VaultCase,
)
from eth_utils.address import to_checksum_address
from fast_evm import Reverted
from signed_proofs import SECOND, Network, Proof, Withdrawal, header, little


def with_each_byte_altered(content: bytes) -> Iterator[bytes]:
    generator = random.Random(content)
    for index, byte in enumerate(content):
        yield content[:index] + bytes([byte ^ 1 << generator.randrange(8)]) + content[index + 1 :]


class AlteredProofTests(VaultCase):
    """Each test ends by showing that the unaltered proof is still accepted."""

    def setUp(self) -> None:
        super().setUp()
        self.original: Withdrawal = self.withdrawal()
        # The header is late enough for a slightly later payment period to pass too.
        self.proof: Proof = NETWORK.prove(self.original, header((START + HOUR) * SECOND))

    def tearDown(self) -> None:
        self.assertEqual(self.vault("request_count"), 0)
        self.assertEqual(self.request(self.proof), self.original.id)

    def reasons(self, proofs: Iterator[Proof]) -> set[str]:
        """Why they were refused. It fails if one is accepted."""
        reasons: set[str] = set()
        for proof in proofs:
            with self.assertRaises(Reverted, msg=proof) as caught:
                self.request(proof)
            reasons.add(caught.exception.reason)
        return reasons

    def test_every_byte_of_the_header_counts(self) -> None:
        proofs = (self.proof._replace(header=altered) for altered in with_each_byte_altered(self.proof.header))
        self.assertEqual(self.reasons(proofs) - {"not authorised"}, {"bad signature"})

    def test_the_length_of_the_header_counts(self) -> None:
        for altered in (self.proof.header[:-1], self.proof.header + b"\x00"):
            with self.refused("bad signature"):
                self.request(self.proof._replace(header=altered))

    def test_every_byte_of_the_state_root_counts(self) -> None:
        proofs = (self.proof._replace(state_root=root) for root in with_each_byte_altered(self.proof.state_root))
        self.assertEqual(self.reasons(proofs), {"bad path"})

    def test_every_byte_of_the_signature_counts(self) -> None:
        signatures = with_each_byte_altered(b"".join(self.proof.signature))
        proofs = (self.proof._replace(signature=(altered[:32], altered[32:])) for altered in signatures)
        self.assertEqual(self.reasons(proofs), {"bad signature"})

    def test_every_bit_of_the_number_counts(self) -> None:
        proofs = (self.proof._replace(number=self.proof.number ^ 1 << bit) for bit in range(64))
        self.assertEqual(self.reasons(proofs), {"bad path"})

    def test_every_byte_of_the_record_counts(self) -> None:
        proofs = (self.proof._replace(record=altered) for altered in with_each_byte_altered(self.proof.record))
        earlier_checks = {"bad destination", "another source", "not authorised", "too late"}
        self.assertEqual(self.reasons(proofs) - earlier_checks, {"bad path"})

    def test_every_byte_of_the_path_counts(self) -> None:
        paths = with_each_byte_altered(b"".join(self.proof.path))
        proofs = (self.proof._replace(path=(path[:32], path[32:64], path[64:])) for path in paths)
        self.assertEqual(self.reasons(proofs), {"bad path"})

    def test_the_length_and_the_order_of_the_path_count(self) -> None:
        path = self.proof.path
        paths = ((), path[1:], path[:-1], (*path, bytes(32)), (bytes(32), *path), path[::-1])
        self.assertEqual(self.reasons(self.proof._replace(path=altered) for altered in paths), {"bad path"})

    def test_another_record_with_its_own_root_needs_its_own_signature(self) -> None:
        changes: dict[str, Any] = {
            "number": 2,
            "account": ACCOUNT[::-1],
            "amount": 301 * USD,
            "destination": DEPOSITOR.encode(),
            "height": 1,
            "requested_at": self.original.requested_at - 1,
            "payable_from": self.original.payable_from + 1,
            "payable_until": self.original.payable_until + 1,
        }
        for name, value in changes.items():
            other = NETWORK.prove(dataclasses.replace(self.original, **{name: value}), self.proof.header)
            with self.subTest(name), self.refused("bad signature"):
                self.request(other._replace(signature=self.proof.signature))

    def test_another_key_or_another_chain_id_proves_nothing(self) -> None:
        other = Network.named("other")
        for network in (Network(NETWORK.chain_id, other.key), Network(other.chain_id, NETWORK.key)):
            with self.refused("bad signature"):
                self.request(network.prove(self.original))

    def test_a_record_of_another_table_is_no_withdrawal(self) -> None:
        with self.refused("bad path"):
            self.request(NETWORK.prove_record(1, self.original.record, self.proof.header, table=9))


class ShapeTests(VaultCase):
    def test_paths_of_up_to_256_hashes_are_accepted(self) -> None:
        for length in (*range(34), 255, 256):
            withdrawal = self.withdrawal()
            self.assertEqual(self.request(NETWORK.prove(withdrawal, path_length=length)), withdrawal.id)
        proof = NETWORK.prove(self.withdrawal(), path_length=256)
        with self.refused(""):
            self.request(proof._replace(path=(*proof.path, bytes(32))))

    def test_a_header_may_grow_to_512_bytes(self) -> None:
        today = header(START * SECOND)
        self.assertEqual(len(today), 275)
        # With 325 and 453 bytes, what is hashed fills its last block exactly.
        for length in (276, 324, 325, 326, 453, 454, 512):
            withdrawal = self.withdrawal()
            self.assertEqual(self.request(NETWORK.prove(withdrawal, today.ljust(length, b"\x07"))), withdrawal.id)
        with self.refused(""):
            self.request(NETWORK.prove(self.withdrawal(), today.ljust(513, b"\x07")))

    def test_a_signed_header_that_ends_before_its_time_is_refused(self) -> None:
        for length in (0, 24, 143):
            with self.subTest(length=length), self.refused(""):
                self.request(NETWORK.prove(self.withdrawal(), header(START * SECOND)[:length]))

    def test_the_largest_numbers_survive_being_stored(self) -> None:
        largest = 2**64 - 1
        self.open_vault(self.token, daily_limit=AMOUNT_MAX)
        identifier = self.requested(number=largest, amount=AMOUNT_MAX, payable_until=largest)
        stored = {
            "id": identifier,
            "payee": PAYEE,
            "number": largest,
            "amount": AMOUNT_MAX,
            "ready_at": START + DISPUTE_PERIOD,
            "payable_until": largest // SECOND,
        }
        self.assertEqual(self.vault("unpaid_requests", 0), ([stored], 1))

    def test_a_withdrawal_from_another_source_is_refused(self) -> None:
        for source in (0, SOURCE - 1, SOURCE + 1, SOURCE + 128):
            with self.subTest(source=source), self.refused("another source"):
                self.requested(source=source)


class AuthorisationTests(VaultCase):
    def delayed(self) -> Withdrawal:
        return self.withdrawal(requested_at=(START - HOUR) * SECOND)

    def test_a_waiting_withdrawal_is_refused_up_to_the_last_nanosecond(self) -> None:
        withdrawal = self.delayed()
        # Ethereum's own time must not help, because the owner may have cancelled since this proof was made.
        self.evm.now += HOUR
        for time in (withdrawal.requested_at, withdrawal.payable_from - 1):
            with self.refused("not authorised"):
                self.request(NETWORK.prove(withdrawal, header(time)))
        self.assertEqual(self.request(NETWORK.prove(withdrawal, header(withdrawal.payable_from))), withdrawal.id)

    def test_a_delayed_withdrawal_needs_a_header_of_version_3_or_later(self) -> None:
        for version in (0, 1, 2):
            with self.subTest(version=version), self.refused("unsuitable header"):
                self.request(NETWORK.prove(self.delayed(), header(START * SECOND, version)))
        for version in (3, 4, 256, 2**24):
            withdrawal = self.delayed()
            self.assertEqual(self.request(NETWORK.prove(withdrawal, header(START * SECOND, version))), withdrawal.id)

    def test_only_an_extension_of_kind_1_states_a_version(self) -> None:
        sound = header(START * SECOND)
        for kind in (0, 2, 255):
            with self.subTest(kind=kind), self.refused("unsuitable header"):
                self.request(NETWORK.prove(self.delayed(), sound[:208] + bytes([kind]) + sound[209:]))

    def test_one_nanosecond_is_a_delay(self) -> None:
        with self.refused("unsuitable header"):
            self.request(NETWORK.prove(self.withdrawal(requested_at=START * SECOND - 1), header(START * SECOND, 2)))

    def test_a_withdrawal_without_a_delay_is_accepted_under_every_version(self) -> None:
        for version in (1, 2, 3):
            withdrawal = self.withdrawal()
            self.assertEqual(self.request(NETWORK.prove(withdrawal, header(START * SECOND, version))), withdrawal.id)


class DestinationTests(VaultCase):
    def test_letters_may_have_either_case_whatever_the_checksum_says(self) -> None:
        checksummed = to_checksum_address(PAYEE)
        for text in (PAYEE, checksummed, "0x" + PAYEE[2:].upper(), "0x" + checksummed[2:].swapcase()):
            self.requested(destination=text.encode())
            self.assertEqual(self.vault.events()[0][1]["payee"], PAYEE)

    def test_exactly_the_hexadecimal_digits_are_digits(self) -> None:
        for byte in range(256):
            index = 2 + byte % 40
            destination = PAYEE.encode()[:index] + bytes([byte]) + PAYEE.encode()[index + 1 :]
            if byte in b"0123456789abcdefABCDEF":
                self.requested(destination=destination)
                self.assertEqual(self.vault.events()[0][1]["payee"], destination.decode().lower())
            else:
                with self.subTest(byte=byte), self.refused("bad destination"):
                    self.requested(destination=destination)

    def test_other_prefixes_and_shorter_texts_are_refused(self) -> None:
        digits = PAYEE[2:]
        for text in ("0X" + digits, "00" + digits, "1x" + digits, digits, PAYEE[:-1], "0x", "", "DE02120300000000"):
            with self.subTest(text), self.refused("bad destination"):
                self.requested(destination=text.encode())

    def test_a_longer_text_does_not_fit_the_call(self) -> None:
        with self.refused(""):
            self.requested(destination=PAYEE.encode() + b"0")

    def test_a_record_must_have_both_the_right_length_and_the_right_length_field(self) -> None:
        record = self.withdrawal().record
        fields = (little(41, 4), little(43, 4), little(42 + 2**24, 4))
        for altered in (record[:-1], *(record[:40] + field + record[44:] for field in fields)):
            with self.subTest(altered.hex()), self.refused("bad destination"):
                self.request(NETWORK.prove_record(1, altered, header(START * SECOND)))

    def test_addresses_at_which_money_would_be_lost_are_refused(self) -> None:
        for address in (NOBODY, self.vault.address, self.token.address):
            with self.subTest(address), self.refused("bad destination"):
                self.requested(destination=address.encode())
