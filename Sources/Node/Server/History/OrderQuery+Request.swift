// The query parameters of the order history.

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
    if let text = query["limit"] {
      guard let value = Int(text), (1...Self.limitMax).contains(value) else {
        throw .malformed("limit \"\(text.prefix(40))\" is out of range", hint: "Use 1 to \(Self.limitMax).")
      }
      limit = value
    }
    if let text = query["cursor"] {
      let parts: [Substring] = text.split(separator: "-", maxSplits: 1)
      guard parts.count == 2, let placed = Timestamp(parts[0]), let id = OrderID(parts[1]) else {
        throw .badCursor(text)
      }
      cursor = Cursor(placed: placed, id: id)
    }
    since = try request.time("since")?.time ?? .min
    until = try request.time("until")?.end ?? .max
    guard since <= until else { throw .malformed("since is later than until", hint: "Swap the two times.") }
    filter = try Self.filter(query, underlyings)
  }

  /// Here `state` is that of the order, not of its instrument.
  private static func filter(
    _ query: FlatDictionary<Substring, Substring>, _ underlyings: [UnderlyingTerms]
  ) throws(APIError) -> @Sendable (OrderEntry) -> Bool {
    do {
      let terms: InstrumentFilter = try InstrumentFilter(underlyings: underlyings) {
        $0 == .state ? nil : query[$0.rawValue[...]].map { String($0) }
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

extension Request {
  /// A date or time in the query.
  func time(_ name: Substring) throws(APIError) -> TypedTime? {
    guard let text = uri.queryParameters[name] else { return nil }
    do {
      return try TypedTime(text)
    } catch {
      throw .malformed("\(name) \(error)", hint: "Use a date or time such as 2026-03-25 or 2026-03-25T09:00:00Z.")
    }
  }
}

extension APIError {
  static func badCursor(_ text: Substring) -> APIError {
    .malformed("cursor \"\(text.prefix(60))\" is not valid", hint: "Use the value of next from the previous page.")
  }
}
