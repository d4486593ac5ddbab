import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

/// The helpers that `CustodyTests` uses in both the quick and the checked tier.
protocol CustodyFixture {}

extension CustodyFixture {
  static var others: [PublicKey] { (50..<56).map { key($0) } }

  static func terms() -> CustodyTerms {
    var terms = CustodyTerms(sources: ["bank", "chain"])
    terms.least = 0
    terms.accountDaily = usd(500)
    terms.networkDaily = usd(1_000)
    terms.largeFrom = usd(100)
    terms.delay = 10 * second
    terms.lifetime = 60 * second
    return terms
  }

  func market(_ terms: CustodyTerms = terms()) -> Market {
    var genesis = Market.genesis()
    genesis.accounts += Self.others.map { FundedAccount(account: AccountID($0), amount: usd(1_000)) }
    genesis.custody = terms
    return Market(genesis)
  }

  func payment(_ number: UInt64, _ paid: Bool) -> Action { .attest(.payment(withdrawal: number, paid: paid)) }
}
