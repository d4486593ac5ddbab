// How long before it is final a speculative reader sees a trade. One stream tells both, so that nothing lies between but what
// the node itself waits for.

import Client
import Platform
import Primitives

struct SpeculationWatch: Sendable {
  private let reader: Task<BenchReport.Speculation, Never>

  /// Listens from now on.
  init(load: String, socket: String) async throws {
    let client = UnixHTTPClient(socket: socket)
    let reply = try await client.events("/v1/stream?topics=blocks,trades&consistency=speculative")
    guard case .events(let events) = reply else {
      throw CommandFailure(
        .failed, "\(socket) has no free slot for an event stream", hint: "close other streams, or raise limits.streams")
    }
    reader = Task { await Self.read(events, load) }
  }

  func end() async -> BenchReport.Speculation {
    reader.cancel()
    return await reader.value
  }

  private struct Named: Decodable { var hash: String }

  private static func read(
    _ events: AsyncThrowingStream<ServerSentEvent, any Error>, _ load: String
  ) async -> BenchReport.Speculation {
    var told: [String: Instant] = [:]
    var (trades, early, undone, ofBlock) = (0, 0, 0, 0)
    var leads = LatencySamples()
    var iterator = events.makeAsyncIterator()
    while let event = try? await iterator.next() {
      let now = Clock.monotonic
      guard event.event != "trade" else {
        ofBlock += 1
        continue
      }
      guard let hash = JSONText.parse(Named.self, Array(event.data.utf8))?.hash else { continue }
      switch event.event {
      case "speculative": told[hash] = now
      case "undone":
        told[hash] = nil
        undone += 1
      // The last event of a final block, after its trades.
      case "block":
        let lead = told.removeValue(forKey: hash).map { now - $0 }
        for _ in 0..<ofBlock { leads.add(lead ?? 0) }
        trades += ofBlock
        if lead != nil { early += ofBlock }
        ofBlock = 0
      default: break
      }
    }
    return BenchReport.Speculation(
      load: load, trades: trades, early: early, undone: undone, lead: LatencySummary(leads))
  }
}

extension BenchReport.Speculation {
  /// Nil where no trade was seen before it was final: with four validators the votes that let a block be executed make
  /// it final.
  var line: BenchReport.Line? {
    guard early > 0 else { return nil }
    let (p50, p99) = (lead.p50Milliseconds, lead.p99Milliseconds)
    return .init(
      name: "speculative lead over finality, \(load), p50 and p99", asked: "",
      measured: "\(DevnetStatusDocument.milliseconds(p50)) and \(DevnetStatusDocument.milliseconds(p99)) ms")
  }
}
