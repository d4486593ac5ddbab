// How fast blocks add to the ledger, before any pruning.

import Ledger
public import Primitives
import Storage
public import Wire

/// Sums over recent commits, in which older ones fade. Time is that of the blocks, so catching up does not look like load.
/// The meter is stored with each commit, and so is known after a restart and for a stopped node.
public struct GrowthMeter: Sendable, Equatable, WireCodable {
  /// Name among the ledger's notes.
  static let note: String = "growth"
  /// After this long, a change of load is about two thirds reflected.
  public static let window: Int64 = 15 * Duration64.minute
  private static let spanMin: Int64 = 5 * Duration64.second
  /// The longest heartbeat. A longer gap between blocks is an outage, which says nothing about the load.
  private static let gapMax: Int64 = Duration64.minute
  /// Sums are kept in thousandths, so that fading does not round them away.
  private static let scale: Double = 1000

  /// Of the newest block counted.
  public private(set) var time: Timestamp
  /// Nanoseconds that the sums cover.
  public private(set) var span: Int64 = 0
  private var bytes: Int64 = 0
  private var blocks: Int64 = 0

  public init(time: Timestamp) { self.time = time }

  /// Counts a commit whose last block is of `newest`. `added` is negative where the state shrank.
  public mutating func add(bytes added: Int, blocks count: Int, through newest: Timestamp) {
    let gap: Double = min(max(0, Double(newest) - Double(time)), Double(count) * Double(Self.gapMax))
    let weight: Double = Double(Self.window) / (Double(Self.window) + gap)
    func faded(_ sum: Int64, _ more: Double) -> Int64 { Int64(min(max((Double(sum) + more) * weight, -9e18), 9e18)) }
    span = faded(span, gap)
    bytes = faded(bytes, Double(added) * Self.scale)
    blocks = faded(blocks, Double(count) * Self.scale)
    time = newest
  }

  /// Nil until a few seconds have been measured.
  public var bytesPerDay: Double? {
    span < Self.spanMin ? nil : Double(max(0, bytes)) / Self.scale / Double(span) * Double(Duration64.day)
  }

  public var bytesPerBlock: Double { Double(max(0, bytes)) / Double(max(1, blocks)) }

  public func encode(to writer: inout WireWriter) {
    for value in [time, span, bytes, blocks] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    time = try reader.read()
    span = try reader.read()
    bytes = try reader.read()
    blocks = try reader.read()
  }
}

extension GrowthMeter {
  /// The stored meter. Where there is none, or an earlier release has gone on without it, an estimate from the mean size of
  /// all blocks and the pace of the newest. Nil for a ledger with at most one block, whose time may be that of the genesis.
  static func read(from store: LMDBStore) throws(StoreError) -> GrowthMeter? {
    guard let head = try store.head(), let first = try store.firstHeight(), first < head.height else { return nil }
    if let bytes = try? store.meta(note), let stored = try? WireReader.decode(GrowthMeter.self, from: bytes),
      abs(Double(head.timestamp) - Double(stored.time)) < Double(window)
    {
      return stored
    }
    let count: Height = min(head.height - first - 1, 1000)
    guard let start = try store.block(at: head.height - count) else { return nil }
    let mean: Int = try store.footprint().history / Int(clamping: head.height - first + 1)
    var meter: GrowthMeter = GrowthMeter(time: start.timestamp)
    meter.add(bytes: mean * Int(count), blocks: Int(count), through: head.timestamp)
    return meter
  }
}
