// The queue from the replica's loop to one event stream, with the ticks of that stream's timer. A client that reads too slowly
// is dropped, not buffered without bound.

import Node
import Primitives
import ServiceLifecycle

struct StreamFeed: Sendable {
  enum Entry: Sendable {
    case item(StreamItem)
    /// Time has passed, or there are new Greeks.
    case tick
  }

  /// Entries that may wait for one slow client.
  private static let backlogMax: Int = 256

  /// With a seat, the broadcaster gets the blocks in place of the queue.
  let seat: StreamBroadcaster.Seat?
  /// Nil unless the stream has a chain's Greeks.
  let sampler: GreeksSampler?
  private let isQuiet: Bool
  private let request: StreamRequest
  private let entries: AsyncStream<Entry>
  private let continuation: AsyncStream<Entry>.Continuation

  init(_ request: StreamRequest, broadcaster: StreamBroadcaster) {
    seat = request.isMarketData ? broadcaster.reserve() : nil
    sampler = request.wanted.hasChainGreeks ? broadcaster.sampler : nil
    isQuiet = request.wanted.isQuiet
    self.request = request
    (entries, continuation) = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(Self.backlogMax))
  }

  /// False when the stream is over. A block moves the position even if it has no wanted event.
  func deliver(_ item: StreamItem) -> Bool {
    if case .block(let block) = item {
      sampler?.note(block)
      seat?.broadcaster.deliver(block, isQuiet: isQuiet)
    }
    guard seat == nil else { return true }
    switch item {
    case .block where request.wanted.topics == ["certificates"]: return true
    case .speculation where !request.speculates: return true
    case .certificate where !request.wanted.has("certificates"): return true
    default: break
    }
    if case .enqueued = continuation.yield(.item(item)) { return true }
    continuation.finish()
    return false
  }

  /// Passes on entries until the client falls behind, the task is cancelled or the node stops.
  func run(_ handle: (Entry) async throws -> Void) async throws {
    let timer: Task<Void, any Error> = Task { [continuation] in
      while true {
        try await Task.sleep(for: .nanoseconds(StreamWriter.tickInterval))
        continuation.yield(.tick)
      }
    }
    defer { timer.cancel() }
    let watcher = sampler?.watch { [continuation] in continuation.yield(.tick) }
    defer { if let watcher { sampler?.unwatch(watcher) } }
    // The first sample may have come already.
    if watcher != nil { continuation.yield(.tick) }
    try await withGracefulShutdownHandler {
      for await entry in entries { try await handle(entry) }
    } onGracefulShutdown: { [continuation] in
      continuation.finish()
    }
  }
}
