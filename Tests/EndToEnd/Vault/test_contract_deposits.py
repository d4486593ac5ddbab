"""Deposits (VAULT-2)."""

from contract_case import ACCOUNT, AMOUNT_MAX, DEPOSITOR, FREEZER, FUNDS, GUARDIAN, NETWORK, USD, VaultCase
from signed_proofs import Network


class DepositTests(VaultCase):
    def assert_nothing_was_deposited(self) -> None:
        self.assertEqual(self.vault("deposit_count"), 0)
        self.assertEqual(self.balance(self.vault.address), FUNDS)
        self.assertEqual(self.balance(DEPOSITOR), 3 * AMOUNT_MAX)

    def test_deposits_move_the_tokens_and_are_numbered_from_one(self) -> None:
        for number, amount in ((1, 500 * USD), (2, 10 * USD + 1)):
            self.assertEqual(self.deposit(amount), number)
            fields = {"number": number, "account": ACCOUNT, "sender": DEPOSITOR, "amount": amount}
            self.assertEqual(self.vault.events(), [("Deposited", fields)])
        self.assertEqual(self.vault("deposit_count"), 2)
        self.assertEqual(self.balance(self.vault.address), FUNDS + 510 * USD + 1)
        self.assertEqual(self.balance(DEPOSITOR), 3 * AMOUNT_MAX - 510 * USD - 1)

    def test_the_amount_is_between_ten_dollars_and_what_the_network_can_book(self) -> None:
        for amount in (0, 10 * USD - 1, AMOUNT_MAX + 1, 2**256 - 1):
            with self.subTest(amount=amount), self.refused("bad amount"):
                self.deposit(amount)
        self.assert_nothing_was_deposited()
        self.assertEqual([self.deposit(10 * USD), self.deposit(AMOUNT_MAX)], [1, 2])

    def test_a_deposit_for_another_network_is_refused(self) -> None:
        with self.refused("another network"):
            self.deposit(10 * USD, network=Network.named("other"))
        self.assert_nothing_was_deposited()

    def test_an_account_that_begins_with_24_zero_bytes_is_refused(self) -> None:
        for account in (bytes(32), bytes(31) + b"\x01", bytes(24) + b"\xff" * 8):
            with self.subTest(account=account.hex()), self.refused("reserved account"):
                self.deposit(10 * USD, account)
        self.assert_nothing_was_deposited()
        self.assertEqual(self.deposit(10 * USD, bytes(23) + b"\x01" + bytes(8)), 1)
        self.assertEqual(self.deposit(10 * USD, b"\x80" + bytes(31)), 2)

    def test_a_frozen_vault_takes_no_deposit_until_it_is_thawed(self) -> None:
        self.vault("freeze", sender=FREEZER)
        with self.refused("frozen"):
            self.deposit(10 * USD)
        self.assert_nothing_was_deposited()
        self.vault("thaw", sender=GUARDIAN)
        self.assertEqual(self.deposit(10 * USD), 1)

    def test_nobody_can_spend_another_depositors_approval(self) -> None:
        with self.refused("token: not approved"):
            self.vault("deposit", NETWORK.chain_id, ACCOUNT, 10 * USD)
        self.assert_nothing_was_deposited()

    def test_a_transfer_that_the_token_refuses_uses_up_no_number(self) -> None:
        self.token("set_paused", True)
        with self.refused("token: paused"):
            self.deposit(10 * USD)
        self.token("set_paused", False)
        self.token("set_blacklisted", DEPOSITOR, True)
        with self.refused("token: blacklisted"):
            self.deposit(10 * USD)
        self.assert_nothing_was_deposited()

    def test_a_deposit_is_refused_if_the_token_takes_the_smallest_fee(self) -> None:
        self.token("set_fee", 1)
        with self.refused("transfer failed"):
            self.deposit(10 * USD)
        self.assert_nothing_was_deposited()

    def test_a_deposit_is_refused_if_the_token_reports_failure(self) -> None:
        self.use_odd_token()
        self.token("report_failure")
        with self.refused("transfer failed"):
            self.deposit(10 * USD)
        self.assert_nothing_was_deposited()

    def test_the_token_cannot_deposit_in_the_middle_of_a_deposit(self) -> None:
        # A second deposit would raise the balance, and so could hide a fee on the first.
        self.use_odd_token()
        self.token("mint", self.token.address, 10 * USD)
        self.token("set_callback", self.vault.interface.calldata("deposit", NETWORK.chain_id, ACCOUNT, 10 * USD))
        self.deposit(20 * USD)
        self.assertFalse(self.token("callback_has_succeeded"))
        self.assertEqual(self.vault("deposit_count"), 1)

    def test_a_plain_transfer_raises_the_balance_and_is_no_deposit(self) -> None:
        self.token("transfer", self.vault.address, 50 * USD, sender=DEPOSITOR)
        summary = self.summary()
        self.assertEqual(summary["token_balance"], FUNDS + 50 * USD)
        self.assertEqual((summary["deposit_count"], summary["deposited_since"]), (0, 0))
