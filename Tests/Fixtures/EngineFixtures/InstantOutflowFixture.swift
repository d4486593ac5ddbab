import Clearing
import Governance
import Ledger
import Primitives
import Testing

/// The helpers that `InstantOutflowTests` uses in both the quick and the checked tier.
protocol InstantOutflowFixture {}

extension InstantOutflowFixture {
  static var helpers: [PublicKey] { (50..<54).map { key($0) } }

  /// The default terms: 100,000 is large, and waits for a day.
  func market(version: ProtocolVersion = newestProtocolVersion, networkDaily: Int64 = 10_000_000) -> Market {
    var genesis: MarketGenesis = Market.genesis()
    genesis.accounts += Self.helpers.map { FundedAccount(account: AccountID($0), amount: usd(25_000)) }
    genesis.custody = CustodyTerms(sources: ["bank"])
    genesis.custody?.networkDaily = usd(networkDaily)
    return Market(genesis, version: version)
  }
}
