// An optimiser that looks for the largest loss per unit of margin. A seed chooses the market, and random changes to a portfolio are
// kept while they raise the ratio.

import Clearing
import Glibc
import Ledger
import Primitives

public struct MarginSearch {
  public enum Subject: CaseIterable, Sendable {
    /// Loss over initial margin, with open orders.
    case initial
    /// Four fifths of the positions' loss over maintenance margin.
    case maintenance
    /// Loss over what a seat of a private book must prove.
    case seat
    /// Margin of long options, in an account or a seat, over their value and haircut.
    case longOptions
  }

  public struct Finding: Sendable {
    public var ratio: Double = 0
    public var description: String = ""
  }

  private typealias Leg = BruteForce.Leg
  private static let trader = AccountID(key(10))
  /// A future, and a call and a put at each of six strikes.
  private static let perExpiry = 13

  private var random: SeededRandom
  @Indirect private var house: ClearingHouse
  private let truth: BruteForce
  /// Of the first expiry.
  private let sheet: [SeriesRisk]

  public init(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    func between(_ low: Double, _ high: Double) -> Double {
      low + (high - low) * Double(random.below(1 << 30)) / 0x1p30
    }
    func scaled(_ low: Double, _ high: Double) -> Double { exp(between(log(low), log(high))) }
    var risk = RiskParameters()
    if seed % 3 == 0 { risk.priceRange = Int64(between(50_000, 400_000)) }
    // No charge may be needed to hide a hole.
    let isBare = seed % 4 == 3
    if isBare { (risk.shortOption, risk.delta, risk.vega, risk.haircut) = (0, 0, 0, 0) }
    let (index, range) = (scaled(500, 200_000).rounded(), Double(risk.priceRange) / 1e6)
    var expiry: Timestamp = 1_767_600_000 * Duration64.second
    let now = expiry + Int64(between(0, 3_500)) * Duration64.second
    var (ids, surfaces) = ([InstrumentID](), [SurfaceQuote]())
    let (level, smile) = (scaled(0.1, 1.6), seed % 2 == 0 ? 0 : between(0, 0.04))
    for most in [seed % 5 == 0 ? 2_000.0 : 60, 200, 4_000] {
      expiry += Int64(scaled(1, most)) * Duration64.hour
      let volatilities = SurfaceQuote.pillars.map { Int64(1e6 * level * (1 + smile * pow(Double($0) / 1e4, 2))) }
      let forward = Price(index * between(0.998, 1.005) * 1e6)
      surfaces.append(SurfaceQuote(underlying: 0, expiry: expiry, forward: forward, volatilities: volatilities))
      var terms: [(InstrumentKind, Price)] = [(.future, 0)]
      for (low, high) in [(-1.1, -0.5), (-0.49, -0.25), (-0.24, -0.01), (0, 0.24), (0.25, 0.49), (0.5, 1.1)] {
        let strike = Price(index * (1 + range * between(low, high)) * 1_000) * 1_000
        terms += [(.call, strike), (.put, strike)]
      }
      ids += terms.compactMap { InstrumentID(underlying: 0, kind: $0, expiry: expiry, strike: $1) }
    }
    let house = Self.house(listing: ids, at: now, index: Price(index * 1e6), surfaces, risk)
    // Shortly before its settlement window, an expiry's forward is nearer to the index than the reported one (BASIS-3).
    let forwards = Dictionary(uniqueKeysWithValues: house.oracle().feeds.map { ($0.expiry, $0.price) })
    let contracts = ids.map { id in
      BruteForce.Contract(
        id: id, forward: Double(forwards[id.expiry] ?? 0) / 1e6,
        volatility: Double(house.greeks(id)?.volatility ?? 0) / 1e9, atTheMoney: level,
        days: Double(id.expiry - now) / Double(Duration64.day))
    }
    truth = BruteForce(contracts, range: range, tilts: !isBare)
    sheet = (try? house.prices(of: Array(ids.prefix(Self.perExpiry))))?.forSheet.series ?? []
    (_house, self.random) = (Indirect(wrappedValue: house), random)
    precondition(sheet.count == Self.perExpiry, "seed \(seed) has no prices")
  }

  /// The worst of so many portfolios.
  public mutating func search(_ subject: Subject, portfolios: Int) -> Finding {
    var (best, legs, reached) = (Finding(), [Leg](), 0.0)
    for step in 0..<portfolios {
      if step % 50 == 0 { (legs, reached) = ([leg(subject), leg(subject)], 0) }
      let candidate = changed(legs, subject)
      let (owed, allowed) = measure(subject, candidate)
      // Prices are rounded to a millionth of a dollar for each lot.
      let ratio = owed / (allowed + 2e-6 * Double(candidate.reduce(1) { $0 + abs($1.lots) }))
      guard ratio >= reached else { continue }
      (legs, reached) = (candidate, ratio)
      guard ratio > best.ratio else { continue }
      best.ratio = ratio
      guard ratio > 1 else { continue }
      let lines = legs.map { "\($0) of \(truth.contracts[$0.contract])" }
      best.description = "\(subject): \(owed) against \(allowed) for \(lines)"
    }
    return best
  }

