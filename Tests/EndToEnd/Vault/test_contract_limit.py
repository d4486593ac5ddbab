"""The daily limit (VAULT-5). The tests' limit refills by exactly one dollar a second."""

import random
from fractions import Fraction

from contract_case import (
    DAILY_LIMIT,
    DAY,
    DISPUTE_PERIOD,
    GUARDIAN,
    HOUR,
    NOTICE_PERIOD,
    PAYEE,
    USD,
    VaultCase,
)


class LimitTests(VaultCase):
    def ready(self, *amounts: int) -> list[bytes]:
        identifiers = [self.requested(amount=amount) for amount in amounts]
        self.evm.now += DISPUTE_PERIOD
        return identifiers

    def allowance(self) -> int:
        return int(self.summary()["allowance"])

    def test_the_whole_limit_can_be_paid_at_once_and_not_a_millionth_more(self) -> None:
        too_much, most, rest, extra = self.ready(DAILY_LIMIT + 1, DAILY_LIMIT - 5, 5, 1)
        with self.refused("daily limit"):
            self.vault("pay", too_much)
        self.vault("pay", most)
        self.assertEqual(self.allowance(), 5)
        self.vault("pay", rest)
        with self.refused("daily limit"):
            self.vault("pay", extra)
        self.assertEqual(self.balance(PAYEE), DAILY_LIMIT)

    def test_a_refused_payment_succeeds_in_the_second_in_which_there_is_room(self) -> None:
        everything, waiting = self.ready(DAILY_LIMIT, 100 * USD)
        self.vault("pay", everything)
        self.evm.now += 99
        self.assertEqual(self.allowance(), 99 * USD)
        with self.refused("daily limit"):
            self.vault("pay", waiting)
        self.evm.now += 1
        self.vault("pay", waiting)
        self.assertEqual(self.allowance(), 0)

    def test_the_allowance_refills_in_a_day_and_is_not_saved_up(self) -> None:
        self.vault("pay", *self.ready(DAILY_LIMIT))
        for seconds, allowance in ((DAY - 1, DAILY_LIMIT - USD), (1, DAILY_LIMIT), (1000 * DAY, DAILY_LIMIT)):
            self.evm.now += seconds
            self.assertEqual(self.allowance(), allowance)

    def test_requests_deposits_and_freezes_leave_the_allowance_alone(self) -> None:
        self.vault("pay", *self.ready(1000 * USD))
        self.requested()
        self.deposit(5000 * USD)
        self.freeze_and_thaw()
        self.assertEqual(self.allowance(), DAILY_LIMIT - 1000 * USD)

    def test_a_limit_of_zero_stops_payments(self) -> None:
        self.change(daily_limit=0)
        identifiers = self.ready(1)
        with self.refused("daily limit"):
            self.vault("pay", *identifiers)

    def change_an_hour_after_the_limit_was_used_up(self, daily_limit: int) -> None:
        self.announce(daily_limit=daily_limit)
        self.evm.now += NOTICE_PERIOD
        self.vault("pay", *self.ready(DAILY_LIMIT))
        self.evm.now += HOUR
        self.vault("enact", sender=GUARDIAN)

    def test_a_higher_limit_refills_faster_only_from_its_enactment(self) -> None:
        self.change_an_hour_after_the_limit_was_used_up(2 * DAILY_LIMIT)
        self.assertEqual(self.allowance(), DAILY_LIMIT + HOUR * USD)
        self.evm.now += 10
        self.assertEqual(self.allowance(), DAILY_LIMIT + HOUR * USD + 20 * USD)

    def test_a_limit_below_what_was_just_paid_leaves_no_allowance(self) -> None:
        self.change_an_hour_after_the_limit_was_used_up(DAILY_LIMIT // 1000)
        self.assertEqual(self.allowance(), 0)
        self.evm.now += DAY
        self.assertEqual(self.allowance(), DAILY_LIMIT // 1000)

    def test_no_interval_pays_more_than_the_limit_and_its_refill(self) -> None:
        for seed in range(6):
            with self.subTest(seed=seed):
                generator = random.Random(seed)
                limit = generator.randrange(USD, 100_000 * USD)
                payments = self.pay_greedily(generator, limit)
                self.assertGreater(sum(amount for _, amount in payments), 2 * limit)
                for first, (began, _) in enumerate(payments):
                    total = 0
                    for ended, amount in payments[first:]:
                        total += amount
                        self.assertLessEqual(total, limit + Fraction(limit * (ended - began), DAY))

    def pay_greedily(self, generator: random.Random, limit: int) -> list[tuple[int, int]]:
        """Returns the time and the amount of each payment. Exactly those within the reported allowance must succeed."""
        self.open_vault(self.token, daily_limit=limit)
        amounts = [generator.randint(1, limit // generator.choice((1, 3, 50))) for _ in range(40)]
        waiting = dict(zip(self.ready(*amounts), amounts, strict=True))
        payments: list[tuple[int, int]] = []
        for _ in range(100):
            self.evm.now += generator.choice((0, 0, 1, 12, generator.randrange(HOUR), generator.randrange(DAY // 2)))
            if not waiting:
                break
            identifier, amount = generator.choice(list(waiting.items()))
            if amount <= self.allowance():
                self.vault("pay", identifier)
                payments.append((self.evm.now, waiting.pop(identifier)))
            else:
                with self.refused("daily limit"):
                    self.vault("pay", identifier)
        return payments
