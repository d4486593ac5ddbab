"""Deployment, and a trader's deposits, withdrawals and claims, with a real node and the real contract."""

import json
from typing import Any

from artifacts import compiled, released_vault
from eth_typing import HexStr
from local_chain import USD
from novation import Delegate, InvalidInput, Key, NotSent, ReadError, Withdraw, address
from novation.vault import OutcomeUnknown, Refused, Wallet
from novation.vault._ethereum import Ethereum
from novation.vault._ledger import Ledger
from package_support import DISPUTE_SECONDS, PAYEE, SOURCES, VaultCase, command, write_key


class DeploymentTests(VaultCase):
    def test_it_refuses_wrong_terms_before_it_spends_gas_and_reports_what_is_owed(self) -> None:
        self.mine_each_transaction()
        for option, words in (
            ("--source=usdc-vault-99", "no such custody source"),
            ("--source=bank", "only for a source named usdc-vault"),
            (f"--overflow-account={'ab' * 32}", "does not exist"),
            (f"--overflow-account={'00' * 31}01", "network's own"),
            (f"--token={PAYEE}", "knows no contract"),
            (f"--chain={'ab' * 32}", "serves the chain"),
            (f"--group-key={Key(bytes(32)).public}", "not signed by this group key"),
        ):
            outcome = self.deploy(option)
            self.assertEqual((outcome.code, outcome.errors.count("\n")), (1, 1), outcome.errors)
            self.assertIn(words, outcome.errors)
        weak = self.deploy("--dispute-period=5", override=())
        for words in ("no multi-signature", "below custody.networkDaily", "dispute period is", "--allow-weak-terms"):
            self.assertIn(words, weak.errors)
        self.assertNotIn("notice period", weak.errors)
        self.assertIn("no checksum", self.deploy(f"--guardian={PAYEE.lower()}").errors)
        self.assertIn("more than once", self.deploy(override=("--daily-limit=50005",)).errors)
        self.assertEqual(self.deploy(f"--node={self.folder}/absent.sock").code, 3)
        self.assertEqual(self.chain.endpoint.counts["eth_sendRawTransaction"], 0)

        outcome = self.deploy(f"--group-key={self.network.group_key}", "--dispute-period=5", "--json")
        self.assertEqual(outcome.code, 0, outcome.errors)
        document = json.loads(outcome.output)
        self.assertEqual(
            (document["chainId"], document["groupKey"]), (self.network.client.chain_id, self.network.group_key)
        )
        held = Ledger(self.network.client).books(self.source).held
        self.assertEqual(float(document["owed"]) * USD, held if SOURCES[self.source] == "usdc-vault" else 0)
        vault = self.chain.contract(document["vault"], released_vault()).functions
        self.assertEqual((vault.SOURCE().call(), vault.daily_limit().call()), (self.source, 5_000_500_000))
        self.assertTrue(vault.freezers(PAYEE).call())

        self.assertIn("is not a token", self.deploy(f"--token={document['vault']}").errors)
        self.network.credit(self.source, 1, self.trader.account, 10)
        self.assertIn("has been used", self.deploy().errors)

    def test_it_refuses_a_token_that_confirms_no_transfer_and_a_guardian_that_one_key_may_control(self) -> None:
        silent = self.chain.deploy(self.user, compiled("SilentToken")).address
        self.assertIn("do not return true", self.deploy(f"--token={silent}").errors)
        self.assertIn("must not be the token", self.deploy(f"--guardian={self.chain.token.address}").errors)

        owners = [account.address for account in self.chain.accounts[:3]]
        lone, joint = (self.chain.deploy(self.user, compiled("Multisig"), owners, count).address for count in (1, 2))

        def delegate(request: dict[str, Any], reply: dict[str, Any]) -> dict[str, Any]:
            """An ordinary account that borrows a wallet's code (EIP-7702)."""
            is_its_code = request["method"] == "eth_getCode" and request["params"][0] == PAYEE
            return reply | {"result": "0xef0100" + joint[2:]} if is_its_code else reply

        self.chain.endpoint.alter = delegate
        for guardian, words in ((PAYEE, "ordinary account"), (lone, "only one signature"), (silent, "getThreshold")):
            self.assertIn(words, self.deploy(f"--guardian={guardian}", override=()).errors)
        self.assertNotIn("guardian", self.deploy(f"--guardian={joint}", override=()).errors)
        self.assertEqual(self.chain.endpoint.counts["eth_sendRawTransaction"], 0)

    def test_only_a_vault_that_this_release_s_code_created_is_verified(self) -> None:
        self.mine_each_transaction()
        honest = json.loads(self.deploy("--json").output)
        self.assertIn("has not finalized", self.verify(honest["vault"], honest["transaction"]).errors)
        # The node prunes the receipt.
        self.chain.node.kept_receipts = 1
        self.chain.mine()
        self.chain.finalize()
        outcome = self.verify(honest["vault"], honest["transaction"])
        self.assertEqual(outcome.code, 0, outcome.errors)
        self.assertRegex(outcome.output, f"(?s)guardian +{self.guardian.address}.*freezer +{PAYEE}.*5000.500000 USD")

        # This creation code stores a word, and then returns the honest vault's code, which follows its 16 bytes.
        code = Ethereum(self.chain.url, self.chain.chain_id).code(honest["vault"])
        planting = bytes.fromhex(f"6001606355 61{len(code):04x} 80 610010 5f39 5ff3") + code
        receipt = self.chain.transact(
            self.user,
            {
                "data": planting,
            },
        )
        self.chain.finalize()
        twin, creation = str(receipt["contractAddress"]), receipt["transactionHash"].to_0x_hex()
        for transaction, words in (
            (creation, "was not created by its release's code"),
            (honest["transaction"], "has not created"),
            ("0x" + "ab" * 32, "knows no such transaction"),
        ):
            outcome = self.verify(twin, transaction)
            self.assertEqual((outcome.code, outcome.output), (1, ""))
            self.assertIn(words, outcome.errors)


