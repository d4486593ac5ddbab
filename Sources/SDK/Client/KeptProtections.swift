// Completes a protection with what it omits.
//
// The network replaces a protection as a whole, and reads 0 as no limit. But a maker who adds a limit on delta does not mean to
// drop her limit on quantity. So what is omitted keeps its present value.

public import ClearingModel
public import Platform
public import Primitives

public struct KeptProtections: Sendable {
  private var present: [UnderlyingID: Protection] = [:]

  /// `account` is the node's document of the account.
  public init(of account: JSONValue, terms: NetworkTerms) {
    for row in account["protections"]?.array ?? [] {
      func number(_ name: String, scale: Int) -> Int64 { Decimal.parse(row[name]?.string ?? "", scale: scale) ?? 0 }
      func span(_ name: String) -> Timestamp { TimeSpan.parse(row[name]?.string ?? "") ?? 0 }
      guard let underlying = try? terms.underlying(row["underlying"]?.string ?? "") else { continue }
      present[underlying] = Protection(
        underlying: underlying, window: span("window"), quantity: number("quantity", scale: Decimal.quantityScale),
        delta: number("delta", scale: Decimal.quantityScale), vega: number("vega", scale: Decimal.moneyScale),
        trades: UInt32(clamping: row["trades"]?.integer ?? 0), freeze: span("freeze"))
    }
  }

  /// A window or limit of 0 counts as omitted. A freeze of 0 has a meaning, so the caller says whether it was given.
  public func completing(_ given: Protection, omitsFreeze: Bool) -> Protection {
    guard let kept = present[given.underlying] else { return given }
    return Protection(
      underlying: given.underlying, window: given.window == 0 ? kept.window : given.window,
      quantity: given.quantity == 0 ? kept.quantity : given.quantity,
      delta: given.delta == 0 ? kept.delta : given.delta, vega: given.vega == 0 ? kept.vega : given.vega,
      trades: given.trades == 0 ? kept.trades : given.trades, freeze: omitsFreeze ? kept.freeze : given.freeze)
  }

  /// An action also keeps what an earlier one of its transaction has set.
  fileprivate mutating func applied(to document: ActionDocument) -> ActionDocument {
    var completed = document
    for (place, action) in document.actions.enumerated() {
      guard case .protect(let given) = action else { continue }
      let omitsFreeze = document.protectionsWithoutFreeze.contains(place)
      let protection = given.hasNoLimit ? given : completing(given, omitsFreeze: omitsFreeze)
      present[given.underlying] = protection.hasNoLimit ? nil : protection
      completed.actions[place] = .protect(protection)
    }
    return completed
  }
}

extension ActionDocument {
  /// It reads the account only if a protection depends on the present one.
  public func withKeptProtections(of id: AccountID, at api: NodeAPI, terms: NetworkTerms, timeout: Duration)
    async throws(CommandFailure) -> ActionDocument
  {
    var account: JSONValue = .null
    do throws(CommandFailure) {
      if partialProtection != nil { account = try await api.read(RequestPath("accounts", id.hex), timeout: timeout) }
    } catch {
      throw CommandFailure(error.code, "nothing was sent: \(error.message)", hint: error.hint)
    }
    var kept = KeptProtections(of: account, terms: terms)
    return kept.applied(to: self)
  }

  /// For a caller that cannot read the account.
  public func withStatedProtections(terms: NetworkTerms, because reason: String) throws(CommandFailure)
    -> ActionDocument
  {
    if let place = partialProtection {
      throw CommandFailure(
        .failed, "actions[\(place)]: \(reason), so it cannot keep what the protection omits",
        hint: #"to replace the protection as a whole, put one with "off": true before it"#)
    }
    var kept = KeptProtections(of: .null, terms: terms)
    return kept.applied(to: self)
  }

  /// The place of a protection that omits something, and is the transaction's first in its underlying.
  private var partialProtection: Int? {
    var seen: Set<UnderlyingID> = []
    for (place, action) in actions.enumerated() {
      guard case .protect(let given) = action, seen.insert(given.underlying).inserted, !given.hasNoLimit else {
        continue
      }
      let values: [Int64] = [given.window, given.quantity, given.delta, given.vega, Int64(given.trades)]
      if values.contains(0) || protectionsWithoutFreeze.contains(place) { return place }
    }
    return nil
  }
}

extension Protection {
  fileprivate var hasNoLimit: Bool { quantity == 0 && delta == 0 && vega == 0 && trades == 0 }
}
