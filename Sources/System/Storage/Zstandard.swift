// Single frames of the Zstandard library.

import CZstd

enum Zstandard {
  /// How long the compressor searches. Any decompressor reads the result of each.
  enum Effort {
    /// For blocks full of orders: 2 % larger than `regular`, in two thirds of the time.
    case fast
    case regular
    /// A few percent smaller than `regular`, in twenty times the time.
    case thorough

    fileprivate var parameters: [(name: ZSTD_cParameter, value: Int32)] {
      switch self {
      // Level 1 alone would be 4 % larger: its smaller table and longer matches miss repeated fields.
      case .fast: [(ZSTD_c_compressionLevel, 1), (ZSTD_c_hashLog, 15), (ZSTD_c_minMatch, 6)]
      case .regular: [(ZSTD_c_compressionLevel, 3)]
      case .thorough: [(ZSTD_c_compressionLevel, 18)]
      }
    }
  }

  /// Nil if the library fails, as it does without memory.
  static func compress(_ plain: UnsafeRawBufferPointer, _ effort: Effort) -> [UInt8]? {
    guard let context = ZSTD_createCCtx() else { return nil }
    defer { ZSTD_freeCCtx(context) }
    for (name, value) in effort.parameters {
      guard ZSTD_isError(ZSTD_CCtx_setParameter(context, name, value)) == 0 else { return nil }
    }
    let frame = [UInt8](unsafeUninitializedCapacity: ZSTD_compressBound(plain.count)) { buffer, count in
      let length = ZSTD_compress2(context, buffer.baseAddress, buffer.count, plain.baseAddress, plain.count)
      count = ZSTD_isError(length) == 0 ? length : 0
    }
    return frame.isEmpty ? nil : frame
  }

  /// The size that the frame's header states; nil if it states none, or more than `limit`.
  static func plainBytes(of frame: [UInt8], limit: Int) -> Int? {
    guard let size = Int(exactly: ZSTD_getFrameContentSize(frame, frame.count)), size <= limit else { return nil }
    return size
  }

  /// Nil if the frame is malformed, or holds more than `limit` bytes.
  static func decompress(_ frame: [UInt8], limit: Int) -> [UInt8]? {
    guard let size = plainBytes(of: frame, limit: limit) else { return nil }
    let plain = [UInt8](unsafeUninitializedCapacity: size) { buffer, length in
      length = ZSTD_decompress(buffer.baseAddress, size, frame, frame.count) == size ? size : 0
    }
    return plain.count == size ? plain : nil
  }
}
