// Withdrawals and rules of listing as people read them.

import APIModel
import Client
import CommandKit
import Platform
import Primitives

extension MarketView {
  static func withdrawals(_ withdrawals: [WithdrawalDocument], _ style: Style) -> String {
    guard !withdrawals.isEmpty else { return "no open withdrawals\n" }
    var table = TextTable([
      .init("WITHDRAWAL", .right), .init("USD", .exactMoney), .init("DESTINATION"), .init("SOURCE"),
      .init("PAYABLE FROM"),
      .init("UNTIL"),
      .init("ACCOUNT"),
    ])
    for entry in withdrawals {
      let isHeld = !entry.authorised && entry.payableUntil == nil
      table.add([
        .init(number: entry.withdrawal), .init(decimal: entry.amount),
        .init(destination(Hex.decode(entry.destination) ?? [])), .init(entry.sourceName ?? "custodian"),
        .init(isHeld ? "once reconciled" : HumanText.time(entry.payableFrom), entry.authorised ? .green : .yellow),
        .init(HumanText.time(entry.payableUntil ?? "")), .init(entry.account),
      ])
    }
    return table.render(style: style)
  }

  /// Text where it is one, else its hexadecimal digits.
  static func destination(_ bytes: [UInt8]) -> String {
    DestinationCipher.isEncrypted(bytes) ? "(encrypted)" : String(validating: bytes, as: UTF8.self) ?? Hex.encode(bytes)
  }

  static func listingRules(_ document: ListingRulesDocument, _ style: Style) -> String {
    let rules = document.rules
    guard !rules.isEmpty else { return "no listing rules: instruments are listed manually\n" }
    var table = TextTable([
      .init("UNDERLYING"), .init("DAYS", .right), .init("WEEKS", .right), .init("MONTHS", .right),
      .init("QUARTERS", .right), .init("HOUR", .right), .init("STRIKES", .right), .init("STEP PPM", .right),
      .init("FUTURES"), .init("LIMIT", .right),
    ])
    for rule in rules {
      let hasFutures = rule.futureLot.contains { ("1"..."9").contains($0) }
      let numbers = [rule.days, rule.weeks, rule.months, rule.quarters, rule.hour, rule.strikes]
      table.add(
        [.init(rule.underlying)] + numbers.map { .init(number: $0) }
          + [.init(number: rule.stepPpm), .init(hasFutures ? "yes" : "no"), .init(number: rule.limit)])
    }
    return table.render(style: style)
  }
}
