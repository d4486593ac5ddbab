// Promise 3: what each account gained in a step, and whether the charges of layers 7 and 8 respect that.

import Clearing
import Primitives

struct StepGains {
  private struct Account {
    /// By underlying, in the steps that the latest prices ended.
    var gains: [Amount] = [0, 0]
    /// While a debtor lacks a price, its step goes on. These are its unpaid debt, and the gains that such debts may claim.
    var hiddenDebt: Amount = 0
    var liable: Amount = 0
    /// At the last usable marks, when the latest prices' debts had been paid and nothing was sold yet.
    var firstEquity: Amount?
    var paid: Amount = 0
    var hasTraded: [Bool] = [false, false]
    var isExhausted: Bool = false

    var net: Amount { max(0, gains[0] + gains[1]) }
    var limit: Amount { max(0, gains[0] + gains[1] + liable) }
  }

  private var usableMarks: [Amount]
  private var accounts: [Account]
  private var charges: [(debtor: Party, payer: Party, amount: Amount)] = []
  /// The contracts whose prices the hidden debts await, and the most that those debts have come to.
  private var awaited: Set<Int> = []
  private var mostHidden: Amount = 0

  init(_ prices: Prices) {
    usableMarks = prices.marks
    accounts = Array(forEachParty: Account())
  }

  /// Rule 19: nothing changes hands in an open step, so the positions alone tell who has gained in it.
  mutating func trade(_ party: Party, _ lots: Quantity, of contract: Int, _ prices: Prices, _ card: Scorecard) {
    accounts[party].hasTraded[Int(prices.contracts[contract].underlying)] = true
    guard !prices.isUsable[contract] else { return }
    card.breach(
      "3: a position changes hands without a usable price",
      "\(party) got \(lots) lots of \(name(prices.contracts[contract]))")
  }

  mutating func endSteps(at prices: Prices, _ holdings: [Holdings]) {
    for party in Party.all {
      (accounts[party].gains, accounts[party].paid, accounts[party].firstEquity) = ([0, 0], 0, nil)
      accounts[party].isExhausted = false
    }
    for contract in usableMarks.indices where prices.isUsable[contract] {
      for party in Party.all {
        let gain = holdings[party].lots[contract] * (prices.marks[contract] - usableMarks[contract])
        if gain != 0 { accounts[party].gains[Int(prices.contracts[contract].underlying)] += gain }
      }
      usableMarks[contract] = prices.marks[contract]
    }
  }

  /// Without the gains and losses of steps that have not ended.
  func firmEquity(_ holdings: Holdings) -> Amount { holdings.equity(at: usableMarks) }

  /// Promise 1: a gain that no usable price has confirmed pays for no trade, or the funds would pay once that gain is gone.
  func checkFirmEquity(of party: Party, in change: Change, _ prices: Prices, _ card: Scorecard) {
    let (old, new) = (change.before[party], change.after[party])
    let (was, now) = (firmEquity(old), firmEquity(new))
    guard old.lots != new.lots, prices.equity(old) > was else { return }
    card.note(.openGain, about: party, change.means.rawValue, old.held.count > 1, value: was - now, of: was)
    // Marks are rounded to one unit for each lot.
    guard now < min(0, was) - new.grossLots else { return }
    card.breach(
      "1: a \(change.means) spends an open gain",
      "the equity of \(party) at the last usable marks went from \(dollars(was)) to \(dollars(now))")
  }

  /// Whether all of its debt comes from a step that has yet to end.
  func awaitsStep(_ party: Party, _ holdings: Holdings) -> Bool {
    firmEquity(holdings) + accounts[party].hiddenDebt >= 0
  }

  /// Before a trade or a transfer can raise it.
  mutating func noteFirstEquity(of party: Party, _ holdings: Holdings) {
    if accounts[party].firstEquity == nil { accounts[party].firstEquity = firmEquity(holdings) }
  }

  func hasPaid(_ party: Party) -> Bool { accounts[party].paid > 0 }

  func unsureGain(of party: Party, _ holdings: Holdings, _ prices: Prices) -> Amount {
    max(0, prices.equity(holdings) - firmEquity(holdings) + accounts[party].liable)
  }

  /// After a block with prices.
  mutating func lengthen(forDebtsOf holdings: [Holdings], _ prices: Prices, _ card: Scorecard) {
    var total: Amount = 0
    for party in Party.all {
      accounts[party].liable = max(0, accounts[party].liable - max(0, accounts[party].paid - accounts[party].net))
      let account = accounts[party]
      let isOpen =
        !prices.areUsable(for: holdings[party]) || account.hiddenDebt + account.liable > 0
      let debt =
        isOpen ? max(0, account.liable - min(account.firstEquity ?? .max, firmEquity(holdings[party]))) : 0
      accounts[party].hiddenDebt = debt
      total += debt
      guard debt > 0 else { continue }
      awaited.formUnion(holdings[party].held)
      card.note(.hiddenDebt, about: party, 1, account.liable > 0, value: debt, of: usd(500_000))
    }
    awaited = awaited.filter { total > 0 && !prices.isUsable[$0] }
    mostHidden = awaited.isEmpty ? 0 : max(mostHidden, total)
    for party in Party.all {
      let gained = min(max(0, accounts[party].net - accounts[party].paid), total)
      accounts[party].liable = min(accounts[party].liable + gained, mostHidden)
      if awaited.isEmpty { accounts[party].hiddenDebt = 0 }
    }
  }

  mutating func charge(_ payer: Party, _ amount: Amount, for debtor: Party, leaving equity: Amount) {
    accounts[payer].paid += amount
    if equity <= 0 { accounts[payer].isExhausted = true }
    charges.append((debtor, payer, amount))
  }

  /// At the end of a block, because the order of its charges is free.
  mutating func checkCharges(equities: [Amount], _ card: Scorecard) {
    for (debtor, payer, amount) in charges {
      let (owing, paying) = (accounts[debtor], accounts[payer])
      let lost = (0..<2).filter { owing.gains[$0] < 0 }
      let isOutsider = !zip(owing.hasTraded, paying.hasTraded).contains { $0 && $1 }
      func share(_ account: Account) -> Amount {
        min(account.net, lost.reduce(0) { $0 + account.gains[$1] }) - account.hiddenDebt
      }
      card.note(
        .charge, about: debtor, min(3, charges.count), isOutsider,
        paying.gains.contains { $0 < 0 },
        accounts.contains { $0.net > max(0, share($0)) }, value: paying.paid, of: paying.net)
      if paying.paid > paying.limit {
        card.breach(
          "3: a charge exceeds the step's gain" + (isOutsider ? ", in another underlying" : ""),
          "\(payer) paid \(dollars(paying.paid)) for \(debtor), and had gained \(dollars(paying.limit))")
      }
      guard amount > (0..<2).reduce(paying.liable, { $0 + (owing.hasTraded[$1] ? max(0, paying.gains[$1]) : 0) }) else {
        continue
      }
      for winner in Party.all where equities[winner] > 0 && !accounts[winner].isExhausted {
        guard accounts[winner].paid < share(accounts[winner]) else { continue }
        card.breach(
          "3: another underlying pays before the gap's winners",
          "\(payer) paid \(dollars(amount)) for \(debtor), while \(winner) kept some of \(dollars(share(accounts[winner])))"
        )
      }
    }
    charges = []
  }
}
