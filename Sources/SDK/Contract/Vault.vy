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

# A succession of group keys that the vault has followed. Before `ready_at`, a freeze rolls it back.
struct SuccessionEntry:
    old_key: bytes32
    new_key: bytes32
    ready_at: uint256

# What the guardian can change after a notice. All of it is replaced, also what stays the same,
# except that a retired key leaves the network as it is.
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

event Followed:
    old_key: indexed(bytes32)
    new_key: indexed(bytes32)
    ready_at: uint256

event RolledBack:
    group_key: indexed(bytes32)

event Frozen:
    by: indexed(address)

event Thawed:
    pass

event DepositsOpened:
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
takes_deposits: public(bool)
freezers: public(HashMap[address, bool])
successor: public(address)
announced: public(Change)
# When the announced change may be enacted. Zero if there is none.
announced_for: public(uint256)

# The successions that lead to the present group key, numbered from 0.
succession_count: public(uint256)
successions: public(HashMap[uint256, SuccessionEntry])
# The keys that have named a successor. Each has either left office or been stolen, so this is for good.
retired: public(HashMap[bytes32, bool])

# Deposits are numbered from 1. Entry 0 stays empty.
deposit_count: public(uint256)
deposits: HashMap[uint256, DepositEntry]

# Requests are numbered from 1 too. Those up to `voided_count` can never be paid.
request_count: public(uint256)
voided_count: public(uint256)
requests: public(HashMap[uint256, RequestEntry])
# For a withdrawal's ID: the number of its latest request, or 0 if there was none, or PAID.
request_of: HashMap[bytes32, uint256]
paid_total: public(uint256)

