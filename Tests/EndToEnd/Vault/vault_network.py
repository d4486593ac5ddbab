"""A network with a vault, on real processes and a local Ethereum, set up as docs/vault.md describes.

    with VaultNetwork() as net:
        net.fund("alice", 500)
        net.start_payer()
        net.house.wait_until_closed(net.house.withdraw("alice", 300, new_wallet()))

It begins with its validators and their attesters. Amounts are whole dollars. KEEP=1 leaves its folder, with the logs.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from contextlib import ExitStack
from decimal import Decimal
from pathlib import Path
from typing import Any, Self

from eth_account.signers.local import LocalAccount
from local_chain import USD, Endpoint, LocalChain
from network import Program, require
from vault_ethereum import DeployedVault
from vault_house import GENESIS_FUNDS, House
from vault_processes import EXECUTABLE, Member, Service, eventually, install_vault_program

DISPUTE_SECONDS: int = 2
NOTICE_SECONDS: int = 2
# The least that a genesis allows.
SHORT_PERIOD: Mapping[str, object] = {"lifetimeSeconds": 60}


class VaultNetwork:
    """Runs from its creation until `close`. `custody` and `sections` change the genesis, as in `House.found`."""

    def __init__(
        self,
        validators: int = 4,
        *,
        custody: Mapping[str, object] | None = None,
        sections: Mapping[str, object] | None = None,
        daily_limit: int = 10_000_000,
        is_deployed: bool = True,
    ) -> None:
        self.folder: Path = Path(tempfile.mkdtemp(prefix="novation-vault."))
        self._daily_limit: int = daily_limit
        # Every service that was ever started.
        self.services: list[Service] = []
        # Each validator has an Ethereum URL of its own, and an attester for `vault`.
        self.endpoints: dict[Member, Endpoint] = {}
        self.attesters: dict[Member, Service] = {}
        with ExitStack() as cleanup:
            cleanup.callback(self._remove_folder)
            self.chain: LocalChain = cleanup.enter_context(LocalChain())
            self.novation: Program = Program(EXECUTABLE, self.folder)
            self.vault_program: Program = install_vault_program(self.folder)
            self.house: House = House(self.novation, self.folder)
            cleanup.callback(self._kill_all)
            # The watcher and the operator who freezes by hand have different keys, so that a test can tell who froze.
            self.watcher_key, self.freeze_key, self.payer_key, self.deployer_key = self.chain.accounts[3:7]
            self.house.found(validators, custody or {}, sections or {})
            if is_deployed:
                self._set_up_vault()
            self._cleanup: ExitStack = cleanup.pop_all()

    def _set_up_vault(self) -> None:
        self.vault: DeployedVault
        self.vault, _ = self.deploy()
        self.vault.thaw()
        self.chain.mint(self.vault.address, GENESIS_FUNDS * USD)
        self.chain.finalize()
        for member in self.house.validators:
            self.enlist(member)

    def close(self) -> None:
        self._cleanup.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _kill_all(self) -> None:
        for child in (*self.services, *self.house.members):
            child.kill()

    def _remove_folder(self) -> None:
        if os.environ.get("KEEP"):
            print(f"kept: {self.folder}", file=sys.stderr)
        else:
            shutil.rmtree(self.folder)

    # Setting up

    def deploy(self, source: str = "usdc-vault") -> tuple[DeployedVault, str]:
        """Also returns the command's advice."""
        done = self.vault_program.attempt(
            *("deploy", "--json", "--node", self.house.node.socket, "--key", self.key_file(self.deployer_key)),
            *("--ethereum", self.chain.url, "--ethereum-chain", self.chain.chain_id, "--source", source),
            *("--token", self.chain.token.address, "--guardian", self.chain.accounts[0].address),
            *("--freezer", self.watcher_key.address, "--freezer", self.freeze_key.address),
            *("--daily-limit", self._daily_limit, "--overflow-account", self.house.account("operators")),
            *("--dispute-period", DISPUTE_SECONDS, "--notice-period", NOTICE_SECONDS, "--allow-weak-terms"),
        )
        require(done.returncode == 0, f"the deployment failed: {done.stderr}")
        vault = DeployedVault(self.chain, json.loads(done.stdout)["vault"])
        vault.admit_deposits()
        return vault, done.stderr

    def key_file(self, wallet: LocalAccount) -> Path:
        path = self.folder / f"{wallet.address}.key"
        if not path.exists():
            path.touch(0o600)
            path.write_text(bytes(wallet.key).hex())
        return path

    def options(self, url: str | None = None) -> list[object]:
        """What tells a command of either program which vault is meant."""
        ethereum: list[object] = ["--ethereum", url or self.chain.url, "--ethereum-chain", self.chain.chain_id]
        return ["--vault", self.vault.address, *ethereum]

    # Services

    def enlist(self, member: Member) -> None:
        """Names a validator's attestation key, and starts its attester."""
        member.vote("validator", "attestation-key", "set", member.attestation_public_key)
        self.endpoints[member] = self.chain.add_endpoint()
        self.start_attester(member)

    def start_attester(self, member: Member) -> None:
        own: list[object] = ["--key", member.attestation_key, "--socket", member.socket, "--every", "1s"]
        arguments = ["vault", "attest", *self.options(self.endpoints[member].url), *own]
        self.attesters[member] = self._start(f"attester-of-{member.name}", self.novation, arguments)

    def start_payer(self) -> Service:
        return self._start_beside_node("payer", "pay", self.payer_key)

    def start_watcher(self) -> Service:
        return self._start_beside_node("watcher", "watch", self.watcher_key)

    def _start_beside_node(self, name: str, command: str, wallet: LocalAccount) -> Service:
        own: list[object] = ["--key", self.key_file(wallet), "--node", self.house.node.socket, "--every", 1]
        return self._start(name, self.vault_program, [command, *self.options(), *own])

    def _start(self, name: str, program: Program, arguments: list[object]) -> Service:
        self.services.append(Service(f"{name}.{len(self.services)}", program, arguments, self.folder))
        self.services[-1].start()
        return self.services[-1]

    def dismiss(self, member: Member) -> None:
        """Kills a validator and its attester for good."""
        self.attesters.pop(member).kill()
        member.kill()

    def replace(self, leaver: Member) -> None:
        self.enlist(self.house.replace(leaver))
        self.dismiss(leaver)

    def wait_for_attesters(self) -> None:
        """Returns once every running attester has made a whole pass, and has sent whatever it found in it.

        This lets a test show that something does not happen. A pass reads two headers, so the fifth from now belongs to
        a pass after a whole one.
        """
        method = "eth_getBlockByNumber"
        running = [self.endpoints[member] for member, attester in self.attesters.items() if attester.process]
        goals = {endpoint: endpoint.counts[method] + 5 for endpoint in running}
        eventually("a pass of every attester", lambda: all(one.counts[method] >= goal for one, goal in goals.items()))

    # Money

    def fund(self, name: str, amount: int) -> None:
        """Deposits, and waits for the credit."""
        expected = self.house.cash(name) + amount
        self.vault.deposit(self.house.account(name), amount)
        self.chain.finalize()
        self.house.wait_for_cash(name, expected)

    def command(self, *words: object) -> subprocess.CompletedProcess[str]:
        """Runs a subcommand of `novation vault`, which may fail."""
        return self.novation.attempt("vault", *words, *self.options(), "--socket", self.house.node.socket)

    def status(self) -> Any:
        """The document of `vault status`, whose exit code must say whether the books have more than the vault."""
        done = self.command("status", "--json")
        require(done.stdout, f"vault status failed: {done.stderr}")
        document = json.loads(done.stdout)
        is_short = (document["surplus"] or "").startswith("-")
        is_ahead = document["nextDeposit"] > document["depositCount"] + 1
        expected = int(is_short or is_ahead or any("never had" in warning for warning in document["warnings"]))
        require(done.returncode == expected, f"vault status ended with {done.returncode}: {done.stdout}")
        return document

    def surplus(self) -> Decimal:
        return Decimal(self.status()["surplus"])

    def freeze(self) -> None:
        self.vault_program.run("freeze", *self.options(), "--key", self.key_file(self.freeze_key))
