// Events of the ledger as documents: one flat shape for all kinds, so that a table can be made of it.

public import APIModel
import Clearing
import Governance
import History
import Node
import Primitives
import SealQueue

/// One account's side of an event. Fields that do not apply to its type are omitted.
public struct EventDocument: Codable, Sendable {
  public var height: UInt64
  /// Block time.
  public var time: TimeText
  /// The event's sequence number in the chain. Both sides of a trade have the same.
  public var sequence: UInt64
  /// deposit, depositWaiting, depositStopped, withdrawal, withdrawalPaid, withdrawalRefused,
  /// transfer, trade, settlement, positionMoved, gain,
  /// waterfall, fundShare, claimPaid, bond, offence, positionsTransferred, `outageAddOn`, `marketChange`, measure,
  /// `validatorChange`, sealQueued, sealResolved, sealClosed, sealOpened, sealAbandoned, `privateBook`, or an event of
  /// a swap, link or shard (docs/spec/operations/http.md).
  public var type: String
  public var account: HashText
  /// The other account: of a trade, a transfer, a position that moved, or the debtor of a waterfall.
  public var counterparty: HashText?
  public var instrument: String?
  /// Positive if bought, negative if sold. For a settlement, the position that it ends.
  public var quantity: DecimalText?
  /// For one contract; of a settlement, of the underlying.
  public var price: DecimalText?
  /// Positive if received, negative if paid, excluding the fee. Omitted for a futures trade, whose realised P&L is a
  /// `gain` event.
  public var amount: DecimalText?
  public var fee: DecimalText?
  public var trade: UInt64?
  public var order: IntegerText?
  /// Either taker or maker.
  public var role: String?
  public var makerOrder: IntegerText?
  public var makerFee: DecimalText?
  /// Depends on the type: the combo of a leg, negotiated for an RFQ trade, the withdrawal number, the house account in
  /// a transfer (insurance, fees, pool), the waterfall layer, the new default fund contribution, the new bond, an
  /// offence and its penalty, the state of an envelope or a change, the kind of a private book's event, or the amount of
  /// a deposit that waits or was stopped.
  public var detail: String?
  /// Only for that type, whose account is the house's external one.
  public var outageAddOn: OutageAddOnDocument?
  /// Only for that type, whose account is the house's external one.
  public var marketChange: MarketChangeDocument?
  /// Only for the type measure.
  public var measure: MeasureDocument?
  /// Only for that type, whose account is the house's external one.
  public var validatorChange: ChangeOutcomeDocument?
  /// Only for the events of sealed orders. Those of a whole batch have the account that holds the fees.
  public var seal: SealEventDocument?
  /// Only for the events of swaps, links and shards. One that concerns no user has the escrow account.
  public var interchain: InterchainEventDocument?
  /// Only for the events of private books. One that concerns no user has the pool's account.
  public var privateBook: PrivateBookEventDocument?
}

public struct EventsDocument: Codable, Sendable {
  public var events: [EventDocument]
  /// Heights that were looked at.
  public var from: UInt64
  /// The last height scanned.
  public var to: UInt64
  /// The height for the next page; null at the end of the requested range.
  @Nullable public var next: UInt64?
  /// The oldest height in this ledger.
  public var first: UInt64
  public var head: UInt64
  /// Of the state after `head`.
  public var stateRoot: HashText
  /// Always "local": it is read from this node's own ledger.
  public var consistency: ConsistencyText
}

/// Makes documents of those of one block's events that a filter wants.
struct EventDocuments {
  let height: Height
  let underlyings: [UnderlyingTerms]
  private let filter: EventFilter
  private let time: String
  private var names: [InstrumentID: String] = [:]
  private var settlementPrices: [UnderlyingID: [Timestamp: Price]] = [:]
  private var totals: FundingTotals = FundingTotals()
  private(set) var documents: [EventDocument] = []

  init(_ happened: BlockEvents, height: Height, underlyings: [UnderlyingTerms], filter: EventFilter) {
    self.height = height
    self.underlyings = underlyings
    self.filter = filter
    time = ISO8601.format(happened.timestamp)
    // An expiry's price stands behind what it paid.
    for event in happened.events {
      switch event.kind {
      case .expirySettled(let underlying, let expiry, let price, _, _),
        .settlementSpread(let underlying, let expiry, let price, _):
        settlementPrices[underlying, default: [:]][expiry] = price
      default: break
      }
    }
    for event in happened.events { add(event) }
  }

