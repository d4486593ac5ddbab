// Liquidations and bad debt in a replay, gathered from the network's own events (LIQ-3 and LIQ-9).

public import APIModel
import Platform
public import Primitives

public struct LiquidationLog: Sendable {
  /// A `liquidation` event.
  private struct Turn: Decodable, Sendable {
    var account: String
    var stage: String
    var equity: String
    var maintenance: String
  }

  /// A `liquidationEnded` event.
  private struct End: Decodable, Sendable {
    var account: String
  }

  /// A `waterfall` event.
  private struct Payment: Decodable, Sendable {
    var debtor: String
    var layer: Int
    var amount: String
    var height: UInt64
  }

  private static let stages: [String] = ["book", "auction", "backstop", "insolvent", "tearUp", "debt"]
  private static let layers: [Int: String] = [
    2: "own default fund share", 3: "house capital", 4: "insurance fund", 5: "default fund", 6: "assessment",
    7: "winning traders", 8: "gains haircut",
  ]

  public private(set) var liquidations: [ReplayReport.Liquidation] = []
  private var payments: [Payment] = []
  /// The replay's own accounts, by ID.
  private let names: [String: String]

  public init(names: [String: String]) { self.names = names }

  /// Takes an event of the `liquidations` topic that arrived at market time `time`. May return a line to narrate.
  public mutating func add(event name: String?, _ data: [UInt8], at time: Timestamp) -> String? {
    switch name {
    case "liquidation": return JSONText.parse(Turn.self, data).flatMap { add($0, at: time) }
    case "waterfall": return JSONText.parse(Payment.self, data).flatMap { add($0) }
    case "liquidationEnded":
      if let end: End = JSONText.parse(End.self, data), let index: Int = open(end.account) {
        liquidations[index].ended = true
      }
      return nil
    default: return nil
    }
  }

  /// Returns a line to narrate if the liquidation began or reached a later stage.
  private mutating func add(_ turn: Turn, at time: Timestamp) -> String? {
    let line: String = "\(name(turn.account)): liquidation at stage \(turn.stage), equity \(Self.dollars(turn.equity))"
    guard let index: Int = open(turn.account) else {
      liquidations.append(
        ReplayReport.Liquidation(
          account: turn.account, name: names[turn.account],
          time: ISO8601.format(time / Duration64.second * Duration64.second), equity: turn.equity,
          maintenance: turn.maintenance, lowestEquity: turn.equity, stage: turn.stage, ended: false))
      return line
    }
    if Self.amount(turn.equity) < Self.amount(liquidations[index].lowestEquity) {
      liquidations[index].lowestEquity = turn.equity
    }
    guard Self.rank(turn.stage) > Self.rank(liquidations[index].stage) else { return nil }
    liquidations[index].stage = turn.stage
    return line
  }

  /// Returns a line to narrate for the first payment of a layer for a debtor.
  private mutating func add(_ payment: Payment) -> String? {
    defer { payments.append(payment) }
    guard !payments.contains(where: { $0.debtor == payment.debtor && $0.layer == payment.layer }) else { return nil }
    return "\(name(payment.debtor)): bad debt, \(Self.dollars(payment.amount)) paid by \(Self.layerName(payment.layer))"
  }

  /// What the waterfall had paid by the height of `state`, and the negative equity that was left then.
  public func badDebt(_ state: LiquidationsDocument?) -> (
    total: String, paid: [ReplayReport.Layer], outstanding: String
  ) {
    var byLayer: [Int: Amount] = [:]
    for payment in payments where payment.height <= state?.height ?? .max {
      byLayer[payment.layer] = byLayer[payment.layer, default: 0].saturatingAdding(Self.amount(payment.amount))
    }
    let outstanding: Amount = (state?.liquidations ?? []).reduce(0) {
      $0.saturatingAdding(max(0, -Self.amount($1.equity)))
    }
    let paid: [ReplayReport.Layer] = byLayer.sorted { $0.key < $1.key }.map {
      ReplayReport.Layer(layer: $0.key, name: Self.layerName($0.key), amount: money($0.value))
    }
    return (money(byLayer.values.reduce(outstanding) { $0.saturatingAdding($1) }), paid, money(outstanding))
  }

  private func open(_ account: String) -> Int? { liquidations.lastIndex { $0.account == account && !$0.ended } }

  private func name(_ account: String) -> String { names[account] ?? HumanText.short(account) }

  private static func rank(_ stage: String) -> Int { stages.firstIndex(of: stage) ?? -1 }

  private static func layerName(_ layer: Int) -> String { layers[layer] ?? "layer \(layer)" }

  private static func amount(_ text: String) -> Amount { Decimal.parse(text, scale: Decimal.moneyScale) ?? 0 }

  static func dollars(_ text: String) -> String { "\(HumanText.count(amount(text) / 1_000_000)) USD" }
}
