// The routes of past trades, candles, the ticker, funding and settlement prices.

import APIModel
import Clearing
import Execution
import History
import Hummingbird
import Node
import Platform
import Primitives
import Replica

struct MarketRoutes: Sendable {
  /// What the state says about the subject of a request.
  private struct Present: Sendable {
    let point: ReadPoint
    /// The answer for an instrument that is not listed, unless it has traded.
    var absence: APIError?
    /// Only a ticker reads them. An underlying has none.
    var prices: PresentPrices?
    /// Nil unless it is a listed perpetual.
    var funding: FundingView?
  }

  private static let pageSize: Int = Limits.maxTradesKept

  let api: APIServer

  // MARK: Trades

  /// The latest trades come from memory, so that asking for them does not start the index.
  func trades(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id = try api.instrumentID(context)
    guard !id.isCombo else {
      throw APIError.notFound(
        "a combo's trades are those of its legs", hint: "Ask for one of its legs, or for its ticker.")
    }
    let (page, options) = (try HistoryPage(request, limit: Self.pageSize), try ReadOptions(request))
    let (present, recent): (Present, [TradeView]) = try await api.read(options) { replica, point in
      (self.present(.trades(id), in: replica, at: point), replica.clearing.trades(id))
    }
    let isLatest = page.limit <= Self.pageSize && page.since == .min && page.until == .max
    let mayUseMemory = present.absence == nil && page.cursor == nil
    if !mayUseMemory || !isLatest {
      do {
        return try await indexedTrades(of: id, page, request, present, options.consistency)
      } catch let refusal as APIError {
        // A node without the index still has the latest trades.
        if let absence = present.absence, refusal.code == "historyOff" { throw absence }
        guard mayUseMemory else { throw refusal }
      }
    }
    var known = recent
    var isAll = false
    if known.count < Limits.maxTradesKept {
      let past = await api.past.trades(of: id)
      known += past.trades
      isAll = past.isAll
    }
    let inRange = known.filter { (page.since...page.until).contains($0.timestamp) }
    let shown = inRange.prefix(page.limit)
    let hasEnded = inRange.count <= page.limit && (isAll || known.last?.timestamp ?? .max < page.since)
    let next =
      (shown.last ?? known.last).map { HistoryCursor($0.timestamp, $0.trade &- 1) } ?? HistoryCursor(.max, .max)
    return response(Array(shown), next: hasEnded ? nil : next, coverage: nil, at: present.point)
  }

  private func indexedTrades(
    of id: InstrumentID, _ page: HistoryPage, _ request: Request, _ present: Present, _ consistency: ReadConsistency
  ) async throws -> Response {
    let options = try ReadOptions(final: request)
    let point = consistency == .speculative ? try await api.read(options) { $1 } : present.point
    let reader = try await api.history.marketReader(at: point.height, within: options.timeout)
    return try await offLoop {
      try requireKnown(.trades(id), present, reader)
      let (trades, next) = try reader.trades(of: id, page)
      return response(trades, next: next, coverage: coverage(from: reader.coverage.tradesStart), at: point)
    }
  }

  private func response(_ trades: [TradeView], next: HistoryCursor?, coverage: CoverageDocument?, at point: ReadPoint)
    -> Response
  {
    let underlyings = api.underlyings
    return APIResponse.json(
      TradesDocument(
        trades: trades.map { TradeDocument($0, underlyings: underlyings) }, next: next?.description, coverage: coverage,
        height: point.height, stateRoot: point.stateRoot, consistency: point.consistency))
  }

  // MARK: Prices

  func candles(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let (series, page) = (try series(context), try HistoryPage(request, limit: Self.pageSize))
    let text = request.uri.queryParameters["interval"] ?? "1m"
    guard let interval = CandleInterval(rawValue: String(text)) else {
      throw APIError.malformed(
        "interval \"\(text.prefix(40))\" is unknown",
        hint: "Choose from \(CandleInterval.allCases.map(\.rawValue).joined(separator: ", ")).")
    }
    let (present, reader) = try await read(series, request)
    return try await offLoop {
      try requireKnown(series, present, reader)
      let (candles, next) = try reader.candles(of: series, interval, page)
      return APIResponse.json(
        CandlesDocument(
          name: name(of: series), interval: interval.rawValue, candles: candles.map(CandleDocument.init),
          next: next?.description, coverage: coverage(from: reader.coverage.start), at: present.point))
    }
  }

  /// HISTORY-8. A perpetual that has ended keeps its hours.
  func funding(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let (id, page) = (try api.instrumentID(context), try HistoryPage(request, limit: Self.pageSize))
    guard id.isPerpetual else { throw APIError.noFunding(of: name(of: .trades(id))) }
    let (present, reader) = try await read(.trades(id), request)
    return try await offLoop {
      if try reader.funding(of: id, HistoryPage(limit: 1)).hours.isEmpty {
        try requireKnown(.trades(id), present, reader)
      }
      let (hours, next) = try reader.funding(of: id, page)
      return APIResponse.json(
        FundingHistoryDocument(
          instrument: name(of: .trades(id)), hours: hours.map(FundingHourDocument.init), next: next?.description,
          coverage: coverage(from: reader.coverage.start), at: present.point))
    }
  }

