"""VAULT-1: creates a vault. Most of its terms can never be changed, so they are checked before and after."""

from collections.abc import Sequence
from dataclasses import dataclass

from .._client import Client
from .._destinations import VAULT_SOURCE, checksummed, is_vault
from .._documents import Document
from .._errors import InvalidInput, NovationError, ReadError
from ._contract import Contract, Network, Terms, creation, is_reserved, read_creation
from ._errors import EthereumError, Refused
from ._ethereum import Ethereum, data, quantity
from ._guardian import guardian_weakness
from ._ledger import Custody, Ledger
from ._library import created_address
from ._log import log
from ._payable import dollars
from ._sending import transact
from ._token import Token
from ._wallet import Wallet

DISPUTE_SECONDS: int = 600
NOTICE_SECONDS: int = 7 * 86_400

_DECIMALS: int = 6
_TIMEOUT_SECONDS: int = 600


@dataclass(frozen=True)
class Plan:
    """The operator's choices. Addresses have their checksums, and the other units are those of `Terms`."""

    token: str
    source: str
    overflow_account: str
    guardian: str
    freezers: Sequence[str]
    daily_limit: int
    dispute_period: int
    notice_period: int
    allows_weak_terms: bool


@dataclass(frozen=True)
class Deployment:
    vault: str
    # The hash of the transaction that created it.
    transaction: str
    network: Network
    # What the books held beforehand, in millionths of a dollar. No deposit stands for it. A successor is owed nothing,
    # because it gets the former vault's tokens.
    owed: int


def deploy(plan: Plan, client: Client, ethereum: Ethereum, wallet: Wallet) -> Deployment:
    ledger = Ledger(client)
    custody = ledger.custody()
    terms = _terms(plan, client, custody)
    books = ledger.books(terms.source)
    # Another vault would number its deposits from 1 again, and the network would never credit those.
    if (books.next_deposit, books.executed, books.paid_by_source) != (1, 0, 0):
        raise InvalidInput(f"the source {plan.source} has been used, and a new vault needs a new one")
    ethereum.check_chain()
    _check_token(ethereum, plan.token, wallet.address)
    if plan.guardian == plan.token:
        raise InvalidInput("the guardian must not be the token, which could never thaw the vault")
    if not plan.allows_weak_terms and (weaknesses := _weaknesses(plan, custody, ethereum)):
        raise InvalidInput(f"{'; '.join(weaknesses)}: change the terms, or add --allow-weak-terms")

    log(f"chain ID {terms.network.chain_id}")
    log(f"group key {terms.network.group_key}")
    address, transaction = transact(ethereum, wallet, creation(terms, plan.freezers), _created, _TIMEOUT_SECONDS)
    # If the next reads fail, the operator still needs the address.
    log(f"created the contract {address} in transaction {transaction}")
    _verify(Contract(ethereum, address), terms, plan.freezers)
    is_successor = any(map(is_vault, custody.sources[: terms.source]))
    return Deployment(address, transaction, terms.network, 0 if is_successor else books.held)


def verify_creation(contract: Contract, transaction: str) -> tuple[Terms, list[str]]:
    """Returns the terms and freezers that the vault was created with, if that transaction ran a release's code.

    The code at an address proves too little. Other creation code could leave the same code there, together with
    storage of its deployer's choice, such as a request that no watcher sees.
    """

    def read(found: Document | None) -> tuple[bytes, str, int | None] | None:
        """A node may have pruned the receipt, but the sender and the nonce determine the new address too."""
        if not found or found.get("to") is not None:
            return None
        address = checksummed(created_address(data(found["from"]), quantity(found["nonce"])))
        return (
            data(found["input"]),
            address,
            None if found.get("blockNumber") is None else quantity(found["blockNumber"]),
        )

    contract.check()
    ethereum = contract.ethereum
    # After a reorganisation, another transaction could create the same address. So finality is read first.
    final = ethereum.finalized()
    found = ethereum.ask("eth_getTransactionByHash", [transaction], read)
    if found is None:
        advice = "check the hash, and ask a node with full history if this one prunes old transactions"
        raise EthereumError(f"{ethereum.name} knows no such transaction that creates a contract: {advice}", "notFound")
    sent, created, block_number = found
    if created != contract.address:
        raise NovationError(f"that transaction has not created {contract.address}")
    if final is None or block_number is None or final.number < block_number:
        raise NovationError("Ethereum has not finalized that transaction yet: try again in 15 minutes")
    if (arguments := read_creation(sent, contract.release())) is None:
        raise NovationError(f"{contract.address} was not created by its release's code: do not use it")
    return arguments


