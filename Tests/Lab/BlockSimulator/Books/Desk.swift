// One book's member and clients, with what they know off the chain. They read the public state from the model, which the
// chain has matched so far.

import Books
import Clearing
import Primitives
import Reference
import Sodium
import ZeroKnowledge

/// A seat's openings, with the commitments that they open. Both are costly, and most states never reach a batch.
final class Secret {
  let position: PlainPosition
  private let open: () -> SeatOpenings
  private(set) lazy var openings: SeatOpenings = open()
  private(set) lazy var commitments: SeatCommitments = openings.commitments()

  init(_ openings: SeatOpenings) { (position, open) = (PlainPosition(openings.position), { openings }) }

  init(_ position: PlainPosition, seed: [UInt8]) {
    self.position = position
    open = {
      SeatOpenings(
        SeatPosition(cash: position.cash, long: position.long, short: position.short), seed: SecretBytes(copying: seed))
    }
  }
}

/// ZK-3: a signed state.
struct Offer {
  /// Without its commitments.
  var state: SeatState
  let secret: Secret
  var signer: Signer

  var signed: SignedSeatState {
    var whole = state
    whole.commitments = secret.commitments
    return SignedSeatState(state: whole, signature: signer.sign(whole.message(for: .client)))
  }
}

final class Desk {
  let venue: BookVenue
  let number: BookID
  let conduct: MemberConduct
  let member: Signer
  /// Of the committed state of every seat that there has been.
  var held: [SeatNumber: Secret] = [:]
  var clients: [SeatNumber: Signer] = [:]
  /// The latest state that is signed but not committed, and the latest that is.
  var offers: [SeatNumber: Offer] = [:]
  var committed: [SeatNumber: Offer] = [:]
  /// A batch that is not yet sent, and one that is.
  var delayed: Submission?
  var submitted: Submission?
  /// A month of time decay in one block has hit its pool, or a settlement price from false rounds of version 2.
  var hasDecayed: Bool = false
  /// What each seat that has left the totals was worth then, less what it has been paid since.
  private var due: [SeatNumber: Int128] = [:]
  private var hasPaidRemainder: Bool = false
  /// Its last commit, or its creation, was under rules that do not protect an honest member.
  private var isUnprotected: Bool

  init(_ number: BookID, _ conduct: MemberConduct, in venue: BookVenue) {
    (self.venue, self.number, self.conduct) = (venue, number, conduct)
    member = venue.members[Int(number)]
    isUnprotected = !venue.site.keepsPromises
    let second: Timestamp = Duration64.second
    let terms: BookTerms = BookTerms(
      sheetAge: 2 * second, silence: 20 * second, notice: (conduct == .diligent ? 12 : 8) * second,
      claimPeriod: 6 * second,
      spacing: conduct == .floods ? 3 * second : venue.dice.pick([second / 10, second / 10, second]),
      reserve: dollars(venue.dice.pick([0, 1_000])))
    let series: [InstrumentID] = venue.dice.chance(venue.options.expiring) ? venue.terms.near : venue.terms.far
    for signer in [member, venue.network.authority] {
      venue.send(.create(number, member: member.account, series: series, terms: terms), by: signer)
    }
  }

  var book: PlainBook { venue.model.books[Int(number)] }
  var prices: [SeriesRisk]? { try? venue.model.prices(Int(number)) }
  var holdsPositions: Bool { !venue.model.market[book.pool].lots.isEmpty }
  /// Only an expiry or later income can change anything.
  var isAtRest: Bool {
    book.closure != nil && book.active.isEmpty && (holdsPositions || venue.model.market[book.pool].netCash <= 0)
  }
  var isFinished: Bool { book.closure != nil && book.seats.isEmpty && !holdsPositions }

  private var losses: PoolLosses { venue.losses[Int(number)] }

  private var isGone: Bool {
    switch conduct {
    case .silent: venue.step > venue.run.options.faultySteps / 2
    case .gambles, .leveraged, .offsetting: venue.hasGapped
    case .diligent, .honest, .ignoresNotices, .floods: false
    }
  }

  func chance(_ percent: Int) -> Bool { venue.dice.chance(percent) }

  func seed() -> [UInt8] { (0..<32).map { _ in venue.dice.number(in: 0...255) } }

