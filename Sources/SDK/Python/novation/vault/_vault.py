"""A trader's way into and out of a network: deposits of USDC, withdrawals, and claims of their payment."""

import time
from contextlib import suppress
from dataclasses import dataclass

from .._address import account_bytes
from .._client import Client
from .._destinations import is_vault
from .._documents import Document
from .._errors import InvalidInput, ReadError
from .._trader import Trader
from .._wire import DOLLARS, Amount, duration, to_units, unsigned
from .._withdrawals import CheckedWithdraw
from ._contract import AMOUNT_MAX, DEPOSIT_MIN, PAID, UNREQUESTED, Contract, Network, Report, Terms, is_reserved
from ._errors import Refused
from ._ethereum import Call, Ethereum
from ._events import MissingHistory, deposit_number, payouts
from ._key_chain import follow_call
from ._ledger import Ledger, Withdrawal
from ._payable import dollars, payment_fault, request_call
from ._recipients import check_recipient
from ._sending import POLL_SECONDS, transact
from ._token import Token
from ._wallet import Wallet

_DISPUTE_POLL_SECONDS_MAX: int = 12
# For the blocks and reads between the steps of a claim.
_CLAIM_MARGIN_SECONDS: int = 60


@dataclass(frozen=True)
class Deposit:
    """A deposit that is in a block. Until Ethereum has finalized that block, its number can still change."""

    number: int
    transaction: str


