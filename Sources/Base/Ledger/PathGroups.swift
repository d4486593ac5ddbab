// Divides many records by the first bits of their paths in the state tree.

import Primitives

/// The numbers `0..<count`, in groups whose paths share a prefix.
///
/// The records of a group lie below one node that no other group touches. Applied group by group, each node below that one
/// is hashed once, and is still in the processor's cache when its turn comes. Numbers ascend within a group, so the last of
/// several changes of one key stays the last.
struct PathGroups {
  /// A group has between half as many records and this many, unless somebody has searched for keys with similar paths.
  static var expectedCountMax: Int { 2_048 }

  private var numbers: [Int32]
  /// Where each group ends in `numbers`.
  private var ends: [Int]

  /// `path` is called twice for each number.
  @inline(__always) init(count: Int, path: (Int) -> Digest) {
    var bits: Int = 0
    while count >> bits > Self.expectedCountMax { bits += 1 }
    func group(of number: Int) -> Int { Int(path(number).words.0 >> (64 - bits)) }
    // A counting sort: first the sizes, then where each group begins, and that advances to where it ends.
    var places = [Int](repeating: 0, count: 1 << bits)
    for number in 0..<count { places[group(of: number)] += 1 }
    var start: Int = 0
    for group in places.indices {
      let size = places[group]
      places[group] = start
      start += size
    }
    numbers = [Int32](unsafeUninitializedCapacity: count) { numbers, initialized in
      for number in 0..<count {
        let group = group(of: number)
        numbers.initializeElement(at: places[group], to: Int32(number))
        places[group] += 1
      }
      initialized = count
    }
    ends = places
  }

  /// Each group that is not empty, ascending by path.
  func forEach(_ body: (UnsafeBufferPointer<Int32>) -> Void) {
    numbers.withUnsafeBufferPointer { numbers in
      var start: Int = 0
      for end in ends where end > start {
        body(UnsafeBufferPointer(rebasing: numbers[start..<end]))
        start = end
      }
    }
  }
}
