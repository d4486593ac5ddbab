// The subscribers of one phase of the venue benchmark: one thread reads all of them, and afterwards each is compared with what
// another node replays from its ledger.

import Benchmarks
import Dispatch
import Platform
import Primitives
import Synchronization

/// Its subscribers belong to the reading thread until `finish` returns.
final class StreamAudience: @unchecked Sendable {
  /// How long subscribers may take to catch up after the load.
  private static let patience: Int64 = 20 * Duration64.second

  private let subscribers: [Subscriber]
  private let poller: LoadPoller
  private let start: Height
  private let end: Mutex<(height: Height, deadline: Instant)?> = Mutex(nil)
  private let reading: DispatchGroup = DispatchGroup()

  /// One subscriber for each entry of `series`. They read the blocks after `start` from now on.
  init(of endpoint: LoadEndpoint, after start: Height, series: [String?], isReference: Bool = false) throws {
    self.start = start
    poller = try LoadPoller()
    subscribers = try series.enumerated().map {
      try Subscriber(of: endpoint, after: start, series: $1, client: $0 + 1, isReference: isReference)
    }
    for (place, subscriber) in subscribers.enumerated() { try poller.watch(subscriber.socket.descriptor, as: place) }
    DispatchQueue.global().async(group: reading) { [self] in read() }
  }

  private func read() {
    withUnsafeTemporaryAllocation(byteCount: 256 << 10, alignment: 8) { buffer in
      while true {
        let until = (Clock.monotonic / (50 * Duration64.millisecond) + 1) * 50 * Duration64.millisecond
        poller.wait(until: until) { subscribers[$0].receive(using: buffer) }
        guard let (height, deadline) = end.withLock({ $0 }) else { continue }
        let isWaiting = subscribers.contains { $0.complete < height && $0.socket.isOpen && $0.status ?? 200 == 200 }
        guard isWaiting, Clock.monotonic < deadline else { break }
      }
    }
    for subscriber in subscribers { subscriber.socket.close() }
  }

  /// Waits until every subscriber has the block at `height`, and disconnects them.
  func finish(at height: Height) async {
    end.withLock { $0 = (height, Clock.monotonic + Self.patience) }
    await withCheckedContinuation { done in reading.notify(queue: .global()) { done.resume() } }
  }

  /// Lag counts from the first receipt of a block that any trader got, within the measured window.
  func audit(through height: Height, against other: LoadEndpoint, receipts: [Height: Instant]) async throws
    -> VenueReport.Streams
  {
    await finish(at: height)
    let reference = try StreamAudience(of: other, after: start, series: [nil], isReference: true)
    await reference.finish(at: height)
    guard reference.subscribers[0].complete >= height, let all = reference.subscribers[0].events else {
      throw CommandFailure(.failed, "\(other) did not replay the blocks that the subscribers were sent")
    }
    var expected: [String?: UInt64] = [:]
    var (events, behind, wrong, lag) = (0, 0, 0, LatencySamples())
    for subscriber in subscribers {
      let reached = min(height, subscriber.complete)
      func digest() -> UInt64 {
        all.lazy.filter { $0.height <= reached && ($0.series == nil || subscriber.series ?? $0.series == $0.series) }
          .reduce(0) { Subscriber.fold($0, $1.digest) }
      }
      if reached == height, expected[subscriber.series] == nil { expected[subscriber.series] = digest() }
      let last = subscriber.marks.last { $0.height <= reached }
      events += last?.events ?? 0
      if reached < height { behind += 1 }
      if last?.digest ?? 0 != (reached == height ? expected[subscriber.series] : digest()) { wrong += 1 }
      for mark in subscriber.marks { if let receipt = receipts[mark.height] { lag.add(max(0, mark.at - receipt)) } }
    }
    return VenueReport.Streams(
      subscribers: subscribers.count, events: events, behind: behind, wrong: wrong, lag: LatencySummary(lag))
  }
}