def _terms(plan: Plan, client: Client, custody: Custody) -> Terms:
    if plan.source not in custody.sources:
        raise InvalidInput(f"the network has no such custody source; it has {', '.join(custody.sources) or 'none'}")
    if not is_vault(plan.source):
        raise InvalidInput(f"clients check destinations only for a source named {VAULT_SOURCE} or {VAULT_SOURCE}-...")
    if custody.payment_period <= plan.dispute_period:
        raise InvalidInput(f"the dispute period must be shorter than the payment period of {custody.payment_period} s")
    group_key = Ledger(client).key_chain(None).present
    if group_key is None:
        raise NovationError("the validators have not generated the group key yet")
    # A client with a pinned key has followed its successions, and has verified a proof under the last.
    if (client._pin.group_key or group_key).lower() != group_key:
        raise NovationError(
            "the node names another group key than it has proven: try again if a validator has just left"
        )
    _check_overflow_account(client, plan.overflow_account)
    return Terms(
        token=plan.token,
        source=custody.sources.index(plan.source),
        network=Network(client.chain_id, group_key),
        overflow_account=plan.overflow_account,
        guardian=plan.guardian,
        daily_limit=plan.daily_limit,
        dispute_period=plan.dispute_period,
        notice_period=plan.notice_period,
    )


def _check_overflow_account(client: Client, account: str) -> None:
    """VAULT-8: it is needed exactly when the house can open no more accounts."""
    if is_reserved(bytes.fromhex(account)):
        raise InvalidInput("the overflow account is one of the network's own, which take no deposits")
    try:
        client.account(account)
    except ReadError as error:
        if error.code != "notFound":
            raise
        raise InvalidInput("the overflow account does not exist: name one that the network has") from None


def _check_token(ethereum: Ethereum, token: str, owner: str) -> None:
    if not ethereum.code(token):
        raise InvalidInput(f"{ethereum.name} knows no contract at the token's address {token}")
    try:
        decimals = Token(ethereum, token).decimals()
    except Refused:
        raise InvalidInput(f"the contract at {token} is not a token") from None
    if decimals != _DECIMALS:
        raise InvalidInput(f"the token {token} has {decimals} decimals, not {_DECIMALS}")
    # The funds of the genesis arrive by a plain transfer, which succeeds even if the vault can never pay them out.
    if not Token(ethereum, token).confirms_transfers(owner):
        raise InvalidInput(f"the transfers of the token {token} do not return true, so the vault could never pay")


def _weaknesses(plan: Plan, custody: Custody, ethereum: Ethereum) -> list[str]:
    found = []
    if weakness := guardian_weakness(ethereum, plan.guardian):
        found.append(weakness)
    if plan.daily_limit < custody.network_daily:
        limit = dollars(custody.network_daily)
        found.append(f"the daily limit is below custody.networkDaily of {limit}, so withdrawals may return unpaid")
    if plan.dispute_period < DISPUTE_SECONDS:
        found.append(f"the dispute period is under {DISPUTE_SECONDS} s, which leaves watchers little time")
    if plan.notice_period < NOTICE_SECONDS:
        found.append(f"the notice period is under {NOTICE_SECONDS} s, which leaves traders little time to withdraw")
    return found


def _created(receipt: Document) -> tuple[str, str]:
    """The new contract's address, and the transaction's hash."""
    address = data(receipt["contractAddress"])
    if len(address) != 20:
        raise ValueError("the contract's address does not have 20 bytes")
    return checksummed("0x" + address.hex()), "0x" + data(receipt["transactionHash"]).hex()


def _verify(contract: Contract, terms: Terms, freezers: Sequence[str]) -> None:
    contract.check()
    report = contract.report()
    if report.terms != terms or not all(map(contract.is_freezer, freezers)):
        raise NovationError(f"the contract {contract.address} reports other terms than it was given: do not use it")
