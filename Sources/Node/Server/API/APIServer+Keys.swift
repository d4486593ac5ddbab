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
    let recent = document.successions.indices.suffix(Self.committeeProofsMax)
    let generations = recent.map { document.successions[$0].generation }
    // The rest of the document does not depend on old blocks.
    let found: [CommitteeProof?] = try await offLoop { [store = host.store] in
      let proofs = generations.isEmpty ? nil : try? CommitteeProofs(in: store)
      return generations.map { try? proofs?.proof(for: $0) }
    }
    for (place, proof) in zip(recent, found) {
      document.successions[place].committeeProof = proof.map { Hex.encode($0.wireBytes) }
    }
    return APIResponse.json(document)
  }
}
