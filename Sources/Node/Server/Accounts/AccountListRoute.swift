// `GET /v1/accounts`. Margins can be computed only on the replica's loop, so it does that in short slices between its turns.

import APIModel
import Clearing
import Hummingbird
import HummingbirdCore
import Node
import Platform
import Primitives
import Replica
import Synchronization

/// Each listener has its own, so the dashboard's visitors cannot hold up an operator.
final class AccountListRoute: Sendable {
  private static let limits: ClosedRange<Int> = 1...1_000
  private static let defaultLimit: Int = 200
  private static let sliceNanoseconds: Int64 = 2 * Duration64.millisecond
  private static let scansMax: Int = 4

  private let api: APIServer
  private let scans: Atomic<Int> = Atomic(0)
  private let rankings: AccountRankings = AccountRankings()

  init(_ api: APIServer) { self.api = api }

  func answer(_ request: Request) async throws -> Response {
    let (options, query) = (try ReadOptions(request), request.uri.queryParameters)
    guard let limit = query["limit"].map({ Int($0) }) ?? Self.defaultLimit, Self.limits.contains(limit) else {
      throw APIError.malformed("limit is out of range", hint: "Use 1 to \(Self.limits.upperBound).")
    }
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

  /// Blocks go on between slices. The rests leave the loop at least half of its time, however many scans run.
  private func opened(from first: Int, limit: Int, _ options: ReadOptions) async throws -> AccountPage {
    defer { scans.subtract(1, ordering: .relaxed) }
    guard scans.add(1, ordering: .relaxed).newValue <= Self.scansMax else { throw APIError.busy }
    var last = try await slice(from: first, limit: limit, options)
    var page = AccountPage(accounts: last.accounts, fromHeight: last.point.height, point: last.point)
    // The first slice has waited for the consistency, and final state only gets newer.
    var later = options
    if later.consistency != .speculative { later.consistency = .local }
    while let next = last.next, page.accounts.count < limit {
      try await Task.sleep(for: .nanoseconds(Self.sliceNanoseconds * Int64(2 * scans.load(ordering: .relaxed) - 1)))
      last = try await slice(from: next, limit: limit - page.accounts.count, later)
      page.accounts += last.accounts
    }
    (page.point.height, page.point.stateRoot) = (last.point.height, last.point.stateRoot)
    page.next = last.next.map { String($0) }
    return page
  }

  /// Without the house's own accounts. `next` is nil at the end.
  private func slice(
    from first: Int, limit: Int, _ options: ReadOptions
  ) async throws -> (accounts: [AccountSummary], next: Int?, point: ReadPoint) {
    try await api.read(options) { replica, point in
      let deadline = Clock.monotonic + Self.sliceNanoseconds
      var (accounts, number) = ([AccountSummary](), first)
      while let account = replica.accountSummary(number) {
        if !account.id.isReserved || account.id.isPool {
          let isLate = !accounts.isEmpty && Clock.monotonic > deadline
          if isLate || accounts.count == limit { return (accounts, number, point) }
          accounts.append(account)
        }
        number += 1
      }
      return (accounts, nil, point)
    }
  }
}
