"""A seeded mix of traffic and honest faults, which `Oracle` judges after every step.

VAULT_SEED and VAULT_STEPS replace the defaults. A seed fixes the steps and their choices, but not how the processes
interleave. The payment period is short, so a withdrawal that could be paid may just as well return.
"""

import os
import random
import unittest
from collections.abc import Callable

from local_chain import USD
from network import Failure, require, say
from vault_ethereum import PAID, advance_clock, held_clock, new_wallet
from vault_network import SHORT_PERIOD, VaultNetwork
from vault_oracle import Oracle, Order
from vault_processes import Service, eventually
from vault_resumption import Resumption

SEED: int = int(os.environ.get("VAULT_SEED", 1))
STEPS: int = int(os.environ.get("VAULT_STEPS", 18))
SMALL_TRADERS: tuple[str, ...] = ("alice", "bob", "carol")
# The default of `custody.largeFrom`, from which a withdrawal is delayed.
LARGE: int = 100_000
CUSTODY: dict[str, object] = {**SHORT_PERIOD, "delaySeconds": 8, "accountDaily": "10000000"}


class Run:
    def __init__(self, net: VaultNetwork, generator: random.Random) -> None:
        self.net: VaultNetwork = net
        self.oracle: Oracle = Oracle(net)
        self._generator: random.Random = generator
        self._deposit_amounts: list[int] = generator.sample(range(10, 100_000), 10_000)
        self._watcher: Service = net.start_watcher()
        self._payer: Service = net.start_payer()
        for index, name in enumerate(SMALL_TRADERS):
            net.vault.deposit(net.house.account(name), 100_000 + index)
        net.fund("whale", 5_000_000)
        eventually("the first deposits", self.oracle.is_settled)

    def plan(self, count: int) -> list[Callable[[], None]]:
        """Every kind of step once, so `count` may be exceeded, and then repeatable ones."""
        traffic = [self.deposit, self.withdraw]
        faults = [self.withdraw_unpayably, self.withdraw_with_delay, self.cancel, self.reorganise, self.stall_finality]
        faults += [self.kill_attester, self.kill_payer, self.kill_watcher, self.kill_validator, self.replace_validator]
        steps = [*traffic, *faults, self.resume]
        steps += self._generator.choices(5 * traffic + faults, k=max(0, count - len(steps)))
        self._generator.shuffle(steps)
        return steps

    # Traffic

    def deposit(self) -> None:
        account = self.net.house.account(self._generator.choice(SMALL_TRADERS))
        self.net.vault.deposit(account, self._deposit_amounts.pop())

    def withdraw(self) -> None:
        self._order()

    def withdraw_unpayably(self) -> None:
        wallet = new_wallet()
        self.net.chain.set_blacklisted(wallet)
        self.net.chain.finalize()
        self._order(wallet)

    def withdraw_with_delay(self) -> None:
        self._order(is_large=True)

    def cancel(self) -> None:
        """On a slow machine the delay may end first. Then the withdrawal stands, and this tries another."""
        signer = ["--key", "whale", "--socket", self.net.house.node.socket]

        def is_cancelled() -> bool:
            number = self._order(is_large=True)
            return self.net.novation.attempt("withdraw", "cancel", number, *signer).returncode == 0

        eventually("a cancellation", is_cancelled)

    def _order(self, wallet: str | None = None, *, is_large: bool = False) -> int:
        house, wallet = self.net.house, wallet or new_wallet()
        name = "whale" if is_large else self._generator.choice(SMALL_TRADERS)
        amount = self._generator.randrange(10, 500) + (LARGE if is_large else 0)
        # An owner may have 16 open withdrawals.
        eventually("room for a withdrawal", lambda: len(house.open_withdrawals()) < 16)
        number = house.withdraw(name, amount, wallet)
        self.oracle.orders[number] = Order(house.account(name), amount * USD, wallet)
        return number

    def _have_one_paid(self) -> int:
        """The payer pays a new withdrawal. Unless finality is stalled, it may become final."""
        chain, vault = self.net.chain, self.net.vault
        with held_clock(chain):
            proof = self.net.house.proof(self._order())
            advance_clock(chain, vault.wait_until_requested(proof))
            eventually("the payer's payment", lambda: vault.progress(proof) == PAID)
        return proof.number

    # Faults of Ethereum

    def reorganise(self) -> None:
        """Undoes a deposit and a payment, which every attester has had the chance to see."""
        chain = self.net.chain
        self._move_money_without_finality()
        chain.reorganise(keep_transactions=self._generator.random() < 0.3)
        chain.resume_finality()

    def stall_finality(self) -> None:
        self._move_money_without_finality()
        self.net.chain.resume_finality()
        self.net.chain.finalize()

    def _move_money_without_finality(self) -> None:
        self.net.chain.stall_finality()
        self.deposit()
        self._have_one_paid()
        self.net.wait_for_attesters()
        self.oracle.check()

    # Faults of the network

    def kill_attester(self) -> None:
        """With two of them away, nothing is attested."""
        self._kill_during_traffic(*self._generator.sample(list(self.net.attesters.values()), 2))

    def kill_payer(self) -> None:
        self._kill_during_traffic(self._payer)

    def kill_watcher(self) -> None:
        self._kill_during_traffic(self._watcher)

    def _kill_during_traffic(self, *services: Service) -> None:
        self.withdraw()
        for service in services:
            service.check_running()
            service.kill()
        self.deposit()
        for service in services:
            service.start()

    def kill_validator(self) -> None:
        """Two of them halt the network."""
        house = self.net.house
        self.withdraw()
        victims = self._generator.sample(house.validators, self._generator.choice((1, 2)))
        for victim in victims:
            victim.kill()
        self.deposit()
        for victim in victims:
            victim.start()
        house.wait_until_ready()

    def replace_validator(self) -> None:
        """The payer and the watcher move if their node leaves."""
        house = self.net.house
        their_node = house.node
        self.deposit()
        self.oracle.check()
        self.net.replace(self._generator.choice(house.validators))
        if house.node is not their_node:
            self._stop_payer_and_watcher()
            self._watcher, self._payer = self.net.start_watcher(), self.net.start_payer()

    def resume(self) -> None:
        """The new chain has forgotten at least a deposit and a payout."""
        net = self.net
        self.withdraw()
        survivor = self._generator.choice(net.house.validators[1:])
        survivor.root(net.house.node.height())
        survivor.terminate()
        self.deposit()
        net.house.wait_until_closed(self._have_one_paid())
        self.oracle.check()

        resumption = Resumption(net, survivor)
        self.oracle.forget_after(resumption.export["height"])
        resumption.announce()
        require(resumption.book_payouts(), "no payout was forgotten")
        resumption.finish()
        self._stop_payer_and_watcher()
        self._watcher, self._payer = resumption.reopen()
        # A later reorganisation must not undo the guardian's steps.
        net.chain.finalize()

    def _stop_payer_and_watcher(self) -> None:
        for service in (self._payer, self._watcher):
            service.check_running()
            service.kill()


