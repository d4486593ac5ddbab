"""What the tests of the Python extra share: a network of one validator, a vault, and the command in this process."""

import atexit
import contextlib
import functools
import io
import itertools
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple, TypeVar
from unittest.mock import patch

from artifacts import ROOT, Artifact, released_vault
from eth_account.typed_transactions.typed_transaction import TypedTransaction
from hexbytes import HexBytes
from local_chain import ETHER, GWEI, USD, LocalChain
from novation import Client, Key, NovationError, ReadError, Trader, Withdraw, address
from novation.vault import Vault, Wallet
from novation.vault._command import main
from novation.vault._contract import Contract
from novation.vault._ethereum import Ethereum
from novation.vault._health import Health
from novation.vault._ledger import Ledger
from novation.vault._payer import Payer, PayerOptions
from novation.vault._service import Duty
from novation.vault._watcher import Watcher
from signed_proofs import Network as Signer
from signed_proofs import header
from vault_forgery import GroupKey, read_shares

T = TypeVar("T")

PATIENCE: int = 120
DISPUTE_SECONDS: int = 100
DAILY_LIMIT: int = 1_000 * USD
# A source belongs to one vault, so each test takes the next. The first one only funds the tests' accounts.
SOURCES: list[str] = ["bank", "usdc-vault", *(f"usdc-vault-{number}" for number in range(2, 16))]
PAYEE: str = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"


def until(find: Callable[[], T | None], what: str) -> T:
    deadline = time.monotonic() + PATIENCE
    while not (found := find()):
        if time.monotonic() > deadline:
            raise AssertionError(f"gave up waiting for {what}")
        time.sleep(0.05)
    return found


def without_resource_warnings() -> contextlib.AbstractContextManager[None]:
    """httpcore leaves the socket of a failed connection to the garbage collector, whose warning would be in a log."""
    return warnings.catch_warnings(action="ignore", category=ResourceWarning)


class Outcome(NamedTuple):
    code: int
    output: str
    errors: str


def command(*arguments: object, **environment: str) -> Outcome:
    """Runs `novation-vault` without a new process, because importing web3 takes a second."""
    output, errors = io.StringIO(), io.StringIO()
    with (
        patch.object(sys, "argv", ["novation-vault", *map(str, arguments)]),
        patch.dict(os.environ, environment, clear=True),
        contextlib.redirect_stdout(output),
        contextlib.redirect_stderr(errors),
        without_resource_warnings(),
    ):
        try:
            code = main()
        except SystemExit as end:
            code = int(end.code or 0)
    return Outcome(code, output.getvalue(), errors.getvalue())


def write_key(path: Path, secret: bytes) -> Path:
    path.touch(mode=0o600)
    path.write_text(secret.hex())
    return path


