// What one party knows of a seat: its stored states, held against the seat's record. No input or output.

import ChainModel
import ClearingModel
import Platform
import Primitives
import Sodium
import ZeroKnowledge

struct SeatHistory {
  /// A state that a trade can build on.
  struct Base {
    var sequence: UInt64
    var withdrawn: Amount
    var position: SeatPosition
  }

  /// Keeps one party from using up the sequence numbers.
  private static let sequenceStepMax: UInt64 = 1 << 20

  /// In the order in which they were stored. A client stores only what it signs; a member also its open offers.
  var offers: [Offer]
  let party: SeatState.Party
  let record: SeatRecord
  let book: BookRecord
  let chain: Digest
  /// Of the block that the records are from.
  let time: Timestamp
  /// False if the records are only the word of a node that may be the other party's.
  let isTrusted: Bool
  /// Of the file, for messages.
  let path: String

  // MARK: States

  /// The states that the client has signed and a batch could still commit, or a later state could renew.
  var uncommitted: [Offer] { offers.filter { isAhead($0) && (party == .client || $0.clientSignature != nil) } }

  /// The last signed state and the uncommitted ones that it builds on, newest first. Cancelled states are not among them.
  var lineage: [Offer] {
    uncommitted.reversed().reduce(into: []) { (found: inout [Offer], offer: Offer) in
      if found.isEmpty || found.last?.previous == offer.sequence { found.append(offer) }
    }
  }

  private func isAhead(_ offer: Offer) -> Bool {
    offer.term == book.term && offer.sequence > record.sequence && offer.withdrawn >= record.withdrawn
  }

  /// ZK-11: the stored openings of the seat's commitments.
  func committedOpenings() throws(CommandFailure) -> SeatOpenings {
    let initial: SeatOpenings = .identity(series: book.series.count)
    if record.sequence == 0, initial.commitments() == record.commitments { return initial }
    for offer in offers.reversed() {
      if let openings: SeatOpenings = openingsIfCommitted(offer) { return openings }
    }
    throw CommandFailure(
      .failed, "\(printable(path)) has no openings for the committed state \(record.sequence) of seat \(record.number)",
      hint: "check --wallet, or give that state's offer file to `\(party == .client ? "sign" : "record")` again")
  }

  /// Rolled into the present term (ZK-12) if the offer's own has ended.
  func openingsIfCommitted(_ offer: Offer) -> SeatOpenings? {
    guard offer.sequence == record.sequence, offer.withdrawn == record.withdrawn, offer.position.isWithinLimits,
      offer.position.long.count == offer.series.count
    else { return nil }
    var openings: SeatOpenings? = offer.openings
    if let settlement: SeatSettlement = record.settlement {
      openings = openings?.rolled(payoffs: settlement.payoffs, series: book.series.count)
    }
    return openings?.commitments() == record.commitments ? openings : nil
  }

  /// The last signed state, or else the committed one.
  func latest() throws(CommandFailure) -> Base {
    if let last: Offer = uncommitted.last { return Base(last) }
    return try committed()
  }

  /// The states with that number that a trade can build on, newest first.
  func bases(numbered sequence: UInt64) throws(CommandFailure) -> [Base] {
    sequence == record.sequence
      ? [try committed()] : uncommitted.reversed().filter { $0.sequence == sequence }.map(Base.init)
  }

  private func committed() throws(CommandFailure) -> Base {
    Base(sequence: record.sequence, withdrawn: record.withdrawn, position: try committedOpenings().position)
  }

  /// Forgets what no batch can commit any more, but only if the committed state is among those that stay.
  mutating func discardObsolete() {
    let kept: [Offer] = offers.filter { offer in
      // A record that is older than the wallet says nothing about the states of later terms.
      offer.sequence == record.sequence || offer.term > book.term
        || (offer.term == book.term && offer.sequence > record.sequence
          && (party == .client || offer.clientSignature != nil || offer.deadline >= time))
    }
    if isTrusted, kept.count < offers.count, (try? committedOpenings()) != nil { offers = kept }
  }

  // MARK: New states

  var nextSequence: UInt64 { max(record.sequence, offers.map(\.sequence).max() ?? 0) + 1 }

  /// Unsigned, with fresh blindings.
  func offer(
    _ trade: PrivateTrade, after base: Base, sequence: UInt64, validFor span: Timestamp
  ) throws(CommandFailure) -> Offer {
    guard Offer.validities.contains(span) else { throw CommandFailure(.usage, "an offer is valid for 10s to 7d") }
    let result: Base = try result(of: trade, after: base)
    let deadline: Timestamp = time.saturatingAdding(span)
    let random: () -> UInt64 = SecureRandom.uint64
    return Offer(
      chain: chain, book: book.number, seat: record.number, term: book.term, series: book.series, sequence: sequence,
      previous: base.sequence, deadline: deadline - deadline % Duration64.second, trade: trade,
      withdrawn: result.withdrawn, position: result.position,
      seed: Bytes32(words: (random(), random(), random(), random())))
  }

