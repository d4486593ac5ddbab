// The phases of a block, in their order (rule 8).
//
// ClearingHouse.swift introduces the parts that these phases call. To follow the money from here, read "The path of an order"
// in Trading/Trading.swift, and the paths of a margin call and a default in Defaults/DefaultManagement.swift.
//
// Three things in the engine's code can be skipped. `Mutant.has` switches on a deliberate bug for the tests, and is always
// false in the executable. An opening guard that asks the `era` serves old blocks. A call of `EarlierRules` changes no account
// of a market that has always had today's rules. Tags such as "rule 8", D6 and STOP-3 are numbered rules in docs/spec, where a
// search finds each.

import Ledger
import Primitives
import SealQueue

extension ClearingHouse {
  /// Executes a block. Time never runs backwards here, whatever the block says.
  ///
  /// `interchain` runs swaps, links, shards and private books. Without it their requests are refused.
  public mutating func apply(
    _ input: BlockInput, into result: inout BlockResult,
    interchain: PortHandler = { _, _ throws(Rejection) in throw Rejection(.notAuthorized) }
  ) {
    result.removeAll()
    result.outcomes.reserveCapacity(input.transactions.count)
    openBlock(input)
    let lock = market.seals.lock
    if lock != nil, input.sealing.verdict == .waiting {
      wait(input, interchain, into: &result.outcomes)
    } else {
      advance(input, ending: lock, interchain, into: &result.outcomes)
    }
    closeBlock(input, into: &result)
  }

  private mutating func advance(
    _ input: BlockInput, ending lock: SealLock?, _ interchain: PortHandler, into outcomes: inout [TransactionOutcome]
  ) {
    market.log.setClock(height: input.height, time: market.block.time)
    // 1. A locked batch of sealed orders, under the rules and prices of its close.
    if let lock, !Mutant.has(.pricesBeforeBatch) { endBatch(lock, input.sealing.verdict, into: &outcomes) }
    // 2. New rules and terms.
    applyNewTerms(input)
    // 3. What time alone brings about.
    applyDeadlines()
    // 4. What defaults under earlier versions have left to do, and the deadlines of swaps, links, shards and private books.
    EarlierRules.actOnDefaults(in: &self)
    pass(.begin, to: interchain)
    if progress.holdsAnyAccount { custody.collectDebts(defaults: defaults, in: &market) }
    progress.firstOfCommands = market.totals.nextEvent
    // 5. Observations, deposits and cancels.
    execute(.cancels, of: input.transactions, interchain, into: &outcomes)
    // 6. New prices, with their funding, settlements, margin calls and debts.
    applyPrices(before: input.transactions)
    trading.endExitsOfClosedPositions(in: &market)
    bookPayoffs(before: input.transactions)
    judgeFund(before: input.transactions)
    if Mutant.has(.pricesBeforeBatch), let lock { endBatch(lock, input.sealing.verdict, into: &outcomes) }
    // 7. Makers first, then forced sales, then triggers, then all other transactions, such as takers and withdrawals.
    execute(.postOnly, of: input.transactions, interchain, into: &outcomes)
    takeLiquidationTurns(ofPools: false)
    fireTriggers()
    execute(.rest, of: input.transactions, interchain, into: &outcomes)
    // 8. What the transactions have made due, and the close of the next sealed batch.
    pass(.end, to: interchain)
    takeLiquidationTurns(ofPools: true)
    trading.sweepCombos(in: &market)
    trading.endExitsOfClosedPositions(in: &market)
    ValidatorActions.endBlock(input, in: &market)
    if !market.seals.isEmpty { SealedOrders.closeQueue(mayClose: input.sealing.mayClose, into: &outcomes, in: &market) }
  }

  /// While a sealed batch waits to be opened, time stands still and only governance goes on. It changes nothing that an
  /// order or a cancel reads (SEAL-8).
  private mutating func wait(
    _ input: BlockInput, _ interchain: PortHandler, into outcomes: inout [TransactionOutcome]
  ) {
    ValidatorActions.beginBlock(input, in: &market)
    progress.firstOfCommands = market.totals.nextEvent
    for (place, item) in input.transactions.enumerated() {
      guard item.transaction == nil || !item.signatureValid else {
        invariant(false, "a waiting block was given a valid transaction")
        continue
      }
      if execute(item, place: place, interchain) { outcomes.append(market.transaction.outcome) }
    }
    ValidatorActions.endBlock(input, in: &market)
  }

