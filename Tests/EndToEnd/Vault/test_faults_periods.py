"""Faults that end with a payment period. The shortest one lasts a minute, so all of them wait for it side by side."""

import unittest
from dataclasses import dataclass
from decimal import Decimal

from local_chain import USD
from network import sized
from signed_proofs import Proof, little
from vault_ethereum import PAID, advance_clock, held_clock, new_wallet, payable_until
from vault_network import SHORT_PERIOD, VaultNetwork
from vault_processes import eventually

DAILY_LIMIT: int = 1_000
FUNDS: int = 2_000
WITHDRAW_ACTION: bytes = b"\x04"


@dataclass(frozen=True)
class Books:
    open_withdrawals: set[int]
    cash: dict[str, Decimal]


class Lapse:
    """Four withdrawals of four traders, whose periods end while Ethereum is not finalizing.

    Only Alice's is paid, after the last finalized block.
    """

    def __init__(self, net: VaultNetwork) -> None:
        self.net: VaultNetwork = net
        house, vault = net.house, net.vault
        for name in ("alice", "bob", "carol", "whale"):
            vault.deposit(house.account(name), FUNDS)
        self.wallets: dict[str, str] = {name: new_wallet() for name in ("alice", "bob", "whale")}
        net.chain.set_blacklisted(self.wallets["bob"])
        net.chain.finalize()
        eventually("the deposits", lambda: set(self.books().cash.values()) == {FUNDS})
        net.chain.stall_finality()
        with held_clock(net.chain):
            self.paid: Proof = house.proof(house.withdraw("alice", 600, self.wallets["alice"]))
            self.blacklisted: Proof = house.proof(house.withdraw("bob", 100, self.wallets["bob"]))
            self.malformed: Proof = house.proof(self._withdraw_unchecked("carol", 100, b"0x" + b"g" * 40))
            # The limit would cover it, but for Alice's payment.
            self.over_limit: Proof = house.proof(house.withdraw("whale", 600, self.wallets["whale"]))
            vault.request_and_pay(self.paid)
            vault.request(self.blacklisted)
            advance_clock(net.chain, vault.progress(self.blacklisted))
            self.refusals: dict[Proof, str | None] = {
                self.blacklisted: vault.pay_refusal(self.blacklisted),
                self.malformed: vault.request_refusal(self.malformed),
                self.over_limit: vault.request_refusal(self.over_limit),
            }
        self.at_first: Books = self.books()

    def _withdraw_unchecked(self, name: str, amount: int, destination: bytes) -> int:
        """Every client refuses such a destination, so this signs the transaction by hand."""
        house = self.net.house
        action = WITHDRAW_ACTION + little(amount * USD, 8) + sized(destination)
        _, receipt = house.node.submit(house.keys[name].transaction(house.identity()[0], action))
        return int(receipt["withdrawals"][0])

    def books(self) -> Books:
        house = self.net.house
        return Books(house.open_withdrawals(), {name: house.cash(name) for name in ("alice", "bob", "carol", "whale")})


lapse: Lapse


def setUpModule() -> None:
    global lapse
    lapse = Lapse(unittest.enterModuleContext(VaultNetwork(custody=SHORT_PERIOD, daily_limit=DAILY_LIMIT)))


class MoveTests(unittest.TestCase):
    """It has a network of its own, and runs while the periods of `lapse` pass."""

    def test_the_funds_move_to_a_successor_by_the_steps_of_the_manual(self) -> None:
        net = self.enterContext(VaultNetwork(1, custody=SHORT_PERIOD))
        house, old, wallet = net.house, net.vault, new_wallet()
        net.fund("alice", 900)
        stranded = house.proof(house.withdraw("alice", 200, wallet))
        old_attester, old_watcher = net.attesters[house.node], net.start_watcher()
        funds = net.chain.token_balance(old.address)

        house.decide("parameter", "custody.sources", "usdc-vault,usdc-vault-2")
        new, advice = net.deploy("usdc-vault-2")
        self.assertIn("pay nothing in", advice)
        self.assertTrue(new.is_frozen())
        old.announce(house.identity(), successor=new.address)
        old_attester.wait_for_metric("novation_vault_change_announced", 1)
        net.freeze()
        self.assertEqual([float(net.status()[key]) for key in ("depositsUnderWay", "payoutsUnderWay")], [0, 0])
        old.enact()
        self.assertEqual([net.chain.token_balance(one.address) for one in (old, new)], [0, funds])
        status = net.status()
        self.assertEqual((status["frozen"], status["successor"], status["surplus"]), (True, new.address, None))
        self.assertIn(f"moved to {new.address}", net.command("deposit", "--account", "bob", "--amount", 10).stderr)

        net.vault = new
        net.chain.finalize()
        net.start_attester(house.node)
        watcher = net.start_watcher()
        net.start_payer()
        new.thaw()
        net.fund("bob", 70)
        with held_clock(net.chain):
            proof = house.proof(house.withdraw("bob", 30, wallet, "--source", "usdc-vault-2"))
            advance_clock(net.chain, new.wait_until_requested(proof))
            eventually("the payer's payment", lambda: new.progress(proof) == PAID)
        self.assertEqual((old.request_refusal(stranded), new.request_refusal(stranded)), ("frozen", "another source"))

        house.wait_until_closed(stranded.number, proof.number)
        self.assertEqual((house.cash("alice"), house.cash("bob")), (900, 40))
        old_attester.wait_for_metric('novation_vault_attestations_total{kind="unpaid"}', 1)
        self.assertEqual(net.chain.token_balance(wallet), 30 * USD)
        self.assertEqual(net.surplus(), 0)
        watcher.wait_until_untroubled()
        self.assertEqual(new.logs("Frozen"), [])
        self.assertNotIn("freezing the vault", old_watcher.log.read_text())


