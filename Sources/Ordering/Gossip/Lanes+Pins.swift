// BOUND-5 of docs/spec/protocol/bounds.md: the data of one proposed block never evicts that of another.

public import Primitives

/// A proposed block, as far as lanes are concerned.
public struct ProposedCut: Sendable {
  public let block: Digest
  public let view: View
  public let proposer: ValidatorIndex
  public let isCandidate: Bool
  public let cut: LaneCut
  /// The cut of its parent.
  public let parent: LaneCut

  public init(block: Digest, view: View, proposer: ValidatorIndex, isCandidate: Bool, cut: LaneCut, parent: LaneCut) {
    self.block = block
    self.view = view
    self.proposer = proposer
    self.isCandidate = isCandidate
    self.cut = cut
    self.parent = parent
  }
}

extension Lanes {
  /// Of one proposer, view and kind. With two blocks known, a view can end without either.
  private static let pinsPerProposer: Int = 2

  /// Protects the batches behind the cut's optimistic tips from eviction, including those that arrive later. Returns false if its
  /// proposer already has its share of pins.
  @discardableResult public mutating func pin(_ proposed: ProposedCut) -> Bool {
    if pins.contains(where: { $0.block == proposed.block }) { return true }
    let rivals: Int = pins.count {
      $0.proposer == proposed.proposer && $0.view == proposed.view && $0.isCandidate == proposed.isCandidate
    }
    guard rivals < Self.pinsPerProposer else { return false }
    pins.append(proposed)
    return true
  }

  /// Releases pins, and evicts what only they kept above the lanes' budgets.
  public mutating func unpin(where isReleased: (ProposedCut) -> Bool) {
    let affected: [Int] = lanes.indices.filter {
      !lanes[$0].chain.loose.isEmpty && pins(offMainIn: $0).contains(where: isReleased)
    }
    pins.removeAll(where: isReleased)
    for lane in affected { evictUnpinned(in: lane, batches: 0, bytes: 0) }
  }

  /// D9: makes room among a lane's loose batches for so many more. A pin loses its protection once it exceeds a block's size.
  mutating func evictUnpinned(in lane: Int, batches: Int, bytes: Int) {
    let countMax: Int = 2 * settings.foreignBatchesAhead - batches
    let bytesMax: Int = 2 * settings.foreignBytesAhead - bytes
    guard lanes[lane].chain.loose.count > countMax || lanes[lane].chain.looseBytes > bytesMax else { return }
    let oversized: [Digest] = pins(offMainIn: lane).filter { !heldLoad(of: $0).fits }.map(\.block)
    if !oversized.isEmpty { unpin { oversized.contains($0.block) } }
    let pinned: [Digest] = pins(offMainIn: lane).flatMap { heldPath(of: $0, in: ValidatorIndex(lane)).map(\.hash) }
    lanes[lane].chain.evictLoose(downTo: countMax, bytes: bytesMax, sparing: pinned)
  }

  /// Whether a pinned block lacks this batch and has room for it.
  func isAwaitedByPin(_ new: HeldBatch) -> Bool {
    let lane: ValidatorIndex = new.batch.lane
    return pins(offMainIn: Int(lane)).contains { pin in
      let next: Digest? = heldPath(of: pin, in: lane).last?.batch.previousHash ?? pin.cut.tip(of: lane)?.hash
      return next == new.hash && new.batch.sequence > pin.parent.sequence(of: lane) && heldLoad(of: pin).fits
    }
  }

  private func pins(offMainIn lane: Int) -> [ProposedCut] {
    pins.filter { pin in
      guard let tip = pin.cut.tip(of: ValidatorIndex(lane)), tip.proof == nil else { return false }
      return tip.sequence > pin.parent.sequence(of: tip.lane) && !lanes[lane].chain.isMain(tip.point)
    }
  }

  /// The batches that the cut adds to a lane without a proof, newest first, down to the first one that is missing.
  private func heldPath(of pin: ProposedCut, in lane: ValidatorIndex) -> [HeldBatch] {
    guard Int(lane) < lanes.count, let tip = pin.cut.tip(of: lane), tip.proof == nil else { return [] }
    let after: UInt64 = pin.parent.sequence(of: lane)
    var path: [HeldBatch] = []
    var (hash, sequence): (Digest, UInt64) = (tip.hash, tip.sequence)
    while sequence > after, let held = lanes[Int(lane)].chain[hash], held.batch.sequence == sequence {
      path.append(held)
      (hash, sequence) = (held.batch.previousHash, sequence - 1)
    }
    return path
  }

  private func heldLoad(of pin: ProposedCut) -> BlockLoad {
    pin.cut.tips.reduce(.zero) { load, tip in heldPath(of: pin, in: tip.lane).reduce(load) { $0 + .held($1) } }
  }
}
