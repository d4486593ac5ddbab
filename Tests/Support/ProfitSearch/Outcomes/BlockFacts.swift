// What happened in one block, read from its events: who traded by choice, whom the house closed, and who paid.

import Clearing
import Primitives

struct BlockFacts {
  /// A sale or a tear-up that the house made for an account.
  struct ForcedTrade {
    let account: AccountID
    let counterparty: AccountID
    let contract: InstrumentID
    let lots: Quantity
    /// Whether the house had announced the account's liquidation, or others had paid its debt.
    let isOwnDefault: Bool
  }

  /// The accounts whose cash or positions may have changed.
  private(set) var touched: Set<AccountID> = []
  /// Those that traded or paid by choice. A resting order is a choice too.
  private(set) var willing: Set<AccountID> = []
  private(set) var forcedTrades: [ForcedTrade] = []
  /// What others paid for each debtor.
  private(set) var debts: [AccountID: Amount] = [:]
  /// What each account paid for others' debts, less what it got back.
  private(set) var charges: [AccountID: Amount] = [:]
  private(set) var fees: Amount = 0
  private(set) var tradedLots: Quantity = 0
  private(set) var means: Change.Means = .payment
  /// The accounts whose liquidation has been announced and has not ended.
  private(set) var defaulters: Set<AccountID>
  /// Those that were among them at any time in the block.
  private(set) var liquidated: Set<AccountID>

  /// The account whose turn it is.
  private var forced: AccountID?

  init(_ events: [Event], defaulters: Set<AccountID>) {
    self.defaulters = defaulters
    liquidated = defaulters
    for event in events { read(event.kind) }
    touched.formUnion(willing)
  }

  private mutating func read(_ event: EventKind) {
    for fill in event.fills {
      fees += max(0, fill.takerFee) + max(0, fill.makerFee)
      willing.insert(fill.maker)
      move(
        fill.quantity, of: fill.instrument, from: fill.taker, to: fill.maker,
        by: fill.makerOrder == 0 ? .negotiation : .fill)
    }
    switch event {
    case .liquidation(let turn):
      forced = turn.account
      // A repair of a hedge announces only its tear-ups.
      if turn.stage != .tearUp, turn.stage != .warned { announce(turn.account) }
    case .liquidationEnded(let account):
      defaulters.remove(account)
      if account == forced { forced = nil }
    case .triggerFired: forced = nil
    case .positionMoved(let from, let to, let contract, let lots, _, _):
      move(abs(lots), of: contract, from: from, to: to, by: .transfer)
    case .positionsTransferred(let moved):
      fees += moved.fromFee + moved.toFee
      willing.formUnion([moved.from, moved.to])
    case .transfer(let from, let to, let amount):
      if from == Trader.bank.id { forced = nil }
      if from == SystemAccount.insurance.id, to != forced { charges[to, default: 0] -= amount }
      touched.formUnion([from, to])
      if !SystemAccount.isReserved(from), !SystemAccount.isReserved(to) { willing.formUnion([from, to]) }
    case .waterfall(let debtor, _, let payer, let amount):
      announce(debtor)
      debts[debtor, default: 0] += amount
      charges[payer, default: 0] += amount
      touched.formUnion([debtor, payer])
    default: break
    }
  }

  private mutating func announce(_ account: AccountID) {
    defaulters.insert(account)
    liquidated.insert(account)
  }

  private mutating func move(
    _ lots: Quantity, of contract: InstrumentID, from: AccountID, to: AccountID, by means: Change.Means
  ) {
    touched.formUnion([from, to])
    tradedLots += lots
    guard from == forced else {
      self.means = means
      return willing.formUnion([from, to])
    }
    forcedTrades.append(
      ForcedTrade(
        account: from, counterparty: to, contract: contract, lots: lots, isOwnDefault: defaulters.contains(from)))
  }
}
