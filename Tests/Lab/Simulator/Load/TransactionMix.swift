// Who sends the next transaction of the workload, and of what kind it is.

import Clearing
import Primitives
import Sodium

struct TransactionMix {
  enum Request {
    case signed(Signer, [Action], TransactionMode)
    /// Bytes that are no transaction.
    case noise([UInt8])
  }

  /// One transaction in so many is sent without a look at the market, or is noise.
  private static let carelessOneIn: UInt64 = 14

  private var random: SeededRandom
  private let identities: Identities
  private var traders: TraderModel
  private var house: HouseModel

  init(_ options: LoadOptions, identities: Identities, random: SeededRandom) {
    let accounts: [AccountID] = identities.traders.map { AccountID($0.publicKey) }
    self.identities = identities
    self.random = random.stream(Purpose.mix.rawValue)
    traders = TraderModel(accounts: accounts, funds: options.funds, random: random.stream(Purpose.traders.rawValue))
    house = HouseModel(accounts: accounts, options: options, random: random.stream(Purpose.house.rawValue))
  }

  mutating func nextTrader() -> Signer { identities.traders[Int(random.below(UInt64(identities.traders.count)))] }

  /// `account` is that of `trader`; `index` has the true price of each underlying.
  mutating func next(trader: Signer, account: AccountView, in market: MarketSnapshot, index: [Price]) -> Request {
    if random.below(Self.carelessOneIn) == 0 { return careless(trader, market, index) }
    if let request = duty(market) { return request }
    var account: AccountView = account
    let (count, mode): (Int, TransactionMode) = shape()
    return .signed(trader, (0..<count).map { _ in traders.action(for: &account, in: market, index: index) }, mode)
  }

  /// A transaction of the custodian or the listing authority, if it is their turn and they have something to do.
  private mutating func duty(_ market: MarketSnapshot) -> Request? {
    let turn: UInt64 = random.below(32)
    if market.expiries.count < 2 || turn < 4, let listing = house.listExpiry(in: market) {
      return single(identities.authority, listing)
    }
    switch turn {
    case 4: return single(identities.custodian, house.deposit(isCareless: false))
    case 5, 6: return house.closeWithdrawal(in: market).map { single(identities.custodian, $0) }
    case 7: return house.changeState(in: market).map { single(identities.authority, $0) }
    default: return nil
    }
  }

  private mutating func careless(_ trader: Signer, _ market: MarketSnapshot, _ index: [Price]) -> Request {
    switch random.below(20) {
    case 0: return single(identities.custodian, house.deposit(isCareless: true))
    case 1: return single(identities.custodian, house.closeAnyWithdrawal(in: market))
    case 2: return single(identities.authority, house.listCarelessly(in: market))
    case 3: return single(identities.authority, .setState(house.anyInstrument(), .open))
    case 4...7: return .noise((0...random.below(100)).map { _ in UInt8(truncatingIfNeeded: random.next()) })
    default:
      let (count, mode): (Int, TransactionMode) = shape()
      let actions: [Action] = (0..<count).map { _ in
        traders.carelessAction(on: house.anyInstrument(), in: market, index: index)
      }
      return .signed(trader, actions, mode)
    }
  }

  /// One transaction in five has 2 to 13 actions, and half of those are all-or-nothing.
  private mutating func shape() -> (Int, TransactionMode) {
    guard random.below(5) == 0 else { return (1, .bestEffort) }
    return (2 + Int(random.below(12)), random.below(2) == 0 ? .allOrNothing : .bestEffort)
  }

  private func single(_ signer: Signer, _ action: Action) -> Request { .signed(signer, [action], .bestEffort) }
}
