// The events of private books, in one form for streams and for the ledger's history.

public import APIModel
import Clearing
import Primitives

/// An event of a private book (docs/spec/operations/http.md). The cash and positions that it moves have events of their
/// own.
public struct PrivateBookEventDocument: Codable, Sendable {
  /// The type of all of these events; `kind` tells them apart.
  static let type: String = "privateBook"

  public var height: UInt64
  public var kind: String
  public var book: Int
  public var seat: UInt32
  /// Of the sheet, batch or term, or the reason for a closure, depending on the kind.
  public var number: UInt64
  @Nullable public var account: HashText?
  public var amount: DecimalText
  /// A rejection code.
  @Nullable public var reason: String?

  init(_ event: PrivateBookEvent, height: Height) {
    (self.height, kind) = (height, "\(event.kind)")
    (book, seat, number) = (Int(event.book), event.seat, event.number)
    amount = money(event.amount)
    account = event.account == .zero ? nil : event.account.hex
    reason = event.reason?.name
  }
}