class UnpaidWithdrawalTests(unittest.TestCase):
    while_stalled: Books
    while_unreachable: Books
    at_last: Books

    @classmethod
    def setUpClass(cls) -> None:
        net = lapse.net
        # A payer must get past all three withdrawals that cannot be paid.
        payer = net.start_payer()
        end = payable_until(lapse.over_limit)
        eventually("the end of the periods", lambda: net.chain.node.head.timestamp > end + 2)
        net.house.node.height_above(net.house.node.height())
        net.wait_for_attesters()
        cls.while_stalled = lapse.books()

        for endpoint in net.endpoints.values():
            endpoint.stop()
        net.chain.resume_finality()
        net.chain.finalize()
        for attester in net.attesters.values():
            attester.wait_for_problem("duty")
        cls.while_unreachable = lapse.books()

        for endpoint in net.endpoints.values():
            endpoint.start()
        net.house.wait_until_closed(*lapse.at_first.open_withdrawals)
        cls.at_last = lapse.books()
        payer.wait_until_untroubled()

    def assert_refunded(self, name: str) -> None:
        self.assertLess(lapse.at_first.cash[name], FUNDS)
        self.assertEqual(self.at_last.cash[name], FUNDS)
        self.assertEqual([paid["number"] for paid in lapse.net.vault.logs("Paid")], [lapse.paid.number])
        self.assertEqual(lapse.net.surplus(), 0)

    def assert_dead(self, proof: Proof) -> None:
        vault = lapse.net.vault
        self.assertEqual(vault.pay_refusal(proof), "too late")
        self.assertIn(vault.request_refusal(proof), ("already requested", "too late"))

    def test_a_withdrawal_to_a_blacklisted_payee_is_refunded_and_its_proof_is_dead(self) -> None:
        self.assertIn("blacklisted", lapse.refusals[lapse.blacklisted] or "")
        self.assert_refunded("bob")
        lapse.net.chain.set_blacklisted(lapse.wallets["bob"], False)
        self.assert_dead(lapse.blacklisted)

    def test_a_withdrawal_to_a_malformed_destination_is_refunded_and_its_proof_is_dead(self) -> None:
        self.assertEqual(lapse.refusals[lapse.malformed], "bad destination")
        self.assert_refunded("carol")
        self.assertEqual(lapse.net.vault.request_refusal(lapse.malformed), "bad destination")

    def test_a_withdrawal_beyond_the_daily_limit_is_refunded_and_its_proof_is_dead(self) -> None:
        self.assertEqual(lapse.refusals[lapse.over_limit], "daily limit")
        self.assert_refunded("whale")
        self.assertEqual(lapse.net.vault.request_refusal(lapse.over_limit), "too late")

    def test_nothing_is_refunded_while_ethereum_does_not_finalize(self) -> None:
        self.assertEqual(len(lapse.at_first.open_withdrawals), 4)
        self.assertEqual(self.while_stalled, lapse.at_first)

    def test_nothing_is_refunded_while_the_ethereum_nodes_are_down(self) -> None:
        self.assertEqual(self.while_unreachable, lapse.at_first)
        for attester in lapse.net.attesters.values():
            attester.wait_until_untroubled()

    def test_a_payment_that_is_finalized_only_after_its_period_is_never_refunded(self) -> None:
        self.assertIn(lapse.paid.number, self.while_stalled.open_withdrawals)
        self.assertEqual(self.at_last.cash["alice"], FUNDS - 600)
        self.assertEqual(lapse.net.chain.token_balance(lapse.wallets["alice"]), 600 * USD)
