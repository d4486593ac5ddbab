"""VAULT-11: takes both steps of every authorised withdrawal, so that traders need no gas.

Each pass works out what is due from the ledger and the vault alone. A kill, a reorganisation or another payer
therefore needs no recovery. All that it remembers is what to wait for, and losing that costs only time.

A pass sends a batch with consecutive nonces, and the next batch waits until blocks have taken it. If they take none
of it, a new batch with higher fees replaces it.
"""

import time
from dataclasses import dataclass
from typing import Literal

from .._errors import ReadError
from ._contract import PAID, UNREQUESTED, Contract, Report, Terms
from ._errors import Refused
from ._ethereum import Block, Call, Ethereum
from ._health import Health
from ._ledger import Ledger, Withdrawal, ledger_of
from ._log import log
from ._payable import dollars, payment_fault, request_call
from ._sending import Fees, ether, gas_limit, send, sign
from ._wallet import Wallet

Step = Literal["request", "pay"]

# geth keeps this many waiting transactions of one account, even when its pool is full.
_BATCH_MAX: int = 16
_STUCK_AFTER_BLOCKS: int = 3
_RETRY_SECONDS_MAX: int = 600
# Both steps of one withdrawal, with their margins.
_PAYOUT_GAS: int = 1_000_000


@dataclass(frozen=True)
class PayerOptions:
    # In millionths of a dollar, in wei for each unit of gas, and in seconds.
    least: int
    highest_gas_price: int
    pause: float


def due_step(withdrawal: Withdrawal, progress: int, terms: Terms, now: int, available: int) -> Step | None:
    """`now` is the time of Ethereum's latest block, and `available` what the vault can still pay at that time."""
    if not withdrawal.is_authorised or progress == PAID:
        return None
    if progress == UNREQUESTED:
        # A request is wasted unless there is some time left for both transactions to reach a block.
        paid_by = now + terms.dispute_period + terms.dispute_period // 10
        return "request" if paid_by < withdrawal.payable_until else None
    return "pay" if progress <= now < withdrawal.payable_until and withdrawal.amount <= available else None


class Retries:
    """After each attempt at a step, the next waits twice as long. That also bounds the gas lost to one that reverts."""

    def __init__(self, first_delay: float) -> None:
        self._first_delay: float = first_delay
        # The last delay and its end, by withdrawal and step.
        self._delays: dict[tuple[int, Step], tuple[float, float]] = {}

    def allows(self, number: int, step: Step, now: float) -> bool:
        return (number, step) not in self._delays or now >= self._delays[number, step][1]

    def delay(self, number: int) -> float:
        """The longer of the two steps' last delays, or 0 for a withdrawal that has not been tried."""
        steps: tuple[Step, ...] = ("request", "pay")
        return max(self._delays.get((number, step), (0, 0))[0] for step in steps)

    def note_attempt(self, number: int, step: Step, now: float) -> None:
        earlier = self._delays.get((number, step))
        delay = min(2 * earlier[0], _RETRY_SECONDS_MAX) if earlier else self._first_delay
        self._delays[number, step] = delay, now + delay

    def forget(self, number: int) -> None:
        self._delays.pop((number, "request"), None)
        self._delays.pop((number, "pay"), None)