  func act() {
    if !venue.isCalm, chance(20) { tryStrayRequest() }
    guard book.closure == nil else { return claim() }
    guard !isGone, !venue.isCalm || [.diligent, .honest].contains(conduct) && !book.seats.isEmpty else { return }
    if !venue.isCalm, book.active.count < venue.options.seats, chance(40) { admit() }
    for seat in book.active { actAsClient(seat) }
    if conduct == .diligent { actDiligently() } else { actAsMember() }
  }

  // MARK: What the chain reports

  func observe(_ event: PrivateBookEvent) {
    switch event.kind {
    case .batchCommitted:
      finishBatch(refusal: nil)
      isUnprotected = !venue.site.keepsPromises
      if conduct == .diligent, venue.site.lacksPrices(member) { venue.run.count(.commitsWithoutMemberPrices) }
    case .batchRefused: finishBatch(refusal: event.reason)
    case .paid: due[event.seat]? -= Int128(event.amount)
    case .termSettled: if isUnprotected, !venue.network.feeders.falsePrices.isEmpty { hasDecayed = true }
    case .remainderPaid:
      hasPaidRemainder = true
      venue.count(.remaindersPaid)
    case .closed: if let reason = book.closure { close(for: reason) }
    default: break
    }
  }

  private func close(for reason: PlainClosure) {
    venue.count("closedFor", reason)
    let isExcused = reason == .silence || reason == .notice ? venue.isCalm && book.seats.isEmpty : venue.hasGapped
    venue.run.require(
      conduct != .diligent || isExcused || isUnprotected, .honestParty, on: venue.site,
      "a diligent member lost book \(number) for \(reason); its last batch: \(book.lastRefusal.map { "\($0)" } ?? "committed")"
    )
    if conduct == .diligent, !isUnprotected, reason == .liquidation || reason == .thinShare { checkMargin(for: reason) }
  }

  /// ZK-13: a gap excuses a closure only if it has used up the margin. The model itself decides whether a share is thin.
  private func checkMargin(for reason: PlainClosure) {
    let spare = venue.unsold.margin(of: book.pool).map { $0.equity - $0.maintenance } ?? 0
    venue.run.count(Excuse.bookClosedByGap)
    venue.run.require(
      losses.unexplained == 0 && (reason == .thinShare || spare < 0), .honestParty, on: venue.site,
      "book \(number) closed for \(reason) with \(spare) above its pool's margin, and \(losses.unexplained) taken without a rule"
    )
  }

  /// Before the request that opens or claims the seat. `send` makes it, and returns whether it was executed.
  /// It reads the seat and the marks itself, because the block of any earlier request can have committed a batch.
  func settle(_ number: SeatNumber, _ send: () -> Bool) {
    guard let seat = book.active.first(where: { $0.number == number }), let secret = held[number],
      let marks = book.fixed?.marks ?? prices?.map(\.mark)
    else { return }
    due[seat.number] = max(0, secret.position.value(at: marks) + seat.funds)
    if !send() { due[seat.number] = nil }
  }

  /// ZK-11: each client can open what the chain holds for it.
  func checkInclusion() {
    guard venue.run.violations.isEmpty else { return }
    for seat in book.active {
      let stored: SeatCommitments? = venue.network.books.seat(seat.number, of: number)?.commitments
      venue.require(
        stored == held[seat.number]?.commitments && seat.position == held[seat.number]?.position, "ZK-11",
        "the client of seat \(seat.number) in book \(number) cannot open its record")
    }
  }

  /// ZK-14: in the end the pool is empty, and its clients lack at most what a gap has cost beyond the margin.
  func checkOutcome() {
    let pool: PlainAccount = venue.model.market[book.pool]
    venue.require(
      book.closure != nil && book.active.isEmpty && pool.lots.isEmpty && pool.netCash <= 0, "ZK-14",
      "book \(number) ends with \(book.active.count) active seats, and \(pool.netCash) and \(pool.lots) in its pool")
    for (seat, missing) in due.sorted(by: { $0.key < $1.key }) {
      venue.count(missing == 0 ? .clientsPaidInFull : .clientsPaidInPart)
      venue.require(
        missing == 0 || missing > 0 && (venue.hasGapped || hasDecayed) && !hasPaidRemainder, "ZK-14",
        "seat \(seat) of book \(number) is still owed \(missing)")
    }
    let shortfall = due.values.reduce(0, +)
    if shortfall > 0 { venue.run.count(Excuse.clientShortfall) }
    venue.require(
      shortfall <= losses.shortfallMax, "ZK-14",
      "the clients of book \(number) lack \(shortfall), but losses beyond the margin explain only \(losses.shortfallMax)"
    )
  }
}
