// SWAP-1: cash that is locked to a hash until a deadline.

public import Clearing
public import Ledger
public import Primitives
import Sodium

public struct SwapLocks: StateTables {
  public static let durations: ClosedRange<Timestamp> = Duration64.second...(30 * 24 * Duration64.hour)

  private var owners: Table<AccountKey, SwapLocksRecord> = Table(id: SwapLocksRecord.table, since: 2)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&owners) }

  public func locks(of owner: AccountID) -> [SwapLock] { owners[AccountKey(owner)]?.locks ?? [] }

  public var escrowed: Int128 {
    var sum: Int128 = 0
    owners.forEach { _, _, record in for lock in record.locks { sum += Int128(lock.amount) } }
    return sum
  }

  /// The first contradiction among the locks; nil if there is none. Scans their table.
  public var inconsistency: String? {
    var found: String?
    owners.forEach { key, _, record in
      let isSound: Bool =
        !record.locks.isEmpty && Set(record.locks.map(\.hash)).count == record.locks.count
        && record.locks.allSatisfy { $0.amount > 0 && $0.payer != $0.recipient && $0.deadline <= $0.earliestRefund }
      if !isSound { found = "the swap locks of \(key.id.hex) are empty, repeated or on impossible terms" }
    }
    return found
  }

  public mutating func run(
    _ request: PortRequest, from sender: PortSender, in context: InterchainContext, house: inout HousePort
  ) throws(Rejection) {
    switch try request.decode(SwapAction.self) {
    case .lock(let recipient, let hash, let amount, let duration):
      guard Self.durations.contains(duration) else { throw Rejection(.badTime) }
      let lock: SwapLock = SwapLock(
        hash: hash, payer: sender.account, recipient: recipient, amount: amount,
        earliestRefund: house.time + duration, deadline: context.runningTime + duration)
      try add(lock, house: &house)
    case .claim(let owner, let hash, let preimage):
      let lock: SwapLock = try remove(hash, of: owner)
      guard SHA256.hash(preimage.bytes) == hash || Mutant.has(.swapPreimageUnchecked) else {
        throw Rejection(.badPreimage)
      }
      house.release(lock.amount, to: lock.recipient)
      house.emit(
        InterchainEvent(.swapClaimed, subject: hash, account: lock.payer, amount: lock.amount, detail: preimage))
    case .refund(let owner, let hash):
      let lock: SwapLock = try remove(hash, of: owner)
      guard context.runningTime >= lock.deadline || Mutant.has(.swapRefundedEarly) else { throw Rejection(.tooEarly) }
      invariant(house.time >= lock.earliestRefund, "a lock is refunded before the time that its recipient was shown")
      house.release(lock.amount, to: lock.payer)
      house.emit(InterchainEvent(.swapRefunded, subject: hash, account: lock.payer, amount: lock.amount))
    }
  }

  private mutating func add(_ lock: SwapLock, house: inout HousePort) throws(Rejection) {
    let owner: AccountID = house.owner(of: lock.payer)
    let open: [SwapLock] = locks(of: owner)
    guard house.hasAccount(lock.recipient) else { throw Rejection(.unknownAccount) }
    guard lock.recipient != lock.payer else { throw Rejection(.sameAccount) }
    guard !open.contains(where: { $0.hash == lock.hash }) else { throw Rejection(.alreadyExists) }
    guard open.count < SwapLocksRecord.locksMax else { throw Rejection(.limitReached) }
    try house.escrow(lock.amount, from: lock.payer)
    invariant(lock.amount > 0 && lock.deadline <= lock.earliestRefund, "a lock is empty, or running time is ahead")
    owners.put(SwapLocksRecord(locks: open + [lock]), for: AccountKey(owner))
    house.emit(InterchainEvent(.swapLocked, subject: lock.hash, account: lock.payer, amount: lock.amount))
  }

  /// A request that throws afterwards is rolled back, and the lock with it.
  private mutating func remove(_ hash: Digest, of owner: AccountID) throws(Rejection) -> SwapLock {
    var open: [SwapLock] = locks(of: owner)
    guard let place = open.firstIndex(where: { $0.hash == hash }) else { throw Rejection(.unknownLock) }
    let lock: SwapLock = open.remove(at: place)
    if open.isEmpty {
      owners.remove(AccountKey(owner))
    } else {
      owners.put(SwapLocksRecord(locks: open), for: AccountKey(owner))
    }
    return lock
  }
}
