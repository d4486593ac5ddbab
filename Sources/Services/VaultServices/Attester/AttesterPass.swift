// All that an attester reads in one pass, and what it has to say about it. It sends nothing, so `--check` uses it too.

import ClearingModel
import Client
import Ethereum
import Platform
import Primitives

struct AttesterPass {
  let survey: VaultSurvey
  /// Everything here rests on a finalized block (VAULT-6).
  let attestations: [Attestation]
  /// Deposits that are finalized but not credited.
  let waitingDeposits: UInt64
  /// Whether more of them are waiting than one pass can attest.
  let hasBacklog: Bool

  init(_ vault: VaultContract, _ api: NodeAPI) async throws(CommandFailure) {
    survey = try await VaultSurvey(vault, api, from: .finalized)
    let holdings = survey.holdings
    guard survey.report.depositCount >= holdings.deposits.next else {
      attestations = survey.settlements
      waitingDeposits = 0
      hasBacklog = false
      return
    }
    let finalized = try await vault.report(at: survey.start, firstDeposit: holdings.deposits.next)
    var books = Books(api)
    let unopenable = try await books.missing(holdings.isFull ? finalized.deposits.map(\.account) : [])
    let deposits = Verdicts.deposits(in: finalized, holdings: holdings, unopenable: unopenable)
    attestations = deposits + survey.settlements
    let beyondReport =
      Int128(finalized.depositCount) - Int128(holdings.deposits.next) + 1 - Int128(finalized.deposits.count)
    waitingDeposits = UInt64(clamping: Int128(deposits.count) + max(0, beyondReport))
    hasBacklog = beyondReport > 0
  }
}
