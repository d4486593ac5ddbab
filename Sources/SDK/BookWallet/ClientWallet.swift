// The client's side of a private book: it signs only what follows from its own records, and only after storing it.

import ChainModel
public import Client
public import Platform
public import Primitives
public import ZeroKnowledge

public struct ClientWallet: Sendable {
  /// What signing an offer would do.
  public enum Effect: Hashable, Sendable {
    /// It follows the last signed state.
    case follows
    /// It builds on an earlier state, and so cancels that many signed states that are not committed.
    case replaces(states: Int)
    /// The wallet has stored it before.
    case repeats
    /// A batch has committed it already.
    case committed
  }

  /// An offer whose openings are on disk. Only `accept` makes one, so no signature can precede them.
  public struct StoredOffer: Sendable {
    fileprivate let offer: Offer
    public let effect: Effect

    /// A committed state needs no signature and gets none, since its deadline and series were not checked.
    public func signed(by key: any KeyHolder) throws(CommandFailure) -> Offer {
      effect == .committed ? offer : try offer.signed(as: .client, by: key)
    }
  }

  private let store: SeatStore

  /// Unless `trustsNode`, the wallet needs proven records for everything but `check`.
  public init(directory: String, chain: Digest, book: BookID, trustsNode: Bool = true) {
    store = SeatStore(
      folder: WalletFolder(directory: directory, chain: chain, book: book), party: .client, trustsNode: trustsNode)
  }

  /// Makes every check of `accept`, and stores nothing.
  public func review(
    _ offer: Offer, client: PublicKey, state: BookState, replacing: Bool = false
  ) throws(CommandFailure) -> Effect {
    var history: SeatHistory = try store.history(of: try seat(of: offer, client: client, state), in: state)
    return try Self.add(offer.withoutClientSignature, to: &history, state: state, replacing: replacing)
  }

  /// ZK-3: checks the offer against the wallet's previous state and the stated trade, and stores it durably.
  public func accept(
    _ offer: Offer, client: PublicKey, state: BookState, replacing: Bool = false
  ) throws(CommandFailure) -> StoredOffer {
    let offer: Offer = offer.withoutClientSignature
    let effect: Effect = try store.update(try seat(of: offer, client: client, state), in: state) {
      history throws(CommandFailure) in
      try Self.add(offer, to: &history, state: state, replacing: replacing)
    }
    return StoredOffer(offer: offer, effect: effect)
  }

  /// `accept`, and then the signature. Signing an offer again gives the same result.
  public func sign(
    _ offer: Offer, key: any KeyHolder, state: BookState, replacing: Bool = false
  ) throws(CommandFailure) -> Offer {
    try accept(offer, client: key.publicKey, state: state, replacing: replacing).signed(by: key)
  }

  /// ZK-11: a signed state with a higher w, for the member to record. A nil amount is all that a flat seat holds. It takes
  /// the place of an uncommitted request that was the last state, so that repeating it cannot withdraw twice.
  public func requestWithdrawal(
    _ amount: Amount?, key: any KeyHolder, state: BookState, validFor span: Timestamp = Offer.standardValidity
  ) throws(CommandFailure) -> Offer {
    try store.requireTrusted(state)
    try state.requireOpen()
    let offer: Offer = try store.update(try state.activeSeat(of: key.publicKey), in: state) {
      history throws(CommandFailure) in
      var (base, sequence): (SeatHistory.Base, UInt64) = (try history.latest(), history.nextSequence)
      let earlier: Offer? = history.uncommitted.last.flatMap { $0.memberSignature == nil ? $0 : nil }
      if let earlier {
        (base.sequence, sequence) = (earlier.previous, earlier.sequence)
        base.withdrawn -= earlier.trade.withdrawal
      }
      let trade: PrivateTrade = PrivateTrade(withdrawal: try Self.withdrawal(amount, from: base, history))
      if let earlier, earlier.trade == trade, earlier.deadline >= history.time { return earlier }
      let offer: Offer = try history.offer(trade, after: base, sequence: sequence, validFor: span)
      history.offers.append(offer)
      return offer
    }
    return try StoredOffer(offer: offer, effect: .follows).signed(by: key)
  }

