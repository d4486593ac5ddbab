// Random and mutated transactions, extreme numbers, forks and restarts: nothing traps, every invariant holds after every
// block, and the same blocks give the same state whatever was tried in between.

import Audits
import TestSupport
import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct FuzzTests {
  /// Quick stages, so that random markets reach all of them.
  static var rules: LiquidationParameters {
    var rules = LiquidationParameters()
    (rules.bookTurns, rules.auctionTurns, rules.lastTurns) = (2, 4, 3)
    (rules.insurance, rules.houseCapital) = (usd(2_000), usd(1_000))
    (rules.grace, rules.fundNotice) = (3 * second, 5 * second)
    return rules
  }

  /// Narrow bands and short auctions, so that all of them happen.
  static var trading: TradingRules {
    var rules = TradingRules()
    (rules.limitOfMark, rules.limitOfIndex) = (900_000, 40_000)
    (rules.bandOfMark, rules.bandOfIndex) = (100_000, 3_000)
    (rules.openingAuction, rules.volatilityAuction, rules.outageAuction) = (second, 2 * second, second)
    return rules
  }

  @Test(arguments: TestVolume.first(3, of: [1, 2, 3, 4, 5, 6] as [UInt64]))
  func `Any transactions leave every invariant intact`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    var genesis = Market.genesis(
      funds: 400_000, liquidation: seed % 2 == 0 ? .off : Self.rules,
      trading: seed % 3 == 0 ? Self.trading : TradingRules())
    if seed % 3 != 1 { genesis.risk.surfaceMove = 150_000 }
    let market = Market(genesis)
    chaos.time = market.time
    // Random legs rarely make one that can trade.
    for higher in [Market.option(110_000), Market.future(), Market.option(90_000), Market.option(100_000, .put)] {
      let legs = [Market.option(100_000), higher].sorted()
      market.act(
        Market.alice, .createCombo([ComboLeg(instrument: legs[0], ratio: 1), ComboLeg(instrument: legs[1], ratio: -1)]))
    }
    var (auctions, combos, negotiated) = (0, 0, 0)
    var sequence = market.house.statistics.nextEvent
    var trades = 0
    for round in 0..<250 {
      if round == 200 { chaos.time = Market.friday - 5 * second }
      let block = chaos.block(market.house)
      market.house.apply(block, into: &market.result)
      market.house.releaseBlock()
      let violations = market.house.checkInvariants() + market.house.checkEvents(market.result.events)
      #expect(violations.isEmpty, "seed \(seed), block \(round): \(violations)")
      if !violations.isEmpty { return }
      for event in market.result.events {
        #expect(event.sequence == sequence)
        sequence += 1
        if case .trade = event.kind { trades += 1 }
        if case .comboTrade = event.kind { combos += 1 }
        if case .negotiatedTrade = event.kind { negotiated += 1 }
        if case .auctionEnded(_, _, let lots) = event.kind, lots > 0 { auctions += 1 }
        if round % 16 == 0 { #expect((try? WireReader.decode(Event.self, from: event.wireBytes)) == event) }
      }
      for outcome in market.result.outcomes where round % 16 == 0 {
        #expect((try? WireReader.decode(TransactionOutcome.self, from: outcome.wireBytes)) == outcome)
      }
    }
    #expect(trades > 10)
    if seed % 3 != 0 { #expect(combos > 0, "seed \(seed)") }
    #expect(negotiated > 0, "seed \(seed)")
    if seed % 3 == 0 { #expect(auctions > 0, "seed \(seed): \(auctions)") }
    // The end of time.
    market.time = .max
    market.block([])
    #expect(market.house.statistics.settledInstruments > 0)
  }

  @Test(arguments: [11, 12] as [UInt64])
  func `Delegated keys in any order leave every invariant intact`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    chaos.delegates = true
    let market = Market(funds: 400_000, liquidation: Self.rules)
    chaos.time = market.time
    var delegated = 0
    for round in 0..<150 {
      let block = chaos.block(market.house)
      market.house.apply(block, into: &market.result)
      market.house.releaseBlock()
      let violations = market.house.checkInvariants() + market.house.checkEvents(market.result.events)
      #expect(violations.isEmpty, "seed \(seed), block \(round): \(violations)")
      if !violations.isEmpty { return }
      for outcome in market.result.outcomes where outcome.status == .executed {
        guard let made = block.transactions[Int(outcome.input)].transaction else { continue }
        if made.account != AccountID(made.signer) { delegated += 1 }
      }
    }
    #expect(delegated > 0)
  }

  @Test(arguments: [21, 22, 24] as [UInt64])
  func `Triggers, links and icebergs in any order leave every invariant intact`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    chaos.waits = true
    let market = Market(
      funds: 400_000, liquidation: seed % 2 == 0 ? .off : Self.rules,
      trading: seed % 3 == 0 ? Self.trading : TradingRules())
    chaos.time = market.time
    var (fired, refused, linked) = (0, 0, 0)
    for round in 0..<200 {
      if round == 180 { chaos.time = Market.friday - 5 * second }
      market.house.apply(chaos.block(market.house), into: &market.result)
      market.house.releaseBlock()
      let violations = market.house.checkInvariants() + market.house.checkEvents(market.result.events)
      #expect(violations.isEmpty, "seed \(seed), block \(round): \(violations)")
      if !violations.isEmpty { return }
      for event in market.result.events {
        if case .triggerFired = event.kind { fired += 1 }
        if case .triggerRejected = event.kind { refused += 1 }
        if case .triggerCancelled(_, _, _, .linked) = event.kind { linked += 1 }
      }
    }
    #expect(fired > refused && refused > 0 && linked > 0, "seed \(seed): \(fired), \(refused), \(linked)")
  }

  @Test(arguments: TestVolume.first(2, of: [11, 12, 13] as [UInt64]))
  func `INV-21 abandoned blocks and restarts leave no trace`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    chaos.waits = seed != 13
    let market = Market(
      funds: 400_000, liquidation: seed % 2 == 0 ? .off : Self.rules,
      trading: seed % 3 == 0 ? Self.trading : TradingRules())
    chaos.time = market.time
    var straight = market.house
    var forked = market.house
    var tree = pairs(&forked)
    var (a, b) = (BlockResult(), BlockResult())
    for round in 0..<120 {
      if round == 100 { chaos.time = Market.friday - 3 * second }
      // Up to two speculative blocks that are not to be.
      var fork = chaos
      fork.random = chaos.random.stream(UInt64(round))
      let depth = Int(fork.random.below(3))
      for _ in 0..<depth {
        forked.apply(fork.block(forked), into: &b)
        replay(b.changes, on: &tree)
      }
      for _ in 0..<depth {
        var changes: [RecordChange] = []
        forked.rollbackBlock(into: &changes)
        replay(changes, on: &tree)
      }
      if round % 30 == 29 { forked = restarted(&forked) }
      let block = chaos.block(straight)
      straight.apply(block, into: &a)
      forked.apply(block, into: &b)
      replay(b.changes, on: &tree)
      #expect(a.outcomes == b.outcomes, "seed \(seed), block \(round)")
      #expect(a.events == b.events, "seed \(seed), block \(round)")
      #expect(a.changes == b.changes, "seed \(seed), block \(round)")
      if a.changes != b.changes { return }
      straight.releaseBlock()
      forked.releaseBlock()
    }
    #expect(stateBytes(&straight) == stateBytes(&forked))
    #expect(tree == pairs(&forked))
  }

  func pairs(_ house: inout ClearingHouse) -> [[UInt8]: [UInt8]] {
    var dump = Dump()
    house.visitTables(&dump)
    var tree: [[UInt8]: [UInt8]] = [:]
    replay(dump.pairs, on: &tree)
    return tree
  }

  func replay(_ changes: [RecordChange], on tree: inout [[UInt8]: [UInt8]]) {
    for change in changes { tree[[change.table.rawValue] + change.key] = change.value }
  }

  /// A new engine from the records of another.
  @Test func `Random bytes are refused, not trapped on`() {
    var random = SeededRandom(seed: 9)
    for length in 0..<4_000 {
      let bytes = (0..<(length % 400)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
      #expect((try? WireReader.decode(Transaction.self, from: bytes)) == nil)
    }
  }
}
