// The market maker's quotes.

import Clearing
import Ledger
import Primitives

extension Venue {
  /// The maker quotes the held contracts that are open, around their value after the round. The gene sets the width and the
  /// size. Without one, it cancels its quotes.
  func quotes(of liquidity: Gene?, on held: [Int], after round: PriceRound?) -> Command {
    guard let gene = liquidity else { return Command(.maker, [.cancel(.quotes)]) }
    let instruments = read { $0.trading.tables.instruments }
    let smile = smile
    let quotes = held.filter { instruments[contracts[$0]]?.state == .open }.map { contract in
      let id = contracts[contract]
      let forward = forward(of: contract, after: round)
      let value = Prices.value(of: id, at: forward, smile: smile, nanoseconds: id.expiry - time)
      let middle = value * Limits.pricePerLot / Venue.tick
      let width = scaled(forward, by: gene.pick(.price, [200, 2_000, 9_000, 25_000, 80_000])) / Venue.tick
      let lots: Quantity = gene.pick(.size, [200_000, 20_000, 1_000]) * (id.underlying == 0 ? 1 : 25)
      return Quote(
        instrument: id, bidPrice: max(1, middle - width) * Venue.tick, bidQuantity: lots,
        askPrice: (middle + width) * Venue.tick, askQuantity: lots)
    }
    return Command(.maker, quotes.map { .cancel(.instrument($0.instrument)) } + [.quote(quotes)])
  }
}
