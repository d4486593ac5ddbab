// `GET /v1/accounts/{id}/risk`, which the account's screen and its page show. Many of them ask every second, so the replica's
// loop only copies the account, and everything else is computed on other threads.

import APIModel
import Clearing
import History
import Hummingbird
import Ledger
import Node
import Platform
import Primitives
import Replica

final class AccountRiskRoute: Sendable {
  /// What one visit to the replica's loop brings back.
  private struct Reading: Sendable {
    let valuation: AccountValuation
    let underlyings: [UnderlyingTerms]
    let point: ReadPoint
    let readAt: Timestamp
    let outlook: OutlookCache.Lookup
  }

  /// A history index that is further behind than this is not waited for, and the answer has no `profit`.
  private static let historyPatience: Int64 = 200 * Duration64.millisecond

  private let api: APIServer
  private let outlooks: OutlookCache

  init(_ api: APIServer, restFactor: Int64) {
    self.api = api
    outlooks = OutlookCache(restFactor: restFactor)
  }

  func answer(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    try await present(try context.accountID(), try ReadOptions(final: request)) { APIResponse.json($0) }
  }

  /// Makes the account's document and calls `body` with it, away from the listener's thread, which also carries orders. A
  /// remote client is charged for that time.
  func present(_ id: AccountID, _ options: ReadOptions, _ body: (AccountRiskDocument) -> Response) async throws
    -> Response
  {
    guard !id.isReserved || id.isPool else {
      throw APIError.malformed("the house's accounts have no margin", hint: "See /v1/accounts/\(id.hex).")
    }
    let height = try await api.read(options) { replica, point in
      guard replica.clearing.market.portfolios.find(id) != nil else {
        throw APIError.noAccount(id, in: replica.clearing)
      }
      return point.height
    }
    var hasHistory = false
    if !id.isReserved { hasHistory = (try? await api.history.reach(height, within: Self.historyPatience)) != nil }

    let (profits, profitFound) = AsyncStream.makeStream(of: RealisedProfit.self)
    let reading = try await read(id, consistency: options.consistency, profit: hasHistory ? profitFound : nil)
    var profit: RealisedProfit?
    if hasHistory { profit = await profits.first { _ in true } }
    let outlook = await outlooks.answer(to: reading.outlook)

    let (response, spent) = try await offLoop {
      let began = Clock.threadTime
      let response = body(
        AccountRiskDocument(
          reading.valuation, profit: profit, outlook: outlook, underlyings: reading.underlyings, at: reading.point,
          now: reading.readAt))
      return (response, Clock.threadTime - began)
    }
    try await ReadBudget.current?.rest(afterScanning: spent)
    return response
  }

  /// Reads the final state, and has `profit` answered by the history at the same height.
  private func read(_ id: AccountID, consistency: ReadConsistency, profit: AsyncStream<RealisedProfit>.Continuation?)
    async throws -> Reading
  {
    try await api.host.readLocal { [api, outlooks] replica in
      guard let valuation = replica.valuation(of: id) else { throw APIError.noAccount(id, in: replica.clearing) }
      let point = ReadPoint(replica.point(consistency))
      if let profit {
        api.history.read(at: point.height) { found in
          if case .success(let (reader, coverage)) = found, let totals = try? reader.profit(of: id) {
            profit.yield(RealisedProfit(totals: totals, since: coverage.isFromGenesis ? nil : coverage.startTime))
          }
          profit.finish()
        }
      }
      let outlook = outlooks.lookUp(OutlookBasis(valuation), at: point.height) { replica.clearing.portfolio(of: id) }
      return Reading(
        valuation: valuation, underlyings: replica.clearing.terms.underlyings, point: point,
        readAt: api.host.clock.wall, outlook: outlook)
    }
  }
}

/// What the history knows of an account's P&L.
struct RealisedProfit: Sendable {
  let totals: AccountProfit
  /// Nil if the totals count from the genesis.
  let since: Timestamp?
}