class Payer:
    def __init__(self, contract: Contract, node: str, wallet: Wallet, options: PayerOptions, health: Health) -> None:
        self._contract: Contract = contract
        self._ethereum: Ethereum = contract.ethereum
        self._node: str = node
        self._wallet: Wallet = wallet
        self._options: PayerOptions = options
        self._health: Health = health
        self._retries: Retries = Retries(options.pause)
        # The numbers of the withdrawals that were unpaid in the last pass, and of those among them that it leaves.
        self._unpaid: set[int] = set()
        self._left: set[int] = set()
        # The wallet's next nonce, and the number of the block since which its transaction has waited.
        self._waiting: tuple[int, int] | None = None
        self._last_fees: Fees | None = None

    def make_pass(self) -> None:
        self._contract.check()
        # The nonces come first. If none waits, then the block has the effects of all earlier transactions.
        nonce = self._ethereum.nonce(self._wallet.address)
        is_waiting = self._ethereum.nonce(self._wallet.address, "pending") > nonce
        block = self._ethereum.block()
        report = self._contract.report(block)
        self._health.note("vault", "external", "it is frozen" if report.is_frozen else None)
        self._check_funds()

        with ledger_of(self._node, report.terms.network.chain_id) as ledger:
            self._ethereum.require_recent(block, ledger.books(report.terms.source).time)
            unpaid = self._read_unpaid(ledger, report.terms, block)
            if not is_waiting:
                self._waiting = self._last_fees = None
            elif not self._is_stuck(nonce, block):
                return
            fees = self._affordable_fees(block)
            if fees and not report.is_frozen:
                self._send_batch(ledger, unpaid, report, block, nonce, fees)

    def _check_funds(self) -> None:
        needed = _PAYOUT_GAS * self._options.highest_gas_price
        problem = f"{self._wallet.address} has less than the {ether(needed)} that a payout can cost"
        self._health.note("key", "funds", problem if self._ethereum.balance(self._wallet.address) < needed else None)

    def _read_unpaid(self, ledger: Ledger, terms: Terms, block: Block) -> list[tuple[Withdrawal, int]]:
        """The authorised withdrawals that are this payer's to pay, oldest first, each with its progress."""
        authorised = [withdrawal for withdrawal in ledger.open_withdrawals(terms.source) if withdrawal.is_authorised]
        progress = self._contract.progress([withdrawal.id for withdrawal in authorised], block)
        unpaid = [pair for pair in zip(authorised, progress, strict=True) if pair[1] != PAID]

        numbers = {withdrawal.number for withdrawal, _ in unpaid}
        for number in self._unpaid - numbers:
            self._retries.forget(number)
            self._left.discard(number)
            self._health.clear(f"withdrawal {number}")
        self._unpaid = numbers
        return [pair for pair in unpaid if not self._leaves(pair[0], terms)]

    def _leaves(self, withdrawal: Withdrawal, terms: Terms) -> bool:
        fault = payment_fault(withdrawal.amount, withdrawal.destination, self._contract.address, terms)
        if withdrawal.amount < self._options.least:
            fault = f"the amount is below {dollars(self._options.least)}"
        if fault and withdrawal.number not in self._left:
            self._left.add(withdrawal.number)
            log(f"leaving withdrawal {withdrawal.number}: {fault}")
        return fault is not None

    def _is_stuck(self, nonce: int, block: Block) -> bool:
        if self._waiting is None or self._waiting[0] != nonce:
            self._waiting = nonce, block.number
        return block.number >= self._waiting[1] + _STUCK_AFTER_BLOCKS

    def _affordable_fees(self, block: Block) -> Fees | None:
        """Without `_last_fees` after a restart, the node may refuse some passes until these outbid the waiting ones."""
        fees, ceiling = Fees.usual(self._ethereum, block), self._options.highest_gas_price
        is_dear = block.base_fee + fees.tip > ceiling
        self._health.note("gas price", "external", "it is above --highest-gas-price" if is_dear else None)
        if is_dear:
            return None
        return (fees.outbidding(self._last_fees) if self._last_fees else fees).capped(ceiling)

    def _send_batch(
        self, ledger: Ledger, unpaid: list[tuple[Withdrawal, int]], report: Report, block: Block, nonce: int, fees: Fees
    ) -> None:
        # A simulation sees none of the batch's earlier payments, so their sum is counted here.
        available = min(report.allowance, report.token_balance)
        attempts = 0
        # What has failed most often comes last, or many unpayable withdrawals would take up every batch.
        for withdrawal, progress in sorted(unpaid, key=lambda pair: self._retries.delay(pair[0].number)):
            step = due_step(withdrawal, progress, report.terms, block.time, available)
            if step is None or not self._retries.allows(withdrawal.number, step, time.monotonic()):
                continue
            if prepared := self._prepare(ledger, withdrawal, step, report.terms):
                call, gas = prepared
                transaction = sign(self._ethereum, self._wallet, call, nonce, gas, fees)
                self._last_fees = fees
                # A failure here concerns the key or the node. It ends the pass, so it leaves no gap in the nonces.
                send(self._ethereum, transaction)
                log(f"sent {step} for withdrawal {withdrawal.number} in transaction {transaction.hash}")
                self._waiting = None
                nonce += 1
                available -= withdrawal.amount if step == "pay" else 0
            self._retries.note_attempt(withdrawal.number, step, time.monotonic())
            attempts += 1
            if attempts == _BATCH_MAX:
                return

    def _prepare(self, ledger: Ledger, withdrawal: Withdrawal, step: Step, terms: Terms) -> tuple[Call, int] | None:
        """The call and its gas limit, or None if this step would fail at present."""
        subject = f"withdrawal {withdrawal.number}"
        try:
            if step == "request":
                call = request_call(self._contract, terms, ledger, withdrawal)
            else:
                call = self._contract.call("pay", withdrawal.id)
            gas = gas_limit(self._ethereum, self._wallet, call)
        except Refused as refusal:
            is_lost_race = refusal.reason in ("already requested", "already paid")
            self._health.note(subject, "external", None if is_lost_race else str(refusal))
            return None
        except ReadError as error:
            if error.code == "unreachable":
                raise
            self._health.note(subject, "external", None if error.code == "notFound" else str(error))
            return None
        self._health.clear(subject)
        return call, gas
