// GET /v1/keys.

import Hummingbird
import Primitives
import Replica
import Sodium
import Threshold

extension APIServer {
  func keys(_ request: Request) async throws -> Response {
    APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in KeysDocument(replica.keySchedule, at: point) })
  }
}
