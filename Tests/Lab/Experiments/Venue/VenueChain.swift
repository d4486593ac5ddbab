// The option chain of the venue benchmark: 1,452 options on a devnet's two underlyings, and prices around their marks.

import APIModel
import Benchmarks
import Clearing
import Client
import DevTools
import Platform
import Primitives
import Sodium

struct VenueChain: Sendable {
  let markets: [BenchMarket]
  /// Each is the start of its instruments' names, such as "BTC-27MAR26".
  let series: [String]

  private static let expiryDays: [Int64] = [2, 3, 7, 14, 21, 28, 56, 91, 182, 273, 364]
  private static let strikesEachSide: Int64 = 16

  /// Lists what is missing, and waits for the marks.
  init(on bench: Bench, authority: SigningKey) async throws {
    let api = NodeAPI(socket: bench.network.sockets[0])
    let terms = try await NetworkTerms.load(from: api, timeout: .seconds(5))
    let listed = try await BenchNetwork.instruments(of: api)
    let wanted = try Self.options(beside: listed, terms.underlyings)
    let known = Set(listed.compactMap { InstrumentName.parse($0.name, underlyings: terms.underlyings) })
    let missing = wanted.filter { !known.contains($0.instrument) }
    bench.progress("listing \(missing.count) options")
    for start in stride(from: 0, to: missing.count, by: Limits.maxListingsPerAction) {
      try await bench.execute([.list(Array(missing[start...].prefix(Limits.maxListingsPerAction)))], key: authority)
    }
    let ids = Set(wanted.map(\.instrument))
    let deadline = Clock.monotonic + Duration64.minute
    var marked: [BenchMarket] = []
    while marked.count < ids.count {
      guard Clock.monotonic < deadline else {
        throw CommandFailure(.failed, "only \(marked.count) of \(ids.count) options are open and have a mark price")
      }
      try await Task.sleep(for: .milliseconds(500))
      marked = try await BenchNetwork.instruments(of: api).compactMap { BenchMarket($0, terms.underlyings) }
        .filter { ids.contains($0.id) }
      bench.progress("waiting for marks: \(marked.count) of \(ids.count)")
    }
    markets = marked.sorted { ($0.id.underlying, $0.id.expiry, $0.id) < ($1.id.underlying, $1.id.expiry, $1.id) }
    series = Set(ids.map { "\(terms.underlyings.symbol(of: $0.underlying))-\(ExpiryName.format($0.expiry))" }).sorted()
  }

  /// The terms follow those of each underlying's first option, and the strikes surround its middle one.
  private static func options(beside listed: [InstrumentDocument], _ underlyings: [UnderlyingTerms]) throws -> [Listing]
  {
    let all = listed.compactMap { BenchMarket($0, underlyings) }.filter { $0.id.kind?.isOption == true }
    guard !all.isEmpty else { throw CommandFailure(.failed, "no open option has a mark price") }
    return Dictionary(grouping: all, by: \.id.underlying).values.flatMap { options -> [Listing] in
      let expiry = options.map(\.id.expiry).min() ?? 0
      let first = options.filter { $0.id.expiry == expiry }.sorted { $0.id.strike < $1.id.strike }
      let middle = first[first.count / 2]
      let step = middle.id.strike / 50 / Limits.pricePerLot * Limits.pricePerLot
      var listings: [Listing] = []
      for days in expiryDays {
        for place in -strikesEachSide...strikesEachSide {
          for kind in [InstrumentKind.call, .put] {
            let id = InstrumentID(
              underlying: middle.id.underlying, kind: kind, expiry: expiry + (days - 1) * Duration64.day,
              strike: middle.id.strike + place * step)
            if let id { listings.append(Listing(instrument: id, tick: middle.tick, lot: middle.lot)) }
          }
        }
      }
      return listings
    }
  }
}

extension BenchMarket {
  /// Makers' prices differ by fewer ticks than this from one round to the next.
  static let quoteShifts: Int64 = 3

  /// No bid of any shift reaches an ask of any shift, so no quote is refused.
  func quote(shift: Int64) -> Quote {
    let bid = max(2 * tick, price(-20)) + shift * tick
    let ask = max(bid - shift * tick + Self.quoteShifts * tick, price(20)) + shift * tick
    return Quote(instrument: id, bidPrice: bid, bidQuantity: 100 * lot, askPrice: ask, askQuantity: 100 * lot)
  }

  /// One lot at a price that meets every quote.
  func take(_ side: Side) -> Action {
    let price = side == .buy ? quote(shift: Self.quoteShifts - 1).askPrice : quote(shift: 0).bidPrice
    return .place(PlaceOrder(instrument: id, side: side, quantity: lot, price: price, timeInForce: .ioc))
  }
}
