// Margin calls, warnings and their ends are spread over blocks, beginning with the worst covered account (WATCH-2 to WATCH-4).
//
// For example, a fall leaves 100,000 accounts below their maintenance margins, and 50 of them below their stop levels. The block with
// the prices reviews those 50, because the promises to other traders rest on their cures. It also calls the worst covered few
// hundred of the others, and notes a backlog. Each following block takes the next share, until one finds fewer than it may take.
//
// Only a review that changes something counts against the limit. So a node may skip whatever accounts it can prove to be in order,
// and still chooses the same ones as a node that has just started and reads them all.

import Ledger
import Primitives
import Trading
import Wire

/// It exists while the last block that could review accounts has used its whole limit.
struct ReviewBacklog: TableRecord {
  /// The round of the last block with new prices.
  let priced: Round
  /// Where the reviews that go by age continue.
  let next: AccountIndex

  func encode(to writer: inout WireWriter) {
    writer.write(priced)
    writer.write(UInt32(truncatingIfNeeded: next.offset))
  }
}

extension ReviewBacklog {
  init(from reader: inout WireReader) throws(WireError) {
    priced = try reader.readOrdinal()
    next = AccountIndex(Int(try reader.read(UInt32.self)))
  }
}

struct SpreadReviews {
  /// For so many accounts that a block takes by their cover, it takes one more by age, so that nobody waits for ever.
  private static let reviewsPerTurnByAge: Int = 8
  private static let accountsPrefetched: Int = 16

  private let scope: ReviewScope
  private let screen: ReviewScreen
  /// The accounts that this block reviews.
  private var chosen: [AccountIndex] = []
  /// Those of them whose breach is plain from bounds.
  private var plainBreaches: Set<AccountIndex> = []

  private init(
    _ scope: ReviewScope, defaults: borrowing DefaultManagement, trading: borrowing Trading,
    in market: borrowing MarketState
  ) {
    self.scope = scope
    screen = ReviewScreen(
      priced: defaults.roundOfPrices(in: market), usesBounds: !scope.everyAccount, trading: trading, in: market)
  }

  /// Runs in a block with new prices. Returns the accounts that may be in debt.
  static func followPrices(
    _ scope: ReviewScope, defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) -> [AccountIndex] {
    var reviews = SpreadReviews(scope, defaults: defaults, trading: trading, in: market)
    let doubtful = reviews.list(hasNewPrices: true, defaults: &defaults, trading: trading, in: &market)
    reviews.chooseAndReview(defaults: &defaults, trading: &trading, in: &market)
    return doubtful
  }

  /// Runs in a block without new prices, and goes on where the block before it has stopped.
  static func workOffBacklog(
    _ scope: ReviewScope, defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    guard let backlog = defaults.reviewBacklog[SingletonKey()] else { return }
    defaults.budget.earlierPrices = backlog.priced
    defer { defaults.budget.earlierPrices = nil }
    defaults.indexLiquidations(in: &market)
    defaults.worklists.validate(trading: trading, in: &market)

    var reviews = SpreadReviews(scope, defaults: defaults, trading: trading, in: market)
    if let changed = defaults.worklists.changedSinceListing, !scope.everyAccount {
      reviews.listAgain(changed, defaults: &defaults, in: &market)
    } else {
      _ = reviews.list(hasNewPrices: false, defaults: &defaults, trading: trading, in: &market)
    }
    reviews.chooseAndReview(defaults: &defaults, trading: &trading, in: &market)
  }

  // MARK: The queue

