// What `bench` prints: measurements, the machine's limits and correctness checks.

public import APIModel
import DevTools
public import Platform
package import Primitives

/// The result of a benchmark, as JSON or as text.
package protocol BenchResult: Encodable {
  func render(style: Style) -> String
}

public struct BenchReport: BenchResult, Codable, Sendable {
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
    /// When the measured window opened, counted from the start of the benchmark. It locates the load in a profile.
    public var startSeconds: Double
    public var seconds: Double
    public var transactionsPerSecond: Double
    public var actionsPerSecond: Double
    public var latency: LatencySummary
    public var sent: Int
    /// Due at a held rate, but never sent because the network was too far behind.
    public var unsent: Int
    public var rejected: Int
    public var refusedOrders: Int
    /// Envelopes that were refused, dropped or abandoned. They count in neither rate nor latency.
    public var unopened: Int
    public var busy: Int
    public var unknown: Int
    public var failed: Int
    /// Share of one core that the generator took, from the cores that the nodes need.
    public var generatorCores: Double
    /// The same of each node, where its process is known.
    public var nodeCores: [Double]
    /// Their sum; left out where no process is known.
    public var allNodeCores: Double?
    /// That sum by the names of the nodes' threads. Only saturating loads have it.
    public var threadCores: [String: Double]?
  }

  public struct Reads: Codable, Sendable {
    /// Of one node's own state, over all connections together; left out if that phase did not run.
    public var localPerSecond: Double?
    /// As in `Load`, for the local reads.
    public var startSeconds: Double?
    public var generatorCores: Double?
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
    /// Sampled besides `readAgain`, but in blocks that the other node has pruned.
    public var notCheckable: Int
    public var rootsEqual: Bool?
    public var commonHeight: UInt64?
  }

  public struct Memory: Codable, Sendable {
    public var node: String
    public var anonymousBytes: Int64
  }

  public struct Fallback: Codable, Sendable {
    /// The validators had a coin key when the loads began.
    public var available: Bool
    /// The most that a node joined during the loads; 0 on a calm network.
    public var elections: UInt64
  }

  public var chainId: String
  public var nodes: Int
  /// Whether the orders of all loads travelled in envelopes.
  public var isSealed: Bool
  /// The results of phases that did not run are left out.
  public var machine: MachineLimits?
  public var loads: [Load]
  public var reads: Reads?
  public var speculation: [Speculation]
  public var check: Check
  /// Actions that had executed when `memory` was read.
  public var actions: Int
  public var memory: [Memory]
  /// Left out for a release without the asynchronous fallback.
  public var fallback: Fallback?
  public var lines: [Line]
  public var warnings: [String]

  /// Nothing was lost and the states agree; speed is a matter of the machine.
  public var isSound: Bool { check.lost == 0 && check.rootsEqual != false }

  public func render(style: Style) -> String {
    let notes = warnings.map { style(.yellow, "note: \(printable($0))") + "\n" }.joined()
    let measured = Line.table(lines).render(style: style)
    let table: String = loads.isEmpty ? "" : "\n" + Load.render(loads, style: style)
    return measured + table + (notes.isEmpty ? "" : "\n" + notes)
  }
}

extension BenchReport.Load {
  package init(_ name: String, _ outcome: LoadOutcome, since began: Instant) {
    self.init(
      name: name, startSeconds: Double(outcome.start - began) / Double(Duration64.second), seconds: outcome.seconds,
      transactionsPerSecond: outcome.finalsPerSecond, actionsPerSecond: Double(outcome.actions) / outcome.seconds,
      latency: LatencySummary(outcome.latencies), sent: outcome.sent, unsent: outcome.unsent,
      rejected: outcome.rejected,
      refusedOrders: outcome.refusedOrders, unopened: outcome.unopened, busy: outcome.busy, unknown: outcome.unknown,
      failed: outcome.failed,
      generatorCores: outcome.generatorCores, nodeCores: outcome.processCores,
      allNodeCores: outcome.processCores.isEmpty ? nil : outcome.processCores.reduce(0, +),
      threadCores: outcome.threadCores.isEmpty ? nil : outcome.threadCores)
  }

  /// Three narrow tables: speed, processor use, and what became of the requests. A pipe gets them as one.
  static func render(_ loads: [BenchReport.Load], style: Style) -> String {
    func count(_ value: Int, _ colour: Style.Colour? = nil) -> TextTable.Cell {
      TextTable.Cell(HumanText.count(Int64(value)), value > 0 ? colour : nil)
    }
    func decimal(_ value: Double?) -> TextTable.Cell { TextTable.Cell(DevnetStatusDocument.milliseconds(value)) }
    var speed: TextTable = TextTable([
      .init("load"), .init("tx/s", .right), .init("actions/s", .right), .init("p50 ms", .decimal),
      .init("p99 ms", .decimal), .init("p99.9 ms", .decimal),
    ])
    var cores: TextTable = TextTable([.init("load"), .init("node cores", .decimal), .init("generator cores", .decimal)])
    var requests: TextTable = TextTable([
      .init("load"), .init("sent", .right), .init("rejected", .right), .init("rejected orders", .right),
      .init("busy", .right), .init("unknown", .right), .init("failed", .right),
    ])
    for load in loads {
      let name: TextTable.Cell = TextTable.Cell(load.name)
      speed.add([
        name, count(Int(load.transactionsPerSecond.rounded())), count(Int(load.actionsPerSecond.rounded())),
        decimal(load.latency.p50Milliseconds), decimal(load.latency.p99Milliseconds),
        decimal(load.latency.p999Milliseconds),
      ])
      cores.add([name, decimal(load.allNodeCores), decimal(load.generatorCores)])
      requests.add([
        name, count(load.sent), count(load.rejected), count(load.refusedOrders), count(load.busy),
        count(load.unknown, .yellow), count(load.failed, .red),
      ])
    }
    return [speed, cores, requests].map { $0.render(style: style) }.joined(separator: "\n")
  }
}

extension BenchReport.Line {
  /// A measurement that no result is required of.
  package init(_ name: String, _ measured: String) {
    self.init(name: name, asked: "", measured: measured, isMet: nil)
  }

  /// The measurements, with failed correctness checks in red.
  package static func table(_ lines: [BenchReport.Line]) -> TextTable {
    var table = TextTable([.init("measurement"), .init("value", .right)])
    for line in lines { table.add([.init(line.name), .init(line.measured, line.isMet == false ? .red : .bold)]) }
    return table
  }
}