  private mutating func add(_ event: Event) {
    let sequence = event.sequence
    totals.follow(event.kind)
    guard filter.mayInclude(event.kind) else { return }
    switch event.kind {
    case .deposit(let account, let amount, _): append(sequence, "deposit", account) { $0.amount = money(amount) }
    case .depositWaiting(let account, let amount, _, _):
      append(sequence, amount < 0 ? "depositStopped" : "depositWaiting", account) { $0.detail = money(abs(amount)) }
    case .withdrawalRequested(let number, let account, let amount):
      append(sequence, "withdrawal", account) {
        $0.amount = money(-amount)
        $0.detail = String(number)
      }
    case .withdrawalClosed(let number, let account, let amount, let paid):
      append(sequence, paid ? "withdrawalPaid" : "withdrawalRefused", account) {
        $0.amount = money(paid ? 0 : amount)
        $0.detail = String(number)
      }
    case .transfer(let from, let to, let amount):
      let fund: String? =
        SystemAccount.allCases.first { $0.id == from || $0.id == to }.map { "\($0)" }
        ?? (from == .escrow || to == .escrow ? "escrow" : from.isPool || to.isPool ? "pool" : nil)
      for (account, other, amount) in [(from, to, -amount), (to, from, amount)] {
        append(sequence, "transfer", account, other) {
          $0.amount = money(amount)
          $0.detail = fund
        }
      }
    case .trade(let trade): add(trade, sequence, combo: nil)
    case .comboTrade(let combo):
      let name = self.name(combo.combo)
      for leg in combo.legs { add(leg, sequence, combo: name) }
    case .negotiatedTrade(let trade):
      for leg in trade.trades { add(leg, sequence, combo: "negotiated") }
    case .settled(let account, let instrument, let quantity, let amount):
      let price = settlementPrices[instrument.underlying]?[instrument.expiry]
      let name = self.name(instrument)
      append(sequence, "settlement", account) {
        $0.instrument = name
        $0.quantity = lots(quantity)
        $0.price = price.map(money)
        $0.amount = money(amount)
      }
    case .positionMoved(let from, let to, let instrument, let quantity, let price, let entry):
      let name = self.name(instrument)
      let paid = totals.payment(forMoving: quantity, of: instrument, at: price, entry: entry)
      for (account, other, sign) in [(from, to, Int64(-1)), (to, from, 1)] {
        append(sequence, "positionMoved", account, other) {
          $0.instrument = name
          $0.quantity = lots(sign &* quantity)
          $0.price = money(price)
          $0.amount = paid == 0 ? nil : money(0 &- sign &* paid)
        }
      }
    case .gainPaid(let account, let instrument, let amount):
      let name = self.name(instrument)
      append(sequence, "gain", account) {
        $0.instrument = name
        $0.amount = money(amount)
      }
    case .waterfall(let debtor, let layer, let payer, let amount):
      for (account, other, amount) in [(payer, debtor, -amount), (debtor, payer, amount)] {
        append(sequence, "waterfall", account, other) {
          $0.amount = money(amount)
          $0.detail = String(layer)
        }
      }
    case .positionsTransferred(let transfer):
      for (account, other, amount, fee) in [
        (transfer.from, transfer.to, 0 &- transfer.cash, transfer.fromFee),
        (transfer.to, transfer.from, transfer.cash, transfer.toFee),
      ] {
        append(sequence, "positionsTransferred", account, other) {
          $0.amount = money(amount)
          $0.fee = money(fee)
          $0.detail = String(transfer.positions)
        }
      }
    case .fundShare(let account, let change, let amount):
      append(sequence, "fundShare", account) {
        $0.amount = money(-change)
        $0.detail = money(amount)
      }
    case .claimPaid(let account, let amount): append(sequence, "claimPaid", account) { $0.amount = money(amount) }
    case .bond(let account, let change, let amount):
      append(sequence, "bond", account) {
        $0.amount = money(-change)
        $0.detail = money(amount)
      }
    case .offence(let event):
      // Out of the bond, so nothing of the account's money.
      append(sequence, "offence", AccountID(event.offence.offender), .bonds) {
        $0.detail = "\(event.offence.kind), \(money(event.slashed))"
      }
    case .outageAddOn(let underlying, let rate, let next, let time):
      let change: OutageAddOnDocument = OutageAddOnDocument(
        underlying: underlyings.symbol(of: underlying), addOnPpm: rate,
        nextAddOnPpm: next, nextAt: ISO8601.format(time), height: height)
      append(sequence, "outageAddOn", SystemAccount.external.id) { $0.outageAddOn = change }
    case .marketChange(let event):
      let document = MarketChangeDocument(event, height: height, underlyings: underlyings)
      append(sequence, "marketChange", SystemAccount.external.id) {
        ($0.detail, $0.marketChange) = (document.state, document)
      }
    case .measure(let event):
      let document = MeasureDocument(event, height: height, underlyings: underlyings)
      append(sequence, "measure", SystemAccount.external.id) { ($0.detail, $0.measure) = (document.state, document) }
    case .validatorChange(let outcome):
      let document = ChangeOutcomeDocument(outcome, underlyings: underlyings)
      append(sequence, "validatorChange", SystemAccount.external.id) {
        ($0.detail, $0.validatorChange) = (document.state, document)
      }
    case .sealQueued(_, let account, let fee): addSeal(event, account, amount: 0 &- fee)
    case .sealResolved(_, let account, let state, let fee, let refund):
      // Only a refused envelope has not paid when it was queued.
      addSeal(event, account, amount: state == .refused ? 0 &- fee : refund)
    case .sealClosed, .sealOpened, .sealAbandoned: addSeal(event, .sealFees, amount: nil)
    case .interchain(let event):
      let document: InterchainEventDocument = InterchainEventDocument(event, height: height)
      append(sequence, "\(event.kind)", event.listedAccount) {
        $0.detail = document.subject
        $0.interchain = document
      }
    case .privateBook(let event):
      let document: PrivateBookEventDocument = PrivateBookEventDocument(event, height: height)
      append(sequence, PrivateBookEventDocument.type, event.listedAccount) {
        $0.detail = document.kind
        $0.privateBook = document
      }
    default: break
    }
  }

