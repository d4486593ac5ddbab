// A scripted run that proves `MeasureWatch`: with `isFaulty`, the referee gets the events of a house that breaks the rule.

import Clearing
import Governance
import Primitives

public struct MeasureDrill {
  private let venue: Venue
  private var referee: Referee

  private init() {
    venue = Venue(Plan(traits: 0))
    referee = Referee(venue)
    for command in Command.appointment { play(command) }
  }

  /// HALT-7: the mark passes Bob's bid during a halt. The faulty house does not cancel it.
  public static func halt(isFaulty: Bool) -> [Breach] {
    var drill = MeasureDrill()
    drill.place(.bob, .buy, 100, at: 99_900)
    drill.impose(Measure(.halt, of: 0, reason: ""), seconds: 2)
    for move: Int64 in [-10_000, 0, 0] {
      let events = drill.venue.apply([], in: PriceRound(moves: [move, 0])).events
      drill.show(events.filter { if case .orderCancelled = $0.kind { !isFaulty } else { true } })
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
