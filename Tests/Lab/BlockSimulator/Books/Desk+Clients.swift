// What clients do: deposit, trade, withdraw, give notice and claim.

import Books
import Clearing
import Primitives
import Reference
import Sodium
import ZeroKnowledge

extension Desk {
  func admit() {
    let (client, seat): (Signer, SeatNumber) = (venue.dice.pick(venue.clients), book.nextSeat)
    guard venue.send(.admit(number, client: client.publicKey), by: member) == nil else { return }
    clients[seat] = client
    held[seat] = Secret(.identity(series: book.series.count))
    deposit(into: seat)
  }

  func deposit(into seat: SeatNumber) {
    guard let client = clients[seat] else { return }
    let (amount, isPending): (Amount, Bool) = (
      venue.dice.number(in: dollars(5_000)...dollars(40_000)), venue.model.isPending(Int(number))
    )
    if venue.send(.deposit(number, seat: seat, amount: amount), by: client) == nil, isPending {
      venue.count(.depositsWhilePending)
    }
  }

  func actAsClient(_ seat: PlainSeat) {
    guard let client = clients[seat.number], let prices else { return }
    if venue.isCalm { return leave(seat, at: prices) }
    if chance(4) { deposit(into: seat.number) }
    if venue.step > 15, chance(conduct == .ignoresNotices ? 2 : 1) {
      venue.send(.notice(number, seat: seat.number), by: client)
    }
    if book.payoffs == nil, chance(50) { trade(seat, at: prices) }
    guard chance(8) else { return }
    let (position, withdrawn): (PlainPosition, Amount) = latest(seat)
    let spare: Int128 = position.worstValue(prices) + Int128(seat.deposited - withdrawn)
    if spare > 0 { offers[seat.number] = sign(seat, position, withdrawn: withdrawn + Amount(spare / 3)) }
  }

  /// The state that both sides have signed last.
  func latest(_ seat: PlainSeat) -> (position: PlainPosition, withdrawn: Amount) {
    offers[seat.number].map { ($0.secret.position, max(seat.withdrawn, $0.state.withdrawn)) }
      ?? (seat.position, seat.withdrawn)
  }

  func sign(_ seat: PlainSeat, _ position: PlainPosition, withdrawn: Amount) -> Offer {
    let secret = Secret(position, seed: seed())
    let state: SeatState = SeatState(
      chain: venue.network.chain, book: number, seat: seat.number, term: book.term, series: book.series.map(\.raw),
      sequence: max(seat.sequence, offers[seat.number]?.state.sequence ?? 0) + 1,
      deadline: venue.now + venue.dice.pick([2, 30]) * Duration64.second, withdrawn: withdrawn,
      commitments: .flat(cash: .zero, series: book.series.count))
    return Offer(state: state, secret: secret, signer: clients[seat.number] ?? member)
  }

  /// Halves the order until the seat's margin covers it.
  private func trade(_ seat: PlainSeat, at prices: [SeriesRisk]) {
    let (position, withdrawn): (PlainPosition, Amount) = latest(seat)
    var (place, lots): (Int, Quantity) = (venue.dice.number(in: 0...2), venue.dice.number(in: -1_500...1_500))
    if conduct == .leveraged || conduct == .offsetting {
      (place, lots) = (0, conduct == .offsetting && seat.number % 2 == 1 ? -2_000 : 2_000)
    }
    while abs(lots) > 10 {
      var next: PlainPosition = position
      next.cash -= Int128(lots * prices[place].mark + abs(lots) * 1_001)
      let net: Quantity = position.net[place] + lots
      (next.long[place], next.short[place]) = (max(0, net), max(0, -net))
      if next.worstValue(prices) + Int128(seat.deposited - withdrawn) >= dollars(200) {
        offers[seat.number] = sign(seat, next, withdrawn: withdrawn)
        return venue.count(.trades)
      }
      lots /= 2
    }
  }

  /// ZK-11: a flat state that withdraws everything.
  private func leave(_ seat: PlainSeat, at prices: [SeriesRisk]) {
    guard offers[seat.number] == nil else { return }
    let cash: Int128 = seat.position.value(at: prices.map(\.mark))
    guard cash + seat.funds > 0 else { return }
    let flat: [Quantity] = book.series.map { _ in 0 }
    offers[seat.number] = sign(
      seat, PlainPosition(cash: cash, long: flat, short: flat), withdrawn: seat.deposited + Amount(cash))
  }

  /// ZK-14. Every third seat is claimed only after the claim period, and some are claimed again.
  func claim() {
    guard let fixed = book.fixed else { return }
    let isLate: Bool = venue.model.runningTime - fixed.time > 2 * book.terms.claimPeriod
    for (seat, secret) in held.sorted(by: { $0.key < $1.key }) {
      let sender: Signer = (chance(70) ? clients[seat] : nil) ?? venue.dice.pick(venue.clients)
      let action: BookAction = .claim(number, seat: seat, secret.openings.published())
      guard book.active.contains(where: { $0.number == seat }) else {
        if !isFinished, chance(5) { venue.send(action, by: sender) }
        continue
      }
      guard isLate || seat % 3 != 2 && chance(40) else { continue }
      if chance(20) { venue.send(.claim(number, seat: seat, inflated(secret)), by: sender) }
      settle(seat) { venue.send(action, by: sender) == nil }
      venue.count(isLate ? .lateClaims : .claims)
    }
  }
}
