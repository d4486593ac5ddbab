"""How a sent transaction can fail. Of `Rejected`, `NotSent` and `Unknown`, none is a subclass of another."""

from ._documents import Receipt
from ._errors import NovationError
from ._transaction import Transaction


class Rejected(NovationError):
    """The transaction is in a final block, and did not execute. `code` is its rejection code.

    `rule` names the rule that refused, such as `gapAllowance`, where several rules have that code.
    """

    def __init__(self, receipt: Receipt) -> None:
        rule = f" ({receipt.rule})" if receipt.rule else ""
        super().__init__(f"transaction {receipt.transaction} was rejected: {receipt.rejection}{rule}")
        self.receipt: Receipt = receipt
        self.code: str = receipt.rejection or ""
        self.rule: str | None = receipt.rule


class Unknown(NovationError):
    """The transaction may have executed, or still may. Sending `transaction` again is safe.

    `hash` names the receipt to look for. It is that of an earlier envelope if one has used the client ID.
    """

    def __init__(self, reason: str, transaction: Transaction, earlier: str | None = None) -> None:
        self.transaction: Transaction = transaction
        self.hash: str = earlier or transaction.hash
        super().__init__(f"the outcome of transaction {self.hash} is unknown: {reason}")
