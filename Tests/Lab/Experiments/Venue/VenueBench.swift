// `bench venue`: a full option chain that two makers requote, takers with positions, and readers behind an observer.

import APIModel
public import Benchmarks
import Client
import DevTools
import Platform
import Primitives

public struct VenueBench {
  /// In the order in which they run.
  public enum Phase: String, CaseIterable, Sendable {
    /// Single orders at saturation: sent to the validators, and through the observer.
    case gateway
    /// The venue's load without readers.
    case unread
    /// With subscribers of everything.
    case subscribers
    /// With subscribers of one expiry each: as many, and ten times as many.
    case expiries
    /// With four clients that read all instruments ten times a second.
    case pollers
    /// With four that read the observer's own state as fast as they can.
    case instruments
    /// The makers alone, as fast as they can.
    case quotes
  }

  private static let accounts: Int = 2_000
  private static let subscribers: Int = 50
  private static let pollers: Int = 4
  private static let cancelPause: Int64 = 25 * Duration64.millisecond
  private static let pollPause: Int64 = 100 * Duration64.millisecond

  private let bench: Bench
  private let chain: VenueChain
  private let observer: (socket: LoadEndpoint, listener: LoadEndpoint)
  /// The validators, then the observer.
  private let processes: [Int32]
  private var traders: VenueTraders
  private var report: VenueReport

  /// - Parameter percent: scales the accounts and the subscribers down.
  public static func measure(
    _ phases: Set<Phase>, percent: Int, _ options: BenchOptions, progress: @escaping @Sendable (String) -> Void
  ) async throws -> VenueReport {
    let devnet = try Devnet(at: options.directory ?? "")
    let nodes = devnet.document.nodes.prefix(devnet.validatorCount + 1)
    let processes = nodes.indices.filter(devnet.isRunning).compactMap(devnet.pid)
    guard nodes.count > devnet.validatorCount, processes.count == nodes.count, let observer = nodes.last,
      let port = observer.url?.split(separator: ":").last.flatMap({ Int($0) })
    else {
      throw CommandFailure(
        .failed, "a venue needs a running devnet with an observer and trading listeners",
        hint: "start one with `novation devnet up --observers 1 --trading --dir D`")
    }
    func bench(on sockets: [String]) async throws -> Bench {
      var options = options
      options.sockets = sockets
      return try await Bench(options, devnet: devnet, progress: progress)
    }
    let direct = try await bench(on: nodes.dropLast().map(\.socket))
    var report = VenueReport(instruments: 0, accounts: 0)
    if phases.contains(.gateway) {
      report.directPerSecond = try await saturate(direct, &report)
      report.gatewayPerSecond = try await saturate(try await bench(on: [observer.socket]), &report)
    }
    if phases != [.gateway] {
      let authority = try Bench.key(at: devnet.layout.keys.path(of: DevnetLayout.authority), of: "listing authority")
      let chain = try await VenueChain(on: direct, authority: authority)
      (report.instruments, report.accounts) = (chain.markets.count, accounts * percent / 100)
      var venue = VenueBench(
        bench: direct, chain: chain, observer: (.unix(path: observer.socket), .loopback(port: port)),
        processes: processes, traders: VenueTraders(direct, markets: chain.markets, accounts: report.accounts),
        report: report)
      try await venue.run(phases, subscribers: max(1, subscribers * percent / 100))
      report = venue.report
    }
    report.rootsEqual = await devnet.statusDocument().agreement?.rootsEqual
    return report
  }

  private static func saturate(_ bench: Bench, _ report: inout VenueReport) async throws -> Double {
    var phases = BenchPhases(bench, traders: try await bench.fundedTraders())
    let load = try await phases.saturate(size: 1)
    try await phases.cancelAll()
    report.warnings += phases.warnings
    return load.transactionsPerSecond
  }

  private mutating func run(_ phases: Set<Phase>, subscribers: Int) async throws {
    try await bench.fund(traders.accounts)
    try await send("first quotes", try traders.withdrawQuotes())
    try await send("first quotes", try traders.quotes(rounds: 1))
    try await send("opening positions", try traders.openings())
    if phases.contains(.unread) { try await load("none") }
    if phases.contains(.subscribers) {
      try await load("\(subscribers) subscribers", series: Array(repeating: nil, count: subscribers))
    }
    for count in phases.contains(.expiries) ? [subscribers, 10 * subscribers] : [] {
      try await load("\(count) of one expiry", series: (0..<count).map { chain.series[$0 % chain.series.count] })
    }
    if phases.contains(.pollers) { try await load("4 pollers", polling: .single(pause: Self.pollPause)) }
    if phases.contains(.instruments) { try await load("4 pollers without pause", polling: .closed) }
    if phases.contains(.quotes) { try await saturateQuotes() }
    try await send("withdrawing quotes", try traders.withdrawQuotes())
  }

  private var height: Height {
    get async throws {
      try await NodeAPI(socket: bench.network.sockets[0]).progress(timeout: .seconds(10)).height
    }
  }

  private func plan(_ scripts: [LoadScript], _ pacing: Pacing, to endpoint: LoadEndpoint? = nil) -> LoadPlan {
    LoadPlan(
      endpoints: endpoint.map { [$0] } ?? bench.network.endpoints, scripts: scripts, pacing: pacing,
      seconds: bench.options.seconds, warmup: Bench.warmup, processes: processes)
  }

