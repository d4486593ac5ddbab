// WORK-1: work through the port that leaves nothing to pay for counts against the sender's budget of rule 5.

import Primitives

extension HousePort {
  /// One signature check, in the units of `Limits.maxTakenBack`.
  private static let signatureWork: Int = 256
  private static let refusalWork: Int = 4 * Limits.eventWork
  private static let bytesPerUnitOfWork: Int = 32

  /// False once the sender's budget for this block is used up. A request with many steps must then end.
  public var hasBudget: Bool {
    guard market.era.rules.chargesPortWork, !Mutant.has(.portWorkUncharged) else { return true }
    guard let sender else { return true }
    return market.mayTakeBack(sender)
  }

  public mutating func charge(signatures: Int) { charge(work: signatures * Self.signatureWork) }

  /// Outside a request it counts only as the block's work (SHARD-5).
  mutating func charge(work: Int) {
    guard market.era.rules.chargesPortWork, !Mutant.has(.portWorkUncharged) else { return }
    guard let sender else { return market.block.charge(work: work) }
    let owner = portfolios[sender].owner
    market.block.chargeRollback(work, to: owner)
  }

  mutating func chargeRefusal(of request: PortRequest) {
    charge(work: Self.refusalWork + request.body.count / Self.bytesPerUnitOfWork)
  }

  /// For a transfer that fails or is rolled back: both parties' margins have to be added up anew.
  mutating func chargeTransfer(positions: Int, between parties: [AccountIndex]) {
    var work: Int = Limits.eventWork * positions
    for party in parties {
      work += portfolios[party].openOrders + portfolios[party].holdingCount
    }
    charge(work: work)
  }

  /// What a rollback to `point` wastes, beyond what `takeBack` counts for the sender.
  mutating func chargeRollback(to point: Savepoint) {
    guard market.era.rules.chargesPortWork, !Mutant.has(.portWorkUncharged) else { return }
    let events = point.eventCount..<market.log.events.count
    if sender == nil { charge(work: Limits.eventWork * events.count) }
    for place in events {
      guard case .positionsTransferred(let moved) = market.log.events[place].kind else { continue }
      let parties: [AccountIndex] = [moved.from, moved.to].compactMap { portfolios.find($0) }
      chargeTransfer(positions: Int(moved.positions), between: parties)
    }
  }
}
