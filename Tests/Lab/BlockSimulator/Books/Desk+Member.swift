// What a member does: it keeps its share covered, opens seats, and proves batches.

import Books
import Clearing
import Primitives
import Reference
import Sodium
import Wire
import ZeroKnowledge

/// A batch while it is put together.
struct Draft {
  var offers: [Offer]
  var transfer: PoolTransfer = .none
  let cheat: Cheat?
}

struct Submission {
  let draft: Draft
  let parts: [BookAction]
  let plain: PlainBatch
  let sheet: PlainSheet
  let term: UInt64
  /// What every seat holds if it commits.
  let secrets: [SeatNumber: Secret]
  let isProven: Bool
}

extension Desk {
  func actAsMember() {
    guard let prices else {
      if chance(20) { venue.send(.sheet(number, nextSeries: []), by: member) }
      return
    }
    if conduct != .gambles, chance(30), let cover = venue.model.cover(Int(number), buying: []), cover < 0 {
      venue.send(.fund(number, amount: Amount(-cover)), by: member)
    }
    if chance(6) {
      let positions: [MovedPosition] = purchases(for: book.totals.net, in: book.series)
      let cash: Amount = max(0, -Amount(venue.model.cover(Int(number), buying: positions) ?? 0) - (chance(50) ? 1 : 0))
      venue.send(.hedge(number, PoolTransfer(positions: positions, cash: cash)), by: member)
    }
    // ZK-10, ZK-11
    for seat in book.active {
      let isShort: Bool = seat.position.worstValue(prices) + seat.funds < 0
      let isLeaving: Bool = seat.notice != nil && conduct != .ignoresNotices || venue.isCalm && chance(30)
      if isShort, chance(50) {
        deposit(into: seat.number)
      } else if isShort || isLeaving || venue.model.isPending(Int(number)) && chance(1) {
        open(seat, at: prices)
      }
    }
    if let delayed {
      if chance(30) { submit(delayed) }
    } else if !venue.model.isPending(Int(number)) || chance(10), conduct == .floods || chance(venue.options.eagerness) {
      prove()
    }
  }

  /// A member whose own account lacks prices cannot trade with the pool, and then covers its share with cash.
  func actDiligently() {
    guard let prices else { return }
    if let cover = venue.model.cover(Int(number), buying: []), cover < 0 {
      venue.send(.fund(number, amount: Amount(-cover) + dollars(1_000)), by: member)
    }
    for seat in book.active where seat.notice != nil || seat.position.worstValue(prices) + seat.funds < 0 {
      open(seat, at: prices)
    }
    // A seat with nothing in it has nothing to withdraw.
    for seat in book.active where venue.isCalm && offers[seat.number] == nil { open(seat, at: prices) }
    let isUrgent = venue.isCalm || book.lastRefusal != nil || book.seats.contains { $0.owed != nil }
    if book.closure == nil, !venue.model.isPending(Int(number)), isUrgent || chance(15) || isHalfSilent { prove() }
  }

  private var isHalfSilent: Bool {
    let left = venue.network.books.book(number)?.deadline(at: venue.network.runningTime)?.left ?? 0
    return 2 * left < book.terms.silence
  }

  /// What the pool must buy to hold the clients' net lots, and whatever the member keeps for itself.
  private func purchases(for net: [Quantity], in series: [InstrumentID]) -> [MovedPosition] {
    if conduct == .diligent, venue.site.lacksPrices(member) { return [] }
    let own: Quantity =
      conduct == .gambles ? 3_000 : conduct != .diligent && chance(25) ? venue.dice.number(in: -200...200) : 0
    return zip(series, net).compactMap { id, lots in
      let missing: Quantity = lots + (id.kind == .future ? own : 0) - (venue.model.market[book.pool].lots[id] ?? 0)
      return missing == 0 ? nil : MovedPosition(instrument: id, quantity: missing)
    }
  }

  /// Some attempts come first that must fail: a false opening, and an accomplice's that leaves its risk without margin.
  private func open(_ seat: PlainSeat, at prices: [SeriesRisk]) {
    guard let secret = held[seat.number] else { return }
    let net: [Quantity] = zip(book.totals.net, seat.position.net).map { $0 - $1 }
    let positions: [MovedPosition] = book.payoffs != nil || chance(30) ? [] : purchases(for: net, in: book.series)
    let needed: Amount = max(0, -Amount(venue.model.cover(Int(number), buying: positions, opening: seat) ?? 0))
    func send(_ opening: PublishedOpening, cash: Amount) -> Bool {
      let transfer: PoolTransfer = PoolTransfer(positions: positions, cash: cash)
      return venue.send(.open(number, seat: seat.number, opening, transfer), by: member) == nil
    }
    if chance(30) { _ = send(inflated(secret), cash: needed + dollars(10)) }
    settle(seat.number) {
      if needed > 0, chance(50), send(secret.openings.published(), cash: needed - 1) { return true }
      guard send(secret.openings.published(), cash: needed) else { return false }
      venue.count(seat.notice == nil ? .seatsOpened : .noticesHonoured)
      return true
    }
  }

