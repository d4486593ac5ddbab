"""How the vault follows the network's group key, and what forgers and stolen keys can do about it (VAULT-13)."""

from contract_case import (
    DAILY_LIMIT,
    DISPUTE_PERIOD,
    FREEZER,
    FUNDS,
    GUARDIAN,
    NETWORK,
    NOBODY,
    NOTICE_PERIOD,
    PAYEE,
    START,
    USD,
    VaultCase,
)
from fast_evm import ANYBODY
from signed_proofs import WITHDRAWALS_TABLE, Network

SECOND_KEY, THIRD_KEY, FOURTH_KEY, FORGED = (NETWORK.with_key(name) for name in ("2nd", "3rd", "4th", "forged"))


class SuccessionCase(VaultCase):
    def follow(self, old: Network, new: Network, sender: str = ANYBODY) -> None:
        self.vault("follow", old.succession(new.group_key), sender=sender)

    def freeze(self) -> None:
        self.vault("freeze", sender=FREEZER)

    def assert_key(self, network: Network) -> None:
        self.assertEqual(self.vault("network"), {"chain_id": network.chain_id, "group_key": network.group_key})

    def assert_powerless(self, network: Network) -> None:
        with self.refused("bad signature"):
            self.request(network.prove(self.withdrawal()))
        for sender in (ANYBODY, GUARDIAN):
            with self.refused("another key"):
                self.follow(network, FORGED, sender)


