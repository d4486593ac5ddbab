"""Runs every runbook block of docs/vault.md and its specification as it is written, on one validator."""

import os
import re
import shlex
import subprocess
import textwrap
import unittest
from pathlib import Path
from typing import Any

from artifacts import ROOT
from local_chain import USD
from vault_ethereum import DeployedVault, new_wallet
from vault_house import GENESIS_FUNDS
from vault_network import VaultNetwork

# Tests/Compatibility/Manual names a mirror of the checkout, which has the previous release's manual.
DOCS: Path = Path(os.environ.get("NOVATION_MANUAL", ROOT), "docs")
BLOCK: re.Pattern[str] = re.compile(r"<!-- runbook: (\S+) -->\n *```\w*\n(.*?)\n *```", re.DOTALL)


class Runbook:
    """A shell in which both programs mean the local Ethereum, which is not chain 1."""

    def __init__(self, net: VaultNetwork) -> None:
        pages = (DOCS / "vault.md").read_text() + (DOCS / "spec/networks/vault.md").read_text()
        self.unused: dict[str, str] = dict(BLOCK.findall(pages))
        self._folder: Path = net.folder
        wrappers = net.folder / "bin"
        wrappers.mkdir()
        option = f'set -- "$@" --ethereum-chain {net.chain.chain_id}'
        # The local Ethereum has no multi-signature wallet, so the guardian is one key.
        override = '[ "$1" = deploy ] && set -- "$@" --allow-weak-terms'
        for name, program, condition in (
            ("novation", net.novation, '[ "$1" = vault ]'),
            ("novation-vault", net.vault_program, '[ "$1" != new-key ]'),
        ):
            command = shlex.quote(str(program.path))
            (wrappers / name).write_text(f'#!/bin/sh\n{condition} && {option}\n{override}\nexec {command} "$@"\n')
            (wrappers / name).chmod(0o755)
        self.variables: dict[str, str] = net.novation.environment | {
            "PATH": f"{wrappers}:{net.novation.environment['PATH']}",
            "NOVATION_SOCKET": str(net.house.node.socket),
            "NOVATION_ETHEREUM": net.chain.url,
        }

    def run(self, name: str, **variables: object) -> str:
        """Returns the block's standard output."""
        script = textwrap.dedent(self.unused.pop(name))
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
        for name in ("vault-watch", "deployer", "attestation"):
            path = self.net.folder / f"{name}.password"
            path.touch(0o600)
            path.write_text(f"the password of the {name} key\n")

    def test_the_manual_s_commands_take_money_in_and_out_of_a_new_vault(self) -> None:
        self.deploy()
        self.start_attester()
        self.deposit_and_withdraw()
        self.assertRegex(self.runbook.run("vault-status"), r"surplus +0(\.0+)? USD")
        self.assertEqual(self.runbook.run("vault-payouts", NEXT=1).split()[:2], ["1", self.net.house.account("alice")])
        self.runbook.run("vault-freeze")
        self.assertTrue(self.net.vault.is_frozen())
        self.assertEqual(self.runbook.unused, {})

    def deploy(self) -> None:
        net = self.net
        freezer = self.runbook.run("vault-key").strip()
        password = ["--password-file", net.folder / "deployer.password"]
        deployer = net.vault_program.run("new-key", net.folder / "deployer.key", *password).strip()
        for address in (freezer, deployer):
            net.chain.fund(address)
        output = self.runbook.run(
            "vault-deploy",
            SOCKET=net.house.node.socket,
            USDC=net.chain.token.address,
            GUARDIAN=net.chain.accounts[0].address,
            FREEZER=freezer,
            ACCOUNT=net.house.account("operators"),
        )
        self.assertRegex(output, rf"owed +{GENESIS_FUNDS}(\.0+)? USD")
        address, transaction = re.findall(r"0x[0-9a-fA-F]+", output)
        self.runbook.variables["NOVATION_VAULT"] = address
        net.vault = DeployedVault(net.chain, address)
        net.chain.finalize()
        self.assertRegex(self.runbook.run("vault-verify", TRANSACTION=transaction), f"freezer +{freezer}")
        net.vault.thaw()
        self.assertEqual(net.surplus(), -GENESIS_FUNDS)
        net.chain.mint(address, GENESIS_FUNDS * USD)
        net.chain.finalize()

    def start_attester(self) -> None:
        net, validator = self.net, self.net.house.node
        place = ["--keystore", net.folder, "--password-file", net.folder / "attestation.password"]
        key = net.novation.ask("key", "new", "attestation", *place)
        validator.vote("validator", "attestation-key", "set", key["publicKey"])
        self.runbook.run("vault-attester")
        net.enlist(validator)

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
