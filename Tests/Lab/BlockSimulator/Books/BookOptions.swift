// The private books of one run.

/// How a member runs its book. All but a diligent one also try a `Cheat` now and then.
public enum MemberConduct: Sendable, CaseIterable {
  /// It does every duty at once, so its book must stay open until it has paid every client out.
  case diligent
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
  /// One book for each, and at most three.
  public var members: [MemberConduct]
  /// Whether an accomplice buys from pools that are on sale, as cheaply as it can.
  public var hasBuyer: Bool
  /// The most active seats in a book.
  public var seats: Int = 4
  /// The chance, in per cent, that a member without a waiting batch makes one in a step.
  public var eagerness: Int = 60
  /// So many batches carry real range proofs, which take a second for each seat. The others carry their openings instead.
  public var provenBatches: Int = 0
  /// If set, members try only this cheat.
  public var cheat: Cheat?
  /// The chance, in per cent, that a book begins with series that expire while it is busy.
  public var expiring: Int = 60

  public init(members: [MemberConduct], hasBuyer: Bool = true) { (self.members, self.hasBuyer) = (members, hasBuyer) }
}
