// Every payment of a block, with both of its sides, from the block's events.

public import Clearing
import Governance
public import Primitives
import SealQueue

public struct CashMovement: Sendable {
  /// The lines of a statement.
  public enum Kind: Int, CaseIterable, Sendable {
    case deposits, withdrawals, transfers, premiums, variation, fees, settlements, liquidation, collateral
  }

  public let kind: Kind
  /// Negative where it goes the other way.
  public let amount: Amount
  public let from: AccountID
  public let to: AccountID
  /// The index of its event in the block.
  public let event: Int

  public static func all(in events: [Event]) -> [CashMovement] {
    var reader = MovementReader(events)
    return reader.read()
  }
}

private struct MovementReader {
  private let events: [Event]
  private var place: Int = 0
  private var found: [CashMovement] = []
  /// For each account that the block liquidates, those that have taken its positions.
  private var takers: [AccountID: Set<AccountID>] = [:]
  private var totals: FundingTotals = FundingTotals()

  init(_ events: [Event]) {
    self.events = events
    for event in events {
      if case .liquidation(let turn) = event.kind { takers[turn.account] = [] }
      if case .liquidationEnded(let account) = event.kind { takers[account] = [] }
    }
  }

  mutating func read() -> [CashMovement] {
    while place < events.count {
      totals.follow(events[place].kind)
      read(events[place].kind)
      place += 1
    }
    return found
  }

  private mutating func read(_ event: EventKind) {
    switch event {
    case .deposit(let account, let amount, _): pay(.deposits, 0 &- amount, from: account, to: .external)
    case .withdrawalRequested(_, let account, let amount): pay(.withdrawals, amount, from: account, to: .withdrawals)
    case .withdrawalClosed(_, let account, let amount, let paid):
      pay(.withdrawals, 0 &- amount, from: paid ? SystemAccount.external.id : account, to: .withdrawals)
    case .transfer(let from, let to, let amount): transfer(amount, from: from, to: to)
    case .trade(let trade): read(trade)
    case .comboTrade(let trade): for leg in trade.legs { read(leg) }
    case .negotiatedTrade(let trade): for leg in trade.trades { read(leg) }
    case .gainPaid(let account, _, let amount): pay(.variation, 0 &- amount, from: account, to: .variation)
    case .settled(let account, _, _, let amount): pay(.settlements, 0 &- amount, from: account, to: .variation)
    case .positionMoved(let from, let to, let instrument, let lots, let price, let entry):
      let payment = totals.payment(forMoving: lots, of: instrument, at: price, entry: entry)
      pay(instrument.kind == .future ? .variation : .premiums, payment, from: to, to: from)
      takers[from]?.insert(to)
    case .positionsTransferred(let transfer):
      pay(.transfers, transfer.cash, from: transfer.from, to: transfer.to)
      pay(.fees, transfer.fromFee, from: transfer.from, to: .fees)
      pay(.fees, transfer.toFee, from: transfer.to, to: .fees)
    case .waterfall(let debtor, _, let payer, let amount): pay(.liquidation, amount, from: payer, to: debtor)
    case .claimPaid(let account, let amount): pay(.liquidation, 0 &- amount, from: account, to: .insurance)
    case .fundShare(let account, let change, _): pay(.collateral, change, from: account, to: .defaultFund)
    case .bond(let account, let change, _): pay(.collateral, change, from: account, to: AccountID.bonds)
    case .offence(let offence): pay(.collateral, offence.slashed, from: .bonds, to: .insurance)
    case .sealQueued(_, let account, let fee): pay(.fees, fee, from: account, to: AccountID.sealFees)
    case .sealResolved(_, let account, let state, let fee, let refund):
      pay(.fees, fee, from: state == .refused ? account : .sealFees, to: .insurance)
      pay(.fees, refund, from: .sealFees, to: account)
    default: break
    }
  }

  private mutating func read(_ trade: TradeEvent) {
    if trade.instrument.kind != .future {
      let premium = trade.price / Limits.pricePerLot &* trade.quantity
      pay(.premiums, trade.takerSide.sign &* premium, from: trade.taker, to: trade.maker)
    }
    pay(.fees, trade.takerFee, from: trade.taker, to: .fees)
    pay(.fees, trade.makerFee, from: trade.maker, to: .fees)
  }

  /// The event does not say what it is for, so its parties decide, as in HISTORY-2.
  private mutating func transfer(_ amount: Amount, from: AccountID, to: AccountID) {
    let insurance = SystemAccount.insurance.id
    // A link's or shard's fee passes straight through the escrow.
    if from == .escrow, to == insurance, place > 0, case .transfer(let payer, .escrow, _) = events[place - 1].kind {
      pay(.transfers, amount, from: .escrow, to: payer)
      return pay(.fees, amount, from: payer, to: to)
    }
    let isLiquidation = from == insurance || takers[from].map { to == insurance || $0.contains(to) } == true
    let kind: CashMovement.Kind =
      switch to {
      case SystemAccount.external.id: .withdrawals
      case SystemAccount.fees.id: .fees
      default: isLiquidation ? .liquidation : .transfers
      }
    pay(kind, amount, from: from, to: to)
  }

  private mutating func pay(_ kind: CashMovement.Kind, _ amount: Amount, from: AccountID, to: SystemAccount) {
    pay(kind, amount, from: from, to: to.id)
  }

  private mutating func pay(_ kind: CashMovement.Kind, _ amount: Amount, from: AccountID, to: AccountID) {
    if amount != 0 { found.append(CashMovement(kind: kind, amount: amount, from: from, to: to, event: place)) }
  }
}
