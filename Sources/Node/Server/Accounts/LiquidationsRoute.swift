// `GET /v1/liquidations`. A crash can put a hundred thousand accounts into liquidation, and that is just when bidders read the list.

import APIModel
import Clearing
import Hummingbird
import Node
import Primitives
import Replica

struct LiquidationsRoute: Sendable {
  private static let defaultLimit: Int = 1_000

  private let walk: AccountWalk<LiquidationView, (total: Int, funds: FundsView)>

  init(_ api: APIServer) {
    walk = AccountWalk(api) { replica, number in
      replica.liquidation(from: number)
    } summary: { [host = api.host] replica in
      (replica.clearing.defaults.count, replica.clearing.funds(required: host.stressLoss(replica)))
    }
  }

  func answer(_ request: Request) async throws -> Response {
    let options = try ReadOptions(request)
    let limit = try request.accountsLimit(default: Self.defaultLimit)
    let cursor = request.uri.queryParameters["cursor"] ?? "0"
    guard let first = UInt32(cursor) else { throw APIError.badCursor(cursor) }
    return try await offLoop {
      let page = try await walk.page(from: Int(first), limit: limit, options)
      return APIResponse.json(
        LiquidationsDocument(
          page.rows.sorted { $0.account < $1.account }, of: page.summary.total, next: page.next.map { String($0) },
          page.summary.funds, at: page.point))
    }
  }
}