class RoutineTests(SuccessionCase):
    def test_the_old_key_is_powerless_at_once_and_the_new_one_is_paid(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        entry = {"old_key": NETWORK.group_key, "new_key": SECOND_KEY.group_key, "ready_at": START + DISPUTE_PERIOD}
        self.assertEqual(self.vault.events(), [("Followed", entry)])
        self.assertEqual((self.vault("succession_count"), self.vault("successions", 0)), (1, entry))
        self.assert_powerless(NETWORK)
        self.pay_out(SECOND_KEY.prove(self.withdrawal()))
        self.assertEqual(self.balance(PAYEE), 300 * USD)

    def test_successions_that_come_faster_than_the_dispute_period_delay_no_payment(self) -> None:
        keys = [NETWORK, *(NETWORK.with_key(str(number)) for number in range(12))]
        waiting: list[bytes] = []
        for old, new in zip(keys, keys[1:], strict=False):
            waiting.append(self.request(old.prove(self.withdrawal())))
            self.follow(old, new)
            self.evm.now += DISPUTE_PERIOD // 2
            if len(waiting) == 2:
                self.vault("pay", waiting.pop(0))
        self.assertEqual(self.balance(PAYEE), 11 * 300 * USD)
        self.freeze()
        self.assert_key(keys[-2])

    def test_a_frozen_vault_follows_too(self) -> None:
        self.freeze()
        self.follow(NETWORK, SECOND_KEY)
        self.vault("thaw", sender=GUARDIAN)
        self.assert_powerless(NETWORK)

    def test_every_part_of_a_succession_is_checked(self) -> None:
        true = NETWORK.succession(SECOND_KEY.group_key)
        another_chain = Network(bytes(range(32)), NETWORK.key)
        for reason, false in (
            ("bad path", true._replace(new_key=FORGED.group_key)),
            ("bad path", true._replace(generation=2)),
            ("bad path", true._replace(path=true.path[1:])),
            ("bad path", NETWORK.succession(SECOND_KEY.group_key, table=WITHDRAWALS_TABLE)),
            ("bad signature", true._replace(block_position=bytes(24))),
            ("bad signature", true._replace(header_hash=bytes(32))),
            ("bad signature", true._replace(signature=FORGED.succession(SECOND_KEY.group_key).signature)),
            ("bad signature", another_chain.succession(SECOND_KEY.group_key)),
            ("another key", FORGED.succession(SECOND_KEY.group_key)),
            ("bad group key", NETWORK.succession(NETWORK.group_key)),
        ):
            with self.subTest(reason), self.refused(reason):
                self.vault("follow", false)
        self.assert_key(NETWORK)

    def test_no_succession_leads_back_to_a_retired_key(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        with self.refused("retired key"):
            self.follow(SECOND_KEY, NETWORK)
        self.freeze()
        self.follow(NETWORK, SECOND_KEY, GUARDIAN)
        self.follow(SECOND_KEY, NETWORK)
        with self.refused("retired key"):
            self.vault("thaw", sender=GUARDIAN)


class DisputeTests(SuccessionCase):
    def test_a_false_key_is_paid_nothing_while_a_freeze_can_undo_it(self) -> None:
        self.follow(NETWORK, FORGED)
        identifier = self.request(FORGED.prove(self.withdrawal()))
        self.evm.now += DISPUTE_PERIOD - 1
        with self.refused("in dispute"):
            self.vault("pay", identifier)
        self.freeze()
        self.assertEqual(self.vault.events()[0], ("RolledBack", {"group_key": NETWORK.group_key}))
        self.assertEqual(self.vault("succession_count"), 0)

        # The forger cannot race again, and the guardian needs no notice.
        for new in (FORGED, SECOND_KEY):
            with self.refused("not the guardian"):
                self.follow(NETWORK, new)
        self.follow(NETWORK, SECOND_KEY, GUARDIAN)
        self.vault("thaw", sender=GUARDIAN)
        self.evm.now += DISPUTE_PERIOD
        with self.refused("not requested"):
            self.vault("pay", identifier)
        self.assert_powerless(FORGED)
        self.assert_powerless(NETWORK)
        self.assertEqual(self.balance(self.vault.address), FUNDS)

    def test_a_succession_stands_once_its_dispute_period_is_over(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        self.evm.now += DISPUTE_PERIOD
        self.freeze_and_thaw()
        self.assert_powerless(NETWORK)

    def test_a_stolen_freeze_key_brings_no_retired_key_back(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        self.follow(SECOND_KEY, THIRD_KEY)
        self.freeze()
        for old, new in ((NETWORK, SECOND_KEY), (SECOND_KEY, THIRD_KEY)):
            self.assert_key(old)
            with self.refused("retired key"):
                self.vault("thaw", sender=GUARDIAN)
            with self.refused("not the guardian"):
                self.follow(old, FORGED, FREEZER)
            self.follow(old, new, GUARDIAN)
        self.vault("thaw", sender=GUARDIAN)
        self.assert_powerless(NETWORK)
        self.assert_powerless(SECOND_KEY)

    def test_a_second_freeze_undoes_a_false_succession_of_a_frozen_vault(self) -> None:
        self.freeze()
        self.follow(NETWORK, FORGED)
        self.freeze()
        self.assert_key(NETWORK)

    def test_a_forger_cannot_hide_behind_the_true_key_or_a_flood_of_its_own(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        self.evm.now += DISPUTE_PERIOD
        keys = [SECOND_KEY, *(NETWORK.with_key(f"forged {number}") for number in range(40)), THIRD_KEY]
        for old, new in zip(keys, keys[1:], strict=False):
            self.follow(old, new)
            self.evm.now += 10
        self.assertEqual(self.vault("successions", 41)["old_key"], keys[-2].group_key)
        self.freeze()
        self.assert_key(SECOND_KEY)

    def test_the_guardian_needs_the_old_key_too(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        self.freeze()
        unsigned = NETWORK.succession(FORGED.group_key)._replace(signature=FORGED.succession(bytes(32)).signature)
        with self.refused("bad signature"):
            self.vault("follow", unsigned, sender=GUARDIAN)


class AnnouncementTests(SuccessionCase):
    def enact(self) -> None:
        self.evm.now = max(self.evm.now, self.vault("announced_for"))
        self.vault("enact", sender=GUARDIAN)

    def test_a_new_limit_does_not_bring_back_the_key_that_it_names(self) -> None:
        self.announce(NETWORK, daily_limit=500 * USD)
        self.follow(NETWORK, SECOND_KEY)
        self.enact()
        self.assertEqual(self.vault("daily_limit"), 500 * USD)
        self.assert_key(SECOND_KEY)

    def test_enacting_it_ends_no_dispute(self) -> None:
        self.announce(NETWORK, daily_limit=500 * USD)
        self.evm.now += NOTICE_PERIOD
        self.follow(NETWORK, FORGED)
        self.enact()
        self.freeze()
        self.assert_key(NETWORK)

    def test_a_key_that_is_retired_already_can_be_named_only_for_the_same_chain(self) -> None:
        self.follow(NETWORK, SECOND_KEY)
        with self.refused("retired key"):
            self.vault("announce", ((bytes(range(32)), NETWORK.group_key), DAILY_LIMIT, NOBODY), sender=GUARDIAN)
        self.change(NETWORK)
        self.assert_key(SECOND_KEY)

    def test_the_notice_mends_a_false_succession_that_nobody_disputed(self) -> None:
        self.follow(NETWORK, FORGED)
        self.announce(SECOND_KEY)
        self.evm.now += NOTICE_PERIOD
        self.follow(FORGED, FOURTH_KEY)
        self.enact()
        self.freeze_and_thaw()
        self.assert_key(SECOND_KEY)
        self.follow(SECOND_KEY, THIRD_KEY)
        self.assert_powerless(FOURTH_KEY)

    def test_a_vault_that_was_rolled_back_can_be_given_a_resumed_network(self) -> None:
        self.follow(NETWORK, FORGED)
        self.freeze()
        resumed = Network.named("resumed")
        self.change(resumed)
        self.vault("thaw", sender=GUARDIAN)
        self.assert_key(resumed)
