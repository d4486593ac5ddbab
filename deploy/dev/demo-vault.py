#!/usr/bin/env python3
"""Takes USDC from one wallet through the vault and a trade to another wallet, on a local network and a local Ethereum.

It checks each step, and stops everything it started. `make demo-vault` builds first, and runs it with the Python that
has the vault's tools. KEEP=1 leaves the directory, with its logs.
"""

import json
import os
import subprocess
import sys
from contextlib import ExitStack
from decimal import Decimal
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/EndToEnd/Vault"))

from artifacts import ROOT, released_vault
from demos import NOVATION, DemoFailure, Network, ask, await_condition, check, demonstrate, say
from eth_account.signers.local import LocalAccount
from local_chain import USD, LocalChain

DEPOSIT: int = 10_000
CALL: str = "BTC-22APR26-100000-C"
PREMIUM: int = 3_150
DISPUTE_SECONDS: int = 3
VAULT_PROGRAM: tuple[str, ...] = (sys.executable, "-B", "-m", "novation.vault")


class Demo:
    def __init__(self, network: Network, chain: LocalChain, cleanup: ExitStack) -> None:
        self.network: Network = network
        self.chain: LocalChain = chain
        self.cleanup: ExitStack = cleanup
        self.folder: Path = network.directory.parent
        self.guardian, self.deployer, self.watcher, self.payer, self.carols_wallet, self.bobs_wallet = chain.accounts[
            :6
        ]
        self.on_chain: tuple[str, ...] = ("--ethereum-chain", str(chain.chain_id))
        self.vault: str = ""
        self.services: list[subprocess.Popen[bytes]] = []
        # Both programs take the vault and the Ethereum node from the environment.
        os.environ.update(NOVATION_ETHEREUM=chain.url, PYTHONPATH=str(ROOT / "Sources/SDK/Python"))

    def run(self) -> None:
        self.set_up()
        carol: Any = ask("key", "new", "carol", "--unencrypted", "--keystore", self.network.directory / "keys")
        self.deposit(carol["address"])
        self.withdraw(self.trade())

        say("anybody can compare the vault's reserves with the network's books")
        self.network.show("vault", "status", *self.on_chain)
        status: Any = self.status()
        check(status["balance"] == status["held"], "the vault has exactly what the books hold")
        are_running: bool = all(service.poll() is None for service in self.services)
        check(are_running and not status["frozen"], "every service still runs, and the watcher has frozen nothing")

    # The operators

    def set_up(self) -> None:
        say(f"four validators, and an Ethereum with a stand-in for USDC, under {self.folder}")
        print("Finality and the dispute period take seconds here. In production they take 15 and 10 minutes.")
        options: tuple[str, ...] = ("--vault", "--clock-start", "2026-03-25T09:00Z", "--detach")
        devnet: Any = ask("devnet", "up", *options, "--dir", self.network.directory, progress=True)
        await_condition("the group key", lambda: bool(self.network.ask("status").get("groupKey")))

        say("the operators deploy the vault, open it, and pay in the funds of the genesis")
        made: Any = self.deploy()
        self.vault = os.environ["NOVATION_VAULT"] = made["vault"]
        self.chain.transact(self.guardian, self.chain.contract(self.vault, released_vault()).functions.thaw())
        self.chain.mint(self.vault, int(Decimal(made["owed"]) * USD))
        self.chain.finalize()
        print(f"the vault is {self.vault}, and gets {Decimal(made['owed']):,.0f} USDC")
        check(self.status()["groupKey"] == self.network.ask("status")["groupKey"], "it trusts the network's group key")

        say("each validator starts an attester, and one also starts a payer and a watcher")
        for name, wallet in (("pay", self.payer), ("watch", self.watcher)):
            own = ("--key", self.key_file(wallet), "--node", self.network.socket, "--every", 1)
            self.start(name, *VAULT_PROGRAM, name, *own)
        for node in devnet["nodes"]:
            key: Any = ask(
                "key", "new", f"attester-{node['name']}", "--unencrypted", "--keystore", self.folder / "keys"
            )
            identity: Path = Path(node["home"]) / "identity.key"
            self.network.ask("validator", "attestation-key", "set", key["publicKey"], "--key", identity)
            attest = ("vault", "attest", "--key", key["path"], "--socket", node["socket"], "--every", "1s")
            self.start(key["name"], NOVATION, *attest)
        print("From here on, no operator takes a step.")

    def deploy(self) -> Any:
        words: tuple[object, ...] = (
            *("deploy", *self.on_chain, "--node", self.network.socket, "--key", self.key_file(self.deployer), "--json"),
            *("--token", self.chain.token.address, "--guardian", self.guardian.address),
            *("--freezer", self.watcher.address, "--overflow-account", self.network.account("maker1")["account"]),
            *("--daily-limit", 10_000_000, "--dispute-period", DISPUTE_SECONDS, "--allow-weak-terms"),
        )
        done = subprocess.run([*VAULT_PROGRAM, *map(str, words)], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise DemoFailure(f"`novation-vault deploy` failed\n{done.stderr}")
        return json.loads(done.stdout)

    def key_file(self, wallet: LocalAccount) -> Path:
        path: Path = self.folder / f"{wallet.address}.key"
        path.touch(0o600)
        path.write_text(bytes(wallet.key).hex())
        return path

    def start(self, name: str, *command: object) -> None:
        with (self.folder / f"{name}.log").open("w") as log:
            process = subprocess.Popen([*map(str, command), *self.on_chain], stdout=log, stderr=log)
        self.services.append(process)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)

    def status(self) -> Any:
        return self.network.ask("vault", "status", *self.on_chain)

    # The traders

    def deposit(self, account: str) -> None:
        say(f"carol has {DEPOSIT:,} USDC in her wallet, and asks how to deposit them")
        self.chain.mint(self.carols_wallet.address, DEPOSIT * USD)
        command: tuple[object, ...] = ("vault", "deposit", "--account", account, "--amount", DEPOSIT, *self.on_chain)
        self.network.show(*command)

        say("her wallet sends both calls")
        self.chain.stall_finality()
        for call in self.network.ask(*command)["calls"]:
            self.chain.transact(self.carols_wallet, {"to": call["to"], "data": call["data"]})
        check(self.chain.token_balance(self.carols_wallet.address) == 0, "the USDC has left her wallet")
        is_waiting: bool = Decimal(self.status()["depositsUnderWay"]) == DEPOSIT
        check(is_waiting, "it is not credited while Ethereum could still undo the deposit")

        say("Ethereum finalizes the deposit, and a quorum of attesters tells the network")
        self.chain.resume_finality()
        await_condition("the deposit", lambda: self.status()["nextDeposit"] == 2)
        check(self.network.cash("carol") == DEPOSIT, f"carol has {DEPOSIT:,} USD in her new account")

    def trade(self) -> Decimal:
        """Returns what Bob has received, after his fee."""
        say("she buys a call from bob")
        before: Decimal = self.network.cash("bob")
        self.network.trade("carol", "bob", "0.5", CALL, str(2 * PREMIUM))
        received: Decimal = self.network.cash("bob") - before
        check(self.network.positions("carol") == {CALL: Decimal("0.5")}, "she holds the call")
        is_paid: bool = 0 < received <= PREMIUM <= DEPOSIT - self.network.cash("carol")
        check(is_paid, f"she has paid {PREMIUM:,} USD for it, of which bob has {received:,} after his fee")
        return received

    def withdraw(self, amount: Decimal) -> None:
        say("bob withdraws the premium to his own wallet")
        wallet: str = self.bobs_wallet.address
        (number,) = self.network.ask("withdraw", "--amount", amount, "--destination", wallet, "--key", "bob")[
            "withdrawals"
        ]
        print(f"withdrawal {number} is {amount:,} USD to {wallet}")

        say("the payer sends the network's proof to the vault, and has it pay after the dispute period")
        await_condition("the payment", lambda: self.chain.token_balance(wallet) > 0)
        events = self.chain.contract(self.vault, released_vault()).events
        (request,), (payment,) = events.Requested.get_logs(from_block=0), events.Paid.get_logs(from_block=0)
        print(f"the vault verified the validators' signature in block {request['blockNumber']}")
        paid_at: int = self.chain.web3.eth.get_block(payment["blockNumber"])["timestamp"]
        check(
            paid_at >= request["args"]["ready_at"],
            f"it paid in block {payment['blockNumber']}, after the dispute period",
        )
        check(self.chain.token_balance(wallet) == amount * USD, f"bob's wallet has exactly {amount:,} USDC")
        await_condition("the withdrawal to close", lambda: not Decimal(self.status()["payoutsUnderWay"]))
        print("the attesters have told the network, and the withdrawal is closed")


def run(network: Network) -> None:
    with ExitStack() as cleanup:
        Demo(network, cleanup.enter_context(LocalChain()), cleanup).run()


if __name__ == "__main__":
    sys.exit(demonstrate(run, "network"))
