"""How a sent transaction can fail. Of `Rejected`, `NotSent` and `Unknown`, none is a subclass of another."""

from decimal import Decimal

from ._documents import Receipt
from ._errors import NovationError
from ._explanations import figures_of, words_of
from ._transaction import Transaction
from .models import RejectionFigures


class Rejected(NovationError):
    """The transaction is in a final block, and did not execute. `code` is its rejection code.

    `rule` names the rule that refused, such as `gapAllowance`, where several rules have that code. `message` and `hint`
    are the node's sentences on why, and on what to do. `tick`, `lot`, `mark_price`, `required_margin`, `equity` and
    `shortfall` are from `figures`, and None unless they explain this rejection. The text has all of these.
    If the gap allowance refused, `deposit` is an amount with which the same request has room.
    """

    def __init__(self, receipt: Receipt) -> None:
        rule = f" ({receipt.rule})" if receipt.rule else ""
        message, hint = words_of(receipt.document.get("error"))
        figures = figures_of(receipt.document)
        explanation = " ".join(filter(None, (message, figures.summary if figures else None, hint)))
        outcome = f"transaction {receipt.transaction} was rejected: {receipt.rejection}{rule}"
        super().__init__(f"{outcome}. {explanation}" if explanation else outcome)
        self.receipt: Receipt = receipt
        self.code: str = receipt.rejection or ""
        self.rule: str | None = receipt.rule
        self.deposit: Decimal | None = receipt.deposit
        self.message: str = message
        self.hint: str = hint
        self.figures: RejectionFigures | None = figures
        self.tick: Decimal | None = figures.tick if figures else None
        self.lot: Decimal | None = figures.lot if figures else None
        self.mark_price: Decimal | None = figures.mark_price if figures else None
        self.required_margin: Decimal | None = figures.required_margin if figures else None
        self.equity: Decimal | None = figures.equity if figures else None
        self.shortfall: Decimal | None = figures.shortfall if figures else None


class Unknown(NovationError):
    """The transaction may have executed, or still may. Sending `transaction` again is safe.

    `hash` names the receipt to look for. It is that of an earlier envelope if one has used the client ID.
    """

    def __init__(self, reason: str, transaction: Transaction, earlier: str | None = None) -> None:
        self.transaction: Transaction = transaction
        self.hash: str = earlier or transaction.hash
        super().__init__(f"the outcome of transaction {self.hash} is unknown: {reason}")
