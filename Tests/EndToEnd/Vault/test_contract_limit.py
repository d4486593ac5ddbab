"""The daily limit (VAULT-5). The tests' limit refills by exactly one dollar a second.

test_contract_random.py checks the bound on every interval.
"""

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
from signed_proofs import SECOND


class LimitTests(VaultCase):
    def ready(self, *amounts: int) -> list[bytes]:
        identifiers = [self.requested(amount=amount) for amount in amounts]
        self.evm.now += DISPUTE_PERIOD
        return identifiers

    def allowance(self) -> int:
        return int(self.summary()["allowance"])

    def wait_of(self, amount: int, **changes: int) -> int:
        """Makes a request, and gives the seconds that it must wait beyond its dispute period."""
        return self.progress(self.requested(amount=amount, **changes)) - self.evm.now - DISPUTE_PERIOD

    def test_the_whole_limit_can_be_paid_at_once_and_not_a_millionth_more(self) -> None:
        with self.refused("daily limit"):
            self.requested(amount=DAILY_LIMIT + 1)
        most, rest, extra = self.ready(DAILY_LIMIT - 5, 5, 1)
        self.vault("pay", most)
        self.vault("pay", rest)
        with self.refused("in dispute"):
            self.vault("pay", extra)
        self.assertEqual(self.balance(PAYEE), DAILY_LIMIT)

    def test_a_request_is_paid_in_the_second_in_which_there_is_room(self) -> None:
        _, waiting = self.ready(DAILY_LIMIT, 100 * USD)
        self.evm.now += 99
        with self.refused("in dispute"):
            self.vault("pay", waiting)
        self.evm.now += 1
        self.vault("pay", waiting)

    def test_small_withdrawals_do_not_overtake_an_older_large_one(self) -> None:
        self.requested(amount=DAILY_LIMIT)
        self.assertEqual(self.wait_of(50_000 * USD), 50_000)
        self.assertEqual([self.wait_of(10 * USD) for _ in range(3)], [50_010, 50_020, 50_030])
        self.assertEqual(self.allowance(), 0)

    def test_a_full_queue_refuses_small_and_large_requests_alike(self) -> None:
        period = {"payable_until": (self.evm.now + 3 * DAY + DISPUTE_PERIOD) * SECOND}
        for _ in range(3):
            self.requested(amount=DAILY_LIMIT, **period)
        self.assertEqual(self.wait_of(USD, **period), 2 * DAY + 1)
        for amount in (1, DAILY_LIMIT):
            with self.refused("daily limit"):
                self.requested(amount=amount, **period)
        later = {"payable_until": period["payable_until"] + SECOND}
        self.assertEqual(self.wait_of(DAILY_LIMIT, **later), 3 * DAY + 1)

    def test_the_first_in_the_queue_only_needs_time_for_itself(self) -> None:
        self.requested(amount=DAILY_LIMIT)
        period = {"payable_until": (self.evm.now + DISPUTE_PERIOD + 100) * SECOND}
        with self.refused("daily limit"):
            self.requested(amount=101 * USD, **period)
        self.assertEqual(self.wait_of(100 * USD, **period), 100)

    def test_the_allowance_refills_in_a_day_and_is_not_saved_up(self) -> None:
        self.requested(amount=DAILY_LIMIT)
        for seconds, allowance in ((DAY - 1, DAILY_LIMIT - USD), (1, DAILY_LIMIT), (1000 * DAY, DAILY_LIMIT)):
            self.evm.now += seconds
            self.assertEqual(self.allowance(), allowance)

    def test_a_freeze_gives_back_what_the_voided_requests_drew_but_not_what_was_paid(self) -> None:
        paid, *_ = self.ready(1000 * USD, *[DAILY_LIMIT] * 20)
        self.vault("pay", paid)
        self.deposit(5000 * USD)
        for _ in range(2):
            self.freeze_and_thaw()
            self.assertEqual(self.allowance(), DAILY_LIMIT - 1000 * USD)

    def test_a_limit_of_zero_stops_payments(self) -> None:
        self.change(daily_limit=0)
        for amount in (0, 1):
            with self.refused("daily limit"):
                self.requested(amount=amount)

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
