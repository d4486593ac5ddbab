"""The client's exceptions as ccxt's.

ccxt has two families. An `ExchangeError` is a refusal, and after an `OperationFailed`, such as a `NetworkError`, the
request may have been carried out. So only what certainly did not execute becomes an `ExchangeError`.
"""

from collections.abc import Iterator
from contextlib import contextmanager

from .._errors import InvalidInput, NotSent, NovationError, ReadError
from .._outcomes import Rejected, Unknown
from ._library import ccxt

_CODES: dict[type[Exception], str] = {
    ccxt.AccountNotEnabled: "unknownAccount",
    ccxt.AuthenticationError: "badSignature http401 http407",
    ccxt.PermissionDenied: "notAuthorized operatorOnly",
    ccxt.InvalidNonce: "expired nonceOutOfWindow nonceUsed",
    ccxt.BadSymbol: "unknownInstrument",
    ccxt.OrderNotFound: "unknownOrder",
    ccxt.MarketClosed: "instrumentNotOpen",
    ccxt.OperationRejected: "stalePrice noMark limitReached protected sealingUnavailable sealKeyChanged sealQueueFull",
    ccxt.OrderImmediatelyFillable: "wouldCross wouldTrigger",
    ccxt.OrderNotFillable: "cannotFill",
    ccxt.InsufficientFunds: "insufficientMargin marginCall degradedSurface",
    ccxt.BadRequest: "malformed notFound pruned gone",
    ccxt.NotSupported: "historyOff",
    ccxt.RateLimitExceeded: "slowDown tooManyStreams http429",
    ccxt.BadResponse: "badResponse",
}
_BY_CODE: dict[str, type[Exception]] = {code: kind for kind, codes in _CODES.items() for code in codes.split()}


@contextmanager
def as_ccxt_errors(
    *, invalid: type[Exception] = ccxt.BadRequest, missing: type[Exception] = ccxt.BadRequest
) -> Iterator[None]:
    """Bad input becomes `invalid`, and a read that finds nothing `missing`. The client's error is the `__cause__`."""
    try:
        yield
    except NovationError as error:
        raise _kind(error, invalid, missing)(f"novation {error}") from error


def _kind(error: NovationError, invalid: type[Exception], missing: type[Exception]) -> type[Exception]:
    kind: type[Exception]
    match error:
        case Unknown():
            kind = ccxt.RequestTimeout
        case Rejected():
            kind = _BY_CODE.get(error.code, ccxt.InvalidOrder)
        case ReadError(code="notFound"):
            kind = missing
        case NotSent() | ReadError():
            kind = _BY_CODE.get(error.code, ccxt.ExchangeNotAvailable)
        case InvalidInput():
            kind = invalid
        case _:
            kind = ccxt.BadResponse
    return kind
