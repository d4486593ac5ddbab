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
  /// Nil if no trigger is to become reduce-only.
  private let account: AccountDocument?
  private let underlyings: [UnderlyingTerms]

  /// Reads the account's positions and orders.
  public init(of id: AccountID, at api: NodeAPI, terms: NetworkTerms, timeout: Duration) async throws(CommandFailure) {
    underlyings = terms.underlyings
    do throws(CommandFailure) {
      // On a network without market stops, a resting order keeps a reduce-only stop on its side from trading (REDUCE-1).
      let hasExits = try await api.progress(timeout: timeout).rules.retriesStops
      account = hasExits ? try await api.account(id, timeout: timeout) : nil
    } catch {
      throw CommandFailure(error.code, "no order was sent: \(error.message)", hint: error.hint)
    }
  }

  /// Whether an order of this side has something to close. `others` are the actions of the same transaction.
  public func isExit(_ side: Side, in instrument: InstrumentID, beside others: [Action] = []) -> Bool {
    guard let account else { return false }
    let name = InstrumentName.format(instrument, underlyings: underlyings)
    let position = account.positions.first { $0.instrument == name }?.quantity
    if let lots = position.flatMap({ Decimal.parse($0, scale: Decimal.quantityScale) }), lots != 0 {
      return (lots > 0) == (side == .sell)
    }
    return account.orders.contains { $0.instrument == name && Side(name: $0.side) == side.opposite }
      || others.compactMap(Self.entry).contains { $0.instrument == instrument && $0.side == side.opposite }
  }

  /// The document with the triggers of its `undecidedTriggers` reduce-only where they have something to close.
  public func applied(to document: ActionDocument) -> ActionDocument {
    var decided = document
    decided.undecidedTriggers = []
    for place in document.undecidedTriggers {
      switch document.actions[place] {
      case .trigger(let trigger): decided.actions[place] = .trigger(applied(to: trigger, beside: document.actions))
      case .linked(var linked):
        linked.triggers = linked.triggers.map { applied(to: $0, beside: document.actions) }
        decided.actions[place] = .linked(linked)
      default: break
      }
    }
    return decided
  }

  private func applied(to trigger: TriggerOrder, beside others: [Action]) -> TriggerOrder {
    var trigger = trigger
    if isExit(trigger.order.side, in: trigger.order.instrument, beside: others) { trigger.order.reduceOnly = true }
    return trigger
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

extension ActionDocument {
  /// It reads the account only if a trigger leaves the question open. For sealed actions, that read would give them away.
  public func withExitDefaults(
    of account: AccountID, at api: NodeAPI, terms: NetworkTerms, isSealed: Bool, timeout: Duration
  ) async throws(CommandFailure) -> ActionDocument {
    if isSealed { try requireDecidedTriggers(because: "a sealed order must not read the account") }
    guard !undecidedTriggers.isEmpty else { return self }
    return try await ExitDefaults(of: account, at: api, terms: terms, timeout: timeout).applied(to: self)
  }

  /// For a caller that cannot read the account.
  public func requireDecidedTriggers(because reason: String) throws(CommandFailure) {
    guard let place = undecidedTriggers.first else { return }
    throw CommandFailure(
      .failed, "actions[\(place)]: \(reason), so say what the trigger is for",
      hint: #""reduceOnly": true closes a position, and false may open one"#)
  }

  /// Whether the action has a trigger without `reduceOnly`, and none that may open a position by its own word. The exits of a
  /// bracket need no decision, because they always close what its entry fills.
  static func leavesTriggerUndecided(_ entry: JSONValue, _ action: Action) -> Bool {
    let triggers: [JSONValue]
    switch action {
    case .trigger: triggers = [entry]
    case .linked(let linked) where linked.kind == .oneCancelsOther: triggers = entry["triggers"]?.array ?? []
    default: return false
    }
    let words = triggers.map { $0["reduceOnly"]?.bool }
    return words.contains(nil) && !words.contains(false)
  }
}
