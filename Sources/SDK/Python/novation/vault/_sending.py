"""Prices, signs and sends Ethereum transactions. Fees are in wei for each unit of gas (EIP-1559)."""

import time
from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from typing import Self, TypeVar

from .._documents import Document
from .._errors import NotSent, ReadError
from ._errors import OutcomeUnknown, Refused
from ._ethereum import Block, Call, Ethereum, quantity
from ._library import keccak
from ._wallet import Wallet

T = TypeVar("T")

GWEI: int = 10**9
POLL_SECONDS: float = 0.5

# With these words, a node says that it has not taken a transaction. After any other error it may have passed it on.
# They are those of geth, Reth and Nethermind. The last three come from Nethermind's older releases.
_REFUSALS: dict[str, str] = {
    "underpriced": "underpriced",
    "insufficient funds": "insufficientFunds",
    "intrinsic gas too low": "refused",
    "exceeds block gas limit": "refused",
    "exceeds the configured cap": "feeCap",
    "gas limit too high": "refused",
    "gas limit reached": "refused",
    "exceeds max transaction gas limit": "refused",
    "below minimum": "underpriced",
    "txpool is full": "underpriced",
    "node is syncing": "refused",
    "in-flight transaction limit": "refused",
    "replacementnotallowed": "underpriced",
    "feetoolow": "underpriced",
    "insufficientfunds": "insufficientFunds",
}
_RESEND_SECONDS: int = 15


@dataclass(frozen=True)
class Fees:
    # What the block's proposer gets, and the most that is paid for that and the base fee together.
    tip: int
    most: int

    @classmethod
    def usual(cls, ethereum: Ethereum, block: Block) -> Self:
        """They last until the base fee has doubled, which takes at least six blocks."""
        tip = max(1, ethereum.ask("eth_maxPriorityFeePerGas", [], quantity))
        return cls(tip, 2 * block.base_fee + tip)

    def outbidding(self, earlier: "Fees") -> "Fees":
        """A node replaces a waiting transaction only if both fees are a tenth higher. These are a quarter higher."""
        return Fees(max(self.tip, earlier.tip * 5 // 4 + 1), max(self.most, earlier.most * 5 // 4 + 1))

    def capped(self, ceiling: int) -> "Fees":
        return Fees(min(self.tip, ceiling), min(self.most, ceiling))


@dataclass(frozen=True)
class Signed:
    data: bytes

    @property
    def hash(self) -> str:
        return "0x" + keccak(self.data).hex()


def ether(wei: int) -> str:
    return f"{Decimal(wei).scaleb(-18):.6f} ETH"


def gas_limit(ethereum: Ethereum, wallet: Wallet, call: Call) -> int:
    """Simulates the call, and raises `Refused` if it would revert.

    The state may change before the call executes, so that it must fill one more storage slot. What that costs is up to
    Ethereum's forks, so the margin is a share of the estimate. Unused gas is not paid for. A creation depends on no
    state, and must stay below the limit of a transaction.
    """
    estimate = ethereum.estimate_gas(call, wallet.address)
    return estimate * 11 // 10 if call.to is None else estimate * 5 // 2


def sign(ethereum: Ethereum, wallet: Wallet, call: Call, nonce: int, gas: int, fees: Fees) -> Signed:
    fields = {"chainId": ethereum.chain_id, "nonce": nonce, "to": call.to or b"", "value": 0, "data": call.data}
    return Signed(wallet._sign({**fields, "gas": gas, "maxPriorityFeePerGas": fees.tip, "maxFeePerGas": fees.most}))


def send(ethereum: Ethereum, transaction: Signed) -> None:
    """Raises `NotSent` if the node has certainly refused it. After a `ReadError`, it may execute nevertheless."""
    try:
        ethereum.ask("eth_sendRawTransaction", ["0x" + transaction.data.hex()], str)
    except ReadError as error:
        answer = str(error).lower() if error.code == "rpcError" else ""
        for words, code in _REFUSALS.items():
            if words in answer:
                advice = ": wait for cheaper gas, or raise the node's cap on fees" if code == "feeCap" else ""
                raise NotSent(f"{error}{advice}", code) from None
        if "alreadyknown" not in answer.replace(" ", ""):
            raise


def transact(ethereum: Ethereum, wallet: Wallet, call: Call, read: Callable[[Document], T], timeout: float) -> T:
    """Signs once, and waits until a block has the transaction. Returns what `read` finds in its receipt.

    Raises `OutcomeUnknown` if it may have executed. After any other `NovationError` it has had no effect.
    """
    nonce = ethereum.nonce(wallet.address)
    # That may be an earlier attempt at this very deposit. Nothing later could execute before it anyway.
    if ethereum.nonce(wallet.address, "pending") > nonce:
        raise NotSent(f"an earlier transaction of {wallet.address} is still waiting for a block", "pending")
    gas = gas_limit(ethereum, wallet, call)
    fees = Fees.usual(ethereum, ethereum.block())
    if ethereum.balance(wallet.address) < gas * fees.most:
        message = f"{wallet.address} needs {ether(gas * fees.most)} for the gas of {call.what}"
        raise NotSent(message, "insufficientFunds")
    transaction = sign(ethereum, wallet, call, nonce, gas, fees)
    try:
        return _outcome(ethereum, call, transaction, read, time.monotonic() + timeout)
    except KeyboardInterrupt as interrupt:
        interrupt.add_note(str(OutcomeUnknown(call.what, transaction.hash, "the wait was interrupted")))
        raise


def _outcome(ethereum: Ethereum, call: Call, transaction: Signed, read: Callable[[Document], T], deadline: float) -> T:
    def read_receipt(receipt: Document | None) -> list[T]:
        if receipt is None:
            return []
        if receipt["transactionHash"].lower() != transaction.hash:
            raise ValueError("this is the receipt of another transaction")
        if quantity(receipt["status"]) == 0:
            raise Refused(f"{call.what} has reverted in transaction {transaction.hash}", "reverted")
        return [read(receipt)]

    reason = "no block has it yet"
    is_first, resend_at = True, time.monotonic()
    while True:
        try:
            # A node may drop a transaction, and the same bytes can execute only once.
            if time.monotonic() >= resend_at:
                resend_at = time.monotonic() + _RESEND_SECONDS
                send(ethereum, transaction)
            for result in ethereum.ask("eth_getTransactionReceipt", [transaction.hash], read_receipt):
                return result
        except (NotSent, ReadError) as error:
            # The refusal of a repetition says nothing about the first copy.
            if is_first and isinstance(error, NotSent):
                raise
            reason = str(error)
        if time.monotonic() >= deadline:
            raise OutcomeUnknown(call.what, transaction.hash, reason)
        is_first = False
        time.sleep(POLL_SECONDS)
