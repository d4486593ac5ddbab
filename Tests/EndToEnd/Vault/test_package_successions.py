"""The payer, the watcher and a trader when the group key changes, with a real node and the real contract."""

import json
from typing import Any

from local_chain import ETHER, GWEI, USD
from novation import Client, ReadError
from novation.vault import Vault
from novation.vault._key_chain import follow_call
from novation.vault._ledger import Ledger
from novation.vault._successions import LAG_SECONDS_MAX
from package_support import DISPUTE_SECONDS, PAYEE, ServiceCase, vault_of_0_6_0
from signed_proofs import Network


class SuccessionCase(ServiceCase):
    def vault_key(self) -> str:
        return str(self.vault.functions.network().call()[1].hex())

    def send_true_succession(self, sender: Any = None) -> None:
        certified = Ledger(self.network.client).key_chain(self.vault_key()).certified_after(self.vault_key())
        assert certified is not None
        call: Any = {"to": self.vault.address, "data": follow_call(self.contract, certified).data, "gas": 3_000_000}
        self.chain.transact(sender or self.user, call)

    def send_false_succession(self, signer: Network) -> None:
        succession = signer.succession(signer.with_key("a thief's").group_key)
        data = self.vault.encode_abi("follow", [succession])
        self.chain.transact(self.user, {"to": self.vault.address, "data": data, "gas": 3_000_000})


class PayerTests(SuccessionCase):
    def test_successions_come_first_whatever_gas_costs_and_although_the_budget_is_spent(self) -> None:
        self.create_vault()
        self.start_payer(daily_gas=1)
        first = self.withdraw(20)
        self.assertEqual(self.sent_in_a_pass(), [("request", first)])
        self.chain.mine()
        second = self.withdraw(30)
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([], {"funds"}))

        keys = [self.network.renew_group_key() for _ in range(2)]
        self.chain.node.base_fee = 50 * GWEI
        self.chain.warp(DISPUTE_SECONDS)
        for key in keys:
            # It sends each once, and nothing else while one waits.
            self.assertEqual(self.sent_in_a_pass() + self.sent_in_a_pass(), [])
            self.chain.mine()
            self.assertEqual(self.vault_key(), key)
        self.assertEqual(self.log.getvalue().count("sent the succession"), 2)

        # The first request has survived, and the second is proven under the new key.
        self.chain.node.base_fee = GWEI
        self.chain.mine()
        self.start_payer(daily_gas=ETHER)
        self.assertEqual(self.sent_in_a_pass(), [("pay", first), ("request", second)])

    def test_a_succession_replaces_a_waiting_request_and_reaches_a_frozen_vault(self) -> None:
        self.create_vault()
        self.start_payer()
        number = self.withdraw(20)
        self.chain.node.holds_transactions = True
        self.assertEqual(self.sent_in_a_pass(), [("request", number)])
        key = self.network.renew_group_key()
        self.sent_in_a_pass()
        self.chain.node.holds_transactions = False
        self.chain.mine()
        self.assertEqual((self.vault_key(), self.vault.functions.request_count().call()), (key, 0))

        self.chain.warp(DISPUTE_SECONDS)
        self.chain.transact(self.guardian, self.vault.functions.freeze())
        key = self.network.renew_group_key()
        self.sent_in_a_pass()
        self.chain.mine()
        self.assertEqual(self.vault_key(), key)

        # Only the guardian can repeat a succession that a freeze has rolled back.
        self.chain.transact(self.guardian, self.vault.functions.freeze())
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([], {"external"}))
        self.assertIn("succession: the vault's follow is refused: not the guardian", self.log.getvalue())


