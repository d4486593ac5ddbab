// Withdrawals and rules of listing as people read them.

import Client
import CommandKit
import Platform
import Primitives

extension MarketView {
  static func withdrawals(_ withdrawals: [JSONValue], _ style: Style) -> String {
    guard !withdrawals.isEmpty else { return "no open withdrawals\n" }
    var table = TextTable([
      .init("WITHDRAWAL", .right), .init("USD", .exactMoney), .init("DESTINATION"), .init("SOURCE"),
      .init("PAYABLE FROM"),
      .init("UNTIL"),
      .init("ACCOUNT"),
    ])
    for entry in withdrawals {
      let isAuthorised = entry["authorised"]?.bool == true
      let isHeld = !isAuthorised && entry["payableUntil"]?.string == nil
      table.add([
        .init(entry.text("withdrawal")), .init(HumanText.decimal(entry.text("amount"))),
        .init(printable(destination(Hex.decode(entry.text("destination")) ?? []))),
        .init(entry["sourceName"]?.string ?? "custodian"),
        .init(isHeld ? "once reconciled" : HumanText.time(entry.text("payableFrom")), isAuthorised ? .green : .yellow),
        .init(entry["payableUntil"]?.string.map(HumanText.time) ?? ""), .init(entry.text("account")),
      ])
    }
    return table.render(style: style)
  }

  /// Text where it is one, else its hexadecimal digits.
  static func destination(_ bytes: [UInt8]) -> String {
    DestinationCipher.isEncrypted(bytes) ? "(encrypted)" : String(validating: bytes, as: UTF8.self) ?? Hex.encode(bytes)
  }

  static func listingRules(_ document: JSONValue, _ style: Style) -> String {
    let rules = document["rules"]?.array ?? []
    guard !rules.isEmpty else { return "no listing rules: instruments are listed manually\n" }
    var table = TextTable([
      .init("UNDERLYING"), .init("DAYS", .right), .init("WEEKS", .right), .init("MONTHS", .right),
      .init("QUARTERS", .right), .init("HOUR", .right), .init("STRIKES", .right), .init("STEP PPM", .right),
      .init("FUTURES"), .init("LIMIT", .right),
    ])
    for rule in rules {
      let numbers = ["days", "weeks", "months", "quarters", "hour", "strikes", "stepPpm"].map {
        TextTable.Cell(rule.text($0))
      }
      let hasFutures = rule.text("futureLot").contains { ("1"..."9").contains($0) }
      table.add(
        [.init(rule.text("underlying"))] + numbers + [.init(hasFutures ? "yes" : "no"), .init(rule.text("limit"))])
    }
    return table.render(style: style)
  }
}
