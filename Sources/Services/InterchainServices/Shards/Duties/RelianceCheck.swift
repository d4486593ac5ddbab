// SHARD-13: around a succession, an attester replays a segment and compares what the shard has believed with its own node's ledger.

import APIModel
import Clearing
import Client
import Consensus
import Interchain
import Platform
import Primitives
import Segments
import ServiceRuntime
import Shards
import Threshold

struct RelianceCheck {
  private let replay: ReplayRunner = ReplayRunner(isBackground: true, listsClaims: true)
  /// Of the undecided checkpoints that the attester has followed.
  private var reliances: [CheckpointID: AnchorReliance] = [:]
  /// The replayed checkpoint, its claims that the node has not been asked about, and a block among the others that it lacks.
  private var current: (id: CheckpointID, unasked: [AnchorClaim], lacked: Height?)?

  mutating func note(_ reliance: AnchorReliance, of id: CheckpointID) { reliances[id] = reliance }

  mutating func keep(only ids: [CheckpointID]) { reliances = reliances.filter { ids.contains($0.key) } }

  /// Frees the replay's memory.
  mutating func rest() {
    replay.stop()
    current = nil
  }

  /// Whether the checkpoint may be attested. False while that takes more passes; throws if it is refused.
  mutating func permits(_ id: CheckpointID, in view: AnchorView, _ session: ShardSession) async throws -> Bool {
    let anchor = session.anchor.reader
    guard let reliance = reliances[id] else { return false }
    guard reliance.isInDoubt(presentKey: try await anchor.groupKey()) else { return true }
    if current?.id != id {
      guard let outcome = try await replay.outcome(of: id, accepted: view.accepted, history: session.history) else {
        return false
      }
      if case .needsVersion(let version) = outcome, try await anchor.protocolVersion() >= version {
        throw CommandFailure(
          .failed, "checkpoint \(id.number) runs protocol version \(version)", hint: "run the same release as the node")
      }
      // An invalid segment is attested as always, so that a watcher's challenge costs its signers their bonds.
      guard outcome == .valid else { return true }
      current = (id, replay.claims, nil)
    }
    let deadline: Instant = Clock.monotonic + Duration64.second
    while let claim = current?.unasked.last {
      guard Clock.monotonic < deadline else { return false }
      try await confirm(claim, of: id, on: session.anchor)
      current?.unasked.removeLast()
    }
    guard let lacked = current?.lacked, try await !hasHonestAttester(view.checkpoints[id.number], on: anchor) else {
      return true
    }
    // The next attempt may reach another node.
    current = nil
    throw CommandFailure(
      .failed, "checkpoint \(id.number) rests on block \(lacked) of the anchor, which this node lacks",
      hint: "wait for the other validators' attestations, or connect this attester to a node that has the block")
  }

  private mutating func confirm(_ claim: AnchorClaim, of id: CheckpointID, on anchor: AnchorLink) async throws {
    func refusal(_ cause: String) -> CommandFailure {
      CommandFailure(
        .failed, "checkpoint \(id.number) is refused: the shard has taken \(cause) that the anchor never had",
        hint: "a retired group key has signed it; the shard will close, and pay out its last accepted state")
    }
    switch claim {
    case .key(let generation, _):
      let own: ActivatedSuccession? = try await anchor.reader.read([.succession(generation)])[0]
      guard own.map({ AnchorClaim($0.succession) }) == claim else { throw refusal("a group key") }
    case .block(let height, _, _):
      let found = try await OwnBlock(at: height, of: anchor.reader.api)
      if case .lacked = found {
        current?.lacked = height
        return
      }
      guard case .held(let own) = found, let chain = anchor.nodes.chain,
        AnchorClaim(own.proposal.header, chain: chain, stateRoot: own.stateRoot) == claim
      else { throw refusal("a block \(height)") }
    }
  }

  /// A newcomer lacks the blocks before it joined. Of more than f attesters, one is honest and has compared them.
  private func hasHonestAttester(_ record: CheckpointRecord?, on anchor: AnchorReader) async throws -> Bool {
    let members = Set(try await anchor.validators().map(\.publicKey))
    let attesters = record?.attestations.voters ?? []
    return attesters.count { members.contains($0.hex) } > VoteRules(n: members.count).f
  }
}
