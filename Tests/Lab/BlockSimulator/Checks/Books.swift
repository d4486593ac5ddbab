// A second set of books for one network. The checkers enter what the rules say must move, and after every step each account's
// cash and lots must match to the unit.
//
// Trades, liquidations and expiries are the engine's business, and its own audits check them. An account that they touch is read
// again from the state in that step.

import Clearing
import Execution
import Governance
import Ledger
import Primitives
import SealQueue

struct Holdings: Equatable {
  /// Less the entry values of futures.
  var cash: Amount = 0
  var lots: [InstrumentID: Quantity] = [:]

  mutating func add(_ other: Holdings, times sign: Int64) {
    cash += sign * other.cash
    for (instrument, quantity) in other.lots {
      let sum: Quantity = lots[instrument, default: 0] + sign * quantity
      lots[instrument] = sum == 0 ? nil : sum
    }
  }

  /// Of every account.
  static func read(_ portfolios: Portfolios) -> [AccountID: Holdings] {
    var all: [AccountID: Holdings] = [:]
    portfolios.tables.accounts.forEach { key, _, record in all[key.id] = Holdings(cash: record.cash) }
    portfolios.tables.positions.forEach { key, _, record in
      if record.quantity != 0 { all[key.account, default: Holdings()].lots[key.instrument] = record.quantity }
      if key.instrument.kind == .future { all[key.account, default: Holdings()].cash -= record.entry }
    }
    return all
  }

  /// The cash of flat accounts that the house can pay, largest first. A debt that the whole waterfall could not cover after a
  /// gap stays with whoever leaves last (rule 3). `DebtChecker` bounds it.
  static func payable(in network: SimulatedNetwork, run: Run) -> [(account: AccountID, amount: Amount)] {
    let all = read(network.house.market.portfolios).filter {
      !$0.key.isReserved || $0.key.isPool || [.escrow, .sealFees].contains($0.key)
    }
    let hasGapped = run.options.incidents.contains { $0.incident == .priceGap }
    var debt = hasGapped ? -all.values.reduce(0) { $0 + min(0, $1.cash) } : 0
    return all.sorted { ($1.value.cash, $1.key) < ($0.value.cash, $0.key) }.compactMap { account, held in
      let kept = min(debt, max(0, held.cash))
      debt -= kept
      return held.cash > kept ? (account, held.cash - kept) : nil
    }
  }
}

final class Books {
  static let insurance: AccountID = SystemAccount.insurance.id
  static let withdrawals: AccountID = SystemAccount.withdrawals.id

  /// All that has entered the network from outside, less what has left it.
  var funds: Amount
  private var expected: [AccountID: Holdings]
  private var disturbed: Set<AccountID> = []
  private var liquidated: Set<AccountID> = []

  init(_ network: SimulatedNetwork) {
    expected = Holdings.read(network.executor.clearing.market.portfolios)
    funds = -(expected[SystemAccount.external.id]?.cash ?? 0)
  }

  func move(_ amount: Amount, from payer: AccountID, to payee: AccountID) {
    move(Holdings(cash: amount), from: payer, to: payee)
  }

  func move(_ holdings: Holdings, from giver: AccountID, to taker: AccountID) {
    expected[giver, default: Holdings()].add(holdings, times: -1)
    expected[taker, default: Holdings()].add(holdings, times: 1)
  }

  func moveEverything(from giver: AccountID, to taker: AccountID) {
    if disturbed.contains(giver) { disturbed.insert(taker) }
    move(expected[giver] ?? Holdings(), from: giver, to: taker)
  }

  /// Money from the custodian, or between a shard and its anchor.
  func receive(_ amount: Amount, for account: AccountID) {
    funds += amount
    move(amount, from: SystemAccount.external.id, to: account)
  }

  /// Skips these accounts in this step.
  func exempt(_ accounts: [AccountID]) { disturbed.formUnion(accounts) }