  // MARK: Batches

  private func prove() {
    let next: [InstrumentID] = book.payoffs == nil ? [] : venue.terms.far
    guard venue.send(.sheet(number, nextSeries: next), by: member) == nil, let sheet = book.sheet, let prices else {
      return
    }
    var cheat: Cheat? = chance(35) ? venue.options.cheat ?? venue.dice.pick(Cheat.allCases) : nil
    if conduct == .floods, chance(50) { cheat = .garbage }
    var draft: Draft = Draft(offers: [], cheat: venue.isCalm || conduct == .diligent ? nil : cheat)
    for seat in book.active {
      guard let offer = offers[seat.number] else { continue }
      let isGood: Bool =
        offer.state.deadline > venue.now + Duration64.second && offer.state.term == book.term
        && offer.state.withdrawn >= seat.withdrawn && offer.state.chain == venue.network.chain
        && offer.secret.position.worstValue(prices) + Int128(seat.deposited - offer.state.withdrawn) >= 0
      if isGood { draft.offers.append(offer) } else { offers[seat.number] = nil }
    }
    var isCheating: Bool = falsifyState(in: &draft, prices: prices)
    var net: [Quantity] = sheet.series.map { _ in 0 }
    for seat in book.active where book.payoffs == nil {
      let position: PlainPosition =
        draft.offers.first { $0.state.seat == seat.number }?.secret.position ?? seat.position
      net = zip(net, position.net).map { $0 + $1 }
    }
    let positions: [MovedPosition] = purchases(for: net, in: sheet.series)
    let plain: PlainBatch = PlainBatch(states: draft.offers.map(plainState))
    let cover: Amount = Amount(venue.model.cover(Int(number), buying: positions, batch: plain) ?? 0)
    let isExact: Bool = book.terms.spacing < Duration64.second && chance(50) || draft.cheat == .oneUnitTooMuch
    draft.transfer = PoolTransfer(
      positions: positions,
      cash: book.terms.reserve - cover + (isExact ? 0 : dollars(conduct == .gambles ? 1_500 : 4_000)))
    if conduct == .diligent {
      // ZK-9: payments need cash as well as equity.
      draft.transfer.cash = max(
        0, book.terms.reserve - cover + dollars(book.lastRefusal == .badAmount ? 100_000 : 4_000))
    }
    isCheating = falsifyTransfer(in: &draft) || isCheating
    guard let submission = assemble(draft, sheet: sheet, isFalsified: isCheating) else { return }
    if !venue.isCalm, conduct != .diligent, chance(6) { delayed = submission } else { submit(submission) }
  }

  private func plainState(_ offer: Offer) -> PlainState {
    var plain: PlainState = PlainState(
      book: offer.state.book, seat: offer.state.seat, term: offer.state.term, sequence: offer.state.sequence,
      deadline: offer.state.deadline, withdrawn: offer.state.withdrawn, position: offer.secret.position,
      signer: offer.signer.account)
    plain.isForThisChain = offer.state.chain == venue.network.chain
    return plain
  }

  /// Adds the totals and the proof.
  private func assemble(_ draft: Draft, sheet: PlainSheet, isFalsified: Bool) -> Submission? {
    let seats: [SeatNumber] = book.active.map(\.number)
    let before: [Secret] = seats.compactMap { seat in draft.offers.first { $0.state.seat == seat }?.secret ?? held[seat]
    }
    let after: [Secret] =
      book.payoffs.map { payoffs in
        before.compactMap { $0.openings.rolled(payoffs: payoffs, series: sheet.series.count).map(Secret.init) }
      } ?? before
    guard let totals = BookTotals(of: after.map(\.openings), series: sheet.series.count) else { return nil }
    var batch: BookBatch = BookBatch(
      states: draft.offers.map(\.signed), totals: totals, transfer: draft.transfer, proof: [])
    var plain: PlainBatch = PlainBatch(states: draft.offers.map(plainState))
    var isCheating: Bool = falsifyTotals(&batch, &plain, by: draft.cheat, of: after) || isFalsified
    let proof: [UInt8]? = realProof(of: batch, before.map(\.openings), cheat: isCheating ? draft.cheat : nil)
    batch.proof =
      proof ?? (seats.isEmpty ? [] : BatchJudge.openingsTag + OpeningsList(before.map(\.openings)).wireBytes)
    (plain.cash, plain.lots) = (Int128(batch.totals.cash), batch.totals.lots)
    plain.transfer = PlainTransfer(draft.transfer)
    let partBytes: Int = batch.wireBytes.count / venue.dice.number(in: 1...3) + 1
    if draft.cheat == .alteredProof, !seats.isEmpty {
      if proof == nil { batch.proof.append(0) } else { batch.proof[40] ^= 1 }
      (plain.isProofIntact, isCheating) = (false, true)
    }
    var parts: [BookAction] = batch.actions(book: number, sheet: sheet.number, partBytes: partBytes)
    if draft.cheat == .garbage {
      parts = [.submit(number, BatchPart(sheet: sheet.number, index: 0, count: 1, bytes: [0xff, 0xff, 0xff]))]
      (plain.isDecodable, isCheating) = (false, true)
    }
    return Submission(
      draft: Draft(offers: draft.offers, cheat: isCheating ? draft.cheat : nil), parts: parts, plain: plain,
      sheet: sheet, term: book.term, secrets: Dictionary(uniqueKeysWithValues: zip(seats, after)),
      isProven: proof != nil)
  }

