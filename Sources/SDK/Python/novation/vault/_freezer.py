"""Freezes the vault, at any price that the key can pay."""

from .._errors import NotSent
from ._contract import Contract
from ._ethereum import Block, Call, Ethereum
from ._log import log
from ._sending import GWEI, Fees, send, sign
from ._wallet import Wallet

# About twice what a freeze takes. An estimate could fall short, because a new request makes a freeze dearer.
FREEZE_GAS: int = 150_000
_TIP_MIN: int = 2 * GWEI


def within(fees: Fees, affordable: int) -> Fees:
    """A replacement must raise both fees. So the last offer that the key can make puts all that it has into the tip."""
    return fees if fees.most <= affordable * 4 // 5 else Fees(affordable, affordable)


class Freezer:
    def __init__(self, contract: Contract, wallet: Wallet) -> None:
        self._contract: Contract = contract
        self._ethereum: Ethereum = contract.ethereum
        self._wallet: Wallet = wallet
        self._call: Call = contract.call("freeze")
        # The fees of the last offer, and the hash of the block after which it was made.
        self._offer: tuple[Fees, str] | None = None
        # The hash of the last transaction that a node may have taken.
        self.transaction: str | None = None

    def check_key(self) -> None:
        """Raises `Refused` if the vault would not obey this key."""
        self._ethereum.call(self._call, bytes, sender=self._wallet.address)

    def urgent_fees(self, block: Block) -> Fees:
        tip = max(_TIP_MIN, 2 * Fees.usual(self._ethereum, block).tip)
        return Fees(tip, 4 * block.base_fee + tip)

    def attempt(self) -> Block | None:
        """Returns the latest block if the vault is frozen in it. Otherwise it sends a freeze, so call it again.

        Each block that passes raises the fees by a quarter.
        """
        # This nonce replaces whatever the key has waiting. Read after the block, it could be that of a second freeze.
        nonce = self._ethereum.nonce(self._wallet.address)
        block = self._ethereum.block()
        if self._contract.is_frozen(block):
            self._offer = None
            return block
        self.check_key()
        fees = self.urgent_fees(block)
        if self._offer:
            offered, offered_after = self._offer
            fees = offered if offered_after == block.hash else fees.outbidding(offered)

        affordable = self._ethereum.balance(self._wallet.address) // FREEZE_GAS
        while True:
            try:
                self._send(nonce, within(fees, affordable), block)
                return None
            except NotSent as refusal:
                if refusal.code != "underpriced" or within(fees, affordable).tip >= affordable:
                    raise
                fees = Fees(2 * fees.tip + 1, 2 * fees.most + 1)

    def _send(self, nonce: int, fees: Fees, block: Block) -> None:
        transaction = sign(self._ethereum, self._wallet, self._call, nonce, FREEZE_GAS, fees)
        earlier, self.transaction = self.transaction, transaction.hash
        self._offer = fees, block.hash
        try:
            send(self._ethereum, transaction)
        except NotSent:
            # Fees that a node refuses as too high must not be the base of the next offer.
            self.transaction, self._offer = earlier, None
            raise
        if transaction.hash != earlier:
            log(f"sent freeze in transaction {transaction.hash}")
