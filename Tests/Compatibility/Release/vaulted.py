"""What happens on the network `vaulted`, whose money is in the released contract on a local Ethereum.

A contract can never be changed, so every later release has to work with this one. `ethereum.json` keeps the chain's
transactions, which include the contract's code. The attesters and the payer store nothing but their keys.
"""

import json
import shlex
import subprocess
import sys
import tempfile
from decimal import Decimal
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "EndToEnd/Vault"))

from artifacts import ROOT
from chain_history import history_of
from local_chain import USD, LocalChain
from network import Program, require, say, wait
from recording import RELEASE_COMMIT, Recording
from vault_ethereum import DeployedVault, new_wallet

VALIDATORS: tuple[str, ...] = ("node0", "node1")
PACKAGE: str = "Sources/SDK/Python"
DISPUTE_SECONDS: int = 2
# In USD. The first two are the funds of the genesis.
INSURANCE, VALIDATORS_CASH = 1_000, 100
DEPOSIT, PAID_AMOUNT, OPEN_AMOUNT = 500, 300, 120
PATIENCE_SECONDS: int = 240


def use_a_vault(net: Recording) -> None:
    say("a vault")
    with tempfile.TemporaryDirectory() as installation, LocalChain() as chain:
        recording = VaultRecording(net, chain, install_released_package(Path(installation)))
        recording.found()
        recording.deploy()
        recording.start_attesters()
        recording.deposit()
        recording.withdraw()
        recording.finish()
        contract = Path(installation, PACKAGE, "novation/vault/Vault.json")
        (net.folder / contract.name).write_bytes(contract.read_bytes())


def install_released_package(folder: Path) -> Program:
    """Gives the release's `novation-vault`, from the repository's history."""
    archive = subprocess.run(["git", "-C", ROOT, "archive", RELEASE_COMMIT, PACKAGE], capture_output=True, check=True)
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    path = folder / "novation-vault"
    python, sources = shlex.quote(sys.executable), shlex.quote(str(folder / PACKAGE))
    path.write_text(f'#!/bin/sh\nPYTHONPATH={sources} exec {python} -B -m novation.vault "$@"\n')
    path.chmod(0o755)
    return Program(path, folder)


class VaultRecording:
    """The steps of docs/vault.md, in the order of its methods."""

    def __init__(self, net: Recording, chain: LocalChain, vault_program: Program) -> None:
        self._net: Recording = net
        self._chain: LocalChain = chain
        self._vault_program: Program = vault_program
        self._ethereum: list[object] = ["--ethereum", chain.url, "--ethereum-chain", chain.chain_id]
        self._keys: Path = net.folder / "keys"
        self._password: Path = self._keys / "services.password"
        self._password.touch(0o600)
        self._password.write_text("the password of a test key\n")
        self._vault: DeployedVault

    def found(self) -> None:
        net, genesis = self._net, self._net.folder / "genesis.json"
        terms = ["--name", net.folder.name, "--network", "test", "--listing-authority", net.account("authority")]
        net.program.run("genesis", "create", genesis, *terms, "--vault", "--insurance", INSURANCE)
        for name in VALIDATORS:
            net.add_node(name)
        net.program.run("genesis", "add", genesis, "--account", net.account("node0"), "--amount", VALIDATORS_CASH)
        net.adopt_genesis(*VALIDATORS)
        net.start(*VALIDATORS)
        wait("a certificate", lambda: net.nodes["node0"].get("/v1/certificates/latest"), PATIENCE_SECONDS)

    def deploy(self) -> None:
        """The payer's key is encrypted, and the watcher's is not."""
        self._new_ethereum_key("payer", "--password-file", self._password)
        watcher = self._new_ethereum_key("watcher")
        deployment = self._vault_program.ask(
            *("deploy", "--node", self._net.nodes["node0"].socket, *self._ethereum, *self._payers_key()),
            *("--token", self._chain.token.address, "--guardian", self._chain.accounts[0].address),
            *("--freezer", watcher, "--daily-limit", 1_000_000, "--overflow-account", self._net.account("node0")),
            *("--dispute-period", DISPUTE_SECONDS),
        )
        self._net.save("deployment.json", deployment)
        self._vault = DeployedVault(self._chain, deployment["vault"])
        self._ethereum += ["--vault", self._vault.address]
        self._chain.mint(self._vault.address, (INSURANCE + VALIDATORS_CASH) * USD)
        self._vault.admit_deposits()
        self._vault.thaw()
        self._chain.finalize()

    def start_attesters(self) -> None:
        net, password = self._net, ["--password-file", self._password]
        for name in VALIDATORS:
            key = net.program.ask("key", "new", f"{name}-attestation", "--keystore", self._keys, *password)
            net.command(name, "validator", "attestation-key", "set", key["publicKey"])
            own = ["--key", key["path"], *password, "--socket", net.nodes[name].socket, "--every", "1s"]
            net.serve(f"attester-of-{name}", "vault", "attest", *self._ethereum, *own)

    def deposit(self) -> None:
        alice = self._net.account("alice")
        self._vault.deposit(alice, DEPOSIT)

        def is_credited() -> bool:
            balances = self._net.nodes["node0"].get(f"/v1/accounts/{alice}").get("balances", {})
            return Decimal(balances.get("USD", 0)) == DEPOSIT

        wait("the deposit", is_credited, PATIENCE_SECONDS, 0.5)

    def withdraw(self) -> None:
        """The payer pays the first withdrawal, and has stopped before the second."""
        net, node = self._net, self._net.nodes["node0"]
        paid = self._request_withdrawal("paid", PAID_AMOUNT)
        pay = ["pay", *self._ethereum, *self._payers_key(), "--node", node.socket, "--every", 1]
        net.processes["payer"] = self._vault_program.spawn(net.folder / "log", *pay)
        wait("the payment", lambda: node.get("/v1/withdrawals").get("withdrawals") == [], PATIENCE_SECONDS, 0.5)
        require(self._chain.token_balance(paid) == PAID_AMOUNT * USD, "the withdrawal was closed, but not paid")
        net.stop("payer")
        self._request_withdrawal("open", OPEN_AMOUNT)

    def finish(self) -> None:
        net = self._net
        status = net.ask("vault", "status", *self._ethereum)
        require(Decimal(status["surplus"]) == 0, f"the reserves differ from the books: {json.dumps(status)}")
        net.save("answers/vault-status.json", status)
        net.nodes["node0"].root(net.nodes["node0"].height())
        net.stop(*net.processes)
        net.save("ethereum.json", history_of(self._chain))

    def _request_withdrawal(self, name: str, amount: int) -> str:
        """Keeps its proof, and the calls that claim it. Gives the wallet that it pays."""
        net, wallet = self._net, new_wallet()
        (number,) = net.command("alice", "withdraw", "--amount", amount, "--destination", wallet)["withdrawals"]
        net.save_proofs({f"{name}-withdrawal": ["query", "withdrawal", number, "--proof"]})
        net.save(f"claims/{name}.json", net.ask("vault", "claim", number, *self._ethereum))
        net.facts[name] = {"number": number, "wallet": wallet, "amount": amount}
        return wallet

    def _new_ethereum_key(self, name: str, *options: object) -> str:
        """Gives its address, which has ether."""
        address = self._vault_program.run(
            "new-key", self._keys / f"{name}.key", *(options or ["--unencrypted"])
        ).strip()
        self._chain.fund(address)
        return address

    def _payers_key(self) -> list[object]:
        return ["--key", self._keys / "payer.key", "--password-file", self._password]
