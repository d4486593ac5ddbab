// Reduces any number of rows, in any order, to a bounded number of snapshots in one pass.
//
// Market time is cut into intervals. Of snapshots, an interval keeps the earliest; of updates, each instrument's latest.
// When there are too many, the interval grows to a multiple of itself, so merging gives what a fresh start would have.

import Primitives

struct SnapshotSampler {
  enum Fault: Error {
    case duplicate(of: ChainRow)
    /// The interval that the user chose leaves more than the limits allow.
    case tooMany
  }

  final class Bucket {
    /// Of its latest row.
    fileprivate(set) var time: Timestamp
    fileprivate(set) var rows: [ChainRow] = []
    fileprivate var slots: [Int32: Int32] = [:]

    fileprivate init(time: Timestamp) { self.time = time }
  }

  /// In seconds. Each divides the next; beyond a day the interval doubles.
  private static let steps: [Int64] = [1, 5, 15, 30, 60, 300, 900, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400]
  /// A recording of updates opens with a row for every instrument. The first snapshot waits this long for them.
  private static let warmUp: Int64 = 5 * Duration64.second

  let meaning: RowMeaning
  /// 1 while every snapshot is kept.
  private(set) var interval: Int64
  private let isFixed: Bool
  private let isHistory: Bool
  private let target: Int
  private let limits: ChainLimits
  private var origin: Timestamp?
  private var buckets: [Int64: Bucket] = [:]
  private var rowCount: Int = 0
  /// Saves a look-up for most rows.
  private var recent: (key: Int64, bucket: Bucket)?

  init(_ meaning: RowMeaning, _ format: ChainFormat, _ limits: ChainLimits) {
    self.meaning = meaning
    self.limits = limits
    interval = format.interval.map { max(1, $0) } ?? (meaning == .updates ? Duration64.second : 1)
    isFixed = format.interval != nil
    isHistory = format.isHistory
    target = max(4, min(format.sampledSnapshots, limits.snapshots))
  }

  mutating func add(_ row: ChainRow) throws(Fault) {
    if origin == nil { origin = meaning == .updates ? row.time + Self.warmUp + 1 : 0 }
    let key: Int64 = self.key(row.time)
    let bucket: Bucket = open(key, row.time)
    if meaning == .snapshots, row.time != bucket.time {
      guard row.time < bucket.time else { return }
      rowCount -= bucket.rows.count
      (bucket.time, bucket.rows, bucket.slots) = (row.time, [], [:])
    }
    guard let earlier: ChainRow = put(row, in: bucket) else { return try enforceLimits() }
    if meaning == .snapshots { throw .duplicate(of: earlier) }
  }

  /// Whether a history's batch should end before a row of this time. It ends between two snapshots if it can.
  func isFull(before time: Timestamp) -> Bool {
    rowCount > limits.rows && (buckets[key(time)] == nil || rowCount > 2 * limits.rows)
  }

  /// The buckets in order of time. The sampler is empty afterwards.
  mutating func finish() -> [Bucket] {
    let times: [Timestamp] = buckets.values.map(\.time)
    if meaning == .updates, let first: Timestamp = times.min(), let last: Timestamp = times.max() {
      // Otherwise a burst of updates that crosses the end of a short interval would count as two snapshots.
      while mayWiden, interval < (last - first) / Int64(8 * target) { widen() }
    }
    defer { (buckets, recent, rowCount) = ([:], nil, 0) }
    for bucket in buckets.values { bucket.slots = [:] }
    return buckets.values.sorted { $0.time < $1.time }
  }

  private func key(_ time: Timestamp) -> Int64 {
    let offset: Int64 = time - (origin ?? 0)
    // The opening rows stay together, however short the interval.
    if meaning == .updates, (-2 * Self.warmUp..<0).contains(offset) { return -1 }
    let (quotient, remainder): (Int64, Int64) = offset.quotientAndRemainder(dividingBy: interval)
    return remainder < 0 ? quotient - 1 : quotient
  }

  private mutating func open(_ key: Int64, _ time: Timestamp) -> Bucket {
    if let recent, recent.key == key { return recent.bucket }
    let bucket: Bucket = buckets[key] ?? Bucket(time: time)
    buckets[key] = bucket
    recent = (key, bucket)
    return bucket
  }

  /// Keeps the later of two rows of an instrument, and returns the one that was there before.
  @discardableResult private mutating func put(_ row: ChainRow, in bucket: Bucket) -> ChainRow? {
    bucket.time = max(bucket.time, row.time)
    guard let slot: Int32 = bucket.slots[row.instrument] else {
      bucket.slots[row.instrument] = Int32(bucket.rows.count)
      bucket.rows.append(row)
      rowCount += 1
      return nil
    }
    let earlier: ChainRow = bucket.rows[Int(slot)]
    if row.time >= earlier.time { bucket.rows[Int(slot)] = row }
    return earlier
  }

  private var mayWiden: Bool {
    !isFixed && (isHistory ? meaning == .updates && interval < Duration64.hour : interval < .max / 4)
  }

  private mutating func enforceLimits() throws(Fault) {
    while rowCount > limits.rows || buckets.count > (isFixed || interval == 1 ? limits.snapshots : target) {
      guard mayWiden else {
        if isHistory { return }
        throw .tooMany
      }
      widen()
    }
  }

  private mutating func widen() {
    interval = Self.steps.map { $0 * Duration64.second }.first { $0 > interval } ?? interval * 2
    let old: [Bucket] = buckets.values.sorted { $0.time < $1.time }
    (buckets, recent, rowCount) = ([:], nil, 0)
    for bucket in old {
      if let merged: Bucket = buckets[key(bucket.time)] {
        if meaning == .updates { for row in bucket.rows { put(row, in: merged) } }
        (bucket.rows, bucket.slots) = ([], [:])
      } else {
        buckets[key(bucket.time)] = bucket
        rowCount += bucket.rows.count
      }
    }
  }
}
