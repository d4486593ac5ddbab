// An authority that lists perpetuals, traders who move their funding, and quorums that limit it or end them (PERP-1 to PERP-9).
// Once a perpetual is listed, all other commands of the generator pick it like any instrument.

import Clearing
import Governance
import Primitives
import Reference

extension Generator {
  mutating func perpetuals(on model: Model) -> [Wish] {
    let underlying = UnderlyingID(random.below(2))
    let id = InstrumentID(perpetualOf: underlying)
    var wishes = model.state.motions.isEmpty && chance(40) ? votes(for: setting(of: id, on: model), on: model) : []
    guard model.state.instruments[id] != nil else {
      let listing = Listing(instrument: id, tick: 1_000, lot: 1)
      return wishes + [Wish(signer: cast.authority, actions: [.list([listing])], mode: .bestEffort)]
    }
    // The bids of one underlying and the offers of the other go beyond the index, so that both totals grow, with opposite signs.
    let side: Side = underlying == 0 ? .buy : .sell
    let price = model.index(underlying) / 1_000_000 * (1_000 + side.sign * between(2, 20)) * 1_000
    if chance(400) {
      let order = PlaceOrder(instrument: id, side: side, quantity: between(1, 3_000), price: price)
      wishes.append(Wish(signer: pick(cast.traders), actions: [.place(order)], mode: .bestEffort))
    }
    return wishes
  }

  /// The notice is shortened first, so that the others take effect within a run.
  private mutating func setting(of id: InstrumentID, on model: Model) -> ValidatorChange {
    let setting: MarketSetting =
      if model.inForce.notice > 5 * Model.second {
        MarketSetting(code: 1, value: .number(5))
      } else if chance(500) {
        MarketSetting(.premiumLimit, .number(pick([0, 1_000, 10_000, 10_000, 10_001])))
      } else {
        MarketSetting(
          .perpetualSwitch(of: id.underlying), .number(model.inForce.allowsPerpetual(of: id.underlying) ? 0 : 1))
      }
    return .market(.settings([setting]))
  }
}