  /// The first half of a run's proofs are of true statements, and the others of false ones.
  private func realProof(of batch: BookBatch, _ openings: [SeatOpenings], cheat: Cheat?) -> [UInt8]? {
    let wantsTruth: Bool = venue.proofsLeft > venue.options.provenBatches / 2
    let books: PrivateBooks = venue.network.books
    guard venue.proofsLeft > 0, wantsTruth ? cheat == nil : cheat?.refusal == .badRangeProof, !batch.states.isEmpty,
      let record = books.book(number),
      let sheet = books.sheet(of: number),
      let statement = try? BatchCase(
        chain: venue.network.chain, book: record, sheet: sheet, seats: books.seats(of: number), batch: batch.wireBytes
      ).statement(),
      let prover = try? BookProver(unchecked: statement, openings: openings, seed: SecretBytes(copying: seed()))
    else { return nil }
    venue.proofsLeft -= 1
    return prover.proveAll()
  }

  private func submit(_ submission: Submission) {
    delayed = nil
    guard !venue.model.isPending(Int(number)) else { return }
    submitted = submission
    if submission.parts.count > 1, chance(10) { venue.send(submission.parts[1], by: member, batch: submission.plain) }
    for part in submission.parts {
      guard venue.send(part, by: member, batch: submission.plain) == nil else { return }
    }
    // A batch that is due before the next step is judged at the prices of its sheet, to the unit.
    guard let due = venue.model.queue.last?.due, due - venue.now <= Duration64.second / 10 else { return }
    venue.network.clock.now = max(venue.now, due - SimulatedNetwork.blockTime)
    venue.makeBlock()
  }

  func finishBatch(refusal: RejectionCode?) {
    guard let batch = submitted else { return venue.require(false, "ZK-8", "book \(number) decided a batch twice") }
    submitted = nil
    if let refusal {
      venue.count("refusedAs", refusal)
      if let cheat = batch.draft.cheat, cheat.refusal == refusal { venue.count("caught", cheat) }
      if batch.isProven, refusal == .badRangeProof { venue.count(.realProofsRefused) }
      return
    }
    if let cheat = batch.draft.cheat {
      venue.require(cheat.dependsOnPrices, "ZK-6", "book \(number) committed a batch with the cheat \(cheat)")
    }
    held.merge(batch.secrets) { $1 }
    for seat in book.active {
      // By the arithmetic of the model, on the openings that the chain's commitments are checked against.
      let funds: Amount = (batch.sheet.deposits[seat.number] ?? 0) - seat.withdrawn
      let margin: Int128 = (held[seat.number]?.position.worstValue(batch.sheet.prices.series) ?? 0) + Int128(funds)
      venue.require(margin >= 0, "ZK-6", "seat \(seat.number) of book \(number) was committed \(-margin) short")
      if margin == 0, seat.position.net.contains(where: { $0 != 0 }) { venue.count(.seatsWithNothingToSpare) }
    }
    for offer in batch.draft.offers {
      let seat: SeatNumber = offer.state.seat
      if offer.state.withdrawn > committed[seat]?.state.withdrawn ?? 0 { venue.count(.withdrawals) }
      if offer.state.deadline < venue.now { venue.count(.deadlinesPassedInQueue) }
      committed[seat] = offer
      if offers[seat]?.state.sequence ?? 0 <= offer.state.sequence { offers[seat] = nil }
    }
    offers = offers.filter { $0.value.state.term == book.term }
    venue.count(.batchesCommitted)
    if batch.isProven { venue.count(.realProofsAccepted) }
    if book.term != batch.term { venue.count(.termsRolled) }
    if venue.model.cover(Int(number), buying: []) == Int128(book.terms.reserve) {
      venue.count(.sharesWithNothingToSpare)
    }
  }
}
