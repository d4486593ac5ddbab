// MARGIN-1 and MARGIN-2 for one lot. Exact pricing is slow, so these objects remember their results; a model is used by one thread.

import Clearing
import Primitives

/// The 65 nodes across an expiry's price range.
final class Nodes: @unchecked Sendable {
  let low: Price
  let high: Price
  /// GAP-1: the forward after four falls and four rises.
  let gaps: [Price]
  private var logarithms: [Price: Int128] = [:]

  init(low: Price, high: Price, gaps: [Price]) { (self.low, self.high, self.gaps) = (low, high, gaps) }

  subscript(node: Int) -> Price { low + (high - low) * Int64(node) / 64 }

  func ln(_ price: Price) -> Int128 {
    if let known = logarithms[price] { return known }
    let value = Exact.ln(price)
    logarithms[price] = value
    return value
  }
}

final class LotCurve: @unchecked Sendable {
  /// Z1, in parts per million.
  let basis: Int128
  private(set) var sag: Int128 = 0
  private let terms: Terms
  private let nodes: Nodes
  /// Total volatilities of the levels: down, unchanged, up and tomorrow. None for a future.
  private let totals: [Int64]
  private var known: [Int: [Int64]] = [:]
  /// GAP-1
  private(set) lazy var afterGaps: [Int64] = nodes.gaps.map {
    Outlook.perLot(terms.kind == .future ? $0 : price(terms.kind, at: $0, totals[1]))
  }

  var expiresWithinDay: Bool { totals.last == 0 }

  init(_ terms: Terms, nodes: Nodes, totals: [Int64], basis: Int128) {
    (self.terms, self.nodes, self.totals, self.basis) = (terms, nodes, totals, basis)
    guard terms.kind != .future else { return }
    let width = Int128((nodes.high - nodes.low) / 8 + 1)
    let deviation = (Int128(nodes.low) * Int128(totals[0])) >> 56
    let bend = deviation > 0 ? min(width / 4, width * width / (20 * deviation)) : width / 4
    let decay = ((Int128(min(terms.strike, nodes.high)) * Int128(totals[1] - totals[3])) >> 56) * 4 / 10
    let most = min(price(.call, at: nodes.high, totals[2]), price(.put, at: nodes.low, totals[2]))
    sag = min(bend + decay, Int128(most)) / 1_000 + 1
  }

  /// What a lot counts for at the nine nodes of an interval, under the first bound and then the second.
  func values(level: Int, interval: Int, isLong: Bool) -> [Int64] {
    let key = 16 * level + 2 * interval + (isLong ? 1 : 0)
    if let values = known[key] { return values }
    let forwards = (0...8).map { nodes[8 * interval + $0] }
    var values = (forwards + forwards).map(Outlook.perLot)
    if terms.kind != .future {
      let lines = forwards.map { tangent(at: $0, forwards, totals[level]) }
      let prices = (0...8).map { max(0, lines[$0][$0]) }
      let own = prices.map(Outlook.perLot)
      values = own + own
      for step in 0..<8 where isLong {
        let left = Int128(max(0, prices[step] - lines[step + 1][step]))
        let right = Int128(max(0, prices[step + 1] - lines[step][step + 1]))
        let gap = left + right > 0 ? Outlook.perLot(Int64(left * right / (left + right))) : 0
        for end in step...step + 1 { values[end] = min(values[end], own[end] - gap) }
        let (cheap, dear) = terms.kind == .call ? (step, step + 1) : (step + 1, step)
        values[9 + dear] = Outlook.perLot(lines[cheap][dear])
      }
    }
    known[key] = values
    return values
  }

  private func price(_ kind: InstrumentKind, at forward: Price, _ total: Int64) -> Price {
    Outlook.black(kind, (forward, nodes.ln(forward), 0), terms.strike, lnStrike: nodes.ln(terms.strike), total: total)
  }

  private func tangent(at forward: Price, _ ends: [Price], _ total: Int64) -> [Price] {
    var odds: (gain: Int128, cost: Int128) = forward > terms.strike ? (1 << 80, 1 << 80) : (0, 0)
    if total > 0 { odds = Outlook.odds(moneyness: nodes.ln(forward) - nodes.ln(terms.strike), total: total) }
    return ends.map { end in
      let call = Int64((Int128(end) * odds.gain - Int128(terms.strike) * odds.cost + (1 << 79)) >> 80)
      return terms.kind == .call ? call : call - end + terms.strike
    }
  }
}
