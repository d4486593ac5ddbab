"""Who may freeze and thaw, and what the guardian can change after a notice (VAULT-10)."""

from typing import Any

from contract_case import (
    AMOUNT_MAX,
    DAILY_LIMIT,
    DEPOSITOR,
    DISPUTE_PERIOD,
    FREEZER,
    FUNDS,
    GUARDIAN,
    NETWORK,
    NOBODY,
    NOTICE_PERIOD,
    PAYEE,
    SOURCE,
    START,
    USD,
    VaultCase,
)
from signed_proofs import Network

OTHER: Network = Network.named("other")
NO_CHANGE: dict[str, Any] = {
    "network": {"chain_id": bytes(32), "group_key": bytes(32)},
    "daily_limit": 0,
    "successor": NOBODY,
}


def change_of(network: Network, daily_limit: int = DAILY_LIMIT, successor: str = NOBODY) -> dict[str, Any]:
    identity = {"chain_id": network.chain_id, "group_key": network.identity[1]}
    return {"network": identity, "daily_limit": daily_limit, "successor": successor}


class PowerTests(VaultCase):
    def test_a_freezer_or_the_guardian_freezes_and_the_guardian_thaws(self) -> None:
        for sender in (FREEZER, GUARDIAN):
            self.vault("freeze", sender=sender)
            self.assertEqual(self.vault.events(), [("Frozen", {"by": sender})])
            self.assertTrue(self.vault("frozen"))
            self.vault("thaw", sender=GUARDIAN)
            self.assertEqual(self.vault.events(), [("Thawed", {})])
            self.assertFalse(self.vault("frozen"))

    def test_a_second_watcher_may_freeze_a_frozen_vault(self) -> None:
        self.vault("freeze", sender=FREEZER)
        self.vault("freeze", sender=FREEZER)
        self.assertTrue(self.vault("frozen"))

    def test_everything_but_freezing_is_for_the_guardian_alone(self) -> None:
        self.announce(OTHER)
        self.evm.now += NOTICE_PERIOD
        calls: dict[str, tuple[object, ...]] = {
            "thaw": (),
            "open_deposits": (),
            "set_freezer": (DEPOSITOR, True),
            "announce": ((OTHER.identity, 1, NOBODY),),
            "withdraw_announcement": (),
            "enact": (),
        }
        for name, arguments in calls.items():
            for sender in (FREEZER, DEPOSITOR):
                with self.subTest(name=name, sender=sender), self.refused("not the guardian"):
                    self.vault(name, *arguments, sender=sender)

    def test_the_guardian_replaces_a_freezer_at_once(self) -> None:
        for freezer, may_freeze in ((FREEZER, False), (DEPOSITOR, True)):
            self.vault("set_freezer", freezer, may_freeze, sender=GUARDIAN)
            self.assertEqual(self.vault.events(), [("FreezerSet", {"freezer": freezer, "may_freeze": may_freeze})])
        with self.refused("not a freezer"):
            self.vault("freeze", sender=FREEZER)
        self.vault("freeze", sender=DEPOSITOR)
        self.assertTrue(self.vault("frozen"))


class NoticeTests(VaultCase):
    def test_a_change_is_public_from_its_announcement_and_applies_only_when_enacted(self) -> None:
        change = change_of(OTHER, 5 * USD)
        due_at = START + NOTICE_PERIOD
        self.announce(OTHER, 5 * USD)
        self.assertEqual(self.vault.events(), [("Announced", {"change": change, "due_at": due_at})])
        self.assertEqual((self.vault("announced"), self.vault("announced_for")), (change, due_at))

        self.evm.now = due_at - 1
        with self.refused("notice is running"):
            self.vault("enact", sender=GUARDIAN)
        self.evm.now = due_at
        self.assertEqual(self.vault("network"), change_of(NETWORK)["network"])
        self.assertEqual(self.vault("daily_limit"), DAILY_LIMIT)

        self.vault("enact", sender=GUARDIAN)
        self.assertEqual(self.vault.events(), [("Enacted", {"change": change})])
        self.assertEqual((self.vault("network"), self.vault("daily_limit")), (change["network"], 5 * USD))
        self.assertEqual((self.vault("announced"), self.vault("announced_for")), (NO_CHANGE, 0))
        self.assertEqual((self.vault("frozen"), self.balance(self.vault.address)), (False, FUNDS))

    def test_a_change_is_enacted_only_once(self) -> None:
        self.change(OTHER)
        with self.refused("nothing announced"):
            self.vault("enact", sender=GUARDIAN)

    def test_a_withdrawn_announcement_cannot_be_enacted(self) -> None:
        self.announce(OTHER)
        self.evm.now += NOTICE_PERIOD
        self.vault("withdraw_announcement", sender=GUARDIAN)
        self.assertEqual(self.vault.events(), [("AnnouncementWithdrawn", {})])
        self.assertEqual(self.vault("announced"), NO_CHANGE)
        with self.refused("nothing announced"):
            self.vault("enact", sender=GUARDIAN)

    def test_a_new_announcement_does_not_inherit_the_notice_of_the_old_one(self) -> None:
        self.announce(daily_limit=1)
        self.evm.now += NOTICE_PERIOD
        self.announce(OTHER)
        self.assertEqual(self.vault("announced"), change_of(OTHER))
        self.evm.now += NOTICE_PERIOD - 1
        with self.refused("notice is running"):
            self.vault("enact", sender=GUARDIAN)

    def test_traders_can_leave_during_the_notice_and_the_announced_key_proves_nothing_yet(self) -> None:
        self.announce(OTHER)
        self.pay_out(NETWORK.prove(self.withdrawal()))
        self.assertEqual(self.balance(PAYEE), 300 * USD)
        with self.refused("bad signature"):
            self.request(OTHER.prove(self.withdrawal()))

    def test_an_unsound_change_cannot_be_announced(self) -> None:
        chain_id, group_key = OTHER.identity
        cases = [
            (((bytes(32), group_key), 1, NOBODY), "bad chain ID"),
            (((chain_id, bytes(32)), 1, NOBODY), "bad group key"),
            ((OTHER.identity, AMOUNT_MAX + 1, NOBODY), "bad limit"),
            ((OTHER.identity, 1, DEPOSITOR), "bad successor"),
            ((OTHER.identity, 1, self.vault.address), "bad successor"),
            ((OTHER.identity, 1, self.token.address), "bad successor"),
        ]
        for change, reason in cases:
            with self.subTest(change=change), self.refused(reason):
                self.vault("announce", change, sender=GUARDIAN)


