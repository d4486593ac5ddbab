// INV-17, Y4: what a block has found out about all the prices of an account, which can have thousands of holdings.
//
// It is no cache: before version 4 a finding outlasts the block's own round, so results depend on it. It follows from the block alone.

struct PriceFindings: Sendable {
  struct Finding: Sendable {
    /// The prices permit this, and a trade.
    var permitted: PriceUse?
    /// The instrument whose price failed last. It is looked at first.
    var stale: InstrumentIndex?
    /// No holding stands on a degraded surface.
    var isSound: Bool = false
  }

  private var found: [AccountIndex: Finding] = [:]
  /// The number of touches that `found` reflects.
  private var seen: Int = 0

  subscript(account: AccountIndex, after touched: [Portfolios.Touch]) -> Finding {
    mutating get {
      follow(touched)
      return found[account] ?? Finding()
    }
    set { found[account] = newValue }
  }

  mutating func rollBack(_ touched: [Portfolios.Touch], to count: Int) {
    follow(touched)
    for touch in touched[count...] where !found.isEmpty {
      found[touch.account] = found[touch.account].map { Finding(stale: $0.stale) }
    }
    seen = count
  }

  mutating func followNewTerms() { found = found.mapValues { Finding(permitted: $0.permitted, stale: $0.stale) } }

  /// The price of a new holding is only known to permit a trade.
  private mutating func follow(_ touched: [Portfolios.Touch]) {
    for (account, isNew) in touched[seen...] where isNew && !found.isEmpty {
      found[account] = found[account].map { Finding(permitted: $0.permitted == nil ? nil : .trade, stale: $0.stale) }
    }
    seen = touched.count
  }
}
