// One run of a regime on a devnet of real processes (TUNE-6; docs/spec/protocol/tuning.md). It replays the script that the simulator
// would run: delays through `LinkProxy`, stalls and crashes by signals, and orders through the load generator.

import Benchmarks
import Client
import DevTools
import FoundationEssentials
import Glibc
import Node
import PeerProxy
import Platform
import Primitives
import Simulator
import Tuning

struct RealTrial: Sendable {
  /// A guarded model needs its first round trips, two seconds of measurements and three equal choices.
  static let warmUp: Instant = 6 * Duration64.second
  private static let connections: Int = 192

  let script: TrialScript
  /// Nil for the heuristic.
  let model: TuningModel?
  /// Reserved for the validators, one each.
  let ports: [UInt16]
  /// Created and removed by the run.
  let directory: String
  let seed: UInt64

  func run() async throws -> TrialRecord {
    guard let links: LinkProxy = LinkProxy(ports: ports, seed: seed) else {
      throw DevnetError("no TCP port is free on 127.0.0.1; stop other networks, or raise `ulimit -n`")
    }
    defer {
      links.stop()
      try? FileManager.default.removeItem(atPath: directory)
    }
    var options: DevnetOptions = DevnetOptions()
    (options.validators, options.seed, options.ports) = (ports.count, seed, ports)
    (options.tuning, options.tuningModel) = (model == nil ? .heuristic : .learned, model)
    options.peers = ports.indices.map(links.peers(of:))
    var devnet: Devnet = try Devnet.create(at: directory, options: options)
    devnet.program = try ProductExecutable.path()
    do {
      // Before the start, so that no node measures links that are faster than the regime's.
      if case .enter(let environment)? = script.steps.first?.step { Self.setDelays(environment, links) }
      try devnet.startAll()
      try await devnet.waitReady(timeoutSeconds: 60) { _ in }
      let result = try await measure(devnet, links)
      await discard(devnet)
      return result
    } catch {
      await discard(devnet)
      throw error
    }
  }

  /// The nodes hold nothing worth a clean stop, and one may be paused.
  private func discard(_ devnet: Devnet) async {
    for node in ports.indices { devnet.signal(SIGKILL, node) }
    await devnet.stopAll()
  }

  private func measure(_ devnet: Devnet, _ links: LinkProxy) async throws -> TrialRecord {
    let orders: [(at: Instant, actions: Int)] = script.steps.compactMap {
      if case .order(_, let actions) = $0.step { ($0.at, actions) } else { nil }
    }
    let plan: LoadPlan = try await plan(orders, devnet)
    // Not a child task: the generator cannot be cancelled, and an interrupt should not wait for it.
    let load: Task<LoadOutcome, any Error> = Task { try await plan.run { _ in } }
    var record = try await play(on: devnet, links)
    record.answers = try await load.value.answers
    record.orders = orders.map(\.at)
    return record
  }

  /// A connection's transactions are signed in advance, so all have the regime's largest number of actions.
  private func plan(_ orders: [(at: Instant, actions: Int)], _ devnet: Devnet) async throws -> LoadPlan {
    var options: BenchOptions = BenchOptions()
    options.sockets = (0..<script.hostsWithClients).map(devnet.layout.socket)
    options.custodian = devnet.layout.keys.path(of: DevnetLayout.custodian)
    (options.connections, options.seed) = (Self.connections, seed)
    let bench: Bench = try await Bench(options, devnet: devnet) { _ in }
    var phases: BenchPhases = BenchPhases(bench, traders: try await bench.fundedTraders())
    let seconds: Double = Double(script.end - Self.warmUp) / Double(Duration64.second)
    let scripts: [LoadScript] = try await phases.sign(
      Double(2 * orders.count), spare: 4, size: orders.map(\.actions).max() ?? 1, seconds: seconds)
    return LoadPlan(
      endpoints: bench.network.endpoints, scripts: scripts, pacing: .scheduled(orders.map(\.at)), seconds: seconds,
      warmup: Self.warmUp)
  }

  // MARK: Faults

