"""The decisions of the Python extra that need neither chain."""

import random
import struct
import unittest
from dataclasses import replace

from eth_utils.address import to_checksum_address
from eth_utils.crypto import keccak
from novation._destinations import address_fault, checksummed
from novation._keccak import keccak256
from novation.vault._budget import GasBudget
from novation.vault._contract import PAID, UNREQUESTED, Network, Report, Request, Terms
from novation.vault._freezer import within
from novation.vault._ledger import Books, Position, Withdrawal
from novation.vault._payable import payment_fault
from novation.vault._payer import due_step
from novation.vault._requests import mismatch
from novation.vault._reserves import surplus
from novation.vault._retries import Retries
from novation.vault._sending import Fees
from novation.vault._standstill import Standstill

VAULT, TOKEN, PAYEE = ("0x" + digits * 20 for digits in ("ab", "cd", "ef"))
TERMS = Terms(TOKEN, 0, Network("11" * 32, "22" * 32), "33" * 32, PAYEE, 1_000, 600, 86_400)
SECOND = 10**9


def withdrawal(
    *, number: int = 7, amount: int = 100, start: int = 1_000, end: int = 9_000, now: int = 1_000
) -> Withdrawal:
    """The times are in seconds."""
    fields = (bytes(32), amount, 42, PAYEE.encode(), 5, 0, 900 * SECOND, start * SECOND, end * SECOND + SECOND - 1)
    return Withdrawal.read(number, struct.pack("<32sqI42sQBqqq", *fields), now * SECOND)


class AddressTests(unittest.TestCase):
    def test_the_hash_and_the_checksum_agree_with_web3(self) -> None:
        generator = random.Random(1)
        for length in (0, 1, 40, 134, 135, 136, 137, 271, 272, 273):
            data = generator.randbytes(length)
            self.assertEqual(keccak256(data), keccak(data))
        for _ in range(100):
            address = "0x" + generator.randbytes(20).hex()
            self.assertEqual(checksummed(address), to_checksum_address(address))

    def test_only_an_address_in_mixed_case_needs_its_checksum(self) -> None:
        sound = to_checksum_address(PAYEE)
        for text in (sound, PAYEE, "0x" + PAYEE[2:].upper()):
            self.assertIsNone(address_fault(text))
        wrong_case = sound[:2] + sound[2].swapcase() + sound[3:]
        for bad in (wrong_case, "0x" + "0" * 40, PAYEE[2:], "0X" + PAYEE[2:], PAYEE + "\n", PAYEE[:-1], "a.eth", None):
            self.assertIsNotNone(address_fault(bad), bad)


class VerdictTests(unittest.TestCase):
    def test_a_request_is_sound_only_if_the_ledger_has_authorised_exactly_that(self) -> None:
        request = Request(withdrawal().id, PAYEE, 7, 100, ready_at=1_600, payable_until=9_000)
        self.assertIsNone(mismatch(request, withdrawal()))
        for other, words in (
            (None, "no such open withdrawal"),
            (withdrawal(amount=101), "other terms"),
            (withdrawal(number=8), "other terms"),
            (withdrawal(now=999), "not authorised"),
            (withdrawal(end=8_999), "another payment period"),
            (withdrawal(end=9_001), "another payment period"),
        ):
            self.assertIn(words, mismatch(request, other) or "")


class FreezeTests(unittest.TestCase):
    def test_only_a_connected_node_that_gets_no_further_stands_still(self) -> None:
        standstill = Standstill()
        stuck, alone = Position(7, None, True), Position(7, None, False)
        fetching = [Position(7, percent, True) for percent in (10, 20)]
        seen = [stuck, stuck, alone, alone, stuck, stuck, *fetching, Position(8, None, True)]
        stood = [standstill.seconds(position, 100 * step) for step, position in enumerate(seen, start=1)]
        self.assertEqual(stood, [0, 100, 0, 0, 0, 100, 0, 0, 0])

    def test_a_node_whose_disk_hangs_does_not_stand_still(self) -> None:
        standstill = Standstill()
        seen = [Position(7, None, True, is_disk_stuck) for is_disk_stuck in (True, True, False, False)]
        self.assertEqual(
            [standstill.seconds(position, 100 * step) for step, position in enumerate(seen)], [0, 0, 0, 100]
        )

    def test_each_offer_can_replace_the_last_until_the_tip_is_all_that_the_key_has(self) -> None:
        for first_most in range(3, 110):
            offers = [within(Fees(2, first_most), 100)]
            while offers[-1].most < 100:
                offers.append(within(offers[0].outbidding(offers[-1]), 100))
                self.assertGreaterEqual(10 * offers[-1].tip, 11 * offers[-2].tip)
                self.assertGreaterEqual(10 * offers[-1].most, 11 * offers[-2].most)
            self.assertEqual(offers[-1], Fees(100, 100))


