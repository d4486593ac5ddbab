// Judges a trade off the book in options whose surfaces are carried. Only a party that takes on risk needs the reserve, so that
// positions can still be closed (CARRY-3, CARRY-4).

import Primitives

public struct CarryCheck {
  private struct Party {
    let account: AccountIndex
    let margin: Int128
    /// What it held of each of `options`.
    let lots: [Quantity]
  }

  private let options: [InstrumentIndex]
  private var parties: [Party] = []

  /// Without options, it costs nothing and refuses nothing.
  public init(options: [InstrumentIndex]) { self.options = options }

  /// Call it before the account first trades.
  public mutating func include(_ account: AccountIndex, in market: inout MarketState) {
    guard !options.isEmpty, !parties.contains(where: { $0.account == account }) else { return }
    let margin = market.portfolios.requirement(account).initialWithAddOn
    var lots: [Quantity] = []
    for option in options { lots.append(market.portfolios.held(account, option)) }
    parties.append(Party(account: account, margin: margin, lots: lots))
  }

  /// Refuses if a party lacks the reserve although its initial margin has risen, or it has written one of the options.
  public func require(in market: inout MarketState) throws(Rejection) {
    for party in parties {
      let after = market.portfolios.requirement(party.account)
      var addsRisk = after.initialWithAddOn > party.margin
      for (option, before) in zip(options, party.lots)
      where market.portfolios.held(party.account, option) < min(0, before) {
        addsRisk = true
      }
      for option in options where addsRisk && !market.hasReserve(after, option, party.account) {
        throw Rejection(.degradedSurface)
      }
    }
  }
}
