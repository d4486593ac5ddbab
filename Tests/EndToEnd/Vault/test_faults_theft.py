"""Thefts that a watcher must stop: with stolen shares or attestation keys, and by a lying Ethereum node."""

import time
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import ClassVar

from local_chain import USD
from signed_proofs import SECOND, Network, Proof, Withdrawal
from vault_ethereum import DeployedVault, advance_clock, held_clock, new_wallet, withdrawal_id
from vault_forgery import stolen_key
from vault_network import VaultNetwork
from vault_processes import eventually


class TheftTests(unittest.TestCase):
    net: ClassVar[VaultNetwork]
    # Signs with the shares of three of the validators. test_faults_successions.py shows what those of past ones can do.
    forger: ClassVar[Network]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = net = cls.enterClassContext(VaultNetwork())
        cls.forger = stolen_key(net.house)
        assert cls.forger.identity == net.house.identity(), "the shares do not give the group key"
        net.fund("alice", 5_000)

    def tearDown(self) -> None:
        self.assertFalse(self.net.vault.is_frozen())
        self.assertEqual(self.net.surplus(), 0)

    @contextmanager
    def watcher_that_freezes(self, reason: str) -> Iterator[None]:
        """Ethereum's clock stands still from the theft until the freeze, so the watcher has no race to win."""
        net = self.net
        watcher = net.start_watcher()
        self.addCleanup(watcher.kill)
        watcher.wait_until_untroubled()
        freezes = len(net.vault.logs("Frozen"))
        with held_clock(net.chain):
            yield
            eventually("the watcher to freeze the vault", net.vault.is_frozen)
        watcher.terminate()
        self.assertEqual([frozen["by"] for frozen in net.vault.logs("Frozen")[freezes:]], [net.watcher_key.address])
        self.assertRegex(watcher.log.read_text(), f"freezing the vault: .*{reason}")

    # Stolen shares

    def real_withdrawal(self, amount: int, wallet: str) -> tuple[Withdrawal, Proof]:
        house = self.net.house
        proof = house.proof(house.withdraw("alice", amount, wallet))
        # The record ends with the height, the source, and three times.
        height, *times = (int.from_bytes(proof.record[start:][:8], "little") for start in (86, 95, 103, 111))
        withdrawal = Withdrawal(proof.number, proof.record[:32], amount * USD, wallet.encode(), height, 0, *times)
        self.assertEqual(withdrawal.record, proof.record)
        return withdrawal, proof

    def assert_never_paid(self, forgery: Withdrawal, reason: str) -> None:
        vault, proof = self.net.vault, self.forger.prove(forgery)
        with self.watcher_that_freezes(reason):
            vault.request(proof)
            ready_at = self.net.chain.node.head.timestamp + vault.functions.DISPUTE_PERIOD().call()
        advance_clock(self.net.chain, ready_at)
        self.assertEqual(vault.pay_refusal(proof), "frozen")
        vault.thaw()
        self.assertEqual(vault.pay_refusal(proof), "not requested")
        self.assertEqual(self.net.chain.token_balance(forgery.destination.decode()), 0)

    def test_a_forger_s_invented_withdrawal_is_never_paid_while_a_watcher_runs(self) -> None:
        now, thief = time.time_ns(), new_wallet().encode()
        forgery = Withdrawal(777, bytes(range(32)), 4_000 * USD, thief, 1, 0, now, now, now + 86_400 * SECOND)
        self.assert_never_paid(forgery, "no such open withdrawal")

    def test_a_forgery_with_a_real_number_is_never_paid_while_a_watcher_runs(self) -> None:
        real, _ = self.real_withdrawal(20, new_wallet())
        self.assert_never_paid(replace(real, destination=new_wallet().encode()), "other terms")

    def test_a_forger_s_longer_period_is_never_paid_while_a_watcher_runs(self) -> None:
        # Its owner would wait for the refund, and then have the vault pay too.
        real, proof = self.real_withdrawal(20, new_wallet())
        forgery = replace(real, payable_until=real.payable_until + 86_400 * SECOND)
        self.assertEqual(forgery.id, withdrawal_id(proof))
        self.assert_never_paid(forgery, "another payment period")

    def test_a_forgery_is_never_paid_while_the_network_has_no_quorum(self) -> None:
        self.forge_without_a_quorum(is_after_last_block=True)

    def test_a_forgery_from_before_the_last_block_is_never_paid_while_the_network_has_no_quorum(self) -> None:
        self.forge_without_a_quorum(is_after_last_block=False)

    def forge_without_a_quorum(self, is_after_last_block: bool) -> None:
        house, vault = self.net.house, self.net.vault
        real, real_proof = self.real_withdrawal(20, new_wallet())
        forged_proof = self.forger.prove(replace(real, number=888))
        stopped = house.validators[-2:]
        # The real request is the older one, so the watcher would name that if it doubted both.
        with self.watcher_that_freezes("withdrawal 888 is unknown to the ledger, and the network has no quorum"):
            # Ethereum's clock is held, so the ledger gets ahead of it with each block.
            for _ in range(3):
                house.node.height_above(house.node.height())
            for member in stopped:
                member.kill()
            if is_after_last_block:
                advance_clock(self.net.chain, int(time.time()) + 1)
            vault.request(real_proof)
            vault.request(forged_proof)
        for member in stopped:
            member.start()
        house.wait_until_ready()
        vault.thaw()
        self.assertEqual(vault.pay_refusal(forged_proof), "not requested")

    def test_without_a_watcher_a_forgery_is_paid(self) -> None:
        net, wallet, thief = self.net, new_wallet(), new_wallet()
        real, proof = self.real_withdrawal(20, wallet)
        net.vault.request_and_pay(self.forger.prove(replace(real, amount=900 * USD, destination=thief.encode())))
        self.assertEqual(net.chain.token_balance(thief), 900 * USD)
        net.chain.finalize()
        net.wait_for_attesters()
        net.attesters[net.house.node].wait_for_problem("funds")
        self.assertEqual(net.surplus(), -900)

        # The forgery had the real withdrawal's number, but does not make that look paid (VAULT-4).
        self.assertIn(real.number, net.house.open_withdrawals())
        net.chain.mint(net.vault.address, 900 * USD)
        net.vault.request_and_pay(proof)
        self.assertEqual(net.chain.token_balance(wallet), 20 * USD)
        net.house.wait_until_closed(real.number)

    # False deposits

    def recover_from_false_deposit(self, number: int, name: str, amount: int) -> None:
        net, house = self.net, self.net.house
        self.assertEqual(net.surplus(), -amount)
        house.decide("correction", "--number", number, "--account", name, "--amount", amount, "--new-amount", 0)
        house.wait_for_cash(name, 0)
        self.assertEqual(net.surplus(), 0)
        self.assertIn(f"the books have used deposit {number}", " ".join(net.status()["warnings"]))
        net.vault.thaw()

        # The number stays used, so the operators use it up with a deposit of their own, and correct that.
        self.assertIn(f"the books have used deposit {number}", " ".join(net.status()["warnings"]))
        net.vault.deposit(house.account("operators"), 10)
        net.fund("alice", 10)
        self.assertEqual(net.surplus(), 10)
        real = ["--new-account", "operators", "--new-amount", 10]
        house.decide("correction", "--number", number, "--account", name, "--amount", 0, *real)

    def test_the_watcher_freezes_the_vault_when_stolen_attestation_keys_invent_a_deposit(self) -> None:
        net, house = self.net, self.net.house
        number = net.status()["nextDeposit"]
        with self.watcher_that_freezes("the books"):
            for member in house.quorum():
                deposit = ["--number", number, "--account", "bob", "--amount", 3_000]
                house.ask("attest", "deposit", *deposit, "--key", member.attestation_key)
        self.assertEqual(house.cash("bob"), 3_000)
        self.recover_from_false_deposit(number, "bob", 3_000)

    def test_the_watcher_freezes_the_vault_when_the_attesters_share_a_lying_ethereum_node(self) -> None:
        net, house = self.net, self.net.house
        number = net.status()["nextDeposit"]
        lie = net.chain.fork()
        self.addCleanup(lie.close)
        DeployedVault(lie, net.vault.address).deposit(house.account("carol"), 2_000)
        lie.finalize()
        deceived = [net.endpoints[member] for member in house.quorum()]
        with self.watcher_that_freezes("the books"):
            for endpoint in deceived:
                endpoint.node = lie.node
            house.wait_for_cash("carol", 2_000)
        net.attesters[house.validators[-1]].wait_for_problem("funds")
        for endpoint in deceived:
            endpoint.node = net.chain.node
        self.recover_from_false_deposit(number, "carol", 2_000)
