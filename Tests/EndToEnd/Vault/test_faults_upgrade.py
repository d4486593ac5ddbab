"""The changelog's steps for a network whose money is in a vault of release 0.6.0 (VAULT-16)."""

import unittest

from local_chain import USD
from test_frozen import FIRST_VERSION, RevivedVault
from vault_ethereum import new_wallet
from vault_processes import eventually

DAY: int = 86_400


class UpgradeTests(unittest.TestCase):
    def test_version_7_waits_until_the_funds_of_a_vault_of_0_6_0_have_moved_to_a_successor(self) -> None:
        net = RevivedVault(FIRST_VERSION, self, is_today=True)
        old, wallet = net.vault, new_wallet()
        funds = net.chain.token_balance(old.address)

        def upgrade() -> list[object]:
            return ["upgrade", 7, "--from", net.node.height() + 60]

        def assert_vote_refused(reason: str) -> None:
            done = net.attempt("node0", "validator", "propose", *upgrade())
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn(reason, " ".join((done.stdout + done.stderr).split()))

        assert_vote_refused("set NOVATION_VAULT and NOVATION_ETHEREUM")
        net.name_vault(old)
        assert_vote_refused("is such a vault")

        net.start_attesters()
        # Only Ethereum's clock skips the notice, so the payment period must be a week longer than usual.
        net.decide("parameter", "custody.lifetimeSeconds", 14 * DAY)
        net.decide("parameter", "custody.sources", "usdc-vault,usdc-vault-2")
        new = net.deploy_successor()
        net.name_vault(new)
        assert_vote_refused("does not hold the funds")

        old.announce(tuple(old.functions.network().call()), successor=new.address)
        net.chain.warp(7 * DAY)
        for call in (old.functions.freeze(), old.functions.enact()):
            net.chain.transact(old.guardian, call)
        self.assertEqual([net.chain.token_balance(one.address) for one in (old, new)], [0, funds])
        net.vault = new
        net.chain.finalize()
        net.start_attesters()
        watcher = net.start_watcher()
        net.start_payer()
        new.thaw()

        net.decide(*upgrade())
        eventually("version 7", lambda: net.node.status()["protocolVersion"] == 7)
        net.decide("group-key")
        eventually("the succession to reach the vault", lambda: new.logs("Followed"))
        withdrawal = ["withdraw", "--amount", 50, "--destination", wallet, "--source"]
        self.assertIn("only for the source usdc-vault-2", net.attempt("alice", *withdrawal, "usdc-vault").stderr)
        self.assertEqual(net.attempt("alice", *withdrawal, "usdc-vault-2").returncode, 0)
        eventually("the payment", lambda: net.chain.token_balance(wallet) == 50 * USD)
        watcher.wait_until_untroubled()
        self.assertFalse(new.is_frozen())
