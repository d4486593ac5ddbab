// Connects a `ProbeSchedule` to the node's clocks, lane and probe file (DSR-1 of docs/spec/operations/reliability.md).

import Clearing
import Consensus
import Execution
public import NIOCore
import Platform
import Primitives
public import Reliability
import Replica
import Sodium

/// Confined to the host's loop.
public final class ProbeDriver {
  /// Changes wait this long for the file, so that a probe and its result usually share a write.
  private static let saveDelay: Int64 = 200 * Duration64.millisecond

  /// Called once for each second since the start, when its result is definite.
  public var onResult: (ProbeResult) -> Void = { _ in }
  private weak var host: ReplicaHost?
  private var schedule: ProbeSchedule
  private let file: ProbeFile
  private let uptime: UptimeWatch
  private let loop: any EventLoop
  private let probeTimer: LoopTimer
  private let saveTimer: LoopTimer
  private var view: View = 0

  /// Reads the results of earlier runs from `file`.
  init(file: ProbeFile, uptime: UptimeWatch, heartbeat: Int64, loop: any EventLoop) {
    let saved: ProbeLog = file.load()
    let now: Instant = Clock.sinceBoot
    schedule = ProbeSchedule(
      recorder: ProbeRecorder(saved: saved, at: now, wall: Clock.wall), heartbeat: heartbeat,
      seed: SecureRandom.uint64(), at: now)
    self.file = file
    self.uptime = uptime
    self.loop = loop
    probeTimer = LoopTimer(loop: loop)
    saveTimer = LoopTimer(loop: loop)
    probeTimer.action = { [weak self] in self?.tick() }
    saveTimer.action = { [weak self] in self?.save() }
  }

  /// A snapshot of the last day's results, which any thread may summarise.
  public var log: ProbeLog { schedule.recorder.log(at: Clock.sinceBoot) }

  /// A snapshot of the last day's seconds as an observer (DSR-11).
  public var uptimeLog: ProbeLog { uptime.log }

  /// Whether clients' transactions are being finalised.
  public var isBusy: Bool { schedule.isBusy(at: Clock.sinceBoot) }

  /// False on a chain of protocol version 1, where the results come from the lane's other traffic.
  public var sendsProbes: Bool { host?.rules.skipsProbes ?? false }

  func start(on host: ReplicaHost) {
    self.host = host
    tick()
  }

  func stop() {
    host = nil
    probeTimer.cancel()
    saveTimer.cancel()
  }

  /// Writes all results at once, including those that earlier writes failed to save. For a node that is stopping.
  public func saveAll() -> EventLoopFuture<Void> {
    let results: ProbeLog = log
    let saved = results.isEmpty ? loop.makeSucceededVoidFuture() : file.save(.everything, of: results)
    return EventLoopFuture.andAllComplete([saved, uptime.saveAll(on: loop)], on: loop)
  }

  // MARK: What the host observes

  func sealed(_ sequence: UInt64) { schedule.sealed(sequence, at: Clock.sinceBoot) }

  func refused(_ ticket: UInt64) { schedule.refused(ticket) }

  func changedCommittee() { schedule.changedCommittee() }

  func note(view current: View) {
    guard current != view else { return }
    view = current
    schedule.enteredView(at: Clock.sinceBoot)
  }

  func finalized(_ traffic: BlockTraffic) {
    guard let host else { return }
    schedule.finalized(
      through: traffic.ownSequence, probes: traffic.probeTickets, hasClientTransactions: traffic.hasClientTransactions,
      at: Clock.sinceBoot, conditions(of: host))
    publish()
  }

  // MARK: Timers

  private func tick() {
    guard let host else { return }
    let now: Instant = Clock.sinceBoot
    schedule.recorder.followWallClock(Clock.wall, at: now)
    var conditions = conditions(of: host)
    conditions.isMarketClosed = !host.withReplica { host.market.report($0, host).isOpen }
    uptime.tick(on: host, conditions)
    schedule.tick(at: now, conditions) {
      let bytes: [UInt8] = ProbeMarker.encode(number: SecureRandom.uint64())
      return host.submitProbe(
        bytes,
        TransactionInput(
          hash: TransactionCheck.hash(of: bytes), transaction: nil, signatureValid: false, rules: host.rules))
    }
    publish()
    probeTimer.fire(by: Clock.monotonic + (schedule.nextInstant - Clock.sinceBoot))
  }

  private func conditions(of host: ReplicaHost) -> ProbeSchedule.Conditions {
    host.withReplica { (replica: inout Replica) -> ProbeSchedule.Conditions in
      var conditions: ProbeSchedule.Conditions = ProbeSchedule.Conditions()
      conditions.isValidator = replica.index != nil
      conditions.validators = replica.committee.n
      conditions.leader = Int(replica.consensus.leader)
      conditions.sendsProbes = host.rules.skipsProbes
      conditions.acceptsOrders = host.isStarted && replica.laneAccepts(transactionBytes: ProbeMarker.size)
      conditions.isCurrent = host.isInQuorum(replica) && !replica.isBehind
      return conditions
    }
  }

  private func publish() {
    for result in schedule.recorder.takeSettled() { onResult(result) }
    if schedule.recorder.hasChange { saveTimer.fire(by: Clock.monotonic + Self.saveDelay) }
  }

  private func save() {
    guard file.isReady else { return saveTimer.fire(by: Clock.monotonic + Self.saveDelay) }
    if let change: ProbeRecorder.Change = schedule.recorder.takeChange() { file.save(change, of: log) }
  }
}
