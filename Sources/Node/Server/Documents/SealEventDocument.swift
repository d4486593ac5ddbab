// The events of sealed orders, in one form for streams and for the ledger's history.

import APIModel
import Clearing
import Primitives
import SealQueue

public struct SealEventDocument: Codable, Sendable {
  public var height: UInt64
  /// Of sealQueued and sealResolved.
  public var transaction: String?
  public var account: String?
  /// USD held at sealQueued, and finally paid at sealResolved.
  public var fee: String?
  /// Of sealResolved.
  public var refund: String?
  /// opened | dropped | abandoned | refused
  public var state: String?
  /// Of sealClosed, sealOpened and sealAbandoned.
  public var envelopes: UInt32?
  public var closedHeight: UInt64?
  /// Of sealClosed.
  public var key: String?

  /// The event's name and its document; nil for an event of another kind.
  static func named(_ kind: EventKind, height: Height) -> (name: String, document: SealEventDocument)? {
    switch kind {
    case .sealQueued(let transaction, let account, let fee):
      ("sealQueued", Self(height: height, transaction: transaction.hex, account: account.hex, fee: money(fee)))
    case .sealResolved(let transaction, let account, let state, let fee, let refund):
      (
        "sealResolved",
        Self(
          height: height, transaction: transaction.hex, account: account.hex, fee: money(fee), refund: money(refund),
          state: SealedReceiptDocument.State(state).rawValue)
      )
    case .sealClosed(let key, let envelopes):
      ("sealClosed", Self(height: height, envelopes: envelopes, closedHeight: height, key: key.hex))
    case .sealOpened(let closed, let envelopes):
      ("sealOpened", Self(height: height, envelopes: envelopes, closedHeight: closed))
    case .sealAbandoned(let closed, let envelopes):
      ("sealAbandoned", Self(height: height, envelopes: envelopes, closedHeight: closed))
    default: nil
    }
  }
}
