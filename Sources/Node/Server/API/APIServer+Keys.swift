// GET /v1/keys.

import APIModel
import ChainModel
import CommitteeKey
import Execution
import Hummingbird
import Ledger
import Node
import Primitives
import Replica
import Threshold
import Wire

extension APIServer {
  /// Each costs the reading of a block.
  private static let committeeProofsMax: Int = 16

  /// What the replica's loop copies for the answer. Thousands of successions are turned into text on another thread.
  private struct KeyHistory: Sendable {
    let schedule: KeySchedule
    /// The generation that the client has.
    let known: Int
    /// One entry for each later generation.
    let certified: [CertifiedSuccession?]
    let coinKey: ThresholdKey?
    let sealingKey: ThresholdKey?
    let point: ReadPoint
  }

  func keys(_ request: Request) async throws -> Response {
    let (after, from) = try Self.startOfSuccessions(in: request)
    let history = try await read(try ReadOptions(request)) { replica, point in
      let schedule = replica.keySchedule
      let known = max(after, from.map { schedule.generation(of: $0) ?? schedule.successions.count } ?? 0)
      let certified = schedule.successions.dropFirst(known).map {
        replica.system.tables.certifiedSuccessions[GenerationKey($0.succession.generation)]
      }
      return KeyHistory(
        schedule: schedule, known: known, certified: certified, coinKey: replica.coinKey,
        sealingKey: replica.system.sealingKeys.active, point: point)
    }
    let document = try await offLoop { [store = host.store] in
      Self.document(of: history, proofs: CommitteeProofs(in: store))
    }
    return APIResponse.json(document)
  }

  private static func startOfSuccessions(in request: Request) throws(APIError) -> (after: Int, from: PublicKey?) {
    let query = request.uri.queryParameters
    guard let after = UInt32(query["after"] ?? "0") else {
      throw .malformed("after is not a generation", hint: "Use a whole number. The first group key is generation 0.")
    }
    guard let text = query["from"] else { return (Int(after), nil) }
    guard let key = PublicKey(hex: String(text)) else {
      throw .malformed("from is not a group key", hint: "Give its 64 hexadecimal digits.")
    }
    return (Int(after), key)
  }

  private static func document(of history: KeyHistory, proofs: CommitteeProofs) -> KeysDocument {
    var document = KeysDocument(
      history.schedule, after: history.known, coinKey: history.coinKey, sealingKey: history.sealingKey,
      at: history.point)
    for (place, certified) in history.certified.enumerated() {
      document.successions[place].certified = certified.map { Hex.encode($0.wireBytes) }
    }
    for place in document.successions.indices.suffix(committeeProofsMax) {
      // The rest of the document does not depend on old blocks.
      let proof = try? proofs.proof(for: document.successions[place].generation)
      document.successions[place].committeeProof = proof.map { Hex.encode($0.wireBytes) }
    }
    return document
  }
}

extension KeySchedule {
  /// Nil for a key that the chain has never had.
  fileprivate func generation(of key: PublicKey) -> Int? {
    key == active?.groupKey ? successions.count : successions.lastIndex { $0.succession.oldKey == key }
  }
}
