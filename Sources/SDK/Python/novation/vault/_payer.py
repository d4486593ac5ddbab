"""VAULT-11: gives the vault each new group key, and takes both steps of every withdrawal, so traders need no gas.

Each pass works out what is due from the ledger and the vault alone. A kill, a reorganisation or another payer
therefore needs no recovery.

The work has three ranks, and a lower one can never starve a higher one:

1. A succession. Until the vault has it, past validators can sign for the network, so no limit on gas holds it back.
2. Payments that are due. Most of their gas has been spent, so the daily budget does not hold them back either.
3. Requests, while the budget lasts and the key would still have the ether for a succession.

The first two need only the node's last state, and so go on during a halt.
"""

import time
from collections.abc import Iterator
from dataclasses import dataclass

from .._errors import ReadError
from ._batch import BATCH_MAX, Batches
from ._budget import GasBudget
from ._contract import PAID, UNREQUESTED, Contract, Report, Terms
from ._errors import Refused
from ._ethereum import Block, Call, Ethereum
from ._health import Health
from ._key_chain import follow_call
from ._ledger import Ledger, Withdrawal, ledger_of
from ._log import log
from ._payable import dollars, payment_fault, request_call
from ._retries import Retries, Step
from ._sending import Fees, ether, gas_limit
from ._service import Duty
from ._wallet import Wallet

# The key should hold the budget of at least this part of a day, which leaves an operator hours to fund it.
_LOW_FUNDS_DIVISOR: int = 10


@dataclass(frozen=True)
class PayerOptions:
    # In millionths of a dollar, in wei for each unit of gas, in wei, and in seconds.
    least: int
    highest_gas_price: int
    daily_gas: int
    pause: float


def due_step(withdrawal: Withdrawal, progress: int, terms: Terms, now: int) -> Step | None:
    """`now` is the time of Ethereum's latest block."""
    if not withdrawal.is_authorised or progress == PAID:
        return None
    if progress == UNREQUESTED:
        # A request is wasted unless there is some time left for both transactions to reach a block.
        paid_by = now + terms.dispute_period + terms.dispute_period // 10
        return "request" if paid_by < withdrawal.payable_until else None
    return "pay" if progress <= now < withdrawal.payable_until else None