  private enum Action {
    case step(TrialScript.Step)
    case resume(node: Int)
    case restore(Int, Int)
    /// The warm-up is over.
    case begin
  }

  /// The script without its orders, and with the end of each episode as an action of its own.
  private var actions: [(at: Instant, action: Action)] {
    let actions: [(at: Instant, action: Action)] = script.steps.flatMap {
      (time: Instant, step: TrialScript.Step) -> [(at: Instant, action: Action)] in
      switch step {
      case .order, .move: []
      case .stall(let node, let end): [(time, .step(step)), (end, .resume(node: node))]
      case .retransmit(let from, let to, let end): [(time, .step(step)), (end, .restore(from, to))]
      case .enter, .disconnect, .reconnect, .sample: [(time, .step(step))]
      }
    }
    return (actions + [(Self.warmUp, .begin)]).sorted { $0.at < $1.at }
  }

  /// Returns the processor time and the guards' share after the warm-up.
  private func play(on devnet: Devnet, _ links: LinkProxy) async throws -> TrialRecord {
    let start: Instant = Clock.monotonic
    let pids: [Int32] = ports.indices.compactMap(devnet.pid(of:))
    var (first, last): ([Int64], [Int64]) = ([], pids.map { _ in 0 })
    /// A process that was killed keeps its last reading.
    func readProcessors() { last = zip(pids, last).map { max(ProcessFigures.processorTime(of: $0), $1) } }
    return try await withThrowingTaskGroup(of: (Instant, Bool?).self) { guards in
      for (time, action) in actions {
        try await Task.sleep(for: .nanoseconds(max(0, start + time - Clock.monotonic)))
        readProcessors()
        switch action {
        case .begin: first = last
        case .step(.sample):
          for node in 0..<script.hostsWithClients { guards.addTask { (time, await Self.isGuarded(node, devnet)) } }
        default: perform(action, devnet, links)
        }
      }
      try await Task.sleep(for: .nanoseconds(max(0, start + script.end - Clock.monotonic)))
      readProcessors()
      var record = TrialRecord(processorTime: zip(last, first).reduce(0) { $0 + $1.0 - $1.1 })
      for try await case (let time, let isGuarded?) in guards { record.guards.append((time, isGuarded)) }
      return record
    }
  }

  private func perform(_ action: Action, _ devnet: Devnet, _ links: LinkProxy) {
    switch action {
    case .step(.enter(let environment)):
      Self.setDelays(environment, links)
      if environment.disturbance == .crashed { devnet.signal(SIGKILL, ports.count - 1) }
    case .step(.stall(let node, _)): devnet.signal(SIGSTOP, node)
    case .resume(let node): devnet.signal(SIGCONT, node)
    case .step(.retransmit(let from, let to, _)): links.silence(from, to)
    case .restore(let from, let to): links.restore(from, to)
    case .step(.disconnect(let node)): links.disconnect(node)
    case .step(.reconnect(let node)): for peer in ports.indices { links.restore(node, peer) }
    case .step, .begin: break
    }
  }

  private static func setDelays(_ environment: Environment, _ links: LinkProxy) {
    for one in 0..<environment.validators {
      var lag: Instant = 0
      if case .late(let delay) = environment.disturbance, one == environment.validators - 1 { lag = delay }
      // The proxy's jitter is uniform, and gets the mean of the simulator's.
      for other in 0..<one {
        links.delay(one, other, by: environment.latencies[one][other] + lag, jitter: 2 * environment.jitter)
      }
    }
  }

  /// Nil if the node does not answer.
  private static func isGuarded(_ node: Int, _ devnet: Devnet) async -> Bool? {
    struct Status: Decodable {
      struct Guard: Decodable { let remainingSeconds: Int64? }
      let `guard`: Guard?
    }
    let client: HTTPClient = HTTPClient(socket: devnet.layout.socket(node))
    defer { client.close() }
    guard let reply = try? await client.send(.get("/v1/tuning"), timeout: .seconds(2)), reply.status == 200 else {
      return nil
    }
    return JSONText.parse(Status.self, reply.body).map { $0.guard?.remainingSeconds != nil }
  }
}
