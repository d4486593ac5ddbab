"""An Ethereum for tests and the demo: py-evm behind JSON-RPC on loopback, in threads of the caller's process.

    with LocalChain() as chain:
        alice = chain.accounts[0]
        chain.mint(alice.address, 500 * USD)
        chain.transact(alice, chain.token.functions.transfer(chain.accounts[1].address, 20 * USD))
        subprocess.run([program, "--ethereum", chain.url, "--ethereum-chain", str(chain.chain_id)])

Blocks follow the wall clock. What a program sends to `url` waits for the next one, but `transact` makes its own block.

Faults of the chain:

    chain.stall_finality(), chain.resume_finality()
    chain.reorganise()                      replaces the blocks that are not final
    chain.node.holds_transactions = True    blocks stay empty
    chain.node.base_fee = 50 * GWEI
    chain.node.kept_states = 2              older blocks answer as pruned ones do
    chain.node.kept_receipts = 2            the same for receipts and logs
    chain.node.machine.prices = SCHEDULED   the next fork's gas prices, from local_ethereum.prices
    chain.warp(3600)

Faults of a URL. `chain.endpoint` serves `chain.url`, and `chain.add_endpoint()` gives each program one of its own.
They never affect `chain.web3`, which does not use HTTP.

    endpoint.stop(), endpoint.start()       connections are refused in between
    endpoint.http_status = 503
    endpoint.alter = lambda request, reply: reply | {"result": "0x"}
    endpoint.node = chain.fork().node       a lying provider: it shows what happens on the fork
    endpoint.node = chain.node.fork()       a node that has fallen behind: it gets no more blocks
"""

import copy
import json
import threading
import time
from typing import Any, Self, cast

from artifacts import Artifact, compiled
from eth_account import Account
from eth_account.signers.local import LocalAccount
from eth_typing import Address
from eth_utils.address import to_checksum_address
from eth_utils.crypto import keccak
from local_ethereum import protocol
from local_ethereum.endpoint import Endpoint
from local_ethereum.methods import SUGGESTED_TIP
from local_ethereum.node import GWEI, Node
from local_ethereum.prices import DEFAULT, Prices
from web3 import Web3
from web3.contract.contract import Contract, ContractConstructor, ContractFunction
from web3.providers.base import JSONBaseProvider
from web3.types import RPCEndpoint, RPCResponse, TxParams, TxReceipt, Wei

__all__ = ["ETHER", "GWEI", "USD", "Endpoint", "LocalChain"]

USD: int = 10**6
ETHER: int = 10**18
ACCOUNT_COUNT: int = 16
# An estimate runs at the newest block's time. A contract that stores the time writes more in the next block.
GAS_MARGIN: int = 50_000


