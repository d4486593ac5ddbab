"""Faults from which the network recovers by itself, on four validators that share one vault and one watcher."""

import json
import unittest
from typing import ClassVar

from local_chain import USD
from signed_proofs import little
from vault_ethereum import PAID, new_wallet
from vault_network import VaultNetwork
from vault_processes import Service, eventually


class OrdinaryFaultTests(unittest.TestCase):
    net: ClassVar[VaultNetwork]
    watcher: ClassVar[Service]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = cls.enterClassContext(VaultNetwork())
        cls.watcher = cls.net.start_watcher()
        cls.net.fund("alice", 10_000)

    def tearDown(self) -> None:
        self.watcher.wait_until_untroubled()
        self.assertEqual(self.net.vault.logs("Frozen"), [])
        self.assertEqual(self.net.surplus(), 0)

    def deposit_and_withdraw(self) -> None:
        house, wallet = self.net.house, new_wallet()
        before = house.cash("alice")
        number = house.withdraw("alice", 30, wallet)
        self.net.fund("alice", 50)
        self.net.vault.request_and_pay(house.proof(number))
        house.wait_until_closed(number)
        self.assertEqual(self.net.chain.token_balance(wallet), 30 * USD)
        self.assertEqual(house.cash("alice"), before + 20)

    def test_a_deposit_whose_block_is_reorganised_away_is_never_credited(self) -> None:
        net, depositor = self.net, self.net.vault.depositor.address
        cash, tokens = net.house.cash("bob"), net.chain.token_balance(depositor)
        net.chain.finalize()
        net.chain.stall_finality()
        self.addCleanup(net.chain.resume_finality)
        net.vault.deposit(net.house.account("bob"), 700)
        number = net.status()["depositCount"]
        net.wait_for_attesters()
        self.assertEqual(net.house.cash("bob"), cash)

        net.chain.reorganise()
        net.chain.resume_finality()
        self.assertEqual(net.chain.token_balance(depositor), tokens)
        # Another deposit takes the same number, and only that one counts.
        net.fund("carol", 40)
        self.assertEqual(net.status()["nextDeposit"], number + 1)
        self.assertEqual(net.house.cash("bob"), cash)

    def test_deposits_and_payments_go_on_while_a_validator_is_down_and_after_it_is_replaced(self) -> None:
        net = self.net
        lost = net.house.validators[-1]
        lost.kill()
        net.attesters[lost].wait_for_problem("node")
        self.deposit_and_withdraw()

        net.replace(lost)
        payer = net.start_payer()
        self.addCleanup(payer.kill)
        eventually("the succession", lambda: tuple(net.vault.functions.network().call()) == net.house.identity())
        payer.terminate()
        # With one of the old attesters away, there is a quorum only if the new one counts.
        resting = net.attesters[net.house.validators[1]]
        resting.terminate()
        self.addCleanup(resting.start)
        self.deposit_and_withdraw()
        self.assertEqual(net.vault.logs("Announced"), [])

    def test_the_vault_refuses_an_altered_proof(self) -> None:
        house, vault = self.net.house, self.net.vault
        proof = house.proof(house.withdraw("alice", 25, new_wallet()))
        record, (first, second) = proof.record, proof.signature
        alterations = {
            "amount": (proof._replace(record=record[:32] + little(26 * USD, 8) + record[40:]), "bad path"),
            "destination": (proof._replace(record=record[:44] + new_wallet().encode() + record[86:]), "bad path"),
            "period": (proof._replace(record=record[:-8] + little(2**62, 8)), "bad path"),
            "number": (proof._replace(number=proof.number + 1), "bad path"),
            "path": (proof._replace(path=proof.path[:-1]), "bad path"),
            "header": (proof._replace(header=proof.header + b"\0"), "bad signature"),
            "signature": (proof._replace(signature=(first, bytes([second[0] ^ 1]) + second[1:])), "bad signature"),
        }
        for name, (altered, reason) in alterations.items():
            with self.subTest(name):
                self.assertEqual(vault.request_refusal(altered), reason)
        self.assertIsNone(vault.request_refusal(proof))

    def test_the_vault_refuses_a_repeated_proof(self) -> None:
        house, vault, wallet = self.net.house, self.net.vault, new_wallet()
        number = house.withdraw("alice", 25, wallet)
        proof = house.proof(number)
        house.node.height_above(house.node.height())
        later = house.proof(number)
        self.assertNotEqual(later.header, proof.header)

        vault.request(proof)
        self.assertEqual([vault.request_refusal(one) for one in (proof, later)], ["already requested"] * 2)
        vault.pay(proof)
        house.wait_until_closed(number)
        self.assertEqual([vault.request_refusal(one) for one in (proof, later)], ["already paid"] * 2)
        self.assertEqual(vault.pay_refusal(proof), "already paid")
        self.assertEqual(self.net.chain.token_balance(wallet), 25 * USD)

    def test_the_vault_refuses_the_proof_of_a_waiting_or_cancelled_withdrawal(self) -> None:
        net, house = self.net, self.net.house
        net.fund("whale", 200_000)
        number = house.withdraw("whale", 150_000, new_wallet())
        proof = house.proof(number)
        self.assertEqual(net.vault.request_refusal(proof), "not authorised")
        self.assertIn("is not authorised until", net.command("claim", number).stderr)

        house.ask("withdraw", "cancel", number, "--key", "whale")
        self.assertEqual(house.cash("whale"), 200_000)
        self.assertEqual(net.vault.request_refusal(proof), "not authorised")
        self.assertIn(f"no open withdrawal {number}; it has been paid or returned", net.command("claim", number).stderr)

    def test_a_halted_network_s_proof_is_paid_and_the_watcher_only_alerts(self) -> None:
        net, house, wallet = self.net, self.net.house, new_wallet()
        number = house.withdraw("alice", 60, wallet)
        proof, cash = house.proof(number), house.cash("alice")
        stopped = house.validators[-2:]
        for member in stopped:
            member.kill()
        try:
            self.watcher.wait_for_problem("stale")
            # A trader who has not saved the proof gets it from a survivor.
            self.assertEqual(json.loads(net.command("claim", number, "--json").stdout)["state"], "unrequested")
            net.vault.request_and_pay(proof)
            self.assertEqual(net.chain.token_balance(wallet), 60 * USD)

            refused = net.command("deposit", "--account", "alice", "--amount", 15, "--timeout", "2s")
            self.assertEqual((refused.stdout, refused.returncode != 0), ("", True))
            net.vault.deposit(house.account("alice"), 15)
            net.chain.finalize()
        finally:
            for member in stopped:
                member.start()
        house.wait_until_ready()
        house.wait_until_closed(number)
        house.wait_for_cash("alice", cash + 15)
        self.assertEqual(net.vault.progress(proof), PAID)

    def test_tokens_sent_without_deposit_are_surplus_until_a_quorum_assigns_them(self) -> None:
        net, house = self.net, self.net.house
        net.fund("carol", 100)
        number, cash = net.status()["depositCount"], house.cash("carol")
        net.chain.transact(net.vault.depositor, net.chain.token.functions.transfer(net.vault.address, 250 * USD))
        net.chain.finalize()
        net.attesters[house.node].wait_for_metric("novation_vault_surplus_usd", 250)
        self.assertEqual((net.surplus(), house.cash("carol")), (250, cash))

        house.decide("correction", "--number", number, "--account", "carol", "--amount", 100, "--new-amount", 350)
        eventually("the correction", lambda: house.cash("carol") != cash)
        self.assertEqual(house.cash("carol"), cash + 250)
