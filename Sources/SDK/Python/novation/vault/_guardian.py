"""What can be told of a guardian before it gets the power to take all funds."""

from .._errors import ReadError
from ._errors import Refused
from ._ethereum import Call, Ethereum
from ._library import decode, keccak

# An ordinary account can point to a contract's code with this prefix, and its one key still controls it (EIP-7702).
_DELEGATION_PREFIX: bytes = b"\xef\x01\x00"
# A Safe's function for the number of owners who must sign.
_THRESHOLD_SELECTOR: bytes = keccak(b"getThreshold()")[:4]


def guardian_weakness(ethereum: Ethereum, guardian: str) -> str | None:
    """Why it may not need several keys to act. None for a wallet that says that it does."""
    code = ethereum.code(guardian)
    if not code or code.startswith(_DELEGATION_PREFIX):
        return "the guardian is no multi-signature wallet: it is an ordinary account, so one key can take all funds"
    call = Call("the guardian's getThreshold", guardian, _THRESHOLD_SELECTOR)
    try:
        (threshold,) = ethereum.call(call, lambda result: decode(["uint256"], result))
    except (Refused, ReadError) as error:
        if isinstance(error, ReadError) and error.code != "badResponse":
            raise
        return "the guardian is a contract without a Safe's getThreshold, so it may obey one key, or none"
    return (
        None if threshold >= 2 else "the guardian is a wallet that needs only one signature, which can take all funds"
    )
