// A receipt as people read it.

package import APIModel
import Clearing
import Client
package import Platform
import Primitives

package enum ReceiptView {
  package static func render(_ receipt: ReceiptDocument, adding added: ReceiptFacts = ReceiptFacts(), style: Style)
    -> String
  {
    var facts = Facts()
    facts.add("status", TextTable.Cell(receipt.status, colour(receipt.status)))
    facts.add("reason", receipt.error.map { printable($0.refusalMessage) })
    facts.add("transaction", receipt.transaction)
    facts.add("duplicate of", receipt.duplicateOf.map(printable))
    for payment in receipt.payments ?? [] { add(payment, to: &facts) }
    facts.add("sealed", receipt.sealed.map(progress))
    facts.add("sealing fee", receipt.sealed.map(fee))
    if !receipt.fills.isEmpty, let fee = receipt.fee {
      facts.add("trading fee", printable(HumanText.decimal(fee)) + " USD")
    }
    facts.add("height", receipt.height.map { "\($0), index \(receipt.index ?? 0)" })
    facts.add("state root", receipt.stateRoot)
    facts.add("proven by", receipt.proof.map { "certificate of height \($0.height)" })
    facts.add("withdrawal", list(receipt.withdrawals?.map { String($0) }))
    facts.add("combo", list(receipt.combos))
    facts.add("legs", added.legsInWords.map(printable))
    facts.add("stopped by", stoppingRules(of: receipt))
    warn(ofNewAccounts: receipt.newAccounts ?? [], in: &facts)
    for deposit in receipt.waitingDeposits ?? [] {
      let wait = "\(HumanText.decimal(deposit.amount)) USD wait until \(HumanText.time(deposit.due))"
      facts.add("not credited", TextTable.Cell(printable(wait) + "; see `novation query waiting-deposits`", .yellow))
    }
    if let remaining = receipt.remaining { warn(of: remaining, in: &facts) }
    for warning in receipt.stopWarnings ?? [] {
      facts.add("warning", TextTable.Cell(printable(warning.message), .yellow))
    }
    facts.add("note", added.note)
    return facts.render(style: style) + orders(receipt.orders, style) + fills(receipt.fills, style)
      + refused(receipt.refused ?? [], style)
  }

  /// Nil for an empty one.
  private static func list(_ words: [String]?) -> String? {
    guard let words, !words.isEmpty else { return nil }
    return words.joined(separator: ", ")
  }

  private static func add(_ payment: PaymentDocument, to facts: inout Facts) {
    let kind = payment.kind.map { $0.isUppercase ? " " + $0.lowercased() : String($0) }.joined()
    facts.add("amount", printable("\(HumanText.decimal(payment.amount)) USD (\(kind))"))
    facts.add("account", printable(payment.account))
    facts.add("recipient", payment.recipient.map(printable))
  }

  /// The rules behind the reasons of its orders, where those reasons would mislead. A rejected receipt has its own reason.
  private static func stoppingRules(of receipt: ReceiptDocument) -> String? {
    guard receipt.status == "final" else { return nil }
    let named = receipt.orders.compactMap(\.bindingRule)
    let phrases = BindingRule.allCases.filter { named.contains($0) && $0.wording != nil }.map(\.phrase)
    let deposit = receipt.orders.compactMap(\.deposit).first
    let remedy = deposit.map { "; a deposit of \(printable(HumanText.decimal($0))) USD would make room" } ?? ""
    return list(phrases).map { $0 + remedy }
  }

  private static func warn(ofNewAccounts accounts: [String], in facts: inout Facts) {
    for account in accounts { facts.add("new account", TextTable.Cell(printable(account), .yellow)) }
    if !accounts.isEmpty { facts.add("if mistyped", "undo the deposit with `novation attest reverse`") }
  }

  private static func warn(of remaining: RemainingOrdersDocument, in facts: inout Facts) {
    func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
    let left = "\(count(remaining.orders, "order")) and \(count(remaining.triggers, "stop")) of this key remain"
    if remaining.orders > 0 || remaining.triggers > 0 {
      facts.add("still open", TextTable.Cell(left + "; `novation key revoke` cancels them", .yellow))
    } else if remaining.unattributed == 0 {
      facts.add("still open", left)
    }
    guard remaining.unattributed > 0 else { return }
    let advice = " from before protocol version 4, perhaps this key's; see `novation order list`"
    facts.add("remaining", TextTable.Cell(count(remaining.unattributed, "order") + advice, .yellow))
  }

  /// How far an envelope has come.
  private static func progress(of sealed: SealedReceiptDocument) -> String {
    let heights = [("queued", sealed.queuedHeight), ("closed", sealed.closedHeight), ("opened", sealed.openedHeight)]
    var steps = heights.compactMap { step, height in height.map { "\(step) at \($0)" } }
    switch sealed.state {
    case .dropped: steps.append("dropped unread")
    case .refused: steps.append("refused unread")
    case .abandoned: steps.append("abandoned; it may have been read")
    case .queued, .opened: break
    }
    return steps.joined(separator: ", ")
  }

  private static func fee(of sealed: SealedReceiptDocument) -> String {
    guard Amount(usd: sealed.fee) != 0 else { return "none" }
    return printable(HumanText.decimal(sealed.fee)) + (sealed.state == .queued ? " USD, held" : " USD")
  }

  /// What of a best-effort transaction was not done. Orders say so themselves.
  private static func refused(_ actions: [RefusedActionDocument], _ style: Style) -> String {
    guard !actions.isEmpty else { return "" }
    var table = TextTable([.init("REJECTED"), .init("REASON")])
    for action in actions {
      table.add([TextTable.Cell("action \(action.action)"), TextTable.Cell(printable(action.error.refusalMessage))])
    }
    return "\n" + table.render(style: style)
  }

  private static func colour(_ status: String) -> Style.Colour {
    switch status {
    case "final": .green
    case "rejected": .red
    default: .yellow
    }
  }

  private static func orders(_ orders: [ReceiptOrderDocument], _ style: Style) -> String {
    guard !orders.isEmpty else { return "" }
    let all: [(column: TextTable.Column, text: (ReceiptOrderDocument) -> String?)] = [
      // One that was refused was never given an id.
      (.init("ORDER"), { $0.id == "0" ? "-" : $0.id }),
      (.init("INSTRUMENT", priority: .high), { $0.instrument }),
      (.init("SIDE"), { $0.side }),
      (.init("FILLED", .decimal), { HumanText.decimal($0.filled) }),
      (.init("REMAINING", .decimal), { HumanText.decimal($0.remaining) }),
      (.init("STATE", priority: .high), { $0.state }),
      (.init("RESTING PRICE", .exactMoney), { $0.price.map { HumanText.decimal($0) } }),
      (.init("REASON"), { $0.error }),
      (.init("CLIENT ID", priority: .low), { $0.clientId }),
    ]
    let shown = all.filter { _, text in orders.contains { text($0) != nil } }
    var table = TextTable(shown.map(\.column))
    for order in orders { table.add(shown.map { TextTable.Cell($0.text(order) ?? "") }) }
    return "\n" + table.render(style: style)
  }

  private static func fills(_ fills: [FillDocument], _ style: Style) -> String {
    guard !fills.isEmpty else { return "" }
    let columns: [TextTable.Column] = [
      .init("FILL", priority: .high), .init("SIDE"), .init("PRICE", .exactMoney), .init("QUANTITY", .decimal),
      .init("FEE", .exactMoney), .init("MAKER", priority: .low),
    ]
    var table = TextTable(columns)
    for fill in fills {
      table.add([
        TextTable.Cell(fill.instrument), TextTable.Cell(fill.side),
        TextTable.Cell(HumanText.decimal(fill.price)), TextTable.Cell(HumanText.decimal(fill.quantity)),
        TextTable.Cell(HumanText.decimal(fill.fee)), TextTable.Cell(HumanText.short(fill.maker)),
      ])
    }
    return "\n" + table.render(style: style)
  }
}

