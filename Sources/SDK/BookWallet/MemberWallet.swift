// The member's side of a private book: it makes offers, and records what clients have signed.

public import ChainModel
public import Client
public import Platform
public import Primitives
public import ZeroKnowledge

public struct MemberWallet: Sendable {
  public struct Recording: Sendable {
    /// False if the wallet had the signed state already.
    public let isNew: Bool
    /// The seat's margin surplus at the last sheet that the wallet saw; nil without one.
    public let surplus: Int128?
  }

  private static let sheetFile: String = "sheet.member"

  let store: SeatStore

  /// Unless `trustsNode`, the wallet needs proven records.
  public init(directory: String, chain: Digest, book: BookID, trustsNode: Bool = true) {
    store = SeatStore(
      folder: WalletFolder(directory: directory, chain: chain, book: book), party: .member, trustsNode: trustsNode)
  }

  /// ZK-3: stores and signs the state after `trade`. It builds on the last signed state, or on state `previous`, which
  /// cancels the later ones. Unless `allowShort`, it refuses to take a seat below its margin at the last sheet.
  public func offer(
    _ trade: PrivateTrade, seat: SeatNumber, key: any KeyHolder, state: BookState,
    validFor span: Timestamp = Offer.standardValidity, after previous: UInt64? = nil, allowShort: Bool = false
  ) throws(CommandFailure) -> Offer {
    try store.requireTrusted(state)
    try state.requireMember(key.publicKey)
    try state.requireOpen()
    return try store.update(try state.activeSeat(numbered: seat), in: state) { history throws(CommandFailure) in
      var base: SeatHistory.Base = try history.latest()
      if let previous {
        guard let earlier: SeatHistory.Base = try history.bases(numbered: previous).first else {
          throw CommandFailure(
            .failed, "seat \(seat) has no signed state \(previous) to build on",
            hint: "state \(history.record.sequence) is committed, and state \(base.sequence) was signed last")
        }
        base = earlier
      }
      let offer: Offer = try history.offer(trade, after: base, sequence: history.nextSequence, validFor: span)
        .signed(as: .member, by: key)
      if !allowShort { try requireMargin(offer, history, state) }
      history.offers.append(offer)
      return offer
    }
  }

  /// Stores the client's signature of an open offer, or a client's request for a withdrawal. The next batch carries it.
  /// The seat's other open offers lapse, since they build on what is no longer the last state.
  @discardableResult
  public func record(_ signed: Offer, state: BookState, allowShort: Bool = false) throws(CommandFailure) -> Recording {
    try store.requireTrusted(state)
    let seat: SeatRecord = try state.seat(of: signed, in: store.folder)
    return try store.update(seat, in: state) { history throws(CommandFailure) in
      let isKnown: Bool = history.restore(signed) || history.uncommitted.contains(signed)
      if !isKnown {
        try state.requireOpen()
        try history.requireCommittable(signed)
        try history.requireUnexpiredSeries(signed.trade)
        try Self.requireExpected(signed, history)
        guard signed.isSigned(as: .client, by: seat.client) else {
          throw CommandFailure(
            .failed, "the offer lacks a valid signature of seat \(seat.number)'s client",
            hint: "record the file that the client's `novation private sign` wrote")
        }
        if !allowShort { try requireMargin(signed, history, state) }
        history.offers.removeAll { $0.clientSignature == nil && $0.sequence > seat.sequence }
        history.offers.append(signed)
      }
      return Recording(
        isNew: !isKnown, surplus: history.surplus(of: SeatHistory.Base(signed), under: lastSheet(state)))
    }
  }

  /// Of the committed state.
  public func openings(of seat: SeatNumber, state: BookState) throws(CommandFailure) -> SeatOpenings {
    try store.requireTrusted(state)
    return try store.history(of: try state.activeSeat(numbered: seat), in: state).committedOpenings()
  }

  /// Fails unless the records are proven or the node is trusted.
  public func requireTrusted(_ state: BookState) throws(CommandFailure) { try store.requireTrusted(state) }

  /// Keeps a second prover from replacing the sheet that this one works on.
  public func lockForProving() throws(CommandFailure) -> WalletLock { try store.folder.lock("prove", patience: 0) }

  /// A commit discards the book's sheet, so the wallet keeps a copy for the margin of later offers.
  public func remember(_ sheet: SheetRecord) throws(CommandFailure) {
    let lock: WalletLock = try store.folder.lock(Self.sheetFile)
    try store.folder.write(sheet, named: Self.sheetFile)
    lock.release()
  }

  /// The copy is only advice, so a damaged one counts as none.
  private func lastSheet(_ state: BookState) -> SheetRecord? {
    state.sheet ?? (try? store.folder.read(SheetRecord.self, named: Self.sheetFile))
  }

  private static func requireExpected(_ signed: Offer, _ history: SeatHistory) throws(CommandFailure) {
    if history.offers.contains(signed.withoutClientSignature) { return }
    guard signed.memberSignature == nil, signed.trade.legs.isEmpty else {
      throw CommandFailure(
        .failed, "this is not an open offer in \(printable(history.path))",
        hint: "it was changed, or another state was recorded since; check --wallet, or make a new offer")
    }
    let latest: SeatHistory.Base = try history.latest()
    guard signed.previous == latest.sequence else {
      throw CommandFailure(
        .failed, "the request builds on state \(signed.previous), but the last signed state is \(latest.sequence)",
        hint: "record the client's earlier files first, or answer with `novation private offer --withdraw`")
    }
    try history.require(signed, follows: latest)
  }

  /// A seat that is short already may still reduce its shortfall, but not with a withdrawal still to be paid.
  private func requireMargin(_ offer: Offer, _ history: SeatHistory, _ state: BookState) throws(CommandFailure) {
    let sheet: SheetRecord? = lastSheet(state)
    guard let after: Int128 = history.surplus(of: SeatHistory.Base(offer), under: sheet), after < 0 else { return }
    let before: Int128 = history.surplus(of: try history.latest(), under: sheet) ?? 0
    guard after < before || offer.withdrawn > history.record.withdrawn else { return }
    // The hint must not cancel a trade.
    let withdrawal: Offer? = history.lineage.prefix { $0.trade.legs.isEmpty }.first { $0.trade.withdrawal > 0 }
    let cancel: String = withdrawal.map { "cancel its withdrawal with `offer --after \($0.previous)`, " } ?? ""
    throw CommandFailure(
      .failed, "seat \(offer.seat) would be \(usd(-after)) short of margin, which blocks every batch",
      hint: "have the client deposit first, \(cancel)or go on with --allow-short")
  }
}
