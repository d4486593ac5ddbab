# pragma version 0.4.3
# pragma evm-version prague
# pragma nonreentrancy on
"""
@title Novation vault
@license Apache-2.0
@notice Holds the USDC of one Novation network, an options clearing house with a chain of its own.
        It numbers deposits for the network to credit, and pays the withdrawals that the network has
        signed. README.md explains the design, what is trusted, and what must always hold.
@dev Experimental: it has met neither a public chain nor an auditor.

     Tokens leave in two places only. `pay` sends them to the payee of a proven withdrawal, and
     `enact` sends them to a successor after the guardian's public notice.
"""

from ethereum.ercs import IERC20
from ethereum.ercs import IERC20Detailed

import ed25519
import proofs

struct Deposit:
    account: bytes32
    amount: uint256

# A deposit as it is stored. With the running total, the sum of any range takes two reads.
struct DepositEntry:
    account: bytes32
    running_total: uint256

# A proven withdrawal. It may be paid from `ready_at` to `payable_until`, both included.
struct Request:
    id: bytes32
    payee: address
    number: uint64
    amount: uint256
    ready_at: uint256
    payable_until: uint256

# A request as it is stored. Its four numbers have 64 bits each and share a slot, which saves gas.
struct RequestEntry:
    id: bytes32
    payee: address
    numbers: uint256

# What the guardian can change after a notice. All of it is replaced, also what stays the same.
struct Change:
    network: proofs.Network
    daily_limit: uint256
    # Zero, or the address that receives all tokens. The vault then stays frozen.
    successor: address

# The vault at one block, for programs that compare it with the network's books.
struct Summary:
    ethereum_chain_id: uint256
    network: proofs.Network
    source: uint256
    token: address
    guardian: address
    overflow_account: bytes32
    dispute_period: uint256
    notice_period: uint256
    frozen: bool
    successor: address
    announced: Change
    announced_for: uint256
    daily_limit: uint256
    allowance: uint256
    token_balance: uint256
    paid_total: uint256
    deposit_count: uint256
    # The sum of all deposits from `first_deposit` of `report` on.
    deposited_since: uint256

event Deposited:
    number: indexed(uint256)
    account: indexed(bytes32)
    sender: address
    amount: uint256

event Requested:
    id: indexed(bytes32)
    number: indexed(uint64)
    account: indexed(bytes32)
    payee: address
    amount: uint256
    ready_at: uint256

event Paid:
    id: indexed(bytes32)
    number: indexed(uint64)
    payee: indexed(address)
    amount: uint256

event Frozen:
    by: indexed(address)

event Thawed:
    pass

event FreezerSet:
    freezer: indexed(address)
    may_freeze: bool

event Announced:
    change: Change
    due_at: uint256

event AnnouncementWithdrawn:
    pass

event Enacted:
    change: Change

# Amounts are in millionths of a dollar, which is the unit of both USDC and Novation.
DECIMALS: constant(uint8) = 6
DEPOSIT_MIN: constant(uint256) = 10 * 10**6
# The most that the network books at once. It also keeps the arithmetic of the limit from overflowing.
AMOUNT_MAX: constant(uint256) = 10**18
LOW_64_BITS: constant(uint256) = 2**64 - 1
DAY: constant(uint256) = 86400
SOURCES_MAX: constant(uint256) = 16
FREEZERS_MAX: constant(uint256) = 64
DEPOSITS_PER_REPORT: constant(uint256) = 64
WITHDRAWALS_PER_REPORT: constant(uint256) = 1000
REQUESTS_PER_PAGE: constant(uint256) = 256
# Stands for a withdrawal that has been paid, in `request_of` and in the answer of `progress`.
PAID: constant(uint256) = max_value(uint256)

TOKEN: public(immutable(IERC20))
# A network has a list of places where it keeps money, and each withdrawal names one by its index.
SOURCE: public(immutable(uint256))
GUARDIAN: public(immutable(address))
# The account that is credited if the network has no room for a depositor's. Only attesters use it.
OVERFLOW_ACCOUNT: public(immutable(bytes32))
# Both in seconds.
DISPUTE_PERIOD: public(immutable(uint256))
NOTICE_PERIOD: public(immutable(uint256))