  /// Before the checkers see the block.
  func noteEngineWork(in block: SimulatedBlock) {
    for case .liquidation(let event) in block.events.map(\.kind) { liquidated.insert(event.account) }
    disturbed.formUnion(liquidated)
    for event in block.events {
      switch event.kind {
      case .trade(let trade): disturbed.formUnion([trade.maker, trade.taker])
      case .settled(let account, _, _, _), .claimPaid(let account, _), .fundShare(let account, _, _):
        disturbed.insert(account)
      case .waterfall(let debtor, _, let payer, _): disturbed.formUnion([debtor, payer])
      case .positionMoved(let from, let to, _, _, _, _):
        if liquidated.contains(from) || liquidated.contains(to) { disturbed.formUnion([from, to]) }
      case .sealQueued(_, let account, let fee): move(fee, from: account, to: .sealFees)
      case .sealResolved(_, let account, let state, let fee, let refund):
        move(fee, from: state == .refused ? account : .sealFees, to: Self.insurance)
        move(refund, from: .sealFees, to: account)
      case .withdrawalRequested(_, let account, let amount): move(amount, from: account, to: Self.withdrawals)
      case .withdrawalClosed(_, _, let amount, paid: true): receive(-amount, for: Self.withdrawals)
      case .withdrawalClosed(_, let account, let amount, paid: false): move(amount, from: Self.withdrawals, to: account)
      default: break
      }
    }
    for case .liquidationEnded(let account) in block.events.map(\.kind) { liquidated.remove(account) }
  }

  /// GOV-6, GOV-7. The donor's other transfers are a liquidation's, and exempt it in that step.
  func noteTreasury(in block: SimulatedBlock, donor: AccountID) {
    for event in block.events {
      switch event.kind {
      case .transfer(donor, let fund, let amount) where [Self.insurance, SystemAccount.houseCapital.id].contains(fund):
        move(amount, from: donor, to: fund)
      case .marketChange(let event) where event.state == .inForce:
        if case .payment(let amount, let payee) = event.change { move(amount, from: SystemAccount.fees.id, to: payee) }
      default: break
      }
    }
  }

  func reconcile(with network: SimulatedNetwork, in run: Run) {
    let actual: [AccountID: Holdings] = Holdings.read(network.executor.clearing.market.portfolios)
    var total: Holdings = Holdings()
    var wrong: [AccountID] = []
    // The variation account is minus the entry values, which `Holdings` has deducted already.
    for (account, holdings) in actual where ![SystemAccount.external.id, SystemAccount.variation.id].contains(account) {
      total.add(holdings, times: 1)
      // Fees and liquidations reach the house's accounts without naming them.
      let isKnown: Bool = account.isReserved && account != .escrow ? disturbed.isEmpty : !disturbed.contains(account)
      if isKnown, holdings != expected[account] ?? Holdings() { wrong.append(account) }
    }
    if let account = wrong.min() {
      let (has, due): (Holdings, Holdings) = (actual[account] ?? Holdings(), expected[account] ?? Holdings())
      run.violate(
        "conservation",
        "account \(account.hex) on \(network.name) has \(has.cash) in cash and \(has.lots.values.sorted()) lots, "
          + "but should have \(due.cash) and \(due.lots.values.sorted())")
    }
    run.require(
      total == Holdings(cash: funds), "conservation",
      "\(network.name) holds \(total.cash) in cash and \(total.lots.values.sorted()) net lots, but \(funds) came in")
    expected = actual
    disturbed = []
  }
}

/// The most that a daily allowance can still permit.
struct AllowanceBound {
  private let perDay: Amount
  private var left: Amount
  private var countedAt: Timestamp?

  init(perDay: Amount) { (self.perDay, left) = (perDay, perDay) }

  func available(at now: Timestamp) -> Amount {
    let elapsed: Timestamp = min(now - (countedAt ?? now), Duration64.day)
    let refill: Amount = Amount(Int128(perDay) * Int128(elapsed) / Int128(Duration64.day)) + 1
    return min(perDay, left + refill)
  }

  /// False if the allowance cannot have covered it. A negative amount is given back.
  mutating func take(_ amount: Amount, at now: Timestamp) -> Bool {
    left = available(at: now) - amount
    countedAt = now
    return left >= 0
  }
}
