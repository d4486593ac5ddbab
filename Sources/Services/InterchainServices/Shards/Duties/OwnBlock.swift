// A block as a service's own node has it, against which the service holds what others claim.

import APIModel
import Client
import Platform
import Primitives

enum OwnBlock {
  case held(RawBlock)
  /// The node has pruned it, or began with a later state.
  case lacked
  case notReached

  /// Throws only if the node cannot be reached.
  init(at height: Height, of node: NodeAPI) async throws(CommandFailure) {
    do {
      let block = try await node.rawBlocks(from: height, limit: 1, timeout: .seconds(10)).blocks.first
      self = block.map(Self.held) ?? .notReached
    } catch {
      guard error.code != .unreachable else { throw error }
      self = .lacked
    }
  }
}