  private mutating func addSeal(_ event: Event, _ account: AccountID, amount: Amount?) {
    guard let (name, seal) = SealEventDocument.named(event.kind, height: height) else { return }
    append(event.sequence, name, account) {
      $0.amount = amount.map(money)
      $0.detail = seal.state
      $0.seal = seal
    }
  }

  private mutating func add(_ trade: TradeEvent, _ sequence: UInt64, combo: String?) {
    guard filter.types.contains("trade") else { return }
    if filter.joinsTrades {
      guard filter.includes(trade.taker) || filter.includes(trade.maker) else { return }
      var document = side(of: trade, isTaker: true, sequence, combo: combo)
      document.makerOrder = String(trade.makerOrder)
      document.makerFee = money(trade.makerFee)
      documents.append(document)
    } else {
      for isTaker in [true, false] where filter.includes(isTaker ? trade.taker : trade.maker) {
        let document = side(of: trade, isTaker: isTaker, sequence, combo: combo)
        documents.append(document)
      }
    }
  }

  private mutating func side(of trade: TradeEvent, isTaker: Bool, _ sequence: UInt64, combo: String?) -> EventDocument {
    let premium = trade.instrument.kind?.isOption == true ? trade.price / Limits.pricePerLot &* trade.quantity : nil
    let sign: Int64 = isTaker ? trade.takerSide.sign : -trade.takerSide.sign
    let account: AccountID = isTaker ? trade.taker : trade.maker
    let other: AccountID = isTaker ? trade.maker : trade.taker
    var document = EventDocument(
      height: height, time: time, sequence: sequence, type: "trade", account: account.hex, counterparty: other.hex)
    document.instrument = name(trade.instrument)
    document.quantity = lots(sign &* trade.quantity)
    document.price = money(trade.price)
    document.amount = premium.map { money(-sign &* $0) }
    document.fee = money(isTaker ? trade.takerFee : trade.makerFee)
    document.trade = trade.trade
    document.order = String(isTaker ? trade.takerOrder : trade.makerOrder)
    document.role = isTaker ? "taker" : "maker"
    document.detail = combo
    return document
  }

  private mutating func name(_ id: InstrumentID) -> String {
    if let known = names[id] { return known }
    let name = InstrumentName.format(id, underlyings: underlyings)
    names[id] = name
    return name
  }

  private mutating func append(
    _ sequence: UInt64, _ type: String, _ account: AccountID, _ counterparty: AccountID? = nil,
    _ fill: (inout EventDocument) -> Void
  ) {
    guard filter.includes(account), filter.types.contains(type) else { return }
    var document = EventDocument(
      height: height, time: time, sequence: sequence, type: type, account: account.hex,
      counterparty: counterparty?.hex)
    fill(&document)
    documents.append(document)
  }
}
