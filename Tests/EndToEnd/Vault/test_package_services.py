"""The payer and the watcher with a real node and the real contract. Most tests call their passes one at a time."""

import itertools
import os
import re
import struct
import subprocess
import sys
import time
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import httpx
from eth_account import Account
from local_chain import ETHER, GWEI, USD
from novation import Client, RawAction, Withdraw
from novation.vault import Vault, Wallet, _disputes
from package_support import DISPUTE_SECONDS, PATIENCE, PAYEE, ServiceCase, VaultCase, command, until, write_key
from troubled_node import TroubledNode
from web3.types import Wei

OTHER_PAYEE = "0x" + "12" * 20


class PayerTests(ServiceCase):
    def test_a_whole_batch_of_unpayable_withdrawals_does_not_starve_a_later_one(self) -> None:
        self.create_vault()
        self.start_payer(pause=1e-9)
        self.chain.set_blacklisted(OTHER_PAYEE)
        spoiler = self.network.new_trader(1_000)
        spoiler.submit(*[Withdraw(20, OTHER_PAYEE, self.source)] * 16)
        number = self.withdraw(20)
        self.assertEqual([self.sent_in_a_pass(), self.sent_in_a_pass()], [[], [("request", number)]])

    def test_bad_withdrawals_cost_no_gas_and_block_no_others(self) -> None:
        self.create_vault()
        self.start_payer()
        malformed = bytes([210]) + struct.pack("<qI4sB", 20 * USD, 4, b"iban", self.source)
        self.trader.submit(RawAction(malformed))
        self.chain.set_blacklisted(OTHER_PAYEE)
        for dollars, destination in ((10, PAYEE), (1_001, PAYEE), (20, OTHER_PAYEE), (20, self.vault.address)):
            self.withdraw(dollars, destination)
        first, second, third = (self.withdraw(dollars) for dollars in (600, 500, 400))
        self.assertEqual(self.sent_in_a_pass(), [("request", first), ("request", second), ("request", third)])
        self.assertEqual(self.sent_in_a_pass(), [])
        self.chain.mine()
        self.assertEqual(self.sent_in_a_pass(), [])
        self.chain.warp(DISPUTE_SECONDS)
        self.chain.finalize()
        # The daily limit has no room for the second yet, and the third waits behind it.
        self.assertEqual(self.sent_in_a_pass(), [("pay", first)])
        self.chain.mine()
        self.chain.reorganise()
        self.assertEqual(self.sent_in_a_pass(), [("pay", first)])
        self.chain.warp(43_200)
        self.assertEqual(self.sent_in_a_pass(), [("pay", second), ("pay", third)])
        self.chain.mine()
        self.assertEqual((self.sent_in_a_pass(), self.chain.token_balance(PAYEE)), ([], 1_500 * USD))
        self.assertEqual(self.log.getvalue().count("leaving withdrawal"), 4)
        self.assertEqual(self.log.getvalue().count("blacklisted"), 1)
        self.assertEqual(self.problems(), {"external"})

    def test_a_due_payment_comes_before_newer_requests_which_stop_at_the_day_s_budget(self) -> None:
        self.create_vault()
        self.start_payer(daily_gas=GWEI)
        number = self.withdraw(20)
        self.assertEqual(self.sent_in_a_pass(), [("request", number)])
        flood = self.network.new_trader(1_000).submit(*[Withdraw(20, OTHER_PAYEE, self.source)] * 16).withdrawals
        self.chain.mine()
        self.chain.warp(DISPUTE_SECONDS)
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([("pay", number)], {"funds"}))
        self.assertIn("--daily-gas is used up", self.log.getvalue())

        # This budget has room for a few requests.
        self.chain.node.pool = type(self.chain.node.pool)()
        self.start_payer(daily_gas=ETHER // 100)
        payment, *requests = self.sent_in_a_pass()
        self.assertEqual((payment, requests), (("pay", number), [("request", one) for one in flood[: len(requests)]]))
        self.assertIn(len(requests), range(1, 5))

    def test_it_keeps_the_ether_for_a_succession(self) -> None:
        self.create_vault()
        self.payer = Account.from_key(b"\2" * 32)
        self.chain.fund(self.payer.address, ETHER // 100)
        self.start_payer(daily_gas=ETHER // 100)
        self.withdraw(20)
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([], {"funds"}))
        self.assertIn("keeps its last ether for a succession", self.log.getvalue())

    def test_the_payer_and_a_claim_pay_ready_requests_during_a_halt_but_no_forgery(self) -> None:
        self.create_vault()
        committee = self.network.committee()
        first, second = self.withdraw(20), self.withdraw(30)
        self.request_as(committee, first, self.record(first))
        self.request_as(committee, second, self.record(second))
        self.request_as(committee, 10**6, self.record(first))
        self.withdraw(40)
        self.chain.warp(DISPUTE_SECONDS)
        self.enterContext(TroubledNode(self.link, self.network.socket))
        self.mine_each_transaction()
        with Client(self.link, timeout=PATIENCE) as client:
            Vault(client, self.chain.url, self.vault.address, ethereum_chain=self.chain.chain_id).claim(
                self.wallet, first
            )
        self.start_payer()
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([("pay", second)], {"stale"}))
        self.assertEqual(self.chain.token_balance(PAYEE), 50 * USD)

    def test_it_outlasts_an_outage_dear_gas_and_a_stuck_transaction_of_an_earlier_run(self) -> None:
        self.create_vault()
        self.start_payer()
        number = self.withdraw(20)
        self.chain.endpoint.stop()
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([], {"duty"}))
        self.chain.endpoint.start()
        self.chain.node.base_fee = 30 * GWEI
        self.chain.mine()
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([], {"external"}))
        self.chain.node.base_fee = GWEI
        self.chain.mine()
        self.assertEqual((self.sent_in_a_pass(), self.problems()), ([("request", number)], set()))

        self.chain.node.holds_transactions = True
        self.start_payer()
        for _ in range(3):
            self.assertEqual(self.sent_in_a_pass(), [])
            self.chain.mine()
        until(self.sent_in_a_pass, "a replacement")
        self.chain.node.holds_transactions = False
        self.chain.mine()
        self.assertEqual(self.vault.functions.request_count().call(), 1)
        self.assertEqual(self.chain.web3.eth.get_transaction_count(self.payer.address, "pending"), 1)


