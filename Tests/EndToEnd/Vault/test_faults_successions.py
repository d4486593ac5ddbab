"""What the copied shares of past validators can do to a vault, on a network of four."""

import time
import unittest

from local_chain import USD
from signed_proofs import SECOND, Network, Proof, Withdrawal
from vault_ethereum import advance_clock, held_clock, new_wallet
from vault_forgery import stolen_key
from vault_network import VaultNetwork
from vault_processes import eventually
from web3.exceptions import ContractLogicError


def invented(signer: Network, thief: str) -> Proof:
    now = time.time_ns()
    return signer.prove(Withdrawal(777, bytes(32), 400 * USD, thief.encode(), 1, 0, now, now, now + 86_400 * SECOND))


class PastValidatorTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net: VaultNetwork = self.enterContext(VaultNetwork())
        self.net.fund("alice", 1_000)

    def vault_identity(self) -> tuple[bytes, ...]:
        return tuple(self.net.vault.functions.network().call())

    def test_with_every_watcher_off_the_shares_of_all_four_founders_get_nothing_past_the_vault(self) -> None:
        net, house, vault, thief, wallet = self.net, self.net.house, self.net.vault, new_wallet(), new_wallet()
        # The payer runs beside the first validator, so that one leaves last.
        founders = house.validators[::-1]
        payer = net.start_payer()
        # Each committee's disks are copied while it sits, so no erasure helps.
        copies = []
        for founder in founders:
            copies.append(stolen_key(house))
            self.assertEqual(copies[-1].identity, house.identity())
            net.replace(founder)
            if founder is founders[-1]:
                payer.terminate()
                net.start_payer()
            eventually("the payer to send the succession", lambda: self.vault_identity() == house.identity())
        self.assertTrue(set(founders).isdisjoint(house.validators))
        self.assertEqual(len({copy.group_key for copy in copies}), 4)

        for copy in copies:
            self.assertEqual(vault.request_refusal(invented(copy, thief)), "bad signature")
            with self.assertRaisesRegex(ContractLogicError, "another key"):
                vault.functions.follow(copy.succession(copy.with_key("a thief's").group_key)).call()

        house.wait_until_closed(house.withdraw("alice", 300, wallet))
        self.assertEqual([net.chain.token_balance(one) for one in (wallet, thief)], [300 * USD, 0])
        self.assertEqual((vault.logs("Frozen"), net.surplus()), ([], 0))

    def test_a_false_succession_that_reaches_the_vault_first_is_frozen_and_rolled_back(self) -> None:
        net, house, vault, thief, wallet = self.net, self.net.house, self.net.vault, new_wallet(), new_wallet()
        retired = stolen_key(house)
        false = retired.with_key("a thief's")
        net.replace(house.validators[-1])
        watcher = net.start_watcher()
        watcher.wait_until_untroubled()

        forgery = invented(false, thief)
        with held_clock(net.chain):
            # One block has both, so the watcher cannot come between them.
            with net.chain.node.lock:
                for name, argument in (("follow", retired.succession(false.group_key)), ("request", forgery)):
                    data = vault.contract.encode_abi(name, [argument])
                    net.chain.send(vault.stranger, {"to": vault.contract.address, "data": data, "gas": 3_000_000})
                net.chain.mine()
                self.assertEqual((self.vault_identity(), len(vault.logs("Requested"))), (false.identity, 1))
            eventually("the watcher to freeze the vault", vault.is_frozen)
        # Until it has seen its freeze, it would repeat it after a thaw.
        eventually("the watcher to see its freeze", lambda: "the vault is frozen in block" in watcher.log.read_text())
        self.assertEqual(self.vault_identity(), retired.identity)
        self.assertEqual([frozen["by"] for frozen in vault.logs("Frozen")], [net.watcher_key.address])

        # The guardian sends the true succession, as the manual says, and thaws the vault.
        for call in net.novation.ask("vault", "follow", *net.options(), "--socket", house.node.socket)["calls"]:
            net.chain.transact(vault.guardian, {"to": call["to"], "data": call["data"], "gas": 3_000_000})
        vault.thaw()
        advance_clock(net.chain, int(time.time()) + 3)
        self.assertEqual(
            (vault.pay_refusal(forgery), vault.request_refusal(forgery)), ("not requested", "bad signature")
        )
        net.start_payer()
        house.wait_until_closed(house.withdraw("alice", 300, wallet))
        self.assertEqual([net.chain.token_balance(one) for one in (wallet, thief)], [300 * USD, 0])
        watcher.wait_until_untroubled()
        self.assertFalse(vault.is_frozen())
