// What a report is of, and the custodian's total. Nothing in it depends on the node or on when it was written.

import Clearing
import Ledger
import Primitives
import Statements

public struct ReportSummary: Encodable, Sendable {
  public let chainId: String
  public let date: String
  public let from: String
  public let cutOff: String
  public let finished: Bool
  public let firstDay: Bool
  public let openingHeight: UInt64
  public let openingStateRoot: String
  public let height: UInt64
  public let block: String
  public let stateRoot: String
  public let accountCount: Int
  public let custodianOpening: String
  public let deposits: String
  public let payouts: String
  public let custodianClosing: String
  public let pendingWithdrawals: String

  init(_ day: ReportDay, _ books: DayBooks, chain: Digest) {
    (chainId, date, from, cutOff) = (chain.hex, day.date, ISO8601.format(day.start), ISO8601.format(day.end))
    (finished, firstDay) = (day.isFinished, day.isFirst)
    (openingHeight, openingStateRoot) = (day.opening.height, day.opening.stateRoot.hex)
    (height, block, stateRoot) = (day.closing.height, day.closing.hash.hex, day.closing.stateRoot.hex)
    accountCount = books.statements.count { !$0.isHouse }
    let outside = books[.external]
    (custodianOpening, custodianClosing) = (dollars(0 &- outside.opening), dollars(0 &- outside.closing))
    (deposits, payouts) = (dollars(0 &- outside[.deposits]), dollars(outside[.withdrawals]))
    pendingWithdrawals = dollars(books[.withdrawals].closing)
  }

  /// The properties above, in their order.
  var fields: [(name: String, value: String, isText: Bool)] {
    Mirror(reflecting: self).children.map { ($0.label ?? "", "\($0.value)", $0.value is String) }
  }
}

func dollars(_ amount: Amount) -> String { Decimal.format(amount, scale: Decimal.moneyScale) }
