// GET /v1/keys.

import APIModel
import ChainModel
import CommitteeKey
import Execution
import Hummingbird
import Node
import Primitives
import Replica
import Threshold
import Wire

extension APIServer {
  /// Each costs the reading of a block.
  private static let committeeProofsMax: Int = 16

  func keys(_ request: Request) async throws -> Response {
    var document: KeysDocument = try await read(try ReadOptions(request)) { replica, point in
      KeysDocument(
        replica.keySchedule, coinKey: replica.coinKey, sealingKey: replica.system.sealingKeys.active, at: point)
    }
    let proofs = try CommitteeProofs(in: host.store)
    for place in document.successions.indices.suffix(Self.committeeProofsMax) {
      let proof: CommitteeProof? = try proofs.proof(for: document.successions[place].generation)
      document.successions[place].committeeProof = proof.map { Hex.encode($0.wireBytes) }
    }
    return APIResponse.json(document)
  }
}
