/// A hash of a few words for tables and dictionaries in hot paths: a multiplication for each two, where the standard
/// library's SipHash costs twenty times as much.
///
/// It is keyed with numbers drawn for each process, so nobody outside can aim collisions at it. It decides speed alone: no
/// outcome may depend on it.
@frozen public enum WordHash {
  @usableFromInline static let keys: (UInt64, UInt64) = (draw(1), draw(2))

  private static func draw(_ number: Int) -> UInt64 {
    var hasher = Hasher()
    hasher.combine(number)
    return UInt64(bitPattern: Int64(hasher.finalize()))
  }

  @inlinable public static func hash(_ a: UInt64, _ b: UInt64 = 0) -> UInt64 {
    let keys = keys
    let product = (a ^ keys.0).multipliedFullWidth(by: b ^ keys.1)
    return product.high ^ product.low
  }
}

/// A key of dictionaries that is hashed by `WordHash`. `Hashable` lets a type bring its own hash for this.
public protocol WordHashable: Hashable {
  var wordHash: UInt64 { get }
}

extension WordHashable {
  @inlinable public func _rawHashValue(seed: Int) -> Int {
    Int(truncatingIfNeeded: WordHash.hash(wordHash, UInt64(truncatingIfNeeded: seed)))
  }
}

extension Bytes32: WordHashable {
  @inlinable @inline(__always) public var wordHash: UInt64 {
    WordHash.hash(WordHash.hash(words.0, words.1) ^ words.2, words.3)
  }
}
