// Motions of the validators, and commands that reach the rules whose parameters they change.

import Reference
import Clearing
import Governance
import Primitives

extension Generator {
  /// The version at which a seed's market is founded. If the model knows several, the markets of even seeds upgrade on the way.
  static func firstVersion(seed: UInt64) -> ProtocolVersion {
    seed.isMultiple(of: 2) ? Model.oldestVersion : newestProtocolVersion
  }

  /// Now and then an upgrade to the next version, if there is one.
  mutating func upgrade(on model: Model) -> ValidatorChange? {
    guard model.state.version < lastVersion, chance(20) else { return nil }
    return .upgrade(Upgrade(version: model.state.version + 1, from: model.state.height + 2 + random.below(8)))
  }

  /// Now and then the validators propose and approve an upgrade, or another value of a clearing parameter.
  mutating func motions(on model: Model) -> [Wish] {
    guard model.state.motions.isEmpty else { return [] }
    let change: ValidatorChange
    if let upgrade = upgrade(on: model) {
      change = upgrade
    } else if regime == .ordinary, chance(15) {
      // GAP-2: allowances that these traders can use up.
      let value = pick([MarketParameter.funds, 0, between(1, 200_000) * 1_000_000, 1_000_000_000_000_000])
      change = .market(.settings([MarketSetting(code: pick([128, 129]), value: .number(value))]))
    } else if sealer != nil, chance(model.parameter(.sealing) == 1 ? 80 : 300), let value = sealer?.parameter(on: model)
    {
      change = .parameter(value)
    } else {
      guard chance(regime == .halts ? 10 : 5) else { return [] }
      let values: [ParameterValue] = [
        ParameterValue(.auctionCooldownFactor, between(-1, 12)),
        ParameterValue(.instantOutflowPercent, between(-1, 300)),
      ]
      change = .parameter(regime == .ordinary ? pick(values) : ParameterValue(.outageMostPpm, cap()))
    }
    return votes(for: change, on: model)
  }

  /// The first validator proposes the change, and the others approve it.
  func votes(for change: ValidatorChange, on model: Model) -> [Wish] {
    cast.validators.enumerated().map { place, validator in
      let action: Action = place == 0 ? .proposeChange(change) : .approveChange(model.state.nextMotion)
      return Wish(signer: validator, actions: [action], mode: .bestEffort)
    }
  }

  /// AUCTION-1: two traders cross just beyond the band, on either side of it, preferably where an auction has just ended.
  mutating func crossingBeyondBand(on model: Model) -> [Wish] {
    guard model.genesis.trading.volatilityAuction > 0, model.hasBand, chance(150) else { return [] }
    let cooling: [InstrumentID] = model.state.cooldowns.keys.filter(model.isCoolingDown).sorted()
    let id: InstrumentID = cooling.isEmpty ? instrument(model) : pick(cooling)
    guard let terms = model.state.instruments[id] else { return [] }
    let (low, high): (Price, Price) = model.tradable(id)
    let price: Price = (pick([low * 1_000 - terms.tick, high * 1_000 + terms.tick]) / terms.tick) * terms.tick
    let first: Side = pick([.buy, .sell])
    return [first, first == .buy ? .sell : .buy].map { (side: Side) -> Wish in
      let order: PlaceOrder = PlaceOrder(instrument: id, side: side, quantity: terms.lot, price: price)
      return Wish(signer: pick(cast.traders), actions: [.place(order)], mode: .bestEffort)
    }
  }

  /// OUTFLOW-1: several owners each withdraw less than a large amount, also before anybody else has withdrawn.
  mutating func splitWithdrawal(on model: Model) -> [Wish] {
    guard let custody = model.genesis.custody, chance(30) || model.state.height == 0 else { return [] }
    return cast.traders.prefix(3).map { (trader: PublicKey) -> Wish in
      let amount: Amount = custody.largeFrom / 100 * between(20, 70)
      return Wish(signer: trader, actions: [.withdraw(amount: amount, destination: [1])], mode: .bestEffort)
    }
  }
}
