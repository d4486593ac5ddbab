"""What attesters and watchers read: `report` and `unpaid_requests` (VAULT-6, VAULT-12)."""

import random

from contract_case import (
    DAILY_LIMIT,
    DAY,
    DISPUTE_PERIOD,
    FREEZER,
    FUNDS,
    GUARDIAN,
    NETWORK,
    NOBODY,
    NOTICE_PERIOD,
    OVERFLOW_ACCOUNT,
    PAID,
    SOURCE,
    START,
    USD,
    VaultCase,
)
from fast_evm import CHAIN_ID
from signed_proofs import Network


class ReportTests(VaultCase):
    def test_the_summary_has_these_fields_in_this_order(self) -> None:
        # The attester reads the answer by position.
        other = Network.named("other")
        successor = self.deploy().address
        for amount in (11, 20, 40):
            self.deposit(amount * USD)
        self.pay_out(NETWORK.prove(self.withdrawal()))
        self.announce(other, 9 * USD, successor)
        self.vault("freeze", sender=FREEZER)
        expected = {
            "ethereum_chain_id": CHAIN_ID,
            "network": {"chain_id": NETWORK.chain_id, "group_key": NETWORK.identity[1]},
            "source": SOURCE,
            "token": self.token.address,
            "guardian": GUARDIAN,
            "overflow_account": OVERFLOW_ACCOUNT,
            "dispute_period": DISPUTE_PERIOD,
            "notice_period": NOTICE_PERIOD,
            "frozen": True,
            "successor": NOBODY,
            "announced": {
                "network": {"chain_id": other.chain_id, "group_key": other.identity[1]},
                "daily_limit": 9 * USD,
                "successor": successor,
            },
            "announced_for": self.evm.now + NOTICE_PERIOD,
            "daily_limit": DAILY_LIMIT,
            "allowance": DAILY_LIMIT - 300 * USD,
            "token_balance": FUNDS + 71 * USD - 300 * USD,
            "paid_total": 300 * USD,
            "deposit_count": 3,
            "deposited_since": 60 * USD,
        }
        self.assertEqual(list(self.vault("report", 2, [])[0].items()), list(expected.items()))

        self.evm.now += NOTICE_PERIOD
        self.vault("enact", sender=GUARDIAN)
        self.assertEqual(self.summary()["successor"], successor)

    def test_it_lists_64_deposits_from_any_number_and_sums_all_the_rest(self) -> None:
        generator = random.Random(1)
        made = [(generator.randbytes(32), generator.randrange(10 * USD, 10**12)) for _ in range(130)]
        for account, amount in made:
            self.deposit(amount, account)
        for first in (1, 2, 64, 65, 66, 67, 68, 129, 130, 131, 132, 2**256 - 1):
            with self.subTest(first=first):
                summary, deposits, _ = self.vault("report", first, [])
                rest = made[first - 1 :]
                self.assertEqual([(deposit["account"], deposit["amount"]) for deposit in deposits], rest[:64])
                self.assertEqual(summary["deposited_since"], sum(amount for _, amount in rest))
                self.assertEqual(summary["deposit_count"], 130)

    def test_there_is_no_deposit_zero(self) -> None:
        with self.refused(""):
            self.vault("report", 0, [])

    def test_it_gives_the_progress_of_up_to_1000_withdrawals_in_their_order(self) -> None:
        paid, voided = self.requested(), self.requested()
        self.evm.now += DISPUTE_PERIOD
        self.vault("pay", paid)
        self.freeze_and_thaw()
        waiting = self.requested()
        identifiers = [waiting, bytes(32), paid, voided, self.withdrawal().id] * 200
        progress = [self.evm.now + DISPUTE_PERIOD, 0, PAID, 0, 0] * 200
        self.assertEqual(self.vault("report", 1, identifiers)[2], progress)
        with self.refused(""):
            self.vault("report", 1, [*identifiers, paid])


class UnpaidRequestTests(VaultCase):
    def page(self, after: int) -> tuple[list[bytes], int]:
        requests, following = self.vault("unpaid_requests", after)
        return [request["id"] for request in requests], following

    def test_a_new_vault_has_none(self) -> None:
        self.assertEqual([self.page(0), self.page(2**256 - 1)], [([], 0), ([], 0)])

    def test_pages_cover_256_requests_and_leave_out_the_paid_ones(self) -> None:
        identifiers = [self.requested() for _ in range(260)]
        self.assertEqual(self.page(0), (identifiers[:256], 256))
        self.evm.now += DISPUTE_PERIOD
        paid = [identifiers[index] for index in (0, 100, 255, 256, 259)]
        for identifier in paid:
            self.vault("pay", identifier)
        for after, end in ((0, 256), (3, 259), (4, 260), (256, 260), (259, 260), (260, 260), (261, 260)):
            unpaid = [identifier for identifier in identifiers[after:end] if identifier not in paid]
            self.assertEqual(self.page(after), (unpaid, end))

    def test_a_request_after_a_freeze_is_listed_once_under_its_new_number(self) -> None:
        proof = NETWORK.prove(self.withdrawal())
        self.request(proof)
        self.requested()
        self.freeze_and_thaw()
        self.assertEqual(self.page(0), ([], 2))
        identifier = self.request(proof)
        self.assertEqual([self.page(0), self.page(2), self.page(3)], [([identifier], 3), ([identifier], 3), ([], 3)])
        self.assertEqual(self.vault("request_count"), 3)

    def test_a_request_whose_payment_period_has_ended_is_still_shown(self) -> None:
        # The network will have refunded it, so a watcher must look at its period before it looks for a forgery.
        identifier = self.requested()
        self.evm.now += 31 * DAY
        self.assertEqual(self.page(0), ([identifier], 1))
        self.assertEqual(self.progress(identifier), START + DISPUTE_PERIOD)
