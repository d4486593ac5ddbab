"""Freezes the vault, at any price that the key can pay and a node accepts."""

from .._errors import NotSent
from ._contract import Contract, Succession
from ._ethereum import Block, Call, Ethereum
from ._log import log
from ._sending import GWEI, Fees, send, sign
from ._wallet import Wallet

# A forger can make a freeze dearer after its estimate, by leaving more storage slots for it to fill. Each costs less
# than the freeze of an open vault, which fills one itself. So this multiple suffices whatever a slot's price is.
_GAS_MULTIPLE: int = 4
_TIP_MIN: int = 2 * GWEI
# By default geth, Reth and Nethermind refuse a transaction that could cost more than one ether.
_FEE_MAX: int = 10**18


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

    def gas_limit(self) -> int:
        """What a freeze would get now, tried out. Raises `Refused` if the vault would not obey this key."""
        gas = _GAS_MULTIPLE * self._ethereum.estimate_gas(self._call, self._wallet.address)
        self._ethereum.call(self._call, bytes, sender=self._wallet.address, gas=gas)
        return gas

    def urgent_fees(self, block: Block) -> Fees:
        tip = max(_TIP_MIN, 2 * Fees.usual(self._ethereum, block).tip)
        return Fees(tip, 4 * block.base_fee + tip)

    def attempt(self, to_roll_back: Succession | None = None) -> Block | None:
        """Returns the latest block if the vault is frozen in it. Otherwise it sends a freeze, so call it again.

        A frozen vault that has followed `to_roll_back` is frozen again.
        Each block that passes raises the fees by a quarter.
        """
        # This nonce replaces whatever the key has waiting. Read after the block, it could be that of a second freeze.
        nonce = self._ethereum.nonce(self._wallet.address)
        block = self._ethereum.block()
        if self._contract.is_frozen(block) and not self._has_followed(to_roll_back, block):
            self._offer = None
            return block
        gas = self.gas_limit()
        fees = self.urgent_fees(block)
        if self._offer:
            offered, offered_after = self._offer
            fees = offered if offered_after == block.hash else fees.outbidding(offered)

        affordable = min(self._ethereum.balance(self._wallet.address), _FEE_MAX) // gas
        while True:
            try:
                self._send(nonce, gas, within(fees, affordable), block)
                return None
            except NotSent as refusal:
                if refusal.code != "underpriced" or within(fees, affordable).tip >= affordable:
                    raise
                fees = Fees(2 * fees.tip + 1, 2 * fees.most + 1)

    def _has_followed(self, succession: Succession | None, block: Block) -> bool:
        return succession is not None and succession in self._contract.disputed_successions(block)

    def _send(self, nonce: int, gas: int, fees: Fees, block: Block) -> None:
        transaction = sign(self._ethereum, self._wallet, self._call, nonce, gas, fees)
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