  func requireUnexpiredSeries(_ trade: PrivateTrade) throws(CommandFailure) {
    guard book.payoffs == nil || trade.legs.isEmpty else {
      throw CommandFailure(
        .failed, "the series of book \(book.number) have expired",
        hint: "the member begins the next term with `novation private prove \(book.number) --series NAME`")
    }
  }

  private func result(of trade: PrivateTrade, after base: Base) throws(CommandFailure) -> Base {
    try requireUnexpiredSeries(trade)
    guard trade.withdrawal >= 0, let withdrawn: Amount = base.withdrawn.adding(trade.withdrawal),
      withdrawn <= Limits.maxTransfer
    else { throw CommandFailure(.failed, "a withdrawal of \(usd(trade.withdrawal)) is out of range") }
    return Base(
      sequence: base.sequence, withdrawn: withdrawn, position: try trade.applied(to: base.position, series: book.series)
    )
  }

  // MARK: The other party's states

  /// Refuses a state that no batch could commit, or that would bind the signer for too long.
  func requireCommittable(_ offer: Offer) throws(CommandFailure) {
    let again: String = "a new offer is needed"
    guard offer.term == book.term, offer.series == book.series else {
      throw CommandFailure(.failed, "the offer is not for term \(book.term) of the book and its series", hint: again)
    }
    guard offer.sequence > record.sequence else {
      throw CommandFailure(
        .failed, "the offer is state \(offer.sequence), but state \(record.sequence) is committed", hint: again)
    }
    guard offer.sequence > offer.previous, offer.sequence - offer.previous <= Self.sequenceStepMax else {
      throw CommandFailure(.failed, "state \(offer.sequence) cannot follow state \(offer.previous)", hint: again)
    }
    guard offer.deadline >= time else {
      throw CommandFailure(.failed, "the offer expired at \(ISO8601.format(offer.deadline))", hint: again)
    }
    // The other party's node may be a little ahead.
    guard offer.deadline - time <= Offer.validities.upperBound + Duration64.minute else {
      throw CommandFailure(.failed, "the offer would stay valid for more than 7 days", hint: again)
    }
  }

  /// ZK-3: refuses an offer unless its openings are those of `base` plus its trade.
  func require(_ offer: Offer, follows base: Base) throws(CommandFailure) {
    let expected: Base = try result(of: offer.trade, after: base)
    func contradiction(_ what: String, _ stated: String, _ correct: String) -> CommandFailure {
      CommandFailure(
        .failed, "the offer has \(what) of \(stated), but state \(base.sequence) and the trade give \(correct)",
        hint: "nothing was stored or signed; a correct offer is needed")
    }
    guard offer.position.cash == expected.position.cash else {
      throw contradiction("trading cash", usd(offer.position.cash), usd(expected.position.cash))
    }
    guard offer.withdrawn == expected.withdrawn else {
      throw contradiction("withdrawals", usd(offer.withdrawn), usd(expected.withdrawn))
    }
    guard offer.position == expected.position else {
      throw contradiction("positions", Self.text(offer.position), Self.text(expected.position))
    }
  }

  private static func text(_ position: SeatPosition) -> String {
    let contracts: [String] = position.net.map { HumanText.decimal(Decimal.format($0, scale: Decimal.quantityScale)) }
    return "[" + contracts.joined(separator: "; ") + "]"
  }

  /// Stores the offer if it is the committed state, so that an offer file restores lost openings.
  mutating func restore(_ offer: Offer) -> Bool {
    guard offer.term == record.settlement?.term ?? book.term, openingsIfCommitted(offer) != nil else { return false }
    if (try? committedOpenings()) != nil { return true }
    // A lying node could otherwise make any state the base of the next trade.
    guard isTrusted else { return false }
    offers.insert(offer, at: 0)
    return true
  }

  // MARK: Margin

  /// By how much a state satisfies ZK-6 in its worst scenario, with the present deposits. Nil if that takes prices which
  /// `sheet` lacks.
  func surplus(of state: Base, under sheet: SheetRecord?) -> Int128? {
    let funds: Int128 = Int128(record.deposited) - Int128(state.withdrawn)
    if state.position.isFlat { return state.position.cash + funds }
    if let payoffs: [Amount] = book.payoffs { return state.position.value(at: payoffs).map { $0 + funds } }
    guard let sheet, sheet.term == book.term else { return nil }
    return sheet.coefficients.worstMargin(of: state.position, funds: funds)?.margin
  }

  /// The state for a batch that arrives at that time. A client chooses the deadline and amount of its request, and neither may
  /// cost the member the trades before it. An expired trade is not passed over, since it may have closed an earlier one.
  func usable(at arrival: Timestamp, under sheet: SheetRecord) -> Offer? {
    for offer in lineage {
      let isOverdraft: Bool = offer.memberSignature == nil && surplus(of: Base(offer), under: sheet) ?? 0 < 0
      if offer.deadline >= arrival, !isOverdraft { return offer }
      if !offer.trade.legs.isEmpty { return nil }
    }
    return nil
  }
}

extension SeatHistory.Base {
  init(_ offer: Offer) { self.init(sequence: offer.sequence, withdrawn: offer.withdrawn, position: offer.position) }
}
