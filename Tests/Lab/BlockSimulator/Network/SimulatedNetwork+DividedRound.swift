// A round on which the feeders disagree, for scripts.

import Clearing
import Execution
public import Primitives

extension SimulatedNetwork {
  /// Makes a block a second later, in which half of the validators report `prices` and the others `indexPrices`.
  public func makeDividedRound(_ prices: [Price]) {
    clock.now += Limits.roundLength
    let time = clock.now + Self.blockTime
    let expiries = executor.clearing.openExpiries(at: executor.clearing.marketTime(at: time))
    for (seat, validator) in validators.enumerated() {
      let observation = SimulatedMarket.observation(
        round: executor.clearing.round(at: time), prices: seat.isMultiple(of: 2) ? prices : indexPrices,
        expiries: expiries)
      submit(.observe(observation), by: validator)
    }
    let published = publishesPrices
    publishesPrices = false
    makeBlock()
    publishesPrices = published
  }
}
