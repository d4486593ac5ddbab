// Operations for an excerpt: a scratch copy of the prices that one account depends on, in which what-if queries move the market.
// They bypass the validators, so they must never be applied to the replicated state.

public import ClearingModel
import Ledger
import Outage
import Pricing
import Primitives
public import Rulebook

// MARK: Copying

extension Oracle {
  /// Copies a feed's latest round and all that marks and margin rates derive from it. Does nothing if the round is here already.
  public mutating func copyFeed(_ key: FeedKey, from source: Oracle) {
    guard !tables.feeds.contains(key) else { return }
    // A feed without a round gets here again with each of its instruments, so its other records may have been copied before.
    if let record = source.tables.feeds[key] {
      tables.feeds.load(record, for: key)
      tables.keeper.copy(key, from: source.tables.keeper)
    }
    if let record = source.tables.surfaces[key], !tables.surfaces.contains(key) {
      tables.surfaces.load(record, for: key)
    }
    if let record = source.tables.smiles[key], !tables.smiles.contains(key) { tables.smiles.load(record, for: key) }
    if let record = source.tables.ranges[key], !tables.ranges.contains(key) { tables.ranges.load(record, for: key) }
    if let record = source.tables.anchorHistories[key] { tables.anchorHistories.load(record, for: key) }
    if key.isIndex, tables.outages.addOn(of: key.underlying) == nil,
      let record = source.tables.outages.addOn(of: key.underlying)
    {
      tables.outages.load(record, of: key.underlying)
    }
  }

  /// Takes over every underlying's grace, which decides what its prices may be used for.
  public mutating func copyGraces(from source: Oracle) { tables.graces = source.tables.graces }

  /// Copies the trusted rounds of an index. They count once the excerpt's indices have been rebuilt.
  public mutating func copyHistory(of underlying: UnderlyingID, from source: Oracle) {
    for round in source.trustedRounds[underlying, default: []] {
      let key = HistoryKey(underlying, round)
      if let record = source.tables.history[key] { tables.history.load(record, for: key) }
    }
  }
}

// MARK: Moving the market

extension Oracle {
  /// Replaces a feed's round and nothing else. A checked surface stays as it is, and so moves with the forward.
  public mutating func supposeRound(_ record: FeedRecord, of key: FeedKey) { tables.feeds.put(record, for: key) }

  /// Forgets the checked surface of an expiry, so that its options are marked on the volatilities of its round.
  public mutating func forgetSurface(of key: FeedKey) {
    tables.surfaces.remove(key)
    tables.smiles.remove(key)
  }

  /// Moves the prices, volatilities and market time of every feed of one underlying. The move must be within `WhatIf`'s limits.
  public mutating func suppose(_ move: WhatIf.Move, expiries: [FeedKey], under rulebook: Rulebook) {
    for key in tables.feeds.sortedKeys() where key.underlying == move.underlying {
      guard var record = tables.feeds[key] else { continue }
      if key.isIndex {
        record.round = supposeRounds(repeating: record, of: key.underlying, for: move.time, under: rulebook)
      }
      record.movePrice(by: move.spot, isIndex: key.isIndex)
      // A repair may depend on an earlier expiry that was not copied, so the move starts from the repaired smile.
      let checked = tables.smiles[key]
      if let checked { record.volatilities = (checked.pending ?? checked.smile).volatilities }
      let limits = Limits.observedVolatilities
      record.volatilities = record.volatilities.map {
        min(limits.upperBound, max(limits.lowerBound, $0 + move.volatility))
      }
      record.marketTime = record.marketTime.saturatingAdding(move.time)
      tables.feeds.put(record, for: key)

      guard checked != nil || tables.surfaces.contains(key) else { continue }
      // The surface is fitted afresh, as if the market had long been there. Otherwise the move would be held back as a jump.
      forgetSurface(of: key)
      fitSurface(of: key, to: record, following: nil, expiries: expiries, under: rulebook)
      if let checked { tables.smiles.update(key) { $0.keepDegradation(of: checked) } }
    }
  }

  /// Lets the present index count towards the settlement price for `time`, until the move happens (MARK-1). Adds as many of the
  /// rounds in between as rule 27 can tell apart, and leaves no gap that it would cut at. Returns the round of the move.
  private mutating func supposeRounds(
    repeating index: FeedRecord, of underlying: UnderlyingID, for time: Int64, under rulebook: Rulebook
  ) -> Round {
    let roundSpan = rulebook.roundSpan
    let roundsPassed = min(Limits.settlementGap, Round((time + roundSpan - 1) / roundSpan))
    repeatForForecast(index, of: underlying, for: time, roundsPassed: roundsPassed, under: rulebook)
    return index.round + roundsPassed
  }

  /// Keeps the index as a trusted round in the last rounds before the move, from which the marks forecast a settlement price.
  private mutating func repeatForForecast(
    _ index: FeedRecord, of underlying: UnderlyingID, for time: Int64, roundsPassed: Round, under rulebook: Rulebook
  ) {
    guard rulebook.era.rules.marksFollowSettlementMean else { return }
    guard roundsPassed > 1 else { return }
    let roundOfMove = index.round + roundsPassed
    let roundsAdded = min(roundsPassed - 1, Round(Limits.settlementRounds))
    for roundsBefore in (1...roundsAdded).reversed() {
      let marketTime = index.marketTime + time - Int64(roundsBefore) * rulebook.roundSpan
      let record = HistoryRecord(marketTime: marketTime, price: index.price)
      appendTrustedRound(roundOfMove - roundsBefore, record, of: underlying)
    }
  }
}

extension FeedRecord {
  /// Moves the price by a share in parts per million, which must be within `WhatIf.spotRange`. The result is one that a round
  /// could have: within the limits of a price, and rounded if it is an index.
  public mutating func movePrice(by spotPpm: Int64, isIndex: Bool) {
    let moved = Int128(price) * Int128(Units.onePpm + spotPpm) / Int128(Units.onePpm)
    price = min(Limits.maxPrice, max(Limits.pricePerLot, Int64(clamping: moved)))
    if isIndex { price = Units.roundedToLotPrice(price) }
  }
}
