// The bytes behind a `PagedArray`.

import CPages

/// Raw memory that comes from the heap while it is small, and from the kernel in whole pages once it is large.
@frozen @usableFromInline struct PageMemory {
  /// Half a huge page. To copy this much into fresh small pages takes longer than to clear a huge one.
  private static var mappedBytesMin: Int { 1 << 20 }
  /// The size of a huge page. The kernel aligns a mapping to it only if the mapping's size is a multiple of it.
  private static var mappedUnit: Int { 2 << 20 }
  static var alignment: Int { 16 }

  @usableFromInline let start: UnsafeMutableRawPointer
  /// At least as many as were asked for.
  @usableFromInline let bytes: Int

  private var isMapped: Bool { bytes >= Self.mappedBytesMin }

  init(bytes: Int, isZeroed: Bool = false) {
    guard bytes < Self.mappedBytesMin else {
      self.init(mapped: Self.rounded(bytes)) { pages_map($0) }
      return
    }
    self.init(start: .allocate(byteCount: bytes, alignment: Self.alignment), bytes: bytes)
    if isZeroed { start.initializeMemory(as: UInt8.self, repeating: 0, count: bytes) }
  }

  private init(start: UnsafeMutableRawPointer, bytes: Int) {
    self.start = start
    self.bytes = bytes
  }

  private init(mapped bytes: Int, by map: (Int) -> UnsafeMutableRawPointer?) {
    guard let start = map(bytes) else { preconditionFailure("out of memory") }
    self.init(start: start, bytes: bytes)
  }

  /// Larger memory that begins with the first `used` bytes of this. It replaces this memory, which must not be freed.
  func grown(to newBytes: Int, keeping used: Int) -> PageMemory {
    if isMapped { return PageMemory(mapped: Self.rounded(newBytes)) { pages_grow(start, bytes, $0) } }
    let larger = PageMemory(bytes: newBytes)
    larger.start.copyMemory(from: start, byteCount: used)
    free()
    return larger
  }

  func free() {
    if isMapped { pages_unmap(start, bytes) } else { start.deallocate() }
  }

  private static func rounded(_ bytes: Int) -> Int { (bytes + mappedUnit - 1) / mappedUnit * mappedUnit }
}