  /// Fills the queue from all accounts that are due, and chooses those that cannot wait. Returns the accounts that bounds do not
  /// put above their stop levels.
  private mutating func list(
    hasNewPrices: Bool, defaults: inout DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> [AccountIndex] {
    var candidates: [RankedAccount] = []
    var doubtful: [AccountIndex] = []
    let due = defaults.accountsDueForCheck(trading: trading, in: &market)
    for (place, account) in due.enumerated() {
      if place.isMultiple(of: Self.accountsPrefetched) {
        market.portfolios.prefetch(due[place...].prefix(Self.accountsPrefetched))
      }
      let record = defaults.worklists.liquidations[account]
      switch screen.standing(of: account, record: record, in: &market) {
      case .unchanged(let headroom):
        if let headroom { market.portfolios.excuse(account, headroom: headroom) }
      case .aboveStop(let candidate):
        candidates.append(candidate)
      case .doubtful:
        doubtful.append(account)
        if screen.isIdleDebtor(account, record: record, in: &market) { continue }
        if hasNewPrices, ReviewScreen.cannotWait(account, defaults: defaults, trading: trading, in: &market) {
          chosen.append(account)
        } else {
          candidates.append(ReviewScreen.ranked(account, record, in: &market))
        }
        market.portfolios.leaveCells(of: account)
      }
    }

    defaults.worklists.reviews.replaceAll(by: candidates)
    // With an empty queue no backlog can follow, so there is nothing to remember.
    guard !candidates.isEmpty else { return doubtful }
    defaults.worklists.validate(trading: trading, in: &market)
    defaults.worklists.changedSinceListing = chosen
    return doubtful
  }

  /// Gives the accounts that have changed their new places in the queue.
  private func listAgain(_ changed: [AccountIndex], defaults: inout DefaultManagement, in market: inout MarketState) {
    defaults.worklists.changedSinceListing = []
    let withDebtors = market.terms.liquidation.isOn
    for account in Set(changed) {
      defaults.worklists.reviews.remove(account)
      guard market.portfolios.isSubjectToMargin(account, withDebtors: withDebtors) else { continue }
      let record = defaults.worklists.liquidations[account]
      switch screen.standing(of: account, record: record, in: &market) {
      case .unchanged: continue
      case .aboveStop(let candidate): defaults.worklists.reviews.insert(candidate)
      case .doubtful: defaults.worklists.reviews.insert(ReviewScreen.ranked(account, record, in: &market))
      }
    }
  }

  // MARK: The block's share

  private mutating func chooseAndReview(
    defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    if !defaults.worklists.reviews.isEmpty {
      chooseRecoveredSenders(defaults: &defaults, trading: trading, in: &market)
    }

    let limit = defaults.budget.limits.reviews(after: market.now - market.block.timeBefore)
    var left = limit
    while left > 0, let account = defaults.worklists.reviews.takeWorstCovered() {
      if choose(account, defaults: defaults, trading: trading, in: &market) { left -= 1 }
    }
    if left == 0 {
      chooseByAge(besides: limit, defaults: &defaults, trading: trading, in: &market)
      defaults.budget.priorBreaches.hasBacklog = true
    } else {
      defaults.reviewBacklog.remove(SingletonKey())
    }

    for account in chosen.sorted() {
      let isDecided = plainBreaches.contains(account) && defaults.callAndWarn(account, in: &market)
      if !isDecided { defaults.checkMargin(account, trading: &trading, in: &market) }
      market.portfolios.leaveCells(of: account)
    }
  }

  /// A sender that has recovered must not be refused for a call that is only waiting to end. Any other sender keeps its place, so
  /// that cancelling an order does not bring its liquidation forward.
  private mutating func chooseRecoveredSenders(
    defaults: inout DefaultManagement, trading: Trading, in market: inout MarketState
  ) {
    for sender in market.senders(of: scope.transactions) where defaults.worklists.reviews.contains(sender) {
      let hasRecovered = ReviewScreen.hasRecovered(sender, defaults: defaults, trading: trading, in: &market)
      if hasRecovered || Mutant.has(.senderCalledAtOnce) {
        defaults.worklists.reviews.remove(sender)
        choose(sender, defaults: defaults, trading: trading, in: &market)
      } else {
        market.portfolios.leaveCells(of: sender)
      }
    }
  }

  /// Takes the next few accounts in the order in which they were opened, and stores the backlog.
  private mutating func chooseByAge(
    besides limit: Int, defaults: inout DefaultManagement, trading: Trading, in market: inout MarketState
  ) {
    let known = defaults.reviewBacklog[SingletonKey()]
    var next = known?.next ?? AccountIndex(0)
    var left = Mutant.has(.reviewsStarve) ? 0 : (limit - 1) / Self.reviewsPerTurnByAge + 1
    while left > 0, let account = defaults.worklists.reviews.takeNext(from: next) {
      guard choose(account, defaults: defaults, trading: trading, in: &market) else { continue }
      next = AccountIndex(account.offset + 1)
      left -= 1
    }
    let backlog = ReviewBacklog(priced: screen.priced, next: next)
    if backlog != known { defaults.reviewBacklog.put(backlog, for: SingletonKey()) }
  }

  /// Chooses an account if it really waits, and returns whether it does.
  @discardableResult private mutating func choose(
    _ account: AccountIndex, defaults: DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> Bool {
    if screen.isPlainBreach(account, record: defaults.worklists.liquidations[account], in: &market) {
      plainBreaches.insert(account)
    } else if !screen.isWaiting(account, defaults: defaults, trading: trading, in: &market) {
      market.portfolios.leaveCells(of: account)
      return false
    }
    chosen.append(account)
    return true
  }
}