  private func reporter(_ name: String) -> @Sendable (Int) -> Void {
    bench.progress(name)
    return { [progress = bench.progress] in progress("\(name): \(HumanText.count(Int64($0))) replies") }
  }

  /// Sends the scripts to their ends, unmeasured.
  private func send(_ name: String, _ scripts: [LoadScript]) async throws {
    let plan = LoadPlan(endpoints: bench.network.endpoints, scripts: scripts, pacing: .closed, seconds: 120)
    let outcome = try await plan.run(progress: reporter(name))
    let failed = outcome.sent - outcome.acknowledged.count + outcome.rejected
    guard failed == 0 else { throw CommandFailure(.failed, "\(name): \(failed) transactions did not execute") }
  }

  private mutating func load(_ name: String, series: [String?] = [], polling: Pacing? = nil) async throws {
    let seconds = Int(bench.options.seconds.rounded(.up)) + 2
    let (placing, cancelling) = try traders.cancels(count: seconds * Int(Duration64.second / Self.cancelPause))
    try await send("placing orders", [placing])
    let makers = plan(try traders.quotes(rounds: seconds), .open(perSecond: traders.makerTransactionsPerSecond))
    let takers = plan(
      try traders.takerOrders(count: seconds * Int(VenueTraders.takerOrdersPerSecond)),
      .open(perSecond: VenueTraders.takerOrdersPerSecond))
    let cancels = plan([cancelling], .single(pause: Self.cancelPause), to: observer.listener)
    var poll = LoadScript()
    poll.repeats = true
    // Waiting for a quorum would keep four clients from loading the observer.
    if case .closed = polling {
      poll.add(get: "/v1/instruments?consistency=local")
    } else {
      poll.add(get: "/v1/instruments")
    }
    let pollers = polling.map { plan(Array(repeating: poll, count: Self.pollers), $0, to: observer.socket) }

    let start = try await height
    try await reach(start)
    let audience = try StreamAudience(of: observer.listener, after: start, series: series)
    let progress = reporter("readers: \(name)")
    async let (quoting, taking) = (makers.run { _ in }, takers.run(progress: progress))
    async let (timing, reading) = (cancels.run { _ in }, pollers?.run { _ in })
    let (quoted, taken, cancelled, polled): (LoadOutcome, LoadOutcome, LoadOutcome, LoadOutcome?)
    do {
      ((quoted, taken), (cancelled, polled)) = try await ((quoting, taking), (timing, reading))
    } catch {
      await audience.finish(at: 0)
      throw error
    }

    var load = VenueReport.Load(
      name: name, startSeconds: Double(quoted.start - bench.began) / Double(Duration64.second),
      cancel: LatencySummary(cancelled.latencies), quoteUpdatesPerSecond: Double(quoted.actions) / quoted.seconds,
      takerOrdersPerSecond: taken.finalsPerSecond, validatorCores: quoted.processCores.dropLast().reduce(0, +),
      observerCores: quoted.processCores.last ?? 0,
      observerBytes: processes.last.flatMap(ProcessFigures.anonymousBytes) ?? 0,
      repliesPerSecond: polled?.finalsPerSecond)
    let receipts = quoted.acknowledged + taken.acknowledged
    if series.isEmpty {
      await audience.finish(at: 0)
    } else {
      bench.progress("comparing the streams with the ledger")
      load.streams = try await audience.audit(
        through: receipts.map(\.height).max() ?? start, against: bench.network.endpoints[0],
        receipts: Dictionary(
          receipts.filter { $0.at >= quoted.start }.map { ($0.height, $0.at) }, uniquingKeysWith: min))
    }
    report.loads.append(load)
    for (who, outcome) in [("makers", quoted), ("takers", taken), ("cancels", cancelled), ("pollers", polled)] {
      if let outcome { note(outcome, of: "\(name), \(who)") }
    }
  }

  /// Waits until the observer has the block.
  private func reach(_ height: Height) async throws {
    guard case .unix(let path) = observer.socket else { return }
    let read = RequestPath("oracle").with("consistency", "causal").with("atLeast", "\(height)")
    _ = try await NodeAPI(socket: path).read(OracleDocument.self, at: read, timeout: .seconds(30))
  }

  private mutating func saturateQuotes() async throws {
    bench.progress("signing quotes")
    let scripts = try traders.quotes(rounds: min(600, 20 * Int(bench.options.seconds + 2)))
    let outcome = try await plan(scripts, .closed).run(progress: reporter("quotes"))
    let cores = outcome.processCores.dropLast().reduce(0, +) / Double(processes.count - 1)
    report.quoteUpdatesPerProcessorSecond = Double(outcome.actions) / outcome.seconds / max(cores, 0.001)
    note(outcome, of: "quotes")
  }

  private mutating func note(_ outcome: LoadOutcome, of name: String) {
    report.warnings += outcome.warnings(of: name)
    let counts = [
      "requests were refused as busy": outcome.busy, "requests got no answer": outcome.unknown,
      "transactions were rejected": outcome.rejected, "orders were rejected": outcome.refusedOrders,
    ]
    report.warnings += counts.filter { $0.value > 0 }.map { "\(name): \($0.value) \($0.key)" }.sorted()
  }
}