class WatcherTests(SuccessionCase):
    def test_a_vault_that_lags_raises_an_alert_and_a_true_succession_freezes_nothing(self) -> None:
        self.create_vault()
        self.start_watcher()
        self.network.renew_group_key()
        self.perform()
        self.assertEqual(self.problems(), set())
        self.chain.warp(LAG_SECONDS_MAX)
        self.perform()
        self.assertEqual(self.problems(), {"deadline"})
        self.assertIn("the vault has trusted a retired key", self.log.getvalue())

        self.send_true_succession()
        self.perform()
        self.perform()
        self.assertEqual((self.is_frozen(), self.problems()), (False, set()))

        # Nothing is in dispute, so a node that is down puts no deadline at risk.
        self.chain.warp(DISPUTE_SECONDS)
        self.link.unlink()
        self.perform()
        self.assertEqual(self.problems(), {"node"})

    def test_a_retired_key_s_false_succession_is_rolled_back_and_the_guardian_sends_the_true_one(self) -> None:
        self.create_vault()
        self.start_watcher()
        retired = self.network.committee()
        key = self.network.renew_group_key()
        self.send_false_succession(retired)
        # A node that is down is no witness.
        self.link.unlink()
        self.perform()
        self.chain.warp(DISPUTE_SECONDS // 2)
        self.perform()
        self.assertEqual(self.is_frozen(), False)
        self.link.symlink_to(self.network.socket)
        self.perform()
        self.assertEqual((self.is_frozen(), self.vault_key()), (True, retired.group_key.hex()))
        self.assertIn("is forged: the ledger has no such succession", self.log.getvalue())

        self.perform()
        self.send_true_succession(self.guardian)
        self.chain.transact(self.guardian, self.vault.functions.thaw())
        self.perform()
        self.perform()
        self.assertEqual((self.is_frozen(), self.vault_key(), self.problems()), (False, key, set()))

    def test_a_frozen_vault_is_frozen_again_over_a_false_succession(self) -> None:
        self.create_vault()
        self.start_watcher()
        self.chain.transact(self.guardian, self.vault.functions.freeze())
        self.send_false_succession(self.network.committee())
        for _ in range(3):
            self.perform()
        self.assertEqual((self.vault_key(), self.log.getvalue().count("sent freeze")), (self.network.group_key, 1))

    def test_a_false_key_that_has_outlasted_its_dispute_freezes_the_vault_once(self) -> None:
        self.create_vault()
        self.send_false_succession(self.network.committee())
        self.chain.warp(DISPUTE_SECONDS)
        self.start_watcher()
        for _ in range(3):
            self.perform()
        self.assertEqual((self.is_frozen(), self.log.getvalue().count("sent freeze")), (True, 1))
        self.assertIn("is forged: the ledger has no such key", self.log.getvalue())


class TraderTests(SuccessionCase):
    def test_a_claim_sends_the_successions_that_no_payer_has_sent(self) -> None:
        self.create_vault()
        pinned = self.enterContext(Client(self.network.socket, group_key=self.network.group_key))
        keys = [self.network.renew_group_key() for _ in range(2)]
        vault = Vault(pinned, self.chain.url, self.vault.address, ethereum_chain=self.chain.chain_id)
        number = vault.withdraw(self.trader, 25, PAYEE)
        self.mine_each_transaction(warp=DISPUTE_SECONDS)
        vault.claim(self.wallet, number)
        self.assertEqual((self.chain.token_balance(PAYEE), self.vault_key()), (25 * USD, keys[-1]))

    def test_a_pinned_client_takes_a_vault_s_earlier_key_only_with_a_proof(self) -> None:
        former, stranger = self.network.group_key, Network.named("a stranger").group_key.hex()
        pinned = self.enterContext(Client(self.network.socket, group_key=self.network.renew_group_key()))
        self.assertEqual([Ledger(pinned).proves_key(key) for key in (former, stranger)], [True, False])

    def test_deploy_takes_the_present_key_and_verify_outlasts_the_next(self) -> None:
        first = self.network.group_key
        second = self.network.renew_group_key()
        self.mine_each_transaction()
        outcome = self.deploy(f"--group-key={first}", "--json")
        self.assertEqual(outcome.code, 0, outcome.errors)
        deployed = json.loads(outcome.output)
        self.assertEqual(deployed["groupKey"], second)

        self.attach(deployed["vault"])
        self.network.renew_group_key()
        self.send_true_succession()
        self.chain.finalize()
        self.assertRegex(self.verify(deployed["vault"], deployed["transaction"]).output, f"group key +{second}")


class EarlierVaultTests(SuccessionCase):
    def test_a_vault_of_0_6_0_is_verified_watched_and_paid_but_cannot_follow(self) -> None:
        transaction = self.create_vault(artifact=vault_of_0_6_0())
        self.assertEqual(self.verify(self.vault.address, transaction).code, 0)
        self.start_payer()
        self.start_watcher()
        first, second, third = (self.withdraw(dollars) for dollars in (600, 500, 400))
        self.assertEqual(self.sent_in_a_pass(), [("request", first), ("request", second), ("request", third)])
        self.chain.mine()
        self.perform()
        self.chain.warp(DISPUTE_SECONDS)
        # Its daily limit applies to payments, and has no room for the second.
        self.assertEqual(self.sent_in_a_pass(), [("pay", first), ("pay", third)])
        self.chain.mine()
        self.assertEqual((self.chain.token_balance(PAYEE), self.problems()), (1_000 * USD, set()))

        retired = self.network.committee()
        self.network.renew_group_key()
        self.perform()
        self.chain.warp(LAG_SECONDS_MAX)
        self.perform()
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([], {"external"}))
        with self.assertRaisesRegex(ReadError, "pays under the group key"):
            self.connect()
        self.request_as(retired, 10**6, self.record(second))
        self.perform()
        self.assertTrue(self.is_frozen())
