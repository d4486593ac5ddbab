// The audit of the margin caches, which tests and simulations run. It builds cells anew, so it is slow.

import Primitives

extension Portfolios {
  /// Describes each broken invariant, with its number.
  ///
  /// A cell that orders and fills kept up to date must equal one that is built from nothing, and no cushion may be larger
  /// than the excess that it bounds (INV-12). An account that is remembered as covered must be covered (INV-9).
  public mutating func faults() -> [(invariant: Int, detail: String)] {
    var found: [(invariant: Int, detail: String)] = []
    for account in all {
      for underlying in marks.rates.indices {
        guard let entry = cache.entry(account, underlying),
          cache.isBuilt(entry, marks) || cache.cushion(of: entry, marks) != nil
        else { continue }
        let lines = marginLines(account, in: underlying)
        let shapes = smileShapeScope(of: account, .bounded)
        let fault = cache.fault(of: entry, self[account].holdings, of: store, shapes: shapes, lines: lines, &marks)
        if let fault { found.append((12, "risk of account \(account.offset) \(fault)")) }
      }
      let excess = self[account].coveredEpoch == marks.epoch ? sufficientRequirement(account).excess : 0
      if excess < 0 { found.append((9, "account \(account.offset) lacks \(-excess)")) }
    }
    return found
  }
}
