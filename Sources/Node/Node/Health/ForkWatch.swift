// FORK-1: has one claim of finality judged at a time, and saves the first evidence of a fork in the node's home.

import Consensus
import Dispatch
import Ledger
import NIOCore
import Platform
import Primitives
import Replica
import Sodium

/// Confined to its loop.
public final class ForkWatch: @unchecked Sendable {
  /// How the warning begins.
  public static let prefix: String = "the chain has forked"
  private static let fileBytesMax: Int = 4 << 20

  private let path: String
  private let store: any LedgerStore
  private let loop: any EventLoop
  private let queue: DispatchQueue = DispatchQueue(label: "novation.fork-watch")
  private var isJudging: Bool = false
  /// It lasts, also across restarts, for as long as the file of the evidence is there at the start.
  private(set) var warning: String?

  /// The file is named after the chain, so that a resumed chain does not inherit the warning.
  init(home: String, chain: Digest, store: any LedgerStore, loop: any EventLoop) {
    path = "\(home)/fork-\(chain.hex.prefix(8)).json"
    self.store = store
    self.loop = loop
    if let bytes = try? FileAccess.read(path, limit: Self.fileBytesMax) {
      warning = JSONText.parse(ForkEvidence.self, bytes).map { Self.warning($0, kept: "are in \(path)") }
    }
  }

  func check(_ replica: inout Replica) {
    guard warning == nil, !isJudging, let claim = replica.takeFinalityClaim() else { return }
    let judge = ForkJudge(
      store: store, uncommitted: replica.uncommittedFinalBlocks, committee: replica.committee, scheme: .ed25519)
    isJudging = true
    queue.async { [self] in
      let found = judge.evidence(in: claim).map(save)
      loop.execute { [self] in (isJudging, warning) = (false, found) }
    }
  }

  /// Returns when no claim is being judged. Call it before the loop ends.
  func drain() async {
    await withCheckedContinuation { (caller: CheckedContinuation<Void, Never>) in queue.async { caller.resume() } }
  }

  /// Returns the warning.
  private func save(_ evidence: ForkEvidence) -> String {
    do {
      try FileAccess.write(Array((JSONText.render(evidence) + "\n").utf8), to: path, mode: 0o600)
      return Self.warning(evidence, kept: "are in \(path)")
    } catch {
      return Self.warning(evidence, kept: "could not be saved (\(error))")
    }
  }

  private static func warning(_ evidence: ForkEvidence, kept: String) -> String {
    "\(prefix): a quorum has certified block \(evidence.theirs.block.prefix(16)), which conflicts with this node's final "
      + "block at height \(evidence.height), and both certificates \(kept); validators' keys were copied or stolen, so "
      + "stop all payouts, and see \"Two final histories\" in docs/recovery.md"
  }
}
