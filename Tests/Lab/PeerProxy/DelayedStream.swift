// One direction of a proxied connection.

import Glibc
import Primitives

struct DelayedStream {
  /// Beyond this many reads in flight, the sender is held back as by a full network buffer.
  private static let piecesMax: Int = 4_096
  private static let pieceBytes: Int = 16_384

  let source: Int32
  let target: Int32
  /// The target took less than was due.
  private(set) var isBlocked: Bool = false
  private var pieces: ArraySlice<(due: Instant, bytes: ArraySlice<UInt8>)> = []
  private var hasEnded: Bool = false

  init(source: Int32, target: Int32) {
    self.source = source
    self.target = target
  }

  var hasRoom: Bool { !hasEnded && pieces.count < Self.piecesMax }
  var isOver: Bool { hasEnded && pieces.isEmpty }
  var nextDue: Instant? { isBlocked ? nil : pieces.first?.due }

  /// Takes what the source has. Nothing overtakes earlier bytes, whatever its `due`.
  mutating func read(due: Instant) {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.pieceBytes) {
      (buffer: UnsafeMutableBufferPointer<UInt8>) in
      while hasRoom {
        let count: Int = recv(source, buffer.baseAddress, Self.pieceBytes, Int32(MSG_DONTWAIT))
        if count < 0, errno == EAGAIN || errno == EINTR { return }
        hasEnded = count <= 0
        if count > 0 { pieces.append((due, ArraySlice(Array(buffer[..<count])))) }
        if count < Self.pieceBytes { return }
      }
    }
  }

  mutating func write(at now: Instant) {
    isBlocked = false
    while let first = pieces.first, first.due <= now {
      let sent: Int = first.bytes.withUnsafeBytes {
        send(target, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
      }
      isBlocked = sent < 0 && (errno == EAGAIN || errno == EINTR)
      guard sent > 0 else {
        if !isBlocked { (pieces, hasEnded) = ([], true) }
        return
      }
      if sent == first.bytes.count { pieces.removeFirst() } else { pieces[pieces.startIndex].bytes.removeFirst(sent) }
    }
  }
}
