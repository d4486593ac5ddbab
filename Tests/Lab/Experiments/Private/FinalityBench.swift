// `novation-lab bench private --dir`: how much a full batch delays ordinary orders on a running devnet.
//
// Orders arrive at one fixed rate throughout. Windows with a batch alternate with equally long ones without, so that a
// drift in the machine's speed affects both alike. Nothing is proven or signed while orders are timed.

public import Benchmarks
import Books
import DevTools
public import Platform
import Primitives
import Sodium
import Wire

public struct FinalityBench: BenchResult, Codable, Sendable {
  public static let standardClients: Int = 32
  public static let standardRate: Double = 200
  public static let standardBatches: Int = 16
  /// More would outlast the nonces of the orders, which are signed beforehand.
  public static let batches: ClosedRange<Int> = 1...32

  public var book: Int
  public var clients: Int
  public var batchBytes: Int
  public var batches: Int
  public var ordersPerSecond: Double
  public var finality: FinalityComparison
  /// Of all validators together.
  public var coresWithBatches: Double
  public var coresWithoutBatches: Double
  /// What makes the figures doubtful.
  public var warnings: [String]

  private struct Window: Sendable {
    let span: Range<Instant>
    let cores: Double

    init(of processes: [Int32], _ body: () async throws -> Void) async throws {
      let (start, meter): (Instant, ProcessorMeter) = (Clock.monotonic, ProcessorMeter(processes))
      try await body()
      span = start..<Clock.monotonic
      cores = meter.cores().others.reduce(0, +)
    }
  }

  /// Allowed for a window beyond the book's spacing: the parts must become final, and the outcome be read.
  private static let slack: Int64 = Duration64.second / 2
  /// With fewer pairs of windows, drawing them again understates the noise.
  private static let pairsMin: Int = 8

  public static func measure(
    _ options: BenchOptions, clients: Int, batches: Int, progress: @escaping @Sendable (String) -> Void
  ) async throws -> FinalityBench {
    let devnet: Devnet = try Devnet(at: options.directory ?? "")
    var options: BenchOptions = options
    options.sockets = devnet.document.nodes.prefix(devnet.validatorCount).map(\.socket)
    options.connections += 1 + clients
    let bench: Bench = try await Bench(options, devnet: devnet, progress: progress)
    let traders: [BenchTrader] = try await bench.fundedTraders()
    let keys: [SigningKey] = traders.suffix(1 + clients).map(\.key)
    let book: BenchBook = try await BenchBook(on: bench, devnet: devnet, member: keys[0], clients: Array(keys[1...]))
    // A node derives its generators for the first batch that it sees.
    progress("warming up with one batch")
    try await book.submit(flaw: .max)

    var phases: BenchPhases = BenchPhases(bench, traders: traders.dropLast(1 + clients))
    let rate: Double = options.rate ?? standardRate
    // Orders for one more window keep a single late batch from outlasting them.
    let length: Int64 = Bench.warmup + Int64(2 * batches + 1) * (BenchBook.terms.spacing + slack)
    let seconds: Double = Double(length) / Double(Duration64.second)
    let plan: LoadPlan = LoadPlan(
      endpoints: bench.network.endpoints, scripts: try await phases.sign(rate * seconds, spare: 2, seconds: seconds),
      pacing: .open(perSecond: rate), seconds: seconds)
    async let load: LoadOutcome = plan.run { _ in }
    let windows: [(loaded: Window, quiet: Window)] = try await alternate(
      book, batches: batches, processes: phases.processes, progress: progress)
    progress("waiting for the last orders")
    let outcome: LoadOutcome = try await load
    return try FinalityBench(book, clients: clients, rate: rate, windows: windows, outcome: outcome)
  }

