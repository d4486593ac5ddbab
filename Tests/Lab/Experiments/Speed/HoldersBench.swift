// What a round of prices costs if many accounts hold a perpetual, as a multiple of its cost with a dated future.
//
// Two houses get the same accounts and the same prices, and take turns to go first. The machine's load therefore meets both alike.

public import Benchmarks
import Clearing
import Ledger
package import Platform
import Primitives

public struct HoldersBench: BenchResult, Sendable {
  /// These fill the caches that loading has left empty, and are not timed.
  private static let warmUpRounds: Int = 10

  public let accounts: Int
  public let rounds: Int
  /// How often the funding total changed in those rounds.
  public let fundings: Int
  /// The means of a round. Only each fifth moves the funding, so a median would miss its cost.
  public let perpetualNanoseconds: Int64
  public let datedNanoseconds: Int64
  public let ratio: Double

  /// `progress` is told what is being done.
  public init(accounts: Int, rounds: Int, seed: UInt64, progress: (String) -> Void) throws {
    progress("opening \(accounts) positions in each house")
    let houses = try [true, false].map { try HoldersHouse(accounts: accounts, holdsPerpetual: $0, seed: seed) }
    var random = SeededRandom(seed: seed)
    var nanoseconds: [Int64] = [0, 0]
    var fundings = 0
    progress("timing \(rounds) rounds")
    for round in -Self.warmUpRounds..<rounds {
      let dollars = 99_900 + Int64(random.below(201))
      for place in round.isMultiple(of: 2) ? [0, 1] : [1, 0] {
        let began = Clock.monotonic
        try houses[place].publish(dollars: dollars)
        guard round >= 0 else { continue }
        nanoseconds[place] += Clock.monotonic - began
        if houses[place].hasPaidFunding { fundings += 1 }
      }
    }
    (self.accounts, self.rounds, self.fundings) = (accounts, rounds, fundings)
    perpetualNanoseconds = nanoseconds[0] / Int64(rounds)
    datedNanoseconds = nanoseconds[1] / Int64(rounds)
    ratio = Double(nanoseconds[0]) / Double(max(1, nanoseconds[1]))
  }

  package func render(style: Style) -> String {
    var facts = Facts()
    facts.add("holders", HumanText.count(Int64(accounts)))
    facts.add("rounds", "\(rounds), with \(fundings) payments of funding")
    facts.add("a round with the perpetual", HumanText.duration(perpetualNanoseconds))
    facts.add("a round with a dated future", HumanText.duration(datedNanoseconds))
    facts.add("ratio", String((ratio * 1_000).rounded() / 1_000))
    return facts.render(style: style)
  }
}

/// A house in which every account is long or short a tenth of a contract. A bid stands above the mark, so that a perpetual has
/// a premium as well as a carry. Only the house that holds a perpetual lists one.
private final class HoldersHouse {
  private struct Refusal: Error, CustomStringConvertible {
    var description: String { "the house refused a transaction of the benchmark" }
  }

  private static let dollar: Amount = 1_000_000
  private static let start: Timestamp = 1_767_600_000 * Duration64.second
  private static let founder: PublicKey = PublicKey(words: (1, 0, 0, 0))
  private static let bidder: PublicKey = PublicKey(words: (2, 0, 0, 0))
  private static let futures: [InstrumentID] = [30, 60].compactMap {
    InstrumentID(underlying: 0, kind: .future, expiry: start + $0 * Duration64.day, strike: 0)
  }

  private var house: ClearingHouse
  private var result: BlockResult = BlockResult()
  private var time: Timestamp = HoldersHouse.start
  private var serial: UInt64 = 0

  /// Whether the last block changed a funding total.
  var hasPaidFunding: Bool { result.events.contains { if case .funding = $0.kind { true } else { false } } }

  init(accounts: Int, holdsPerpetual: Bool, seed: UInt64) throws {
    let held = holdsPerpetual ? InstrumentID(perpetualOf: 0) : Self.futures[0]
    let listed = Self.futures + (holdsPerpetual ? [held] : [])
    var random = SeededRandom(seed: seed)
    let keys = (0..<accounts).map { PublicKey(words: (random.next(), random.next(), 1, UInt64($0))) }
    var genesis = MarketGenesis(
      network: "test", time: Self.start, underlyings: [UnderlyingTerms(symbol: "BTC")],
      listings: listed.map { Listing(instrument: $0, tick: Self.dollar, lot: 1) }, custodian: Self.founder,
      listingAuthority: Self.founder, validators: [Self.founder], risk: RiskParameters(forNewNetworkUnder: .newest))
    // Even the poorest has no gap debt, so the allowance refuses nobody.
    genesis.accounts = keys.map {
      FundedAccount(account: AccountID($0), amount: (3_500 + Int64(random.below(10_000))) * Self.dollar)
    }
    genesis.accounts.append(FundedAccount(account: AccountID(Self.bidder), amount: 100_000_000 * Self.dollar))
    house = ClearingHouse(genesis: genesis, chain: .zero, version: newestProtocolVersion)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    try execute([])
    try publish(dollars: 100_000)
    try open(held, for: keys)
  }

  /// One block with the next round. Each later expiry lies 400 USD higher.
  func publish(dollars: Int64) throws {
    time += Limits.roundLength
    let surfaces = Self.futures.enumerated().map { place, future in
      SurfaceQuote(
        underlying: 0, expiry: future.expiry, forward: (dollars + 400 * Int64(place)) * Self.dollar,
        volatilities: SurfaceQuote.pillars.map { _ in 400_000 })
    }
    let index = IndexQuote(underlying: 0, price: dollars * Self.dollar)
    let observation = Observation(round: house.round(at: time), prices: [index], surfaces: surfaces)
    try execute([(Self.founder, .observe(observation))])
  }

  private func open(_ id: InstrumentID, for keys: [PublicKey]) throws {
    func order(_ side: Side, _ lots: Quantity, at dollars: Int64) -> Action {
      .place(PlaceOrder(instrument: id, side: side, quantity: lots, price: dollars * Self.dollar))
    }
    for first in stride(from: 0, to: keys.count, by: 1_024) {
      let numbers = first..<min(keys.count, first + 1_024)
      try execute(numbers.map { (keys[$0], order($0.isMultiple(of: 2) ? .buy : .sell, 100, at: 100_000)) })
    }
    try execute([(Self.bidder, order(.buy, 100_000, at: 100_200))])
  }

  private func execute(_ commands: [(signer: PublicKey, action: Action)]) throws {
    let inputs = commands.map { signer, action in
      serial += 1
      let transaction = Transaction(
        chain: .zero, signer: signer, nonce: Nonce.make(time: time, random: serial), expiry: time, actions: [action])
      return TransactionInput(hash: Digest(words: (serial, 0, 0, 0)), transaction: transaction, signatureValid: true)
    }
    let block = BlockInput(height: house.height + 1, timestamp: time, transactions: inputs)
    house.apply(block, into: &result)
    house.releaseBlock()
    guard result.outcomes.allSatisfy({ $0.status == .executed }) else { throw Refusal() }
  }
}
