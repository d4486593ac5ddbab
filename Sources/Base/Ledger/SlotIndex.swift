import CBlake2

/// From hash to slot: an open-addressing index with linear probing and backward-shift deletion. It knows no keys; the
/// table compares them. A bucket holds the low half of the hash beside the slot, so that almost every wrong key is passed
/// over without touching the table, and growing needs no rehashing.
///
/// It grows in steps, because moving ten million buckets at once would stop the event loop. When it is five eighths full, it
/// takes twice as many buckets and keeps the former ones. Each later change moves a few hundred of these, in the order in
/// which they lie, and stops at an empty one. All entries with one home are therefore on the same side, and a hash alone
/// says where to look.
@frozen @usableFromInline struct SlotIndex: Sendable {
  /// Low 32 bits: slot + 1, or 0 for an empty bucket. High 32 bits: the low half of the key's hash. Their number is a power
  /// of two.
  @usableFromInline typealias Buckets = PagedArray<UInt64>

  /// Of every new index, so that an empty table costs no memory.
  @usableFromInline static let empty: Buckets = Buckets(zeros: 16)
  /// How many former buckets a change moves at least, which takes a few microseconds.
  private static var bucketsPerStep: Int { 256 }
  /// How many insertions ahead `insertAll` prefetches.
  private static var prefetchDistance: Int { 16 }

  @usableFromInline var buckets: Buckets
  /// Empty unless the index is growing.
  @usableFromInline var former: Buckets = Buckets()
  /// The former buckets are moved from this position on, around the end. It was empty when the growth began.
  @usableFromInline var firstMoved: UInt32 = 0
  @usableFromInline var movedCount: UInt32 = 0

  @inlinable init() { buckets = Self.empty }

  @inlinable static func fragment(_ hash: Int) -> UInt32 { UInt32(truncatingIfNeeded: hash) }
  @inlinable static func slot(_ bucket: UInt64) -> Int32 { Int32(truncatingIfNeeded: bucket) &- 1 }

  /// The slot with this hash for which `matches` holds.
  @inlinable func find(hash: Int, _ matches: (Int32) -> Bool) -> Int32? {
    let fragment = Self.fragment(hash)
    let (base, count) = isInFormer(fragment) ? (former.base, former.count) : (buckets.base, buckets.count)
    defer { _fixLifetime(self) }
    let mask = count &- 1
    var position = Int(fragment) & mask
    while true {
      let bucket = base[position]
      if bucket == 0 { return nil }
      if bucket >> 32 == UInt64(fragment), matches(Self.slot(bucket)) { return Self.slot(bucket) }
      position = (position &+ 1) & mask
    }
  }

  @inlinable @inline(__always) func isInFormer(_ fragment: UInt32) -> Bool {
    _slowPath(former.count > 0) && Int(fragment &- firstMoved) & (former.count &- 1) >= Int(movedCount)
  }

  /// Adds a slot that is not in the index; `count` is the number of slots in it afterwards.
  @usableFromInline mutating func insert(_ slot: Int32, hash: Int, count: Int) {
    if Self.isCrowded(count, in: buckets.count) { beginGrowth(to: 2 * buckets.count) }
    if former.count > 0 { move(Self.bucketsPerStep) }
    let fragment = Self.fragment(hash)
    let bucket = Self.bucket(slot, fragment)
    if isInFormer(fragment) { former.place(bucket) } else { buckets.place(bucket) }
  }

  /// Removes a slot that is in the index.
  @usableFromInline mutating func remove(_ slot: Int32, hash: Int) {
    if former.count > 0 { move(Self.bucketsPerStep) }
    let fragment = Self.fragment(hash)
    let bucket = Self.bucket(slot, fragment)
    if isInFormer(fragment) { former.take(bucket) } else { buckets.take(bucket) }
  }

  /// Adds consecutive slots with these fragments, the first being `first`; `count` is the number of slots afterwards. The index
  /// gets its final size first. Returns false, and stops, where two slots `haveSameKey`.
  mutating func insertAll(
    _ fragments: PagedArray<UInt32>, from first: Int32, count: Int, haveSameKey: (Int32, Int32) -> Bool
  ) -> Bool {
    var size = buckets.count
    while Self.isCrowded(count, in: size) { size *= 2 }
    if size > buckets.count { beginGrowth(to: size) }
    if former.count > 0 { move(former.count) }
    for (number, fragment) in fragments.enumerated() {
      let ahead = number + Self.prefetchDistance
      if ahead < fragments.count { cblake2_prefetch(buckets.base + (Int(fragments[ahead]) & (size - 1))) }
      let slot = first + Int32(number)
      guard find(hash: Int(fragment), { haveSameKey($0, slot) }) == nil else { return false }
      buckets.place(Self.bucket(slot, fragment))
    }
    return true
  }

  // MARK: Growing

  private static func isCrowded(_ count: Int, in size: Int) -> Bool { count &* 8 > size &* 5 }

  private static func bucket(_ slot: Int32, _ fragment: UInt32) -> UInt64 {
    UInt64(fragment) << 32 | UInt64(UInt32(bitPattern: slot &+ 1))
  }

  private mutating func beginGrowth(to size: Int) {
    if former.count > 0 { move(former.count) }
    former = Buckets(zeros: size)
    swap(&former, &buckets)
    firstMoved = UInt32(former.firstIndex(of: 0) ?? 0)
    movedCount = 0
  }

  /// Moves so many former buckets, and those that follow them up to an empty one. An entry whose home is among the last to be
  /// moved may have been placed beyond `firstMoved` meanwhile, so the last step can pass that position again.
  private mutating func move(_ count: Int) {
    var moved = Int(movedCount)
    let goal = min(moved + count, former.count)
    former.withUnsafeMutableBufferPointer { former in
      while true {
        let position = (Int(firstMoved) + moved) & (former.count - 1)
        if former[position] != 0 { buckets.place(former[position]) } else if moved >= goal { return }
        former[position] = 0
        moved += 1
      }
    }
    if moved < former.count { movedCount = UInt32(moved) } else { former = Buckets() }
  }
}

extension PagedArray where Element == UInt64 {
  private static func home(_ bucket: UInt64, _ mask: Int) -> Int { Int(truncatingIfNeeded: bucket >> 32) & mask }

  @inline(__always) fileprivate mutating func place(_ bucket: UInt64) {
    withUnsafeMutableBufferPointer { buckets in
      let mask = buckets.count &- 1
      var position = Self.home(bucket, mask)
      while buckets[position] != 0 { position = (position &+ 1) & mask }
      buckets[position] = bucket
    }
  }

  /// Closes the gap, so that no probe ends too early.
  fileprivate mutating func take(_ sought: UInt64) {
    withUnsafeMutableBufferPointer { buckets in
      let mask = buckets.count &- 1
      var gap = Self.home(sought, mask)
      while buckets[gap] != sought {
        precondition(buckets[gap] != 0, "slot not in the index")
        gap = (gap &+ 1) & mask
      }
      var position = gap
      while true {
        position = (position &+ 1) & mask
        let bucket = buckets[position]
        if bucket == 0 { break }
        // A bucket may move back to the gap if its home is not between the gap and itself.
        if (position &- Self.home(bucket, mask)) & mask >= (position &- gap) & mask {
          buckets[gap] = bucket
          gap = position
        }
      }
      buckets[gap] = 0
    }
  }
}
