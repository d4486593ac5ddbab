// Writes one event stream: its events, its position and its keep-alives.

import HTTPServing
import History
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives

/// A position is an `id` without data, which clients store and do not dispatch (HTML Living Standard, section 9.2.6). Its frame
/// begins with a comment, so a client that splits at blank lines skips it as it skips a keep-alive.
struct StreamWriter {
  /// How often `tick` is due, in nanoseconds.
  static let tickInterval: Int64 = Duration64.second
  /// Well below the 60 s after which common proxies close a silent connection.
  private static let silenceMax: Int64 = 15 * Duration64.second
  /// Snapshots and past blocks are written in pieces of about this size.
  private static let writeBytes: Int = 64 << 10

  let events: StreamEvents
  private var body: any ResponseBodyWriter
  private var cursor: StreamCursor
  private let history: HistoryService
  private let silence: Int64
  /// When the last event or keep-alive was written.
  private var lastWrite: Instant = Clock.monotonic

  init(
    body: any ResponseBodyWriter, events: StreamEvents, cursor: StreamCursor, history: HistoryService,
    idleTimeout: Int64
  ) {
    self.body = body
    self.events = events
    self.cursor = cursor
    self.history = history
    silence = Self.silence(idleTimeout: idleTimeout)
  }

  /// After so long without an event, a tick sends a keep-alive, because the next one would be too late.
  static func silence(idleTimeout: Int64) -> Int64 { min(idleTimeout / 4, silenceMax) - tickInterval }

  /// The position follows the snapshots: a client that lacks one of them must not resume.
  mutating func begin(snapshots: some Collection<[UInt8]>) async throws {
    guard !snapshots.isEmpty else { return try await write(Array(": novation stream\n\(position() ?? "")\n".utf8)) }
    var text = Array(": novation stream\n\n".utf8)
    for snapshot in snapshots {
      text += snapshot
      try await write(ifLong: &text)
    }
    try await write(text)
    try await writePosition()
  }

  mutating func skip(to height: Height) { cursor.skip(to: height) }

  mutating func beginGreeks(from sampler: GreeksSampler) {
    cursor.beginGreeks()
    sampler.refresh()
  }

  mutating func write(_ chain: ChainGreeks) async throws {
    var text: [UInt8] = []
    cursor.advance(over: chain, events, into: &text)
    try await write(text)
  }

  /// Leaves the stream to the broadcaster until it ends.
  mutating func broadcast(from seat: StreamBroadcaster.Seat) async throws {
    guard let connection = HTTPConnection.current else { throw StreamBroadcaster.Interrupted() }
    cursor = try await seat.broadcaster.run(seat, events, from: cursor, on: connection)
  }

  /// `areNew`: other streams are about to write the same blocks.
  mutating func write(_ blocks: [StreamBlock], areNew: Bool = false) async throws {
    var own: [Height: AccountUpdate] = [:]
    if let account = events.wanted.account, let first = blocks.first, let last = blocks.last {
      own = try await history.updates(of: account, in: first.height...last.height)
    }
    var text: [UInt8] = []
    for block in blocks {
      let encoded = areNew ? events.encoder.shared(block) : EncodedBlock(block)
      cursor.advance(over: encoded, own: own[block.height], events, into: &text)
      try await write(ifLong: &text)
    }
    try await write(text)
  }

  mutating func write(_ item: StreamItem) async throws {
    switch item {
    case .block(let block): try await write([block], areNew: true)
    case .speculation(let change): try await write(events.event(of: change))
    case .certificate(let certificate): try await write(events.event(of: certificate))
    }
  }

  private mutating func write(ifLong text: inout [UInt8]) async throws {
    guard text.count >= Self.writeBytes else { return }
    try await write(text)
    text.removeAll(keepingCapacity: true)
  }

  mutating func write(_ text: [UInt8]) async throws {
    guard !text.isEmpty else { return }
    try await body.write(ByteBuffer(bytes: text))
    lastWrite = Clock.monotonic
  }

  /// Brings the client's position up to date, and sends a keep-alive if the next tick would be too late for it.
  mutating func tick() async throws {
    try await writePosition()
    if Clock.monotonic - lastWrite >= silence { try await write(Array(":\n\n".utf8)) }
  }

  mutating func finish() async throws {
    try await writePosition()
    try await body.finish(nil)
  }

  private mutating func position() -> String? { events.wanted.isResumable ? cursor.unwrittenID() : nil }

  private mutating func writePosition() async throws {
    if let id = position() { try await body.write(ByteBuffer(string: ":\n\(id)\n")) }
  }
}
