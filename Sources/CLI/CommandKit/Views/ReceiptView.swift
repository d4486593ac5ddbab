// A receipt as people read it.

import APIModel
import Clearing
import Client
package import Platform
import Primitives

package enum ReceiptView {
  package static func render(_ receipt: JSONValue, style: Style) -> String {
    let status = receipt["status"]?.string ?? "unknown"
    var facts = Facts()
    facts.add("status", TextTable.Cell(status, colour(status)))
    if let reason = receipt["error"]?.refusalMessage { facts.add("reason", printable(reason)) }
    facts.add("transaction", receipt["transaction"]?.string)
    facts.add("duplicate of", receipt["duplicateOf"]?.string.map(printable))
    addPayments(of: receipt, to: &facts)
    if let sealed: JSONValue = receipt["sealed"], sealed != .null {
      facts.add("sealed", progress(of: sealed))
      facts.add("sealing fee", fee(of: sealed))
    }
    if receipt["fills"]?.array?.isEmpty == false, let fee = receipt["fee"]?.string {
      facts.add("trading fee", printable(HumanText.decimal(fee)) + " USD")
    }
    if let height = receipt["height"]?.integer {
      facts.add("height", "\(height), index \(receipt["index"]?.integer ?? 0)")
    }
    facts.add("state root", receipt["stateRoot"]?.string)
    if let proof = receipt["proof"], proof != .null {
      facts.add("proven by", "certificate of height \(proof["height"]?.integer ?? 0)")
    }
    let withdrawals = (receipt["withdrawals"]?.array ?? []).compactMap(\.scalarText)
    if !withdrawals.isEmpty { facts.add("withdrawal", withdrawals.joined(separator: ", ")) }
    let combos = (receipt["combos"]?.array ?? []).compactMap(\.string)
    if !combos.isEmpty { facts.add("combo", combos.joined(separator: ", ")) }
    facts.add("legs", receipt["legsInWords"]?.string.map(printable))
    facts.add("stopped by", stoppingRules(of: receipt))
    warn(of: receipt, in: &facts)
    for warning in receipt["stopWarnings"]?.array ?? [] {
      facts.add("warning", TextTable.Cell(printable(warning.text("message")), .yellow))
    }
    if let note = receipt["note"]?.string { facts.add("note", note) }
    return facts.render(style: style) + orders(receipt, style) + fills(receipt, style) + refused(receipt, style)
  }

  private static func addPayments(of receipt: JSONValue, to facts: inout Facts) {
    for payment in receipt["payments"]?.array ?? [] {
      let kind = payment.text("kind").map { $0.isUppercase ? " " + $0.lowercased() : String($0) }.joined()
      facts.add("amount", printable("\(HumanText.decimal(payment.text("amount"))) USD (\(kind))"))
      facts.add("account", printable(payment.text("account")))
      facts.add("recipient", payment["recipient"]?.string.map(printable))
    }
  }

  /// The rules behind the reasons of its orders, where those reasons would mislead. A rejected receipt has its own reason.
  private static func stoppingRules(of receipt: JSONValue) -> String? {
    guard receipt.text("status") == "final" else { return nil }
    let named = (receipt["orders"]?.array ?? []).compactMap(\.bindingRule)
    let phrases = BindingRule.allCases.filter { named.contains($0) && $0.wording != nil }.map(\.phrase)
    let deposits = (receipt["orders"]?.array ?? []).compactMap { $0["deposit"]?.string }
    let remedy = deposits.first.map { "; a deposit of \(printable(HumanText.decimal($0))) USD would make room" } ?? ""
    return phrases.isEmpty ? nil : phrases.joined(separator: ", ") + remedy
  }

  private static func warn(of receipt: JSONValue, in facts: inout Facts) {
    let accounts = (receipt["newAccounts"]?.array ?? []).compactMap(\.string)
    for account in accounts { facts.add("new account", TextTable.Cell(printable(account), .yellow)) }
    if !accounts.isEmpty { facts.add("if mistyped", "undo the deposit with `novation attest reverse`") }
    guard let orders = receipt["remaining"]?["orders"]?.integer, let stops = receipt["remaining"]?["triggers"]?.integer
    else { return }
    func count(_ number: Int64, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
    let older = receipt["remaining"]?["unattributed"]?.integer ?? 0
    let left = "\(count(orders, "order")) and \(count(stops, "stop")) of this key remain"
    if orders > 0 || stops > 0 {
      facts.add("still open", TextTable.Cell(left + "; `novation key revoke` cancels them", .yellow))
    } else if older == 0 {
      facts.add("still open", left)
    }
    guard older > 0 else { return }
    let advice = " from before protocol version 4, perhaps this key's; see `novation order list`"
    facts.add("remaining", TextTable.Cell(count(older, "order") + advice, .yellow))
  }

  /// How far an envelope has come.
  private static func progress(of sealed: JSONValue) -> String {
    var steps: [String] = ["queued", "closed", "opened"].compactMap { step in
      sealed[step + "Height"]?.integer.map { "\(step) at \($0)" }
    }
    switch sealed.text("state") {
    case "dropped": steps.append("dropped unread")
    case "refused": steps.append("refused unread")
    case "abandoned": steps.append("abandoned; it may have been read")
    default: break
    }
    return steps.joined(separator: ", ")
  }

  private static func fee(of sealed: JSONValue) -> String {
    guard Decimal.parse(sealed.text("fee"), scale: Decimal.moneyScale) != 0 else { return "none" }
    return printable(HumanText.decimal(sealed.text("fee"))) + (sealed.text("state") == "queued" ? " USD, held" : " USD")
  }

  /// What of a best-effort transaction was not done. Orders say so themselves.
  private static func refused(_ receipt: JSONValue, _ style: Style) -> String {
    guard let actions = receipt["refused"]?.array, !actions.isEmpty else { return "" }
    var table = TextTable([.init("REJECTED"), .init("REASON")])
    for action in actions {
      table.add([
        TextTable.Cell("action \(action["action"]?.integer ?? 0)"),
        TextTable.Cell(printable(action["error"]?.refusalMessage ?? "")),
      ])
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

  private static func orders(_ receipt: JSONValue, _ style: Style) -> String {
    guard let orders = receipt["orders"]?.array, !orders.isEmpty else { return "" }
    let all: [(field: String, column: TextTable.Column, isOptional: Bool)] = [
      ("id", .init("ORDER"), false), ("instrument", .init("INSTRUMENT", priority: .high), false),
      ("side", .init("SIDE"), true), ("filled", .init("FILLED", .decimal), false),
      ("remaining", .init("REMAINING", .decimal), false), ("state", .init("STATE", priority: .high), false),
      ("price", .init("RESTING PRICE", .exactMoney), true), ("error", .init("REASON"), true),
      ("clientId", .init("CLIENT ID", priority: .low), true),
    ]
    let shown = all.filter { field, _, isOptional in !isOptional || orders.contains { !$0.text(field).isEmpty } }
    var table = TextTable(shown.map(\.column))
    for order in orders {
      // One that was refused was never given an id.
      table.add(
        shown.map { field, _, _ in
          let text = order.text(field)
          switch field {
          case "id": return TextTable.Cell(text == "0" ? "-" : text)
          case "filled", "remaining", "price": return TextTable.Cell(HumanText.decimal(text))
          default: return TextTable.Cell(text)
          }
        })
    }
    return "\n" + table.render(style: style)
  }

  private static func fills(_ receipt: JSONValue, _ style: Style) -> String {
    guard let fills = receipt["fills"]?.array, !fills.isEmpty else { return "" }
    let columns: [TextTable.Column] = [
      .init("FILL", priority: .high), .init("SIDE"), .init("PRICE", .exactMoney), .init("QUANTITY", .decimal),
      .init("FEE", .exactMoney), .init("MAKER", priority: .low),
    ]
    var table = TextTable(columns)
    for fill in fills {
      table.add([
        TextTable.Cell(fill.text("instrument")), TextTable.Cell(fill.text("side")),
        TextTable.Cell(HumanText.decimal(fill.text("price"))), TextTable.Cell(HumanText.decimal(fill.text("quantity"))),
        TextTable.Cell(HumanText.decimal(fill.text("fee"))), TextTable.Cell(HumanText.short(fill.text("maker"))),
      ])
    }
    return "\n" + table.render(style: style)
  }
}

extension ReceiptView {
  /// What the exit code says where the transaction was executed, but none of the orders in it was taken.
  static func refusal(_ receipt: JSONValue) -> CommandFailure? {
    let orders = withoutPrevented(receipt["orders"]?.array ?? [])
    guard let first = orders.first, orders.allSatisfy(isRefused),
      let code = RejectionCode.allCases.first(where: { $0.name == first.text("error") })
    else { return nil }
    let wording = code.wording(under: first.bindingRule, deposit: first.namedDeposit)
    let hint = wording?.hint ?? code.generalHint
    return CommandFailure(
      .failed, "order in \(printable(first.text("instrument"))) rejected: \(wording?.message ?? code.message)",
      hint: hint.isEmpty ? nil : hint)
  }

  /// An immediate order that found nobody to trade with was taken, and has ended as it should.
  private static func isRefused(_ order: JSONValue) -> Bool {
    let (state, error) = (order.text("state"), order.text("error"))
    return state != "open" && !error.isEmpty && !(state == "cancelled" && error == RejectionCode.cannotFill.name)
      && Decimal.parse(order.text("filled"), scale: Decimal.quantityScale) == 0
  }

  /// Leaves out the resting orders that self-trade prevention cancelled (rule 15): each stands after a newer one that met it.
  private static func withoutPrevented(_ orders: [JSONValue]) -> [JSONValue] {
    var newest: UInt64 = 0
    return orders.filter { order in
      let id = UInt64(order.text("id")) ?? 0
      defer { newest = max(newest, id) }
      return id >= newest || order.text("state") != "cancelled" || order.text("error") != RejectionCode.selfTrade.name
    }
  }
}
