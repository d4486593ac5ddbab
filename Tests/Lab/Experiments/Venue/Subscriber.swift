// One event stream of the venue benchmark. It keeps a digest of the events' IDs and the times of their arrival, and parses no
// JSON, which would take processor time from the nodes.

import Benchmarks
import Platform
import Primitives

final class Subscriber {
  /// What had arrived by the end of a block that had events for this stream.
  struct Mark {
    let height: Height
    var digest: UInt64
    var events: Int
    var at: Instant
  }

  struct Event {
    let height: Height
    let digest: UInt64
    /// Of its instrument, as in `VenueChain.series`; nil if it has none.
    var series: String?
  }

  let socket: LoadSocket
  /// The one expiry that it follows; nil for all.
  let series: String?
  private(set) var marks: [Mark] = []
  /// Every event, if the subscriber is the reference for the others.
  private(set) var events: [Event]?
  /// All blocks up to this height have arrived.
  private(set) var complete: Height
  private(set) var status: Int?
  /// The start of a line that arrives in pieces.
  private var partial: [UInt8] = []

  /// - Parameter client: makes it a client of its own behind a trusted proxy.
  init(of endpoint: LoadEndpoint, after height: Height, series: String?, client: Int, isReference: Bool = false)
    throws(CommandFailure)
  {
    socket = try LoadSocket(to: endpoint)
    self.series = series
    complete = height
    events = isReference ? [] : nil
    let filter = zip(["underlying", "expiry"], series?.split(separator: "-") ?? []).map { "&\($0)=\($1)" }.joined()
    let request = Array(
      ("GET /v1/stream?topics=books,trades,marks&from=\(height + 1)\(filter) HTTP/1.1\r\nHost: novation\r\n"
        + "X-Forwarded-For: 198.18.\(client >> 8).\(client & 255)\r\n\r\n").utf8)
    if !socket.write(request, request.indices) { socket.close() }
  }

  static func fold(_ digest: UInt64, _ value: UInt64) -> UInt64 { (digest ^ value) &* 0x100_0000_01b3 }

  /// Chunks end between events, so their framing is only more lines.
  func receive(using buffer: UnsafeMutableRawBufferPointer) {
    guard let bytes = socket.read(into: buffer) else { return socket.close() }
    let now = Clock.monotonic
    if status == nil { status = ReplyHead(bytes)?.status }
    var start = 0
    while let end = bytes.find("\n", from: start) {
      let line = UnsafeRawBufferPointer(rebasing: bytes[start..<end])
      if partial.isEmpty {
        take(line, at: now)
      } else {
        (partial + line).withUnsafeBytes { take($0, at: now) }
        partial.removeAll()
      }
      start = end + 1
    }
    partial.append(contentsOf: bytes[start...])
  }

  private func take(_ line: UnsafeRawBufferPointer, at now: Instant) {
    guard line.count > 4, line[2] == UInt8(ascii: ":"), line[0] == UInt8(ascii: "i") else {
      if events != nil { noteSeries(in: line) }
      return
    }
    guard let height = line.number(at: 4).map({ Height($0) }) else { return }
    // An ID of a height alone is a position.
    guard line.contains(UInt8(ascii: ".")) else { return complete = max(complete, height) }
    complete = max(complete + 1, height) - 1
    let digest = line.reduce(0) { Self.fold($0, UInt64($1)) }
    events?.append(Event(height: height, digest: digest))
    if marks.last?.height != height {
      marks.append(Mark(height: height, digest: marks.last?.digest ?? 0, events: marks.last?.events ?? 0, at: now))
    }
    let last = marks.count - 1
    marks[last].digest = Self.fold(marks[last].digest, digest)
    marks[last].events += 1
    marks[last].at = now
  }

  private func noteSeries(in line: UnsafeRawBufferPointer) {
    let key: StaticString = "\"instrument\":\""
    guard let start = line.find(key), let last = events?.indices.last else { return }
    let name = line[(start + key.utf8CodeUnitCount)...].prefix { $0 != UInt8(ascii: "\"") }
    events?[last].series = String(decoding: name, as: UTF8.self).split(separator: "-").prefix(2).joined(separator: "-")
  }
}
