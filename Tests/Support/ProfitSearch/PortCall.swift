// What swaps, links, shards and private books ask of the house, without those systems' own checks.

import Clearing
import Primitives

enum PortCall {
  case openPool, sellPool
  case escrow(Amount, releasedTo: Party)
  case pay(Amount, to: Party)
  case debit(Amount)
  case reduce(InstrumentID, Quantity, Price)
  case parcel([MovedPosition], cash: Amount, to: Party)
  case everything(to: Party)
  case pool([MovedPosition], cash: Amount)

  func perform(for sender: AccountID, through port: inout HousePort) throws(Rejection) {
    switch self {
    case .openPool:
      try port.openPool(Party.pool.id)
      try port.pay(Party.pool.capital, from: AccountID(Role.authority), toPool: Party.pool.id)
    case .sellPool: port.sell(pool: Party.pool.id, reserving: 0)
    case .escrow(let amount, let payee):
      try port.escrow(amount, from: sender)
      port.release(amount, to: payee.id)
    case .pay(let amount, let payee): try port.pay(amount, from: sender, to: payee.id)
    case .debit(let amount): try port.debit(amount, from: sender)
    case .reduce(let contract, let lots, let price):
      try port.reduce(contract, quantity: lots, price: price, for: sender)
    case .parcel(let positions, let cash, let receiver):
      try port.transfer(try port.portfolio(positions, cash: cash, heldBy: sender), from: sender, to: receiver.id)
    case .everything(let receiver): try port.transfer(port.portfolio(of: sender), from: sender, to: receiver.id)
    case .pool(let positions, let cash): try port.transfer(positions, cash: cash, from: sender, toPool: Party.pool.id)
    }
  }
}
