// What a debtor recovers goes back to those who paid for it, in the reverse order of the waterfall (CHARGE-8).
//
// For example, a gap leaves a debt of 220,000. The funds pay their 105,000, and the winners 115,000. The debtor's positions then
// sell for 130,000 more than their marks. The winners get all of their 115,000 back, and the funds the other 15,000.
//
// The charge itself cannot wait for the sale. The winners could spend their gains in between, and a sale can take several blocks.
//
// Payments are recorded by payer, and not by debtor: the waterfall pays all debts together, so a recovery relieves its last layer
// just as a smaller debt would have. The records are dropped when no debtor is left who could still repay.

import Ledger
import Primitives
import Wire

struct PaymentKey: TableKey {
  let payer: AccountID
  let layer: WaterfallLayer

  func encode(to writer: inout WireWriter) {
    writer.write(payer)
    writer.write(layer.rawValue)
  }
}

extension PaymentKey {
  init(from reader: inout WireReader) throws(WireError) {
    payer = try reader.readBytes32()
    guard let layer = WaterfallLayer(rawValue: try reader.read()) else { throw reader.invalid("layer") }
    self.layer = layer
  }
}

private struct PaymentRecord: TableRecord {
  let amount: Amount

  init(_ amount: Amount) { self.amount = amount }
  func encode(to writer: inout WireWriter) { writer.write(amount) }
  init(from reader: inout WireReader) throws(WireError) { amount = max(0, try reader.read()) }
}

/// What each payer has paid in each layer for the debtors that are still in liquidation, and has not had back.
struct WaterfallPayments: StateTables {
  private var table: Table<PaymentKey, PaymentRecord> = Table(id: TableID(108), since: 5)

  init() {}

  mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  var count: Int { table.count }

  /// A negative amount is a refund.
  mutating func add(_ amount: Amount, by payer: AccountID, on layer: WaterfallLayer) {
    let key = PaymentKey(payer: payer, layer: layer)
    let total = (table[key]?.amount ?? 0).saturatingAdding(amount)
    if total > 0 { table.put(PaymentRecord(total), for: key) } else { table.remove(key) }
  }

  fileprivate func amount(paidBy payer: AccountID, on layer: WaterfallLayer) -> Amount {
    table[PaymentKey(payer: payer, layer: layer)]?.amount ?? 0
  }

  /// The payers of one layer who can receive money, oldest account first.
  fileprivate func payers(on layer: WaterfallLayer, in market: MarketState) -> [AccountAmount] {
    var payers: [AccountAmount] = []
    table.forEach { key, _, record in
      guard key.layer == layer, let account = market.portfolios.find(key.payer) else { return }
      if market.portfolios.hasRoom(account) { payers.append((account, record.amount)) }
    }
    return payers.sorted { $0.account < $1.account }
  }

  fileprivate mutating func removeAll() {
    var slots: [Int32] = []
    table.forEach { _, slot, _ in slots.append(slot) }
    for slot in slots { table.remove(slot: slot) }
  }
}

enum Refunds {
  private static let order: [WaterfallLayer] = [.winners, .assessment, .defaultFund, .insuranceFund, .houseCapital]

  /// Records who has paid for a debtor, so that a recovery can go back to that payer.
  static func notePayment(
    _ payment: Allocation.Payment, on layer: WaterfallLayer, defaults: inout DefaultManagement,
    in market: borrowing MarketState
  ) {
    guard market.era.protectsBystanders else { return }
    defaults.payments.add(payment.amount, by: market.portfolios[payment.payer].id, on: layer)
  }

  /// Sets aside for refunds what a debtor has just repaid to the insurance fund.
  static func noteRecovery(of amount: Amount, defaults: inout DefaultManagement, in market: borrowing MarketState) {
    guard market.era.protectsBystanders else { return }
    defaults.budget.recovered = defaults.budget.recovered.saturatingAdding(amount)
  }

  /// Passes on what the insurance fund has recovered since the last call. It keeps what nobody is recorded as having paid.
  static func pay(defaults: inout DefaultManagement, in market: inout MarketState) {
    var left = min(defaults.budget.recovered, market.portfolios.cash(.insurance))
    defaults.budget.recovered = 0
    for layer in order where left > 0 && !Mutant.has(.fundsKeepRecoveries) {
      let payers = defaults.payments.payers(on: layer, in: market)
      let parts = ProRata.split(left, over: payers.map(\.amount))
      for (payer, part) in zip(payers, parts) where part > 0 {
        refund(part, to: payer.account, on: layer, defaults: &defaults, in: &market)
        left -= part
      }
    }
  }

  /// Pays the last refunds of a phase, and forgets the payments once no debtor is left who may yet recover anything.
  static func finish(defaults: inout DefaultManagement, in market: inout MarketState) {
    pay(defaults: &defaults, in: &market)
    guard defaults.payments.count > 0, !hasDebtorLeft(defaults: &defaults, in: market) else { return }
    defaults.payments.removeAll()
  }

  /// The index does not know this block's turns yet, so it only suggests where to look first.
  private static func hasDebtorLeft(defaults: inout DefaultManagement, in market: MarketState) -> Bool {
    var cursor: AccountOrder.Cursor? = .start
    while let debtor = defaults.worklists.liquidations.debtors.next(at: &cursor)?.account {
      defaults.budget.entriesRead += 1
      if defaults.liquidations[market.portfolios[debtor].key]?.mayRepay == true { return true }
    }
    defaults.budget.entriesRead += defaults.liquidations.count
    var isAnyLeft = false
    defaults.liquidations.forEach { _, _, record in
      if record.mayRepay { isAnyLeft = true }
    }
    return isAnyLeft
  }

  /// Call it when a liquidation ends. A debtor may itself have paid for an earlier one, and gives up as much of its claim to a
  /// refund as it still owes. Otherwise it would be forgiven its debt, and then be refunded at the other payers' expense.
  static func setOffDebt(of debtor: AccountKey, defaults: inout DefaultManagement) {
    var owed = defaults.liquidations[debtor]?.covered ?? 0
    for layer in order where owed > 0 {
      let part = min(owed, defaults.payments.amount(paidBy: debtor.id, on: layer))
      guard part > 0 else { continue }
      defaults.payments.add(-part, by: debtor.id, on: layer)
      owed -= part
    }
  }

  private static func refund(
    _ amount: Amount, to payer: AccountIndex, on layer: WaterfallLayer, defaults: inout DefaultManagement,
    in market: inout MarketState
  ) {
    let key = market.portfolios[payer].key
    defaults.payments.add(-amount, by: key.id, on: layer)
    guard layer != .insuranceFund else { return }
    market.moveInLiquidation(amount, from: .insurance, to: payer)

    // What came out of a member's share goes back into it, unless the member has lost its place in the fund. As much as the
    // member itself owes the waterfall stays in its account, because only money there is recovered (CHARGE-5).
    let restored = amount - min(amount, defaults.liquidations[key]?.covered ?? 0)
    let hasPlace = defaults.fundShares.contains(key) || defaults.fundShares.count < Limits.maxFundMembers
    guard layer == .defaultFund, restored > 0, hasPlace, market.portfolios.hasRoom(.defaultFund) else { return }
    market.portfolios.move(restored, from: payer, to: .defaultFund)
    defaults.changeShare(of: key, by: restored, since: nil, in: &market)
  }
}
