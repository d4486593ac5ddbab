// Phase 6 of a block: new price rounds, and what the other parts do about them.

import Ledger
import Primitives

extension ClearingHouse {
  mutating func applyPrices(before inputs: [TransactionInput]) {
    // Today's rules have nothing to do before the prices.
    EarlierRules.prepareForPrices(defaults: defaults, in: &market)
    measureChangedPremiums()
    // Whether prices have changed is told by stored counters, so that a restarted node checks margins in the same blocks.
    let roundsBefore = market.totals.rounds
    let settledBefore = market.totals.settledInstruments
    let firstEvent = market.log.events.count
    // A market with liquidation notes who gains from these prices, because they pay last for a debt that the prices cause.
    let steps = market.marks.countsGaps ? StepGains(since: &market.marks) : nil

    // An expiry that a minute without prices has made final is not settled on later ones (rule 27).
    settleExpiries()
    let indexRounds = completeRounds()
    followAnchor()
    accrueFunding(after: indexRounds)
    if market.areMarksOutdated { market.refreshMarks() }
    trading.openPending(in: &market)
    measurePremiums(after: indexRounds)
    settleExpiries()
    settlement.pruneInstruments(trading: &trading, in: &market)
    if trading.listByRules(in: &market) { market.refreshMarks() }
    forgetPriceFindings()

    let hasNewRounds = market.totals.rounds != roundsBefore
    let hasSettled = market.totals.settledInstruments != settledBefore
    // Only the block that activates a version can be remarked by an upgrade, which moves marks without a new round.
    if hasNewRounds || hasSettled || market.isRemarkedByUpgrade || market.block.hasNewMargins {
      let scope = reviewScope(before: inputs)
      if let steps {
        defaults.endSteps(steps, settledFrom: firstEvent, reviewing: scope, trading: &trading, in: &market) {
          debts, market in
          let left = custody.recallWithdrawals(for: debts, in: &market)
          ValidatorActions.recallBonds(for: left, in: &market)
        }
      } else {
        // A market without liquidation makes margin calls, and nothing more.
        defaults.checkMargins(scope, trading: &trading, in: &market)
      }
    } else if defaults.hasReviewBacklog {
      let scope = reviewScope(before: inputs)
      defaults.workOffReviews(scope, trading: &trading, in: &market)
    }
    if hasNewRounds, trading.tables.volatilities.count > 0 {
      openTransaction()
      trading.repriceVolatilityOrders(in: &market)
      market.transaction.close()
    }
  }

  /// What the block has found out about the age of accounts' prices no longer holds once new rounds are in.
  private mutating func forgetPriceFindings() {
    guard market.era.checksSolvency else { return }
    market.forgetPriceFindings()
  }

  private func reviewScope(before inputs: [TransactionInput]) -> ReviewScope {
    ReviewScope(transactions: Self.signedTransactions(among: inputs), everyAccount: rebuildsBeforeTransactions)
  }

  private static func signedTransactions(among inputs: [TransactionInput]) -> [Transaction] {
    inputs.compactMap { $0.signatureValid ? $0.transaction : nil }
  }

  private mutating func settleExpiries() {
    let roundsMin = market.settlementRounds
    settlement.settleExpiries(roundsMin: roundsMin, trading: &trading, in: &market)
  }

  // MARK: Rounds

  private var roundContext: RoundContext {
    RoundContext(now: market.now, isHeld: market.block.isHeld, expiries: market.listedExpiries)
  }

  /// Returns the new rounds of indexes, in ascending order of underlying.
  private mutating func completeRounds() -> [CompletedRound] {
    guard market.oracle.hasObservedFeeds else { return [] }
    var context = roundContext
    context.heldNewExpiries = context.expiries.filter {
      !market.oracle.tables.feeds.contains($0) && trading.isHeld($0, in: market)
    }
    var underlyings: Set<UnderlyingID> = []
    var indexRounds: [CompletedRound] = []
    for feed in market.oracle.takeObservedFeeds(context, under: market.rulebook) {
      guard let round = market.oracle.completeRound(of: feed, context, under: market.rulebook) else { continue }
      publish(round)
      underlyings.insert(feed.underlying)
      if feed.expiry == 0 { indexRounds.append(round) }
    }
    // Only now is it known which expiries have got no round of their own (CARRY-2).
    for expiry in context.expiries where underlyings.contains(expiry.underlying) {
      if let round = market.oracle.carrySurface(of: expiry, context, under: market.rulebook) { publish(round) }
    }
    return indexRounds
  }

  /// Tells the other parts of a round that the oracle has completed.
  private mutating func publish(_ round: CompletedRound) {
    let key = round.key
    if let observed = round.observed { ValidatorActions.judge(observed, in: &market) }
    market.log.countRound()
    if let previous = round.previous {
      trading.callAuctionsAfterOutage(of: key, since: previous.time, until: round.record.time, in: &market)
    }
    market.emit(
      .price(underlying: key.underlying, expiry: key.expiry, round: round.record.round, price: round.record.price))
    let now = market.now
    if let changed = market.oracle.countOutage(endedBy: round, under: market.rulebook, at: now) {
      announceAddOn(changed, of: key.underlying)
    }
  }

  /// On a shard, applies what the anchor has sent: new terms, then listings and settlements in their order, and then
  /// prices, which may be for the new listings (GOV-8, SHARD-2).
  private mutating func followAnchor() {
    guard !progress.anchorNews.isEmpty else { return }
    let news = progress.anchorNews
    progress.anchorNews = []
    for case .prices(_, let history) in news {
      guard let amendments = history?.amendments else { continue }
      AnchorTerms.follow(amendments, trading: &trading, custody: &custody, in: &market)
    }
    for case .update(let update) in news { followAnchor(update) }
    let context = roundContext
    for case .prices(let feeds, let history) in news {
      for feed in feeds {
        let round = market.oracle.adoptAnchorRound(
          feed.record, of: feed.key, history: history, context, under: market.rulebook)
        if let round { publish(round) }
      }
    }
  }

  private mutating func followAnchor(_ update: MarketUpdate) {
    switch update {
    case .listing(let listing):
      if let control = ControlUpdate(listing) {
        Measures.follow(control, trading: &trading, in: &market)
      } else {
        // An instrument that has expired on the way is refused, and never traded here.
        try? trading.list(listing, in: &market)
      }
    case .settlement(let key, let price): settlement.settle(key, at: price, trading: &trading, in: &market)
    }
  }

  // MARK: Payoffs

  /// Books a share of a large expiry's payoffs. The block's senders come first, so that their records show the cash
  /// that they spend (SETTLE-2).
  mutating func bookPayoffs(before inputs: [TransactionInput]) {
    guard market.portfolios.unpaidCount > 0 else { return }
    let transactions = Mutant.has(.touchLeavesPayoff) ? [] : Self.signedTransactions(among: inputs)
    let senders = market.senders(of: transactions)
    settlement.bookPayoffs(senders: senders, trading: trading, in: &market)
  }
}