@functools.cache
def vault_of_0_6_0() -> Artifact:
    """Its code is in the recording of that release's Ethereum. Today's ABI only adds to its own."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([ROOT / "Tests/Compatibility/unpack.sh", "6", folder, "vaulted/ethereum.json"], check=True)
        history = json.loads(Path(folder, "vaulted/ethereum.json").read_text())
    longest = max((transaction for block in history for transaction in block["transactions"]), key=len)
    creation = TypedTransaction.from_bytes(HexBytes(longest)).as_dict()["data"]
    return Artifact(released_vault().abi, bytes(creation[:27_756]))


class Network:
    """Its one validator is a quorum, so a single attestation counts."""

    def __init__(self) -> None:
        self.folder: Path = Path(tempfile.mkdtemp(prefix="novation-vault-"))
        atexit.register(shutil.rmtree, self.folder)
        self.socket: str = f"{self.folder}/node/novation.sock"
        self.unused_sources: list[int] = list(range(1, len(SOURCES)))
        self._bank_deposits: itertools.count[int] = itertools.count(1)
        with socket.create_server(("127.0.0.1", 0)) as probe:
            listen = f"127.0.0.1:{probe.getsockname()[1]}"
        key = json.loads(self._run("init", "--home=node", "--unencrypted", f"--listen={listen}", "--json"))["publicKey"]
        roles = (f"--custodian={key}", f"--listing-authority={key}", f"--validator=solo={key}@{listen}")
        self._run("genesis", "create", "genesis.json", "--name=solo", "--network=test", *roles)
        genesis = self.folder / "genesis.json"
        genesis.write_text(json.dumps(json.loads(genesis.read_text()) | {"custody": {"sources": SOURCES}}))
        self._run("genesis", "install", "genesis.json", "--home=node")

        start = [os.environ["NOVATION_EXECUTABLE"], "start", f"--config={self.folder}/node/novation.toml"]
        process = subprocess.Popen(start, stderr=subprocess.DEVNULL, stdout=subprocess.DEVNULL, env={})
        atexit.register(process.wait)
        atexit.register(process.kill)
        self.client: Client = until(self._connect, "the node")
        self.group_key: str = until(lambda: self.client.status().group_key, "the group key")

    def renew_group_key(self) -> str:
        """Returns the new key once it signs."""
        former = self.group_key
        self._run("validator", "propose", "group-key", "--key=node/keys/identity.key", f"--socket={self.socket}")
        until(lambda: self.client.group_keys().group_key != former, "a new group key")
        height = self.client.status().height
        until(lambda: self.client.status().certified_height > height, "a certificate under the new key")
        self.group_key = self.client.group_keys().group_key or ""
        return self.group_key

    def committee(self) -> Signer:
        """Signs whatever a test wants under the present group key, whose secret is the one validator's share."""
        chain_id = bytes.fromhex(self.client.chain_id)
        keys = map(GroupKey, read_shares(self.folder / "node", chain_id).values())
        return Signer(chain_id, next(key for key in keys if key.public.hex() == self.group_key))

    def attest(self, *arguments: object) -> None:
        self._run("attest", *map(str, arguments), "--key=node/keys/identity.key", f"--socket={self.socket}")

    def credit(self, source: int, number: int, account: str, dollars: int) -> None:
        terms = (f"--source={SOURCES[source]}", f"--number={number}", f"--amount={dollars}")
        self.attest("deposit", *terms, f"--account={address(account)}")

    def new_trader(self, dollars: int) -> Trader:
        """It is not strict, so it also signs withdrawals that no vault pays."""
        trader = Trader(self.client, Key(os.urandom(32)))
        trader.strict = False
        self.credit(0, next(self._bank_deposits), trader.account, dollars)
        return trader

    def _connect(self) -> Client | None:
        with contextlib.suppress(ReadError):
            return Client(self.socket, timeout=PATIENCE)
        return None

    def _run(self, *arguments: str) -> str:
        line = [os.environ["NOVATION_EXECUTABLE"], *arguments]
        environment = {"HOME": str(self.folder)}
        done = subprocess.run(line, capture_output=True, text=True, timeout=PATIENCE, cwd=self.folder, env=environment)
        if done.returncode != 0:
            raise AssertionError(f"{arguments} ended with {done.returncode}: {done.stderr}")
        return done.stdout


@functools.cache
def shared_network() -> Network:
    return Network()


