// The sums over an account's positions that are linear in their lots. Each is built at most once between two prices.

public import Primitives

/// Of one account in one underlying. As in Cells.swift, 64 bits are enough.
struct PositionSums: Sendable {
  fileprivate var epoch: UInt64 = 0
  fileprivate(set) var value: Amount = 0
  fileprivate(set) var gapLoss: GapAmounts = GapAmounts()
  /// CHARGE-1: the part of `value` that marks have added since they were last usable.
  fileprivate(set) var openGain: Amount = 0
}

extension Portfolios {
  /// Rule 20, in either margin mode.
  public mutating func equity(_ account: AccountIndex) -> Amount {
    var equity = cash(account)
    for underlying in marks.rates.indices { equity &+= sums(account, underlying).value }
    return equity
  }

  /// CHARGE-1: what an account has gained, or lost if negative, in the steps that have not ended.
  @inline(__always) public mutating func openGain(_ account: AccountIndex) -> Amount {
    guard !tables.steps.isEmpty else { return 0 }
    var gain = tables.steps.tradingGain(of: self[account].key)
    for underlying in marks.rates.indices { gain = gain.saturatingAdding(sums(account, underlying).openGain) }
    return gain
  }

  @inline(__always) mutating func sums(_ account: AccountIndex, _ underlying: Int) -> PositionSums {
    guard let entry = cache.entry(account, underlying) else { return PositionSums() }
    if !hasSums(entry) { buildSums(entry, account, underlying) }
    return positionSums[entry]
  }

  mutating func changeSums(of held: Holding, to record: PositionRecord) {
    guard let entry = cache.entry(held.account, marks.lots[held.instrument].underlying), hasSums(entry) else { return }
    add(record.quantity &- held.quantity, of: held.instrument, paid: record.entry &- held.entry, to: entry)
  }

  @inline(__always) private func hasSums(_ entry: Int) -> Bool {
    entry < positionSums.count && positionSums[entry].epoch == marks.epoch
  }

  @inline(never) private mutating func buildSums(_ entry: Int, _ account: AccountIndex, _ underlying: Int) {
    while positionSums.count <= entry { positionSums.append(PositionSums()) }
    positionSums[entry] = PositionSums(epoch: marks.epoch)
    for place in self[account].holdings {
      let held = store[place]
      guard held.quantity != 0, marks.lots[held.instrument].underlying == underlying else { continue }
      add(held.quantity, of: held.instrument, paid: held.entry, to: entry)
    }
  }

  @inline(__always) private mutating func add(_ lots: Quantity, of number: InstrumentIndex, paid: Amount, to entry: Int)
  {
    var sums = positionSums[entry]
    sums.value &+= marks.lots[number].value(of: lots, paid: paid)
    sums.gapLoss.add(marks.lots[number].gap, times: lots)
    if !tables.steps.isEmpty { sums.openGain &+= lots &* (marks.lots[number].mark &- firmMark(of: number)) }
    positionSums[entry] = sums
  }
}
