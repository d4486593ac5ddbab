// GET /v1/keys.

import APIModel
import CommitteeKey
import Execution
import Hummingbird
import Replica
import Threshold

extension APIServer {
  func keys(_ request: Request) async throws -> Response {
    APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        KeysDocument(
          replica.keySchedule, coinKey: replica.coinKey, sealingKey: replica.system.sealingKeys.active, at: point)
      })
  }
}