class LocalChain:
    """Runs from its creation until `close`.

    With `block_seconds` None, only `mine` and `transact` make blocks. A block becomes final with the first one that is
    `finality_seconds` younger, so at first none is.
    """

    def __init__(
        self,
        *,
        block_seconds: float | None = 1,
        finality_seconds: int = 2,
        chain_id: int = 1337,
        seconds_ahead: int = 0,
        prices: Prices = DEFAULT,
    ) -> None:
        self.chain_id: int = chain_id
        # Each has 1,000 ether and no tokens. The keys are the same in every run.
        self.accounts: list[LocalAccount] = [_account(f"account {index}") for index in range(ACCOUNT_COUNT)]
        # It sends the transactions of `mint`, `fund` and the like, so that they use up nobody else's nonce.
        self.issuer: LocalAccount = _account("issuer")
        balances = {_raw(account): 1_000 * ETHER for account in self.accounts} | {_raw(self.issuer): 10**6 * ETHER}
        self.node: Node = Node(chain_id, finality_seconds, balances, seconds_ahead)
        self.node.machine.prices = prices
        self.web3: Web3 = Web3(_DirectProvider(self.node), middleware=[])
        # The stand-in for USDC, contracts/Token.vy.
        self.token: Contract = self.deploy(self.issuer, compiled("Token"))
        self._start(block_seconds)

    def _start(self, block_seconds: float | None) -> None:
        self._block_seconds: float | None = block_seconds
        self._endpoints: list[Endpoint] = []
        self._forks: list[LocalChain] = []
        self.endpoint: Endpoint = self.add_endpoint()
        self.url: str = self.endpoint.url
        self._is_closed: threading.Event = threading.Event()
        self._miner: threading.Thread = threading.Thread(target=self._mine_on_time, daemon=True)
        self._miner.start()

    def close(self) -> None:
        """Also closes its endpoints and its forks."""
        self._is_closed.set()
        self._miner.join()
        for endpoint in self._endpoints:
            endpoint.close()
        for fork in self._forks:
            fork.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    # Transactions

    def transact(self, sender: LocalAccount, action: ContractFunction | ContractConstructor | TxParams) -> TxReceipt:
        """Sends a transaction, and makes a block with it.

        `action` may be a dictionary with `to`, `data` or `value`. If it would revert, this raises web3's
        ContractLogicError and sends nothing.
        """
        with self.node.lock:
            transaction_hash = self.send(sender, action)
            self.mine()
            receipt = self.web3.eth.get_transaction_receipt(Web3.to_hex(transaction_hash))
        if receipt["status"] != 1:
            raise RuntimeError(f"transaction {transaction_hash.hex()} failed, although its gas could be estimated")
        return receipt

    def send(self, sender: LocalAccount, action: ContractFunction | ContractConstructor | TxParams) -> bytes:
        """Leaves the transaction in the pool, and returns its hash. A dictionary may also set nonce, gas and fees."""
        with self.node.lock:
            defaults: TxParams = {
                "from": sender.address,
                "chainId": self.chain_id,
                "nonce": self.web3.eth.get_transaction_count(sender.address, "pending"),
                "maxFeePerGas": Wei(2 * max(self.node.base_fee, self.node.head.base_fee) + SUGGESTED_TIP),
                "maxPriorityFeePerGas": Wei(SUGGESTED_TIP),
            }
            fields = defaults | action if isinstance(action, dict) else action.build_transaction(defaults)
            if not isinstance(action, dict):
                fields["gas"] += GAS_MARGIN
            elif "gas" not in fields:
                fields["gas"] = self.web3.eth.estimate_gas(fields) + (GAS_MARGIN if "data" in fields else 0)
            signed = sender.sign_transaction(cast(dict[str, Any], fields))
            return bytes(self.web3.eth.send_raw_transaction(signed.raw_transaction))

    def deploy(self, sender: LocalAccount, artifact: Artifact, *arguments: object) -> Contract:
        factory = self.web3.eth.contract(abi=artifact.abi, bytecode=artifact.bytecode)
        address = self.transact(sender, factory.constructor(*arguments))["contractAddress"]
        assert address is not None
        return self.contract(address, artifact)

    def contract(self, address: str, artifact: Artifact) -> Contract:
        """For a vault that a program has deployed: `chain.contract(address, artifacts.released_vault())`."""
        return self.web3.eth.contract(to_checksum_address(address), abi=artifact.abi)

    def fund(self, address: str, wei: int = 10 * ETHER) -> None:
        self.transact(self.issuer, {"to": to_checksum_address(address), "value": Wei(wei)})

    # The token. Amounts are in millionths of a dollar.

    def mint(self, address: str, amount: int) -> None:
        self.transact(self.issuer, self.token.functions.mint(to_checksum_address(address), amount))

    def token_balance(self, address: str) -> int:
        return int(self.token.functions.balanceOf(to_checksum_address(address)).call())

    def set_blacklisted(self, address: str, is_blacklisted: bool = True) -> None:
        self.transact(self.issuer, self.token.functions.set_blacklisted(to_checksum_address(address), is_blacklisted))

    def set_paused(self, is_paused: bool = True) -> None:
        self.transact(self.issuer, self.token.functions.set_paused(is_paused))

    def set_fee(self, amount: int) -> None:
        self.transact(self.issuer, self.token.functions.set_fee(amount))

    # Blocks

    def mine(self) -> None:
        self.node.mine()

    def warp(self, seconds: int) -> None:
        """Moves Ethereum's clock ahead of the wall clock for good, and makes a block."""
        with self.node.lock:
            self.node.seconds_ahead += seconds
            self.mine()

    def finalize(self) -> None:
        """Makes every block final at once, even while finality is stalled."""
        self.node.finalize()

    def stall_finality(self) -> None:
        with self.node.lock:
            self.node.is_finality_stalled = True

    def resume_finality(self) -> None:
        self.node.is_finality_stalled = False

    def reorganise(self, depth: int | None = None, *, keep_transactions: bool = False) -> list[bytes]:
        """Replaces the newest `depth` blocks by empty ones, and returns the hashes of the transactions that they had.

        By default those are all blocks that are not final, so call `finalize` after setting up. The transactions are
        dropped, or with `keep_transactions` return to the pool.
        """
        return [entry.transaction.hash for entry in self.node.reorganise(depth, keep_transactions)]

    # Other views

    def add_endpoint(self) -> Endpoint:
        self._endpoints.append(Endpoint(self.node))
        return self._endpoints[-1]

    def fork(self) -> "LocalChain":
        """A chain with the same ID and past, which goes its own way from here and has its own URL."""
        other = copy.copy(self)
        other.node = self.node.fork()
        other.web3 = Web3(_DirectProvider(other.node), middleware=[])
        other.token = other.contract(self.token.address, compiled("Token"))
        other._start(self._block_seconds)
        self._forks.append(other)
        return other

    def _mine_on_time(self) -> None:
        # Blocks come just after multiples of the interval, so that a new block's whole second is the current time.
        while self._block_seconds and not self._is_closed.wait(self._block_seconds - time.time() % self._block_seconds):
            self.mine()


class _DirectProvider(JSONBaseProvider):
    """Hands web3's requests to a node without HTTP."""

    def __init__(self, node: Node) -> None:
        super().__init__()
        self._node: Node = node

    def make_request(self, method: RPCEndpoint, params: Any) -> RPCResponse:
        return cast(RPCResponse, protocol.answer(self._node, json.loads(self.encode_rpc_request(method, params))))


def _account(name: str) -> LocalAccount:
    return cast(LocalAccount, Account.from_key(keccak(text=f"novation test {name}")))


def _raw(account: LocalAccount) -> Address:
    return Address(bytes.fromhex(account.address[2:]))
