// Random off-chain trades. Each goes through both wallets, as with `private offer`, `sign` and `record`.

import APIModel
import BookWallet
import Books
import Clearing
import Client
import DevTools
import Platform
import Primitives
import ZeroKnowledge

extension DevnetBook {
  /// As `devnet trade --json` prints it.
  public struct Trade: Codable, Sendable {
    public var seat: UInt32
    public var instrument: String
    /// What the client bought, or with a minus sold.
    public var quantity: String
    public var price: String
  }

  private static let lotsPerStep: Quantity = 10
  private static let stepsMax: UInt64 = 10

  /// Makes `count` trades of 0.01 to 0.1 contracts at the present marks, with the seats in turn.
  public func trade(count: Int, seed: UInt64, progress: (_ done: Int) -> Void) async throws -> [Trade] {
    let state: BookState = try await api.privateBook(number, timeout: Self.timeout)
    let clients: [SeatHolder] = try state.activeSeats.map(client)
    guard !clients.isEmpty else { throw DevnetError("private book \(number) has no seats") }
    var marks: [Price] = []
    for instrument in state.book.series { marks.append(try await mark(of: instrument)) }
    var random: SeededRandom = SeededRandom(seed: seed)
    var trades: [Trade] = []
    while trades.count < count {
      let round: [(client: SeatHolder, leg: PrivateTrade.Leg)] = clients.prefix(count - trades.count).map { client in
        let place: Int = Int(random.below(UInt64(marks.count)))
        let size: Quantity = Quantity(1 + random.below(Self.stepsMax)) * Self.lotsPerStep
        let quantity: Quantity = random.below(2) == 0 ? size : -size
        return (client, PrivateTrade.Leg(instrument: state.book.series[place], quantity: quantity, price: marks[place]))
      }
      // Most of a trade's time is spent waiting for the disk.
      try await withThrowingTaskGroup(of: Void.self) { group in
        for (client, leg) in round { group.addTask { try trade(leg, with: client, state) } }
        try await group.waitForAll()
      }
      trades += round.map {
        Trade(
          seat: $0.client.seat, instrument: name(of: $0.leg.instrument), quantity: lots($0.leg.quantity),
          price: money($0.leg.price))
      }
      progress(trades.count)
    }
    return trades
  }

  private func trade(_ leg: PrivateTrade.Leg, with client: SeatHolder, _ state: BookState) throws {
    let offer: Offer = try member.offer(PrivateTrade(legs: [leg]), seat: client.seat, key: memberKey, state: state)
    try member.record(try client.wallet.sign(offer, key: client.key, state: state), state: state)
  }

  private func name(of instrument: InstrumentID) -> String {
    InstrumentName.format(instrument, underlyings: terms.underlyings)
  }

  private func mark(of instrument: InstrumentID) async throws -> Price {
    let document = try await api.read(
      InstrumentReadDocument.self, at: RequestPath("instruments", name(of: instrument)), timeout: Self.timeout)
    guard let text: String = document.instrument.markPrice,
      let mark: Price = Decimal.parse(text, scale: Decimal.moneyScale)
    else { throw DevnetError("\(name(of: instrument)) has no mark") }
    return mark
  }
}
