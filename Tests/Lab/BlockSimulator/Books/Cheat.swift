// Dishonest batches and requests. The model knows nothing of cheats: it is told what was sent, and applies the rules.

import Books
import Clearing
import Primitives
import Reference
import Sodium
import ZeroKnowledge

public enum Cheat: Sendable, CaseIterable {
  // One seat's state.
  case forgedSignature, replayedState, expiredState, otherChain, otherBook, otherTerm, withdrawalTakenBack
  case oneUnitShort, negativeLots
  // The totals and the proof.
  case omittedSeat, falseCash, falseLots, alteredProof, garbage
  // The transfer.
  case foreignSeries, oneUnitTooMuch, emptiedPool

  /// Unless something else refuses the batch first.
  var refusal: RejectionCode {
    switch self {
    case .forgedSignature: .badSeatSignature
    case .replayedState: .staleSeatState
    case .expiredState: .seatStateExpired
    case .otherChain: .wrongChain
    case .otherBook: .unknownSeat
    case .otherTerm: .wrongTerm
    case .withdrawalTakenBack: .withdrawalReduced
    case .oneUnitShort, .negativeLots, .alteredProof: .badRangeProof
    case .omittedSeat, .falseCash, .falseLots: .wrongTotals
    case .garbage: .malformedBatch
    case .foreignSeries: .foreignSeries
    case .oneUnitTooMuch: .shareUncovered
    case .emptiedPool: .insufficientMargin
    }
  }

  /// Such a batch may become sound while it waits.
  var dependsOnPrices: Bool { self == .oneUnitTooMuch || self == .emptiedPool }
}

extension Desk {
  /// Each of these three returns whether the draft's cheat was one of its own, and possible.
  func falsifyState(in draft: inout Draft, prices: [SeriesRisk]) -> Bool {
    let victims: [PlainSeat] = book.active.filter { $0.withdrawn > 0 || draft.cheat != .withdrawalTakenBack }
    guard !victims.isEmpty else { return false }
    let seat: PlainSeat = venue.dice.pick(victims)
    var position: PlainPosition = seat.position
    let spare: Amount = Amount(position.worstValue(prices) + seat.funds)
    func unchanged() -> Offer { sign(seat, position, withdrawn: seat.withdrawn) }
    var offer: Offer
    switch draft.cheat {
    case .forgedSignature:
      position.cash -= Int128(max(0, spare))
      offer = unchanged()
      offer.signer = member
    case .replayedState:
      guard let earlier = committed[seat.number] else { return false }
      offer = earlier
    case .expiredState, .otherChain, .otherBook, .otherTerm:
      offer = unchanged()
      if draft.cheat == .expiredState { offer.state.deadline = venue.now }
      if draft.cheat == .otherChain { offer.state.chain = .zero }
      if draft.cheat == .otherBook { offer.state.book += 1 }
      if draft.cheat == .otherTerm { offer.state.term ^= 1 }
    case .withdrawalTakenBack: offer = sign(seat, position, withdrawn: seat.withdrawn - 1)
    case .oneUnitShort where spare >= 0: offer = sign(seat, position, withdrawn: seat.withdrawn + spare + 1)
    // The same net position, but the charges become income.
    case .negativeLots where book.payoffs == nil:
      let lots: Quantity = position.long[0] + position.short[0] + 1
      (position.long[0], position.short[0]) = (position.long[0] - lots, position.short[0] - lots)
      offer = unchanged()
    // No cheat, but the edge next to one.
    case nil where spare > 0 && !venue.isCalm && chance(8):
      offer = sign(seat, position, withdrawn: seat.withdrawn + spare)
    default: return false
    }
    draft.offers = (draft.offers.filter { $0.state.seat != seat.number } + [offer]).sorted {
      $0.state.seat < $1.state.seat
    }
    return draft.cheat != nil
  }

  func falsifyTransfer(in draft: inout Draft) -> Bool {
    switch draft.cheat {
    case .foreignSeries: draft.transfer.positions = [foreignPosition]
    case .oneUnitTooMuch: draft.transfer.cash -= 1
    case .emptiedPool:
      let pool: PlainAccount = venue.model.market[book.pool]
      draft.transfer = PoolTransfer(positions: [], cash: -Amount(max(0, pool.netCash + pool.entries)))
    default: return false
    }
    return true
  }

  func falsifyTotals(_ batch: inout BookBatch, _ plain: inout PlainBatch, by cheat: Cheat?, of seats: [Secret]) -> Bool
  {
    switch cheat {
    case .falseCash: batch.totals.cash -= 1
    case .falseLots: batch.totals.lots[venue.dice.number(in: 0...2)] += 1
    case .omittedSeat:
      guard let last = seats.last, last.commitments.cash != .zero,
        let totals = BookTotals(of: seats.dropLast().map(\.openings), series: batch.totals.lots.count)
      else { return false }
      (batch.totals, plain.countsEverySeat) = (totals, false)
    default: return false
    }
    return true
  }

  /// An opening with one unit of cash too many.
  func inflated(_ secret: Secret) -> PublishedOpening {
    var opening: PublishedOpening = secret.openings.published()
    opening.position.cash += 1
    return opening
  }

  /// Of the other expiry than the sheet's, or than the term's.
  private var foreignPosition: MovedPosition {
    let isNear: Bool = book.sheet?.series ?? book.series == venue.terms.near
    return MovedPosition(instrument: (isNear ? venue.terms.far : venue.terms.near)[1], quantity: 10)
  }

  /// A request from the wrong sender, at the wrong time, or beyond a limit.
  func tryStrayRequest() {
    let (stranger, seat): (Signer, SeatNumber) = (
      venue.dice.pick(venue.clients), venue.dice.number(in: 0...book.nextSeat)
    )
    let opening: PublishedOpening = (held[seat]?.openings ?? .identity(series: book.series.count)).published()
    let sheet: UInt64 = book.sheets - (book.sheets > 0 && chance(30) ? 1 : 0)
    switch venue.dice.number(in: 0...8) {
    case 0: venue.send(.admit(number, client: stranger.publicKey), by: stranger)
    case 1: venue.send(.sheet(number, nextSeries: []), by: stranger)
    case 2: venue.send(.hedge(number, .none), by: stranger)
    case 3: venue.send(.open(number, seat: seat, opening, .none), by: stranger)
    case 4: venue.send(.notice(number, seat: seat), by: member)
    case 5: venue.send(.deposit(number, seat: seat, amount: dollars(1)), by: stranger)
    case 6 where book.closure == nil: venue.send(.claim(number, seat: seat, opening), by: stranger)
    case 7 where book.sheet?.series ?? book.series == book.series:
      venue.send(.hedge(number, PoolTransfer(positions: [foreignPosition], cash: dollars(1_000))), by: member)
    default: venue.send(.submit(number, BatchPart(sheet: sheet, index: 0, count: 11, bytes: [0])), by: member)
    }
  }
}
