// What `bench venue` prints.

public import Benchmarks
import DevTools
public import Platform

public struct VenueReport: BenchResult, Codable, Sendable {
  public struct Streams: Codable, Sendable {
    public var subscribers: Int
    /// Received by all of them together.
    public var events: Int
    /// Subscribers that were refused or dropped, or had not caught up in the end.
    public var behind: Int
    /// Subscribers whose events differ from the ledger's.
    public var wrong: Int
    /// From a block's first receipt at a validator to its last event at a subscriber.
    public var lag: LatencySummary
  }

  /// Makers, takers and timed cancels, with one kind of reader.
  public struct Load: Codable, Sendable {
    public var name: String
    /// When the measured window opened, counted from the start of the benchmark.
    public var startSeconds: Double
    public var cancel: LatencySummary
    public var quoteUpdatesPerSecond: Double
    public var takerOrdersPerSecond: Double
    /// Of all validators together.
    public var validatorCores: Double
    public var observerCores: Double
    public var observerBytes: Int64
    public var streams: Streams?
    /// Of `/v1/instruments`.
    public var repliesPerSecond: Double?
  }

  public var instruments: Int
  public var accounts: Int
  /// The results of phases that did not run are left out.
  public var directPerSecond: Double?
  public var gatewayPerSecond: Double?
  /// Replaced sides of quotes for each second of one validator's processor time.
  public var quoteUpdatesPerProcessorSecond: Double?
  public var loads: [Load] = []
  public var rootsEqual: Bool?
  public var warnings: [String] = []

  public var isSound: Bool { rootsEqual != false && loads.allSatisfy { $0.streams?.wrong ?? 0 == 0 } }

  public func render(style: Style) -> String {
    func count(_ value: Double) -> String { HumanText.count(Int64(value.rounded())) }
    func decimal(_ value: Double?) -> TextTable.Cell { .init(DevnetStatusDocument.milliseconds(value)) }
    var figures: [(String, Double?)] = [
      ("options quoted", Double(instruments)), ("accounts with ten positions", Double(accounts)),
      ("transactions/s sent to the validators", directPerSecond),
      ("transactions/s through the observer", gatewayPerSecond),
      ("quote updates per processor-second of a validator", quoteUpdatesPerProcessorSecond),
    ]
    var speed = TextTable([
      .init("readers"), .init("cancel p50 ms", .decimal), .init("p99 ms", .decimal), .init("quotes/s", .right),
      .init("observer cores", .decimal), .init("MB", .right),
    ])
    var streams = TextTable([
      .init("readers"), .init("events", .right), .init("lag p50 ms", .decimal), .init("p99 ms", .decimal),
      .init("behind", .right), .init("wrong", .right),
    ])
    for load in loads {
      speed.add([
        .init(load.name), decimal(load.cancel.p50Milliseconds), decimal(load.cancel.p99Milliseconds),
        .init(count(load.quoteUpdatesPerSecond)), decimal(load.observerCores),
        .init("\(load.observerBytes / 1_000_000)"),
      ])
      figures.append(("/v1/instruments replies/s, \(load.name)", load.repliesPerSecond))
      guard let seen = load.streams else { continue }
      streams.add([
        .init(load.name), .init(count(Double(seen.events))), decimal(seen.lag.p50Milliseconds),
        decimal(seen.lag.p99Milliseconds), .init("\(seen.behind)", seen.behind > 0 ? .yellow : nil),
        .init("\(seen.wrong)", seen.wrong > 0 ? .red : nil),
      ])
    }
    var tables = [BenchReport.Line.table(figures.compactMap { name, value in value.map { .init(name, count($0)) } })]
    if !loads.isEmpty { tables.append(speed) }
    if loads.contains(where: { $0.streams != nil }) { tables.append(streams) }
    let notes = warnings.map { style(.yellow, "note: \(printable($0))") + "\n" }.joined()
    return (tables.map { $0.render(style: style) } + (notes.isEmpty ? [] : [notes])).joined(separator: "\n")
  }
}
