"""The transactions that one key sends together, with consecutive nonces."""

from ._ethereum import Block, Call, Ethereum
from ._log import log
from ._sending import Fees, send, sign
from ._wallet import Wallet

# geth keeps this many waiting transactions of one account, even when its pool is full.
BATCH_MAX: int = 16
_STUCK_AFTER_BLOCKS: int = 3


class Batches:
    """The next batch waits until blocks have taken the last. If they take none of it, the next one replaces it."""

    def __init__(self, ethereum: Ethereum, wallet: Wallet) -> None:
        self._ethereum: Ethereum = ethereum
        self._wallet: Wallet = wallet
        self._first_nonce: int = 0
        self._is_waiting: bool = False
        # The wallet's next nonce, and the number of the block since which its transaction has waited.
        self._waiting_since: tuple[int, int] | None = None
        # The fees and the first call of the batch that may still be waiting.
        self._last_fees: Fees | None = None
        self._last_head: Call | None = None
        # How many transactions the present batch has, and the most that they can cost, in wei.
        self.count: int = 0
        self.cost: int = 0

    def begin(self) -> Block:
        """Returns the latest block. If nothing is waiting, it has the effects of all earlier transactions."""
        self._first_nonce = self._ethereum.nonce(self._wallet.address)
        self._is_waiting = self._ethereum.nonce(self._wallet.address, "pending") > self._first_nonce
        self.count = self.cost = 0
        if not self._is_waiting:
            self._waiting_since = self._last_fees = self._last_head = None
        return self._ethereum.block()

    def must_wait(self, block: Block) -> bool:
        """Whether the last batch is waiting, and blocks have not ignored it for long."""
        if not self._is_waiting:
            return False
        if self._waiting_since is None or self._waiting_since[0] != self._first_nonce:
            self._waiting_since = self._first_nonce, block.number
        return block.number < self._waiting_since[1] + _STUCK_AFTER_BLOCKS

    def has_sent_first(self, call: Call) -> bool:
        return call == self._last_head

    def replacing(self, fees: Fees) -> Fees:
        """After a restart the last fees are unknown, so the node may refuse some batches until these outbid them."""
        return fees.outbidding(self._last_fees) if self._last_fees else fees

    def add(self, call: Call, gas: int, fees: Fees, what: str) -> None:
        """A failure concerns the key or the node. Let it end the batch, so that it leaves no gap in the nonces."""
        transaction = sign(self._ethereum, self._wallet, call, self._first_nonce + self.count, gas, fees)
        self._last_fees = fees
        send(self._ethereum, transaction)
        log(f"sent {what} in transaction {transaction.hash}")
        if self.count == 0:
            self._last_head = call
        self._waiting_since = None
        self.count += 1
        self.cost += gas * fees.most
