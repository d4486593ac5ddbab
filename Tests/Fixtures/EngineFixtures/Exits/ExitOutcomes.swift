// Judges what becomes of traders' stops and take-profits. It knows what each trader asked for, and follows the trades in the
// events. It does not know when an exit fires, how it tries, or how it is linked.

import Clearing
import Primitives

enum ExitFault: CaseIterable, Sendable {
  case exitOpensPosition, exitTradesLaterPosition
  /// A take-profit traded far from its level, as a resting order or as a taker.
  case targetTakenFarAway, targetChases
  /// An open position lost its stop, by the cause that the events give.
  case stopLostToPartner, stopLostToLease, stopLostToRejection, stopLostUnfilled, stopLostOtherwise
  /// A market stop has reached its level, and does not trade against a deep book.
  case stopStuck
  case quoteOutlivesLease, leaseTakesOtherKeysOrder
}

/// What a trader means by one of her orders or triggers.
struct ExitIntent {
  enum Purpose: Equatable {
    case stop
    /// `price` is the level, or the limit if the level is not a price of the instrument.
    case target(price: Price)
    /// The order that builds a bracket's position.
    case entry
  }

  let purpose: Purpose
  let order: PlaceOrder
}

struct ExitOutcomes {
  private struct Holding: Hashable {
    let account: AccountID
    let instrument: InstrumentID
  }

  private struct Position {
    var lots: Quantity = 0
    /// Counts how often the position has reached zero or changed side.
    var generation: Int = 0
  }

  /// The exits that one action has placed.
  private struct Protection {
    let holding: Holding
    let side: Side
    let intents: [OrderID: ExitIntent]
    /// Without the flag, and outside a bracket, a trader may mean to open a position once this one is gone.
    let onlyCloses: Bool
    /// The position that it guards. Nil until a bracket's entry has opened one.
    var generation: Int?
    /// The lots that its stop must still cover.
    var owed: Quantity

    var stop: OrderID? { intents.first { $0.value.purpose == .stop }?.key }
  }

  /// The first case of each fault.
  private(set) var faults: [ExitFault: String] = [:]
  private(set) var stopFills: Int = 0
  private(set) var targetFills: Int = 0
  private var positions: [Holding: Position] = [:]
  private var protections: [Protection] = []

  // MARK: What the trial tells it

  /// Takes note of accepted exits. Call it before `follow` sees the events of their block.
  mutating func expect(_ intents: [OrderID: ExitIntent], of account: AccountID, in events: [Event]) {
    guard let exit = intents.values.first(where: { $0.purpose != .entry })?.order else { return }
    let holding = Holding(account: account, instrument: exit.instrument)
    let isBracket = intents.values.contains { $0.purpose == .entry }
    // If the position moves in this very block, the events do not show which position the exits have met.
    guard isBracket || !events.flatMap(Self.moves).contains(where: { $0.holding == holding }) else { return }
    protections.append(
      Protection(
        holding: holding, side: exit.side, intents: intents, onlyCloses: isBracket || exit.reduceOnly,
        generation: isBracket ? nil : positions[holding, default: Position()].generation,
        owed: isBracket ? 0 : exit.quantity))
  }

  /// The stops on which an account's open position relies.
  func stops(of account: AccountID) -> [OrderID] {
    protections.filter { $0.holding.account == account && $0.owed > 0 }.compactMap(\.stop)
  }

  mutating func note(_ fault: ExitFault, _ detail: String) {
    if faults[fault] == nil { faults[fault] = detail }
  }

  // MARK: One block

  mutating func follow(_ events: [Event], in house: ClearingHouse) {
    for move in events.flatMap(Self.moves) { follow(move, at: house.height) }
    for place in protections.indices where protections[place].owed > 0 {
      guard let stop = protections[place].stop else { continue }
      let covered = house.trigger(stop)?.order.quantity ?? house.order(stop)?.remaining ?? 0
      guard covered < protections[place].owed else { continue }
      note(
        Self.cause(ofLosing: stop, in: events),
        "block \(house.height): stop \(stop) covers \(covered) of \(protections[place].owed) lots")
      protections[place].owed = 0
    }
  }

  private mutating func follow(_ move: Move, at height: Height) {
    let before = positions[move.holding, default: Position()]
    var after = before
    after.lots += move.lots
    if before.lots != 0, after.lots.signum() != before.lots.signum() { after.generation += 1 }
    positions[move.holding] = after

    for place in protections.indices where protections[place].holding == move.holding {
      var protection = protections[place]
      let closable = max(0, -protection.side.sign * after.lots)
      if protection.generation != after.generation { protection.owed = 0 }
      if let intent = protection.intents[move.order] {
        if intent.purpose != .entry {
          judge(move, of: intent, in: protection, from: before, at: height)
          protection.owed = max(0, protection.owed - abs(move.lots))
        } else if closable > 0 {
          protection.generation = after.generation
          protection.owed += abs(move.lots)
        }
      }
      protection.owed = min(protection.owed, closable)
      protections[place] = protection
    }
  }

  private mutating func judge(
    _ move: Move, of intent: ExitIntent, in protection: Protection, from before: Position, at height: Height
  ) {
    let detail = "block \(height): exit \(move.order) trades \(move.lots) at \(move.price) against \(before.lots)"
    let reduces = abs(move.lots) <= -protection.side.sign * before.lots
    let isItsPosition = protection.generation == before.generation
    if protection.onlyCloses, !reduces {
      note(.exitOpensPosition, detail)
    } else if protection.onlyCloses, !isItsPosition {
      note(.exitTradesLaterPosition, detail)
    }
    guard isItsPosition else { return }
    guard case .target(let level) = intent.purpose else {
      stopFills += 1
      return
    }
    targetFills += 1
    let percent: Int64 = move.holding.instrument.kind == .future ? 1 : 5
    if protection.side.sign * (move.price - level) > level * percent / 100 {
      note(move.isTaker ? .targetChases : .targetTakenFarAway, "\(detail), and its level is \(level)")
    }
  }

  private static func cause(ofLosing stop: OrderID, in events: [Event]) -> ExitFault {
    for event in events {
      switch event.kind {
      case .triggerCancelled(stop, _, _, .linked): return .stopLostToPartner
      case .triggerCancelled(stop, _, _, .lease), .orderCancelled(stop, _, _, _, .lease): return .stopLostToLease
      case .triggerRejected(stop, _, _, _): return .stopLostToRejection
      case .orderCancelled(stop, _, _, _, .timeInForce): return .stopLostUnfilled
      default: continue
      }
    }
    return .stopLostOtherwise
  }

  // MARK: Changes of positions

  private struct Move {
    let holding: Holding
    let lots: Quantity
    var order: OrderID = 0
    var price: Price = 0
    var isTaker: Bool = false
  }

  private static func moves(_ event: Event) -> [Move] {
    switch event.kind {
    case .trade(let trade):
      let lots = trade.takerSide.sign * trade.quantity
      let taker = Holding(account: trade.taker, instrument: trade.instrument)
      let maker = Holding(account: trade.maker, instrument: trade.instrument)
      return [
        Move(holding: taker, lots: lots, order: trade.takerOrder, price: trade.price, isTaker: true),
        Move(holding: maker, lots: -lots, order: trade.makerOrder, price: trade.price),
      ]
    case .positionMoved(let from, let to, let instrument, let lots, _, _):
      return [
        Move(holding: Holding(account: from, instrument: instrument), lots: -lots),
        Move(holding: Holding(account: to, instrument: instrument), lots: lots),
      ]
    default:
      return []
    }
  }
}
