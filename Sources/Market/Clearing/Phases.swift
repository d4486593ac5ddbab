// The phases of a block, in their order (rule 8).

import Primitives
import SealQueue

extension ClearingHouse {
  private mutating func advance(
    _ input: BlockInput, ending lock: SealLock?, _ interchain: PortHandler, into outcomes: inout [TransactionOutcome]
  ) {
    totals.timestamp = block.time
    let classes = input.transactions.map { $0.transaction?.orderClass ?? .cancels }
    // 1. A locked batch of sealed orders, under the rules and prices of its close.
    if let lock, !Mutant.has(.pricesBeforeBatch) { endBatch(lock, input.sealing.verdict, into: &outcomes) }
    // 2. New rules and terms.
    beginGovernance(input)
    prolongPeriods()
    advanceMarginNotice()
    lapseMeasures()
    enactMarketChanges()
    if block.isHeld { PayoutHold.renewGraces(in: &self) }
    if block.hasNewMargins { portfolios.revalueGapDebts() }
    beginOutages(ledBy: input.leader)
    // 3. What time alone brings about.
    live.commands.expire(in: &tables, at: totals.timestamp)
    authoriseWithdrawals()
    endTimedOrders()
    endLeases()
    forgetAcceptances()
    expireInstruments()
    retireCombos()
    if !block.isHeld { endAuctions() }
    // 4. Claims, liquidation before version 4, and the other systems' deadlines.
    liquidate(.liquidate)
    pass(.begin, to: interchain)
    if block.holdsAnyAccount { PayoutHold.collectDebts(in: &self) }
    block.firstOfCommands = totals.nextEvent
    // 5. Observations, money and cancels.
    execute(.cancels, of: input.transactions, classes, interchain, into: &outcomes)
    // 6. New prices, with their settlements, margin calls and debts.
    applyPrices()
    bookPayoffs(before: input.transactions)
    judgeFund(before: input.transactions)
    if Mutant.has(.pricesBeforeBatch), let lock { endBatch(lock, input.sealing.verdict, into: &outcomes) }
    // 7. Makers first, then forced sales, then triggers, then everything that may take.
    execute(.postOnly, of: input.transactions, classes, interchain, into: &outcomes)
    if checksSolvency { liquidate(.takeTurns(ofPools: false)) }
    fireTriggers()
    execute(.rest, of: input.transactions, classes, interchain, into: &outcomes)
    // 8. What the transactions have made due, and the close of the next sealed batch.
    pass(.end, to: interchain)
    if checksSolvency { liquidate(.takeTurns(ofPools: true)) }
    sweepCombos()
    endGovernance(input)
    if !tables.seals.isEmpty { closeSealQueue(mayClose: input.sealing.mayClose, into: &outcomes) }
  }

  private mutating func applyPrices() {
    if !tables.defaults.isIdle { try? perform(.beforePrices) }
    // Told by what is in the tables: a restarted node must look at the margins in the same blocks.
    let (rounds, settled) = (totals.rounds, totals.settledInstruments)
    let (firstEvent, steps) = (block.events.count, marks.countsGaps ? StepGains(since: &marks) : nil)
    // Rule 27: an expiry that a minute without prices has settled is not settled on later ones.
    settleExpiries()
    completeRounds()
    followAnchor()
    if live.markedAt != priceStamp || !marks.groups.allSatisfy(\.isMarked) { refreshMarks() }
    openPending()
    settleExpiries()
    pruneInstruments()
    listByRules()
    if checksSolvency { block.findings = PriceFindings() }
    if totals.rounds != rounds || totals.settledInstruments != settled || isRemarkedByUpgrade || block.hasNewMargins {
      if let steps { endSteps(steps, settledFrom: firstEvent) } else { checkMargins() }
    }
    if totals.rounds != rounds { followVolatilities() }
  }

  /// SEAL-8: time stands still, and only governance goes on. It changes nothing that an order or a cancel reads.
  private mutating func wait(
    _ input: BlockInput, _ interchain: PortHandler, into outcomes: inout [TransactionOutcome]
  ) {
    beginGovernance(input)
    block.firstOfCommands = totals.nextEvent
    for (place, item) in input.transactions.enumerated() {
      guard item.transaction == nil || !item.signatureValid else {
        invariant(false, "a waiting block was given a valid transaction")
        continue
      }
      if execute(item, place: place, interchain) { outcomes.append(transaction.outcome) }
    }
    endGovernance(input)
  }

  /// Executes a block. Time never runs backwards here, whatever the block says.
  ///
  /// `interchain` runs swaps, links, shards and private books. Without it their requests are refused.
  public mutating func apply(
    _ input: BlockInput, into result: inout BlockResult,
    interchain: PortHandler = { _, _ throws(Rejection) in throw Rejection(.notAuthorized) }
  ) {
    result.removeAll()
    let time: Timestamp = min(max(totals.timestamp, input.timestamp), Self.latestTime)
    block.open(height: input.height, time: time, parent: totals.height, sealingKey: input.sealing.key)
    (block.timeBefore, block.roundsBefore) = (totals.timestamp, totals.rounds)
    block.isHeld = PayoutHold(tables.sources) != nil
    block.holdsAnyAccount = !tables.payoutDebts.isEmpty || block.isHeld
    if input.detectsOutages { measureOutage() }
    result.outcomes.reserveCapacity(input.transactions.count)
    portfolios.beginBlock()
    totals.height = input.height
    let lock: SealLock? = tables.seals.lock
    if lock != nil, input.sealing.verdict == .waiting {
      wait(input, interchain, into: &result.outcomes)
    } else {
      advance(input, ending: lock, interchain, into: &result.outcomes)
    }
    postponeWithdrawals(past: input.timestamp)
    live.commands.store(in: &tables, height: totals.height, time: totals.timestamp)
    compactEnds()
    invariant(!transaction.isOpen, "a transaction is still open at the end of the block")
    seal(into: &result.changes)
    result.work = block.work
    block.close(copyingEventsTo: &result.events)
  }
}
