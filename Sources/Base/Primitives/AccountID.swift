extension AccountID {
  /// The main account of a key.
  @inlinable public init(_ key: PublicKey) { self.init(words: key.words) }

  /// Whether it is in the range kept for the clearing house.
  @inlinable public var isReserved: Bool { words.0 == 0 && words.1 == 0 && words.2 == 0 && words.3 < 256 }
}
