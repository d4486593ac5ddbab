// The events of swaps, links and shards, in one form for streams and for the ledger's history.

public import APIModel
import Clearing
import Primitives

/// It explains a movement of cash or positions, which has events of its own.
public struct InterchainEventDocument: Codable, Sendable {
  static let types: Set<String> = Set(InterchainEvent.Kind.allCases.map { "\($0)" })

  public var height: UInt64
  /// The lock's hash, or the ID of the link or shard.
  public var subject: String
  /// Of the packet, message or checkpoint.
  public var number: UInt64
  @Nullable public var account: String?
  public var amount: String
  /// A preimage, or the hash of a transaction or checkpoint.
  @Nullable public var detail: String?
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
