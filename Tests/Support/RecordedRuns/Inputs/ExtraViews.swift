// Views that `ViewSampler` leaves out, and that some runs ask for after every block.

import Clearing
import Governance
import Primitives
public import Wire

public enum ExtraViews: UInt8, WireByte {
  /// What the first private book is told about its pool.
  case poolState = 0
  /// The parameters that a quorum can set, and where each trader would stand after a fall of 10 %.
  case parametersAndStandings = 1

  func answers(of house: ClearingHouse) -> [UInt8] {
    switch self {
    case .poolState: Self.poolState(of: house)
    case .parametersAndStandings: Self.parametersAndStandings(of: house)
    }
  }

  private static func poolState(of house: ClearingHouse) -> [UInt8] {
    var house = house
    let pool = house.state(ofPool: AccountID.pool(0))
    var writer = WireWriter()
    for amount in [pool.equity, pool.initialMargin, pool.maintenanceMargin, pool.openGain] { writer.write(amount) }
    writer.write(pool.isInLiquidation)
    return writer.finish()
  }

  private static func parametersAndStandings(of house: ClearingHouse) -> [UInt8] {
    var writer = WireWriter()
    for parameter in MarketParameter.governed(under: house.rules, underlyings: house.terms.underlyings) {
      writer.write(parameter.name + parameter.range)
    }
    // The first account of the genesis is the market maker's.
    for trader in house.genesis.accounts.dropFirst() {
      guard var portfolio = house.portfolio(of: trader.account), let exposure = portfolio.exposures.first else {
        continue
      }
      let standing = portfolio.standing(of: exposure, spot: -100_000)
      writer.write(standing.value)
      writer.write(standing.maintenance)
    }
    return writer.finish()
  }
}
