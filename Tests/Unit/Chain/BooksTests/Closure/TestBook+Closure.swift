// Books that close within seconds, and what their clients do then.

import BlockSimulator
import Books
import Clearing
import Execution
import Primitives
import Sodium
import Testing
import ZeroKnowledge

extension TestBook {
  /// Silence closes it after 30 s and a notice after 10 s, and claims wait for 10 s. Each client deposits 50,000 USD. A sale has
  /// one turn on the book and four in the auction before the backstop is called.
  static func closing(
    _ series: (SimulatedMarket) -> [InstrumentID] = { [$0.future] }, seats: Int = 2, capital: Int64 = 100_000
  ) -> TestBook {
    let network = SimulatedNetwork("closure", clock: VirtualClock(), judge: .clearText) {
      $0.market.liquidation.bookTurns = 1
      $0.market.liquidation.auctionTurns = 4
      $0.market.liquidation.grace = 0
    }
    let second = Duration64.second
    let terms = BookTerms(
      silence: 30 * second, notice: 10 * second, claimPeriod: 10 * second, spacing: second, reserve: dollars(10_000))
    return TestBook(
      on: network, series: series, terms: terms, seats: seats, deposit: dollars(50_000), capital: dollars(capital))
  }

  var closure: ClosureRecord? { network.books.closure(of: number) }
  var reason: ClosureReason? { record.closure?.reason }
  /// Has no seat, and sends the claims.
  var stranger: Signer { network.traders[5] }

  /// Commits the seats' trades in the first series, with the pool holding their sum.
  func commitHedged(_ lots: [Quantity]) {
    let series = record.series[0]
    for (seat, lots) in lots.enumerated() where lots != 0 { trade(SeatNumber(seat), series, lots: lots) }
    let net = lots.reduce(0, +)
    let positions = net == 0 ? [] : [MovedPosition(instrument: series, quantity: net)]
    #expect(commit(transfer: PoolTransfer(positions: positions, cash: 0)) == nil)
  }

  func wait(_ seconds: Int) { for _ in 0..<seconds { network.advance(by: Duration64.second) } }

  /// BTC jumps in one round.
  func gap(to price: Int64) {
    network.indexPrices[0] = dollars(price)
    wait(1)
  }

  /// Returns the seconds until the book closed, or `limit`.
  @discardableResult func waitForClosure(limit: Int = 40) -> Int {
    for seconds in 0..<limit {
      if reason != nil { return seconds }
      wait(1)
    }
    return limit
  }

  @discardableResult func claim(_ seat: SeatNumber, by signer: Signer? = nil) -> RejectionCode? {
    send(.claim(number, seat: seat, opening(seat)), by: signer ?? stranger)
  }

  /// What each client has received from the pool, after depositing 50,000 USD of its million.
  var received: [Amount] { clients.map { network.cash($0.account) - dollars(950_000) } }

  var remainders: [Amount] {
    network.blocks.flatMap(\.executed.result.events).compactMap {
      if case .privateBook(let event) = $0.kind, event.kind == .remainderPaid { event.amount } else { nil }
    }
  }

  /// The engine's audits include the conservation of money. The book's sums must also match its seats.
  func expectSound(sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(network.violations() == [], sourceLocation: sourceLocation)
    let seats = network.books.seats(of: number)
    #expect(seats.reduce(0) { $0 + ($1.owed ?? 0) } == record.unpaid, sourceLocation: sourceLocation)
    #expect(closure.map { Int($0.unopened) } == seats.count(where: \.isActive), sourceLocation: sourceLocation)
  }
}
