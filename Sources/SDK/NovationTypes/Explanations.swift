// What a node says beside a receipt: why it refused, by how much, and which stops outlast a position.
//
// No proof covers any of this. It must never hide the outcome of a transaction, so whatever is malformed counts as absent.

import APIModel
import Platform

// These are read from the document when they are asked for, so a receipt stays equal to its verified form.
extension Receipt {
  /// The node's sentence for `rejection`. Like `hint`, it is for people and can change.
  public var message: String? { words(\.message) }

  /// What to do about `rejection`, if the node has advice.
  public var hint: String? { words(\.hint) }

  /// The limit that the first rejected action or order broke. Only the answer to a submission can have it.
  public var figures: RejectionFigures? { decoded?.figures.map(RejectionFigures.init) }

  /// Stop and take-profit orders that outlast a position which the transaction closed or opened. Only the answer to a
  /// submission has them.
  public var stopWarnings: [StopWarning] { (try? decoded?.stopWarnings?.map(StopWarning.init)) ?? [] }

  private var decoded: ReceiptDocument? { JSONText.parse(ReceiptDocument.self, document) }

  /// A proof fixes the words of an error, so the node then puts better ones into `advice`.
  private func words(_ part: (RefusalAdvice) -> String) -> String? {
    guard let error = decoded?.error else { return nil }
    let text = part(error.advice ?? RefusalAdvice(message: error.message, hint: error.hint))
    return text.isEmpty ? nil : printable(text)
  }
}

/// The limit that a rejected action broke. Amounts are in dollars, and a figure is nil if it played no part.
public struct RejectionFigures: Sendable, Hashable {
  /// The action's index in its transaction.
  public let action: Int
  /// The name of the instrument that `tick`, `lot` and `markPrice` belong to.
  public let instrument: String?
  /// Prices must be multiples of it.
  public let tick: FixedDecimal?
  /// Quantities must be multiples of it, in contracts.
  public let lot: FixedDecimal?
  /// The instrument's mark price.
  public let markPrice: FixedDecimal?
  /// The margin that the account would have needed.
  public let requiredMargin: FixedDecimal?
  /// The account's equity.
  public let equity: FixedDecimal?
  /// By how much `equity` is below `requiredMargin`.
  public let shortfall: FixedDecimal?
  /// For a payment: the account's cash.
  public let balance: FixedDecimal?
  /// For a payment: the most that can leave the account now.
  public let withdrawable: FixedDecimal?
  /// The figures as text for people.
  public let summary: String?

  init(_ figures: RejectionFiguresDocument) {
    action = Int(figures.action)
    instrument = figures.instrument
    tick = try? figures.tick?.asDecimal
    lot = try? figures.lot?.asDecimal
    markPrice = try? figures.markPrice?.asDecimal
    requiredMargin = try? figures.requiredMargin?.asDecimal
    equity = try? figures.equity?.asDecimal
    shortfall = try? figures.shortfall?.asDecimal
    balance = try? figures.balance?.asDecimal
    withdrawable = try? figures.withdrawable?.asDecimal
    summary = figures.summary.map { printable($0) }
  }
}

/// Stop and take-profit orders that outlast a position. From protocol version 7, the reduce-only ones end with it.
public struct StopWarning: Sendable, Hashable {
  /// What has happened to the position.
  public enum Kind: String, Sendable {
    /// It was closed or reversed, and the orders go on waiting.
    case remains
    /// It is new, and orders from before it would close it.
    case applies
  }

  /// The instrument's name.
  public let instrument: String
  /// What has happened to the position.
  public let kind: Kind
  /// True if that happens only once the transaction's resting order has filled.
  public let onceFilled: Bool
  /// The ids of the stop and take-profit orders, by which they can be cancelled.
  public let orders: [UInt64]
  /// The same as text for people.
  public let message: String

  init(_ warning: StopWarningDocument) throws(MalformedField) {
    instrument = warning.instrument
    kind = try warning.kind.rawValue.asName(of: Kind.self)
    onceFilled = warning.onceFilled
    orders = try warning.orders.map { id throws(MalformedField) in try id.asID }
    message = printable(warning.message)
  }
}
