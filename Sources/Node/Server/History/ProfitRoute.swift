// `GET /v1/accounts/{id}/pnl`: an account's P&L since its history began, or for a period.

import APIModel
import Clearing
import Execution
import HTTPTypes
import History
import Hummingbird
import Ledger
import Node
import Primitives
import Replica
import Storage

/// An account in the engine's final state, and the history at exactly that height.
struct PresentAccount: Sendable {
  let view: AccountView
  let point: ReadPoint
  let marketTime: Timestamp
  let reader: HistoryReader
  let covered: HistoryCoverage
}

struct ProfitRoute: Sendable {
  let api: APIServer

  private var market: MarketGenesis { api.info.genesis.market }

  func answer(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let account: AccountID = try context.accountID()
    let options: ReadOptions = try ReadOptions(final: request)
    if let period = try RequestedPeriod(request) { return try await answer(for: period, of: account, options) }
    var cursor: InstrumentID?
    if let text = request.uri.queryParameters["cursor"] {
      guard let raw = UInt64(text) else { throw APIError.badCursor(text) }
      cursor = InstrumentID(raw: raw)
    }
    let document = try await read(account, options) { [cursor] present in
      try ProfitDocument(present, cursor: cursor, underlyings: api.underlyings)
    }
    return APIResponse.json(document)
  }

  /// HISTORY-7. Only the present books are read while the history waits. The past ones follow from them on another thread.
  private func answer(for period: RequestedPeriod, of account: AccountID, _ options: ReadOptions) async throws
    -> Response
  {
    let (present, books) = try await read(account, options) { present in
      try period.requireReached(by: present.marketTime, in: market)
      return (present, try Self.books(of: present, since: period.since))
    }
    try await commitLedger(through: period.until ?? period.since)
    return try await offLoop {
      let past = PastBooks(present, books, store: api.host.store, market: market)
      let opening = try past.read(before: period.since)
      let latest = PeriodEnd(time: present.marketTime, height: present.point.height)
      let closing = try period.until.map(past.read) ?? (books: books, end: latest)
      return APIResponse.json(
        ProfitDocument(
          PeriodProfit(opening: opening.books, closing: closing.books), from: opening.end, to: closing.end,
          at: present.point, underlyings: api.underlyings))
    }
  }

  /// With the engine's present marks.
  private static func books(of present: PresentAccount, since time: Timestamp) throws -> AccountBooks {
    let view = present.view
    guard let books = try present.reader.books(of: view.account, holding: view.positions.map(\.instrument), since: time)
    else {
      throw APIError(
        .badRequest, "periodTooOld",
        "the account has closed more than \(AccountBooks.endedMax) positions since the period's first day",
        hint: "Start the period later, or ask the node's operator for the daily reports.")
    }
    return books.marked(as: view)
  }

  /// A cut-off state is committed with the first block after its cut-off.
  private func commitLedger(through cutOff: Timestamp) async throws {
    let stored = try api.host.store.head().map { market.marketTime(atRealTime: $0.timestamp) }
    if stored ?? .min < cutOff { await api.host.flushLedger() }
  }

  /// Calls `body` on the history's queue, so that no block is added to the history during the call.
  private func read<Value: Sendable>(
    _ account: AccountID, _ options: ReadOptions, _ body: @escaping @Sendable (PresentAccount) throws -> Value
  ) async throws -> Value {
    _ = try await HistoryRoutes(api: api).catchUp(with: options, for: account)
    let (answers, answer) = AsyncThrowingStream.makeStream(of: Value.self)
    try await api.host.readLocal { replica in
      guard let view = replica.account(account) else { throw APIError.noAccount(account, in: replica.clearing) }
      let point = ReadPoint(replica.point(options.consistency))
      let time = replica.clearing.marketTime(at: replica.clearing.timestamp)
      api.history.read(at: point.height) { found in
        answer.yield(
          with: Result {
            let (reader, covered) = try found.get()
            return try body(
              PresentAccount(view: view, point: point, marketTime: time, reader: reader, covered: covered))
          })
      }
    }
    for try await value in answers { return value }
    throw APIError.stopping
  }
}
