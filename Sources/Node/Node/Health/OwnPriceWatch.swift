// Warns a validator within seconds of the prices that would later cost it its seat (H6), and of a market that has no
// publisher to spare.

import Clearing
import Governance
import Ledger
public import Primitives

/// What the validators publish of one kind of price.
public struct Publications {
  let need: PriceNeed
  /// In the committee's order.
  let isPublished: [Bool]
  /// For an index, the price of each validator that publishes it. Otherwise empty.
  let prices: [Price?]

  public init(need: PriceNeed, isPublished: [Bool], prices: [Price?] = []) {
    self.need = need
    self.isPublished = isPublished
    self.prices = prices
  }

  /// By the newest block, so that this machine's clock plays no part. Leaves out what nobody publishes.
  static func all(in clearing: ClearingHouse) -> [Publications] {
    guard clearing.genesis.anchor == nil else { return [] }
    // An observation that is more than two rounds old completes no round (rule 17).
    let oldest = clearing.round(at: clearing.timestamp).subtracting(2) ?? 0
    let indices = clearing.terms.underlyings.indices.map { place in
      let underlying = UnderlyingID(truncatingIfNeeded: place)
      let prices: [Price?] = clearing.validators.indices.map { validator in
        let key = ObservationKey(FeedKey(underlying), ValidatorIndex(truncatingIfNeeded: validator))
        return clearing.market.oracle.tables.observations[key].flatMap { $0.round >= oldest ? $0.price : nil }
      }
      return Publications(need: PriceNeed(underlying), isPublished: prices.map { $0 != nil }, prices: prices)
    }
    let supply = PriceSupply(of: clearing)
    let surfaces = supply.needs.filter(\.isSurface).sorted().map { need in
      Publications(need: need, isPublished: supply.published.map { $0.contains(need) })
    }
    return (indices + surfaces).filter { $0.isPublished.contains(true) }
  }

  /// How far a validator's price is from the median, in parts per million. Nil unless a quorum publishes.
  func deviation(of validator: Int, quorum: Int) -> Int64? {
    let sorted = prices.compactMap { $0 }.sorted()
    guard sorted.count >= max(1, quorum), prices.indices.contains(validator), let own = prices[validator] else {
      return nil
    }
    let median = (Int128(sorted[(sorted.count - 1) / 2]) + Int128(sorted[sorted.count / 2])) / 2
    return median > 0 ? Int64(clamping: (Int128(own) - median) * 1_000_000 / median) : nil
  }
}

public struct OwnPriceWatch {
  /// How the warnings about this validator's own prices begin.
  static let ownPrefix: String = "this validator"
  /// A feeder that restarts, a hand-over and a sudden move all pass sooner.
  private static let patience: Instant = 5 * Duration64.second

  private enum Fault: CaseIterable { case missing, far, noSpare }

  private struct Subject: Hashable {
    let fault: Fault
    let need: PriceNeed
  }

  private var onsets: [Subject: Instant] = [:]
  public private(set) var warnings: [String] = []
  /// Whether a warning is about this validator's own prices.
  private(set) var isFaulty: Bool = false
  private(set) var hasNoSpare: Bool = false

  public init() {}

  /// Call it about once a second. `names` are the validators', and `symbols` the underlyings'.
  public mutating func note(
    _ all: [Publications], own: Int, quorum: Int, names: [String], symbols: [String], at now: Instant
  ) {
    let before = onsets
    onsets = [:]
    var lasting: [Fault: [Publications]] = [:]
    for published in all where published.isPublished.indices.contains(own) {
      for fault in Fault.allCases where Self.has(fault, published, own: own, quorum: quorum) {
        let subject = Subject(fault: fault, need: published.need)
        let onset = before[subject] ?? now
        onsets[subject] = onset
        if now - onset >= Self.patience { lasting[fault, default: []].append(published) }
      }
    }
    isFaulty = lasting[.missing] != nil || lasting[.far] != nil
    hasNoSpare = lasting[.noSpare] != nil
    warnings = [
      lasting[.missing].map { Self.missingWarning($0, symbols) },
      lasting[.far].map { Self.farWarning($0, own: own, quorum: quorum, symbols) },
      lasting[.noSpare].map { Self.noSpareWarning($0, quorum: quorum, names, symbols) },
    ].compactMap { $0 }
  }

  private static func has(_ fault: Fault, _ published: Publications, own: Int, quorum: Int) -> Bool {
    switch fault {
    case .missing: !published.isPublished[own]
    case .far: (published.deviation(of: own, quorum: quorum) ?? 0).magnitude > HealthRules.farPerMillion
    // With fewer publishers the market stops, which has a warning of its own.
    case .noSpare: published.isPublished.count { $0 } == quorum && published.isPublished.count > quorum
    }
  }

  private static func missingWarning(_ missing: [Publications], _ symbols: [String]) -> String {
    let cost = missing.contains { !$0.need.isSurface } ? ", which can cost it its seat" : ""
    return
      "\(ownPrefix) publishes no \(PriceNeed.subject(of: missing.map(\.need), symbols: symbols)), although others do"
      + "\(cost); start or check its feeder"
  }

  private static func farWarning(_ far: [Publications], own: Int, quorum: Int, _ symbols: [String]) -> String {
    let gaps = far.map { published in
      let ppm = published.deviation(of: own, quorum: quorum) ?? 0
      let percent = Decimal.format(Int64(clamping: (ppm.magnitude + 500) / 1000), scale: 1)
      return "\(symbols[Int(published.need.underlying)]) is \(percent) % \(ppm > 0 ? "above" : "below")"
    }
    return
      "\(ownPrefix)'s prices are off, which can cost it its seat: \(MarketReport.list(gaps)) the validators' median; "
      + "check its feeder's venues with `novation oracle feed --once`"
  }

  private static func noSpareWarning(_ short: [Publications], quorum: Int, _ names: [String], _ symbols: [String])
    -> String
  {
    let lacking = names.indices.filter { place in short.contains { !$0.isPublished[place] } }.map { names[$0] }
    return
      "no spare price publisher: \(quorum) validators publish \(PriceNeed.subject(of: short.map(\.need), symbols: symbols))"
      + ", and trading needs them all; check the feeder of \(lacking.joined(separator: ", "))"
  }
}
