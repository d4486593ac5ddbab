// SEAL-4: bodies are padded to one of three sizes, so that an envelope's length says little about its orders.

/// A padded body is its length as a little-endian `UInt16`, the body, and zeros.
public enum SealPadding {
  /// The sizes of a padded body in bytes, ascending.
  public static let sizes: [Int] = [256, 1_024, 4_096]
  public static let bodyBytesMax: Int = 4_096 - lengthBytes

  private static let lengthBytes: Int = 2

  /// The smallest padded size that holds a body. Nil above `bodyBytesMax`.
  public static func size(forBodyBytes count: Int) -> Int? { sizes.first { count <= $0 - lengthBytes } }

  /// Nil if the body is too large.
  public static func pad(_ body: [UInt8]) -> [UInt8]? {
    guard let size: Int = size(forBodyBytes: body.count) else { return nil }
    let length: [UInt8] = [UInt8(truncatingIfNeeded: body.count), UInt8(truncatingIfNeeded: body.count >> 8)]
    return length + body + repeatElement(0, count: size - lengthBytes - body.count)
  }

  /// Nil unless the length fits and only zeros follow the body. A sender may use a larger size than it needs.
  public static func unpad(_ padded: [UInt8]) -> [UInt8]? {
    guard sizes.contains(padded.count) else { return nil }
    let end: Int = lengthBytes + (Int(padded[0]) | Int(padded[1]) << 8)
    guard end <= padded.count, padded[end...].allSatisfy({ $0 == 0 }) else { return nil }
    return Array(padded[lengthBytes..<end])
  }
}
