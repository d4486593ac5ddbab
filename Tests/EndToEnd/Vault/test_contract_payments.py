"""From a request to its payment: the periods, freezing, and paying only once (VAULT-3, VAULT-4)."""

import dataclasses

from contract_case import (
    ACCOUNT,
    DAY,
    DISPUTE_PERIOD,
    FREEZER,
    FUNDS,
    GUARDIAN,
    HOUR,
    NETWORK,
    PAID,
    PAYEE,
    START,
    USD,
    VaultCase,
)
from signed_proofs import SECOND, Network, header


class PaymentTests(VaultCase):
    def test_a_request_moves_nothing_and_its_payment_moves_the_amount(self) -> None:
        withdrawal = self.withdrawal(number=17)
        identifier = self.request(NETWORK.prove(withdrawal))
        terms = {"id": withdrawal.id, "number": 17, "payee": PAYEE, "amount": 300 * USD}
        ready_at = START + DISPUTE_PERIOD
        self.assertEqual(self.vault.events(), [("Requested", terms | {"account": ACCOUNT, "ready_at": ready_at})])
        self.assertEqual(identifier, withdrawal.id)
        self.assertEqual((self.progress(identifier), self.balance(PAYEE)), (ready_at, 0))

        self.evm.now = ready_at
        self.vault("pay", identifier)
        self.assertEqual(self.vault.events(), [("Paid", terms)])
        self.assertEqual(self.progress(identifier), PAID)
        self.assertEqual((self.balance(PAYEE), self.balance(self.vault.address)), (300 * USD, FUNDS - 300 * USD))

    def test_requests_may_be_paid_in_any_order_and_are_summed(self) -> None:
        identifiers = [self.requested(amount=amount) for amount in (1, 20, 300)]
        self.evm.now += DISPUTE_PERIOD
        for index, total in ((2, 300), (0, 301), (1, 321)):
            self.vault("pay", identifiers[index])
            self.assertEqual((self.vault("paid_total"), self.balance(PAYEE)), (total, total))

    def test_nothing_is_paid_without_a_request(self) -> None:
        self.requested()
        self.evm.now += DISPUTE_PERIOD
        for identifier in (self.withdrawal().id, bytes(32)):
            with self.refused("not requested"):
                self.vault("pay", identifier)


class PeriodTests(VaultCase):
    def test_payment_waits_for_the_last_second_of_the_dispute_period(self) -> None:
        identifier = self.requested()
        for seconds in (0, DISPUTE_PERIOD - 1):
            self.evm.now = START + seconds
            with self.refused("in dispute"):
                self.vault("pay", identifier)
        self.evm.now += 1
        self.vault("pay", identifier)
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_payment_ends_with_the_last_whole_second_of_the_payment_period(self) -> None:
        end = START + HOUR
        in_time = self.requested(payable_until=end * SECOND)
        late = self.requested(payable_until=(end + 1) * SECOND - 1)
        self.evm.now = end
        self.vault("pay", in_time)
        self.evm.now = end + 1
        with self.refused("too late"):
            self.vault("pay", late)
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_a_request_needs_room_for_its_whole_dispute_period(self) -> None:
        ready_at = START + DISPUTE_PERIOD
        with self.refused("too late"):
            self.requested(payable_until=ready_at * SECOND - 1)
        self.pay_out(NETWORK.prove(self.withdrawal(payable_until=ready_at * SECOND)))
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_a_proof_stays_dead_after_its_period_even_if_its_request_is_voided(self) -> None:
        proof = NETWORK.prove(self.withdrawal(payable_until=(START + HOUR) * SECOND))
        self.request(proof)
        self.evm.now += HOUR + 1
        self.freeze_and_thaw()
        with self.refused("too late"):
            self.request(proof)


class RepetitionTests(VaultCase):
    def test_a_second_request_cannot_restart_the_dispute_period(self) -> None:
        withdrawal = self.withdrawal()
        self.request(NETWORK.prove(withdrawal))
        self.evm.now += 10
        for proof in (NETWORK.prove(withdrawal), NETWORK.prove(withdrawal, header(self.evm.now * SECOND), 5)):
            with self.refused("already requested"):
                self.request(proof)
        self.assertEqual(self.progress(withdrawal.id), START + DISPUTE_PERIOD)

    def test_a_paid_withdrawal_stays_paid_through_a_freeze(self) -> None:
        withdrawal = self.withdrawal()
        self.pay_out(NETWORK.prove(withdrawal))
        for _ in range(2):
            with self.refused("already paid"):
                self.vault("pay", withdrawal.id)
            with self.refused("already paid"):
                self.request(NETWORK.prove(withdrawal, header(self.evm.now * SECOND), 5))
            self.freeze_and_thaw()
        self.assertEqual((self.progress(withdrawal.id), self.balance(PAYEE)), (PAID, 300 * USD))

    def test_a_resumed_chain_pays_only_what_the_old_one_left_unpaid(self) -> None:
        paid, unpaid = self.withdrawal(), self.withdrawal()
        self.pay_out(NETWORK.prove(paid))
        self.request(NETWORK.prove(unpaid))
        resumed = Network.named("resumed")
        self.change(resumed)
        start, end = self.evm.now * SECOND, (self.evm.now + DAY) * SECOND

        with self.refused("already paid"):
            self.request(resumed.prove(dataclasses.replace(paid, payable_from=start, payable_until=end)))
        self.pay_out(resumed.prove(dataclasses.replace(unpaid, payable_from=start, payable_until=end)))
        self.assertEqual((self.progress(unpaid.id), self.balance(PAYEE)), (PAID, 600 * USD))

    def test_a_resumed_chain_may_give_a_forgotten_number_to_a_new_withdrawal(self) -> None:
        self.pay_out(NETWORK.prove(self.withdrawal(number=5)))
        resumed = Network.named("resumed")
        self.change(resumed)
        # Only the time of its request differs.
        self.pay_out(resumed.prove(self.withdrawal(number=5)))
        self.assertEqual(self.balance(PAYEE), 600 * USD)

    def test_two_withdrawals_that_differ_only_in_their_numbers_are_both_paid(self) -> None:
        first = self.withdrawal()
        self.pay_out(NETWORK.prove(first))
        self.pay_out(NETWORK.prove(dataclasses.replace(first, number=first.number + 2**56)))
        self.assertEqual(self.balance(PAYEE), 600 * USD)


