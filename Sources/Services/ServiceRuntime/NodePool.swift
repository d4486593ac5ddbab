// The configured nodes of one network: probes them all, picks a live one, and keeps the chain's time.

import APIModel
public import Client
import Logging
import Platform
public import Primitives
import ServiceKit
import Synchronization

public final class NodePool: Sendable {
  private struct State {
    var choice: NodeChoice
    /// One for each node, so that a fallback cannot set the time while another node is in use.
    var clocks: [ChainClock]

    var clock: ChainClock { clocks[choice.current] }
  }

  private static let probeInterval: Duration = .milliseconds(700)
  /// While the node is away, or the clock is not calibrated.
  private static let quickProbeInterval: Duration = .milliseconds(200)
  private static let chainInterval: Instant = 5 * Duration64.second
  private static let probeTimeout: Duration = .seconds(2)

  /// In the log and the metrics, such as "anchor".
  public let name: String
  /// In order of preference.
  public let nodes: [NodeAPI]
  private let state: Mutex<State>

  public init(_ name: String, _ first: NodeAPI, fallbacks: [NodeAPI] = []) {
    self.name = name
    nodes = [first] + fallbacks
    state = Mutex(State(choice: NodeChoice(count: nodes.count), clocks: nodes.map { _ in ChainClock() }))
  }

  /// The best node at this moment. It signs by `signingTime`.
  public var api: NodeAPI {
    var api = nodes[state.withLock { $0.choice.current }]
    api.now = { self.signingTime }
    return api
  }

  public var now: Timestamp { state.withLock { $0.clock.time(wall: Clock.wall, at: Clock.sinceBoot) } }

  public var signingTime: Timestamp { state.withLock { $0.clock.signingTime(wall: Clock.wall, at: Clock.sinceBoot) } }

  /// Whether `now` is known to be within seconds of the chain's time.
  public var isCalibrated: Bool { state.withLock { $0.clock.isCalibrated } }

  /// Nil until a node has answered. It changes when the network resumes under a new genesis.
  public var chain: Digest? { state.withLock { $0.choice.chain } }

  /// False until a node has answered, and while none does. Its view may still be stale.
  public var isAnswering: Bool {
    switch condition {
    case .live, .stale: true
    case .silent, nil: false
    }
  }

  var condition: NodeChoice.Condition? { state.withLock { $0.choice.conditions[$0.choice.current] } }

  /// Whether more probes would tell `--check` nothing new.
  var isSettled: Bool {
    state.withLock { !$0.choice.conditions.contains(nil) } && (isCalibrated || condition != .live)
  }

  /// Runs until the task is cancelled.
  func monitor(_ health: ServiceHealth) async {
    await withDiscardingTaskGroup { group in
      for index in nodes.indices { group.addTask { await self.monitor(index, health) } }
    }
  }

  private func monitor(_ index: Int, _ health: ServiceHealth) async {
    var chain: Digest?
    var chainExpiry: Instant = 0
    while true {
      // Behind a proxy, or while this process was paused, a node can resume under a new genesis without a failed probe.
      if Clock.monotonic >= chainExpiry {
        chain = nil
        chainExpiry = Clock.monotonic + Self.chainInterval
        // If the address led to a wrong node and has been corrected, a connection that is kept alive would hide that for ever.
        if health.obstacle != nil { nodes[index].client.close() }
      }
      let (probe, time) = await Self.probe(nodes[index], chain: &chain)
      guard !Task.isCancelled else { return }
      note(probe, time: time, of: index, health)
      let isKnown = time != nil && state.withLock { $0.clocks[index].isCalibrated }
      try? await Task.sleep(for: isKnown ? Self.probeInterval : Self.quickProbeInterval)
    }
  }

  /// `chain` is read again after a failure, because the node may come back with another genesis.
  private static func probe(_ api: NodeAPI, chain: inout Digest?) async -> (NodeChoice.Probe, Timestamp?) {
    do throws(CommandFailure) {
      let known = if let chain { chain } else { try await api.chainID(timeout: probeTimeout) }
      let head = try await api.head(timeout: probeTimeout)
      chain = known
      return (.current(chain: known, height: head.height), head.time)
    } catch {
      chain = nil
      return (error.code == .unreachable ? .silent(error.message) : .refused(error.message), nil)
    }
  }

  private func note(_ probe: NodeChoice.Probe, time: Timestamp?, of index: Int, _ health: ServiceHealth) {
    state.withLock { state in
      let before = state.choice
      state.choice.note(probe, of: index, at: Clock.monotonic)
      let choice = state.choice
      if choice.chain != before.chain { state.clocks = nodes.map { _ in ChainClock() } }
      if let time, choice.conditions[index] == .live { state.clocks[index].note(blockTime: time, at: Clock.sinceBoot) }
      report(choice, to: health)
      report(clockError: state.clock.error(wall: Clock.wall, at: Clock.sinceBoot), to: health)
      guard choice.current != before.current else { return }
      health.log.notice("\(name): now using \(nodes[choice.current].client.endpoint)")
      // A request to a frozen node would hold up the work until its timeout.
      if before.conditions[before.current] != .live || index == before.current {
        nodes[before.current].client.interrupt()
      }
    }
  }

  private func report(_ choice: NodeChoice, to health: ServiceHealth) {
    let hasLive = choice.conditions[choice.current] == .live
    for (node, condition) in zip(nodes, choice.conditions) {
      let subject = nodes.count == 1 ? name : "\(name) at \(node.client.endpoint)"
      switch condition {
      case nil: break
      case .live: health.clear(subject)
      case .silent(let why): health.report(subject, hasLive ? .fallback : .node, "no answer", detail: why)
      case .stale(let why): health.report(subject, hasLive ? .fallback : .stale, "its view is stale", detail: why)
      }
    }
  }

  private func report(clockError: Int64?, to health: ServiceHealth) {
    let subject = "clock against \(name)"
    guard let clockError else { return health.clear(subject) }
    let amount = "\(clockError.magnitude / UInt64(Duration64.second)) s \(clockError < 0 ? "behind" : "ahead of")"
    health.report(
      subject, .clock, "this machine's clock is \(amount) the chain", detail: "using the chain's time; check NTP")
  }

  static func render(_ pools: [NodePool], into text: inout PrometheusText) {
    var live: [(labels: [(String, String)], value: Double)] = []
    var skews = live
    for pool in pools {
      let (choice, clock) = pool.state.withLock { ($0.choice, $0.clock) }
      for (node, condition) in zip(pool.nodes, choice.conditions) {
        live.append(([("network", pool.name), ("node", "\(node.client.endpoint)")], condition == .live ? 1 : 0))
      }
      guard let skew = clock.skew(wall: Clock.wall, at: Clock.sinceBoot) else { continue }
      skews.append(([("network", pool.name)], Double(skew) / 1e9))
    }
    text.add(
      .gauge("novation_service_node_live", "1 while the node answers with the newest state, by `network` and `node`."),
      live)
    text.add(
      .gauge(
        "novation_service_clock_skew_seconds",
        "This machine's time less the chain's, by `network`; too high by up to a second."), skews)
  }
}
