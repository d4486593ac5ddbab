// A script for what differs between versions, and what random markets almost never reach.
//
//   rareCases version=N

import Clearing
import Governance
import LargeHouses
import Primitives
import Wire

struct RareCaseRun {
  private let version: ProtocolVersion

  init(_ settings: inout RunSettings) throws(RunFault) { version = try settings.version() }

  func play(_ recorder: Recorder) throws(RunFault) {
    let script = RareCases(version: version, recorder: recorder)
    script.liquidateInAuction()
    script.proposeUnsafeTerms()
    script.shortenGrace()
    script.expireInGap()
  }
}

private struct RareCases {
  private static let dollar: Amount = 1_000_000

  private let market: LargeHouse

  /// The first two traders are leveraged, and the last holds options of the nearest expiry.
  init(version: ProtocolVersion, recorder: Recorder) {
    market = LargeHouse(funds: [2_100, 2_300, 100_000], version: version)
    market.didApply = { [unowned market] _ in
      recorder.record(market.result, after: market.house, answers: Self.rareViews(of: market))
    }
    for trader in market.traders.prefix(2) { market.block(market.trade(trader, [(100, market.contracts[22])])) }
    market.block(market.trade(market.traders[2], [(-300, market.contracts[6]), (200, market.contracts[0])]))
  }

  /// A forced sale into an auction has its own estimate of the fee.
  func liquidateInAuction() {
    let future = market.contracts[22]
    market.block([market.input(market.house.terms.listingAuthority, [.setState(future, .auction)])])
    for dollars: Price in [88_000, 88_000, 84_000, 82_000, 80_000, 78_000] {
      market.prices[0] = dollars * Self.dollar
      market.round()
      market.block([market.input(LargeHouse.maker, [market.order(20, future)])])
    }
    market.block([market.input(market.house.terms.listingAuthority, [.setState(future, .open)])])
    for _ in 0..<3 { market.round() }
  }

  /// Version 4 refuses both (SAFE-1).
  func proposeUnsafeTerms() {
    set("risk.maintenancePpm", to: 100_000)
    decide(.parameter(ParameterValue(.marginNoticeSeconds, 0)))
  }

  /// New terms cut a running grace from version 4 on (SAFE-2).
  func shortenGrace() {
    set("liquidation.graceSeconds", to: 500)
    pass(seconds: 61)
    pass(seconds: 61)
    set("liquidation.graceSeconds", to: 1)
    for _ in 0..<32 { pass(seconds: 2) }
  }

  /// No round falls into the settlement window. Further gaps follow, of which the shortest can be an idle chain's heartbeat.
  func expireInGap() {
    market.time = LargeHouse.expiries[0] + Duration64.minute
    for seconds: Int64 in [1, 65, 600] { pass(seconds: seconds) }
    for _ in 0..<20 { pass(seconds: 55) }
  }

  private func pass(seconds: Int64) {
    market.time += (seconds - 1) * Duration64.second
    market.round()
  }

  private func set(_ name: String, to value: Int64) {
    guard market.house.protocolVersion >= 3, let parameter = MarketParameter(name: name) else { return }
    decide(.market(.settings([MarketSetting(parameter, .number(value))])))
  }

  /// The house has one validator.
  private func decide(_ change: ValidatorChange) {
    market.block([market.input(market.house.validators[0].key, [.proposeChange(change)])])
    market.round()
  }

  /// The views that ask for a version, and that `ViewSampler` leaves out.
  private static func rareViews(of market: LargeHouse) -> [UInt8] {
    var writer = WireWriter()
    let house = market.house
    for parameter in MarketParameter.governed(under: house.rules, underlyings: house.terms.underlyings) {
      writer.write(parameter.name + parameter.range)
    }
    for trader in market.traders {
      guard var portfolio = house.portfolio(of: AccountID(trader)), let exposure = portfolio.exposures.first else {
        continue
      }
      let standing = portfolio.standing(of: exposure, spot: -100_000)
      writer.write(standing.value)
      writer.write(standing.maintenance)
    }
    return writer.finish()
  }
}