network: public(proofs.Network)
frozen: public(bool)
freezers: public(HashMap[address, bool])
successor: public(address)
announced: public(Change)
# When the announced change may be enacted. Zero if there is none.
announced_for: public(uint256)

# Deposits are numbered from 1. Entry 0 stays empty.
deposit_count: public(uint256)
deposits: HashMap[uint256, DepositEntry]

# Requests are numbered from 1 too. Those up to `voided_count` can never be paid.
request_count: public(uint256)
voided_count: public(uint256)
requests: HashMap[uint256, RequestEntry]
# For a withdrawal's ID: the number of its latest request, or 0 if there was none, or PAID.
request_of: HashMap[bytes32, uint256]
paid_total: public(uint256)

# A leaky bucket. Each payment raises its level, which sinks by `daily_limit` in a day.
daily_limit: public(uint256)
level: uint256
level_at: uint256


@deploy
def __init__(
    token: IERC20,
    source: uint256,
    network: proofs.Network,
    overflow_account: bytes32,
    guardian: address,
    freezers: DynArray[address, FREEZERS_MAX],
    daily_limit: uint256,
    dispute_period: uint256,
    notice_period: uint256,
):
    assert staticcall IERC20Detailed(token.address).decimals() == DECIMALS, "bad token"
    assert source < SOURCES_MAX, "bad source"
    assert not self._is_reserved(overflow_account), "reserved account"
    assert guardian != empty(address), "bad guardian"
    assert 0 < dispute_period and dispute_period <= DAY, "bad period"
    assert 0 < notice_period and notice_period <= 90 * DAY, "bad period"
    self._require_sound(network, daily_limit)

    TOKEN = token
    SOURCE = source
    GUARDIAN = guardian
    OVERFLOW_ACCOUNT = overflow_account
    DISPUTE_PERIOD = dispute_period
    NOTICE_PERIOD = notice_period
    # The guardian opens the vault once it is watched. That also shows that the guardian can act.
    self.frozen = True
    self.network = network
    self.daily_limit = daily_limit
    self.level_at = block.timestamp
    for freezer: address in freezers:
        self.freezers[freezer] = True
        log FreezerSet(freezer=freezer, may_freeze=True)


# Deposits


@external
def deposit(chain_id: bytes32, account: bytes32, amount: uint256) -> uint256:
    """
    @notice Takes tokens from the caller, who has approved that. The network credits them to `account`
            once Ethereum has finalized this call.
    @param chain_id The network that the caller means. A vault of another network refuses the deposit.
    @return The deposit's number.
    """
    assert not self.frozen, "frozen"
    assert chain_id == self.network.chain_id, "another network"
    assert not self._is_reserved(account), "reserved account"
    assert DEPOSIT_MIN <= amount and amount <= AMOUNT_MAX, "bad amount"

    number: uint256 = self.deposit_count + 1
    running_total: uint256 = self.deposits[number - 1].running_total + amount
    self.deposit_count = number
    self.deposits[number] = DepositEntry(account=account, running_total=running_total)
    log Deposited(number=number, account=account, sender=msg.sender, amount=amount)

    # USDC can be upgraded. If it ever takes a fee, the network must not credit more than has arrived.
    expected: uint256 = staticcall TOKEN.balanceOf(self) + amount
    assert extcall TOKEN.transferFrom(msg.sender, self, amount), "transfer failed"
    assert staticcall TOKEN.balanceOf(self) >= expected, "transfer failed"
    return number


# Withdrawals. Anybody may take either step, because the proof fixes the payee and the amount.


@external
def request(proof: proofs.Proof) -> bytes32:
    """
    @notice Checks a withdrawal's proof, and starts its dispute period.
    @return The withdrawal's ID, for `pay`.
    """
    assert not self.frozen, "frozen"
    withdrawal: proofs.Withdrawal = proofs.read(proof.number, proof.record)
    progress: uint256 = self._progress(withdrawal.id)
    assert progress != PAID, "already paid"
    assert progress == 0, "already requested"
    assert withdrawal.source == SOURCE, "another source"
    assert withdrawal.payee not in [empty(address), self, TOKEN.address], "bad destination"
    ready_at: uint256 = block.timestamp + DISPUTE_PERIOD
    assert ready_at <= withdrawal.payable_until, "too late"
    proofs.verify(self.network, proof)

    self.request_count += 1
    self.request_of[withdrawal.id] = self.request_count
    request: Request = Request(
        id=withdrawal.id,
        payee=withdrawal.payee,
        number=proof.number,
        amount=withdrawal.amount,
        ready_at=ready_at,
        payable_until=withdrawal.payable_until,
    )
    self._store(self.request_count, request)
    log Requested(
        id=withdrawal.id,
        number=proof.number,
        account=withdrawal.account,
        payee=withdrawal.payee,
        amount=withdrawal.amount,
        ready_at=ready_at,
    )
    return withdrawal.id


