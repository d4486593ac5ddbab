"""What a receipt's proof settles about a transaction. Each check raises `ProofError`."""

from ._documents import Document, Receipt
from ._errors import ProofError, malformed_as
from ._records import is_admitted
from ._transaction import Transaction
from ._trees import require
from ._verifier import Verifier, inclusion_of
from ._wire import DOLLARS, from_units

# Anybody can submit a copy of a transaction that has executed, and prove that the copy was rejected like this.
_REJECTIONS_OF_COPIES: frozenset[str] = frozenset({"nonceUsed", "nonceOutOfWindow", "expired"})


def may_be_of_copy(receipt: Receipt) -> bool:
    """An expired or used firm quote has such a code too, but is refused after the transaction was admitted."""
    return receipt.rejection in _REJECTIONS_OF_COPIES and receipt.envelope is None and not _shows_admission(receipt)


def answered(receipt: Receipt, sent: Transaction, verifier: Verifier) -> Receipt:
    """For the sender, whose repeated client ID is answered with the receipt of the first transaction."""
    _check_outcome(receipt, verifier)
    if receipt.transaction != sent.hash:
        first = _signed(receipt)
        require(first is not None and sent.repeats(first), "this is the receipt of another transaction")
        # One that was not admitted has left the client ID free, and could be anybody's imitation.
        require(_shows_admission(receipt), "this is the rejection of another transaction")
    return _with_signed_transfers(receipt, sent) or receipt


def looked_up(document: Document, verifier: Verifier) -> Receipt:
    """For a reader who may not know what the transaction asked. Its payments stay only if the proof shows them."""
    receipt = Receipt.read(document)
    _check_outcome(receipt, verifier)
    signed = _signed(receipt)
    return (signed and _with_signed_transfers(receipt, signed)) or _with_payments(receipt, [])


def _check_outcome(receipt: Receipt, verifier: Verifier) -> None:
    verifier.receipt(receipt.document, receipt.transaction)
    require(
        not may_be_of_copy(receipt),
        f"a copy was rejected as {receipt.rejection}, but the transaction may have executed before",
    )


def _shows_admission(receipt: Receipt) -> bool:
    """Whether its proof shows that the transaction has used up its nonce and its client ID."""
    try:
        with malformed_as(ProofError, "the receipt"):
            return is_admitted(bytes.fromhex(inclusion_of(receipt.document)["outcome"]))
    except ProofError:
        return False


def _signed(receipt: Receipt) -> Transaction | None:
    """The receipt's transaction, if its proof carries that."""
    text = inclusion_of(receipt.document).get("signed")
    signed = Transaction(bytes.fromhex(text)) if text else None
    return signed if signed and signed.hash == receipt.transaction else None


def _with_signed_transfers(receipt: Receipt, signed: Transaction) -> Receipt | None:
    """The receipt with the payments that were signed and have executed. None unless all actions are transfers."""
    rows: list[Document] = [
        {
            "action": index,
            "kind": "transfer",
            "amount": f"{from_units(amount, DOLLARS):.{DOLLARS}f}",
            "account": signed.account,
            "recipient": recipient.hex(),
        }
        for index, (recipient, amount) in enumerate(signed._transfers)
    ]
    executed = [row for row in rows if receipt.rejection is None and row["action"] not in receipt.refused]
    return _with_payments(receipt, executed) if rows else None


def _with_payments(receipt: Receipt, rows: list[Document]) -> Receipt:
    document = {name: value for name, value in receipt.document.items() if name != "payments"}
    return Receipt.read({**document, "payments": rows} if rows else document)