  // MARK: The start and the end

  private mutating func openBlock(_ input: BlockInput) {
    let timeBefore = market.now
    let time = min(max(timeBefore, input.timestamp), Limits.latestTime)
    market.openBlock(height: input.height, time: time, sealingKey: input.sealing.key)
    trading.beginBlock()
    defaults.beginBlock(limits: workLimits, in: &market)
    progress = BlockProgress()
    progress.isPortInUse = input.isPortInUse
    market.block.isHeld = custody.holdsPayouts
    progress.holdsAnyAccount = market.block.isHeld || !market.payoutDebts.isEmpty
    if input.detectsOutages { measureOutage() }
    // The time moves only in a block that is not waiting.
    market.log.setClock(height: input.height, time: timeBefore)
  }

  private mutating func closeBlock(_ input: BlockInput, into result: inout BlockResult) {
    invariant(!market.transaction.isOpen, "a transaction is still open at the end of the block")
    invariant(market.era.rules == market.rulebook.rules, "the engine has missed a change of its rules")
    invariant(
      !market.oracle.hasObservedFeeds && progress.anchorNews.isEmpty,
      "observations arrived after the rounds were completed")
    measureChangedPremiums()
    custody.postponeWithdrawals(past: input.timestamp, in: market)
    let now = market.now
    // Whoever has signed for an account has shown that it is theirs, so its deposits are final (CUSTODY-11).
    market.commands.store(height: input.height, time: now, accounts: &market.portfolios) { custody.claimAccount($0) }
    trading.compactDeadlines()
    custody.compactDeadlines(at: now)
    seal(into: &result.changes)
    result.work = market.blockWork
    market.block.close()
    market.log.handOverEvents(to: &result.events)
  }

  // MARK: Single phases

  /// Phase 3.
  private mutating func applyDeadlines() {
    let now = market.now
    market.commands.expire(at: now, accounts: &market.portfolios) { id in
      trading.tables.orders.contains(OrderKey(id)) || trading.tables.triggers.contains(OrderKey(id))
    }
    custody.authoriseWithdrawals(in: &market)
    trading.endTimedOrders(in: &market)
    trading.endLeases(in: &market)
    trading.forgetAcceptances(in: market)
    settlement.expireInstruments(trading: &trading, in: &market)
    trading.retireCombos(in: &market)
    if !market.block.isHeld { trading.endAuctions(in: &market) }
    trading.endExitsOfClosedPositions(in: &market)
  }

  /// Runs a step of default management as an internal transaction, unless nobody is in default.
  mutating func manageDefaults(_ step: (inout DefaultManagement, inout Trading, inout MarketState) -> Void) {
    guard !defaults.isIdle(in: market) else { return }
    openTransaction()
    let first = market.totals.nextEvent
    step(&defaults, &trading, &market)
    trading.endExitsOfClosedPositions(in: &market)
    if market.totals.nextEvent > first { progress.forcedEvents.append(first..<market.totals.nextEvent) }
    market.transaction.close()
    // What a backstop provider could not carry is not held against its own commands.
    market.block.forgiveRollbacks()
  }

  private mutating func takeLiquidationTurns(ofPools: Bool) {
    guard market.era.checksSolvency else { return }
    manageDefaults { defaults, trading, market in defaults.takeTurns(ofPools: ofPools, trading: &trading, in: &market) }
  }

  /// If a member wants to leave the default fund in this block, finds out whether a loss may reach the fund (LIQ-13).
  private mutating func judgeFund(before inputs: [TransactionInput]) {
    guard defaults.liquidations.count > 0 || defaults.hasReviewBacklog else { return }
    // That reads every account in liquidation, so nobody else may cause it.
    for input in inputs where input.signatureValid {
      guard let transaction = input.transaction, transaction.leavesFund,
        defaults.mayLeaveFund(transaction.account, in: market)
      else { continue }
      defaults.judgeFund(in: &market)
      return
    }
  }

  private mutating func fireTriggers() {
    guard trading.tables.triggers.count > 0 else { return }
    openTransaction()
    trading.fireTriggers(in: &market)
    market.transaction.close()
  }
}

extension Transaction {
  fileprivate var leavesFund: Bool { actions.contains { if case .fund(let amount) = $0 { amount < 0 } else { false } } }
}
