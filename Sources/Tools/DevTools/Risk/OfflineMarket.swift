// A real clearing engine without a network, at the prices of one snapshot.

public import Clearing
import Ledger
import Node
public import Primitives

public struct OfflineMarket {
  /// The only validator, the custodian and the listing authority. It has an account.
  public static let founder: PublicKey = PublicKey(words: (1, 0, 0, 0))

  public private(set) var house: ClearingHouse
  private var commands: UInt64 = 0

  /// Founds a house with the risk parameters of a new network, and completes one round of prices.
  public init(
    _ snapshot: MarketSnapshot, symbols: [String], instruments: Set<InstrumentID>,
    version: ProtocolVersion = newestProtocolVersion, configure: (inout MarketGenesis) -> Void = { _ in }
  ) throws(ReplayError) {
    var genesis = MarketGenesis(
      network: "test", time: snapshot.time - Limits.roundLength,
      underlyings: symbols.map { UnderlyingTerms(symbol: $0) },
      listings: instruments.sorted().map { Listing(instrument: $0, tick: Limits.pricePerLot, lot: 1) },
      custodian: Self.founder, listingAuthority: Self.founder, validators: [Self.founder],
      risk: RiskParameters(forNewNetworkUnder: ProtocolRules(version: version)))
    configure(&genesis)
    if let fault = genesis.fault() { throw ReplayError(fault) }
    house = ClearingHouse(genesis: genesis, chain: .zero, version: version)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    // VER-7: the first block migrates the state.
    execute([])
    guard execute([(Self.founder, [.observe(Self.observation(of: snapshot))])]) else {
      throw ReplayError("the snapshot of \(ISO8601.format(snapshot.time)) has prices outside the engine's limits")
    }
  }

  /// Executes one block at the snapshot's time. Returns whether every transaction succeeded.
  @discardableResult public mutating func execute(_ transactions: [(signer: PublicKey, actions: [Action])]) -> Bool {
    let time = house.genesis.time + Limits.roundLength
    var inputs: [TransactionInput] = []
    for (signer, actions) in transactions {
      commands += 1
      let transaction = Transaction(
        chain: house.chain, signer: signer, nonce: Nonce.make(time: time, random: commands), expiry: time,
        actions: actions)
      inputs.append(
        TransactionInput(hash: Digest(words: (commands, 0, 0, 0)), transaction: transaction, signatureValid: true))
    }
    var result = BlockResult()
    house.apply(BlockInput(height: house.height + 1, timestamp: time, transactions: inputs), into: &result)
    house.releaseBlock()
    return result.outcomes.allSatisfy { $0.status == .executed }
  }

  private static func observation(of snapshot: MarketSnapshot) -> Observation {
    let prices = snapshot.index.enumerated().compactMap { underlying, index in
      index.map { IndexQuote(underlying: UnderlyingID(underlying), price: SyntheticMarket.micro($0)) }
    }
    let surfaces = snapshot.expiries.map {
      SurfaceQuote(
        underlying: UnderlyingID($0.underlying), expiry: $0.expiry, forward: SyntheticMarket.micro($0.forward),
        volatilities: $0.pillars.map(SyntheticMarket.micro))
    }
    return Observation(round: 1, prices: prices, surfaces: surfaces)
  }
}
