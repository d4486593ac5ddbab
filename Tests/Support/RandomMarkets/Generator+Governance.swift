// Quorums that change the market, gifts to the funds, and keys that end at a time.

import Clearing
import Governance
import Primitives
import Reference

extension Generator {
  /// The model has no checked surfaces.
  private static let parameters: [MarketParameter] = MarketParameter.all.filter { $0.name != "risk.surfaceMovePpm" }

  mutating func governance(on model: Model) -> [Wish] {
    guard isGoverned else { return [] }
    while prices.count < model.inForce.underlyings.count {
      prices.append(2_000_000_000)
      trends.append(0)
    }
    var wishes = chance(120) ? motion(on: model) : []
    let trader = pick(cast.traders)
    func wish(_ action: Action, by signer: PublicKey) {
      wishes.append(Wish(signer: signer, actions: [action], mode: .bestEffort))
    }
    if chance(30) {
      wish(.transfer(to: pick(SystemAccount.allCases).id, amount: perhaps(between(1, 9_000_000))), by: trader)
    }
    if chance(15) { wish(.fund(amount: model.state.cash(AccountID(trader)) / 4), by: trader) }
    if chance(50) {
      let reference = Digest(words: (0xc0, 0, 0, random.next()))
      let deposit = Deposit(account: AccountID(trader), amount: between(1, 9_000_000_000), reference: reference)
      wish(.deposit(deposit), by: pick([cast.custodian, model.inForce.custodian]))
    }
    if chance(40) {
      wish(.delegate(delegation(model), expiresAt: perhaps(time + between(-1, 10) * Model.second)), by: trader)
    }
    let expiry = (model.marketTime(time) / Duration64.hour + between(1, 50)) * Duration64.hour
    let underlying = UInt8(between(0, Int64(prices.count)))
    if chance(40), let id = InstrumentID(underlying: underlying, kind: .future, expiry: expiry, strike: 0) {
      wish(
        .list([Listing(instrument: id, tick: 500_000, lot: 1)]),
        by: pick([cast.authority, model.inForce.listingAuthority]))
    }
    return wishes
  }

  /// One or two changes, so that they can overtake each other within a block.
  private mutating func motion(on model: Model) -> [Wish] {
    var wishes = model.state.motions.keys.sorted().map { id in
      Wish(
        signer: pick(cast.validators), actions: [pick([.approveChange(id), .withdrawChange(id)])], mode: .bestEffort)
    }
    for number in 0..<(chance(300) ? 2 : 1) as Range<UInt64> {
      let proposal = Action.proposeChange(.market(change(on: model)))
      for (place, validator) in cast.validators.enumerated() where !chance(50) {
        let action = place == 0 ? proposal : .approveChange(model.state.nextMotion + number)
        wishes.append(Wish(signer: validator, actions: [action], mode: .bestEffort))
      }
    }
    return wishes
  }

  private mutating func change(on model: Model) -> MarketChange {
    let spare = PublicKey(words: (0xabcd, 0, 9, 1))
    if model.inForce.notice > 20 * Model.second, chance(500) { return .settings([setting(Self.parameters[0], model)]) }
    switch random.below(12) {
    case 0: return .underlying(pick(["SOL", "SOL", "XRP", "BTC", "sol", ""]))
    case 1: return .role(.custodian, pick([cast.custodian, spare, cast.validators[0], .zero]))
    case 2: return .role(.listingAuthority, pick([cast.authority, cast.authority, spare]))
    case 3...5:
      let payees = [AccountID(pick(cast.traders)), AccountID(pick(cast.traders)), pick(SystemAccount.allCases).id]
      return .payment(perhaps(model.state.cash(SystemAccount.fees.id) / between(1, 4)), to: pick(payees))
    case 6:
      let value = pick([MarketParameter.funds, -2, 0, between(1, 20_000_000) * 1_000_000])
      return .settings([MarketSetting(code: UInt8(between(128, 130)), value: .number(value))])
    default: return .settings((0..<between(1, 3)).map { _ in setting(pick(Self.parameters), model) })
    }
  }

  private mutating func setting(_ parameter: MarketParameter, _ model: Model) -> MarketSetting {
    switch parameter.kind {
    case .sources:
      let present = model.inForce.custody?.sources ?? []
      return MarketSetting(parameter, .names(pick([present + ["s\(present.count)"], ["other"], present + present])))
    case .tiers:
      let tiers: [Int64] = [between(1, 9) * 1_000_000_000, 40, 0, 900_000_000_000, 20, between(-25, 0)]
      return MarketSetting(parameter, .numbers(Array(tiers.prefix(pick([0, 3, 6, 6, 4])))))
    case .number(_, let range, let unit):
      guard case .number(let present) = model.inForce.value(of: parameter) else {
        // Limits of zero would end the run's withdrawals. `CorrectionScenario` adds valid ones.
        return MarketSetting(parameter, .number(range.lowerBound - 1))
      }
      let near = unit == .seconds ? between(0, 15) : present == 0 ? between(0, 20_000) : present / 10 * between(3, 25)
      let edges = [range.lowerBound, range.upperBound, range.upperBound + 1, present]
      let value = chance(150) ? pick(edges) : min(max(near, range.lowerBound), range.upperBound)
      return MarketSetting(parameter, .number(perhaps(value)))
    }
  }
}
