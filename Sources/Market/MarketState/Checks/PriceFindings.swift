// What a block has found out about all the prices of an account, which can have thousands of holdings (INV-17, Y4).
//
// It is more than a cache: a finding stands until it is forgotten, even if a new round has come, so results can depend on
// it. It follows from the block alone, so all nodes have the same findings.

struct PriceFindings: Sendable {
  struct Finding: Sendable {
    /// The prices permit this use, and also a trade.
    var permitted: PriceUse?
    /// The instrument whose price failed last. It is looked at first.
    var stale: InstrumentIndex?
    /// Whether it is known that no holding stands on a degraded surface.
    var isSound: Bool = false
  }

  private var found: [AccountIndex: Finding] = [:]
  /// How many of the block's touches `found` reflects.
  private var seen: Int = 0

  /// `touched` lists the accounts that the block has changed, oldest first.
  subscript(account: AccountIndex, after touched: [Portfolios.Touch]) -> Finding {
    mutating get {
      follow(touched)
      return found[account] ?? Finding()
    }
    set { found[account] = newValue }
  }

  /// A rollback can bring back holdings, so nothing stays known of the accounts that were touched after `count`.
  mutating func rollBack(_ touched: [Portfolios.Touch], to count: Int) {
    follow(touched)
    for touch in touched[count...] where !found.isEmpty {
      found[touch.account] = found[touch.account].map { Finding(stale: $0.stale) }
    }
    seen = count
  }

  /// New terms can degrade a surface.
  mutating func followNewTerms() { found = found.mapValues { Finding(permitted: $0.permitted, stale: $0.stale) } }

  /// The price of a new holding is only known to permit a trade.
  private mutating func follow(_ touched: [Portfolios.Touch]) {
    for (account, isNew) in touched[seen...] where isNew && !found.isEmpty {
      found[account] = found[account].map { Finding(permitted: $0.permitted == nil ? nil : .trade, stale: $0.stale) }
    }
    seen = touched.count
  }
}
