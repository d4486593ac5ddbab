"""Which withdrawals the vault should be asked to pay. Traders and the payer apply the same rules."""

from .._destinations import address_fault
from .._wire import DOLLARS, from_units
from ._contract import Contract, Terms
from ._ethereum import Call
from ._ledger import Ledger, Withdrawal
from ._token import Token


def dollars(amount: int) -> str:
    return f"{from_units(amount, DOLLARS)} USD"


def payment_fault(amount: int, destination: str, vault: str, terms: Terms) -> str | None:
    """Why such a withdrawal is not paid, if it is not. Its money then returns after the payment period.

    The vault itself would pay an address with a wrong checksum, but nobody is likely to have that address's key.
    """
    if fault := address_fault(destination):
        return f"the destination {fault}"
    if destination.lower() in (vault.lower(), terms.token.lower()):
        return "the destination must not be the vault or its token"
    if amount > terms.daily_limit:
        return f"the amount is above the vault's daily limit of {dollars(terms.daily_limit)}"
    return None


def request_call(contract: Contract, terms: Terms, ledger: Ledger, withdrawal: Withdrawal) -> Call:
    """Raises `Refused` if the token would not make the payment, because a request takes most of a payout's gas."""
    Token(contract.ethereum, terms.token).check_transfer(contract.address, withdrawal.destination, withdrawal.amount)
    return contract.call("request", ledger.proof(withdrawal))
