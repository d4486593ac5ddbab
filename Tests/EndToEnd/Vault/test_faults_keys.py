"""Faults after which the network signs with a new group key, which the guardian must name."""

import unittest
from decimal import Decimal

from local_chain import USD
from vault_ethereum import new_wallet
from vault_network import VaultNetwork
from vault_processes import eventually
from vault_resumption import Resumption

# A lost key is replaced after three epochs, so these are as short as they can be.
QUICK_REKEYING: dict[str, object] = {
    "keys": {"epochBlocks": 64, "windowBlocks": 8},
    "parameters": {"epochSeconds": 0, "rekeySeconds": 1},
}


class NewGroupKeyTests(unittest.TestCase):
    def test_a_chain_that_resumes_from_an_old_state_is_reconciled_by_the_steps_of_the_manual(self) -> None:
        net = self.enterContext(VaultNetwork())
        house, vault = net.house, net.vault
        wallets = {name: new_wallet() for name in ("open and paid", "open", "forgotten and paid", "forgotten")}
        net.fund("alice", 1_000)
        open_paid = house.proof(house.withdraw("alice", 100, wallets["open and paid"]))
        open_unpaid = house.proof(house.withdraw("alice", 50, wallets["open"]))
        survivor = house.validators[-1]
        survivor.root(house.node.height())
        survivor.terminate()

        # The survivor's ledger has none of this.
        net.fund("bob", 400)
        forgotten_paid = house.proof(house.withdraw("bob", 300, wallets["forgotten and paid"]))
        forgotten_unpaid = house.proof(house.withdraw("alice", 20, wallets["forgotten"]))
        for proof in (open_paid, forgotten_paid, forgotten_unpaid):
            vault.request(proof)
        for proof in (open_paid, forgotten_paid):
            vault.pay(proof)
        house.wait_until_closed(open_paid.number, forgotten_paid.number)

        resumption = Resumption(net, survivor)
        self.assertEqual((house.cash("bob"), house.open_withdrawals()), (0, {open_paid.number, open_unpaid.number}))
        foreign = net.command("status")
        self.assertEqual(foreign.returncode, 1)
        self.assertIn("the vault belongs to chain", foreign.stderr)

        resumption.announce()
        self.assertEqual((house.cash("bob"), house.open_withdrawals()), (400, {open_unpaid.number}))
        self.assertEqual(net.surplus(), -300)
        (payout,) = resumption.book_payouts()
        self.assertEqual((payout["number"], Decimal(payout["amount"])), (forgotten_paid.number, 300))
        resumption.finish()
        watcher, _ = resumption.reopen()

        # The new chain's proof of the open withdrawal is the only one that is paid.
        house.wait_until_closed(open_unpaid.number)
        self.assertEqual(vault.pay_refusal(forgotten_unpaid), "not requested")
        self.assertEqual(vault.request_refusal(forgotten_unpaid), "bad signature")
        for proof in (open_paid, open_unpaid, forgotten_paid):
            self.assertEqual(vault.request_refusal(proof), "already paid")
        self.assertEqual([net.chain.token_balance(wallet) / USD for wallet in wallets.values()], [100, 50, 300, 0])
        self.assertEqual((house.cash("alice"), house.cash("bob"), net.surplus()), (850, 100, 0))
        net.fund("bob", 10)
        watcher.wait_until_untroubled()
        self.assertEqual([frozen["by"] for frozen in vault.logs("Frozen")], [net.freeze_key.address])

    def test_payouts_wait_for_the_guardian_when_a_lost_group_key_is_replaced(self) -> None:
        net = self.enterContext(VaultNetwork(sections=QUICK_REKEYING))
        house, vault, wallet = net.house, net.vault, new_wallet()
        net.fund("alice", 500)
        number = house.withdraw("alice", 200, wallet)
        old_proof, old_identity = house.proof(number), house.identity()

        losers = house.validators[-2:]
        for member in losers:
            member.terminate()
        for member in losers:
            (member.home / "shares").unlink()
            member.start()
        net.fund("bob", 40)

        def is_replaced() -> bool:
            successions = house.read("/v1/keys")["successions"]
            return bool(successions) and house.node.status()["certifiedHeight"] > successions[0]["activatedAt"]

        eventually("a new group key", is_replaced)
        self.assertNotEqual(house.identity(), old_identity)
        watcher, payer = net.start_watcher(), net.start_payer()
        payer.wait_for_problem("external")
        self.assertIn("payouts wait until the guardian has named it", " ".join(net.status()["warnings"]))
        self.assertIn("bad signature", net.command("claim", number).stderr)
        net.fund("bob", 40)

        vault.announce(house.identity())
        self.assertEqual(vault.request_refusal(house.proof(number)), "bad signature")
        self.assertEqual(net.chain.token_balance(wallet), 0)
        # The payer's request would otherwise be the vault's reason to refuse the old key's proof.
        payer.terminate()
        self.assertIsNone(vault.request_refusal(old_proof))
        vault.enact()
        self.assertEqual(vault.request_refusal(old_proof), "bad signature")
        payer.start()
        house.wait_until_closed(number)
        self.assertEqual(net.chain.token_balance(wallet), 200 * USD)
        self.assertEqual((house.cash("alice"), net.surplus(), net.status()["warnings"]), (300, 0, []))
        for service in (watcher, *net.attesters.values()):
            service.wait_until_untroubled()
        self.assertEqual(vault.logs("Frozen"), [])
