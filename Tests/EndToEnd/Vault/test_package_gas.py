"""A freeze gets enough gas under both lists of prices, on today's contract and on that of 0.6.0. No node is needed."""

import contextlib
import io
import itertools
import unittest
from typing import Any

from artifacts import Artifact, released_vault
from local_chain import USD, LocalChain
from local_ethereum.prices import SCHEDULED, TODAY
from novation.vault import Wallet
from novation.vault._contract import Contract
from novation.vault._ethereum import Ethereum
from novation.vault._freezer import Freezer
from package_support import PAYEE, vault_of_0_6_0
from signed_proofs import SECOND, Network, Withdrawal

NETWORK = Network.named("gas")


class FreezeGasTests(unittest.TestCase):
    def test_a_freeze_succeeds_although_a_forger_makes_it_as_dear_as_possible_after_its_estimate(self) -> None:
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))
        for prices, artifact in itertools.product((TODAY, SCHEDULED), (released_vault(), vault_of_0_6_0())):
            with self.subTest(prices.name), LocalChain(block_seconds=None, prices=prices) as chain:
                # An earlier freeze has filled some slots, so the estimate is the lowest that an open vault can have.
                vault = self.open_vault(chain, artifact, "freeze", "thaw")
                gas = self.freezer(chain, vault).gas_limit()
                self.forge(chain, vault, follows=artifact is released_vault())
                chain.transact(chain.accounts[1], {"to": vault.address, "data": vault.encode_abi("freeze"), "gas": gas})
                self.assertEqual(tuple(vault.functions.network().call()), NETWORK.identity)

    def test_a_first_freeze_takes_one_transaction_and_outbids_within_a_node_s_cap_on_fees(self) -> None:
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))
        for prices in (TODAY, SCHEDULED):
            with self.subTest(prices.name), LocalChain(block_seconds=None, prices=prices) as chain:
                vault = self.open_vault(chain, released_vault(), "thaw")
                freezer = self.freezer(chain, vault)
                # The key has 1,000 ether, and these fees would pass the cap of one.
                chain.node.base_fee = 10**18 // freezer.gas_limit() // 2
                chain.mine()
                self.assertIsNone(freezer.attempt())
                chain.mine()
                self.assertIsNotNone(freezer.attempt())
                self.assertEqual(chain.endpoint.counts["eth_sendRawTransaction"], 1)

    @staticmethod
    def open_vault(chain: LocalChain, artifact: Artifact, *calls: str) -> Any:
        guardian, key = chain.accounts[:2]
        terms = (chain.token.address, 0, NETWORK.identity, b"\1" * 32, guardian.address, [key.address])
        vault = chain.deploy(guardian, artifact, *terms, 1_000 * USD, 10, 60)
        chain.mint(vault.address, 1_000 * USD)
        for name in calls:
            chain.transact(guardian, {"to": vault.address, "data": vault.encode_abi(name), "gas": 1_000_000})
        return vault

    @staticmethod
    def freezer(chain: LocalChain, vault: Any) -> Freezer:
        contract = Contract(Ethereum(chain.url, chain.chain_id), vault.address)
        return Freezer(contract, Wallet(bytes(chain.accounts[1].key)))

    @staticmethod
    def forge(chain: LocalChain, vault: Any, follows: bool) -> None:
        def send(name: str, argument: object) -> None:
            data = vault.encode_abi(name, [argument])
            chain.transact(chain.accounts[2], {"to": vault.address, "data": data, "gas": 3_000_000})

        now = chain.node.head.timestamp * SECOND
        withdrawal = Withdrawal(1, bytes(32), 900 * USD, PAYEE.encode(), 1, 0, now, now, now + 86_400 * SECOND)
        send("request", NETWORK.prove(withdrawal))
        chain.warp(10)
        send("pay", withdrawal.id)
        if follows:
            send("follow", NETWORK.succession(NETWORK.with_key("false").group_key))
