// Late custody limits, reversed deposits and a revoked key's orders, in the engine and the model.

import RandomMarkets
import Testing

@Suite struct CorrectionTests {
  @Test func `CUSTODY-10: a quorum adds limits later, with withdrawals open`() {
    #expect(CorrectionScenario.lateLimits.violation() == nil)
  }

  @Test func `CUSTODY-11: the custodian reverses a deposit once, and books its number again`() {
    #expect(CorrectionScenario.reversal.violation() == nil)
  }

  @Test func `CUSTODY-11: with sources a reversal takes a quorum`() {
    #expect(CorrectionScenario.attestedReversal.violation() == nil)
  }

  @Test func `CUSTODY-11: a signature or an opened sub-account makes deposits final`() {
    #expect(CorrectionScenario.claimedAccounts.violation() == nil)
  }

  @Test func `CORRECT-1 to CORRECT-4: a spent deposit is corrected, and its debt collected`() {
    #expect(CorrectionScenario.spentDeposit.violation() == nil)
  }

  @Test func `CUSTODY-13: a thief with the custodian's key moves no more than the allowance`() {
    #expect(StolenCustodianKey.violation() == nil)
  }

  @Test func `KEY-2: a revocation cancels what the key placed, amended, quoted or armed`() {
    #expect(CorrectionScenario.revocation.violation() == nil)
  }

}
