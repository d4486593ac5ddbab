// Decides whether a trigger that does not say so is an exit or an entry.
//
// Alice buys a future, guards it with a stop, and later sells the future by hand. Unless that stop is reduce-only, the next fall
// leaves her short. So a trigger is reduce-only if it has something to close when it is signed: a position, or else an order
// that would open one. With nothing to close it can only be meant as an entry, and stays one.

import APIModel
public import ClearingModel
public import Platform
public import Primitives

public struct ExitDefaults: Sendable {
  /// Null if no trigger is to become reduce-only.
  private let account: JSONValue
  private let underlyings: [UnderlyingTerms]

  /// Reads the account's positions and orders.
  public init(of id: AccountID, at api: NodeAPI, terms: NetworkTerms, timeout: Duration) async throws(CommandFailure) {
    underlyings = terms.underlyings
    do throws(CommandFailure) {
      // On a network without market stops, a resting order keeps a reduce-only stop on its side from trading (REDUCE-1).
      let hasExits = try await api.hasMarketStops(timeout: timeout)
      account = hasExits ? try await api.read(RequestPath("accounts", id.hex), timeout: timeout) : .null
    } catch {
      throw CommandFailure(error.code, "no order was sent: \(error.message)", hint: error.hint)
    }
  }

  /// Whether an order of this side has something to close. `others` are the actions of the same transaction.
  public func isExit(_ side: Side, in instrument: InstrumentID, beside others: [Action] = []) -> Bool {
    guard account != .null else { return false }
    let name = JSONValue.string(InstrumentName.format(instrument, underlyings: underlyings))
    let position = account["positions"]?.array?.first { $0["instrument"] == name }?["quantity"]?.string
    if let lots = position.flatMap({ Decimal.parse($0, scale: Decimal.quantityScale) }), lots != 0 {
      return (lots > 0) == (side == .sell)
    }
    let resting = (account["orders"]?.array ?? []).filter { $0["instrument"] == name }
    return resting.contains { $0["side"]?.string.flatMap { Side(name: $0) } == side.opposite }
      || others.compactMap(Self.entry).contains { $0.instrument == instrument && $0.side == side.opposite }
  }

  private static func entry(in action: Action) -> PlaceOrder? {
    switch action {
    case .place(let order): order
    case .placeInVolatility(let wanted): wanted.order
    case .linked(let linked) where linked.kind == .oneTriggersOther: linked.order
    default: nil
    }
  }
}

extension NodeAPI {
  /// Whether the network has market stops (REDUCE-2).
  public func hasMarketStops(timeout: Duration) async throws(CommandFailure) -> Bool {
    let version = try await read(RequestPath("status"), timeout: timeout)["protocolVersion"]?.integer
    return ProtocolRules(version: ProtocolVersion(clamping: version ?? 1)).retriesStops
  }
}
