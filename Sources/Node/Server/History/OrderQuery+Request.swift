// The query parameters of the history routes.

import APIModel
import Clearing
import History
import Hummingbird
import HummingbirdCore
import Platform
import Primitives

extension OrderQuery {
  init(_ request: Request, account: AccountID, underlyings: [UnderlyingTerms]) throws(APIError) {
    self.init(account: account)
    let query: FlatDictionary<Substring, Substring> = request.uri.queryParameters
    if let text = query["limit"], Int(text) ?? 0 > HistoryPage.limitMax { throw .badLimit(text) }
    page = try HistoryPage(request, limit: page.limit)
    (id, clientID) = (try query.identifier("id"), try query.identifier("clientId"))
    filter = try Self.filter(query, underlyings)
  }

  /// Here `state` is that of the order, not of its instrument.
  private static func filter(
    _ query: FlatDictionary<Substring, Substring>, _ underlyings: [UnderlyingTerms]
  ) throws(APIError) -> @Sendable (OrderEntry) -> Bool {
    do {
      let terms: InstrumentFilter = try InstrumentFilter(underlyings: underlyings) {
        $0 == .state ? nil : query.text(of: $0)
      }
      let only: InstrumentID? = try query["instrument"].map {
        try InstrumentName.resolve(String($0), underlyings: underlyings)
      }
      let states: [String]? = try query["state"]?.split(separator: ",").map {
        try TypedName.choose(String($0), from: OrderEntry.State.allCases.map { "\($0)" }, noun: "a state of an order")
      }
      let wanted: [OrderEntry.State] = OrderEntry.State.allCases.filter { states?.contains("\($0)") ?? true }
      return {
        wanted.contains($0.state) && $0.instrument == only ?? $0.instrument && terms.matches($0.instrument, state: nil)
      }
    } catch {
      throw .malformed("\(error)", hint: "Correct or omit the filter.")
    }
  }
}

extension HistoryPage {
  /// `limit` is the default. One above `limitMax` is reduced to it.
  init(_ request: Request, limit: Int) throws(APIError) {
    self.init(limit: limit)
    let query = request.uri.queryParameters
    if let text = query["limit"] {
      guard let value = Int(text), value > 0 else { throw .badLimit(text) }
      self.limit = min(value, Self.limitMax)
    }
    if let text = query["cursor"] {
      guard let place = HistoryCursor(text) else { throw .badCursor(text) }
      cursor = place
    }
    since = try request.time("since")?.time ?? .min
    until = try request.time("until")?.end ?? .max
    guard since <= until else { throw .malformed("since is later than until", hint: "Swap the two times.") }
  }
}

extension FlatDictionary<Substring, Substring> {
  fileprivate func identifier(_ name: Substring) throws(APIError) -> UInt64? {
    guard let text = self[name] else { return nil }
    guard let id = UInt64(text) else {
      throw .malformed(
        "\(name) \"\(text.prefix(40))\" is not an ID", hint: "Use a whole number from 0 to \(UInt64.max).")
    }
    return id
  }
}

extension Request {
  /// A date or time in the query.
  func time(_ name: Substring) throws(APIError) -> TypedTime? {
    guard let text = uri.queryParameters.timeText(name) else { return nil }
    do {
      return try TypedTime(text)
    } catch {
      throw .malformed("\(name) \(error)", hint: "Use a date or time such as 2026-03-25 or 2026-03-25T09:00:00Z.")
    }
  }
}

extension APIError {
  fileprivate static func badLimit(_ text: Substring) -> APIError {
    .malformed("limit \"\(text.prefix(40))\" is out of range", hint: "Use 1 to \(HistoryPage.limitMax).")
  }

  static func badCursor(_ text: Substring) -> APIError {
    .malformed("cursor \"\(text.prefix(60))\" is not valid", hint: "Use the value of next from the previous page.")
  }
}
