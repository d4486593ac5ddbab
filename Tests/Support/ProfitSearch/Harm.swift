// What one block has done to each account. Promise 9 compares this between the house and its twin.

import Clearing
import Ledger
import Primitives

struct Harm {
  /// A trade or a payment of an account, other than a tear-up on its own behalf.
  struct Dealing: Equatable {
    let contract: InstrumentID?
    /// The lots bought, or the cash received.
    let amount: Int64
    let price: Price
    /// How many cures the account had had in the block by then.
    let cures: Int
  }

  /// The debts that the block's prices have revealed.
  private(set) var debts: [Amount] = Array(forEachParty: 0)
  /// The value of what was torn up on each account's behalf, at the first index.
  private(set) var torn: [Amount] = Array(forEachParty: 0)
  /// The withdrawals and bonds that have come back (CHARGE-7).
  private(set) var recalled: [Amount] = Array(forEachParty: 0)
  private(set) var dealings: [[Dealing]] = Array(forEachParty: [])
  private var cures: [Int] = Array(forEachParty: 0)

  var debt: Amount { debts.reduce(0, +) }
  var tearUps: Amount { torn.reduce(0, +) }

  init(of events: [Event]) {
    var stage = LiquidationStage.debt
    var account: AccountID?
    for event in events {
      for fill in event.kind.fills {
        deal(fill.taker, fill.takerSide.sign * fill.quantity, of: fill.instrument, at: fill.price)
        deal(fill.maker, -fill.takerSide.sign * fill.quantity, of: fill.instrument, at: fill.price)
      }
      if let (owner, amount) = event.kind.funding, amount > 0, let party = Party(owner) {
        recalled[party] += amount
        deal(owner, amount)
      }
      switch event.kind {
      case .liquidation(let turn):
        (stage, account) = (turn.stage, turn.account)
        if stage == .backstop, let party = Party(turn.account) { cures[party] += 1 }
      case .waterfall(let debtor, _, let payer, let amount):
        if stage == .debt || stage == .insolvent, let party = Party(debtor) { debts[party] += amount }
        deal(payer, -amount)
      case .positionMoved(let from, let to, let id, let lots, let price, _):
        deal(to, lots, of: id, at: price)
        if stage == .tearUp, from == account, let party = Party(from) {
          torn[party] += abs(lots) * (Venue.firstIndices[Int(id.underlying)] / Limits.pricePerLot)
        } else {
          deal(from, -lots, of: id, at: price)
        }
      case .transfer(let from, let to, let amount):
        // What an account pays the insurance fund follows from its sales.
        if to != SystemAccount.insurance.id { deal(from, -amount) }
        deal(to, amount)
        if stage == .tearUp { account = nil }
      case .liquidationEnded: if stage == .tearUp { account = nil }
      default: break
      }
    }
  }

  private mutating func deal(_ account: AccountID, _ amount: Int64, of id: InstrumentID? = nil, at price: Price = 0) {
    guard let party = Party(account) else { return }
    dealings[party].append(Dealing(contract: id, amount: amount, price: price, cures: cures[party]))
  }
}
