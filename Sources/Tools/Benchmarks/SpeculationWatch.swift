// How long before it is final a speculative reader sees a trade. One stream tells both, so that nothing lies between but what
// the node itself waits for.

import Client
import DevTools
import Platform
import Primitives

/// Only records the stream while the load runs. Parsing it would take processor time from the nodes.
final class SpeculationWatch {
  let socket: LoadSocket
  private(set) var recording: SpeculationRecording = SpeculationRecording()

  /// Listens from now on.
  init(of endpoint: LoadEndpoint) throws(CommandFailure) {
    socket = try LoadSocket(to: endpoint)
    var script: LoadScript = LoadScript()
    script.add(get: "/v1/stream?topics=blocks,trades&consistency=speculative")
    if socket.write(script.bytes, script.bytes.indices) {
      withUnsafeTemporaryAllocation(byteCount: 1024, alignment: 8) { (buffer: UnsafeMutableRawBufferPointer) in
        while socket.isOpen, recording.head == nil { receive(using: buffer) }
      }
    }
    guard recording.head?.status == 200 else {
      throw CommandFailure(
        .failed, "\(endpoint) has no free slot for an event stream",
        hint: "close other streams, or raise limits.streams")
    }
  }

  func receive(using buffer: UnsafeMutableRawBufferPointer) {
    guard let bytes: UnsafeRawBufferPointer = socket.read(into: buffer) else { return socket.close() }
    recording.add(bytes, at: Clock.monotonic)
  }
}

/// The bytes of a chunked event stream, with their times of arrival.
struct SpeculationRecording: Sendable {
  private var bytes: [UInt8] = []
  private var arrivals: [(end: Int, at: Instant)] = []

  private struct Named: Decodable { var hash: String }

  var head: ReplyHead? { bytes.withUnsafeBytes { ReplyHead($0) } }

  mutating func add(_ more: UnsafeRawBufferPointer, at time: Instant) {
    bytes.append(contentsOf: more)
    arrivals.append((bytes.count, time))
  }

  func summary(load: String) -> BenchReport.Speculation {
    var told: [String: Instant] = [:]
    var (trades, early, undone, ofBlock) = (0, 0, 0, 0)
    var leads = LatencySamples()
    forEachEvent { event, now in
      guard event.event != "trade" else {
        ofBlock += 1
        return
      }
      guard let hash = JSONText.parse(Named.self, Array(event.data.utf8))?.hash else { return }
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

  /// An event has the time at which the end of its chunk arrived.
  private func forEachEvent(_ body: (ServerSentEvent, Instant) -> Void) {
    var parser: ServerSentEventParser = ServerSentEventParser()
    var start: Int = head?.bodyStart ?? bytes.count
    var arrival: Int = 0
    while let chunk: Range<Int> = chunk(at: start) {
      while arrivals[arrival].end < chunk.upperBound { arrival += 1 }
      var events: [ServerSentEvent] = []
      guard parser.read(bytes[chunk], into: &events) else { return }
      for event in events { body(event, arrivals[arrival].at) }
      start = chunk.upperBound + 2
    }
  }

  /// The data of the chunk that starts at the offset; nil if it is incomplete.
  private func chunk(at start: Int) -> Range<Int>? {
    guard let end: Int = bytes.withUnsafeBytes({ $0.find("\r\n", from: start) }),
      let size: UInt32 = UInt32(String(decoding: bytes[start..<end], as: UTF8.self), radix: 16),
      end + 2 + Int(size) <= bytes.count
    else { return nil }
    return end + 2..<end + 2 + Int(size)
  }
}

extension BenchReport.Speculation {
  /// Nil where no trade was seen before it was final: with four validators the votes that let a block be executed make
  /// it final.
  var line: BenchReport.Line? {
    guard early > 0 else { return nil }
    let (p50, p99) = (lead.p50Milliseconds, lead.p99Milliseconds)
    return .init(
      name: "speculative lead, \(load), p50 and p99", asked: "",
      measured: "\(DevnetStatusDocument.milliseconds(p50)) and \(DevnetStatusDocument.milliseconds(p99)) ms")
  }
}
