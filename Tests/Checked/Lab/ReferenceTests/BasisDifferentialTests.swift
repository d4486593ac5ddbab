// The engine against the model on the bound of a basis. The random validators skip feeds and rounds, and disagree on forwards.

import Clearing
import Governance
import Ledger
import Primitives
import RandomMarkets
import Reference
import TestSupport
import Testing

@Suite struct BasisDifferentialTests {
  @Test func `BASIS-1, BASIS-3: both bound the same forwards`() throws {
    var report = Differential.Report()
    var missing = BasisCase.allCases.filter { $0 != .stoppedShort && $0 != .contradicted }
    // Some cases are rare, so the run goes on for a while if one is missing.
    for seed in stride(from: 501 as UInt64, to: 900, by: 2)
    where seed < 500 + TestVolume.choose(quick: 8, full: 200) || !missing.isEmpty {
      var run = Differential(seed: seed, regime: seed % 4 == 1 ? .defaults : .ordinary, losesSurfaces: true)
      // On a fast clock the bound is wide, and seldom binds.
      guard run.engine.genesis.clockRate == 1 else { continue }
      let difference = run.run(commands: 500)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
      missing.removeAll { report.bases[$0] != nil }
    }
    print(BasisCase.allCases.map { "\($0): \(report.bases[$0] ?? 0)" }.joined(separator: ", "))
    #expect(missing == [])
  }

  /// The forwards of a random market stay near their index. Here each feed gaps by itself, and the index is sometimes disputed.
  @Test(arguments: Model.oldestVersion...newestProtocolVersion)
  func `BASIS-1: both treat alike an index and a forward that gap apart`(version: ProtocolVersion) throws {
    func key(_ number: UInt64) -> PublicKey { PublicKey(words: (1, 0, 0, number)) }
    let start: Timestamp = 1_767_600_000 * Duration64.second
    let (expiry, chain) = (start + 96 * Duration64.hour, Digest(words: (1, 2, 3, 4)))
    let future = try #require(InstrumentID(underlying: 0, kind: .future, expiry: expiry, strike: 0))
    let genesis = MarketGenesis(
      network: "test", time: start, clockRate: 1, underlyings: [UnderlyingTerms(symbol: "BTC")],
      listings: [Listing(instrument: future, tick: 1_000, lot: 1)], custodian: key(2), listingAuthority: key(1),
      validators: (100..<104).map(key), accounts: [], liquidation: .off, trading: TradingRules())
    var engine = ClearingHouse(genesis: genesis, chain: chain, version: version)
    var model = Model(genesis: genesis, chain: chain, version: version)
    var (result, random) = (BlockResult(), SeededRandom(seed: 1))
    engine.sealGenesis(into: &result.changes)
    var (time, index, forward): (Timestamp, Price, Price) = (start, 100_000_000_000, 100_000_000_000)
    for height in 1...400 as ClosedRange<Height> {
      time += (random.below(20) == 0 ? 40 : 1) * Duration64.second
      if random.below(8) == 0 { index = random.below(2) == 0 ? forward : Price(85 + random.below(30)) * 1_000_000_000 }
      if random.below(8) == 0 { forward = index + (Price(random.below(17)) - 8) * 1_000_000_000 }
      let (isDisputed, hasSurface) = (random.below(10) == 0, random.below(6) > 0)
      let surface = SurfaceQuote(
        underlying: 0, expiry: expiry, forward: forward, volatilities: SurfaceQuote.pillars.map { _ in 400_000 })
      let reports = genesis.validators.enumerated().map { seat, validator in
        let quote = IndexQuote(underlying: 0, price: isDisputed && seat < 2 ? index + index / 50 : index)
        let said = Observation(round: engine.round(at: time), prices: [quote], surfaces: hasSurface ? [surface] : [])
        let transaction = Transaction(
          chain: chain, signer: validator, nonce: Nonce.make(time: time, random: height),
          expiry: time + Duration64.minute, clientID: nil, actions: [.observe(said)])
        return TransactionInput(
          hash: Digest(words: (height, UInt64(seat), 0, 0)), transaction: transaction, signatureValid: true)
      }
      let block = BlockInput(height: height, timestamp: time, transactions: reports)
      engine.apply(block, into: &result)
      engine.releaseBlock()
      let outcomes = model.apply(block)
      let difference = model.difference(outcomes, from: result) ?? model.difference(from: &engine)
      try #require(difference == nil, "block \(height)")
    }
    #expect(model.basisCases[.heldForIndex] != nil)
    for earlierCase in [BasisCase.contradicted, .stoppedShort] {
      #expect((model.basisCases[earlierCase] != nil) == (version == 6))
    }
  }
}
