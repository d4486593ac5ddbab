// Deposits that are booked far too high, traders who spend them, and quorums that correct them (CORRECT-1 to CORRECT-4).
// Now and then the custodian's allowance is so low that some of them wait (CUSTODY-13).

import Clearing
import Governance
import Primitives
import Reference

extension Generator {
  mutating func corrections(on model: Model) -> [Wish] {
    var wishes = chance(400) ? mistypedDeposit(on: model) : []
    if chance(400) {
      let (giver, taker) = (pick(cast.traders), AccountID(pick(cast.traders)))
      let amount = model.state.cash(AccountID(giver)) / 4 * between(1, 4)
      wishes.append(Wish(signer: giver, actions: [.transfer(to: taker, amount: amount)], mode: .bestEffort))
    }
    if model.protocolRules.delaysLargeDeposits, !model.inForce.hasSources {
      if chance(100) { wishes += reversalOfWaitingDeposit(on: model) }
      if chance(50) {
        let allowance = ParameterValue(.instantDepositDollars, pick([0, between(1, 20_000_000), 1_000_000_000_000]))
        return wishes + votes(for: .parameter(allowance), on: model)
      }
    }
    let bookings = model.state.deposits.sorted { $0.key < $1.key }
    guard chance(400), !bookings.isEmpty else { return wishes }
    let (reference, done) = pick(bookings)
    let booked = BookingCorrection.Entry(account: done.account, amount: chance(50) ? done.amount + 1 : done.amount)
    // The second of two corrections no longer fits when its turn comes.
    for number in 0..<(chance(200) ? 2 : 1) as Range<UInt64> {
      let correction = BookingCorrection(
        source: model.inForce.hasSources ? UInt8(truncatingIfNeeded: reference.words.2) : 0, reference: reference,
        booked: booked, corrected: replacement(for: booked))
      for (place, validator) in cast.validators.enumerated() {
        let action: Action =
          place == 0
          ? .proposeChange(.market(.correction(correction))) : .approveChange(model.state.nextMotion + number)
        wishes.append(Wish(signer: validator, actions: [action], mode: .bestEffort))
      }
    }
    return wishes
  }

  private mutating func mistypedDeposit(on model: Model) -> [Wish] {
    let (account, amount) = (AccountID(pick(cast.traders)), between(1, 5_000_000) * 1_000_000)
    guard model.inForce.hasSources else {
      let deposit = Deposit(account: account, amount: amount, reference: Digest(words: (0xc1, 0, 0, random.next())))
      return [Wish(signer: model.inForce.custodian, actions: [.deposit(deposit)], mode: .bestEffort)]
    }
    let word = Attestation.deposit(source: 0, number: model.lowestOpen(0), account: account, amount: amount)
    return cast.validators.map { Wish(signer: $0, actions: [.attest(word)], mode: .bestEffort) }
  }

  /// The custodian takes one back, and books its reference again for somebody else.
  private mutating func reversalOfWaitingDeposit(on model: Model) -> [Wish] {
    let waiting = model.state.waitingDeposits.sorted { $0.key < $1.key }
    guard !waiting.isEmpty else { return [] }
    let (reference, pending) = pick(waiting)
    let reversal = Deposit(account: pending.account, amount: perhaps(-pending.amount), reference: reference)
    let another = Deposit(account: AccountID(pick(cast.traders)), amount: pending.amount, reference: reference)
    return [Wish(signer: model.inForce.custodian, actions: [.deposit(reversal), .deposit(another)], mode: .bestEffort)]
  }

  private mutating func replacement(for booked: BookingCorrection.Entry) -> BookingCorrection.Entry {
    let newcomer = AccountID(words: (0xc1, 0, 0, random.below(3)))
    let other = pick([AccountID(pick(cast.traders)), AccountID(pick(cast.traders)), newcomer, SystemAccount.fees.id])
    let amount = pick([0, booked.amount / 100, booked.amount / 2, booked.amount, between(1, 5_000_000) * 1_000_000])
    return BookingCorrection.Entry(account: chance(300) ? other : booked.account, amount: perhaps(amount))
  }
}