  func ticker(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let series = try series(context)
    let (present, reader) = try await read(series, request, withPrices: true)
    return try await offLoop {
      try requireKnown(series, present, reader)
      let (from, day, last) = try reader.day(of: series)
      let (now, point) = (present.prices, present.point)
      func volatility(of best: PresentPrices.Best?) -> String? { best?.volatility.map { Decimal.format($0, scale: 9) } }
      return APIResponse.json(
        TickerDocument(
          name: name(of: series), from: ISO8601.format(from), time: ISO8601.format(reader.coverage.time),
          open: day.map { money($0.open) }, high: day.map { money($0.high) }, low: day.map { money($0.low) },
          last: (last ?? now?.last).map(money), change: day.map { money($0.close &- $0.open) },
          volume: lots(day?.volume ?? 0), turnover: money(day?.turnover ?? 0), trades: day?.trades ?? 0,
          bestBid: now?.bid.map { money($0.price) }, bestAsk: now?.ask.map { money($0.price) },
          markPrice: now?.mark.map(money), bestBidQuantity: now?.bid.map { lots($0.quantity) },
          bestAskQuantity: now?.ask.map { lots($0.quantity) }, bidVolatility: volatility(of: now?.bid),
          askVolatility: volatility(of: now?.ask), fundingRate: present.funding?.rate.text,
          coverage: coverage(from: reader.coverage.start),
          height: point.height, stateRoot: point.stateRoot, consistency: point.consistency))
    }
  }

  func settlements(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    var page = try HistoryPage(request, limit: Self.pageSize)
    let underlying: UnderlyingID
    var perpetual: InstrumentID?
    switch try series(context) {
    case .index(let id): underlying = id
    case .trades(let id) where id.isPerpetual: (underlying, perpetual) = (id.underlying, id)
    case .trades(let id):
      guard !id.isCombo else { throw APIError.notFound("a combo is not settled", hint: "Ask for one of its legs.") }
      (underlying, page.since, page.until) = (id.underlying, max(page.since, id.expiry), min(page.until, id.expiry))
    }
    let (present, reader) = try await read(.index(underlying), request)
    return try await offLoop { [page, perpetual] in
      let (found, next) =
        try perpetual.map { try reader.endings(of: $0, page) } ?? reader.settlements(of: underlying, page)
      return APIResponse.json(
        SettlementsDocument(
          underlying: name(of: .index(underlying)), settlements: found.map(SettlementPriceDocument.init),
          next: next?.description, coverage: coverage(from: reader.coverage.start), height: present.point.height,
          stateRoot: present.point.stateRoot, consistency: present.point.consistency))
    }
  }

  // MARK: Shared steps

  private func series(_ context: BasicRequestContext) throws -> PriceSeries {
    let text = context.text("name")
    guard InstrumentName.isSymbol(text.uppercased()) else { return .trades(try api.instrumentID(context)) }
    do {
      return .index(try InstrumentName.resolve(underlying: text, underlyings: api.underlyings))
    } catch {
      throw APIError.notFound("\(error)", hint: "Give an underlying or an instrument.")
    }
  }

  private func name(of series: PriceSeries) -> String {
    switch series {
    case .trades(let id): InstrumentName.format(id, underlyings: api.underlyings)
    case .index(let id): api.underlyings.symbol(of: id)
    }
  }

  private func present(
    _ series: PriceSeries, in replica: borrowing Replica, at point: ReadPoint, withPrices: Bool = false
  ) -> Present {
    guard case .trades(let id) = series else { return Present(point: point) }
    let isListed = id.isCombo ? replica.clearing.combo(id) != nil : replica.clearing.instrument(id) != nil
    guard isListed else { return Present(point: point, absence: api.unlisted(id, in: replica)) }
    return Present(
      point: point, prices: withPrices ? PresentPrices(of: id, in: replica.clearing) : nil,
      funding: replica.clearing.funding(of: id))
  }

  /// Waits until the index has the state that the request must see.
  private func read(_ series: PriceSeries, _ request: Request, withPrices: Bool = false) async throws -> (
    Present, MarketReader
  ) {
    let options = try ReadOptions(final: request)
    let found: Present = try await api.read(options) { replica, point in
      present(series, in: replica, at: point, withPrices: withPrices)
    }
    return (found, try await api.history.marketReader(at: found.point.height, within: options.timeout))
  }

  private func requireKnown(_ series: PriceSeries, _ present: Present, _ reader: MarketReader) throws {
    if let absence = present.absence, try reader.lastPrice(of: series) == nil { throw absence }
  }

  private func coverage(from start: MarketCoverage.Start) -> CoverageDocument {
    let isComplete = start.height == 1
    let time = isComplete ? api.info.genesis.market.time : start.time > 0 ? start.time : api.host.clock.wall
    return CoverageDocument(complete: isComplete, fromHeight: start.height, fromTime: ISO8601.format(time))
  }
}
