"""The commands of `novation vault` and the attester, against the real contract and one validator."""

import json
import subprocess
import tempfile
import unittest
from decimal import Decimal
from pathlib import Path
from typing import Any, ClassVar

from eth_account.signers.local import LocalAccount
from local_chain import USD
from local_ethereum.documents import Document
from local_ethereum.endpoint import Alteration
from network import Program
from vault_ethereum import advance_clock, held_clock, new_wallet
from vault_forgery import stolen_key
from vault_network import DISPUTE_SECONDS, NOTICE_SECONDS, VaultNetwork
from vault_processes import EXECUTABLE, Service, eventually

FAILED: int = 1
USAGE_ERROR: int = 2
UNREACHABLE: int = 3
SECRET: str = "s3cr3t-api-key"
# An example of EIP-55, and the same with one digit changed.
ADDRESS: str = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
MISTYPED: str = ADDRESS.replace("6053", "6058")


def at_call(change: Alteration) -> Alteration:
    """Alters only the replies to `eth_call`."""
    return lambda request, reply: change(request, reply) if request["method"] == "eth_call" else reply


def at_header(fields: Document) -> Alteration:
    def alter(request: Document, reply: Document) -> Document:
        return reply | {"result": reply["result"] | fields} if request["method"] == "eth_getBlockByNumber" else reply

    return alter


def error_reply(request: Document, _: Document) -> Document:
    return {"jsonrpc": "2.0", "id": request["id"], "error": {"code": -32000, "message": "missing\x1b[2J\ntrie node"}}


BAD_REPLIES: dict[str, Alteration] = {
    "no JSON": lambda _, __: b"<html>Bad Gateway</html>",
    "truncated JSON": at_call(lambda _, reply: json.dumps(reply).encode()[:-40]),
    "an error": at_call(error_reply),
    "an empty result": at_call(lambda _, reply: reply | {"result": "0x"}),
    "a truncated result": at_call(lambda _, reply: reply | {"result": reply["result"][:-64]}),
    "no hexadecimal": at_call(lambda _, reply: reply | {"result": reply["result"][:-2] + "zz"}),
    "words out of range": at_call(lambda _, reply: reply | {"result": "0x" + "f" * (len(reply["result"]) - 2)}),
    "no finalized block": lambda _, reply: reply | {"result": None},
    "a header without a time": at_header({"timestamp": None}),
    "an unknown block": at_header({"hash": "0x" + "ab" * 32}),
}


