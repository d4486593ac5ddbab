// SETTLE-2: when an expiry's payments are spread over blocks, and whose turn it is.

import Ledger
import Primitives

extension ClearingHouse {
  /// Returns the number of positions, or nil if the expiry has to be paid at once.
  mutating func spreadPayments(_ key: FeedKey, _ instruments: [InstrumentIndex], at price: Price) -> Int? {
    guard rules.spreadsSettlement, checksSolvency, !isShard else { return nil }
    var payoffs = Payoffs(repeating: nil, count: marks.instruments.count)
    for number in instruments { payoffs[number.offset] = payoff(of: number, at: price) }
    guard let fixed = portfolios.fix(payoffs, in: Int(key.underlying), ifMoreThan: Limits.payoffsPerBlock.upperBound)
    else {
      return nil
    }
    emit(.settlementSpread(underlying: key.underlying, expiry: key.expiry, price: price, won: fixed.won))
    return fixed.positions
  }

  /// After a block's prices. Its senders come first, so that their records show the cash that they spend.
  mutating func bookPayoffs(before inputs: [TransactionInput]) {
    guard portfolios.unpaidCount > 0 else { return }
    var announced: Set<FeedKey> = []
    let share = Int(clamping: (totals.timestamp - block.timeBefore) / Limits.timePerPayoff)
    let left =
      portfolios.unpaidCount - min(max(share, Limits.payoffsPerBlock.lowerBound), Limits.payoffsPerBlock.upperBound)
    for input in inputs where input.signatureValid && !Mutant.has(.touchLeavesPayoff) {
      guard let transaction = input.transaction, let account = portfolios.find(transaction.account),
        ownerID(of: transaction.account) == AccountID(transaction.signer)
          || delegation(of: transaction.account, to: transaction.signer) != nil
      else { continue }
      bookPayoffs(of: account, &announced)
    }
    while portfolios.unpaidCount > left, let account = portfolios.oldestUnpaid() {
      if Mutant.has(.sweepSkipsAccount), account.offset == portfolios.accounts.count - 1 { break }
      bookPayoffs(of: account, &announced)
    }
  }

  private mutating func bookPayoffs(of account: AccountIndex, _ announced: inout Set<FeedKey>) {
    for (id, lots, amount) in portfolios.bookPayoffs(of: account) {
      if announced.insert(FeedKey(id.underlying, id.expiry)).inserted,
        let price = tables.instruments[id]?.settlementPrice
      {
        emit(.settlementSpread(underlying: id.underlying, expiry: id.expiry, price: price, won: 0))
      }
      emit(.settled(account: portfolios[account].id, instrument: id, quantity: lots, amount: amount))
    }
  }

  /// Empty where no position can be unpaid.
  var settledPayoffs: Payoffs {
    let now = marketTime(at: totals.timestamp)
    let expired = rules.spreadsSettlement ? marks.groups.filter { $0.key.expiry <= now } : []
    guard !expired.isEmpty || portfolios.unpaidCount > 0 else { return [] }
    var payoffs = Payoffs(repeating: nil, count: marks.instruments.count)
    for number in expired.flatMap(\.instruments) where record(of: number).state == .settled {
      payoffs[number.offset] = payoff(of: number, at: record(of: number).settlementPrice)
    }
    return payoffs
  }

  /// Of a lot.
  func payoff(of number: InstrumentIndex, at price: Price) -> Amount {
    marks[number].kind.payoff(strike: marks[number].id.strike, price: max(0, price))
  }
}
