"""A deposit is the only payment that opens an account, so the network cannot tell a wrong one from a new trader's."""

from .._address import resembles_address
from .._client import Client
from .._errors import InvalidInput, ReadError

# What a node says of a missing account whose key signs, or once signed, for another.
_DELEGATION_PHRASE: str = "a delegated key of"


def check_recipient(client: Client, account: str) -> None:
    """Refuses the two kinds of new account that are usually mistakes."""
    try:
        client.account(account)
    except ReadError as error:
        if error.code != "notFound":
            raise
        if not resembles_address(account):
            raise InvalidInput(
                "there is no such account, and hexadecimal digits have no checksum to show a typing error: "
                "give its owner's address (novation1...), or strict=False"
            ) from None
        if _DELEGATION_PHRASE in str(error):
            raise InvalidInput(
                "account is a delegated key, so the money would open a second account, under that key: "
                "deposit to the account for which it trades, or give strict=False if it is to trade for itself"
            ) from None