  /// ZK-11: fails unless the wallet can open the seat's record. Discards the states that the record makes obsolete.
  public func check(client: PublicKey, state: BookState) throws(CommandFailure) -> SeatReport {
    try store.update(try state.activeSeat(of: client), in: state) { history throws(CommandFailure) in
      SeatReport(
        seat: history.record, position: try history.committedOpenings().position, uncommitted: history.uncommitted)
    }
  }

  /// Of the committed state.
  public func openings(of seat: SeatNumber, state: BookState) throws(CommandFailure) -> SeatOpenings {
    try store.requireTrusted(state)
    return try store.history(of: try state.activeSeat(numbered: seat), in: state).committedOpenings()
  }

  private func seat(of offer: Offer, client: PublicKey, _ state: BookState) throws(CommandFailure) -> SeatRecord {
    try store.requireTrusted(state)
    let seat: SeatRecord = try state.seat(of: offer, in: store.folder)
    guard seat.client == client else {
      throw CommandFailure(
        .failed, "the offer is for seat \(seat.number), which belongs to another key",
        hint: "its client is \(seat.client.hex)")
    }
    return seat
  }

  private static func add(
    _ offer: Offer, to history: inout SeatHistory, state: BookState, replacing: Bool
  ) throws(CommandFailure) -> Effect {
    if history.restore(offer) { return .committed }
    try state.requireOpen()
    try history.requireCommittable(offer)
    if history.offers.contains(offer) { return .repeats }
    let effect: Effect = try effect(of: offer, on: history)
    guard offer.isSigned(as: .member, by: state.memberKey) else {
      throw CommandFailure(
        .failed, "the offer lacks a valid signature of the book's member",
        hint: "nothing was stored or signed; ask the member for the file again")
    }
    if case .replaces(let count) = effect, !replacing {
      throw CommandFailure(
        .failed, "the offer builds on state \(offer.previous), and so cancels \(count) that you signed since",
        hint: "send the member your last signed file again, or agree with --replace")
    }
    history.offers.append(offer)
    return effect
  }

  private static func effect(of offer: Offer, on history: SeatHistory) throws(CommandFailure) -> Effect {
    let bases: [SeatHistory.Base] = try history.bases(numbered: offer.previous)
    guard let newest: SeatHistory.Base = bases.first else {
      throw CommandFailure(
        .failed, "the offer builds on state \(offer.previous), which \(printable(history.path)) does not hold",
        hint: "check --wallet, or ask the member for an offer with --after \(try history.latest().sequence)")
    }
    let place: Int = bases.firstIndex { (try? history.require(offer, follows: $0)) != nil } ?? 0
    if place == 0 { try history.require(offer, follows: newest) }
    let signed: [Offer] = history.uncommitted
    // Otherwise a state that was cancelled could be committed after the one that replaced it.
    if let last: Offer = signed.last, offer.sequence < last.sequence {
      throw CommandFailure(
        .failed, "the offer is state \(offer.sequence), but you have signed state \(last.sequence)",
        hint: "a new offer is needed")
    }
    let cancelled: Int = place + signed.count { $0.sequence > offer.previous }
    return cancelled == 0 ? .follows : .replaces(states: cancelled)
  }

  private static func withdrawal(
    _ amount: Amount?, from base: SeatHistory.Base, _ history: SeatHistory
  ) throws(CommandFailure) -> Amount {
    guard let free: Int128 = history.surplus(of: base, under: nil) else {
      if let amount { return amount }
      throw CommandFailure(
        .failed, "the seat has open positions, which need margin",
        hint: "close them first, give --amount, or leave with `novation private notice \(history.book.number)`")
    }
    guard free > 0, Int128(amount ?? 0) <= free else {
      throw CommandFailure(.failed, "the seat holds only \(usd(free))")
    }
    return amount ?? Amount(clamping: free)
  }
}
