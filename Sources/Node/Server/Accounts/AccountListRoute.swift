// `GET /v1/accounts`: every account but the house's own, by age or by the use of its margin.

import APIModel
import Clearing
import Hummingbird
import HummingbirdCore
import Node
import Platform
import Primitives
import Replica

/// Each listener has its own, so the dashboard's visitors cannot hold up an operator.
final class AccountListRoute: Sendable {
  private static let defaultLimit: Int = 200
  private static let walksMax: Int = 4

  private let walk: AccountWalk<AccountSummary, Void>
  private let rankings: AccountRankings = AccountRankings()

  init(_ api: APIServer) {
    walk = AccountWalk(api, walksMax: Self.walksMax) { replica, number in
      replica.accountSummary(number).map { (!$0.id.isReserved || $0.id.isPool ? $0 : nil, number + 1) }
    } summary: { _ in
    }
  }

  func answer(_ request: Request) async throws -> Response {
    let (options, query) = (try ReadOptions(request), request.uri.queryParameters)
    let limit = try request.accountsLimit(default: Self.defaultLimit)
    let sort = query["sort"] ?? "opened"
    guard let order = TypedName.match(sort, in: ["opened", "marginUse"]) else {
      throw APIError.malformed("sort \"\(sort.prefix(40))\" is unknown", hint: "Use opened or marginUse.")
    }
    return try await offLoop {
      let page: AccountPage
      // A cursor continues in its own order.
      if let cursor = query["cursor"] {
        if let number = UInt32(cursor) {
          page = try await opened(from: Int(number), limit: limit, options)
        } else {
          page = try await rankings.page(at: cursor, limit: limit)
        }
      } else if order == "opened" {
        page = try await opened(from: 0, limit: limit, options)
      } else {
        var all = try await opened(from: 0, limit: .max, options)
        all.accounts.sort { $0.usesMoreMargin(than: $1) }
        page = await rankings.firstPage(of: all, limit: limit)
      }
      return APIResponse.json(AccountListDocument(page))
    }
  }

  private func opened(from first: Int, limit: Int, _ options: ReadOptions) async throws -> AccountPage {
    let page = try await walk.page(from: first, limit: limit, options)
    return AccountPage(
      accounts: page.rows, fromHeight: page.fromHeight, point: page.point, next: page.next.map { String($0) })
  }
}
