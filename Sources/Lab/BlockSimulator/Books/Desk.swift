// One book's member and clients, with what they know off the chain. They read the public state from the model, which the
// chain has matched so far.

import Books
import Clearing
import Primitives
import Reference
import Sodium
import ZeroKnowledge

/// A seat's openings, with the commitments that they open.
struct Secret {
  let openings: SeatOpenings
  let commitments: SeatCommitments

  init(_ openings: SeatOpenings) { (self.openings, commitments) = (openings, openings.commitments()) }

  var position: PlainPosition { PlainPosition(openings.position) }
}

/// ZK-3: a signed state.
struct Offer {
  var state: SeatState
  let secret: Secret
  var signer: Signer
}

final class Desk {
  let world: World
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
  /// The pool meets more than margin covers: a gap in prices, or a month of time decay in one block.
  var mayFallShort: Bool
  /// What each seat that has left the totals was worth then, less what it has been paid since.
  private var due: [SeatNumber: Int128] = [:]
  private var hasPaidRemainder: Bool = false

  init(_ number: BookID, _ conduct: MemberConduct, in world: World) {
    (self.world, self.number, self.conduct) = (world, number, conduct)
    member = world.network.traders[6 + Int(number)]
    mayFallShort = world.options.gap != nil
    let second: Timestamp = Duration64.second
    let terms: BookTerms = BookTerms(
      sheetAge: 2 * second, silence: 20 * second, notice: 8 * second, claimPeriod: 6 * second,
      spacing: conduct == .floods ? 3 * second : world.dice.pick([second / 10, second / 10, second]),
      reserve: dollars(world.dice.pick([0, 1_000])))
    let series: [InstrumentID] = world.dice.chance(world.options.expiring) ? world.terms.near : world.terms.far
    for signer in [member, world.network.authority] {
      world.send(.create(number, member: member.account, series: series, terms: terms), by: signer)
    }
  }

  var book: PlainBook { world.model.books[Int(number)] }
  var prices: [SeriesRisk]? { try? world.model.prices(Int(number)) }
  var isFinished: Bool { book.closure != nil && book.seats.isEmpty && world.model.market[book.pool].lots.isEmpty }

  private var isGone: Bool {
    switch conduct {
    case .silent: world.step > BookOptions.busySteps / 2
    case .gambles, .leveraged, .offsetting: world.step >= world.options.gap?.step ?? .max
    case .honest, .ignoresNotices, .floods: false
    }
  }

  func chance(_ percent: Int) -> Bool { world.dice.chance(percent) }

  func seed() -> SecretBytes { SecretBytes(copying: (0..<32).map { _ in world.dice.number(in: 0...255) }) }

  func act() {
    if !world.isCalm, chance(20) { tryStrayRequest() }
    guard book.closure == nil else { return claim() }
    guard !isGone, !world.isCalm || conduct == .honest && !book.seats.isEmpty else { return }
    if !world.isCalm, book.active.count < (world.options.provenBatches > 0 ? 2 : 4), chance(40) { admit() }
    for seat in book.active { actAsClient(seat) }
    actAsMember()
  }

  // MARK: What the chain reports

  func observe(_ event: PrivateBookEvent) {
    switch event.kind {
    case .batchCommitted: finishBatch(refusal: nil)
    case .batchRefused: finishBatch(refusal: event.reason)
    case .paid: due[event.seat]? -= Int128(event.amount)
    case .remainderPaid:
      hasPaidRemainder = true
      world.count(.remaindersPaid)
    case .closed: if let reason = book.closure { world.count("closedFor", reason) }
    default: break
    }
  }

  /// Before the request that opens or claims the seat. `send` makes it, and returns whether it was executed.
  func settle(_ seat: PlainSeat, at marks: [Amount], _ send: () -> Bool) {
    guard let secret = held[seat.number] else { return }
    due[seat.number] = max(0, secret.position.value(at: marks) + seat.funds)
    if !send() { due[seat.number] = nil }
  }

  /// ZK-11: each client can open what the chain holds for it.
  func checkInclusion() {
    guard world.violations.isEmpty else { return }
    for seat in book.active {
      let stored: SeatCommitments? = world.network.books.seat(seat.number, of: number)?.commitments
      world.require(
        stored == held[seat.number]?.commitments && seat.position == held[seat.number]?.position, "ZK-11",
        "the client of seat \(seat.number) in book \(number) cannot open its record")
    }
  }

  /// ZK-14: in the end the pool is empty, and every client has its equity unless the member's share is gone.
  func checkOutcome() {
    let pool: PlainAccount = world.model.market[book.pool]
    world.require(
      book.closure != nil && book.active.isEmpty && pool.lots.isEmpty && pool.netCash <= 0, "ZK-14",
      "book \(number) ends with \(book.active.count) active seats, and \(pool.netCash) and \(pool.lots) in its pool")
    for (seat, missing) in due.sorted(by: { $0.key < $1.key }) {
      world.count(missing == 0 ? .clientsPaidInFull : .clientsPaidInPart)
      world.require(
        missing == 0 || missing > 0 && mayFallShort && !hasPaidRemainder, "ZK-14",
        "seat \(seat) of book \(number) is still owed \(missing)")
    }
  }
}
