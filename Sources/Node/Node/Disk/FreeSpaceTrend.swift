// How fast files other than the ledger, such as backups, fill the ledger's disk.

import Ledger
public import Primitives
import Storage
public import Wire

/// Follows the space that the ledger has or could have: its file and the disk's free bytes together.
///
/// That figure is noisy. A backup lowers it for an hour and then deletes an older one, and somebody copies a large file once.
/// So only the highest value of each window of time counts, and only a loss in each of three windows in a row is a trend.
/// Windows of several lengths see both a runaway log and a backup folder that grows a little every night.
///
/// Like `GrowthMeter`, it runs on block time and is stored with the ledger.
public struct FreeSpaceTrend: Sendable, Equatable, WireCodable {
  /// The highest values in the last windows of one length, the present window last.
  private struct Peaks: Sendable, Equatable {
    var window: Int64 = .min
    var bytes: [Int64] = []
  }

  /// Name among the ledger's notes.
  static let note: String = "freeSpace"
  private static let windowLengths: [Int64] = [
    Duration64.minute, 15 * Duration64.minute, 3 * Duration64.hour, Duration64.day,
  ]
  private static let lossesNeeded: Int = 3
  /// A trend is believed for this many times as long as it was seen: three minutes say nothing about next week.
  private static let reach: Double = 10

  private var peaks: [Peaks] = Array(repeating: Peaks(), count: windowLengths.count)

  public init() {}

  /// The stored trend, or an empty one.
  init(in store: LMDBStore) {
    self = (try? store.meta(Self.note)).flatMap { try? WireReader.decode(Self.self, from: $0) } ?? Self()
  }

  public mutating func add(availableBytes: Int64, at time: Timestamp) {
    for (index, length) in Self.windowLengths.enumerated() {
      let isSameWindow = peaks[index].window == time / length
      let earlier = isSameWindow ? peaks[index].bytes.popLast() : nil
      peaks[index].window = time / length
      peaks[index].bytes = peaks[index].bytes.suffix(Self.lossesNeeded) + [max(availableBytes, earlier ?? .min)]
    }
  }

  /// Bytes a day that other files take. Nil unless that would use up `room` within the reach of what was seen.
  public func lossPerDay(threatening room: Int64) -> Double? {
    zip(peaks, Self.windowLengths).compactMap { peaks, length -> Double? in
      let losses = zip(peaks.bytes, peaks.bytes.dropFirst()).map { Double($0) - Double($1) }
      guard losses.count == Self.lossesNeeded, let least = losses.min(), least > 0 else { return nil }
      guard Double(room) <= least * Double(Self.lossesNeeded) * Self.reach else { return nil }
      return least / Double(length) * Double(Duration64.day)
    }.max()
  }

  public func encode(to writer: inout WireWriter) {
    for entry in peaks {
      writer.write(entry.window)
      writer.write(UInt32(entry.bytes.count))
      for bytes in entry.bytes { writer.write(bytes) }
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    for index in peaks.indices {
      peaks[index].window = try reader.read()
      for _ in 0..<(try reader.readCount(limit: Self.lossesNeeded + 1)) { peaks[index].bytes.append(try reader.read()) }
    }
  }
}
