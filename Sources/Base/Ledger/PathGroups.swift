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

  struct Member {
    let number: Int32
    /// The first 32 bits of its path.
    let prefix: UInt32
  }

  private var members: PagedArray<Member> = PagedArray()
  /// Where each group ends in `members`.
  private var ends: [Int] = []

  /// `path` is called twice for each number.
  @inline(__always) init(count: Int, path: (Int) -> Digest) {
    var bits: Int = 0
    while count >> bits > Self.expectedCountMax { bits += 1 }
    func prefix(of number: Int) -> UInt32 { UInt32(truncatingIfNeeded: path(number).words.0 >> 32) }
    func group(of prefix: UInt32) -> Int { Int(UInt64(prefix) &>> (32 - bits)) }
    // A counting sort: first the sizes, then where each group begins, and that advances to where it ends.
    var places = [Int](repeating: 0, count: 1 << bits)
    members.reserveCapacity(count)
    for number in 0..<count {
      places[group(of: prefix(of: number))] += 1
      members.append(Member(number: 0, prefix: 0))
    }
    var start: Int = 0
    for group in places.indices {
      let size = places[group]
      places[group] = start
      start += size
    }
    members.withUnsafeMutableBufferPointer { members in
      for number in 0..<count {
        let member = Member(number: Int32(number), prefix: prefix(of: number))
        members[places[group(of: member.prefix)]] = member
        places[group(of: member.prefix)] += 1
      }
    }
    ends = places
  }

  /// Each group that is not empty, ascending by path.
  func forEach(_ body: (UnsafeBufferPointer<Member>) -> Void) {
    members.withUnsafeBufferPointer { members in
      var start: Int = 0
      for end in ends where end > start {
        body(UnsafeBufferPointer(rebasing: members[start..<end]))
        start = end
      }
    }
  }
}
