// Validators who change their market by quorum, and those who try to get around them (GOV-1 to GOV-8, KEY-1).

import Clearing
import Governance
import Primitives
import Sodium

final class Governors {
  /// Margins stay within what the traders of a run can afford, and bands wide enough for its trades at the mark.
  private static let choices: [(name: String, values: [Int64])] = [
    ("risk.priceRangePpm", [160_000, 180_000, 200_000]), ("risk.priceRangeMostPpm", [0, 400_000]),
    ("risk.maintenancePpm", [700_000, 900_000]), ("risk.shortOptionPpm", [2_000, 8_000]),
    ("risk.deltaPpm", [5_000, 12_000]), ("risk.haircutPpm", [0, 50_000]), ("risk.skewPpm", [100_000, 300_000]),
    ("fees.takerPpm", [50, 300, 600]), ("fees.makerPpm", [0, 100, 400]), ("trading.bandOfIndexPpm", [0, 100_000]),
    ("trading.limitOfIndexPpm", [0, 200_000]), ("trading.firstSharePpm", [400_000, 1_000_000]),
    ("liquidation.bookTurns", [1, 2]), ("liquidation.graceSeconds", [1, 2]), ("custody.delaySeconds", [1, 3]),
    ("custody.networkDaily", [dollars(4_000_000), dollars(6_000_000)]), ("governance.noticeSeconds", [3, 8]),
  ]

  private let site: Site
  private let run: Run
  /// Of its own, so that the other actors of a seed do the same with and without it.
  private var dice: Dice
  /// The model of private books does not know GAP-3, so their network keeps its ample allowance.
  private let setsAllowance: Bool
  private let delegate: Signer
  private var delegateEnd: Timestamp?

  private var network: SimulatedNetwork { site.network }

  init(on site: Site, number: Int, run: Run) {
    (self.site, self.run) = (site, run)
    setsAllowance = number > 0 || run.options.books == nil
    dice = Dice(SeededRandom(seed: run.options.seed).stream(UInt64(10 + number)))
    delegate = SimulatedNetwork.signer("delegate", scheme: site.network.scheme)
  }

  func act(above shards: [Site]) {
    let house = network.house
    guard house.rules.governsMarket, !run.isCalm, !site.isHalted else { return }
    let open = house.changes.filter {
      $0.record.approvedAt == nil && ($0.record.change.market != nil || $0.record.proposedAt + 3 < house.height)
    }
    for (id, record) in open {
      for validator in network.validators where !record.approvals.contains(validator.publicKey) {
        site.send(.approveChange(id), by: validator)
      }
      if record.change.market != nil, record.proposedAt + 6 < house.height {
        site.send(.withdrawChange(id), by: network.validators[2])
      }
    }
    if open.isEmpty, dice.chance(45) {
      site.send(.proposeChange(.market(change(of: house))), by: network.validators[2])
    }
    if house.terms.underlyings.count > 2, dice.chance(30) { useThirdUnderlying(of: house) }
    if dice.chance(5) {
      let fund = dice.pick([SystemAccount.insurance, .houseCapital])
      site.send(.transfer(to: fund.id, amount: dice.number(in: 1...dollars(500))), by: site.users[0])
    }
    if dice.chance(15) { attack(house, shards) }
  }

  private func change(of house: ClearingHouse) -> MarketChange {
    guard house.terms.notice <= 8 * Duration64.second else { return settings([Self.choices[Self.choices.count - 1]]) }
    if setsAllowance, house.rules.boundsGapLosses, dice.chance(15) {
      return network.gapAllowanceChange(to: dice.pick([0, dollars(1_000), MarketParameter.funds]))
    }
    switch dice.number(in: 0...9) {
    case 0: return .underlying("SOL")
    case 1:
      let role = dice.pick([MarketRole.custodian, .listingAuthority])
      return .role(role, network.signers(of: role).first { $0.publicKey != house.terms[role] }?.publicKey ?? .zero)
    case 2, 3:
      let payee = dice.pick([
        SystemAccount.insurance.id, SystemAccount.houseCapital.id, site.stranger.account, site.stranger.account,
      ])
      return .payment(dice.number(in: 1...max(1, network.cash(SystemAccount.fees.id) / 2)), to: payee)
    default: return settings((0..<dice.number(in: 1...3)).map { _ in dice.pick(Self.choices) })
    }
  }

  private func settings(_ choices: [(name: String, values: [Int64])]) -> MarketChange {
    .settings(
      choices.compactMap { name, values in
        MarketParameter(name: name).map { MarketSetting($0, .number(dice.pick(values))) }
      })
  }

  /// Its future expires with the others, so a run still ends without positions.
  private func useThirdUnderlying(of house: ClearingHouse) {
    guard let id = InstrumentID(underlying: 2, kind: .future, expiry: network.market.future.expiry, strike: 0) else {
      return
    }
    guard house.instrument(id) != nil else {
      return site.send(.list([Listing(instrument: id, tick: SimulatedMarket.tick, lot: 1)]), by: network.authority)
    }
    site.trade(id, lots: dice.number(in: 1...500), buyer: site.users[2], seller: site.users[3])
  }

  /// A locked batch can hold an attempt until the terms have changed again, so these wait for a quiet moment.
  private func attack(_ house: ClearingHouse, _ shards: [Site]) {
    let lowest = settings([("risk.maintenancePpm", [0])])
    site.send(.proposeChange(.market(lowest)), by: site.stranger, as: .init("V1", "a trader's proposal"))
    let wild = settings([("fees.takerPpm", [10_001, -1])])
    site.send(.proposeChange(.market(wild)), by: network.validators[1], as: .init("GOV-1", "a fee out of range"))
    for shard in shards where shard.network.house.rules.governsMarket {
      shard.send(.proposeChange(.market(lowest)), by: shard.network.validators[1], as: .init("GOV-8", "its own margin"))
    }
    if house.changes.isEmpty, !network.isLocked, !run.has(.resume),
      let former = network.signers(of: .custodian).first(where: { $0.publicKey != house.terms.custodian })
    {
      let deposit = Deposit(account: site.stranger.account, amount: 1, reference: network.root)
      site.send(.deposit(deposit), by: former, as: .init("GOV-5", "a deposit by another custodian"))
    }
    guard let end = delegateEnd else {
      delegateEnd = network.clock.now + 3 * Duration64.second
      let terms = Delegation(key: delegate.publicKey, scope: .cancel, until: Delegation.anyHeight)
      return site.send(.delegate(terms, expiresAt: delegateEnd), by: site.stranger)
    }
    if house.timestamp >= end {
      site.send(
        .cancel(.all), by: delegate, account: site.stranger.account, as: .init("KEY-1", "an expired key's cancel"))
    }
  }
}
