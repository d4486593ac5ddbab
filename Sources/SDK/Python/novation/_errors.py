"""The exceptions. Of `Rejected`, `NotSent` and `Unknown`, none is a subclass of another."""

import struct
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ._documents import Receipt
    from ._transaction import Transaction


class NovationError(Exception):
    """The base of this package's exceptions. A message can quote a node, so it is short and printable."""

    def __init__(self, message: str) -> None:
        super().__init__("".join(character if character.isprintable() else "?" for character in message[:1000]))

    def __reduce__(self) -> tuple[object, ...]:
        # By default, unpickling would call a subclass's constructor with the message alone.
        return Exception.__new__, (type(self), *self.args), vars(self)


class InvalidInput(NovationError, ValueError):
    """An argument or a key file is wrong. Nothing was sent."""


class ProofError(NovationError):
    """A document does not prove what it says."""


class ReadError(NovationError):
    """A read or a stream failed. `code` is the node's error code, `unreachable`, `badResponse` or such as `http502`."""

    def __init__(self, message: str, code: str) -> None:
        super().__init__(message)
        self.code: str = code


class NotSent(NovationError):
    """The network did not take the transaction, so it never executes. `code` is as in `ReadError`."""

    def __init__(self, message: str, code: str) -> None:
        super().__init__(message)
        self.code: str = code


class Rejected(NovationError):
    """The transaction is in a final block, and did not execute. `code` is its rejection code."""

    def __init__(self, receipt: "Receipt") -> None:
        super().__init__(f"transaction {receipt.transaction} was rejected: {receipt.rejection}")
        self.receipt: Receipt = receipt
        self.code: str = receipt.rejection or ""


class Unknown(NovationError):
    """The transaction may have executed, or still may. Sending `transaction` again is safe.

    `hash` names the receipt to look for. It is that of an earlier envelope if one has used the client ID.
    """

    def __init__(self, reason: str, transaction: "Transaction", earlier: str | None = None) -> None:
        self.transaction: Transaction = transaction
        self.hash: str = earlier or transaction.hash
        super().__init__(f"the outcome of transaction {self.hash} is unknown: {reason}")


@contextmanager
def malformed_as(kind: type[NovationError], what: str) -> Iterator[None]:
    """Reports what goes wrong while reading data of the wrong shape as `kind`."""
    try:
        yield
    except (LookupError, TypeError, ValueError, ArithmeticError, AttributeError, RecursionError, struct.error) as error:
        if isinstance(error, kind):
            raise
        message = f"{what} is malformed: {type(error).__name__}: {error}"
        raise (ReadError(message, "badResponse") if kind is ReadError else kind(message)) from None