@external
def pay(id: bytes32):
    """
    @notice Pays a requested withdrawal after its dispute period, once.
    """
    assert not self.frozen, "frozen"
    index: uint256 = self.request_of[id]
    assert index != PAID, "already paid"
    assert index > self.voided_count, "not requested"
    request: Request = self._load(index)
    # Both always hold. They make sure that what is paid here is what `unpaid_requests` has shown.
    assert index <= self.request_count and request.id == id, "not requested"
    assert block.timestamp >= request.ready_at, "in dispute"
    # After this the network returns the money to the trader's account.
    assert block.timestamp <= request.payable_until, "too late"
    level: uint256 = self._level() + request.amount
    assert level <= self.daily_limit, "daily limit"

    self.request_of[id] = PAID
    self.paid_total += request.amount
    self.level = level
    self.level_at = block.timestamp
    log Paid(id=id, number=request.number, payee=request.payee, amount=request.amount)
    assert extcall TOKEN.transfer(request.payee, request.amount), "transfer failed"


# Freezing


@external
def freeze():
    """
    @notice Stops deposits and payments, and voids every request that has not been paid.
    """
    assert msg.sender == GUARDIAN or self.freezers[msg.sender], "not a freezer"
    self._freeze()


@external
def thaw():
    self._require_guardian()
    assert self.successor == empty(address), "succeeded"
    self.frozen = False
    log Thawed()


@external
def set_freezer(freezer: address, may_freeze: bool):
    self._require_guardian()
    self.freezers[freezer] = may_freeze
    log FreezerSet(freezer=freezer, may_freeze=may_freeze)


# Changes after a public notice


@external
def announce(change: Change):
    """
    @notice Starts the notice of a change. It replaces any earlier announcement.
    """
    self._require_guardian()
    self._require_sound(change.network, change.daily_limit)
    if change.successor != empty(address):
        assert change.successor.is_contract and change.successor not in [self, TOKEN.address], "bad successor"
    self.announced = change
    self.announced_for = block.timestamp + NOTICE_PERIOD
    log Announced(change=change, due_at=self.announced_for)


@external
def withdraw_announcement():
    self._require_guardian()
    self._clear_announcement()
    log AnnouncementWithdrawn()


@external
def enact():
    """
    @notice Applies the announced change, once its notice has passed.
    """
    self._require_guardian()
    assert self.announced_for != 0, "nothing announced"
    assert block.timestamp >= self.announced_for, "notice is running"
    change: Change = self.announced
    self._clear_announcement()

    # What was proven for another network, or under another key, is no longer proven.
    if change.network.chain_id != self.network.chain_id or change.network.group_key != self.network.group_key:
        self.voided_count = self.request_count
    self.network = change.network
    # A level above a lowered limit would take more than a day to drain.
    self.level = min(self._level(), change.daily_limit)
    self.level_at = block.timestamp
    self.daily_limit = change.daily_limit
    log Enacted(change=change)

    if change.successor != empty(address):
        self.successor = change.successor
        self._freeze()
        assert extcall TOKEN.transfer(change.successor, staticcall TOKEN.balanceOf(self)), "transfer failed"


# Reading


