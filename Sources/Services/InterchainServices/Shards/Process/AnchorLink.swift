// A service's transactions on the anchor.

import Clearing
import Client
import Platform
import Primitives
import ServiceRuntime
import Shards
import Synchronization

final class AnchorLink: Sendable {
  struct Refusal: Error, CustomStringConvertible {
    let code: RejectionCode?
    let description: String
  }

  /// A transaction cannot execute later than this after it was signed.
  static let lifetimeSeconds: Int64 = 5

  let nodes: NodePool
  let reader: AnchorReader
  private let key: any KeyHolder
  /// Read again after a failure, because the anchor may have resumed under a new genesis.
  private let chain: Mutex<Digest?> = Mutex(nil)

  init(nodes: NodePool, key: any KeyHolder) {
    self.nodes = nodes
    reader = AnchorReader { nodes.api }
    self.key = key
  }

  var publicKey: PublicKey { key.publicKey }

  /// Waits for finality. False if the action was no longer needed.
  func send(_ action: ShardAction) async throws -> Bool {
    let result: NodeAPI.Submission = await reader.api.submit(
      action.request, chain: try await chainID(), key: key, timeoutSeconds: Self.lifetimeSeconds)
    if let height = result.height { reader.saw(height) }
    guard let failure = result.failure else { return true }
    let overtaken: [RejectionCode] = [.alreadyVoted, .alreadyDecided, .alreadyRelayed, .alreadyExists, .nothingToClaim]
    if result.rejection.map(overtaken.contains) == true { return false }
    chain.withLock { $0 = nil }
    throw Refusal(code: result.rejection, description: failure.code == .failed ? failure.description : failure.message)
  }

  private func chainID() async throws -> Digest {
    if let known = chain.withLock({ $0 }) { return known }
    let id: Digest = try await reader.api.chainID(timeout: .seconds(10))
    chain.withLock { $0 = id }
    return id
  }
}
