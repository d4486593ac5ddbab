// The events of swaps, links and shards, in one form for streams and for the ledger's history.

public import APIModel
import Clearing
import Primitives

/// An event of a swap, link or shard (docs/spec/operations/http.md). The cash and positions that it moves have events
/// of their own.
public struct InterchainEventDocument: Codable, Sendable {
  static let types: Set<String> = Set(InterchainEvent.Kind.allCases.map { "\($0)" })

  public var height: UInt64
  /// The lock's hash, or the ID of the link or shard.
  public var subject: HashText
  /// Of the packet, message or checkpoint.
  public var number: UInt64
  @Nullable public var account: HashText?
  public var amount: DecimalText
  /// The hash of a transaction or checkpoint, or for `swapClaimed` the preimage.
  @Nullable public var detail: HashText?
  /// A rejection code.
  @Nullable public var reason: String?

  init(_ event: InterchainEvent, height: Height) {
    self.height = height
    subject = event.subject.hex
    number = event.number
    amount = money(event.amount)
    account = event.account == .zero ? nil : event.account.hex
    detail = event.detail == .zero && event.kind != .swapClaimed ? nil : event.detail.hex
    reason = event.reason?.name
  }
}