class Payer:
    def __init__(self, contract: Contract, node: str, wallet: Wallet, options: PayerOptions, health: Health) -> None:
        self._contract: Contract = contract
        self._ethereum: Ethereum = contract.ethereum
        self._node: str = node
        self._wallet: Wallet = wallet
        self._options: PayerOptions = options
        self._health: Health = health
        self._batches: Batches = Batches(contract.ethereum, wallet)
        self._budget: GasBudget = GasBudget(options.daily_gas)
        self._retries: Retries = Retries(options.pause)
        # The numbers of the withdrawals that were unpaid in the last pass, and of those among them that it leaves.
        self._unpaid: set[int] = set()
        self._left: set[int] = set()

    def duties(self) -> list[Duty]:
        return [Duty("payments", self.make_pass, self._options.pause)]

    def check_key(self) -> None:
        self._check_funds(self._ethereum.block())

    def make_pass(self) -> None:
        self._contract.check()
        block = self._batches.begin()
        balance = self._check_funds(block)
        network = self._contract.network(block)
        with ledger_of(self._node, network.chain_id) as ledger:
            if self._follow(ledger, network.group_key, block):
                return
            report = self._contract.report(block)
            self._health.note("vault", "external", "it is frozen" if report.is_frozen else None)
            due = self._read_due(ledger, report.terms, block)
            is_open = not report.is_frozen and not self._batches.must_wait(block)
            fees = self._affordable_fees(block) if is_open else None
            if fees:
                self._pay(due["pay"], ledger, report, fees)
            # This read needs a quorum, as every proof does. So a halt is one problem, and ends the pass here.
            self._ethereum.require_recent(block, ledger.books(report.terms.source).time)
            if fees:
                self._request(due["request"], ledger, report.terms, fees, balance)

    def _check_funds(self, block: Block) -> int:
        """Returns the key's balance."""
        balance = self._ethereum.balance(self._wallet.address)
        self._budget.note_balance(balance, block.time)
        needed = self._options.daily_gas // _LOW_FUNDS_DIVISOR
        problem = f"{self._wallet.address} has less than {ether(needed)}, a tenth of --daily-gas"
        self._health.note("gas", "funds", problem if balance < needed else None)
        return balance

    # Successions

    def _follow(self, ledger: Ledger, key: str, block: Block) -> bool:
        """Returns whether a succession is on its way. It takes the place of a withdrawal's step that is waiting."""
        certified = ledger.key_chain(key, is_local=True).certified_after(key)
        if certified is None or not self._contract.release().follows:
            self._health.clear("succession")
            return False
        call = follow_call(self._contract, certified)
        if self._batches.has_sent_first(call) and self._batches.must_wait(block):
            return True
        try:
            gas = gas_limit(self._ethereum, self._wallet, call)
        except Refused as refusal:
            is_lost_race = refusal.reason == "another key"
            self._health.note("succession", "external", None if is_lost_race else str(refusal))
            return is_lost_race
        self._health.clear("succession")
        usual = Fees.usual(self._ethereum, block)
        # This outbids whatever the payer has sent before, but a node that holds transactions back cannot drive it up.
        ceiling = 2 * max(usual.most, self._options.highest_gas_price)
        fees = self._batches.replacing(usual).capped(ceiling)
        self._batches.add(call, gas, fees, f"the succession of the group key {key}")
        return True

    # Withdrawals

    def _read_due(self, ledger: Ledger, terms: Terms, block: Block) -> dict[Step, list[Withdrawal]]:
        """The withdrawals that are this payer's to pay, oldest first, by the step that is due."""
        listed = ledger.open_withdrawals(terms.source, is_local=True)
        authorised = [withdrawal for withdrawal in listed if withdrawal.is_authorised]
        progress = self._contract.progress([withdrawal.id for withdrawal in authorised], block)
        unpaid = [pair for pair in zip(authorised, progress, strict=True) if pair[1] != PAID]

        numbers = {withdrawal.number for withdrawal, _ in unpaid}
        for number in self._unpaid - numbers:
            self._retries.forget(number)
            self._left.discard(number)
            self._health.clear(f"withdrawal {number}")
        self._unpaid = numbers

        due: dict[Step, list[Withdrawal]] = {"request": [], "pay": []}
        for withdrawal, state in unpaid:
            if not self._leaves(withdrawal, terms) and (step := due_step(withdrawal, state, terms, block.time)):
                due[step].append(withdrawal)
        return due

    def _leaves(self, withdrawal: Withdrawal, terms: Terms) -> bool:
        fault = payment_fault(withdrawal.amount, withdrawal.destination, self._contract.address, terms)
        if withdrawal.amount < self._options.least:
            fault = f"the amount is below {dollars(self._options.least)}"
        if fault and withdrawal.number not in self._left:
            self._left.add(withdrawal.number)
            log(f"leaving withdrawal {withdrawal.number}: {fault}")
        return fault is not None

    def _affordable_fees(self, block: Block) -> Fees | None:
        fees, ceiling = Fees.usual(self._ethereum, block), self._options.highest_gas_price
        is_dear = block.base_fee + fees.tip > ceiling
        self._health.note("gas price", "external", "it is above --highest-gas-price" if is_dear else None)
        return None if is_dear else self._batches.replacing(fees).capped(ceiling)

    def _pay(self, due: list[Withdrawal], ledger: Ledger, report: Report, fees: Fees) -> None:
        # A simulation sees none of the batch's earlier payments, so their sum is counted here.
        available = report.token_balance
        if not self._contract.release().queues:
            available = min(available, report.allowance)
        for withdrawal in self._in_turn([one for one in due if one.amount <= available], "pay"):
            if withdrawal.amount <= available and (prepared := self._prepare(ledger, withdrawal, "pay", report.terms)):
                self._send(withdrawal, "pay", *prepared, fees)
                available -= withdrawal.amount

    def _request(self, due: list[Withdrawal], ledger: Ledger, terms: Terms, fees: Fees, balance: int) -> None:
        problem = None
        if due and self._budget.left <= 0:
            problem = "--daily-gas is used up, so withdrawals wait"
        for withdrawal in self._in_turn(due, "request"):
            if self._batches.cost >= self._budget.left:
                break
            if not (prepared := self._prepare(ledger, withdrawal, "request", terms)):
                continue
            call, gas = prepared
            # A succession checks the same kind of proof as a request, and so costs about as much.
            if balance - self._batches.cost - gas * fees.most < gas * self._options.highest_gas_price:
                problem = f"{self._wallet.address} keeps its last ether for a succession, so withdrawals wait"
                break
            self._send(withdrawal, "request", call, gas, fees)
        self._health.note("requests", "funds", problem)

    def _in_turn(self, due: list[Withdrawal], step: Step) -> Iterator[Withdrawal]:
        """What has failed most often comes last, or many unpayable withdrawals would take up every batch."""
        now = time.monotonic()
        allowed = [withdrawal for withdrawal in due if self._retries.allows(withdrawal.number, step, now)]
        for withdrawal in sorted(allowed, key=lambda one: self._retries.delay(one.number, step))[:BATCH_MAX]:
            if self._batches.count < BATCH_MAX:
                yield withdrawal

    def _send(self, withdrawal: Withdrawal, step: Step, call: Call, gas: int, fees: Fees) -> None:
        self._batches.add(call, gas, fees, f"{step} for withdrawal {withdrawal.number}")
        self._retries.note_attempt(withdrawal.number, step, time.monotonic())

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
            problem = None if refusal.reason in ("already requested", "already paid") else str(refusal)
        except ReadError as error:
            if error.code == "unreachable":
                raise
            problem = None if error.code == "notFound" else str(error)
        else:
            self._health.clear(subject)
            return call, gas
        self._health.note(subject, "external", problem)
        self._retries.note_attempt(withdrawal.number, step, time.monotonic())
        return None
