// The time of a stress test on a house of leveraged accounts, which open their positions by real trades.

public import Benchmarks
import Clearing
import DevTools
package import Platform
import Primitives
import Stress

public struct StressBench: BenchResult, Sendable {
  private static let ordersPerAccount: Int = 8

  public let accounts: Int
  public let positions: Int
  public let moves: Int
  /// Accounts with negative equity, in the move that has most.
  public let defaults: Int
  /// The part that a node runs on its consensus loop.
  public let snapshotNanoseconds: Int64
  public let totalNanoseconds: Int64

  /// `progress` is told how many accounts have traded.
  public init(accounts count: Int, seed: UInt64, progress: (Int) -> Void) throws {
    let house = try Self.house(accounts: count, seed: seed, progress: progress)
    let began = Clock.monotonic
    let snapshot = HouseSnapshot(house)
    snapshotNanoseconds = Clock.monotonic - began
    let test = StressTest(snapshot)
    let outcomes = StressMove.builtIn(for: house.genesis.underlyings).map { test.outcome(of: $0) }
    totalNanoseconds = Clock.monotonic - began
    (accounts, positions, moves) = (snapshot.accounts.count, snapshot.positionCount, outcomes.count)
    defaults = outcomes.map(\.accounts).max() ?? 0
  }

  private static func house(accounts: Int, seed: UInt64, progress: (Int) -> Void) throws -> ClearingHouse {
    let start = Clock.wall / Duration64.day * Duration64.day
    let tape = Tape.make(seed: seed, start: start, first: start)
    var instruments = try ReplayInstruments(tape, terms: tape.symbols.map { UnderlyingTerms(symbol: $0) })
    let ids = instruments.listings(for: tape.snapshots[0]).map(\.instrument)
    var random = SeededRandom(seed: seed)
    let keys = (0..<accounts).map { PublicKey(words: (random.next(), random.next(), 1, UInt64($0))) }
    var market = try OfflineMarket(tape.snapshots[0], symbols: tape.symbols, instruments: Set(ids)) { genesis in
      genesis.accounts = keys.map { FundedAccount(account: AccountID($0), amount: 15_000_000_000) }
    }
    let prices = ids.map { max(Limits.pricePerLot, market.house.instrument($0)?.markPrice ?? 0) }
    for first in stride(from: 0, to: accounts, by: 1_024) {
      progress(first)
      var picks: [Int] = []
      // Each seller is followed by a buyer of the same instruments.
      let block = (first..<min(accounts, first + 1_024)).map { number -> (signer: PublicKey, actions: [Action]) in
        let side: Side = number.isMultiple(of: 2) ? .sell : .buy
        if side == .sell { picks = (0..<ordersPerAccount).map { _ in Int(random.below(UInt64(ids.count))) } }
        return (
          keys[number],
          picks.map { .place(PlaceOrder(instrument: ids[$0], side: side, quantity: 100, price: prices[$0])) }
        )
      }
      market.execute(block)
    }
    return market.house
  }

  package func render(style: Style) -> String {
    var facts = Facts()
    facts.add("accounts", HumanText.count(Int64(accounts)))
    facts.add("positions", HumanText.count(Int64(positions)))
    facts.add("moves", String(moves))
    facts.add("most defaults", HumanText.count(Int64(defaults)))
    facts.add("on the consensus loop", HumanText.duration(snapshotNanoseconds))
    facts.add("in total", HumanText.duration(totalNanoseconds))
    return facts.render(style: style)
  }
}
