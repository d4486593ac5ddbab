// Two scripted runs that prove `MeasureWatch`: with `isFaulty`, the referee gets the events of a house that breaks the rule.

import Clearing
import Governance
import Primitives

public struct MeasureDrill {
  private let venue: Venue
  private var referee: Referee

  private init(version: ProtocolVersion) {
    venue = Venue(Plan(traits: 0), version: version)
    referee = Referee(venue, Standard(version: version, promises: .firstFive))
    for command in Command.appointment { play(command) }
  }

  /// HALT-7: the mark passes Bob's bid during a halt. The faulty house does not cancel it.
  public static func halt(isFaulty: Bool) -> [Breach] {
    var drill = MeasureDrill(version: newestProtocolVersion)
    drill.place(.bob, .buy, 100, at: 99_900)
    drill.impose(Measure(.halt, of: 0, reason: ""), seconds: 2)
    for move: Int64 in [-10_000, 0, 0] {
      let events = drill.venue.apply([], in: PriceRound(moves: [move, 0])).events
      drill.show(events.filter { if case .orderCancelled = $0.kind { !isFaulty } else { true } })
    }
    return drill.referee.card.breaches
  }

  /// HALT-8 in version 4: Bob falls below his stop level, and Carol bids 1,000 USD under the mark. The faulty house ignores the raise.
  public static func raise(isFaulty: Bool) -> [Breach] {
    var drill = MeasureDrill(version: 4)
    drill.place(.maker, .sell, 80_000, at: 100_000)
    drill.place(.bob, .buy, 80_000, at: 100_000)
    drill.place(.carol, .buy, 80_000, at: 76_000)
    let unraised = Venue(copying: drill.venue)
    drill.impose(Measure(.margin, of: 0, raisePercent: 50, reason: ""), seconds: 0)
    for move: Int64 in [-230_000, 0, 0] {
      let results = [drill.venue, unraised].map { $0.apply([Referee.divider], in: PriceRound(moves: [move, 0])) }
      drill.show(results[isFaulty ? 1 : 0].events)
    }
    return drill.referee.card.breaches
  }

  private mutating func place(_ party: Party, _ side: Side, _ lots: Quantity, at price: Int64) {
    let order = PlaceOrder(instrument: venue.contracts[0], side: side, quantity: lots, price: usd(price))
    play(Command(party, [.place(order)]))
  }

  private mutating func impose(_ measure: Measure, seconds: UInt32) {
    play(Command(.alice, [.measure(.impose(measure, seconds: seconds))]))
  }

  private mutating func play(_ command: Command) { show(venue.apply([command]).events) }
  private mutating func show(_ events: [Event]) { referee.follow(events, auctioned: [], in: venue) }
}
