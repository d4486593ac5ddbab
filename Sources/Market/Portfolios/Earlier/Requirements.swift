// What only versions 1 to 3 asked about an account's margin. They let a reducing order pass if it did not lower the
// excess at the marks, and a liquidation sold first what lost most in the account's worst scenario.

extension Requirement {
  /// The excess as if long options were collateral in full. Selling them frees their haircut, which is no better cover.
  public var excessAtMarks: Int128 { Int128(equity) - Int128(initial) + Int128(haircut) }
}

extension Portfolios {
  /// The first scenario in which an account's positions in the underlying lose most.
  public mutating func worstScenario(of account: AccountIndex, in underlying: Int) -> Int {
    let entry = builtEntry(account, underlying)
    return cache.worstSlot(of: entry)
  }
}
