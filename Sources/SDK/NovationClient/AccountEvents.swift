// The stream of an account's own orders and fills.

import APIModel
import Client
public import NovationTypes

/// One final change to an account's orders or positions.
public struct AccountEvent: Sendable, Hashable {
  /// What changed. A block's fills come first, then each order that it touched.
  public enum Change: Sendable, Hashable {
    /// The account traded, or a position was liquidated, transferred or settled.
    case fill(Fill)
    /// An order as it stands after the block.
    case order(Order)
  }

  /// What changed.
  public let change: Change
  /// The block that changed it.
  public let height: UInt64
  /// Resumes the stream after this event, on any node of the network.
  public let cursor: String

  /// Nil for a position in the stream, and for a kind of event that this version does not know.
  init?(_ event: ServerSentEvent) throws {
    guard let cursor = event.id else { return nil }
    self.cursor = cursor
    switch event.event {
    case "fill":
      let fill = try event.decoded(as: AccountFillDocument.self)
      change = .fill(try Fill(fill))
      height = fill.height
    case "order":
      let order = try event.decoded(as: AccountOrderDocument.self)
      change = .order(try Order(order))
      height = order.height
    default: return nil
    }
  }
}

/// An endless sequence of an account's events, for one reader.
///
/// It reconnects by itself, and misses and repeats nothing. It ends when the task is cancelled, and throws if the node stays
/// unavailable for the client's timeout.
public struct AccountEvents: AsyncSequence, Sendable {
  /// Reads the events in order.
  public struct AsyncIterator: AsyncIteratorProtocol {
    fileprivate var reader: ResumingStream.Reader

    /// The next event; nil once the task is cancelled.
    public mutating func next() async throws(NovationError) -> AccountEvent? {
      try await reader.next(AccountEvent.init)
    }
  }

  fileprivate let stream: ResumingStream

  /// Nil unless the account did not exist when the stream opened. For a delegated key's own address, it names the account
  /// that has the key's orders.
  public var warning: String? { stream.warning }

  /// Call it once.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(reader: stream.reader()) }
}

extension NodeClient {
  /// Subscribes to an account's orders and fills: those after the `cursor` of an earlier event, or else those after this
  /// call returns. To continue from an `Account`, pass its `height` as the cursor.
  public func events(of account: String, after cursor: String? = nil) async throws(NovationError) -> AccountEvents {
    let path = RequestPath("stream").with("topics", "account").with("account", try Self.id(of: account))
    return AccountEvents(stream: try await ResumingStream(path, on: self, after: cursor))
  }
}
