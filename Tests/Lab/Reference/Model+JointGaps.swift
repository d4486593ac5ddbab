// The gap allowance of version 5, under which an account could always get safer: GAP-5. `GapRisk.debt` has GAP-4.

import Clearing
import Primitives

extension GapRisk {
  private var underlyings: Range<Int> { 0..<losses.count / 2 }

  private func debts(in underlying: Int) -> Int128 { max(debt(2 * underlying), debt(2 * underlying + 1)) }

  fileprivate var presentLoss: Int128 {
    underlyings.reduce(0) { $0 + max(presentLosses[2 * $1], presentLosses[2 * $1 + 1]) }
  }

  /// Whether the worst gap debts have risen by no more than 3 % of what the present gap loss has fallen by.
  fileprivate func isSafer(than old: GapRisk) -> Bool {
    let changed = Set(losses.indices.filter { losses[$0] != old.losses[$0] }.map { $0 / 2 })
    var rises = underlyings.map { debts(in: $0) - old.debts(in: $0) }
    if changed.count > 1 { rises.removeAll { $0 < 0 } }
    return 100 * rises.reduce(0, +) <= 3 * (old.presentLoss - presentLoss)
  }
}

extension Model {
  /// The first party that adds to a gap debt where the allowance is exceeded, and has not got safer.
  ///
  /// - Parameter after: The risk of each party after the change.
  mutating func firstNotSafer(of parties: [Party], after: [GapRisk]) -> AccountID? {
    guard after.contains(where: { risk in risk.losses.indices.contains { risk.debt($0) > 0 } }) else { return nil }
    let isForced = parties.contains { $0.role == .forced }
    let before = parties.map { gapRisk($0.before) }
    func sum(_ risks: [GapRisk], _ gap: Int) -> Int128 { risks.reduce(0) { $0 + $1.debt(gap) } }
    let exposures = gapExposures(without: parties.map(\.id)).enumerated().map { $1 + sum(after, $0) }
    let barred = exposures.indices.filter { gap in
      let allowance = Int128(gapAllowance(gap / 2))
      let isExceeded = exposures[gap] > allowance || exposures[gap] + exposures[gap ^ 1] > 2 * allowance
      // The buyer in a forced sale may take over the seller's part.
      return isExceeded && (!isForced || sum(after, gap) > sum(before, gap))
    }

    for (index, party) in parties.enumerated() where party.role != .forced {
      let new = after[index]
      let old = before[index]
      let added = max(0, new.presentLoss - old.presentLoss)
      guard barred.contains(where: { new.debt($0) > 0 && 100 * (new.debt($0) - old.debt($0)) + 3 * added > 0 }) else {
        continue
      }
      guard new.isSafer(than: old) else {
        if new.losses.allSatisfy({ $0 <= new.equity }) { reach(.jointGapRefused) }
        return party.id
      }
      reach(.saferBeyondAllowance)
    }
    return nil
  }
}
