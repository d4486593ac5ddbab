// One stream that `StreamBroadcaster` writes: its socket, its position, and the one chunk that its client has yet to take.

import HTTPServing
import Platform
import Primitives

/// Text for one write, with the framing of a chunked body around it. Streams at one position share it.
struct StreamChunk {
  private let framed: [UInt8]
  private let text: Range<Int>

  init(_ bytes: [UInt8]) {
    let size = Array("\(String(bytes.count, radix: 16))\r\n".utf8)
    framed = bytes.isEmpty ? [] : size + bytes + "\r\n".utf8
    text = bytes.isEmpty ? 0..<0 : size.count..<size.count + bytes.count
  }

  func bytes(isChunked: Bool) -> ArraySlice<UInt8> { isChunked ? framed[...] : framed[text] }
}

/// Confined to the broadcaster's loop.
final class StreamMember {
  let id: UInt64
  private(set) var cursor: StreamCursor
  /// The connection has ended.
  private(set) var isBroken: Bool = false
  private let socket: LentSocket
  private var unsent: ArraySlice<UInt8> = []
  /// When the socket last took something, and when the last event or keep-alive was written.
  private(set) var lastProgress: Instant = Clock.monotonic
  private var lastWrite: Instant = Clock.monotonic

  init(id: UInt64, socket: LentSocket, cursor: StreamCursor) {
    (self.id, self.socket, self.cursor) = (id, socket, cursor)
  }

  /// Whether all that was written has left.
  var isReady: Bool { unsent.isEmpty && !isBroken }

  func skip(to height: Height) { cursor.skip(to: height) }

  /// Only if `isReady`. `end` is the cursor after the chunk.
  func write(_ chunk: StreamChunk, until end: StreamCursor, at now: Instant) {
    cursor.follow(end)
    unsent = chunk.bytes(isChunked: socket.isChunked)
    guard !unsent.isEmpty else { return }
    (lastWrite, lastProgress) = (now, now)
    resume(at: now)
  }

  /// Brings the client's position up to date, and sends a keep-alive after `silence` without an event.
  func tick(silence: Instant, at now: Instant) {
    guard isReady else { return }
    var text = cursor.unwrittenID().map { ":\n\($0)\n" } ?? ""
    if now - lastWrite >= silence { (text, lastWrite) = (text + ":\n\n", now) }
    (unsent, lastProgress) = (StreamChunk(Array(text.utf8)).bytes(isChunked: socket.isChunked), now)
    resume(at: now)
  }

  /// Sends as much of the chunk as the socket takes.
  func resume(at now: Instant) {
    guard !unsent.isEmpty, !isBroken else { return }
    guard let count = socket.send(unsent) else { return isBroken = true }
    if count > 0 { lastProgress = now }
    // An empty slice would keep the chunk.
    unsent = count == unsent.count ? [] : unsent.dropFirst(count)
  }
}
