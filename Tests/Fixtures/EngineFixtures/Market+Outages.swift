// Test markets that have lived through outages.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

extension Market {
  /// A market whose blocks have leaders, founded so many days before `start`.
  static func led(
    daysEarlier days: Int64, mostPpm: Int64 = 20_000, funds: Int64 = 10_000_000,
    liquidation: LiquidationParameters = .off, version: ProtocolVersion = newestProtocolVersion, rate: Int64 = 1
  ) -> Market {
    var genesis = genesis(funds: funds, rate: rate, liquidation: liquidation)
    genesis.time -= days * Duration64.day
    genesis.clockStart = genesis.time
    let market = Market(genesis, priced: false, version: version)
    market.house = ClearingHouse(
      genesis: genesis, chain: chain, version: version, parameters: [ParameterValue(.outageMostPpm, mostPpm)])
    market.genesisChanges = []
    market.house.sealGenesis(into: &market.genesisChanges)
    (market.time, market.leaders) = (genesis.time, validators)
    market.price()
    return market
  }

  /// No block for this long, then two, of which the second has prices.
  func halt(for span: Timestamp) {
    time += span
    block([])
    price(after: 0)
  }

  /// Eleven halts of a day put an add-on of 1 % into force, if the maximum allows. The grace period is over afterwards.
  func raiseAddOn() {
    for _ in 0..<11 { halt(for: Duration64.day) }
    for _ in 0..<7 { price(after: 10 * second) }
  }

  /// Deposits or withdraws until the account has this much above its initial margin. There must be no add-on yet.
  func setExcess(of trader: PublicKey, to excess: Amount) {
    let change = excess - (account(trader)?.margin.excess ?? 0)
    let deposit = Deposit(account: AccountID(trader), amount: change, reference: Digest(words: (height, 9, 9, 9)))
    let outcome =
      change > 0
      ? act(Self.custodian, .deposit(deposit)) : act(trader, .withdraw(amount: -change, destination: []))
    #expect(outcome.rejection == nil)
  }

  /// Bob takes the other side. Negative lots are sold.
  func open(_ lots: Quantity, _ instrument: InstrumentID, at dollars: Int64, for trader: PublicKey = Market.alice) {
    order(Self.bob, lots > 0 ? .sell : .buy, instrument, abs(lots), at: dollars)
    #expect(order(trader, lots > 0 ? .buy : .sell, instrument, abs(lots), at: dollars)?.state == .filled)
  }
}