class RandomTests(unittest.TestCase):
    def test_no_mix_of_honest_faults_loses_or_makes_money(self) -> None:
        say(f"VAULT_SEED={SEED} VAULT_STEPS={STEPS} Tests/EndToEnd/Vault/run.sh test_random.py")
        net = self.enterContext(VaultNetwork(custody=CUSTODY))
        run = Run(net, random.Random(SEED))
        for number, step in enumerate(run.plan(STEPS), 1):
            say(f"step {number}: {step.__name__}")
            step()
            run.oracle.check()

        eventually("all deposits and withdrawals to settle", run.oracle.is_settled, pause=2)
        run.oracle.check_end()
        paid, returned = run.oracle.numbers("withdrawalPaid"), run.oracle.numbers("withdrawalRefused")
        say(f"{len(net.vault.logs('Deposited'))} deposits, {len(paid)} payouts, {len(returned)} returned withdrawals")
        self.assertGreaterEqual(len(paid), 2)
        self.assertGreaterEqual(len(returned), 2)
        self.assertEqual(net.surplus(), 0)
        for service in net.services:
            service.check_running()
            # A reorganisation could have removed a freeze from the chain, but not from the log.
            self.assertNotIn("freezing the vault", service.log.read_text(), service.name)
        self.assert_oracle_notices_a_false_deposit(run)

    def assert_oracle_notices_a_false_deposit(self, run: Run) -> None:
        house = run.net.house
        deposit = ["--number", len(run.net.vault.logs("Deposited")) + 1, "--account", "alice", "--amount", 1]
        for member in house.quorum():
            member.vote("attest", "deposit", *deposit)
        with self.assertRaisesRegex(Failure, "credited twice, or before finality"):
            run.oracle.check()
