// `novation-lab bench shard`: what shards cost their anchor.

public import Benchmarks
import DevTools
import Glibc
public import Platform
import Primitives

public enum ShardBench {
  public enum Part: String, CaseIterable, Sendable {
    case follow, replay
  }

  /// Transactions a second with one order, and with 64. Each is about the most that a shard's bounds let it sustain.
  private static let loads: [(orders: Int, rate: Int)] = [(1, 4_000), (64, 500)]

  /// `anchor` is the directory of a running devnet. Below 100, `percent` scales everything down for a quick trial.
  public static func measure(
    _ parts: Set<Part>, percent: Int, anchor: String, progress: @escaping @Sendable (String) -> Void
  ) async throws -> ShardBenchReport {
    let devnet: Devnet = try Devnet(at: anchor)
    guard await devnet.status(of: 0) != nil else {
      throw CommandFailure(.failed, "the devnet in \(printable(anchor)) is not running")
    }
    let scratch: String = "\(devnet.layout.directory)/bench-shard-\(getpid())"
    var report: ShardBenchReport = ShardBenchReport(percent: percent, following: [], projection: [])
    if parts.contains(.follow) {
      for (orders, rate) in loads {
        report.following.append(
          try FollowingCost.measure(orders: orders, rate: rate * percent / 100, in: scratch, progress: progress))
      }
      report.projection = report.following.flatMap { cost in [1, 2, 4, 8].map { .init(cost, shards: $0) } }
    }
    if parts.contains(.replay) {
      report.replay = try await LargestReplay.measure(percent: percent, anchor: devnet, in: scratch, progress: progress)
    }
    return report
  }

  /// Of the calling thread, system calls included.
  static func processorSeconds(_ body: () throws -> Void) rethrows -> Double {
    let start: Int64 = ProcessFigures.threadProcessorTime
    try body()
    return Double(ProcessFigures.threadProcessorTime - start) / Double(Duration64.second)
  }
}

public struct ShardBenchReport: BenchResult, Codable, Sendable {
  /// Not measured: the measured load on each of several shards, all on machines of their own.
  public struct Projection: Codable, Sendable {
    public var load: String
    public var shards: Int
    public var ordersPerSecond: Int
    /// What each of the anchor's validators spends on following them, and downloads.
    public var anchorCores: Double
    public var anchorBytesPerSecond: Int

    init(_ cost: FollowingCost, shards: Int) {
      load = cost.load
      self.shards = shards
      ordersPerSecond = shards * cost.ordersPerSecond
      anchorCores = Double(shards) * cost.followSeconds / cost.seconds
      anchorBytesPerSecond = Int(Double(shards * cost.segmentBytes) / cost.seconds)
    }
  }

  public var percent: Int
  public var following: [FollowingCost]
  public var projection: [Projection]
  public var replay: LargestReplay?

  public func render(style: Style) -> String {
    var parts: [String] = following.isEmpty ? [] : renderFollowing(style: style)
    if let replay { parts += Self.render(replay, style: style) }
    if percent < 100 { parts.append(style(.yellow, "note: scaled down to \(percent) %") + "\n") }
    return parts.joined(separator: "\n")
  }

  private func renderFollowing(style: Style) -> [String] {
    var costs: TextTable = TextTable([
      .init("load"), .init("orders/s", .right), .init("segment", .right), .init("execute s", .decimal),
      .init("follow s", .decimal), .init("follow %", .decimal),
    ])
    for cost in following {
      costs.add([
        .init(cost.load), Self.count(cost.ordersPerSecond), .init(Self.megabytes(cost.segmentBytes)),
        Self.decimal(cost.executeSeconds), Self.decimal(cost.followSeconds), Self.decimal(100 * cost.share),
      ])
    }
    var capacity: TextTable = TextTable([
      .init("projection"), .init("shards", .right), .init("orders/s", .right), .init("anchor cores", .decimal),
      .init("anchor MB/s", .decimal),
    ])
    for row in projection {
      capacity.add([
        .init(row.load), Self.count(row.shards), Self.count(row.ordersPerSecond), Self.decimal(row.anchorCores),
        Self.decimal(Double(row.anchorBytesPerSecond) / 1e6),
      ])
    }
    return [costs.render(style: style), capacity.render(style: style)]
  }

  private static func render(_ replay: LargestReplay, style: Style) -> [String] {
    var estimates: TextTable = TextTable([.init("load"), .init("estimated s for a full segment", .decimal)])
    for estimate in replay.estimates { estimates.add([.init(estimate.load), decimal(estimate.seconds)]) }
    let lines: [BenchReport.Line] = [
      .init("state", "\(HumanText.count(Int64(replay.stateRecords))) records, \(megabytes(replay.stateBytes))"),
      .init("segment", "\(HumanText.count(Int64(replay.blocks))) blocks, \(megabytes(replay.segmentBytes))"),
      .init("replay", "\(DevnetStatusDocument.milliseconds(replay.seconds)) s"),
      .init("anchor transactions meanwhile", HumanText.count(Int64(replay.anchorTransactions))),
      .init("longest gap between two", "\(DevnetStatusDocument.milliseconds(replay.anchorLongestGapMilliseconds)) ms"),
    ]
    return [estimates.render(style: style), BenchReport.Line.table(lines).render(style: style)]
  }

  private static func count(_ value: Int) -> TextTable.Cell { TextTable.Cell(HumanText.count(Int64(value))) }
  private static func decimal(_ value: Double) -> TextTable.Cell {
    TextTable.Cell(DevnetStatusDocument.milliseconds(value))
  }
  private static func megabytes(_ bytes: Int) -> String { "\((bytes + 500_000) / 1_000_000) MB" }
}
