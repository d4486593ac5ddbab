// An account's positions in one expiry, and which of them cancel each other at every price. It is arithmetic only (STOP-13).
//
// A long call and a short put of the same strike pay what a future pays, so the pair is a *synthetic future*. The positions are
// *riskless* if every option belongs to such a pair, and the pairs and the future add up to nothing. A conversion is one pair
// against the future, and a box is one pair against another.

import Primitives

struct ExpiryPositions {
  private struct Strike {
    var call: Portfolios.Lots?
    var put: Portfolios.Lots?

    /// The signed number of synthetic futures.
    var synthetic: Quantity {
      guard let call, let put, call.lots.signum() == -put.lots.signum() else { return 0 }
      return call.lots.signum() * min(abs(call.lots), abs(put.lots))
    }
  }

  private var future: Portfolios.Lots?
  /// Ascending by strike.
  private var strikes: [Strike] = []

  init(of account: AccountIndex, in expiry: FeedKey, _ market: borrowing MarketState) {
    var byStrike: [Price: Strike] = [:]
    for position in market.portfolios.positions(of: account) {
      let id = market.marks[position.instrument].id
      guard id.underlying == expiry.underlying, id.expiry == expiry.expiry else { continue }
      let held = (lots: position.quantity, of: position.instrument)
      switch id.kind {
      case .call: byStrike[id.strike, default: Strike()].call = held
      case .put: byStrike[id.strike, default: Strike()].put = held
      default: future = held
      }
    }
    strikes = byStrike.sorted { $0.key < $1.key }.map(\.value)
  }

  var isRiskless: Bool { unmatched.isEmpty }

  /// Every leg, with positive lots. The future comes first, and then the call and the put of each strike.
  var all: [Portfolios.Lots] {
    let held = [future] + strikes.flatMap { [$0.call, $0.put] }
    return held.compactMap { $0 }.map { (abs($0.lots), $0.of) }
  }

  /// The lots whose closing makes the rest riskless, in the order of `all`.
  ///
  /// Those are the options that belong to no pair, and whatever the long side has more than the short one, or the reverse. That
  /// excess is taken from the future as far as possible, because it is a single leg, and then from the lowest strikes.
  var unmatched: [Portfolios.Lots] {
    var excess = strikes.reduce(future?.lots ?? 0) { $0 + $1.synthetic }
    func takeExcess(from held: Quantity) -> Quantity {
      guard held.signum() == excess.signum() else { return 0 }
      let lots = min(abs(held), abs(excess))
      excess -= excess.signum() * lots
      return lots
    }

    var legs: [Portfolios.Lots] = []
    if let future { legs.append((takeExcess(from: future.lots), future.of)) }
    for strike in strikes {
      let kept = abs(strike.synthetic) - takeExcess(from: strike.synthetic)
      if let call = strike.call { legs.append((abs(call.lots) - kept, call.of)) }
      if let put = strike.put { legs.append((abs(put.lots) - kept, put.of)) }
    }
    return legs.filter { $0.lots > 0 }
  }
}
