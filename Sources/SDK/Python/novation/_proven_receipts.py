"""What a receipt's proof settles about a transaction. Each check raises `ProofError`."""

from dataclasses import replace

from ._account_actions import Transfer
from ._actions import encode_actions
from ._documents import Document, Payment, Receipt
from ._errors import ProofError, malformed_as
from ._names import Names
from ._records import is_admitted
from ._transaction import Transaction
from ._trees import require
from ._verifier import Verifier, inclusion_of

# Anybody can submit a copy of a transaction that has executed, and prove that the copy was rejected like this.
_REJECTIONS_OF_COPIES: frozenset[str] = frozenset({"nonceUsed", "nonceOutOfWindow", "expired"})


def may_be_of_copy(receipt: Receipt) -> bool:
    """An expired or used firm quote has such a code too, but is refused after the transaction was admitted."""
    return receipt.rejection in _REJECTIONS_OF_COPIES and receipt.envelope is None and not _shows_admission(receipt)


def check_answer(receipt: Receipt, sent: Transaction, verifier: Verifier) -> None:
    """For the sender, whose repeated client ID is answered with the receipt of the first transaction."""
    _check_outcome(receipt, verifier)
    if receipt.transaction != sent.hash:
        first = _signed(receipt)
        require(first is not None and sent.repeats(first), "this is the receipt of another transaction")
        # One that was not admitted has left the client ID free, and could be anybody's imitation.
        require(_shows_admission(receipt), "this is the rejection of another transaction")


def looked_up(document: Document, verifier: Verifier) -> Receipt:
    """For a reader who may not know what the transaction asked. Its payments stay only if the proof shows them."""
    receipt = Receipt.read(document)
    _check_outcome(receipt, verifier)
    if not receipt.payments or _are_signed_transfers(receipt.payments, receipt):
        return receipt
    return replace(receipt, payments=[], document={name: document[name] for name in document if name != "payments"})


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


def _are_signed_transfers(payments: list[Payment], receipt: Receipt) -> bool:
    """This package decodes no actions, so it can recognise only a transaction that consists of these transfers."""
    signed = _signed(receipt)
    if signed is None or receipt.rejection or receipt.refused:
        return False
    if any(payment.kind != "transfer" or payment.account != signed.account for payment in payments):
        return False
    transfers = [Transfer(payment.recipient or "", payment.amount) for payment in payments]
    return signed.consists_of(encode_actions(transfers, Names([])))
