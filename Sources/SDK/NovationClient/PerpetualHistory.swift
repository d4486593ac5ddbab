// The past of a perpetual: its funding by the hour, an account's share of that, and its marks.

import APIModel
import Client
public import FoundationEssentials
public import NovationTypes

/// A perpetual's funding in one hour of block time, in dollars.
public struct HourlyFunding: Sendable, Hashable {
  /// The start of the hour.
  public let time: Date
  /// What one long contract had paid since the listing, at the end of the hour.
  public let total: FixedDecimal
  /// What one long contract paid in the hour; negative if it received.
  public let amount: FixedDecimal
  /// The mark at the hour's last change of the total.
  public let markPrice: FixedDecimal
  /// The amount as a fraction of that mark. It is for this hour, not for eight.
  public let rate: Double

  init(_ hour: FundingHourDocument) throws(MalformedField) {
    time = try hour.time.asTime
    total = try hour.total.asDecimal
    amount = try hour.amount.asDecimal
    markPrice = try hour.markPrice.asDecimal
    rate = try hour.rate.asDouble
  }
}

/// An account's funding in one perpetual and one hour of block time.
public struct FundingPayment: Sendable, Hashable {
  /// The start of the hour.
  public let time: Date
  /// Such as `BTC-PERP`.
  public let instrument: String
  /// The dollars that the account received; negative if it paid. They become cash when the position closes.
  public let amount: FixedDecimal

  init(_ payment: FundingPaymentDocument) throws(MalformedField) {
    time = try payment.time.asTime
    instrument = payment.instrument
    amount = try payment.amount.asDecimal
  }
}

/// The marks of one interval of block time, in dollars.
public struct MarkCandle: Sendable, Hashable {
  /// The start of the interval.
  public let time: Date
  /// The first mark.
  public let open: FixedDecimal
  /// The highest mark.
  public let high: FixedDecimal
  /// The lowest mark.
  public let low: FixedDecimal
  /// The last mark.
  public let close: FixedDecimal

  init(_ candle: CandleDocument) throws(MalformedField) {
    time = try candle.time.asTime
    open = try candle.open.asDecimal
    high = try candle.high.asDecimal
    low = try candle.low.asDecimal
    close = try candle.close.asDecimal
  }
}

/// All of a node's records in a range of time.
public struct PastRecords<Record: Sendable & Hashable>: Sendable, Hashable {
  /// Oldest first. The last may be of an interval that is still running.
  public let records: [Record]
  /// The time before which the node lacks the records. Nil if it has them from the genesis on.
  public let knownSince: Date?
}

extension NodeClient {
  /// A perpetual's funding in the hours that overlap the range. An hour in which the total never changed is left out.
  public func fundingHistory(of perpetual: String, since: Date, until: Date? = nil) async throws(NovationError)
    -> PastRecords<HourlyFunding>
  {
    try await readPages(RequestPath("instruments", perpetual, "funding"), since: since, until: until) {
      (page: FundingHistoryDocument) in (try page.hours.map(HourlyFunding.init), page.next, page.coverage)
    }
  }

  /// What the account with this id or address received in the hours that overlap the range, in one perpetual or in all.
  public func fundingPayments(of account: String, in perpetual: String? = nil, since: Date, until: Date? = nil)
    async throws(NovationError) -> PastRecords<FundingPayment>
  {
    let path = try RequestPath("accounts", Self.id(of: account), "funding").with("instrument", perpetual)
    return try await readPages(path, since: since, until: until) { (page: AccountFundingDocument) in
      (try page.payments.map(FundingPayment.init), page.next, page.coverage)
    }
  }

  /// A perpetual's marks, which are its underlying's index. The interval is 1m, 5m, 15m, 30m, 1h, 4h or 1d.
  public func markCandles(of perpetual: String, interval: String = "1h", since: Date, until: Date? = nil)
    async throws(NovationError) -> PastRecords<MarkCandle>
  {
    let suffix = "-PERP"
    guard perpetual.uppercased().hasSuffix(suffix) else { throw .invalid("only a perpetual has candles of its marks") }
    let path = RequestPath("candles", String(perpetual.dropLast(suffix.count))).with("interval", interval)
    return try await readPages(path, since: since, until: until) { (page: CandlesDocument) in
      (try page.candles.reversed().map(MarkCandle.init), page.next, page.coverage)
    }
  }

  /// Follows the pages of a history route. `open` gives a page's records newest first, as the pages themselves come.
  private func readPages<Page: Decodable, Record>(
    _ path: RequestPath, since: Date, until: Date?,
    _ open: (Page) throws -> (records: [Record], next: String?, coverage: CoverageDocument)
  ) async throws(NovationError) -> PastRecords<Record> {
    let range = try path.with("since", Self.text(of: since)).with("until", until.map(Self.text)).with("limit", "1000")
    var records: [Record] = []
    var cursor: String?
    while true {
      let page = try await read(range.with("cursor", cursor)) { (document: Page, _) in
        let (records, next, coverage) = try open(document)
        return (records: records, next: next, knownSince: coverage.complete ? nil : try coverage.fromTime.asTime)
      }
      records += page.records
      guard let next = page.next else { return PastRecords(records: records.reversed(), knownSince: page.knownSince) }
      cursor = next
    }
  }
}