class PayerChoiceTests(unittest.TestCase):
    def test_each_step_has_its_time(self) -> None:
        for progress, now, step in (
            (UNREQUESTED, 1_000, "request"),
            (UNREQUESTED, 8_339, "request"),
            (UNREQUESTED, 8_340, None),
            (1_600, 1_599, None),
            (1_600, 1_600, "pay"),
            (1_600, 8_999, "pay"),
            (1_600, 9_000, None),
            (PAID, 2_000, None),
        ):
            self.assertEqual(due_step(withdrawal(), progress, TERMS, now), step, (progress, now))
        self.assertIsNone(due_step(withdrawal(now=999), UNREQUESTED, TERMS, 1_000))

    def test_the_budget_counts_every_fall_of_the_balance_and_refills_in_a_day(self) -> None:
        budget, left = GasBudget(240), []
        for balance, hour in ((1_000, 0), (700, 0), (5_000, 1), (4_990, 12), (4_990, 11), (4_990, 100)):
            budget.note_balance(balance, 3_600 * hour)
            left.append(budget.left)
        self.assertEqual(left, [240, -60, -50, 50, 50, 240])

    def test_what_the_vault_would_never_pay_is_left(self) -> None:
        self.assertIsNone(payment_fault(1_000, PAYEE, VAULT, TERMS))
        for amount, destination in ((1_001, PAYEE), (1, "iban"), (1, checksummed(VAULT)), (1, checksummed(TOKEN))):
            self.assertIsNotNone(payment_fault(amount, destination, VAULT, TERMS))

    def test_a_step_that_keeps_failing_is_tried_ever_more_rarely_and_delays_no_other(self) -> None:
        retries, attempts = Retries(100), []
        for now in range(2_000):
            if retries.allows(1, "request", now):
                retries.note_attempt(1, "request", now)
                attempts.append(now)
            self.assertTrue(retries.allows(2, "request", now) and retries.allows(1, "pay", now))
        self.assertEqual(attempts, [0, 100, 300, 700, 1_300, 1_900])


class Chains:
    """Honest deposits and payments on both chains. The vault's true surplus stays `spare`."""

    def __init__(self, generator: random.Random, spare: int) -> None:
        self.generator: random.Random = generator
        self.held: int = 10**6
        self.balance: int = self.held + spare
        self.deposits: list[int] = []
        self.credited: set[int] = set()
        self.payments: list[int] = []
        self.closed: set[int] = set()

    def go_on(self, steps: int) -> None:
        for _ in range(steps):
            kind, amount = self.generator.randrange(4), self.generator.randrange(1, 1_000)
            uncredited = [index for index in range(len(self.deposits)) if index not in self.credited]
            unclosed = [index for index in range(len(self.payments)) if index not in self.closed]
            if kind == 0:
                self.deposits.append(amount)
                self.balance += amount
            elif kind == 1:
                self.payments.append(amount)
                self.balance -= amount
            elif kind == 2 and uncredited:
                self.credited.add(index := self.generator.choice(uncredited))
                self.held += self.deposits[index]
            elif kind == 3 and unclosed:
                self.closed.add(index := self.generator.choice(unclosed))
                self.held -= self.payments[index]

    def report(self, first_deposit: int) -> Report:
        deposits = self.deposits[first_deposit - 1 :]
        totals = (self.balance, sum(self.payments), sum(deposits))
        return Report(TERMS, False, None, 0, *totals, deposits[:64], len(self.deposits))

    def measure(self, steps_between_reads: int) -> int:
        first, paid = self.report(1), list(self.payments)
        self.go_on(steps_between_reads)
        paid_open = sum(amount for index, amount in enumerate(paid) if index not in self.closed)
        self.go_on(steps_between_reads)
        lowest = min(set(range(len(self.deposits) + 1)) - self.credited)
        executed = sum(1 << index - lowest for index in self.credited if index > lowest)
        books = Books(0, self.held, lowest + 1, executed, 0)
        self.go_on(steps_between_reads)
        return surplus(first, paid_open, books, self.report(books.next_deposit))


class ReservesTests(unittest.TestCase):
    def test_the_surplus_is_exact_at_rest_and_never_too_low_in_motion(self) -> None:
        for seed in range(300):
            generator = random.Random(seed)
            spare = generator.choice((-1, 0, 500))
            chains = Chains(generator, spare)
            chains.go_on(60)
            self.assertEqual(chains.measure(0), spare, f"seed {seed}")
            self.assertGreaterEqual(chains.measure(10), spare, f"seed {seed}")

    def test_a_credit_without_a_deposit_is_a_shortfall(self) -> None:
        report = Chains(random.Random(1), 0).report(1)
        books = Books(0, report.token_balance + 40, 2, 0, 0)
        self.assertEqual(surplus(report, 0, books, report), -40)
        self.assertEqual(surplus(report, 0, books, replace(report, token_balance=books.held)), 0)
