// Many independent messages, hashed side by side.

import CBlake2
public import Primitives

/// Collects public messages and computes their BLAKE2b-256 digests in the lanes of vector registers, which takes about a
/// quarter of the time that `Blake2b.hash` takes for each. Messages are copied, and hashed whenever enough have gathered.
public struct Blake2bBatch: Sendable {
  private static var blockBytes: Int { Int(CBLAKE2_BLOCK_BYTES) }
  /// Pending messages are hashed when they exceed this size and can fill all lanes, so they stay in the processor's cache.
  private static var pendingBytesMax: Int { 16 << 10 }
  private static var lanesMax: Int { 8 }

  private let backend: Blake2bBackend
  /// The pending messages, each padded with zeros to whole blocks.
  private var blocks: [UInt8] = []
  private var lengths: [Int] = []
  private var digests: [Digest] = []

  /// `capacity`: about how many messages will come.
  public init(capacity: Int, backend: Blake2bBackend = .best) {
    self.backend = backend
    let pending: Int = min(capacity, Self.pendingBytesMax / Self.blockBytes) + Self.lanesMax
    blocks.reserveCapacity(pending * Self.blockBytes)
    lengths.reserveCapacity(pending)
    digests.reserveCapacity(capacity)
  }

  public mutating func add(_ message: UnsafeRawBufferPointer) {
    add(length: message.count) { $0.copyMemory(from: message) }
  }

  /// Adds the message that consists of `first` and then `rest`.
  public mutating func add(_ first: UInt8, _ rest: UnsafeRawBufferPointer) {
    add(length: 1 + rest.count) { message in
      message[0] = first
      UnsafeMutableRawBufferPointer(rebasing: message[1...]).copyMemory(from: rest)
    }
  }

  /// Adds the message that `Blake2b.hash(domain:_:)` hashes for one part.
  public mutating func add(domain: String, _ part: [UInt8]) {
    var domain: String = domain
    domain.withUTF8 { name in
      let start: Int = 1 + name.count + 4
      add(length: start + part.count) { message in
        message[0] = UInt8(name.count)
        UnsafeMutableRawBufferPointer(rebasing: message[1...]).copyMemory(from: UnsafeRawBufferPointer(name))
        message.storeBytes(of: UInt32(part.count).littleEndian, toByteOffset: start - 4, as: UInt32.self)
        part.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: message[start...]).copyMemory(from: $0) }
      }
    }
  }

  /// The digests of all messages in the order in which they were added. The batch is empty afterwards.
  public mutating func finish() -> [Digest] {
    hashPending()
    defer { digests = [] }
    return digests
  }

  /// Adds a message of `length` bytes, all of which `write` must fill.
  @inline(__always) public mutating func add(length: Int, _ write: (UnsafeMutableRawBufferPointer) -> Void) {
    let padded: Int = (max(length, 1) + Self.blockBytes - 1) / Self.blockBytes * Self.blockBytes
    blocks.append(addingCapacity: padded) { span in
      span.withUnsafeMutableBufferPointer { room, count in
        let message: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(room)
        (message.pointer + padded - Self.blockBytes).initialize(repeating: 0, count: Self.blockBytes)
        write(UnsafeMutableRawBufferPointer(rebasing: message[..<length]))
        count = padded
      }
    }
    lengths.append(length)
    if blocks.count >= Self.pendingBytesMax, lengths.count.isMultiple(of: Self.lanesMax) { hashPending() }
  }

  private mutating func hashPending() {
    guard !lengths.isEmpty else { return }
    backend.hash(padded: blocks, lengths: lengths, into: &digests)
    blocks.removeAll(keepingCapacity: true)
    lengths.removeAll(keepingCapacity: true)
  }
}
