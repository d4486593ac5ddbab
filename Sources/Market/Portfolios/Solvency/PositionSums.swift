// The cached sums over an account's positions that need no scenario: their value, their open gain and their gap losses.
// Each is built at most once in an epoch, and every fill keeps it up to date from then on.

public import Primitives

/// The sums of one account in one underlying. As in Cells.swift, 64 bits are enough.
struct PositionSums: Sendable {
  /// The epoch in which the sums are valid.
  fileprivate var epoch: UInt64 = 0
  /// The value of the positions at their marks. Futures count less their entry values.
  fileprivate(set) var value: Amount = 0
  /// The part of `value` that the marks have added since they were last usable (CHARGE-1).
  fileprivate(set) var openGain: Amount = 0
  /// An upper bound on the worst gap loss. It depends on when the sums were built, so it differs between nodes.
  fileprivate(set) var gapBound: Amount = 0
  /// The index of the exact gap losses in `ladders`. It is -1 as long as the bound has been enough.
  fileprivate var ladder: Int = -1
}

struct PositionCache: Sendable {
  /// The sums, by the number of the account's entry in `PortfolioMargin`.
  fileprivate var sums: [PositionSums] = []
  fileprivate var ladders: [GapLadder] = []
  /// The epoch of all `ladders`. The first one that is built in a later epoch replaces them.
  fileprivate var laddersEpoch: UInt64 = 0
}

extension Portfolios {
  /// An account's cash plus the value of its positions at their marks, in either margin mode (rule 20).
  public mutating func equity(_ account: AccountIndex) -> Amount {
    var equity = cash(account)
    for underlying in marks.rates.indices { equity &+= sums(account, underlying).value }
    return equity
  }

  /// What an account has gained, or lost if negative, in the steps that have not ended (CHARGE-1).
  @inline(__always) public mutating func openGain(_ account: AccountIndex) -> Amount {
    tables.steps.isEmpty || !marks.countsGaps ? 0 : sumOpenGain(account)
  }

  @inline(never) private mutating func sumOpenGain(_ account: AccountIndex) -> Amount {
    var gain = tables.steps.tradingGain(of: self[account].key) ?? 0
    for underlying in marks.rates.indices { gain = gain.saturatingAdding(sums(account, underlying).openGain) }
    return gain
  }

  /// An account's sums in one underlying, which are built if they are outdated.
  @inline(__always) mutating func sums(_ account: AccountIndex, _ underlying: Int) -> PositionSums {
    guard let entry = cache.entry(account, underlying) else { return PositionSums() }
    if !hasSums(entry) { buildSums(entry, account, underlying) }
    return positionCache.sums[entry]
  }

  /// An account's worst gap losses in one underlying (GAP-1). They replace the bound, which only grows with each trade.
  mutating func gapLosses(_ account: AccountIndex, _ underlying: Int) -> GapAmounts {
    guard let entry = cache.entry(account, underlying) else { return GapAmounts() }
    if sums(account, underlying).ladder < 0 { buildLadder(entry, account, underlying) }
    let losses = positionCache.ladders[positionCache.sums[entry].ladder].worst
    positionCache.sums[entry].gapBound = losses.worst
    return losses
  }

  /// An account's gap losses by expiry, as they would be after those of the `fills` that are in this underlying.
  mutating func gapLadder(_ account: AccountIndex, _ underlying: Int, after fills: [Hypothesis]) -> GapLadder {
    var ladder = GapLadder()
    if let entry = cache.entry(account, underlying) {
      if sums(account, underlying).ladder < 0 { buildLadder(entry, account, underlying) }
      ladder = positionCache.ladders[positionCache.sums[entry].ladder]
    }
    for fill in fills where marks.lots[fill.instrument].underlying == underlying {
      marks.lots.add(fill.lots, of: fill.instrument, to: &ladder)
    }
    return ladder
  }

  /// Follows the change of a position, if its account's sums are valid. `held` is the holding before the change.
  @inline(__always) mutating func changeSums(of held: Holding, to record: PositionRecord) {
    guard let entry = cache.entry(held.account, marks.lots[held.instrument].underlying), hasSums(entry) else { return }
    let lots = record.quantity &- held.quantity
    let ladder = positionCache.sums[entry].ladder
    add(lots, of: held.instrument, paid: record.entry &- held.entry, to: entry)
    if ladder >= 0 { marks.lots.add(lots, of: held.instrument, to: &positionCache.ladders[ladder]) }
  }

  @inline(__always) private func hasSums(_ entry: Int) -> Bool {
    entry < positionCache.sums.count && positionCache.sums[entry].epoch == marks.epoch
  }

  @inline(never) private mutating func buildSums(_ entry: Int, _ account: AccountIndex, _ underlying: Int) {
    while positionCache.sums.count <= entry { positionCache.sums.append(PositionSums()) }
    positionCache.sums[entry] = PositionSums(epoch: marks.epoch)
    for place in self[account].holdings {
      let held = store[place]
      guard held.quantity != 0, marks.lots[held.instrument].underlying == underlying else { continue }
      add(held.quantity, of: held.instrument, paid: held.entry, to: entry)
    }
  }

  private mutating func buildLadder(_ entry: Int, _ account: AccountIndex, _ underlying: Int) {
    if positionCache.laddersEpoch != marks.epoch {
      positionCache.ladders = []
      positionCache.laddersEpoch = marks.epoch
    }
    var ladder = GapLadder()
    for held in positions(of: account) where marks.lots[held.instrument].underlying == underlying {
      marks.lots.add(held.quantity, of: held.instrument, to: &ladder)
    }
    positionCache.sums[entry].ladder = positionCache.ladders.count
    positionCache.ladders.append(ladder)
  }

  /// Adds signed lots to an entry's sums. The gap bound grows whichever side they are on.
  @inline(__always) private mutating func add(_ lots: Quantity, of number: InstrumentIndex, paid: Amount, to entry: Int)
  {
    var sums = positionCache.sums[entry]
    sums.value &+= marks.lots[number].value(of: lots, paid: paid)
    sums.gapBound = sums.gapBound.saturatingAdding(abs(lots) &* marks.lots[number].swing)
    if !tables.steps.isEmpty {
      sums.openGain &+= lots &* marks.lots[number].bookedMark.gain(since: firmMark(of: number))
    }
    positionCache.sums[entry] = sums
  }
}