  /// The last batch is the valid one, and must be committed.
  private static func alternate(
    _ book: BenchBook, batches: Int, processes: [Int32], progress: (String) -> Void
  ) async throws -> [(loaded: Window, quiet: Window)] {
    var windows: [(loaded: Window, quiet: Window)] = []
    try await Task.sleep(for: .nanoseconds(Bench.warmup))
    for number in 1...batches {
      progress("batch \(number) of \(batches)")
      let loaded: Window = try await Window(of: processes) { try await book.submit(flaw: UInt8(batches - number)) }
      progress("pause \(number) of \(batches)")
      let quiet: Window = try await Window(of: processes) { try await Task.sleep(for: .nanoseconds(loaded.span.count)) }
      windows.append((loaded, quiet))
    }
    return windows
  }

  /// An order belongs to the window in which it fell due.
  private init(
    _ book: BenchBook, clients: Int, rate: Double, windows: [(loaded: Window, quiet: Window)], outcome: LoadOutcome
  ) throws(CommandFailure) {
    let end: Instant = outcome.start + Int64(outcome.seconds * Double(Duration64.second))
    let covered: [(loaded: Window, quiet: Window)] = windows.filter { $0.quiet.span.upperBound <= end }
    // Without a warm-up of its own, the load records one latency for each receipt, in the same order.
    let orders: [(due: Instant, latency: Int64)] = zip(outcome.acknowledged, outcome.latencies.values).map {
      ($0.at - $1, $1)
    }
    func latencies(in window: Window) -> [Int64] { orders.filter { window.span.contains($0.due) }.map(\.latency) }
    guard
      let finality = FinalityComparison(
        covered.map { FinalityComparison.Pair(loaded: latencies(in: $0.loaded), quiet: latencies(in: $0.quiet)) })
    else {
      throw CommandFailure(
        .failed, "too few orders became final to compare the windows", hint: "the network is overloaded; lower --rate")
    }
    self.book = Int(book.number)
    self.clients = clients
    self.finality = finality
    (batchBytes, batches, ordersPerSecond) = (book.batch.wireBytes.count, covered.count, rate)
    coresWithBatches = covered.reduce(0) { $0 + $1.loaded.cores } / Double(covered.count)
    coresWithoutBatches = covered.reduce(0) { $0 + $1.quiet.cores } / Double(covered.count)
    warnings = outcome.warnings(of: "orders")
    // These would be the slowest, so leaving them out flatters the figures.
    if outcome.busy + outcome.unknown > 0 { warnings.append("\(outcome.busy + outcome.unknown) orders got no receipt") }
    if outcome.rejected > outcome.sent / 20 { warnings.append("\(outcome.rejected) transactions were rejected") }
    if covered.count < Self.pairsMin { warnings.append("the interval needs at least \(Self.pairsMin) batches") }
    if covered.count < windows.count {
      warnings.append("batches were so late that the orders lasted for only \(covered.count) of \(windows.count)")
    }
  }

  public func render(style: Style) -> String {
    func figure(_ value: Double?) -> String { PrivateBench.rounded(value, places: 2) }
    var table: TextTable = TextTable([
      .init("windows"), .init("orders", .right), .init("p50 ms", .right), .init("p99 ms", .right),
      .init("cores of all nodes", .right),
    ])
    for (name, latency, cores) in [
      ("with a batch", finality.withBatches, coresWithBatches),
      ("without", finality.withoutBatches, coresWithoutBatches),
    ] {
      let figures: [String] = [latency.p50Milliseconds, latency.p99Milliseconds, cores].map(figure)
      table.add(([name, HumanText.count(Int64(latency.samples))] + figures).map { .init($0) })
    }
    var facts: Facts = Facts()
    facts.add("batches", "\(batches) of \(clients) clients, \(HumanText.count(Int64(batchBytes))) bytes each")
    facts.add("orders", "\(PrivateBench.rounded(ordersPerSecond, places: 0)) a second")
    facts.add("p50 ratio", figure(finality.p50Ratio))
    facts.add(
      "p99 ratio",
      "\(figure(finality.p99Ratio)) (90 % interval \(figure(finality.p99RatioLow)) to \(figure(finality.p99RatioHigh)))"
    )
    for warning in warnings { facts.add("warning", .init(warning, .yellow)) }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }
}
