// Writes one event stream: its events, its position and its keep-alives.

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

  let events: StreamEvents
  private var body: any ResponseBodyWriter
  private var cursor: StreamCursor
  private let history: HistoryService
  private let keepAliveInterval: Int64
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
    keepAliveInterval = min(idleTimeout / 4, Self.silenceMax)
  }

  /// The position follows the snapshots: a client that lacks one of them must not resume.
  mutating func begin(snapshots: some Collection<String>) async throws {
    guard !snapshots.isEmpty else { return try await write(": novation stream\n\(position() ?? "")\n") }
    try await write(": novation stream\n\n")
    for snapshot in snapshots { try await write(snapshot) }
    try await writePosition()
  }

  mutating func write(_ blocks: [StreamBlock]) async throws {
    var own: [Height: AccountUpdate] = [:]
    if let account = events.wanted.account, let first = blocks.first, let last = blocks.last {
      own = try await history.updates(of: account, in: first.height...last.height)
    }
    for block in blocks { try await write(cursor.advance(over: block, own: own[block.height], events)) }
  }

  mutating func write(_ item: StreamItem) async throws {
    switch item {
    case .block(let block): try await write([block])
    case .speculation(let change): try await write(events.event(of: change) ?? "")
    case .certificate(let certificate): try await write(events.event(of: certificate))
    }
  }

  mutating func write(_ text: String) async throws {
    guard !text.isEmpty else { return }
    try await body.write(ByteBuffer(string: text))
    lastWrite = Clock.monotonic
  }

  /// Brings the client's position up to date, and sends a keep-alive if the next tick would be too late for it.
  mutating func tick() async throws {
    try await writePosition()
    if Clock.monotonic - lastWrite + Self.tickInterval > keepAliveInterval { try await write(":\n\n") }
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
