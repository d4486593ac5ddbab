// A search for ways in which several keys can take money from everybody else. It uses no margin or liquidation rule: it
// tries actions at random and counts the money.

import Clearing
import Primitives
import RandomMarkets
import TestSupport
import Testing

/// One attempt. The bank and up to three debtors form the coalition; a maker and a hedged holder are bystanders.
private struct Coalition {
  private typealias Leg = (id: InstrumentID, lots: Quantity)
  private static let usd: Amount = DefaultMarket.usd
  private let accomplice: Int = DefaultMarket.bank
  private let maker: Int = 4
  private let holder: Int = 5
  private var random: SeededRandom
  private let debtors: [Int]
  private var legs: [Leg] = []
  let market: DefaultMarket
  /// What the coalition has gained other than by price changes. The house and the bystanders have lost as much.
  private(set) var gain: Amount = 0
  /// The debtors' largest loss and debt from price changes, and their largest maintenance margin.
  private(set) var loss: Amount = 0
  private(set) var debt: Amount = 0
  private(set) var margin: Amount = 0

  init(seed: UInt64, isInRange: Bool) {
    var random = SeededRandom(seed: seed)
    market = DefaultMarket(hours: seed % 2 == 0 ? 2 : 1 + Int64(random.below(300)), hasModel: false) {
      ($0.bookTurns, $0.auctionTurns, $0.lastTurns) = (1, 3, 4)
      $0.insurance = [0, 105_000, 50_000_000][Int(random.below(3))] * Self.usd
    }
    debtors = Array(1...1 + Int(random.below(3)))
    self.random = random
    market.liftGapAllowance()
    open(shape: seed % 8)
    let inRange = legs.map { $0.id.strike / Self.usd }.filter { $0 > 0 } + [82_000, 118_000, 82_000 + below(36_000)]
    let beyond = 18_000 + below(pick([3_000, 40_000]))
    play(at: Self.usd * (isInRange ? pick(inRange) : 100_000 + pick([-beyond, beyond])))
  }

  private mutating func below(_ bound: Int64) -> Int64 { Int64(random.below(UInt64(bound))) }
  private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(below(Int64(values.count)))] }
  private func equity(_ traders: [Int]) -> Amount { traders.reduce(0) { $0 + market.equity($1) } }

  private mutating func open(shape: UInt64) {
    let size: Quantity = pick([1_000, 10_000, 100_000])
    let wanted: [(kind: InstrumentKind, strike: Int64, ratio: Int64)] =
      switch shape {
      case 0: [(.future, 0, 1), (.put, 97_750, 4)]
      case 2: [(.call, 102_000, 1), (.put, 102_000, 1)]
      case 1, 3: [(.future, 0, pick([-1, 1]))]
      default:
        (0...below(3)).map { _ in (pick([.future, .call, .put]), 90_000 + 250 * below(80), pick([-2, -1, 1, 3])) }
      }
    legs = wanted.map {
      (market.instrument($0.kind, strike: $0.kind == .future ? 0 : $0.strike * Self.usd), $0.ratio * size)
    }
    let conversion = [InstrumentKind.future, .put, .call].map {
      market.instrument($0, strike: $0 == .future ? 0 : market.index)
    }
    let side: Quantity = pick([-1, 1])
    for id in conversion { market.trade(holder, id.kind == .call ? -side * size : side * size, id, with: maker) }
    for debtor in debtors { for leg in legs { market.trade(debtor, leg.lots, leg.id, with: accomplice) } }
    for trader in debtors + [holder] { market.withdraw(trader) }
    for provider in [accomplice, maker] where below(4) == 0 {
      market.act(provider, .backstop(limit: 10_000_000 * Self.usd))
    }
  }

  private mutating func play(at price: Price) {
    let (collateral, patience, hasLiquidity) = (equity(debtors), below(9), below(2) == 0)
    var lost: Amount = 0
    market.tick()
    for second in 0..<16 as Range<Int64> {
      lost += equity(debtors)
      market.publish(price)
      lost -= equity(debtors)
      (loss, debt) = (max(loss, lost), max(debt, lost - collateral))
      margin = max(margin, debtors.reduce(0) { $0 + market.maintenance($1) })
      gain -= equity(debtors + [accomplice])
      if hasLiquidity, second == 0 { for leg in legs { offer(maker, leg, discount: 5 + below(50)) } }
      if second >= patience { for debtor in debtors { scheme(with: debtor) } }
      market.tick()
      gain += equity(debtors + [accomplice])
    }
  }

  private func offer(_ trader: Int, _ leg: Leg, discount: Int64) {
    // The lowest bid for a worthless option would be a gift.
    guard trader != maker || leg.lots < 0 || market.mark(leg.id) > 0 else { return }
    market.order(trader, leg.lots, leg.id, above: -leg.lots.signum() * discount * Self.usd)
  }

  private mutating func scheme(with debtor: Int) {
    let (id, discount) = (pick(legs).id, below(pick([1, 100, 1_000])))
    let lots = market.lots(debtor, id) / pick([1, 2, 10])
    switch below(4) {
    case 0: offer(accomplice, (id, lots), discount: discount)
    case 1:
      offer(accomplice, (id, lots), discount: discount)
      offer(debtor, (id, -lots), discount: -discount)
    case 2: for _ in 0..<3 { market.bid(accomplice, for: debtor, share: 1 + below(500_000)) }
    default: market.bid(accomplice, for: debtor)
    }
  }
}

@Suite struct CoalitionTests {
  private func firstTheft(isInRange: Bool, allowing allowed: (Coalition) -> Amount) -> String? {
    for seed in 0..<UInt64(TestVolume.choose(quick: 100, full: 1_000)) {
      let run = Coalition(seed: seed, isInRange: isInRange)
      #expect(run.market.fault == nil, "seed \(seed)")
      if run.gain > allowed(run) {
        return "seed \(seed): \(run.gain) for a loss of \(run.loss) and a debt of \(run.debt)"
      }
    }
    return nil
  }

  @Test func `After a move within the price range, a coalition gains at most 1 % of its loss`() {
    let theft = firstTheft(isInRange: true) { $0.loss / 100 }
    #expect(theft == nil)
  }

  /// A small debtor's sale may cost 1 % of its margin (STOP-11).
  @Test func `After a larger move, it gains at most its debt and the stated close-out cost`() {
    let theft = firstTheft(isInRange: false) {
      $0.debt + min(max($0.debt, $0.margin / 100), $0.margin / 10)
    }
    #expect(theft == nil)
  }
}
