// Makes an owner's claim on request. The accepted records are brought up to date only when somebody asks.

import Primitives
import Segments
package import Shards
import Synchronization

package final class ClaimDesk: Sendable {
  package enum Basis: Sendable {
    case none(reason: String)
    case accepted(CheckpointID)
    case payouts(PayoutTree)
  }

  static let nothingToClaim: String = "nothing to claim"

  private let archive: ShardArchive
  private let executor: BlockingExecutor = BlockingExecutor("claims")
  private let basis: Mutex<Basis> = Mutex(.none(reason: "this archive does not follow the anchor now"))
  private let state: Mutex<ShardState?> = Mutex(nil)

  package init(_ archive: ShardArchive) { self.archive = archive }

  package func publish(_ basis: Basis) { self.basis.withLock { $0 = basis } }

  /// A `.claim` or an `.exit`; nil if the owner has neither.
  func claim(for owner: AccountID) async throws(ArchiveFault) -> ShardAction? {
    try await withTaskExecutorPreference(executor) { await make(for: owner) }.get()
  }

  private func make(for owner: AccountID) async -> Result<ShardAction?, ArchiveFault> {
    switch basis.withLock({ $0 }) {
    case .none(let reason): return .failure(ArchiveFault(reason))
    case .payouts(let tree): return .success(tree.claim(for: owner).map(ShardAction.exit))
    case .accepted(let id):
      // The error may name local paths, which are not for the public.
      guard let current: ShardState = try? archive.state(at: id, from: state.withLock { $0 }) else {
        return .failure(ArchiveFault("the accepted state is not available yet"))
      }
      state.withLock { $0 = current }
      return .success(current.records.claim(for: owner, under: current.checkpoint).map(ShardAction.claim))
    }
  }
}