class FreezeTests(VaultCase):
    def test_a_frozen_vault_takes_no_request_and_pays_none(self) -> None:
        identifier = self.requested()
        self.evm.now += DISPUTE_PERIOD
        self.vault("freeze", sender=FREEZER)
        with self.refused("frozen"):
            self.vault("pay", identifier)
        with self.refused("frozen"):
            self.requested()

    def test_a_freeze_voids_every_request_whether_it_is_ready_or_not(self) -> None:
        ready = self.requested()
        self.evm.now += DISPUTE_PERIOD
        waiting = self.requested()
        self.freeze_and_thaw()
        self.evm.now += DISPUTE_PERIOD
        self.assertEqual(self.vault("voided_count"), 2)
        for identifier in (ready, waiting):
            self.assertEqual(self.progress(identifier), 0)
            with self.refused("not requested"):
                self.vault("pay", identifier)

    def test_a_voided_withdrawal_can_be_requested_again_and_waits_again(self) -> None:
        proof = NETWORK.prove(self.withdrawal())
        self.request(proof)
        self.evm.now += DISPUTE_PERIOD
        self.freeze_and_thaw()
        identifier = self.request(proof)
        self.evm.now += DISPUTE_PERIOD - 1
        with self.refused("in dispute"):
            self.vault("pay", identifier)
        self.evm.now += 1
        self.vault("pay", identifier)
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_thawing_a_vault_that_is_not_frozen_voids_nothing(self) -> None:
        identifier = self.requested()
        self.vault("thaw", sender=GUARDIAN)
        self.assertEqual(self.progress(identifier), START + DISPUTE_PERIOD)


class TokenTests(VaultCase):
    def ready(self) -> bytes:
        identifier = self.requested()
        self.evm.now += DISPUTE_PERIOD
        return identifier

    def assert_payment_fails_without_a_trace(self, identifier: bytes, reason: str) -> None:
        before = self.vault("report", 1, [identifier])
        with self.refused(reason):
            self.vault("pay", identifier)
        self.assertEqual(self.vault("report", 1, [identifier]), before)

    def test_a_payment_that_the_issuer_blocks_can_be_made_later(self) -> None:
        identifier = self.ready()
        for address in (PAYEE, self.vault.address):
            self.token("set_blacklisted", address, True)
            self.assert_payment_fails_without_a_trace(identifier, "token: blacklisted")
            self.token("set_blacklisted", address, False)
        self.token("set_paused", True)
        self.assert_payment_fails_without_a_trace(identifier, "token: paused")
        self.token("set_paused", False)
        self.vault("pay", identifier)
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_a_vault_without_the_funds_pays_nothing(self) -> None:
        self.vault = self.deploy()
        self.vault("thaw", sender=GUARDIAN)
        self.token("mint", self.vault.address, 300 * USD - 1)
        self.assert_payment_fails_without_a_trace(self.ready(), "token: balance too low")

    def test_a_transfer_that_the_token_reports_as_failed_is_no_payment(self) -> None:
        self.use_odd_token()
        self.token("report_failure")
        self.assert_payment_fails_without_a_trace(self.ready(), "transfer failed")

    def test_the_payee_bears_a_fee_of_the_token(self) -> None:
        self.token("set_fee", USD)
        self.vault("pay", self.ready())
        self.assertEqual((self.balance(PAYEE), self.balance(self.vault.address)), (299 * USD, FUNDS - 300 * USD))

    def test_the_token_cannot_start_a_payment_in_the_middle_of_another(self) -> None:
        self.use_odd_token()
        first, second = self.ready(), self.ready()
        self.token("set_callback", self.vault.interface.calldata("pay", second))
        self.vault("pay", first)
        self.assertEqual((self.token("callback_has_succeeded"), self.balance(PAYEE)), (False, 300 * USD))
        self.vault("pay", second)
        self.assertEqual(self.balance(PAYEE), 600 * USD)
