// One party's stored states of the seats of one book.

import ChainModel
import Client
import Platform
import Primitives
import Wire
import ZeroKnowledge

struct SeatStore: Sendable {
  private struct Content: WireCodable {
    var offers: [Offer]

    init(offers: [Offer]) { self.offers = offers }
    init(from reader: inout WireReader) throws(WireError) { offers = try reader.readArray(limit: SeatStore.statesMax) }
    func encode(to writer: inout WireWriter) { writer.write(offers) }
  }

  /// Of one seat. A further state is refused until a batch makes earlier ones obsolete.
  static let statesMax: Int = 20_000

  let folder: WalletFolder
  let party: SeatState.Party
  /// Whether the node's word is enough to sign, or to discard or restore openings. A proven state always is.
  let trustsNode: Bool

  /// A node that misreports the records could make a new state erase a seat's balance, or get a seat's positions published.
  func requireTrusted(_ state: BookState) throws(CommandFailure) {
    guard !trustsNode, !state.isProven else { return }
    throw CommandFailure(
      .failed, "nothing was signed or sent: the remote node's records of the book are not proven",
      hint: "give --group-key or --trust, or use your own node's --socket")
  }

  func history(of seat: SeatRecord, in state: BookState) throws(CommandFailure) -> SeatHistory {
    let offers: [Offer] = try folder.read(Content.self, named: name(of: seat.number))?.offers ?? []
    var history: SeatHistory = SeatHistory(
      offers: offers, party: party, record: seat, book: state.book, chain: folder.chain, time: state.time,
      isTrusted: trustsNode || state.isProven, path: folder.path(of: name(of: seat.number)))
    if seat.sequence > 0, !offers.contains(where: { $0.sequence == seat.sequence }) { inherit(into: &history) }
    return history
  }

  /// A resumed chain has a new ID but the same commitments, so their openings may be in an earlier chain's folder.
  private func inherit(into history: inout SeatHistory) {
    for earlier in folder.siblings {
      let seat: SeatRecord = history.record
      for file in [name(of: seat.number), archive(of: seat.number, holding: seat.sequence)] {
        for offer in (try? earlier.read(Content.self, named: file))?.offers ?? [] {
          if history.restore(offer) { return }
        }
      }
    }
  }

  /// RESUME-9: any state that was once committed can be the committed one of a resumed chain.
  private func keep(superseded offers: [Offer], of seat: SeatNumber) throws(CommandFailure) {
    for (file, added) in Dictionary(grouping: offers, by: { archive(of: seat, holding: $0.sequence) }) {
      let known: [Offer] = try folder.read(Content.self, named: file)?.offers ?? []
      let all: [Offer] = known + added.filter { !known.contains($0) }
      try folder.write(Content(offers: all.suffix(Self.statesMax)), named: file)
    }
  }

  /// Runs `change` under the seat's lock, and returns when its result is durable. If it throws, nothing is written.
  func update<Result>(
    _ seat: SeatRecord, in state: BookState, _ change: (inout SeatHistory) throws(CommandFailure) -> Result
  ) throws(CommandFailure) -> Result {
    let lock: WalletLock = try folder.lock(name(of: seat.number))
    var history: SeatHistory = try history(of: seat, in: state)
    let wasEmpty: Bool = history.offers.isEmpty
    let result: Result = try change(&history)
    let earlier: [Offer] = history.offers.filter { $0.sequence < seat.sequence }
    let count: Int = history.offers.count
    history.discardObsolete()
    if history.offers.count < count { try keep(superseded: earlier, of: seat.number) }
    guard history.offers.count <= Self.statesMax else {
      throw CommandFailure(
        .failed, "the wallet holds \(HumanText.count(Int64(Self.statesMax))) states of seat \(seat.number)",
        hint: "after the next batch, `novation private check --group-key KEY` discards the obsolete ones")
    }
    // An unchanged file is written too: a process that was killed may have left it unsynchronised.
    if !history.offers.isEmpty || !wasEmpty {
      try folder.write(Content(offers: history.offers), named: name(of: seat.number))
    }
    lock.release()
    return result
  }

  private func archive(of seat: SeatNumber, holding sequence: UInt64) -> String {
    "\(name(of: seat)).past-\(sequence / 256)"
  }

  private func name(of seat: SeatNumber) -> String { "seat-\(seat).\(party == .client ? "client" : "member")" }
}
