"""The vault of the successions' soak on a local Ethereum, with its payer, watcher and attesters, and one user."""

import json
import time
from decimal import Decimal
from pathlib import Path

from child import Child
from cluster import Validator
from deployment import Network
from eth_account.signers.local import LocalAccount
from judges import Verdict
from local_chain import USD, LocalChain
from network import require
from traffic import differences
from vault_ethereum import DeployedVault, new_wallet
from vault_processes import Service, eventually, install_vault_program

DISPUTE_SECONDS = 10
EVERY_SECONDS = 3
USER, AMOUNT = "maker1", 100


class SoakVault:
    """Creating one deploys and opens the vault, and starts its payer and watcher beside `anchor.first`."""

    def __init__(self, chain: LocalChain, anchor: Network, folder: Path) -> None:
        self._chain, self._anchor, self._folder = chain, anchor, folder
        self._program = install_vault_program(folder)
        self._account = anchor.ask("query", "account", USER)["account"]
        self._wallet = new_wallet()
        self._waits: list[float] = []
        watcher, payer, deployer = chain.accounts[3:6]
        self._vault = self._deploy(deployer, freezer=watcher)
        # `withdraw` asks this vault whether it would pay.
        anchor.program.environment |= {"NOVATION_VAULT": self._vault.address, "NOVATION_ETHEREUM": chain.url}
        self.services: list[Child] = [self._start("watch", watcher), self._start("pay", payer)]

    def _deploy(self, deployer: LocalAccount, freezer: LocalAccount) -> DeployedVault:
        chain = self._chain
        made = self._program.run(
            *("deploy", "--json", "--node", self._anchor.first.socket, "--key", self._key_file(deployer)),
            *("--ethereum", chain.url, "--ethereum-chain", chain.chain_id, "--token", chain.token.address),
            *("--guardian", chain.accounts[0].address, "--freezer", freezer.address),
            *("--overflow-account", self._account, "--daily-limit", 10_000_000),
            *("--dispute-period", DISPUTE_SECONDS, "--allow-weak-terms"),
        )
        document = json.loads(made)
        vault = DeployedVault(chain, document["vault"])
        vault.thaw()
        vault.admit_deposits()
        chain.mint(vault.address, int(Decimal(document["owed"]) * USD))
        chain.finalize()
        return vault

    def _key_file(self, wallet: LocalAccount) -> Path:
        path = self._folder / f"{wallet.address}.key"
        path.touch(0o600)
        path.write_text(bytes(wallet.key).hex())
        return path

    @property
    def _options(self) -> list[object]:
        return ["--vault", self._vault.address, "--ethereum", self._chain.url, "--ethereum-chain", self._chain.chain_id]

    def _start(self, command: str, wallet: LocalAccount) -> Child:
        own = ["--key", self._key_file(wallet), "--node", self._anchor.first.socket, "--every", EVERY_SECONDS]
        service = Service(f"vault-{command}", self._program, [command, *self._options, *own], self._folder)
        service.start()
        return service

    def attester(self, validator: Validator, key: Path) -> Child:
        """Not yet started."""
        own = ["--key", key, "--socket", validator.socket, "--every", f"{EVERY_SECONDS}s"]
        arguments = ["vault", "attest", *self._options, *own]
        return Service(f"vault-attester-{validator.name}", validator.program, arguments, self._folder)

    def fund(self, account: str, amount: int) -> None:
        """Deposits, and waits for the credit."""

        def cash() -> Decimal:
            status, body = self._anchor.first.request(f"/v1/accounts/{account}")
            require(status in (200, 404), f"the observer answers with {status} for account {account}: {body!r}")
            return Decimal(json.loads(body)["balances"]["USD"] if status == 200 else 0)

        credited = cash() + amount
        self._vault.deposit(account, amount)
        self._chain.finalize()
        eventually("a deposit's credit", lambda: cash() == credited, pause=1)

    def step(self) -> float:
        """Deposits, withdraws the same amount, and waits until it is paid and closed."""
        anchor, paid = self._anchor, self._chain.token_balance(self._wallet)
        self.fund(self._account, AMOUNT)
        began = time.monotonic()
        anchor.ask("withdraw", "--amount", AMOUNT, "--destination", self._wallet, "--key", USER, "--timeout", "90s")
        eventually("a payment", lambda: self._chain.token_balance(self._wallet) > paid, pause=2)
        self._waits.append(time.monotonic() - began)
        require(self._chain.token_balance(self._wallet) == paid + AMOUNT * USD, "the vault paid another amount")
        return 10

    def finish(self, group_key: str) -> list[Verdict]:
        """Makes one more round trip, which needs the last key."""
        self.step()
        node = self._anchor.first
        eventually("all withdrawals to close", lambda: node.get("/v1/withdrawals").get("withdrawals") == [], pause=2)
        key = self._vault.functions.network().call()[1].hex()
        return [
            Verdict("vault: round trips", len(self._waits), None),
            Verdict("vault: slowest payment", max(self._waits), None, "s"),
            Verdict("vault: on another key", differences("the vault's key", group_key, key), 0),
            Verdict("vault: frozen", int(self._vault.is_frozen()), 0),
        ]
