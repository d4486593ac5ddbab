// Completes a protection with what it omits.
//
// The network replaces a protection as a whole, and reads 0 as no limit. But a maker who adds a limit on delta does not mean to
// drop her limit on quantity. So what is omitted keeps its present value.

public import APIModel
public import ClearingModel
public import Platform
public import Primitives

public struct KeptProtections: Sendable {
  private var present: [UnderlyingID: Protection] = [:]

  /// `protections` are those in the node's document of the account.
  public init(_ protections: [ProtectionDocument], terms: NetworkTerms) {
    func lots(_ text: String?) -> Quantity { Decimal.parse(text ?? "", scale: Decimal.quantityScale) ?? 0 }
    func span(_ text: String?) -> Timestamp { TimeSpan.parse(text ?? "") ?? 0 }
    for row in protections {
      guard let underlying = try? terms.underlying(row.underlying) else { continue }
      present[underlying] = Protection(
        underlying: underlying, window: span(row.window), quantity: lots(row.quantity), delta: lots(row.delta),
        vega: Amount(usd: row.vega) ?? 0, trades: row.trades ?? 0, freeze: span(row.freeze))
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
    var present: [ProtectionDocument] = []
    do throws(CommandFailure) {
      if partialProtection != nil { present = try await api.account(id, timeout: timeout).protections }
    } catch {
      throw CommandFailure(error.code, "nothing was sent: \(error.message)", hint: error.hint)
    }
    var kept = KeptProtections(present, terms: terms)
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
    var kept = KeptProtections([], terms: terms)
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
