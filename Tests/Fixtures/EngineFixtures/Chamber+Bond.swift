import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

extension Chamber {
  func fund(_ signer: PublicKey, _ dollars: Int64) {
    let reference = Digest(words: (signer.words.3, UInt64(market.height), 7, 7))
    let deposit = Deposit(account: AccountID(signer), amount: usd(dollars), reference: reference)
    #expect(market.act(Market.custodian, .deposit(deposit)).rejection == nil)
  }

  func post(_ signer: PublicKey, _ dollars: Int64) -> RejectionCode? {
    market.act(signer, .postBond(amount: usd(dollars))).rejection
  }

  func release(_ signer: PublicKey, _ dollars: Int64) -> RejectionCode? {
    market.act(signer, .releaseBond(amount: usd(dollars))).rejection
  }

  func cash(_ id: AccountID) -> Amount { market.house.account(id)?.cash ?? 0 }
  func bond(_ signer: PublicKey) -> Amount { house.standing(of: signer).bond }

  /// Goes on at this height, `span` later: blocks in between say nothing.
  func skip(to height: Height, after span: Timestamp = GovernanceLimits.evidenceTime) {
    market.time += span
    market.height = height - 1
    block([])
  }
}
