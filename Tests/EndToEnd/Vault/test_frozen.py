"""Today's node, attester, payer and watcher on the vault that a release deployed (Tests/Compatibility/Recorded)."""

import json
import subprocess
import tempfile
import time
import unittest
from decimal import Decimal
from pathlib import Path
from typing import Any

from artifacts import ROOT
from chain_history import replayed
from local_chain import USD, LocalChain
from network import Key, Program, free_port
from novation.vault import Wallet
from vault_ethereum import DeployedVault
from vault_processes import EXECUTABLE, Service, eventually, install_vault_program

# isort: split
# `vault_processes` has added its folder to the path.
from cluster import Validator

# The first release with a vault.
FIRST_VERSION: int = 6


class RevivedVault:
    """Every clock stands just after the recording, so the open withdrawal can be paid on any day.

    Commands sign by the real clock, so a test that votes or withdraws needs `is_today`.
    """

    def __init__(self, version: int, case: unittest.TestCase, *, is_today: bool = False) -> None:
        self._case: unittest.TestCase = case
        home = Path(case.enterContext(tempfile.TemporaryDirectory(prefix="novation-vault.")))
        subprocess.run([ROOT / "Tests/Compatibility/unpack.sh", str(version), home, "vaulted"], check=True)
        self._folder: Path = home / "vaulted"
        self._novation: Program = Program(EXECUTABLE, home)
        self._vault_program: Program = install_vault_program(home)
        self._password: list[object] = ["--password-file", self._folder / "keys/services.password"]
        self.recorded: Any = self.document("recorded.json")
        seconds_ahead = 0 if is_today else self.recorded["ended"] + 1 - int(time.time())
        self._clock: str = f"--clock-ahead={seconds_ahead}"

        self.chain: LocalChain = case.enterContext(replayed(self.document("ethereum.json"), seconds_ahead))
        self.vault: DeployedVault = DeployedVault(self.chain, self.document("deployment.json")["vault"])
        self._ethereum: list[object] = ["--ethereum", self.chain.url, "--ethereum-chain", self.chain.chain_id]
        self._service_count: int = 0
        self._validators: list[Validator] = self._start_validators()
        self.node: Validator = self._validators[0]

    @property
    def _options(self) -> list[object]:
        return ["--vault", self.vault.address, *self._ethereum]

    def name_vault(self, vault: DeployedVault) -> None:
        """For the commands that read it from the environment."""
        self._novation.environment |= {"NOVATION_VAULT": vault.address, "NOVATION_ETHEREUM": self.chain.url}

    def attempt(self, key: str, *words: object) -> subprocess.CompletedProcess[str]:
        """`key` is a trader's name, or a validator's."""
        path = f"{key}/keys/identity.key" if key in self.recorded["nodes"] else f"keys/{key}.key"
        return self._novation.attempt(*words, "--key", self._folder / path, "--socket", self.node.socket, "--json")

    def decide(self, *proposal: object) -> None:
        proposed = self.attempt("node0", "validator", "propose", *proposal)
        self._case.assertEqual(proposed.returncode, 0, proposed.stderr)
        approved = self.attempt("node1", "validator", "approve", json.loads(proposed.stdout)["changeId"], "--wait")
        self._case.assertEqual(approved.returncode, 0, approved.stderr)

    def deploy_successor(self) -> DeployedVault:
        watcher = Wallet.load(self._folder / "keys/watcher.key")
        made = self._vault_program.ask(
            *("deploy", "--source", "usdc-vault-2", "--node", self.node.socket, *self._ethereum),
            *("--key", self._folder / "keys/payer.key", *self._password, "--token", self.chain.token.address),
            *("--guardian", self.vault.guardian.address, "--freezer", watcher.address, "--daily-limit", 1_000_000),
            *("--overflow-account", self.account("alice"), "--dispute-period", 2, "--allow-weak-terms"),
        )
        return DeployedVault(self.chain, made["vault"])

    def document(self, name: str) -> Any:
        return json.loads((self._folder / name).read_text())

    def account(self, name: str) -> str:
        return Key(self._folder / f"keys/{name}.key").public.hex()

    def ask(self, *words: object) -> Any:
        """The document of a subcommand of `novation vault`."""
        return self._novation.ask("vault", *words, *self._options, "--socket", self.node.socket)

    def start_attesters(self) -> None:
        for validator in self._validators:
            key = ["--key", self._folder / f"keys/{validator.name}-attestation.key", *self._password]
            own = [*key, "--socket", validator.socket, "--every", "1s", self._clock]
            self._start(f"attester-of-{validator.name}", self._novation, ["vault", "attest", *own])

    def start_payer(self) -> Service:
        own = ["--key", self._folder / "keys/payer.key", *self._password, "--node", self.node.socket, "--every", 1]
        return self._start("payer", self._vault_program, ["pay", *own])

    def start_watcher(self) -> Service:
        own = ["--key", self._folder / "keys/watcher.key", "--node", self.node.socket, "--every", 1]
        return self._start("watcher", self._vault_program, ["watch", *own])

    def _start(self, name: str, program: Program, arguments: list[object]) -> Service:
        self._service_count += 1
        service = Service(f"{name}.{self._service_count}", program, [*arguments, *self._options], self._folder)
        self._case.addCleanup(service.kill)
        service.start()
        return service

    def _start_validators(self) -> list[Validator]:
        """They get new ports, and dial no recorded address."""
        heads = self.recorded["nodes"]
        addresses = {name: f"127.0.0.1:{free_port()}" for name in heads}
        peers = [f"{heads[name]['key']}@{address}" for name, address in addresses.items()]
        validators = [Validator(self._folder / name, self._novation, self._clock) for name in heads]
        for validator in validators:
            validator.configure(listen=addresses[validator.name], peers=peers)
            self._case.addCleanup(validator.kill)
            validator.start()

        def is_ready() -> bool:
            for validator in validators:
                validator.check_running()
            return all(validator.is_ready() for validator in validators)

        eventually("the validators to be ready", is_ready)
        return validators


class FrozenVaultTests(unittest.TestCase):
    def test_a_released_vault_pays_and_takes_deposits(self) -> None:
        folders = (ROOT / "Tests/Compatibility/Recorded").glob("release-*")
        versions = sorted(int(folder.name.removeprefix("release-")) for folder in folders)
        for version in versions[versions.index(FIRST_VERSION) :]:
            with self.subTest(version=version):
                self.go_on(RevivedVault(version, self))
            self.doCleanups()

    def go_on(self, net: RevivedVault) -> None:
        paid, unpaid = net.recorded["paid"], net.recorded["open"]
        self.assertEqual(net.chain.token_balance(paid["wallet"]), paid["amount"] * USD)
        self.assertEqual(Decimal(net.ask("status")["surplus"]), 0)
        claim = net.ask("claim", unpaid["number"])
        self.assertEqual((claim["id"], claim["state"]), (net.document("claims/open.json")["id"], "unrequested"))

        watcher = net.start_watcher()
        net.start_attesters()
        net.start_payer()
        eventually("the withdrawal to close", lambda: net.node.get("/v1/withdrawals").get("withdrawals") == [])
        self.assertEqual(net.chain.token_balance(unpaid["wallet"]), unpaid["amount"] * USD)

        bob = net.account("bob")
        net.vault.deposit(bob, 40)
        account = eventually("the deposit", lambda: net.node.get(f"/v1/accounts/{bob}"))
        self.assertEqual(Decimal(account["balances"]["USD"]), 40)
        self.assertEqual(Decimal(net.ask("status")["surplus"]), 0)
        watcher.wait_until_untroubled()
        self.assertFalse(net.vault.is_frozen())
