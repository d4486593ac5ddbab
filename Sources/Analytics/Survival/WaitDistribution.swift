// How long orders wait for finality, condensed so that a day of probes costs a few hundred evaluations of a tail.

/// A histogram of nanoseconds with 16 buckets for each doubling, each represented by the mean of its samples.
public struct WaitDistribution: Sendable {
  struct Bucket: Sendable {
    var count: Int = 0
    var sum: Double = 0
    var longest: Int64 = 0

    var mean: Double { sum / Double(count) }
  }

  /// Not empty, and ascending.
  let buckets: [Bucket]
  public let count: Int

  /// Nil without a sample. A negative wait counts as zero.
  public init?(_ waits: [Int64]) {
    guard !waits.isEmpty else { return nil }
    var all: [Bucket] = Array(repeating: Bucket(), count: 64 << 4)
    all.withUnsafeMutableBufferPointer { all in
      for wait in waits {
        let wait: Int64 = max(0, wait)
        let shift: Int = max(0, 59 - wait.leadingZeroBitCount)
        let place: Int = shift << 4 + Int(wait >> shift)
        all[place].count += 1
        all[place].sum += Double(wait)
        all[place].longest = max(all[place].longest, wait)
      }
    }
    buckets = all.filter { $0.count > 0 }
    count = waits.count
  }

  /// One wait that is taken for certain.
  public init(assuming wait: Int64) {
    buckets = [Bucket(count: 1, sum: Double(max(0, wait)), longest: max(0, wait))]
    count = 1
  }

  public var longest: Int64 { buckets.last?.longest ?? 0 }

  /// At most 1/16 above the true median.
  public var median: Int64 {
    var seen: Int = 0
    for bucket in buckets {
      seen += bucket.count
      if 2 * seen >= count { return bucket.longest }
    }
    return longest
  }
}
