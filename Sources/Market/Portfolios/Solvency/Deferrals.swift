// Deferred losses and gains (CHARGE-6).
//
// One leg of a hedge can have a new price while the other has none, so an account may seem to be in debt although its
// other leg has gained as much. Such a loss is moved into the step that is still open, and so are the winners' gains
// that would have to pay for it. No cash moves. Default management decides what is deferred, and this file records it.

import Ledger
public import Primitives

/// A part of an account's gain, or of its loss if negative, that waits for an open step.
public struct Deferral {
  public let account: AccountIndex
  /// The expiry whose step it waits for.
  public let step: FeedKey
  /// The underlying in which the gain or loss arose.
  public let underlying: UnderlyingID
  public let amount: Amount

  public init(_ amount: Amount, of account: AccountIndex, in underlying: UnderlyingID, until step: FeedKey) {
    self.account = account
    self.step = step
    self.underlying = underlying
    self.amount = amount
  }

  fileprivate func gain(_ amount: Amount) -> StepGain { StepGain(step: step, deferredFrom: underlying, amount: amount) }
}

extension Portfolios {
  /// The equity with which an account begins its next step: that without its open gain and its deferred loss. Once a
  /// block's debts are paid or deferred, it is never negative.
  public mutating func stepEquity(_ account: AccountIndex) -> Amount {
    let open = Int128(openGain(account)) + Int128(min(0, tables.steps.deferred(of: self[account].key)))
    return Amount(clamping: Int128(equity(account)) - open)
  }

  /// The accounts whose `stepEquity` is negative, oldest first. It looks at those in `uncovered`, and at all that realised
  /// something in the steps, so `uncovered` need not have the accounts without positions.
  public mutating func debtors(among uncovered: [AccountIndex], after steps: StepGains) -> [AccountIndex] {
    var candidates = uncovered
    for id in steps.realised.keys { if let account = find(id) { candidates.append(account) } }
    return Set(candidates.filter { stepEquity($0) < 0 }).sorted()
  }

  /// The step for which an account's loss should wait. That is the open step of its largest position, or else the first
  /// in which it has a gain or loss.
  public func awaitedStep(of account: AccountIndex, after steps: StepGains) -> FeedKey? {
    let held = positions(of: account).map { (lots: abs($0.quantity), step: marks[$0.instrument].id.series) }
    let others = tables.steps.trades[self[account].key]?.gains ?? []
    // The most lots come first. Ties go to the lower underlying, and then to the earlier expiry.
    return (held.filter { steps.open.contains($0.step) } + others.map { (0, $0.step) })
      .min { ($1.lots, $0.step.underlying, $0.step.expiry) < ($0.lots, $1.step.underlying, $1.step.expiry) }?.step
  }

  /// All deferrals, with one list for each step. The steps are in order, and each list is by account and underlying.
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

  /// Records a deferral, in addition to what the account has deferred already.
  public mutating func add(_ deferral: Deferral) {
    tables.steps.add(deferral.gain(deferral.amount), to: self[deferral.account].key)
    watch.markDue(deferral.account)
  }

  /// Ends a part of a deferral, which then counts in the steps that have just ended.
  public mutating func end(_ part: Amount, of deferral: Deferral, into steps: inout StepGains) {
    guard part != 0 else { return }
    tables.steps.add(deferral.gain(0 &- part), to: self[deferral.account].key)
    watch.markDue(deferral.account)
    steps.realised[self[deferral.account].id, default: []].append(deferral.gain(part))
  }
}
