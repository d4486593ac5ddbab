// The events of sealed orders, in one form for streams and for the ledger's history.

public import APIModel
import Clearing
import Primitives
import SealQueue

/// sealQueued and sealResolved have transaction, account and fee, and sealResolved also refund and state. sealClosed,
/// sealOpened and sealAbandoned have envelopes and `closedHeight`, and sealClosed also key.
public struct SealEventDocument: Codable, Sendable {
  public var height: UInt64
  /// Of sealQueued and sealResolved.
  public var transaction: HashText?
  public var account: HashText?
  /// USD held at sealQueued, and finally paid at sealResolved.
  public var fee: DecimalText?
  /// Of sealResolved.
  public var refund: DecimalText?
  /// One of opened, dropped, abandoned or refused.
  public var state: String?
  /// Of sealClosed, sealOpened and sealAbandoned.
  public var envelopes: UInt32?
  public var closedHeight: UInt64?
  /// Of sealClosed.
  public var key: HashText?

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
