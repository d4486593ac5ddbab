// Follows the chain for a running node, and restarts the node when its rotation needs the other key.

import Clearing
import Governance
public import Logging
import Platform
public import Primitives
import Replica

public struct RotationWatch: Sendable {
  private static let interval: Duration = .milliseconds(200)
  /// A network that has lost no more than one validator makes a block within a few views.
  private static let stallAfter: Int64 = 20 * Duration64.second

  private let host: ReplicaHost
  private let setup: NodeSetup
  private let key: PublicKey
  private let record: RotationRecord
  private let log: Logger

  /// - Parameter key: The identity key with which the node runs.
  public init(host: ReplicaHost, setup: NodeSetup, key: PublicKey, log: Logger) {
    self.host = host
    self.setup = setup
    self.key = key
    record = RotationRecord(home: setup.configuration.node.home)
    self.log = log
  }

  /// Returns true once the node has to start again with its other key, and false when the task is cancelled.
  public func waitForChangeOfKey() async -> Bool {
    // The home is read only while a rotation may be under way, so that any other node leaves its disk alone.
    var isUnderWay = true
    var lastProblem: String?
    while (try? await Task.sleep(for: Self.interval)) != nil {
      do {
        if !isUnderWay { isUnderWay = try await host.readSpeculative { isAsked(in: &$0) } }
        guard isUnderWay else { continue }
        switch try await advance() {
        case .restart: return true
        case .rest: isUnderWay = false
        case .watch: break
        }
      } catch {
        if lastProblem != "\(error)" { log.error("cannot rotate the identity key", metadata: ["reason": "\(error)"]) }
        lastProblem = "\(error)"
      }
    }
    return false
  }

  private enum Next { case rest, watch, restart }

  private func advance() async throws -> Next {
    guard let plan = try setup.rotationPlan() else { return .rest }
    var progress = try record.progress(of: plan)
    if let step = try await step(after: progress, of: plan) {
      try record.save(step, of: plan)
      progress = step
      if step.stage == .inForce {
        log.notice("the next identity key has the seat", metadata: ["key": "\(plan.next.hex)"])
      }
    }
    // This does not depend on a new step, because an error may have ended the pass that saved one.
    let wanted = try setup.loadIdentityFile().file.publicKey
    guard wanted == key else {
      log.notice(
        wanted == plan.next ? "restarting with the next identity key" : "restarting with the former identity key",
        metadata: ["key": "\(wanted.hex)", "height": "\(progress?.height ?? 0)"])
      return .restart
    }
    if progress?.stage == .inForce { ParkedFiles(home: setup.configuration.node.home).discard(except: nil) }
    return progress?.stage == .handingOver ? .watch : .rest
  }

  private func step(after progress: RotationProgress?, of plan: RotationPlan) async throws -> RotationProgress? {
    guard host.isConfirmed else { return RotationSighting.unconfirmed.step(after: progress) }
    return try await host.readSpeculative { look(at: $0, for: plan) }.step(after: progress)
  }

  /// Whether a decided change replaces this node's key, or one has done so. It only reads, but `inout` saves a copy of the replica.
  private func isAsked(in replica: inout Replica) -> Bool {
    let changes = replica.clearing.changes
    if changes.contains(where: { $0.record.approvedAt != nil && $0.record.change.rotation?.former == key }) {
      return true
    }
    guard replica.index == nil else { return false }
    let outcomes = replica.clearing.changeOutcomes
    return outcomes.contains { $0.change.rotation?.former == key }
  }

  private func look(at replica: Replica, for plan: RotationPlan) -> RotationSighting {
    let change = state(of: plan, in: replica)
    let canSpare = change == .running && SeatSurvey(replica, host).canSpareOwnSeat
    let patience = max(Self.stallAfter, 8 * setup.configuration.consensus.heartbeat)
    return RotationSighting(
      change, height: replica.finalHeight, canSpareFormerKey: canSpare, isStalled: host.sinceLastBlock >= patience)
  }

  /// The state may be ahead of the final blocks, so the start of the resharing and the hand-over are checked against those.
  private func state(of plan: RotationPlan, in replica: Replica) -> RotationSighting.Change {
    if replica.members.contains(where: { $0.key == plan.next }) { return .inForce }
    let validators = replica.clearing.validators
    if validators.contains(where: { $0.key == plan.next }) { return .imminent }
    let decided = replica.clearing.changes.map(\.record).filter { $0.approvedAt != nil }
    let own = decided.first { $0.change.newKey == plan.next && $0.change.rotatesInPlace(among: validators) }
    guard let own, own.change.subject == plan.former else { return .idle }
    guard let start = own.scheduledAt else { return decided.contains { $0.scheduledAt != nil } ? .idle : .imminent }
    return start <= replica.finalHeight ? .running : .imminent
  }
}
