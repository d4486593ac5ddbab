// CHARGE-6: a loss that an open step may yet make good waits for that step, and so do the gains that would pay for it.

import Ledger
public import Primitives

/// A part of an account's gain, or of its loss if negative.
public struct Deferral {
  public let account: AccountIndex
  public let step: FeedKey
  public let underlying: UnderlyingID
  public let amount: Amount

  public init(_ amount: Amount, of account: AccountIndex, in underlying: UnderlyingID, until step: FeedKey) {
    (self.account, self.step, self.underlying, self.amount) = (account, step, underlying, amount)
  }

  fileprivate func gain(_ amount: Amount) -> StepGain { StepGain(step: step, deferredFrom: underlying, amount: amount) }
}

extension Portfolios {
  /// What an account begins its next step with. Once a block's debts are paid or deferred, it is never negative.
  public mutating func stepEquity(_ account: AccountIndex) -> Amount {
    let open = Int128(openGain(account)) + Int128(min(0, tables.steps.deferred(of: self[account].key)))
    return Amount(clamping: Int128(equity(account)) - open)
  }

  /// Those with negative `stepEquity`, oldest first. `uncovered` need not have the accounts without positions.
  public mutating func debtors(among uncovered: [AccountIndex], after steps: StepGains) -> [AccountIndex] {
    var candidates = uncovered
    for id in steps.realised.keys { if let account = find(id) { candidates.append(account) } }
    return Set(candidates.filter { stepEquity($0) < 0 }).sorted()
  }

  /// The open step of an account's largest position, or else the first in which it has a gain or loss.
  public func awaitedStep(of account: AccountIndex, after steps: StepGains) -> FeedKey? {
    let held = positions(of: account).map { (lots: abs($0.quantity), step: marks[$0.instrument].id.series) }
    let others = tables.steps.trades[self[account].key]?.gains ?? []
    return (held.filter { steps.open.contains($0.step) } + others.map { (0, $0.step) })
      .min { ($1.lots, $0.step.underlying, $0.step.expiry) < ($0.lots, $1.step.underlying, $1.step.expiry) }?.step
  }

  /// A list for each step, in the order of the steps, accounts and underlyings.
  public var deferrals: [[Deferral]] {
    var found: [FeedKey: [Deferral]] = [:]
    tables.steps.trades.forEach { key, _, record in
      for gain in record.gains {
        guard let underlying = gain.deferredFrom, let account = find(key.id) else { continue }
        found[gain.step, default: []].append(Deferral(gain.amount, of: account, in: underlying, until: gain.step))
      }
    }
    return found.sorted { ($0.key.underlying, $0.key.expiry) < ($1.key.underlying, $1.key.expiry) }
      .map { $0.value.sorted { ($0.account, $0.underlying) < ($1.account, $1.underlying) } }
  }

  public mutating func add(_ deferral: Deferral) {
    tables.steps.add(deferral.gain(deferral.amount), to: self[deferral.account].key)
    watch.markDue(deferral.account)
  }

  /// Counts a part of it in the steps that have just ended.
  public mutating func end(_ part: Amount, of deferral: Deferral, into steps: inout StepGains) {
    guard part != 0 else { return }
    tables.steps.add(deferral.gain(0 &- part), to: self[deferral.account].key)
    watch.markDue(deferral.account)
    steps.realised[self[deferral.account].id, default: []].append(deferral.gain(part))
  }
}
