// Promise 8: nobody stays charged while the debtor has money in the house, or while the house's funds have gained.

import Clearing
import Primitives

struct DebtWatch {
  private struct Withdrawal {
    let party: Party
    let amount: Amount
    /// The custody terms let nobody authorise it earlier (CUSTODY-6).
    let earliest: Timestamp
  }

  /// What each account has paid for others' defaults, and has not got back.
  private(set) var charges: [Amount] = Array(forEachParty: 0)
  /// At least this much is left of the house's capital and the insurance fund.
  private(set) var funds: Amount
  /// By debtor: what others have paid in its present liquidation, and in those that have ended, less what it repaid.
  private var owed: [Amount] = Array(forEachParty: 0)
  private var forgiven: [Amount] = Array(forEachParty: 0)
  /// Since the last block in which nobody owed anything: what traders stay charged, and what the funds have gained.
  private var charged: Amount = 0
  private var fundsGain: Amount = 0
  /// The debtors for which others have paid in this block.
  private var debtors: Set<Party> = []
  private var bonds: [Amount] = Array(forEachParty: 0)
  /// Those that nobody has paid or cancelled yet, by number.
  private var withdrawals: [UInt64: Withdrawal] = [:]

  init(_ venue: Venue) { funds = venue.funds }

  func isNewDebtor(_ party: Party) -> Bool { debtors.contains(party) }

  mutating func pay(_ amount: Amount, for debtor: Party, layer: UInt8, payer: Party?) {
    // The first two layers are the debtor's own money.
    guard layer > 2 else { return }
    owed[debtor] += amount
    debtors.insert(debtor)
    if layer <= 4 {
      funds -= amount
      fundsGain -= amount
    } else {
      charged += amount
    }
    if let payer { charges[payer] += amount }
  }

  /// The account has paid the insurance fund. That is a recovery as far as others have paid for it.
  mutating func recover(_ amount: Amount, from debtor: Party) {
    let repaid = min(amount, owed[debtor])
    owed[debtor] -= repaid
    fundsGain += repaid
  }

  /// The insurance fund has passed a recovery on to a trader, or to the default fund for one (CHARGE-8).
  mutating func refund(_ amount: Amount, to payer: Party?) {
    charged -= amount
    fundsGain -= amount
    if let payer { charges[payer] = max(0, charges[payer] - amount) }
  }

  /// Keeps track of the money that accounts have set aside.
  mutating func follow(_ event: EventKind, in venue: Venue) {
    switch event {
    case .bond(let account, _, let amount): if let party = Party(account) { bonds[party] = amount }
    case .withdrawalRequested(let number, let account, let amount):
      guard let party = Party(account) else { break }
      let delay = venue.read { $0.terms.custody }.map { amount >= $0.largeFrom ? $0.delay : 0 } ?? 0
      withdrawals[number] = Withdrawal(party: party, amount: amount, earliest: venue.time + delay)
    case .withdrawalClosed(let number, _, _, _): withdrawals[number] = nil
    default: break
    }
  }

  /// `equity` leaves out the gains of steps that have not ended.
  func endLiquidation(of debtor: Party, equity: Amount, _ card: Scorecard) {
    guard min(equity, owed[debtor]) > 0 else { return }
    card.breach(
      "8: a debtor leaves its liquidation with money",
      "\(debtor) keeps \(dollars(equity)), and owes \(dollars(owed[debtor]))")
  }

  mutating func endBlock(equities: [Amount], in venue: Venue, _ card: Scorecard) {
    checkFunds(card)
    for debtor in Party.all where debtors.contains(debtor) && owed[debtor] > 0 {
      checkOtherMoney(of: debtor, equities: equities, in: venue, card)
    }
    for debtor in Party.all where owed[debtor] > 0 && !venue.isInLiquidation(debtor) {
      forgiven[debtor] += owed[debtor]
      owed[debtor] = 0
    }
    // The rule sets no limit on money that comes later. What a debtor still had when it left is a breach in `endLiquidation`.
    for debtor in Party.all where min(forgiven[debtor], equities[debtor]) > 0 {
      card.excuse(
        .laterMoney, about: debtor, loss: min(forgiven[debtor], equities[debtor]), upTo: forgiven[debtor],
        otherwise: "8: others stay charged while a former debtor has new money",
        "\(debtor) has \(dollars(equities[debtor]))")
    }
    if owed.allSatisfy({ $0 == 0 }) { (charged, fundsGain) = (0, 0) }
    (debtors, funds) = ([], venue.funds)
  }

  private func checkFunds(_ card: Scorecard) {
    guard charged > 0 else { return }
    card.note(
      .recovery, about: Party.all.first(where: debtors.contains), 0, fundsGain > -funds, value: funds, of: -fundsGain)
    guard fundsGain > 0 else { return }
    card.breach(
      "8: the funds gain from a default while traders stay charged",
      "the funds have gained \(dollars(fundsGain)), and traders have paid \(dollars(charged))")
  }

  /// No party is a validator, so every bond is free to leave.
  private func checkOtherMoney(of debtor: Party, equities: [Amount], in venue: Venue, _ card: Scorecard) {
    let paid = "others paid \(dollars(owed[debtor])) for \(debtor), who has "
    let (waiting, authorised) = venue.withdrawals(of: debtor)
    if waiting > 0 { card.breach("8: others pay while the debtor has a waiting withdrawal", paid + dollars(waiting)) }
    if bonds[debtor] > 0 { card.breach("8: others pay while the debtor has a bond", paid + dollars(bonds[debtor])) }

    // A pool's money is its clients', although Alice acts for it.
    let siblings = Party.all.filter { $0 != debtor && $0.key == debtor.key && $0 != .pool && debtor != .pool }
    let elsewhere = siblings.reduce(0) { $0 + max(0, equities[$1]) + bonds[$1] }
    // The house's word that a withdrawal is authorised counts only once the withdrawal has served its delay.
    let due = withdrawals.values.reduce(0) { $0 + ($1.party == debtor && $1.earliest <= venue.time ? $1.amount : 0) }
    let untouched: [(Narrowing, String, amount: Amount, outOfReach: Amount)] = [
      (.authorisedWithdrawal, "an authorised withdrawal", authorised, due),
      (.otherSubAccount, "money in another account", elsewhere, elsewhere),
    ]
    for (narrowing, money, amount, outOfReach) in untouched where amount > 0 {
      card.excuse(
        narrowing, about: debtor, loss: min(amount, owed[debtor]), upTo: outOfReach,
        otherwise: "8: others pay while the debtor has \(money)", paid + dollars(amount))
    }
  }
}