extension ReceiptView {
  /// What the exit code says where the transaction was executed, but none of the orders in it was taken.
  package static func refusal(_ receipt: ReceiptDocument) -> CommandFailure? {
    let orders = withoutPrevented(receipt.orders)
    guard let first = orders.first, orders.allSatisfy(isRefused),
      let code = RejectionCode.named(first.error)
    else { return nil }
    let wording = code.wording(under: first.bindingRule, deposit: first.namedDeposit)
    let hint = wording?.hint ?? code.generalHint
    return CommandFailure(
      .failed, "order in \(printable(first.instrument)) rejected: \(wording?.message ?? code.message)",
      hint: hint.isEmpty ? nil : hint)
  }

  /// An immediate order that found nobody to trade with was taken, and has ended as it should.
  private static func isRefused(_ order: ReceiptOrderDocument) -> Bool {
    let foundNobody = order.state == "cancelled" && order.error == RejectionCode.cannotFill.name
    return order.state != "open" && order.error != nil && !foundNobody
      && Decimal.parse(order.filled, scale: Decimal.quantityScale) == 0
  }

  /// Leaves out the resting orders that self-trade prevention cancelled (rule 15): each stands after a newer one that met it.
  private static func withoutPrevented(_ orders: [ReceiptOrderDocument]) -> [ReceiptOrderDocument] {
    var newest: UInt64 = 0
    return orders.filter { order in
      let id = UInt64(order.id) ?? 0
      defer { newest = max(newest, id) }
      return id >= newest || order.state != "cancelled" || order.error != RejectionCode.selfTrade.name
    }
  }
}
