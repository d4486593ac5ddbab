"""Whole payments as signed transactions, under Prague's, Osaka's and the scheduled gas prices.

With NOVATION_MEASURE set, it prints the gas of each step as JSON, which `make bench-page` reads.
"""

import json
import os
import unittest

import artifacts
from contract_case import ACCOUNT, DISPUTE_PERIOD, NETWORK, USD, creation_arguments, withdrawal_at
from local_chain import ETHER, LocalChain
from local_ethereum.prices import SCHEDULED, TODAY
from osaka_chain import OsakaChain
from web3.contract.contract import Contract, ContractFunction
from web3.types import Wei

PAYOUT_GAS_MAX: dict[str, int] = {"Prague": 750_000, "Osaka": 750_000, "scheduled": 1_500_000}
# A freeze can become dearer after it was estimated. Watchers allow for this much.
FREEZE_GAS_MAX: int = 500_000
# A vault's first payout fills the most empty slots. A path of 25 hashes is usual among 30 million records.
PATH_LENGTHS: dict[str, int] = {"first": 25, "later": 25}
# A payee without tokens costs the most.
PAYEES: dict[str, str] = {"first": "0x" + "ab" * 20, "later": "0x" + "cd" * 20}


class GasTests(unittest.TestCase):
    def take_all_steps(self, chain: LocalChain) -> dict[int, int]:
        """Gives the gas of each block."""
        self.chain: LocalChain = self.enterContext(chain)
        # The number of the block in which each step was taken.
        self.steps: dict[str, int] = {}
        vault = self.deploy_and_deposit()
        for number, name in enumerate(PATH_LENGTHS, start=1):
            self.pay_out(vault, name, number)
        second, third = NETWORK.with_key("second"), NETWORK.with_key("third")
        self.take("first succession", vault.functions.follow(NETWORK.succession(second.group_key, 1, 25)))
        self.take("later succession", vault.functions.follow(second.succession(third.group_key, 2, 25)))
        self.take("freeze", vault.functions.freeze())
        return {block.number: block.header.gas_used for block in self.chain.node.canonical}

    def take(self, step: str, function: ContractFunction) -> None:
        self.steps[step] = self.chain.transact(self.chain.issuer, function)["blockNumber"]

    def deploy_and_deposit(self) -> Contract:
        chain = self.chain
        addresses = [account.address for account in chain.accounts]
        arguments = creation_arguments(chain.token.address, guardian=chain.issuer.address, freezers=addresses[1:5])
        vault = chain.deploy(chain.issuer, artifacts.released_vault(), *arguments)
        self.steps["deployment"] = chain.node.head.number
        chain.transact(chain.issuer, vault.functions.thaw())
        chain.mint(chain.issuer.address, 10_000 * USD)
        chain.transact(chain.issuer, chain.token.functions.approve(vault.address, 10_000 * USD))
        for step in ("first deposit", "later deposit"):
            self.take(step, vault.functions.deposit(NETWORK.chain_id, ACCOUNT, 1000 * USD))
        return vault

    def pay_out(self, vault: Contract, name: str, number: int) -> None:
        withdrawal = withdrawal_at(self.chain.node.now(), number, destination=PAYEES[name].encode())
        self.take(f"{name} request", vault.functions.request(NETWORK.prove(withdrawal, path_length=PATH_LENGTHS[name])))
        self.chain.warp(DISPUTE_PERIOD)
        self.take(f"{name} pay", vault.functions.pay(withdrawal.id))
        self.assertEqual(self.chain.token_balance(PAYEES[name]), withdrawal.amount)

    def replay_on_osaka(self) -> dict[int, int]:
        """The gas of each block. Every transaction must succeed with the same logs, the token's transfers included."""
        osaka = OsakaChain(self.chain.chain_id, {bytes.fromhex(self.chain.issuer.address[2:]): ETHER})
        gas: dict[int, int] = {}
        for block in self.chain.node.canonical:
            for entry in block.included:
                receipt = osaka.execute(entry.transaction.encode(), block.timestamp, block.base_fee)
                self.assertTrue(receipt.succeeded)
                self.assertEqual(
                    [(log.address, [int.from_bytes(topic) for topic in log.topics], log.data) for log in receipt.logs],
                    [(log.address, list(log.topics), log.data) for log in entry.receipt.logs],
                )
                gas[block.number] = int(receipt.cumulative_gas_used)
        return gas

    def test_every_step_succeeds_within_its_gas_under_all_prices(self) -> None:
        prague = self.take_all_steps(LocalChain(block_seconds=None, prices=TODAY))
        osaka = self.replay_on_osaka()
        scheduled = self.take_all_steps(LocalChain(block_seconds=None, prices=SCHEDULED))
        for rules, blocks in (("Prague", prague), ("Osaka", osaka), ("scheduled", scheduled)):
            gas = {step: blocks[number] for step, number in self.steps.items()}
            if "NOVATION_MEASURE" in os.environ:
                print(json.dumps({"rules": rules, "gas": gas}))
            for name in PATH_LENGTHS:
                with self.subTest(rules=rules, payout=name):
                    self.assertLessEqual(gas[f"{name} request"] + gas[f"{name} pay"], PAYOUT_GAS_MAX[rules])
            self.assertLessEqual(gas["freeze"], FREEZE_GAS_MAX)

    def test_the_scheduled_prices_are_those_of_the_proposals(self) -> None:
        chain = self.enterContext(LocalChain(block_seconds=None, prices=SCHEDULED))
        # EIP-2780: a transfer costs 21,000, and 183,600 more if it opens an account.
        transfers = [chain.transact(chain.issuer, {"to": "0x" + "12" * 20, "value": Wei(1)}) for _ in range(2)]
        self.assertEqual([receipt["gasUsed"] for receipt in transfers], [204_600, 21_000])
        # EIP-8037: a new slot costs 97,920 more than a changed one.
        chain.mint(chain.issuer.address, USD)
        mint = chain.token.functions.mint("0x" + "12" * 20, USD)
        first, second = (chain.transact(chain.issuer, mint)["gasUsed"] for _ in range(2))
        self.assertEqual(first - second, 97_920)
