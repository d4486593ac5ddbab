// `GET /v1/accounts/{id}/risk`, which the account's screen and its page show. Many of them ask every second, so the replica's
// loop does little more than for a plain read of the account. Greeks, the outlook and the text are left to other threads.

import APIModel
import Clearing
import HTTPServing
import History
import Hummingbird
import Networking
import Node
import Platform
import Primitives
import Replica

final class AccountRiskRoute: Sendable {
  /// What the visit to the replica's loop brings back.
  private struct Reading: Sendable {
    let valuation: AccountValuation
    let fundings: [FundingView]
    let standing: AccountStanding
    let countdown: ExpiryCountdown?
    let underlyings: [UnderlyingTerms]
    let point: ReadPoint
    let readAt: Timestamp
    /// A new outlook is due, but the client has another one pending.
    let lacksTurn: Bool
  }

  /// An account with more positions and orders than this is large.
  private static let smallItemsMax: Int = 64

  private let api: APIServer
  private let isOn: Bool
  private let demand: OutlookDemand = OutlookDemand()
  /// Small accounts have a thread of their own, so that their outlooks never wait for those of market makers.
  private let smallOutlooks: OutlookWorker
  private let largeOutlooks: OutlookWorker
  /// Each read makes the history index write to its disk, so it is asked only when the account has changed.
  private let profits: AccountCache<RealisedProfit> = AccountCache(
    pendingMax: 256, patienceForFirst: 500 * Duration64.millisecond
  ) { $0.hasSameHoldings(as: $1) }

  init(_ api: APIServer, isOn: Bool, restFactor: Int64) {
    self.api = api
    self.isOn = isOn
    smallOutlooks = OutlookWorker(restFactor: restFactor, demand: demand)
    largeOutlooks = OutlookWorker(restFactor: restFactor, demand: demand)
  }

  func answer(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    guard isOn else {
      throw APIError(
        .forbidden, "operatorOnly", "this node does not show accounts' risk over TCP",
        hint: "Its operator can set account_page = \"on\" under [api].")
    }
    return try await present(try context.accountID(), try ReadOptions(final: request)) { APIResponse.json($0) }
  }

  /// Makes the account's document and calls `body` with it, away from the listener's thread, which also carries orders. A
  /// remote client is charged for that time, and waits first if it is in debt.
  func present<Shown>(_ id: AccountID, _ options: ReadOptions, _ body: (AccountRiskDocument) -> Shown) async throws
    -> Shown
  {
    let allowance = ReadBudget.current
    try await allowance?.rest(afterScanning: 0)
    demand.beginRequest(for: id)
    defer { demand.endRequest(for: id, isAnswered: !Task.isCancelled) }
    let (reading, outlook) = try await readWithOutlook(id, options)
    let profit = await profits.answer(for: reading.standing, since: Clock.monotonic)
    try Task.checkCancellation()
    return try await offLoop {
      let began = Clock.threadTime
      defer { allowance?.charge(scanning: Clock.threadTime - began) }
      return body(
        AccountRiskDocument(
          reading.valuation, fundings: reading.fundings, countdown: reading.countdown,
          profit: profit?.isOutdated == false ? profit?.value : nil,
          outlook: outlook, underlyings: reading.underlyings, at: reading.point, now: reading.readAt))
    }
  }

  private func outlooks(for account: AccountValuation) -> OutlookWorker {
    account.view.positions.count + account.view.orders.count > Self.smallItemsMax ? largeOutlooks : smallOutlooks
  }

  /// A client that has another account's outlook pending waits for its end, and then reads this account again.
  private func readWithOutlook(_ id: AccountID, _ options: ReadOptions) async throws
    -> (Reading, OutlookWorker.Cache.Answer?)
  {
    let allowance = ReadBudget.current
    // Only the trading listener knows who is behind a proxy. Everybody on the socket counts as one client.
    let address = (allowance as? ClientAllowance)?.client ?? HTTPConnection.current?.peer ?? .unspecified
    let client = address.client
    let first = try await api.read(options) { [self] replica, point in
      try read(id, from: &replica, at: point, allowance: allowance) { $0.turn(of: client) }
    }
    let began = Clock.monotonic
    let worker = outlooks(for: first.valuation)
    let outlook = await worker.answer(for: first.standing, since: began)
    guard first.lacksTurn, outlook?.isOutdated != false,
      let turn = try await worker.awaitTurn(of: client, having: outlook, since: began)
    else { return (first, outlook) }
    let second = try await api.read(options) { [self] replica, point in
      try read(id, from: &replica, at: point, allowance: allowance) { _ in turn }
    }
    return (second, await outlooks(for: second.valuation).answer(for: second.standing, since: began))
  }

  /// On the replica's loop, at the final state. It starts the slow figures that are due.
  private func read(
    _ id: AccountID, from replica: inout Replica, at point: ReadPoint, allowance: (any ReadAllowance)?,
    takeTurn: (OutlookWorker) -> OutlookWorker.Turn?
  ) throws -> Reading {
    guard let valuation = replica.valuation(of: id) else {
      guard replica.account(id) != nil else { throw APIError.noAccount(id, in: replica.clearing) }
      throw APIError.malformed("the house's accounts have no margin", hint: "See /v1/accounts/\(id.hex).")
    }
    let now = api.host.clock.wall
    let countdown = ExpiryCountdown(of: id, in: replica.clearing, now: now)
    let standing = AccountStanding(valuation, nextExpiry: countdown?.expiry, at: point.height)
    let worker = outlooks(for: valuation)
    let hasTurn = worker.renew(
      for: standing, allowance: allowance, takeTurn: { takeTurn(worker) }, copy: { replica.clearing.portfolio(of: id) })
    if !id.isReserved {
      profits.renew(for: standing) { deliver in
        api.history.startAndRead(at: point.height) { deliver(try? RealisedProfit(of: id, in: $0.get())) }
      }
    }
    return Reading(
      valuation: valuation, fundings: replica.clearing.fundings(), standing: standing, countdown: countdown,
      underlyings: replica.clearing.terms.underlyings,
      point: point, readAt: now, lacksTurn: !hasTurn)
  }
}

/// What the history knows of an account's P&L.
struct RealisedProfit: Sendable {
  let totals: AccountProfit
  /// Nil if the totals count from the genesis.
  let since: Timestamp?

  fileprivate init(of id: AccountID, in history: (reader: HistoryReader, coverage: HistoryCoverage)) throws {
    totals = try history.reader.profit(of: id)
    since = history.coverage.isFromGenesis ? nil : history.coverage.startTime
  }
}
