"""The exceptions that any module can raise. Those that hold a transaction or its receipt are in `_outcomes`."""

import inspect
import logging
import struct
import warnings

_WRONG_SHAPE: tuple[type[Exception], ...] = (
    LookupError,
    TypeError,
    ValueError,
    ArithmeticError,
    AttributeError,
    RecursionError,
    struct.error,
)


def printable(text: str) -> str:
    """A node's text, cut short and without control characters."""
    return "".join(character if character.isprintable() else "?" for character in text[:1000])


class NovationError(Exception):
    """The base of this package's exceptions. A message can quote a node, so it is short and printable."""

    def __init__(self, message: str) -> None:
        super().__init__(printable(message))

    def __reduce__(self) -> tuple[object, ...]:
        # By default, unpickling would call a subclass's constructor with the message alone.
        return Exception.__new__, (type(self), *self.args), vars(self)


class InvalidInput(NovationError, ValueError):
    """An argument or a key file is wrong. Nothing was sent."""


class UnknownUnderlying(InvalidInput):
    """A name has an underlying that is not in the client's list."""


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


def warn(message: str) -> None:
    """At the line that called this package."""
    frame, level = inspect.currentframe(), 1
    while frame and str(frame.f_globals.get("__package__")).partition(".")[0] == __package__:
        frame, level = frame.f_back, level + 1
    warnings.warn(message, stacklevel=level)


def advise(message: str) -> None:
    """A warning that never stops the call. Where a filter such as `-W error` would raise it, it is logged instead."""
    try:
        warn(message)
    except UserWarning:
        logging.getLogger("novation").warning("%s", message)


class malformed_as:
    """Reports what goes wrong while reading data of the wrong shape as `kind`."""

    def __init__(self, kind: type[NovationError], what: str) -> None:
        self._kind: type[NovationError] = kind
        self._what: str = what

    def __enter__(self) -> None:
        return None

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if error is not None and isinstance(error, _WRONG_SHAPE) and not isinstance(error, self._kind):
            message = f"{self._what} is malformed: {type(error).__name__}: {error}"
            raise (ReadError(message, "badResponse") if self._kind is ReadError else self._kind(message)) from None
