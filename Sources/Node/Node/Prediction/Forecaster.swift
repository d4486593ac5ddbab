// Predicts this validator's finality off the loop, and compares each minute's prediction with the probes that follow (DSR-3;
// docs/spec/operations/reliability.md).

import Consensus
import Gossip
import Governance
import NIOCore
import Platform
import Primitives
public import Reliability
import Replica
import Tuning

/// Confined to its loop, except for `current`.
public final class Forecaster: @unchecked Sendable {
  /// A forecast answers requests for this long, or for twenty times as long as it took. Requests therefore cannot keep more than
  /// a twentieth of a core busy.
  private static let freshness: Instant = 2 * Duration64.second
  private static let restFactor: Int64 = 20
  /// For this long, the measured seconds may reach back to the node's start.
  private static let startSpan: Instant = 30 * Duration64.second

  /// Renewed every minute on a validator that has measured its links.
  public private(set) var latest: FinalityForecast?
  public private(set) var errors: PredictionErrors = PredictionErrors()
  var meter: WorkMeter

  private weak var host: ReplicaHost?
  private let loop: any EventLoop
  private let timer: LoopTimer
  private let started: Instant = Clock.monotonic
  private var freshUntil: Instant = .min
  private var running: EventLoopFuture<FinalityForecast?>?

  init(validators: Int, loop: any EventLoop) {
    self.loop = loop
    meter = WorkMeter(validators: validators, at: Clock.monotonic)
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.tick() }
  }

  func start(on host: ReplicaHost) {
    self.host = host
    tick()
  }

  func stop() {
    host = nil
    timer.cancel()
  }

  /// Lanes and names are those of the former committee.
  func changedCommittee(validators: Int) {
    meter = WorkMeter(validators: validators, at: Clock.monotonic)
    (latest, freshUntil) = (nil, .min)
  }

  /// A recent forecast, from any thread. Nil on an observer, in a committee that is too large, and before any link is measured.
  public func current() async -> FinalityForecast? {
    (try? await loop.flatSubmit { [self] in forecast() }.get()) ?? nil
  }

  private func tick() {
    guard let host else { return }
    let now: Instant = Clock.monotonic
    meter.beginSecond(at: now)
    timer.fire(by: now + Duration64.second)
    errors.judge(at: Self.second) { host.probes.log.sentLatencies(in: $0) }
    guard running == nil, errors.wantsPrediction(at: Self.second),
      host.replica.linkSeconds(at: now).count == LinkReport.samplesMax
    else { return }
    forecast().whenSuccess { [self] (forecast: FinalityForecast?) in
      if let forecast { errors.freeze(forecast.now?.latency, at: Self.second) }
    }
  }

  private static var second: UnixSecond { Clock.wall / Duration64.second }

  private func forecast() -> EventLoopFuture<FinalityForecast?> {
    if let running { return running }
    let began: Instant = Clock.monotonic
    guard began >= freshUntil else { return loop.makeSucceededFuture(latest) }
    guard let input: ForecastInput = input(at: began) else { return loop.makeSucceededFuture(nil) }
    let result: EventLoopFuture<FinalityForecast?> = loop.makeFutureWithTask { FinalityForecast(input) }.map {
      [self] (forecast: FinalityForecast?) in
      let now: Instant = Clock.monotonic
      (latest, running) = (forecast, nil)
      if forecast != nil { freshUntil = now + max(Self.freshness, Self.restFactor * (now - began)) }
      return forecast
    }
    running = result
    return result
  }

  private func input(at now: Instant) -> ForecastInput? {
    guard let host else { return nil }
    let described: ForecastInput? = host.withReplica { (replica: inout Replica) -> ForecastInput? in
      guard let own: ValidatorIndex = replica.index else { return nil }
      let committee: Committee = replica.committee
      var input: ForecastInput = ForecastInput(
        names: replica.members.map(\.name), own: Int(own),
        leaders: (0..<committee.n).map { Int(committee.leader(of: View($0))) }, seconds: replica.linkSeconds(at: now))
      input.pacing = Self.pacing(replica.settings, committee.protocolRules)
      let tuner = replica.tuner
      input.passedOver = Set((0..<committee.n).filter { tuner.isPassedOver(ValidatorIndex($0), at: now) })
      return input
    }
    guard var input: ForecastInput = described else { return nil }
    input.down = Set(input.names.indices.filter { !host.isConnected($0) })
    if now - started < Self.startSpan { input.dropSecondsOfStart() }
    input.local = meter.localTimes
    input.traffic = meter.traffic(at: now)
    return input
  }

  private static func pacing(_ settings: ReplicaSettings, _ rules: ProtocolRules) -> ForecastInput.Pacing {
    var pacing: ForecastInput.Pacing = ForecastInput.Pacing()
    pacing.heartbeat = settings.consensus.heartbeat
    (pacing.delayMin, pacing.delayMax) = (settings.consensus.delayMin, settings.consensus.delayMax)
    (pacing.sealDelayMin, pacing.sealDelayMax) = (settings.lanes.sealDelay, settings.lanes.sealDelayMax)
    (pacing.pause, pacing.leaderWaitMax) = (settings.minimumBlockInterval, BlockInterval.leaderWaitMax)
    if !rules.gathersObservations { pacing.gatherTime = 0 }
    return pacing
  }
}