class Vault:
    """Connects to the vault at `address`, through the Ethereum node at the URL `ethereum`. Amounts are in dollars.

    It raises `ReadError` unless that node serves the chain `ethereum_chain`, and the address has a release's vault
    code and names the client's network. Anybody can deploy such a contract with a guardian of their own, so take the
    address from the network's operators. A transaction waits for a block for `timeout` seconds.
    """

    def __init__(
        self, client: Client, ethereum: str, address: str, *, ethereum_chain: int = 1, timeout: float = 600
    ) -> None:
        if not isinstance(client, Client):
            raise InvalidInput("client must be a Client")
        self._timeout: float = duration(timeout, "timeout")
        if not 1 <= self._timeout <= 86_400:
            raise InvalidInput("timeout must be from 1 to 86,400 seconds")
        self._client: Client = client
        self._contract: Contract = Contract(Ethereum(ethereum, ethereum_chain), address)
        self.address: str = self._contract.address
        # The address of the vault's USDC.
        self.token: str = self._report(is_for_deposit=True).terms.token

    def deposit(self, wallet: Wallet, account: str, amount: Amount, *, strict: bool = True) -> Deposit:
        """Pays at least 10 USDC from the wallet, which the network credits to `account` once Ethereum has finalized it.

        While it is `strict`, it opens a new account only for an address, and not for a delegated key.
        Unless the vault may already take that much, a first transaction approves exactly the amount.
        After `OutcomeUnknown`, look up its `hash` before you deposit again. After any other `NovationError`, no tokens
        have moved.
        """
        _require_wallet(wallet)
        recipient, units = account_bytes(account, "account"), to_units(amount, DOLLARS, "amount")
        if is_reserved(recipient):
            raise InvalidInput("account is one of the network's own, which take no deposits")
        if not DEPOSIT_MIN <= units <= AMOUNT_MAX:
            raise InvalidInput(f"a deposit must be from {dollars(DEPOSIT_MIN)} to {dollars(AMOUNT_MAX)}")
        report, ledger = self._report(is_for_deposit=True), Ledger(self._client)
        if not self._contract.takes_deposits(self._contract.ethereum.block()):
            raise Refused("the vault is frozen, and takes no deposits", "frozen")
        # The attesters would credit the overflow account (VAULT-8).
        if ledger.books(report.terms.source).is_full and not ledger.has_account(recipient):
            raise Refused("the network can open no more accounts: deposit to an existing one", "full")
        if strict:
            check_recipient(self._client, account)

        ethereum = self._contract.ethereum
        token = Token(ethereum, self.token)
        if (balance := token.balance(wallet.address)) < units:
            raise Refused(f"{wallet.address} holds only {dollars(balance)}", "insufficient balance")
        token.check_transfer(wallet.address, self.address, units)
        if token.allowance(wallet.address, self.address) < units:
            self._transact(wallet, token.approval(self.address, units))

        def read(receipt: Document) -> Deposit:
            return Deposit(deposit_number(self._contract, receipt), receipt["transactionHash"])

        call = self._contract.call("deposit", bytes.fromhex(self._client.chain_id), recipient, units)
        return transact(ethereum, wallet, call, read, self._timeout)

    def withdraw(self, trader: Trader, amount: Amount, address: str) -> int:
        """Withdraws from the trader's account to an Ethereum address, and returns the withdrawal's number.

        It refuses what the vault or its token would not pay, and otherwise raises what `Trader.submit` does.
        An operator's payer usually has the vault pay it. Otherwise use `claim`.
        """
        if not isinstance(trader, Trader) or trader._client.chain_id != self._client.chain_id:
            raise InvalidInput("trader must be a Trader of the vault's network")
        units = to_units(amount, DOLLARS, "amount")
        report = self._report()
        if fault := payment_fault(units, address, self.address, report.terms):
            raise InvalidInput(fault)
        if report.successor:
            raise Refused(f"the vault's funds have moved to {report.successor}", "succeeded")
        if report.is_frozen:
            raise Refused("the vault is frozen, so the money could wait for a week before it returns", "frozen")
        Token(self._contract.ethereum, self.token).check_transfer(self.address, address, 0)
        return trader.submit(CheckedWithdraw(amount, address, report.terms.source)).withdrawals[0]

    def claim(self, wallet: Wallet, number: int) -> None:
        """Has the vault pay a withdrawal: requests it, waits for the dispute period, and pays. The wallet pays the gas.

        It first sends any succession of group keys that the vault lacks. It returns once the withdrawal is paid,
        whoever took those steps. It is safe to repeat after any error, and pays a ready request even during a halt.
        """
        _require_wallet(wallet)
        unsigned(number, 8, "number")
        terms = self._report().terms
        withdrawal = self._find(number)
        if withdrawal is None:
            self._require_paid(number)
            return
        if withdrawal.source != terms.source:
            raise Refused(f"withdrawal {number} is from another source", "another source")

        deadline = time.monotonic() + terms.dispute_period + 2 * self._timeout + _CLAIM_MARGIN_SECONDS
        while True:
            block = self._contract.ethereum.block()
            (progress,) = self._contract.progress([withdrawal.id], block)
            if progress == PAID:
                return
            if progress - block.time > terms.dispute_period:
                wait = f"it can be paid in {progress - block.time} s"
                raise Refused(f"withdrawal {number} waits for its turn under the daily limit: {wait}", "daily limit")
            if time.monotonic() > deadline:
                raise ReadError(
                    f"withdrawal {number} is not paid yet: check that the Ethereum node is in sync", "stale"
                )
            if progress == UNREQUESTED or block.time >= progress:
                self._advance(wallet, withdrawal, terms, progress)
            else:
                time.sleep(max(POLL_SECONDS, min((progress - block.time) / 2, _DISPUTE_POLL_SECONDS_MAX)))

    def _find(self, number: int) -> Withdrawal | None:
        """An authorisation is final, so the node's last state will do if it has one. That needs no quorum."""
        ledger = Ledger(self._client)
        known = ledger.withdrawals([number], is_local=True)[0].get(number)
        return known if known and known.is_authorised else ledger.withdrawals([number])[0].get(number)

    def _advance(self, wallet: Wallet, withdrawal: Withdrawal, terms: Terms, progress: int) -> None:
        """Takes the next step. It is no failure if somebody else takes it first."""
        try:
            if progress == UNREQUESTED:
                self._request(wallet, withdrawal, terms)
            else:
                self._transact(wallet, self._contract.call("pay", withdrawal.id))
        except (Refused, ReadError):
            if self._contract.progress([withdrawal.id], self._contract.ethereum.block()) == [progress]:
                raise

    def _request(self, wallet: Wallet, withdrawal: Withdrawal, terms: Terms) -> None:
        if not withdrawal.is_authorised:
            raise Refused(f"withdrawal {withdrawal.number} is delayed, and not authorised yet", "not authorised")
        if fault := payment_fault(withdrawal.amount, withdrawal.destination, self.address, terms):
            raise Refused(f"withdrawal {withdrawal.number} cannot be paid: {fault}", "unpayable")
        key = self._follow(wallet)
        try:
            self._transact(wallet, request_call(self._contract, terms, Ledger(self._client), withdrawal))
        except Refused as refusal:
            # The key may have changed between the succession, the proof and the block. The claim then starts again.
            if refusal.reason not in ("bad signature", "reverted") or not self._has_key_changed(key):
                raise

    def _follow(self, wallet: Wallet) -> str:
        """Gives the vault the network's present group key, under which nodes prove. Returns the vault's key."""
        while True:
            key = self._group_key()
            certified = Ledger(self._client).key_chain(key).certified_after(key)
            if certified is None:
                return key
            try:
                self._transact(wallet, follow_call(self._contract, certified))
            except Refused:
                # It is no failure if a payer was faster.
                if self._group_key() == key:
                    raise

    def _has_key_changed(self, key: str) -> bool:
        return self._group_key() != key or Ledger(self._client).key_chain(key).certified_after(key) is not None

    def _group_key(self) -> str:
        return self._contract.network(self._contract.ethereum.block()).group_key

    def _require_paid(self, number: int) -> None:
        """The network forgets a withdrawal when it closes it, so only the vault shows how it ended."""
        with suppress(MissingHistory):
            if not any(payouts(self._contract, self._contract.ethereum.block(), lambda other: other == number)):
                raise ReadError(f"there is no open withdrawal {number}, and the vault has not paid one", "notFound")

    def _transact(self, wallet: Wallet, call: Call) -> None:
        transact(self._contract.ethereum, wallet, call, lambda receipt: None, self._timeout)

    def _report(self, *, is_for_deposit: bool = False) -> Report:
        """The guardian can give the vault to another network, so each call checks that it is still the client's."""
        self._contract.check()
        report = self._contract.report()
        network, index = report.terms.network, report.terms.source
        # A resumed network needs margin while the notice of its chain ID is running.
        if is_for_deposit and report.is_frozen and network.chain_id != self._client.chain_id:
            network = report.announced or network
        if network.chain_id != self._client.chain_id:
            raise ReadError(f"the vault belongs to the chain {network.chain_id}, not to the client's", "wrongVault")
        if not self._is_own_key(network):
            raise ReadError(f"the vault pays under the group key {network.group_key}, not the network's", "wrongVault")
        sources = Ledger(self._client).custody().sources
        if index >= len(sources) or not is_vault(sources[index]):
            raise ReadError(f"the network's custody source {index} is not a vault", "wrongVault")
        return report

    def _is_own_key(self, network: Network) -> bool:
        """Whether it is the present key, one from which the vault can follow to that, or the one about to take over."""
        ledger, key = Ledger(self._client), network.group_key
        if not ledger.proves_key(key):
            return False
        keys = ledger.key_chain(key, is_local=True)
        if key == keys.present or (self._contract.release().follows and keys.leads_on_from(key)):
            return True
        # The node may be behind.
        keys = ledger.key_chain(None)
        return keys.present is not None and key in (keys.present, *ledger.next_keys([keys.present])[0].values())


def _require_wallet(wallet: Wallet) -> None:
    if not isinstance(wallet, Wallet):
        raise InvalidInput("wallet must be a Wallet: use Wallet.load for a key file")