@external
@view
def report(
    first_deposit: uint256, ids: DynArray[bytes32, WITHDRAWALS_PER_REPORT]
) -> (Summary, DynArray[Deposit, DEPOSITS_PER_REPORT], DynArray[uint256, WITHDRAWALS_PER_REPORT]):
    """
    @notice All that an attester needs, from one block.
    @param first_deposit The number of the first deposit to list, which is at least 1.
    @return The summary, the next deposits, and for each ID its progress: 0 if it has no valid request,
            the largest uint256 if it has been paid, and otherwise the end of its dispute period.
    """
    before: uint256 = min(first_deposit - 1, self.deposit_count)
    deposits: DynArray[Deposit, DEPOSITS_PER_REPORT] = []
    for i: uint256 in range(min(self.deposit_count - before, DEPOSITS_PER_REPORT), bound=DEPOSITS_PER_REPORT):
        entry: DepositEntry = self.deposits[before + i + 1]
        amount: uint256 = entry.running_total - self.deposits[before + i].running_total
        deposits.append(Deposit(account=entry.account, amount=amount))

    progress: DynArray[uint256, WITHDRAWALS_PER_REPORT] = []
    for id: bytes32 in ids:
        progress.append(self._progress(id))

    summary: Summary = Summary(
        ethereum_chain_id=chain.id,
        network=self.network,
        source=SOURCE,
        token=TOKEN.address,
        guardian=GUARDIAN,
        overflow_account=OVERFLOW_ACCOUNT,
        dispute_period=DISPUTE_PERIOD,
        notice_period=NOTICE_PERIOD,
        frozen=self.frozen,
        successor=self.successor,
        announced=self.announced,
        announced_for=self.announced_for,
        daily_limit=self.daily_limit,
        allowance=self.daily_limit - self._level(),
        token_balance=staticcall TOKEN.balanceOf(self),
        paid_total=self.paid_total,
        deposit_count=self.deposit_count,
        deposited_since=self.deposits[self.deposit_count].running_total - self.deposits[before].running_total,
    )
    return summary, deposits, progress


@external
@view
def unpaid_requests(after: uint256) -> (DynArray[Request, REQUESTS_PER_PAGE], uint256):
    """
    @notice For watchers: looks at the next 256 requests after number `after` that have not been voided.
    @return Those of them that have not been paid, and the `after` of the next page. It equals
            `request_count` on the last page.
    """
    start: uint256 = min(max(after, self.voided_count), self.request_count)
    count: uint256 = min(self.request_count - start, REQUESTS_PER_PAGE)
    found: DynArray[Request, REQUESTS_PER_PAGE] = []
    for i: uint256 in range(count, bound=REQUESTS_PER_PAGE):
        index: uint256 = start + i + 1
        if self.request_of[self.requests[index].id] == index:
            found.append(self._load(index))
    return found, start + count


# Internal functions


@internal
def _store(index: uint256, request: Request):
    numbers: uint256 = convert(request.number, uint256)
    for number: uint256 in [request.amount, request.ready_at, request.payable_until]:
        assert number <= LOW_64_BITS
        numbers = (numbers << 64) | number
    self.requests[index] = RequestEntry(id=request.id, payee=request.payee, numbers=numbers)


@internal
@view
def _load(index: uint256) -> Request:
    entry: RequestEntry = self.requests[index]
    return Request(
        id=entry.id,
        payee=entry.payee,
        number=convert(entry.numbers >> 192, uint64),
        amount=(entry.numbers >> 128) & LOW_64_BITS,
        ready_at=(entry.numbers >> 64) & LOW_64_BITS,
        payable_until=entry.numbers & LOW_64_BITS,
    )


@internal
@view
def _progress(id: bytes32) -> uint256:
    index: uint256 = self.request_of[id]
    if index == PAID:
        return PAID
    return self._load(index).ready_at if index > self.voided_count else 0


@internal
@view
def _level() -> uint256:
    drained: uint256 = (block.timestamp - self.level_at) * self.daily_limit // DAY
    return self.level - min(drained, self.level)


@internal
def _freeze():
    self.frozen = True
    self.voided_count = self.request_count
    log Frozen(by=msg.sender)


@internal
def _clear_announcement():
    self.announced = empty(Change)
    self.announced_for = 0


@internal
@view
def _require_guardian():
    assert msg.sender == GUARDIAN, "not the guardian"


@internal
@view
def _require_sound(network: proofs.Network, daily_limit: uint256):
    assert network.chain_id != empty(bytes32), "bad chain ID"
    assert ed25519.is_key(network.group_key), "bad group key"
    assert daily_limit <= AMOUNT_MAX, "bad limit"


@internal
@pure
def _is_reserved(account: bytes32) -> bool:
    """
    @notice The network's own accounts, which take no deposits, begin with 24 zero bytes.
    """
    return convert(account, uint256) >> 64 == 0
