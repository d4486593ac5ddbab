"""The Ethereum of test-vault.sh: a local chain on which a network's vault is deployed, and has taken one deposit.

It leaves the keys of a watcher and a payer in FOLDER. When all is final, it adds the file `ready` with the chain's URL
and the vault's address, and serves until it is ended.
"""

import argparse
import json
import secrets
import signal
import subprocess
import sys
from pathlib import Path

from artifacts import released_vault
from local_chain import USD, LocalChain


def novation_vault(*arguments: str) -> str:
    command = [sys.executable, "-B", "-m", "novation.vault", *arguments]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def write_secret(path: Path, text: str) -> str:
    path.touch(mode=0o600)
    path.write_text(text + "\n")
    return str(path)


def funded_key(chain: LocalChain, folder: Path, name: str) -> str:
    """Makes NAME.key and NAME.password, and returns the key's address."""
    password = write_secret(folder / f"{name}.password", secrets.token_hex(16))
    address = novation_vault("new-key", str(folder / f"{name}.key"), "--password-file", password)
    chain.fund(address)
    return address


def deploy(chain: LocalChain, folder: Path, node: str, overflow_account: str) -> str:
    """Returns the vault's address."""
    guardian = chain.accounts[0]
    options = {
        "--ethereum": chain.url,
        "--ethereum-chain": str(chain.chain_id),
        "--node": node,
        "--key": write_secret(folder / "deployer.key", guardian.key.hex()),
        "--token": chain.token.address,
        "--guardian": guardian.address,
        "--freezer": funded_key(chain, folder, "vault-watch"),
        "--daily-limit": "10000000",
        "--overflow-account": overflow_account,
    }
    # The guardian is one key here, so that this program can thaw the vault.
    arguments = ["--allow-weak-terms", *(f"{name}={value}" for name, value in options.items())]
    output = novation_vault("deploy", "--json", *arguments)
    vault = str(json.loads(output)["vault"])
    chain.transact(guardian, chain.contract(vault, released_vault()).functions.thaw())
    return vault


def deposit(chain: LocalChain, vault: str, chain_id: str, account: str, amount: int) -> None:
    trader, contract = chain.accounts[1], chain.contract(vault, released_vault())
    chain.mint(trader.address, amount)
    chain.transact(trader, chain.token.functions.approve(contract.address, amount))
    chain.transact(trader, contract.functions.deposit(bytes.fromhex(chain_id), bytes.fromhex(account), amount))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--node", required=True, help="the socket of a node")
    parser.add_argument("--chain", required=True, help="the network's chain ID")
    parser.add_argument("--overflow-account", required=True)
    parser.add_argument("--account", required=True, help="who gets the deposit, in hex")
    parser.add_argument("--amount", type=int, required=True, help="the deposit in USD")
    given = parser.parse_args()
    with LocalChain() as chain:
        vault = deploy(chain, given.folder, given.node, given.overflow_account)
        funded_key(chain, given.folder, "vault-pay")
        deposit(chain, vault, given.chain, given.account, given.amount * USD)
        chain.finalize()
        draft = given.folder / "ready.new"
        draft.write_text(f"{chain.url} {vault}\n")
        draft.replace(given.folder / "ready")
        signal.pause()


if __name__ == "__main__":
    main()
