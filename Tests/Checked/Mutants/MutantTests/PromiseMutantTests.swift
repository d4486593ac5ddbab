// The referee of the profit search names the promise that a mutant breaks. These tests belong to the serialized suite, because
// one mutant is active for the whole process.

import Primitives
import ProfitSearch
import Testing

extension MutantTests {
  /// `make search-profit ARGS='--mutant NAME --replay PLAN'` tells what happens in a plan.
  @Test(arguments: [
    (
      Mutant.basisUnbounded, "0.zik581s.f37yg041ekg.ewoemy2o.fmbt3nr4.2rrvthnymh.emlcchuiz29.3f52gzazf5tcbnr7vnl",
      "2: an ordinary step leaves a debt, when a basis moves"
    ),
    (
      .equityCountsForEachCoin, "1.74.1gsijpqo00", "4: a fill raises the exposure to a joint move above the allowances"
    ),
    (
      .closingOnUnusablePrice, "0.7w4n8qo.b34eugnnr4.2rrvthnxtz.6ki3faj9xfcz.7k7exqt0w1hvlo4l4x.13zs3k.1",
      "1: a fill spends an open gain"
    ),
    (.tearUpBeforeBook, "0.8fls.16q.ejte1tqomip", "5: a debtor's tear-up passes over a cheap order"),
    (
      .feeCountsAsGapDebt, "qv5.38860xpaq68.930sip96fu5h4w.3y283y8.401jf238axga2o",
      "6: the allowance stops a trade that lowers risk"
    ),
    (.equityCountsForEachCoin, "1.b8qo.b5vb5s5faip.8jjts9jdpt4ikg", "6: the named deposit is not enough"),
    (
      .matchingLegsLeftOpen, "pa8.8bcyt7xkw0.8br3v6yby8.8bdanehp1c.2rrvthnyfb.t0mow6no2k1s.pe2odrckiefwz5amau4h",
      "7: a tear-up ruins a riskless account"
    ),
    (.fundsKeepRecoveries, "0.74.1g67.cuuclsy1ypt", "8: the funds gain from a default while traders stay charged"),
    (
      .waitingWithdrawalEscapes, "cn4.48hs.2rrvthnyfb.cuuclsy1xq9",
      "8: others pay while the debtor has a waiting withdrawal"
    ),
    (.waitingWithdrawalEscapes, "0.0.2rrvthnyu2.abdsfrr3xtt", "8: others pay while the debtor has a bond"),
    (.graceDelaysCure, "0.74.obo1kqu2be339eqc8001", "9: a protection holds up a cure"),
    (
      .raiseLimitsOffer, "0.1kw.a519tds0.hed1r4waeiq.2rrvthnzeo.5hhcqgjy9g0odlvk.ao0iy3shko3l",
      "9: a margin raise adds to the tear-ups"
    ),
    (
      .withdrawableIgnoresAllowance, "1.74.jbneumfwg74.808jx715rlt.2rrvthny13",
      "10: a payment within what is shown is refused"
    ),
    (.pendingSmileTraded, "sg.17eoh88w.6vd0uy7sxig1lvuqbr5", "doubted smile: a forced tear-up while a jump is pending"),
  ])
  func `GAP-2, GAP-4, GAP-5, CHARGE-7, CHARGE-8, STOP-10 to STOP-12, HALT-11: a mutant breaks its own promise`(
    mutant: Mutant, text: String, kind: String
  ) throws {
    let plan = try #require(Plan(text))
    #expect(Run(plan).breaches == [])
    Mutant.active = mutant
    defer { Mutant.active = nil }
    #expect(Run(plan).breaches.map(\.kind).contains(kind))
  }
}