class ReopenedDepositTests(VaultCase):
    def setUp(self) -> None:
        super().setUp()
        self.vault("freeze", sender=FREEZER)
        self.vault("open_deposits", sender=GUARDIAN)

    def test_a_frozen_vault_takes_deposits_and_no_request_until_the_next_freeze(self) -> None:
        self.assertEqual(self.deposit(10 * USD), 1)
        with self.refused("frozen"):
            self.requested()
        self.vault("freeze", sender=FREEZER)
        with self.refused("frozen"):
            self.deposit(10 * USD)

    def test_a_resumed_network_gets_deposits_while_its_notice_is_running(self) -> None:
        for network in (OTHER, Network(bytes(32), OTHER.key)):
            with self.refused("another network"):
                self.deposit(10 * USD, network=network)
        self.announce(OTHER)
        self.assertEqual(self.deposit(10 * USD, network=OTHER), 1)
        self.vault("thaw", sender=GUARDIAN)
        with self.refused("another network"):
            self.deposit(10 * USD, network=OTHER)

    def test_a_vault_with_a_successor_never_takes_deposits(self) -> None:
        self.change(successor=self.deploy().address)
        self.assertFalse(self.vault("takes_deposits"))
        with self.refused("succeeded"):
            self.vault("open_deposits", sender=GUARDIAN)


class NetworkChangeTests(VaultCase):
    def test_a_new_key_or_a_new_chain_id_kills_the_old_requests_and_proofs(self) -> None:
        for network in (Network(NETWORK.chain_id, OTHER.key), Network(OTHER.chain_id, NETWORK.key), OTHER):
            self.open_vault(self.token)
            withdrawal = self.withdrawal()
            self.request(NETWORK.prove(withdrawal))
            self.change(network)
            with self.refused("not requested"):
                self.vault("pay", withdrawal.id)
            with self.refused("bad signature"):
                self.request(NETWORK.prove(withdrawal))
            self.pay_out(network.prove(withdrawal))
        self.assertEqual(self.balance(PAYEE), 900 * USD)

    def test_a_new_limit_has_the_requests_made_again(self) -> None:
        proof = NETWORK.prove(self.withdrawal())
        identifier = self.request(proof)
        self.change(daily_limit=300 * USD)
        with self.refused("not requested"):
            self.vault("pay", identifier)
        self.pay_out(proof)
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_deposits_name_the_new_chain_and_continue_their_numbers(self) -> None:
        self.deposit(10 * USD)
        self.change(OTHER)
        with self.refused("another network"):
            self.deposit(10 * USD)
        self.assertEqual(self.deposit(10 * USD, network=OTHER), 2)

    def test_a_frozen_vault_can_be_changed_and_stays_frozen(self) -> None:
        self.vault("freeze", sender=FREEZER)
        self.change(OTHER)
        self.assertEqual((self.vault("network"), self.vault("frozen")), (change_of(OTHER)["network"], True))


class SuccessorTests(VaultCase):
    def setUp(self) -> None:
        super().setUp()
        self.successor: str = self.deploy(source=SOURCE + 1).address

    def test_the_successor_gets_every_token_and_the_vault_stays_frozen(self) -> None:
        identifier = self.requested()
        self.deposit(50 * USD)
        self.change(successor=self.successor)
        change = change_of(NETWORK, successor=self.successor)
        self.assertEqual(self.vault.events(), [("Enacted", {"change": change}), ("Frozen", {"by": GUARDIAN})])
        self.assertEqual((self.balance(self.vault.address), self.balance(self.successor)), (0, FUNDS + 50 * USD))
        self.assertEqual((self.vault("successor"), self.vault("frozen")), (self.successor, True))
        self.assertEqual(self.progress(identifier), 0)
        with self.refused("succeeded"):
            self.vault("thaw", sender=GUARDIAN)

    def test_no_later_change_brings_the_vault_back(self) -> None:
        self.change(successor=self.successor)
        self.change(OTHER)
        self.assertEqual(self.vault("successor"), self.successor)
        with self.refused("succeeded"):
            self.vault("thaw", sender=GUARDIAN)

    def test_tokens_that_arrive_later_can_follow_after_another_notice(self) -> None:
        self.change(successor=self.successor)
        self.token("transfer", self.vault.address, 7 * USD, sender=DEPOSITOR)
        self.change(successor=self.successor)
        self.assertEqual(self.balance(self.successor), FUNDS + 7 * USD)

    def test_a_failed_transfer_leaves_the_vault_working(self) -> None:
        self.use_odd_token()
        identifier = self.requested()
        self.token("report_failure")
        with self.refused("transfer failed"):
            self.change(successor=self.successor)
        self.assertEqual((self.vault("successor"), self.vault("frozen")), (NOBODY, False))
        self.assertEqual((self.progress(identifier), self.balance(self.vault.address)), (START + DISPUTE_PERIOD, FUNDS))