# Two leaky buckets, whose levels sink by `daily_limit` in a day. `_bucket` says how one is stored.
daily_limit: public(uint256)
# Each request raises this level. What is above `daily_limit` is a queue that waits for it to sink.
drawn: uint256
# Each payment raises this one. It takes the place of `drawn` when the requests are voided.
spent: uint256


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
    self.drawn = self._bucket(0)
    self.spent = self._bucket(0)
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
    assert self.takes_deposits, "frozen"
    if chain_id != self.network.chain_id:
        # A resumed network trades, and needs margin, while the notice of its chain ID is running.
        is_announced: bool = self.announced_for != 0 and chain_id == self.announced.network.chain_id
        assert self.frozen and is_announced, "another network"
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
    @notice Checks a withdrawal's proof, and gives it its turn under the daily limit. It can be paid one
            dispute period after that turn.
    @return The withdrawal's ID, for `pay`.
    """
    assert not self.frozen, "frozen"
    withdrawal: proofs.Withdrawal = proofs.read(proof.number, proof.record)
    progress: uint256 = self._progress(withdrawal.id)
    assert progress != PAID, "already paid"
    assert progress == 0, "already requested"
    assert withdrawal.source == SOURCE, "another source"
    assert withdrawal.payee not in [empty(address), self, TOKEN.address], "bad destination"
    assert block.timestamp + DISPUTE_PERIOD <= withdrawal.payable_until, "too late"
    proofs.verify(self.network, proof)
    ready_at: uint256 = self._draw(withdrawal.amount, withdrawal.payable_until)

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

    self.request_of[id] = PAID
    self.paid_total += request.amount
    self.spent = self._bucket(self._level(self.spent) + request.amount)
    log Paid(id=id, number=request.number, payee=request.payee, amount=request.amount)
    assert extcall TOKEN.transfer(request.payee, request.amount), "transfer failed"


# Group keys


@external
def follow(succession: proofs.Succession):
    """
    @notice Retires the group key for the one that it has named, at once. Waiting requests stay.
    @dev A false key is paid nothing before a watcher could freeze, because each of its requests is
         younger than this succession, and waits a dispute period too.
    """
    # A freeze has brought this key back. If anybody could go on from it, a forger could race for ever.
    if self.retired[self.network.group_key]:
        self._require_guardian()
    proofs.verify_succession(self.network, succession)
    assert succession.new_key != succession.old_key, "bad group key"
    # An open vault never has a retired key. A frozen one passes through them when the guardian repeats successions.
    assert self.frozen or not self.retired[succession.new_key], "retired key"

    ready_at: uint256 = block.timestamp + DISPUTE_PERIOD
    self.successions[self.succession_count] = SuccessionEntry(
        old_key=succession.old_key, new_key=succession.new_key, ready_at=ready_at
    )
    self.succession_count += 1
    self.retired[succession.old_key] = True
    self.network.group_key = succession.new_key
    log Followed(old_key=succession.old_key, new_key=succession.new_key, ready_at=ready_at)


# Freezing


@external
def freeze():
    """
    @notice Stops deposits and payments, voids every request that has not been paid, and rolls back
            every succession that is still in dispute. It does all that on a frozen vault too.
    """
    assert msg.sender == GUARDIAN or self.freezers[msg.sender], "not a freezer"
    self._freeze()


@external
def thaw():
    self._require_guardian()
    assert self.successor == empty(address), "succeeded"
    assert not self.retired[self.network.group_key], "retired key"
    self.frozen = False
    self.takes_deposits = True
    log Thawed()


@external
def open_deposits():
    """
    @notice Lets a frozen vault take deposits until the next freeze, so that traders can add margin.
    """
    self._require_guardian()
    assert self.successor == empty(address), "succeeded"
    self.takes_deposits = True
    log DepositsOpened()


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
    if self.retired[change.network.group_key]:
        assert change.network.chain_id == self.network.chain_id, "retired key"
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

    # A change of the limit alone names the key of its day. Successions may have retired that since.
    if self.retired[change.network.group_key]:
        change.network = self.network
    if change.network.chain_id != self.network.chain_id or change.network.group_key != self.network.group_key:
        # What was proven for another network, or under another key, is no longer proven.
        self._void_requests(self.daily_limit)
        self.succession_count = 0
        self.network = change.network
    if change.daily_limit != self.daily_limit:
        # The turns of waiting requests were given under the old limit.
        self._void_requests(change.daily_limit)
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
            the largest uint256 if it has been paid, and otherwise the time from which it can be paid.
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
        allowance=self.daily_limit - min(self._level(self.drawn), self.daily_limit),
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
def _bucket(level: uint256) -> uint256:
    """
    @notice A bucket that has this level now. The time is in its lowest 64 bits, which saves a slot.
    """
    return (level << 64) | block.timestamp


@internal
@view
def _level(bucket: uint256) -> uint256:
    level: uint256 = bucket >> 64
    drained: uint256 = (block.timestamp - (bucket & LOW_64_BITS)) * self.daily_limit // DAY
    return level - min(drained, level)


@internal
def _draw(amount: uint256, payable_until: uint256) -> uint256:
    """
    @notice Draws on the allowance, behind all earlier requests. With a limit of 1,000 that is used up,
            a request of 600 waits 14.4 hours, and one of 10 that comes next waits 14.64.
    @return When the request can be paid.
    """
    limit: uint256 = self.daily_limit
    assert 0 < limit and amount <= limit, "daily limit"
    ahead: uint256 = self._level(self.drawn)
    ready_at: uint256 = self._turn(ahead + amount)
    # Once there is a queue, a request joins it only if the largest could. Small ones could otherwise
    # keep it so long that no large one fits into its payment period.
    assert (ready_at if ahead <= limit else self._turn(ahead + limit)) <= payable_until, "daily limit"
    self.drawn = self._bucket(ahead + amount)
    return ready_at


@internal
@view
def _turn(level: uint256) -> uint256:
    """
    @notice One dispute period after the second in which `level` will have sunk to the daily limit.
    """
    limit: uint256 = self.daily_limit
    excess: uint256 = level - min(level, limit)
    return block.timestamp + (excess * DAY + limit - 1) // limit + DISPUTE_PERIOD


@internal
def _void_requests(limit: uint256):
    """
    @notice Only payments go on counting, and for at most a day under `limit`. So a forger's requests
            leave no queue behind, and honest ones do not draw twice.
    """
    self.voided_count = self.request_count
    payments: uint256 = self._bucket(min(self._level(self.spent), limit))
    self.spent = payments
    self.drawn = payments


@internal
def _roll_back_successions():
    """
    @dev It finds the first that is in dispute by bisection, so no flood of them makes a freeze dear.
    """
    low: uint256 = 0
    high: uint256 = self.succession_count
    for _: uint256 in range(256):
        if low == high:
            break
        middle: uint256 = (low + high) // 2
        if block.timestamp < self.successions[middle].ready_at:
            high = middle
        else:
            low = middle + 1
    if low < self.succession_count:
        self.succession_count = low
        self.network.group_key = self.successions[low].old_key
        log RolledBack(group_key=self.network.group_key)


@internal
def _freeze():
    self.frozen = True
    self.takes_deposits = False
    self._void_requests(self.daily_limit)
    self._roll_back_successions()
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
