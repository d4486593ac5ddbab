// What one simulated history of private books contains. A seed draws all of it; tests narrow it down.

import Primitives

/// How a member runs its book. Every member also tries a `Cheat` now and then.
public enum MemberConduct: Sendable, CaseIterable {
  /// It pays every client out before it stops.
  case honest
  /// It disappears half-way.
  case silent
  case ignoresNotices
  /// It occupies the network's queue with worthless batches.
  case floods

  // These three disappear at a gap in prices.
  /// It keeps futures in its own share, with the least cover that is allowed.
  case gambles
  /// Its clients are all long, as far as their margin goes, so that a fall takes the pool into liquidation.
  case leveraged
  /// The same, but every second client is short, so that the pool holds little and a gap leaves debts.
  case offsetting
}

public struct BookOptions: Sendable {
  /// Steps of about a second with trading and faults. Afterwards every book closes and is paid out.
  public static let busySteps: Int = 70

  public var seed: UInt64
  /// One book for each.
  public var members: [MemberConduct]
  /// A move of the index, in per cent, beyond what margin may cover.
  public var gap: (step: Int, percent: Int64)?
  /// Whether an accomplice buys from pools that are on sale, as cheaply as it can.
  public var hasBuyer: Bool
  /// So many batches carry real range proofs, in books of at most two seats. The others carry their openings instead.
  public var provenBatches: Int = 0
  /// If set, members try only this cheat.
  public var cheat: Cheat?
  /// The chance, in per cent, that a book begins with series that expire while it is busy.
  public var expiring: Int = 60
  /// Whether the node is rebuilt from its records now and then. It must make no difference.
  public var restarts: Bool = true

  public init(seed: UInt64, members: [MemberConduct], gap: (step: Int, percent: Int64)? = nil, hasBuyer: Bool = true) {
    (self.seed, self.members, self.gap, self.hasBuyer) = (seed, members, gap, hasBuyer)
  }

  public init(seed: UInt64) {
    var dice: Dice = Dice(SeededRandom(seed: seed).stream(1))
    self.init(seed: seed, members: (0..<3).map { _ in dice.pick(MemberConduct.allCases) }, hasBuyer: dice.chance(60))
    if dice.chance(70) { gap = (dice.number(in: 20...60), dice.pick([-15, -30, -30, -40, 40])) }
    if seed.isMultiple(of: 20) { provenBatches = 4 }
  }
}
