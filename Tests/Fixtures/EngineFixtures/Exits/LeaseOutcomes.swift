// Judges dead man's switches by what each key has sent: a silent key's orders go when its lease ends, and no others do.

import Clearing
import Primitives

struct LeaseOutcomes {
  private struct Signer: Hashable {
    let account: AccountID
    let key: PublicKey
  }

  private var leases: [Signer: (span: Timestamp, until: Timestamp)] = [:]
  /// Of orders and of triggers, because a trigger without a position to close leaves an order of its key in the book.
  private var signers: [OrderID: Signer] = [:]
  private var resting: Set<OrderID> = []
  /// How many resting orders have gone with their key's lease.
  private(set) var cancelledOrders: Int = 0

  /// Follows a block at `time`, and returns what went wrong in it.
  mutating func follow(
    _ transactions: [Transaction], _ result: BlockResult, at time: Timestamp, in house: ClearingHouse
  ) -> [(fault: ExitFault, detail: String)] {
    let dead = Set(leases.filter { $0.value.until <= time }.keys)
    let doomed = Set(signers.filter { dead.contains($0.value) && resting.contains($0.key) }.keys)
    for signer in dead { leases[signer] = nil }

    var found: [(fault: ExitFault, detail: String)] = []
    var survivors = doomed
    for case .orderCancelled(let id, _, _, _, .lease) in result.events.map(\.kind) {
      if survivors.remove(id) != nil {
        cancelledOrders += 1
      } else {
        found.append((.leaseTakesOtherKeysOrder, "block \(house.height): order \(id)"))
      }
    }
    if let id = survivors.min() { found.append((.quoteOutlivesLease, "block \(house.height): order \(id)")) }

    for outcome in result.outcomes { record(transactions[Int(outcome.input)], outcome, at: time) }
    resting = Set(signers.keys.filter { house.order($0) != nil })
    signers = signers.filter { resting.contains($0.key) || house.trading.trigger($0.key) != nil }
    return found
  }

  private mutating func record(_ transaction: Transaction, _ outcome: TransactionOutcome, at time: Timestamp) {
    let signer = Signer(account: transaction.account, key: transaction.signer)
    if let span = leases[signer]?.span { leases[signer] = (span, time + span) }
    for case .lease(let span) in transaction.actions { leases[signer] = (span, time + span) }
    for order in outcome.orders where order.state == .open || order.state == .waiting { signers[order.id] = signer }
  }
}