class VaultCase(unittest.TestCase):
    """Each test has an Ethereum of its own, which makes and finalizes blocks only when it is told to."""

    def setUp(self) -> None:
        self.enterContext(without_resource_warnings())
        # Clients remember the successions that they have followed.
        self.folder: Path = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(patch.dict(os.environ, XDG_DATA_HOME=str(self.folder)))
        self.network: Network = shared_network()
        if not self.network.unused_sources:
            shared_network.cache_clear()
            self.network = shared_network()
        self.source: int = self.network.unused_sources.pop(0)
        self.trader: Trader = self.network.new_trader(200_000)
        self.chain: LocalChain = self.enterContext(LocalChain(block_seconds=None))
        self.chain.stall_finality()
        self.guardian, self.freezer, self.user, self.payer = self.chain.accounts[:4]
        self.wallet: Wallet = Wallet(bytes(self.user.key))
        self.health: Health = Health()
        self.log: io.StringIO = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def create_vault(self, group_key: str | None = None, artifact: Artifact | None = None) -> str:
        """It holds exactly what the books do. Returns the hash of the transaction that created it."""
        network = (bytes.fromhex(self.network.client.chain_id), bytes.fromhex(group_key or self.network.group_key))
        roles = (bytes.fromhex(self.trader.account), self.guardian.address, [self.freezer.address])
        terms = (self.chain.token.address, self.source, network, *roles, DAILY_LIMIT, DISPUTE_SECONDS, 60)
        self.attach(self.chain.deploy(self.guardian, artifact or released_vault(), *terms).address)
        transaction = self.chain.node.head.included[0].transaction.hash
        self.chain.transact(self.guardian, self.vault.functions.thaw())
        self.chain.mint(self.vault.address, Ledger(self.network.client).books(self.source).held)
        self.chain.finalize()
        return "0x" + transaction.hex()

    def attach(self, vault: str) -> None:
        self.vault: Any = self.chain.contract(vault, released_vault())
        self.contract: Contract = Contract(Ethereum(self.chain.url, self.chain.chain_id), vault)

    def deploy(self, *options: str, override: tuple[str, ...] = ("--allow-weak-terms",)) -> Outcome:
        """The options replace the usual ones of the same names."""
        usual = (
            f"--node={self.network.socket}",
            f"--key={write_key(self.folder / 'key', bytes(self.user.key))}",
            f"--token={self.chain.token.address}",
            f"--guardian={self.guardian.address}",
            "--daily-limit=5000.5",
            f"--overflow-account={self.trader.account}",
            f"--source={SOURCES[self.source]}",
        )
        by_name = {option.partition("=")[0]: option for option in (*usual, *options)}
        arguments = (*self.ethereum_options(), "--freezer", self.freezer.address, PAYEE, *by_name.values(), *override)
        return command("deploy", *arguments, XDG_DATA_HOME=str(self.folder))

    def verify(self, vault: str, transaction: str) -> Outcome:
        return command("verify", *self.ethereum_options(), f"--vault={vault}", f"--transaction={transaction}")

    def connect(self, timeout: float = PATIENCE) -> Vault:
        client, chain = self.network.client, self.chain
        return Vault(client, chain.url, self.vault.address, ethereum_chain=chain.chain_id, timeout=timeout)

    def ethereum_options(self) -> list[str]:
        return [f"--ethereum={self.chain.url}/v3/private-api-key", f"--ethereum-chain={self.chain.chain_id}"]

    def mine_each_transaction(self, warp: int = 0) -> None:
        """`warp` seconds pass after each."""

        def mine(request: dict[str, Any], reply: dict[str, Any]) -> dict[str, Any]:
            if request["method"] == "eth_sendRawTransaction":
                self.chain.mine()
                if warp:
                    self.chain.warp(warp)
            return reply

        self.chain.endpoint.alter = mine

    def withdraw(self, dollars: int, destination: str = PAYEE) -> int:
        return self.trader.submit(Withdraw(dollars, destination, self.source), lifetime=PATIENCE).withdrawals[0]

    def record(self, number: int) -> bytes:
        proof = self.network.client.get(f"/v1/withdrawals/{number}", proof=True)["proof"]
        return bytes.fromhex(proof["records"][0]["value"])

    def request_as(self, committee: Signer, number: int, record: bytes) -> None:
        """Signs a state that has only this record, as a forger could, and has the vault accept it."""
        proof = committee.prove_record(number, record, header(2**62, version=6), path_length=0)
        # A fixed limit saves the slow estimate.
        data = self.vault.encode_abi("request", [proof])
        self.chain.transact(self.user, {"to": self.vault.address, "data": data, "gas": 3_000_000})

    def is_frozen(self) -> bool:
        return bool(self.vault.functions.frozen().call())

    def problems(self) -> set[str]:
        return {kind for kind, count in self.health.counts().items() if count}


class ServiceCase(VaultCase):
    """Calls the passes of a payer and of a watcher one at a time. Both reach the node through `link`."""

    def setUp(self) -> None:
        super().setUp()
        # A test can remove it, or point it elsewhere.
        self.link: Path = self.folder / "node.sock"
        self.link.symlink_to(self.network.socket)

    def start_payer(self, pause: float = 0, daily_gas: int = ETHER) -> None:
        options = PayerOptions(least=15 * USD, highest_gas_price=20 * GWEI, daily_gas=daily_gas, pause=pause)
        self.service: Payer = Payer(self.contract, str(self.link), Wallet(bytes(self.payer.key)), options, self.health)

    def sent_in_a_pass(self) -> list[tuple[str, int]]:
        start = self.log.tell()
        self.attempt(*self.service.duties())
        lines = re.findall(r"^sent (\w+) for withdrawal (\d+)", self.log.getvalue()[start:], re.MULTILINE)
        return [(step, int(number)) for step, number in lines]

    def start_watcher(self) -> None:
        watcher = Watcher(self.contract, str(self.link), Wallet(bytes(self.freezer.key)), self.health)
        self.duties: list[Duty] = watcher.duties(0)

    def perform(self, *names: str) -> None:
        """By default all duties of the watcher, and then the chain makes a block."""
        for duty in self.duties:
            if duty.name in names or not names:
                self.attempt(duty)
        if not names:
            self.chain.mine()

    def attempt(self, duty: Duty) -> None:
        """Unlike a service, it lets an unexpected exception through."""
        try:
            duty.perform()
            self.health.clear(duty.name)
        except NovationError as error:
            self.health.note_failure(duty.name, error)