  private mutating func leg(_ subject: Subject) -> Leg {
    let expiries = subject == .seat || subject == .longOptions || random.below(2) == 0 ? 1 : 3
    let contract = Int(random.below(UInt64(expiries * Self.perExpiry)))
    var leg = Leg(contract: contract, lots: Quantity(1 + random.below(3_000)))
    guard subject != .longOptions else { return Leg(contract: max(1, contract), lots: leg.lots) }
    if random.below(contract % Self.perExpiry == 0 ? 2 : 4) == 0 { leg.lots.negate() }
    if subject == .initial, random.below(4) == 0 {
      leg.price = max(1, Price(truth.contracts[contract].value() * Double(995 + random.below(11)))) * 1_000
    }
    return leg
  }

  private mutating func changed(_ legs: [Leg], _ subject: Subject) -> [Leg] {
    var legs = legs
    let place = Int(random.below(UInt64(legs.count)))
    switch random.below(6) {
    case 0 where legs.count < 7: legs.append(leg(subject))
    case 1 where legs.count > 1: legs.remove(at: place)
    case 2: legs[place] = leg(subject)
    default:
      let size = abs(legs[place].lots) * Quantity(50 + random.below(120)) / 100
      legs[place].lots = legs[place].lots.signum() * min(max(1, size), 100_000)
    }
    return legs
  }

  private func measure(_ subject: Subject, _ legs: [Leg]) -> (owed: Double, allowed: Double) {
    switch subject {
    case .initial: return (truth.worstLoss(of: legs), Double(margin(of: legs).initial) / 1e6)
    case .maintenance: return (0.8 * truth.worstLoss(of: legs), Double(margin(of: legs).maintenance) / 1e6)
    case .seat: return (truth.worstLoss(of: legs), Double(seatMargin(of: legs)) / 1e6)
    case .longOptions:
      let value = legs.reduce(0) { $0 + Double($1.lots) / 1_000 * truth.contracts[$1.contract].value() }
      return (Double(max(margin(of: legs).initial, seatMargin(of: legs))) / 1e6, 1.02 * value)
    }
  }

  private func margin(of legs: [Leg]) -> MarginView {
    var question = WhatIf()
    for leg in legs {
      let id = truth.contracts[leg.contract].id
      if let price = leg.price {
        question.orders.append(
          WhatIf.Order(instrument: id, side: leg.lots > 0 ? .buy : .sell, lots: abs(leg.lots), price: price))
      } else {
        question.trades.append(WhatIf.Trade(instrument: id, lots: leg.lots))
      }
    }
    do { return try $house.value.whatIf(Self.trader, question).after.margin } catch { preconditionFailure("\(error)") }
  }

  /// The equity that satisfies inequality 2 of ZK-6.
  private func seatMargin(of legs: [Leg]) -> Amount {
    let net = Dictionary(legs.map { ($0.contract, $0.lots) }, uniquingKeysWith: +)
    return (0..<SeriesRisk.scenarios).reduce(0) { worst, row in
      var loss: Amount = 0
      for (contract, lots) in net {
        let risk = sheet[contract]
        loss += lots * (risk.mark - risk.values[row] + (lots > 0 ? risk.longCharge : -risk.shortCharge))
      }
      return max(worst, loss)
    }
  }

  private static func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }

  private static func house(
    listing ids: [InstrumentID], at time: Timestamp, index: Price, _ surfaces: [SurfaceQuote], _ risk: RiskParameters
  ) -> ClearingHouse {
    var genesis = MarketGenesis(
      network: "test", time: time - Duration64.second, underlyings: [UnderlyingTerms(symbol: "BTC")],
      listings: ids.map { Listing(instrument: $0, tick: 1_000, lot: 1) }, custodian: key(1), listingAuthority: key(2),
      validators: [key(3)], accounts: [FundedAccount(account: trader, amount: 1_000_000)])
    genesis.risk = risk
    var house = ClearingHouse(genesis: genesis, chain: .zero)
    var result = BlockResult()
    house.sealGenesis(into: &result.changes)
    let prices = Observation(
      round: house.round(at: time), prices: [IndexQuote(underlying: 0, price: index)], surfaces: surfaces)
    let transaction = Transaction(
      chain: .zero, signer: key(3), nonce: Nonce.make(time: time, random: 1), expiry: time + Duration64.second,
      actions: [.observe(prices)])
    let input = TransactionInput(hash: .zero, transaction: transaction, signatureValid: true)
    house.apply(BlockInput(height: 1, timestamp: time, transactions: [input]), into: &result)
    return house
  }
}
