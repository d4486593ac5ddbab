// The routes of an account's order history, and the one that finds a block by its time.

import APIModel
import Clearing
import Execution
import History
import Hummingbird
import Ledger
import Node
import Platform
import Primitives
import Replica
import Storage

struct HistoryRoutes: Sendable {
  let api: APIServer

  private var underlyings: [UnderlyingTerms] { api.underlyings }

  func orders(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let query: OrderQuery = try OrderQuery(request, account: try context.accountID(), underlyings: underlyings)
    let part: HistoryService.Part = query.id == nil && query.clientID == nil ? .accounts : .lookups
    let point: ReadPoint = try await catchUp(with: try ReadOptions(final: request), for: query.account, in: part)
    let (reader, covered): (HistoryReader, HistoryCoverage) = try await api.history.reader()
    return try await offLoop {
      let page = try reader.orders(query)
      return APIResponse.json(
        OrderHistoryDocument(
          account: query.account.hex, orders: page.orders.map { AccountOrderDocument($0, underlyings: underlyings) },
          next: page.next?.description, coverage: try orderCoverage(covered), height: point.height,
          stateRoot: point.stateRoot, consistency: point.consistency))
    }
  }

  /// An order in any state.
  func order(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let (id, options) = (try context.orderID(), try ReadOptions(final: request))
    let point: ReadPoint = try await api.read(options) { $1 }
    try await api.history.reach(point.height, in: .lookups, within: options.timeout)
    let (reader, covered) = try await api.history.reader()
    return try await offLoop {
      let coverage = try orderCoverage(covered)
      guard let order = try reader.order(id) else {
        throw APIError.notFound(
          "there is no order \(id)"
            + (coverage.complete ? "" : ", unless it closed before height \(coverage.fromHeight)"),
          hint: coverage.complete ? "Use the order ID from a receipt." : "Use a node with more history.")
      }
      return APIResponse.json(
        OrderLookupDocument(
          order: AccountOrderDocument(order, underlyings: underlyings), coverage: coverage, height: point.height,
          stateRoot: point.stateRoot, consistency: point.consistency))
    }
  }

  private func orderCoverage(_ covered: HistoryCoverage) throws -> CoverageDocument {
    let isPruned: Bool = covered.first > covered.start + 1
    let oldest: Height = max(covered.first, try api.host.store.firstHeight() ?? 0)
    let time: Timestamp =
      isPruned ? try api.host.store.block(at: oldest)?.timestamp ?? api.host.clock.wall : covered.startTime
    return CoverageDocument(
      complete: covered.isFromGenesis && !isPruned, fromHeight: isPruned ? oldest : covered.first,
      fromTime: ISO8601.format(time))
  }

  /// A binary search of the ledger.
  func height(_ request: Request) async throws -> Response {
    guard let time = try request.time("time")?.time else {
      throw APIError.malformed("time is missing", hint: "Add time=2026-03-25T09:00:00Z.")
    }
    await api.host.flushLedger()
    return try await offLoop {
      let store: LMDBStore = api.host.store
      let head: LedgerHead? = try store.head()
      let first: Height = try api.firstHeightWithEvents()
      let end: Height = max(first, (head?.height ?? 0) + 1)
      let found: Height = try store.firstHeight(since: time, in: first..<end)
      return APIResponse.json(
        HeightDocument(
          time: ISO8601.format(time), found: found < end ? found : nil, first: first,
          firstTime: try store.block(at: first).map { ISO8601.format($0.timestamp) },
          mayBePruned: found == first && first > api.info.genesis.base + 1, height: head?.height ?? 0,
          stateRoot: (head?.stateRoot ?? .zero).hex, consistency: "local"))
    }
  }

  /// Waits until the history has the state that the read must see.
  func catchUp(with options: ReadOptions, for account: AccountID, in part: HistoryService.Part = .accounts)
    async throws -> ReadPoint
  {
    guard !SystemAccount.isReserved(account) else {
      throw APIError.malformed("the house's accounts have no history", hint: "See /v1/events.")
    }
    let point: ReadPoint = try await api.read(options) { replica, point in
      guard replica.clearing.market.portfolios.tables.accounts.contains(AccountKey(account)) else {
        throw APIError.noAccount(account, in: replica.clearing)
      }
      return point
    }
    try await api.history.reach(point.height, in: part, within: options.timeout)
    return point
  }
}

extension ReadOptions {
  /// For a read of the history, which holds only final blocks.
  init(final request: Request) throws(APIError) {
    try self.init(request)
    if consistency == .speculative { consistency = .local }
  }
}
