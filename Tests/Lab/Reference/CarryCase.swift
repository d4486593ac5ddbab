// What a run has reached of the rules for carried surfaces, so that a test can tell that its commands were not too tame.

public enum CarryCase: CaseIterable, Sendable {
  /// CARRY-1: a round or its jump was not remembered.
  case doubtPassedOver, jumpPassedOver
  /// CARRY-2: an expiry got a carried record, and one got it in its settlement window.
  case carried, carriedInWindow
  /// CARRY-2: a quorum's round replaced a carried record, did so with a jump, or was too old for that.
  case surfaceReturned, returnedWithJump, oldRoundIgnored
  /// CARRY-3: what lacked the reserve.
  case orderRefused, firmQuoteRefused, paymentRefused
  /// CARRY-3, CARRY-4: an order passed only because it did not raise the initial margin.
  case hedgeAdmitted
  /// CARRY-4: a surface became overdue, and what was refused for that alone.
  case overdue, overdueOrderRefused, overdueFirmQuoteRefused, overdueTransferRefused
  /// CARRY-5: a carried option was torn up, or was kept by a victim or by a holder that had lost a hedge.
  case optionTornUp, victimSpared, hedgeLeftOpen
}

extension Model {
  mutating func reach(carry reached: CarryCase) { carryCases[reached, default: 0] += 1 }
}
