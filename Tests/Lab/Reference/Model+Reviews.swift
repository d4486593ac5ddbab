// Which accounts a block reviews: rule 25 and WATCH-2 to WATCH-4.

import Clearing
import Primitives

/// WATCH-3: the round of the last block with prices, and the number of the account at which the turns by age go on.
struct Backlog: Equatable, Sendable {
  var priced: Round
  var next: UInt32
}

extension Model {
  /// In a block with new prices, or in one that finds a backlog.
  mutating func reviewAccounts(in block: BlockInput, after elapsed: Timestamp, hasNewPrices: Bool) {
    let all = inOrder(state.accounts.keys)
    earlierPrices = hasNewPrices ? nil : state.backlog?.priced
    defer { earlierPrices = nil }

    var chosen: Set<AccountID> = []
    var waiting: [AccountID] = []
    for id in all {
      if owesWaterfall(id) {
        if hasNewPrices { chosen.insert(id) }
      } else if case let review = tryReview(id), review.changes {
        let cannotWait = hasNewPrices && cover(firm(id)).isBelowStop || review.releases && sends(id, in: block)
        if cannotWait { chosen.insert(id) } else { waiting.append(id) }
      }
    }
    chosen.formUnion(takeShare(of: waiting, after: elapsed))
    for id in all where chosen.contains(id) { checkMargin(id) }
  }

  /// Whether a review would change the account's margin call or its record, and whether it would end one of them.
  private mutating func tryReview(_ id: AccountID) -> (changes: Bool, releases: Bool) {
    var trial = self
    trial.checkMargin(id)
    bystanderCases = trial.bystanderCases
    let changesCall = trial.state.accounts[id]?.isCalled != state.accounts[id]?.isCalled
    let changesRecord = trial.state.liquidations[id] != state.liquidations[id]
    let endsCall = changesCall && state.accounts[id]?.isCalled == true
    return (changesCall || changesRecord, endsCall || changesRecord && trial.state.liquidations[id] == nil)
  }

  /// WATCH-4: whether a tear-up or a charge that came now would find the account in a breach of its own.
  func isInBreachDuringBacklog(_ id: AccountID) -> Bool {
    state.backlog != nil && cover(held(by: id)).isBelowMaintenance
  }

  private func sends(_ id: AccountID, in block: BlockInput) -> Bool {
    block.transactions.contains { input in
      guard input.signatureValid, let transaction = input.transaction, transaction.account == id else { return false }
      return isOwn(transaction) || delegation(id, transaction.signer) != nil
    }
  }

  /// The block's share of the waiting accounts, which come oldest first. It also begins, moves or ends the backlog.
  private mutating func takeShare(of waiting: [AccountID], after elapsed: Timestamp) -> [AccountID] {
    let limit = min(reviewsPerBlock.upperBound, max(reviewsPerBlock.lowerBound, Int(elapsed / 100_000)))
    guard waiting.count >= limit else {
      state.backlog = nil
      return waiting
    }
    let byCover = waiting.enumerated().map { (rank: rank($1), age: $0, id: $1) }
    let worst = byCover.sorted { ($0.rank, $0.age) < ($1.rank, $1.age) }.prefix(limit).map(\.id)

    func number(_ id: AccountID) -> UInt32 { state.accounts[id]?.number ?? 0 }
    let start = state.backlog?.next ?? 0
    let others = waiting.filter { !worst.contains($0) }
    let inTurn = others.filter { number($0) >= start } + others.filter { number($0) < start }
    let byAge = inTurn.prefix((limit + 7) / 8)
    let next = byAge.last.map { number($0) + 1 } ?? start
    state.backlog = Backlog(priced: earlierPrices ?? currentRound, next: next)
    accountsLeftWaiting += others.count - byAge.count
    return worst + byAge
  }

  /// Equity in thousandths of the maintenance margin that the scenarios alone give.
  private func rank(_ id: AccountID) -> Int128 {
    let positions = held(by: id)
    let margin = inForce.underlyings.indices.reduce(Int128(0)) {
      $0 + requirement(positions, UnderlyingID($1), hasFloor: false).maintenance
    }
    if state.liquidations[id]?.stage == .warned, equity(positions) >= margin { return 0 }
    return min(1_000_000, max(0, equity(positions)) * 1_000 / max(1, margin))
  }
}