class CommandTests(unittest.TestCase):
    net: ClassVar[VaultNetwork]
    attester: ClassVar[Service]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = cls.enterClassContext(VaultNetwork(1, daily_limit=50_000))
        cls.attester = cls.net.attesters[cls.net.house.node]

    def ask(self, *words: object) -> Any:
        done = self.net.command(*words, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def send(self, call: Any) -> None:
        self.assertEqual(call["chainId"], self.net.chain.chain_id)
        self.net.chain.transact(self.net.vault.depositor, {"to": call["to"], "data": call["data"], "gas": 2_000_000})

    def attempt(self, *words: object, **changes: object) -> subprocess.CompletedProcess[str]:
        """Runs `novation vault` with sound options, but for `changes`."""
        net = self.net
        sound = {"vault": net.vault.address, "ethereum": net.chain.url, "ethereum_chain": net.chain.chain_id}
        options = sound | {"socket": net.house.node.socket} | changes
        flags = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        return net.novation.attempt("vault", *words, *flags)

    def check_attester(self, **changes: object) -> subprocess.CompletedProcess[str]:
        return self.attempt("attest", "--check", **{"key": self.net.house.node.attestation_key} | changes)

    def assert_fails(self, done: subprocess.CompletedProcess[str], code: int, reason: str) -> None:
        output = " ".join((done.stdout + done.stderr).split())
        self.assertEqual(done.returncode, code, output)
        self.assertRegex(output, reason)
        self.assertNotIn(SECRET, output)

    def assert_figures(self, **figures: Decimal | int) -> None:
        status = self.net.status()
        self.assertEqual({name: Decimal(status[name]) for name in figures}, figures)

    # The whole way

    def test_the_printed_calls_deposit_and_claim_while_status_and_metrics_follow(self) -> None:
        net, house, wallet = self.net, self.net.house, new_wallet()
        held, amount = Decimal(net.status()["held"]), Decimal("500.000001")
        self.attester.wait_until_untroubled()
        self.addCleanup(net.chain.resume_finality)
        net.chain.stall_finality()
        calls = self.ask("deposit", "--account", "alice", "--amount", amount)["calls"]
        self.assertEqual([call["to"] for call in calls], [net.chain.token.address, net.vault.address])
        for call in calls:
            self.send(call)
        # The printed approval has replaced the one on which the other tests rely.
        net.vault.admit_deposits()
        net.wait_for_attesters()
        self.assert_figures(balance=held + amount, depositsUnderWay=amount, held=held, surplus=0)
        net.chain.finalize()
        house.wait_for_cash("alice", amount)

        number = house.withdraw("alice", 300, wallet)
        self.attester.wait_for_metric("novation_vault_withdrawals_waiting", 1)
        claim = self.ask("claim", number)
        self.assertEqual((claim["state"], claim["readyAt"]), ("unrequested", None))
        request, payment = claim["calls"]
        self.send(request)
        requested = self.ask("claim", number)
        self.assertEqual((requested["state"], requested["calls"]), ("requested", [payment]))
        (event,) = net.vault.logs("Requested")
        self.assertEqual(claim["id"], "0x" + event["id"].hex())
        advance_clock(net.chain, event["ready_at"])
        self.send(payment)
        self.assertEqual(net.chain.token_balance(wallet), 300 * USD)
        paid = self.ask("claim", number)
        self.assertEqual((paid["state"], paid["calls"]), ("paid", []))
        self.assert_figures(balance=held + amount - 300, payoutsUnderWay=300, held=held + amount, surplus=0)

        net.chain.finalize()
        house.wait_until_closed(number)
        self.assert_figures(depositsUnderWay=0, payoutsUnderWay=0, held=held + amount - 300, surplus=0)
        for name, value in {
            'attestations_total{kind="paid"}': 1,
            'attestations_total{kind="unpaid"}': 0,
            'attestations_total{kind="deposit"}': len(net.vault.logs("Deposited")),
            "balance_usd": float(held + amount - 300),
            "surplus_usd": 0,
            "deposits_waiting": 0,
            "withdrawals_waiting": 0,
            "frozen": 0,
            "change_announced": 0,
        }.items():
            self.attester.wait_for_metric(f"novation_vault_{name}", value)
        self.assertTrue(49_700 <= self.attester.metrics()["novation_vault_allowance_usd"] <= 50_000)

    def test_status_shows_the_terms_that_were_deployed(self) -> None:
        net, status = self.net, self.net.status()
        chain_id, group_key = net.house.identity()
        expected = {
            "vault": net.vault.address,
            "source": "usdc-vault",
            "token": net.chain.token.address,
            "guardian": net.vault.guardian.address,
            "overflowAccount": net.house.account("operators"),
            "chainId": chain_id.hex(),
            "groupKey": group_key.hex(),
            "frozen": False,
            "successor": None,
            "announced": None,
            "dailyLimit": "50000.000000",
            "disputeSeconds": DISPUTE_SECONDS,
            "noticeSeconds": NOTICE_SECONDS,
            "warnings": [],
        }
        self.assertEqual({name: status[name] for name in expected}, expected)

    def test_a_freeze_and_an_announcement_show_in_status_and_raise_the_attester_s_alert(self) -> None:
        net, vault = self.net, self.net.vault
        net.chain.transact(vault.guardian, vault.functions.freeze())
        vault.announce((bytes([7]) * 32, net.house.identity()[1]))
        try:
            status = net.status()
            self.assertEqual((status["frozen"], status["announced"]["chainId"]), (True, "07" * 32))
            self.assertEqual(len(status["warnings"]), 2)
            self.assert_fails(self.attempt("deposit", account="bob", amount=10), FAILED, "the vault is frozen")
            self.attester.wait_for_metric("novation_vault_frozen", 1)
            self.attester.wait_for_metric("novation_vault_change_announced", 1)
            self.attester.wait_for_problem("external")
        finally:
            net.chain.transact(vault.guardian, vault.functions.withdraw_announcement())
            vault.thaw()
        self.attester.wait_until_untroubled()

    # The attester

    def test_the_attester_s_check_passes_with_sound_settings(self) -> None:
        done = self.check_attester()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_attester_s_check_names_each_wrong_setting(self) -> None:
        stopped = self.net.chain.add_endpoint()
        stopped.stop()
        cases: dict[str, tuple[dict[str, object], str]] = {
            "key": ({"key": "bob"}, "attests for no validator"),
            "chain": ({"ethereum_chain": 1}, "1337"),
            "no contract": ({"vault": new_wallet()}, "no (vault|contract)"),
            "token": ({"vault": self.net.chain.token.address}, "(no|not a) vault"),
            "Ethereum is down": ({"ethereum": f"{stopped.url}/{SECRET}"}, f"127.0.0.1:{stopped.port}"),
        }
        for name, (changes, reason) in cases.items():
            with self.subTest(name):
                self.assert_fails(self.check_attester(**changes), FAILED, reason)
        self.assert_fails(self.check_attester(socket=self.net.folder / "nobody.sock"), UNREACHABLE, "nobody.sock")

    def test_the_attester_sends_nothing_after_a_bad_reply_and_recovers(self) -> None:
        net, endpoint = self.net, self.net.endpoints[self.net.house.node]
        self.addCleanup(setattr, endpoint, "alter", None)
        endpoint.alter = BAD_REPLIES["no JSON"]
        self.attester.wait_for_problem("duty")
        net.vault.deposit(net.house.account("carol"), 77)
        net.chain.finalize()
        for name, alteration in BAD_REPLIES.items():
            with self.subTest(name):
                spoiled: list[Document] = []

                def alter(request: Document, reply: Document) -> Document | bytes:
                    altered = alteration(request, reply)  # noqa: B023
                    if altered != reply:
                        spoiled.append(request)  # noqa: B023
                    return altered

                endpoint.alter = alter
                # The attester asks again only after it has dealt with the first bad reply.
                eventually("two bad replies", lambda: len(spoiled) >= 2)  # noqa: B023
                self.assertEqual(self.attester.problems(), {"duty"})
                self.assertNotIn("novation_vault_surplus_usd", self.attester.metrics())
                self.assertEqual(net.house.cash("carol"), 0)

        endpoint.alter, endpoint.is_chunked = None, True
        net.house.wait_for_cash("carol", 77)
        self.attester.wait_until_untroubled()
        self.assertNotIn("\x1b", self.attester.log.read_text())

    # Bad input

    def test_bad_addresses_and_amounts_are_usage_errors(self) -> None:
        for address in (MISTYPED, ADDRESS[:-1], ADDRESS[2:], "0x" + "0" * 40, f"{self.net.chain.url}/{SECRET}"):
            with self.subTest(address):
                self.assert_fails(self.attempt("status", vault=address), USAGE_ERROR, "--vault")
        for amount in ("9.999999", "0", "-20", "10.0000001", "ten", "1" + "0" * 30):
            with self.subTest(amount):
                self.assert_fails(self.attempt("deposit", account="bob", amount=amount), USAGE_ERROR, "--amount")

    def test_an_account_or_a_withdrawal_that_cannot_be_meant_gets_no_calls(self) -> None:
        padded_wallet = "00" * 12 + ADDRESS[2:].lower()
        for account in ("00" * 31 + "01", padded_wallet):
            self.assert_fails(self.attempt("deposit", account=account, amount=10), FAILED, "no trader's account")
        self.assert_fails(self.attempt("claim", 999), FAILED, "no open withdrawal 999")

    def test_no_error_shows_the_secret_part_of_an_ethereum_url(self) -> None:
        endpoint = self.net.chain.add_endpoint()
        host = f"127.0.0.1:{endpoint.port}"
        for url in (f"ftp://{host}/{SECRET}", f"{host}/{SECRET}", f"http:///{SECRET}", f"http://127.0.0.1:x/{SECRET}"):
            with self.subTest(url):
                self.assert_fails(self.attempt("status", ethereum=url), USAGE_ERROR, "--ethereum")
        endpoint.http_status = 401
        for url in (f"http://{host}/v3/{SECRET}", f"http://{host}/?key={SECRET}", f"http://me:{SECRET}@{host}"):
            with self.subTest(url):
                done = self.attempt("status", ethereum=url)
                self.assertNotEqual(done.returncode, 0)
                self.assertNotIn(SECRET, done.stdout + done.stderr)

    def test_the_secret_part_of_a_url_stays_hidden_when_the_ethereum_node_quotes_it(self) -> None:
        endpoint = self.net.chain.add_endpoint()
        refusal = {"code": -32001, "message": f"unknown project /v3/{SECRET}"}
        endpoint.alter = lambda request, _: {"jsonrpc": "2.0", "id": request["id"], "error": refusal}
        self.assert_fails(self.attempt("status", ethereum=f"{endpoint.url}/v3/{SECRET}"), FAILED, "unknown project")

    def test_without_the_finalized_state_the_attester_waits_but_still_shows_an_announcement(self) -> None:
        net, chain, vault = self.net, self.net.chain, self.net.vault
        cash = net.house.cash("bob")
        chain.stall_finality()
        try:
            chain.node.kept_states = 30
            for _ in range(31):
                chain.mine()
            self.attester.wait_for_problem("duty")
            vault.deposit(net.house.account("bob"), 10)
            vault.announce(net.house.identity())
            self.attester.wait_for_metric("novation_vault_change_announced", 1)
            self.assertIn("novation_vault_finalized_age_seconds", self.attester.metrics())
            self.assertEqual(net.house.cash("bob"), cash)
            chain.transact(vault.guardian, vault.functions.withdraw_announcement())
        finally:
            chain.node.kept_states = None
            chain.resume_finality()
        net.house.wait_for_cash("bob", cash + 10)
        self.attester.wait_until_untroubled()

    def test_withdraw_and_submit_refuse_a_mistyped_destination(self) -> None:
        net = self.net
        net.fund("whale", 100)
        signer = ["--key", "whale", "--socket", net.house.node.socket]
        for destination in (MISTYPED, ADDRESS[:-1], "0x" + "0" * 40, "DE02 1203 0000 0000 2020 51"):
            actions = json.dumps({"actions": [{"type": "withdraw", "amount": "20", "destination": destination}]})
            for done in (
                net.novation.attempt("withdraw", "--amount", 20, "--destination", destination, *signer),
                net.novation.attempt("submit", "-", *signer, text=actions),
            ):
                with self.subTest(done.args):
                    self.assertIn(done.returncode, (FAILED, USAGE_ERROR))
                    self.assertRegex(done.stderr, "destination.*(checksum|Ethereum|address)")
        # The network takes any destination, so a transaction that had been signed would have debited the account.
        self.assertEqual(net.house.cash("whale"), 100)


class GuardTests(unittest.TestCase):
    """Each has a network of its own, because it changes the vault for good."""

    def setUp(self) -> None:
        self.net: VaultNetwork = self.enterContext(VaultNetwork(1, daily_limit=1_000))
        self.attester: Service = self.net.attesters[self.net.house.node]

    def test_withdraw_and_submit_refuse_what_the_vault_would_not_pay(self) -> None:
        net, wallet, blacklisted = self.net, new_wallet(), new_wallet()
        net.fund("whale", 5_000)
        net.chain.set_blacklisted(blacklisted)
        signer = ["--key", "whale", "--socket", net.house.node.socket]

        def assert_refused(amount: int, destination: str, reason: str) -> None:
            actions = json.dumps({"actions": [{"type": "withdraw", "amount": str(amount), "destination": destination}]})
            for done in (
                net.novation.attempt("withdraw", "--amount", amount, "--destination", destination, *signer),
                net.novation.attempt("submit", "-", *signer, text=actions),
            ):
                self.assertEqual(done.returncode, FAILED, done.stderr)
                self.assertIn(reason, " ".join(done.stderr.split()))

        assert_refused(20, wallet, "set NOVATION_VAULT and NOVATION_ETHEREUM")
        net.novation.environment |= {"NOVATION_VAULT": net.vault.address, "NOVATION_ETHEREUM": net.chain.url}
        assert_refused(1_001, wallet, "daily limit of 1000 USD")
        for destination in (net.vault.address, net.chain.token.address):
            assert_refused(20, destination, "must not be the vault")
        assert_refused(20, blacklisted, "token refuses")
        net.novation.run("withdraw", "--amount", 1_000, "--destination", wallet, *signer)

        # A frozen vault pays nothing, but its guardian can let it take margin.
        net.freeze()
        assert_refused(20, wallet, "frozen")
        self.assertFalse(net.status()["takesDeposits"])
        net.chain.transact(net.vault.guardian, net.vault.functions.open_deposits())
        for call in json.loads(net.command("deposit", "--account", "whale", "--amount", 10, "--json").stdout)["calls"]:
            net.chain.transact(net.vault.depositor, {"to": call["to"], "data": call["data"]})
        net.house.wait_for_cash("whale", 4_010)

    def test_the_attester_is_alarmed_by_a_false_succession_but_not_by_a_true_one(self) -> None:
        net, vault = self.net, self.net.vault

        def send_successions(sender: LocalAccount) -> None:
            document = json.loads(net.command("follow", "--json").stdout)
            self.assertEqual(document["needsGuardian"], sender is vault.guardian)
            for call in document["calls"]:
                net.chain.transact(sender, {"to": call["to"], "data": call["data"]})
            self.assertEqual(tuple(vault.functions.network().call()), net.house.identity())

        def renew_the_key() -> None:
            former = net.house.identity()
            net.house.decide("group-key")
            eventually("a new group key", lambda: net.house.identity() != former)

        renew_the_key()
        net.fund("alice", 10)
        self.assertEqual((net.status()["warnings"], self.attester.problems()), ([], set()))
        send_successions(vault.stranger)

        stolen = stolen_key(net.house)
        with held_clock(net.chain):
            net.chain.transact(
                vault.stranger, vault.functions.follow(stolen.succession(stolen.with_key("x").group_key))
            )
            self.attester.wait_for_problem("funds")
            self.assertIn("never had", " ".join(net.status()["warnings"]))
            net.freeze()
        self.assertIn("rolled back", " ".join(net.status()["warnings"]))
        renew_the_key()
        send_successions(vault.guardian)
        vault.thaw()
        self.attester.wait_until_untroubled()

        # An announced key that the network retires during the notice is enacted together with its succession.
        renew_the_key()
        vault.announce(net.house.identity())
        renew_the_key()
        advance_clock(net.chain, vault.functions.announced_for().call())
        send_successions(vault.guardian)
        self.assertEqual(len(vault.logs("Enacted")), 1)


class GenesisTests(unittest.TestCase):
    def create(self, *options: str) -> tuple[subprocess.CompletedProcess[str], Any]:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        program, path = Program(EXECUTABLE, folder), folder / "genesis.json"
        program.run("key", "new", "operator", "--unencrypted")
        done = program.attempt("genesis", "create", path, "--name", "a", "--listing-authority", "operator", *options)
        return done, json.loads(path.read_text()) if path.exists() else None

    def test_a_genesis_with_a_vault_says_that_no_custodian_can_ever_book(self) -> None:
        done, genesis = self.create("--vault")
        self.assertEqual(genesis["custody"]["sources"], ["usdc-vault"])
        self.assertRegex(done.stderr, r"(?s)can never be changed.*a vault.*no custodian can ever")

    def test_a_genesis_without_a_vault_says_that_it_can_never_have_one(self) -> None:
        done, genesis = self.create("--custodian", "operator", "--protected")
        self.assertEqual(genesis["custody"]["sources"], [])
        self.assertRegex(done.stderr, r"(?s)can never be changed.*can never have a vault")

    def test_a_genesis_needs_a_vault_or_a_custodian(self) -> None:
        done, genesis = self.create()
        self.assertEqual((done.returncode, genesis), (USAGE_ERROR, None))
        self.assertRegex(done.stderr, "--vault")