class TraderTests(VaultCase):
    def test_a_vault_with_another_group_key_is_refused(self) -> None:
        self.create_vault(Key(bytes(32)).public)
        with self.assertRaisesRegex(ReadError, "pays under the group key"):
            self.connect()

    def test_a_deposit_approves_exactly_and_what_would_fail_costs_no_gas(self) -> None:
        self.create_vault()
        self.mine_each_transaction()
        vault, account = self.connect(), self.trader.account
        self.chain.mint(self.wallet.address, 100 * USD)
        for recipient, amount in ((account, "9.999999"), (account, 10.5), ("00" * 31 + "01", 10), (PAYEE, 10)):
            with self.assertRaises(InvalidInput):
                vault.deposit(self.wallet, recipient, amount)  # type: ignore[arg-type]
        bot = Key(b"\7" * 32).public
        self.trader.submit(Delegate(bot, until=10**9, scope=["cancel"]))
        for recipient, words in (("ab" * 32, "no checksum"), (address(bot), "is a delegated key")):
            with self.assertRaisesRegex(InvalidInput, words):
                vault.deposit(self.wallet, recipient, 10)
        with self.assertRaisesRegex(Refused, "holds only 100"):
            vault.deposit(self.wallet, account, 101)
        self.chain.mint((penniless := Wallet(b"\1" * 32)).address, 10 * USD)
        with self.assertRaisesRegex(NotSent, "needs 0.0"):
            vault.deposit(penniless, account, 10)
        self.assertEqual(self.chain.endpoint.counts["eth_sendRawTransaction"], 0)

        self.assertEqual([vault.deposit(self.wallet, account, amount).number for amount in (10, "20.5")], [1, 2])
        self.assertEqual(self.vault.functions.report(2, []).call()[1], [(bytes.fromhex(account), 20_500_000)])
        self.assertEqual(self.chain.token.functions.allowance(self.wallet.address, vault.address).call(), 0)

        self.chain.set_blacklisted(self.wallet.address)
        with self.assertRaisesRegex(Refused, "blacklisted"):
            vault.deposit(self.wallet, account, 10)
        key = write_key(self.folder / "key", bytes(self.freezer.key))
        freeze = ("freeze", *self.ethereum_options(), f"--vault={vault.address}", f"--key={key}")
        self.assertIn("the vault is frozen", command(*freeze).output)
        with self.assertRaisesRegex(Refused, "frozen"):
            vault.deposit(self.wallet, account, 10)
        self.assertEqual(self.chain.endpoint.counts["eth_sendRawTransaction"], 5)

    def test_a_deposit_whose_outcome_is_unknown_names_its_hash_and_blocks_a_second(self) -> None:
        self.create_vault()
        vault = self.connect(timeout=1)
        self.chain.mint(self.wallet.address, 100 * USD)
        self.chain.transact(self.user, self.chain.token.functions.approve(vault.address, 100 * USD))
        self.chain.endpoint.alter = lambda request, reply: b"" if "Raw" in request["method"] else reply
        with self.assertRaisesRegex(OutcomeUnknown, "0x[0-9a-f]{64} .the vault's deposit. is unknown") as caught:
            vault.deposit(self.wallet, self.trader.account, 10)
        with self.assertRaisesRegex(NotSent, "still waiting"):
            vault.deposit(self.wallet, self.trader.account, 10)
        self.chain.mine()
        self.assertEqual(self.chain.web3.eth.get_transaction_receipt(HexStr(caught.exception.hash))["status"], 1)
        self.assertEqual(self.vault.functions.deposit_count().call(), 1)

    def test_a_withdrawal_is_claimed_once_although_a_payer_races_and_the_claim_is_repeated(self) -> None:
        self.create_vault()
        vault = self.connect()
        for amount, payee in (
            (1_001, PAYEE),
            (10, vault.address),
            (10, vault.token),
            (10, PAYEE.replace("aA", "Aa")),
        ):
            with self.assertRaises(InvalidInput):
                vault.withdraw(self.trader, amount, payee)
        with self.assertRaisesRegex(Refused, "not authorised"):
            vault.claim(self.wallet, self.withdraw(100_000))
        self.trader = self.network.new_trader(100)
        self.trader.strict = True
        self.chain.set_blacklisted(self.freezer.address)
        with self.assertRaisesRegex(Refused, "blacklisted"):
            vault.withdraw(self.trader, 10, self.freezer.address)
        with self.assertRaisesRegex(Refused, "another source"):
            vault.claim(self.wallet, self.trader.submit(Withdraw(10, "iban", source=0)).withdrawals[0])
        number = vault.withdraw(self.trader, "25.5", PAYEE)
        withdrawal_id = Ledger(self.network.client).withdrawals([number])[0][number].id

        def race(request: dict[str, Any], reply: dict[str, Any]) -> dict[str, Any]:
            """The dispute period passes at once, and a payer's payment comes just before the trader's."""
            if request["method"] == "eth_estimateGas" and self.vault.functions.request_count().call():
                self.chain.transact(self.payer, self.vault.functions.pay(withdrawal_id))
            if request["method"] == "eth_sendRawTransaction":
                self.chain.mine()
                self.chain.warp(DISPUTE_SECONDS)
            return reply

        self.chain.endpoint.alter = race
        vault.claim(self.wallet, number)
        vault.claim(self.wallet, number)
        self.network.attest("payment", number)
        vault.claim(self.wallet, number)
        self.assertEqual(self.chain.token_balance(PAYEE), 25_500_000)
        self.assertEqual(self.chain.endpoint.counts["eth_sendRawTransaction"], 2)
        with self.assertRaisesRegex(ReadError, "no open withdrawal"):
            vault.claim(self.wallet, 10**9)
        self.check_payouts(number)

    def check_payouts(self, number: int) -> None:
        def limit_range(request: dict[str, Any], reply: dict[str, Any]) -> dict[str, Any]:
            if request["method"] != "eth_getLogs" or len({request["params"][0][end] for end in ends}) == 1:
                return reply
            return {"error": {"code": -32005, "message": "the range is too wide"}}

        ends = ("fromBlock", "toBlock")
        payouts = ("payouts", *self.ethereum_options(), f"--vault={self.vault.address}", "--from-number")
        self.chain.endpoint.alter = limit_range
        outcome = command(*payouts, number)
        self.assertEqual(outcome.output, f"{number} {self.trader.account} 25.500000 {PAYEE}\n")
        self.assertIn("not finalized", outcome.errors)
        self.chain.finalize()
        self.assertEqual(command(*payouts, number + 1, "--json"), (0, '{"payouts": []}\n', ""))
        self.chain.endpoint.alter = lambda request, reply: {"result": []} if "Logs" in request["method"] else reply
        self.assertIn(f"has paid withdrawal {number}, but", command(*payouts, number).errors)

    def test_a_node_that_prunes_lists_the_payouts_that_it_has_and_names_one_that_it_lacks(self) -> None:
        self.create_vault()
        self.mine_each_transaction(warp=DISPUTE_SECONDS)
        vault, older, newer = self.connect(), self.withdraw(20), self.withdraw(30)
        vault.claim(self.wallet, older)
        self.network.attest("payment", older)
        pruned = self.chain.node.head.number
        vault.claim(self.wallet, newer)
        self.chain.finalize()
        self.chain.node.kept_receipts = self.chain.node.head.number - pruned

        payouts = ("payouts", *self.ethereum_options(), f"--vault={self.vault.address}", "--from-number")
        self.assertEqual(command(*payouts, newer), (0, f"{newer} {self.trader.account} 30.000000 {PAYEE}\n", ""))
        outcome = command(*payouts, older)
        self.assertEqual((outcome.code, outcome.output), (1, ""))
        self.assertRegex(outcome.errors, f"has paid withdrawal {older}, but .* has not pruned")
        vault.claim(self.wallet, older)
        with self.assertRaisesRegex(ReadError, "no open withdrawal"):
            vault.claim(self.wallet, 10**9)

    def test_a_claim_does_not_wait_for_a_turn_that_is_hours_away(self) -> None:
        self.create_vault()
        self.mine_each_transaction(warp=DISPUTE_SECONDS)
        vault = self.connect()
        vault.claim(self.wallet, self.withdraw(1_000))
        number = self.withdraw(500)
        with self.assertRaisesRegex(Refused, "waits for its turn"):
            vault.claim(self.wallet, number)
        self.chain.warp(43_200)
        vault.claim(self.wallet, number)
        self.assertEqual(self.chain.token_balance(PAYEE), 1_500 * USD)

    def test_a_frozen_vault_gets_no_withdrawal_but_takes_deposits_once_the_guardian_has_opened_them(self) -> None:
        self.create_vault()
        self.mine_each_transaction()
        self.chain.mint(self.wallet.address, 100 * USD)
        functions, own = self.vault.functions, tuple(self.vault.functions.network().call())
        for call in (functions.freeze(), functions.open_deposits()):
            self.chain.transact(self.guardian, call)
        with self.assertRaisesRegex(Refused, "frozen"):
            self.connect().withdraw(self.trader, 10, PAYEE)
        self.assertEqual(self.connect().deposit(self.wallet, self.trader.account, 10).number, 1)

        # As after a resumption, the vault has another chain, and the guardian has announced this one.
        self.chain.transact(self.guardian, functions.announce(((b"\1" * 32, own[1]), USD, "0x" + "00" * 20)))
        self.chain.warp(60)
        self.chain.transact(self.guardian, functions.enact())
        with self.assertRaisesRegex(ReadError, "belongs to the chain"):
            self.connect()
        self.chain.transact(self.guardian, functions.announce((own, USD, "0x" + "00" * 20)))
        self.assertEqual(self.connect().deposit(self.wallet, self.trader.account, 10).number, 2)
