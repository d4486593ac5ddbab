"""Runs every runbook block of docs/vault.md and its specification as it is written, and the set-up in its order."""

import os
import re
import shlex
import subprocess
import textwrap
import unittest
from pathlib import Path
from typing import Any

from artifacts import ROOT, compiled
from local_chain import USD
from network import Program
from vault_ethereum import DeployedVault, new_wallet
from vault_house import GENESIS_FUNDS
from vault_network import VaultNetwork
from vault_processes import Service

# Tests/Compatibility/Manual names a mirror of the checkout, which has the previous release's manual.
DOCS: Path = Path(os.environ.get("NOVATION_MANUAL", ROOT), "docs")
BLOCK: re.Pattern[str] = re.compile(r"<!-- runbook: (\S+) -->\n *```\w*\n(.*?)\n *```", re.DOTALL)


class Runbook:
    """A shell in which both programs mean the local Ethereum, which is not chain 1."""

    def __init__(self, net: VaultNetwork) -> None:
        # A step that the previous release left to its reader is taken as today's manual shows it.
        pages = (ROOT / "docs/vault.md", DOCS / "vault.md", DOCS / "spec/networks/vault.md")
        self.unused: dict[str, str] = dict(BLOCK.findall("".join(page.read_text() for page in pages)))
        self.used: list[str] = []
        self._folder: Path = net.folder
        wrappers = net.folder / "bin"
        wrappers.mkdir()
        option = f'set -- "$@" --ethereum-chain {net.chain.chain_id}'
        for name, program, condition in (
            ("novation", net.novation, '[ "$1" = vault ]'),
            ("novation-vault", net.vault_program, '[ "$1" != new-key ]'),
        ):
            command = shlex.quote(str(program.path))
            (wrappers / name).write_text(f'#!/bin/sh\n{condition} && {option}\nexec {command} "$@"\n')
            (wrappers / name).chmod(0o755)
        self.variables: dict[str, str] = net.novation.environment | {
            "PATH": f"{wrappers}:{net.novation.environment['PATH']}",
            "NOVATION_SOCKET": str(net.house.node.socket),
            "NOVATION_ETHEREUM": net.chain.url,
        }

    def run(self, name: str, **variables: object) -> str:
        """Returns the block's standard output."""
        script = textwrap.dedent(self.unused.pop(name))
        self.used.append(name)
        environment = self.variables | {variable: str(value) for variable, value in variables.items()}
        command = ["bash", "-euc", script]
        done = subprocess.run(command, cwd=self._folder, env=environment, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise AssertionError(f"the block {name} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
        return done.stdout


class ManualTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net: VaultNetwork = self.enterContext(VaultNetwork(1, is_deployed=False))
        self.runbook: Runbook = Runbook(self.net)
        chain = self.net.chain
        self.owners = chain.accounts[8:11]
        self.guardian = chain.deploy(chain.issuer, compiled("Multisig"), [owner.address for owner in self.owners], 2)

    def test_the_manual_s_commands_take_money_in_and_out_of_a_new_vault(self) -> None:
        self.deploy()
        attester, watcher = self.start_attester(), self.start_watcher()
        self.assertTrue(self.net.vault.is_frozen())
        self.call_as_guardian("thaw")
        set_up = (ROOT / "docs/vault.md").read_text().partition("\n## Set it up")[2].partition("\n## ")[0]
        self.assertEqual(self.runbook.used, [name for name, _ in BLOCK.findall(set_up)])
        for service in (attester, watcher):
            service.wait_until_untroubled()

        self.deposit_and_withdraw()
        self.assertRegex(self.runbook.run("vault-status"), r"surplus +0(\.0+)? USD")
        self.assertEqual(self.runbook.run("vault-payouts", NEXT=1).split()[:2], ["1", self.net.house.account("alice")])
        self.assertFalse(self.net.vault.is_frozen())
        self.runbook.run("vault-freeze")
        self.assertTrue(self.net.vault.is_frozen())
        self.assertEqual(self.runbook.unused, {})

    def call_as_guardian(self, name: str) -> None:
        vault = self.net.vault.contract
        data = self.guardian.encode_abi("approve", [vault.address, vault.encode_abi(name)])
        for owner in self.owners[:2]:
            self.net.chain.transact(owner, {"to": self.guardian.address, "data": data, "gas": 2_000_000})

    def deploy(self) -> None:
        net = self.net
        self.runbook.run("vault-passwords")
        freezer = self.runbook.run("vault-key").strip()
        password = ["--password-file", net.folder / "deployer.password"]
        deployer = net.vault_program.run("new-key", net.folder / "deployer.key", *password).strip()
        for address in (freezer, deployer):
            net.chain.fund(address)
        output = self.runbook.run(
            "vault-deploy",
            SOCKET=net.house.node.socket,
            USDC=net.chain.token.address,
            GUARDIAN=self.guardian.address,
            FREEZER=freezer,
            ACCOUNT=net.house.account("operators"),
        )
        self.assertRegex(output, rf"owed +{GENESIS_FUNDS}(\.0+)? USD")
        address, transaction = re.findall(r"0x[0-9a-fA-F]+", output)
        self.runbook.variables["NOVATION_VAULT"] = address
        net.vault = DeployedVault(net.chain, address)
        net.chain.finalize()
        self.assertRegex(self.runbook.run("vault-verify", TRANSACTION=transaction), f"freezer +{freezer}")
        self.call_as_guardian("freeze")
        self.assertEqual(net.surplus(), -GENESIS_FUNDS)
        net.chain.mint(address, GENESIS_FUNDS * USD)
        net.chain.finalize()

    def start_attester(self) -> Service:
        net = self.net
        self.runbook.run("vault-attestation-key", VOTING_KEY=net.house.node.identity_key)
        self.runbook.run("vault-attester")
        return self.start(
            net.novation, "attestation", "vault", "attest", "--socket", net.house.node.socket, "--every=1s"
        )

    def start_watcher(self) -> Service:
        net = self.net
        self.runbook.run("vault-watcher", SOCKET=net.house.node.socket)
        watcher = self.start(net.vault_program, "vault-watch", "watch", "--node", net.house.node.socket, "--every=1")
        watcher.wait_for_metric("novation_service_ready", 1)
        return watcher

    def start(self, program: Program, key: str, *words: object) -> Service:
        """As its unit would, with the files that the manual has made."""
        files = ["--key", self.net.folder / f"{key}.key", "--password-file", self.net.folder / f"{key}.password"]
        self.net.services.append(Service(key, program, [*words, *files, *self.net.options()], self.net.folder))
        self.net.services[-1].start()
        return self.net.services[-1]

    def deposit_and_withdraw(self) -> None:
        chain, house = self.net.chain, self.net.house
        sender, wallet = self.net.vault.depositor, new_wallet()
        chain.mint(sender.address, 500 * USD)
        for to, data in self.calls(self.runbook.run("vault-deposit")):
            chain.transact(sender, {"to": to, "data": data})
        house.wait_for_cash("alice", 500)

        receipt = self.runbook.run("vault-withdraw", WALLET=wallet)
        (number,) = house.open_withdrawals()
        self.assertRegex(receipt, rf"withdrawal +{number}\b")
        request, payment = self.calls(self.runbook.run("vault-claim", NUMBER=number))
        chain.transact(sender, {"to": request[0], "data": request[1], "gas": 2_000_000})
        chain.warp(600)
        chain.transact(sender, {"to": payment[0], "data": payment[1]})
        house.wait_until_closed(number)
        self.assertEqual((chain.token_balance(wallet), house.cash("alice")), (300 * USD, 200))

    @staticmethod
    def calls(screen: str) -> list[tuple[Any, Any]]:
        """The recipients and the data, as a trader would copy them."""
        return re.findall(r"^to +(0x\w+)\ndata +(0x\w+)$", screen, re.MULTILINE)