class WatcherTests(ServiceCase):
    def setUp(self) -> None:
        super().setUp()
        self.create_vault()
        self.committee = self.network.committee()
        self.start_watcher()

    def request_sound(self) -> int:
        number = self.withdraw(20)
        self.request_as(self.committee, number, self.record(number))
        return number

    def request_forged(self) -> None:
        number = self.withdraw(20)
        self.request_as(self.committee, number, self.record(number).replace(PAYEE.encode(), OTHER_PAYEE.encode()))

    def test_a_forgery_is_frozen_out_despite_a_waiting_transaction_and_a_reorganisation(self) -> None:
        self.request_sound()
        self.chain.finalize()
        self.perform()
        self.assertEqual((self.is_frozen(), self.log.getvalue()), (False, ""))

        self.request_forged()
        self.chain.finalize()
        self.chain.node.holds_transactions = True
        # A node's cap of one ether on a transaction's fees leaves room to outbid this twice.
        fee = Wei(50 * GWEI)
        self.chain.send(self.freezer, {"to": self.user.address, "maxFeePerGas": fee, "maxPriorityFeePerGas": fee})
        self.perform()
        self.perform()
        self.assertEqual((self.log.getvalue().count("sent freeze"), self.problems()), (2, {"duty"}))
        self.chain.node.holds_transactions = False
        self.chain.mine()
        self.perform()
        self.assertEqual((self.is_frozen(), self.problems()), (True, {"external"}))

        # It needs no node to do that again.
        self.link.unlink()
        self.chain.reorganise()
        self.assertFalse(self.is_frozen())
        self.perform()
        self.perform()
        self.perform()
        self.assertTrue(self.is_frozen())

        self.chain.transact(self.guardian, self.vault.functions.thaw())
        self.link.symlink_to(self.network.socket)
        self.perform()
        self.perform()
        self.assertEqual((self.is_frozen(), self.problems()), (False, set()))

    def test_a_request_that_an_undone_freeze_had_hidden_is_still_judged(self) -> None:
        self.request_forged()
        self.chain.finalize()
        self.chain.transact(self.guardian, self.vault.functions.freeze())
        self.perform()
        self.chain.reorganise()
        self.perform()
        self.assertTrue(self.is_frozen())
        self.assertIn("is forged: the ledger's withdrawal has other terms", self.log.getvalue())

    def test_a_withdrawal_that_is_paid_and_closed_during_a_pass_is_no_forgery(self) -> None:
        number = self.request_sound()
        self.chain.warp(DISPUTE_SECONDS)
        (request,), _ = self.vault.functions.unpaid_requests(0).call()

        def close(call: dict[str, Any], reply: dict[str, Any]) -> dict[str, Any]:
            if request[0].hex() in str(reply):
                self.chain.transact(self.user, self.vault.functions.pay(request[0]))
                self.network.attest("payment", number)
            return reply

        self.chain.endpoint.alter = close
        self.perform("requests", "freezing")
        self.chain.endpoint.alter = None
        self.perform()
        self.assertEqual((self.chain.token_balance(PAYEE), self.log.getvalue()), (20 * USD, ""))

    def test_nodes_that_are_down_behind_or_of_another_chain_only_raise_alerts(self) -> None:
        def lag(call: dict[str, Any], reply: dict[str, Any]) -> dict[str, Any]:
            if call["method"] == "eth_getBlockByNumber":
                reply["result"] |= {"timestamp": hex(int(reply["result"]["timestamp"], 16) - 1_000)}
            return reply

        self.request_forged()
        self.network.credit(self.source, 1, self.trader.account, 10)
        self.chain.endpoint.alter = lag
        self.perform()
        self.assertEqual(self.problems(), {"duty"})
        self.chain.endpoint.alter = None
        self.link.unlink()
        self.perform()
        self.assertEqual(self.problems(), {"node"})
        self.chain.warp(DISPUTE_SECONDS // 2)
        self.perform()
        self.assertEqual(self.problems(), {"node", "deadline"})

        self.link.symlink_to(self.network.socket)
        change = ((b"\1" * 32, self.committee.group_key), USD, "0x" + "00" * 20)
        self.chain.transact(self.guardian, self.vault.functions.announce(change))
        self.chain.warp(60)
        self.chain.transact(self.guardian, self.vault.functions.enact())
        self.chain.transact(self.guardian, self.vault.functions.set_freezer(self.freezer.address, False))
        self.perform()
        self.assertEqual(self.problems(), {"stale", "duty"})
        self.assertIn("key: the vault's freeze is refused: not a freezer", self.log.getvalue())
        self.assertNotIn("freezing the vault", self.log.getvalue())

    def test_a_node_whose_disk_hangs_never_freezes_the_vault_although_a_halted_one_does(self) -> None:
        node = self.enterContext(TroubledNode(self.link, self.network.socket))
        node.is_disk_stuck = True
        self.request_forged()
        self.chain.warp(DISPUTE_SECONDS // 2)
        # The watcher's patience passes between any two looks at the clock.
        clock = SimpleNamespace(monotonic=itertools.count(0, DISPUTE_SECONDS).__next__, time=time.time)
        self.enterContext(patch.object(_disputes, "time", clock))
        for _ in range(2):
            self.perform("requests", "freezing")
        self.assertEqual(
            (self.problems(), self.chain.endpoint.counts["eth_sendRawTransaction"]), ({"stale", "deadline"}, 0)
        )

        node.is_disk_stuck = False
        for _ in range(2):
            self.perform("requests", "freezing")
        self.chain.mine()
        self.assertTrue(self.is_frozen())

    def test_only_a_credit_without_a_deposit_is_a_shortfall(self) -> None:
        self.mine_each_transaction()
        account = bytes.fromhex(self.trader.account)
        self.chain.mint(self.user.address, 100 * USD)
        self.chain.transact(self.user, self.chain.token.functions.approve(self.vault.address, 100 * USD))
        for dollars in (30, 70):
            deposit = self.vault.functions.deposit(bytes.fromhex(self.network.client.chain_id), account, dollars * USD)
            self.chain.transact(self.user, deposit)
        self.network.credit(self.source, 2, self.trader.account, 70)
        self.request_sound()
        self.chain.warp(DISPUTE_SECONDS)
        self.chain.transact(
            self.user, self.vault.functions.pay(self.vault.functions.unpaid_requests(0).call()[0][0][0])
        )
        self.perform()
        self.assertEqual(self.log.getvalue(), "")

        self.network.credit(self.source, 3, self.trader.account, 10)
        self.perform()
        self.assertTrue(self.is_frozen())
        self.assertIn("freezing the vault: the vault holds 10.000000 USD less", self.log.getvalue())

    def test_a_waiting_request_that_is_booked_as_paid_freezes_the_vault(self) -> None:
        number = self.request_sound()
        self.chain.finalize()
        self.perform()
        self.assertFalse(self.is_frozen())
        self.network.attest("payment", number)
        self.perform()
        self.assertTrue(self.is_frozen())
        self.assertIn("the ledger has no such open withdrawal", self.log.getvalue())

    def test_a_deposit_number_that_is_closed_in_advance_freezes_the_vault(self) -> None:
        self.network.credit(self.source, 40, self.trader.account, 0)
        self.perform()
        self.assertTrue(self.is_frozen())
        self.assertIn("the books have used deposit 40, but the vault has only 0", self.log.getvalue())


class ProcessTests(VaultCase):
    def start(self, name: str, secret: bytes) -> tuple[subprocess.Popen[bytes], httpx.Client]:
        key, log = write_key(self.folder / f"{name}.key", secret), self.folder / f"{name}.log"
        options = (f"--node={self.network.socket}", f"--key={key}", "--every=0.2", "--metrics-listen=127.0.0.1:0")
        line = [sys.executable, "-B", "-m", "novation.vault", name, *self.ethereum_options(), *options]
        with log.open("w") as file:
            process = subprocess.Popen(line, stderr=file, env={**os.environ, "NOVATION_VAULT": self.vault.address})
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        port = until(lambda: re.search(r"metrics on 127.0.0.1 port (\d+)\n", log.read_text()), "the metrics")[1]
        return process, self.enterContext(httpx.Client(base_url=f"http://127.0.0.1:{port}", trust_env=False))

    def test_a_check_names_what_would_stop_a_service_and_sends_nothing(self) -> None:
        self.create_vault()
        self.withdraw(20)
        for name, secret, node, words in (
            ("watch", self.freezer.key, self.network.socket, None),
            ("pay", self.payer.key, self.network.socket, None),
            ("watch", self.payer.key, self.network.socket, "(duty): key: the vault's freeze is refused: not a freezer"),
            ("pay", b"\1" * 32, self.network.socket, "(funds): gas:"),
            ("watch", self.freezer.key, self.folder / "absent.sock", "(node): node:"),
        ):
            own = (f"--key={write_key(self.folder / 'key', bytes(secret))}", f"--node={node}", "--check")
            outcome = command(name, *self.ethereum_options(), f"--vault={self.vault.address}", *own)
            self.assertEqual(outcome.code, 1 if words else 0, outcome.errors)
            self.assertIn(words or "", outcome.errors)
        self.assertEqual(self.chain.endpoint.counts["eth_sendRawTransaction"], 0)

    def test_both_services_start_before_ethereum_report_their_health_and_stop_cleanly(self) -> None:
        self.create_vault()
        self.mine_each_transaction()
        self.chain.endpoint.stop()
        services = {"pay": self.start("pay", bytes(self.payer.key)), "watch": self.start("watch", b"\1" * 32)}
        (_, payer), (_, watcher) = services.values()
        until(lambda: "does not answer" in payer.get("/readyz").text, "the payer's problem")
        self.assertEqual([payer.get(path).status_code for path in ("/healthz", "/readyz", "/")], [200, 503, 404])
        self.assertIn('novation_service_problems{kind="duty"} 1\n', payer.get("/metrics").text)

        self.chain.endpoint.start()
        self.withdraw(20)
        until(lambda: self.vault.functions.request_count().call(), "the request")
        self.chain.warp(DISPUTE_SECONDS)
        until(lambda: self.chain.token_balance(PAYEE), "the payment")
        until(lambda: payer.get("/readyz").status_code == 200, "the payer's recovery")
        until(lambda: "not a freezer" in watcher.get("/readyz").text, "the watcher's problem")
        self.chain.transact(self.guardian, self.vault.functions.set_freezer(Wallet(b"\1" * 32).address, True))
        until(lambda: 'novation_service_problems{kind="funds"} 1\n' in watcher.get("/metrics").text, "a lack of ether")

        for name, (process, _) in services.items():
            process.terminate()
            self.assertEqual(process.wait(PATIENCE), 0)
            log = (self.folder / f"{name}.log").read_text()
            self.assertIn(f"vault-{name} stopped\n", log)
            self.assertNotRegex(log, "private-api-key|Traceback|unexpected|freezing the vault")
        self.assertIn("resolved: payments\n", (self.folder / "pay.log").read_text())
