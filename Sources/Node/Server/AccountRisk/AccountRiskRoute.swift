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

  /// An account with more positions and orders than this is large.
  private static let smallItemsMax: Int = 64

  private let api: APIServer
  /// Small accounts have a thread of their own, so that their outlooks never wait for those of market makers.
  private let smallOutlooks: OutlookCache
  private let largeOutlooks: OutlookCache

  init(_ api: APIServer, restFactor: Int64) {
    self.api = api
    smallOutlooks = OutlookCache(restFactor: restFactor)
    largeOutlooks = OutlookCache(restFactor: restFactor)
  }

  func answer(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    try await present(try context.accountID(), try ReadOptions(final: request)) { APIResponse.json($0) }
  }

  /// Makes the account's document and calls `body` with it, away from the listener's thread, which also carries orders. A
  /// remote client is charged for that time.
  func present(_ id: AccountID, _ options: ReadOptions, _ body: (AccountRiskDocument) -> Response) async throws
    -> Response
  {
    let height = try await api.read(options) { replica, point in
      guard replica.clearing.market.portfolios.find(id) != nil else {
        throw APIError.noAccount(id, in: replica.clearing)
      }
      return point.height
    }
    guard !id.isReserved || id.isPool else {
      throw APIError.malformed("the house's accounts have no margin", hint: "See /v1/accounts/\(id.hex).")
    }
    var hasHistory = false
    if !id.isReserved { hasHistory = (try? await api.history.reach(height, within: Self.historyPatience)) != nil }

    let (profits, profitFound) = AsyncStream.makeStream(of: RealisedProfit.self)
    let reading = try await read(id, consistency: options.consistency, profit: hasHistory ? profitFound : nil)
    var profit: RealisedProfit?
    if hasHistory { profit = await profits.first { _ in true } }
    let outlook = await outlooks(for: reading.valuation).answer(to: reading.outlook)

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

  private func outlooks(for account: AccountValuation) -> OutlookCache {
    account.view.positions.count + account.view.orders.count > Self.smallItemsMax ? largeOutlooks : smallOutlooks
  }

  /// Reads the final state, and has `profit` answered by the history at the same height.
  private func read(_ id: AccountID, consistency: ReadConsistency, profit: AsyncStream<RealisedProfit>.Continuation?)
    async throws -> Reading
  {
    try await api.host.readLocal { [self] replica in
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
      let outlook = outlooks(for: valuation).lookUp(OutlookBasis(valuation), at: point.height) {
        replica.clearing.portfolio(of: id)
      }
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
