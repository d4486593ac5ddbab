// What `bench` prints: measurements, the machine's limits and correctness checks.

public import APIModel
public import Platform

public struct BenchReport: Codable, Sendable {
  public struct Line: Codable, Sendable {
    public var name: String
    /// The result that a correctness check requires; empty for a measurement.
    public var asked: String
    public var measured: String
    /// Whether a correctness check passed; null for a measurement.
    @Nullable public var isMet: Bool?
  }

  public struct Load: Codable, Sendable {
    public var name: String
    public var seconds: Double
    public var transactionsPerSecond: Double
    public var actionsPerSecond: Double
    public var latency: LatencySummary
    public var sent: Int
    public var rejected: Int
    public var refusedOrders: Int
    public var busy: Int
    public var unknown: Int
    public var failed: Int
    /// Share of one core that the generator took, from the cores that the nodes need.
    public var generatorCores: Double
    /// The same of each node, where its process is known.
    public var nodeCores: [Double]
  }

  public struct Reads: Codable, Sendable {
    /// Of one node's own state, over all connections together.
    public var localPerSecond: Double
    /// Processor time of the node for one of them, with all else that it does meanwhile; null where its process is unknown.
    public var processorMicroseconds: Double?
    /// Reads that a quorum confirms, one at a time on a quiet network.
    public var linearizable: LatencySummary
    /// Least time to the validators that such a read needs, and back; null where the node does not say.
    public var roundTripMilliseconds: Double?
  }

  /// What a speculative reader gains under one of the loads.
  public struct Speculation: Codable, Sendable {
    public var load: String
    public var trades: Int
    /// Those that it saw before they were final.
    public var early: Int
    /// Blocks that were told and undone.
    public var undone: Int
    /// From what it saw of a trade to its finality at the same node; zero for a trade that was final at once.
    public var lead: LatencySummary
  }

  public struct Check: Codable, Sendable {
    public var acknowledged: Int
    public var readAgain: Int
    /// Acknowledged transactions that another node does not have.
    public var lost: Int
    public var rootsEqual: Bool?
    public var commonHeight: UInt64?
  }

  public struct Memory: Codable, Sendable {
    public var node: String
    public var anonymousBytes: Int64
  }

  public struct Kill: Codable, Sendable {
    public var node: String
    public var acknowledged: Int
    public var readAgain: Int
    public var lost: Int
    public var stallMilliseconds: Double
    /// From its restart to a certificate with its vote; null if none came in time.
    public var votesAgainMilliseconds: Double?
  }

  public var chainId: String
  public var nodes: Int
  public var machine: MachineLimits
  public var loads: [Load]
  public var reads: Reads
  public var speculation: [Speculation]
  public var check: Check
  public var memory: [Memory]
  public var kill: Kill?
  public var lines: [Line]
  public var warnings: [String]

  /// Nothing was lost and the states agree; speed is a matter of the machine.
  public var isSound: Bool { check.lost == 0 && check.rootsEqual != false && (kill?.lost ?? 0) == 0 }

  public func render(style: Style) -> String {
    var loadTable = TextTable([
      .init("load"), .init("tx/s", .right), .init("actions/s", .right), .init("p50 ms", .decimal),
      .init("p99 ms", .decimal), .init("p99.9 ms", .decimal), .init("sent", .right), .init("rejected", .right),
      .init("rejected orders", .right), .init("busy", .right), .init("unknown", .right), .init("failed", .right),
      .init("generator cores", .decimal),
    ])
    for load in loads {
      loadTable.add([
        .init(load.name), .init(count(load.transactionsPerSecond)), .init(count(load.actionsPerSecond)),
        .init(DevnetStatusDocument.milliseconds(load.latency.p50Milliseconds)),
        .init(DevnetStatusDocument.milliseconds(load.latency.p99Milliseconds)),
        .init(DevnetStatusDocument.milliseconds(load.latency.p999Milliseconds)), .init(count(Double(load.sent))),
        .init(count(Double(load.rejected))), .init(count(Double(load.refusedOrders))), .init(count(Double(load.busy))),
        .init(count(Double(load.unknown)), load.unknown > 0 ? .yellow : nil),
        .init(count(Double(load.failed)), load.failed > 0 ? .red : nil),
        .init(DevnetStatusDocument.milliseconds(load.generatorCores)),
      ])
    }
    let notes = warnings.map { style(.yellow, "note: \(printable($0))") + "\n" }.joined()
    let measured = Line.table(lines).render(style: style)
    return measured + "\n" + loadTable.render(style: style) + (notes.isEmpty ? "" : "\n" + notes)
  }

  private func count(_ value: Double) -> String { HumanText.count(Int64(value.rounded())) }
}

extension BenchReport.Line {
  /// A measurement that no result is required of.
  init(_ name: String, _ measured: String) {
    self.init(name: name, asked: "", measured: measured, isMet: nil)
  }

  /// The measurements, with failed correctness checks in red.
  static func table(_ lines: [BenchReport.Line]) -> TextTable {
    var table = TextTable([.init("measurement"), .init("value", .right)])
    for line in lines { table.add([.init(line.name), .init(line.measured, line.isMet == false ? .red : .bold)]) }
    return table
  }
}
