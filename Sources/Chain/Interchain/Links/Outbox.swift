// The source's side of every link: packets from sending to settlement, with their escrows and parcels.

import Clearing
import Ledger
import Primitives
import Wire

struct Outbox: StateTables {
  /// LINK-13: since when a link with unsettled packets has had no answer.
  fileprivate struct Wait: TableRecord {
    var since: Timestamp

    init(since: Timestamp) { self.since = since }
    func encode(to writer: inout WireWriter) { writer.write(since) }
    init(from reader: inout WireReader) throws(WireError) { since = try reader.read() }
  }

  private var packets: Table<PacketKey, PacketRecord> = Table(id: LinkTable.packets, since: 2)
  var parcels: ParcelPool = ParcelPool()
  private var waits: Table<LinkIDKey, Wait> = Table(id: LinkTable.waits, since: 3)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&packets), visitor.list(&parcels), visitor.list(&waits))
    _ = { Self.requireEveryTable(of: Self.init(packets:parcels:waits:), in: listed) }
  }

  func packet(_ number: UInt64, of id: LinkID) -> PacketRecord? { packets[PacketKey(id, number)] }

  /// LINK-13.
  func isStalled(_ link: Link, id: LinkID, at now: Timestamp) -> Bool {
    waitingSince(link, id: id).map { now >= $0.saturatingAdding(LinkLimits.answerDelayMax) } ?? false
  }

  /// Version 2 records no time of sending, so there the oldest packet's deadline stands in for it.
  private func waitingSince(_ link: Link, id: LinkID) -> Timestamp? {
    waits[LinkIDKey(id)]?.since ?? packet(link.settled, of: id)?.packet.deadline
  }

  // MARK: Sending

  /// LINK-3, LINK-5 and LINK-6.
  mutating func send(
    _ transfer: LinkTransfer, over link: inout Link, from sender: PortSender, house: inout HousePort
  ) throws(Rejection) {
    try Self.check(transfer, over: link, now: house.time, rules: house.rules)
    try beginWait(on: link, id: transfer.link, house: house)
    var packet: LinkPacket = LinkPacket(
      sender: sender.account, recipient: transfer.recipient, deadline: house.time.saturatingAdding(transfer.lifetime),
      contents: .cash(transfer.amount))
    var (cash, charge): (Amount, Amount) = (transfer.amount, transfer.amount)
    var parcel: AccountID?
    if !transfer.positions.isEmpty {
      let portfolio: NetPortfolio = try house.portfolio(
        transfer.positions, cash: transfer.amount, heldBy: sender.account)
      (cash, charge) = (0, try Self.charge(forParcel: portfolio, lifetime: transfer.lifetime, house: &house))
      let account: AccountID = try parcels.take(for: Parcel(link: transfer.link, number: link.sent), house: &house)
      try house.transfer(portfolio, from: sender.account, to: account)
      packet.contents = .positions(portfolio, underlyings: house.terms.underlyings)
      parcel = account
    }
    guard link.limits.outbound.take(charge, at: house.time) || Mutant.has(.linkAllowanceIgnored) else {
      throw Rejection(.overAllowance)
    }
    // The allowance has bounded the charge, so these sums fit.
    let (packetFee, sponsorFee): (Amount, Amount) = (link.packetFee, link.sponsorFee(on: charge))
    guard packetFee + sponsorFee <= transfer.feeMax else { throw Rejection(.badTerms) }
    try house.escrow(cash + sponsorFee + packetFee, from: sender.account)
    house.forfeit(packetFee)
    let record: PacketRecord = PacketRecord(packet: packet, charge: charge, escrow: cash + sponsorFee, parcel: parcel)
    invariant(!packets.contains(PacketKey(transfer.link, link.sent)), "a packet's number was used twice")
    packets.put(record, for: PacketKey(transfer.link, link.sent))
    house.emit(
      InterchainEvent(
        .packetSent, subject: transfer.link, number: link.sent, account: sender.account, amount: charge,
        detail: sender.transaction))
    link.escrow += record.escrow
    link.sent += 1
  }

  /// LINK-13: a further packet does not restart a wait.
  private mutating func beginWait(on link: Link, id: LinkID, house: borrowing HousePort) throws(Rejection) {
    guard house.rules.provesMissedCommittees else { return }
    guard !isStalled(link, id: id, at: house.time) || Mutant.has(.missedCommitteeRefused) else {
      throw Rejection(.linkNotReady)
    }
    guard !waits.contains(LinkIDKey(id)) else { return }
    waits.put(Wait(since: min(house.time, waitingSince(link, id: id) ?? .max)), for: LinkIDKey(id))
  }

  private static func check(_ transfer: LinkTransfer, over link: Link, now: Timestamp, rules: ProtocolRules)
    throws(Rejection)
  {
    guard !link.state.isStopped else { throw Rejection(.linkStopped) }
    guard transfer.peerChain == link.pin.chain, link.isPeer(namedBy: transfer.peerKey, under: rules) else {
      throw Rejection(.wrongPeer)
    }
    guard link.state == .open, link.isProven(to: transfer.peerKey) else { throw Rejection(.linkNotReady) }
    guard link.pin.isFresh(at: now) else { throw Rejection(.stalePin) }
    guard link.unsettled < LinkLimits.window else { throw Rejection(.linkFull) }
    let isCash: Bool = transfer.positions.isEmpty
    guard transfer.amount >= (isCash ? 1 : 0), transfer.amount <= Limits.maxTransfer else {
      throw Rejection(.badAmount)
    }
    guard transfer.lifetime > 0,
      transfer.lifetime <= (isCash ? LinkLimits.cashLifetimeMax : LinkLimits.positionsLifetimeMax)
    else { throw Rejection(.badTime) }
    guard !SystemAccount.isReserved(transfer.recipient) else { throw Rejection(.unknownAccount) }
  }

  /// LINK-6: a parcel must be able to stand alone until its packet is answered.
  private static func charge(forParcel portfolio: NetPortfolio, lifetime: Int64, house: inout HousePort)
    throws(Rejection)
    -> Amount
  {
    let expiryMin: Timestamp = house.marketTime.saturatingAdding(
      lifetime.multiplied(by: house.genesis.clockRate) ?? .max
    )
    .saturatingAdding(LinkLimits.expiryDistanceMin)
    guard portfolio.positions.allSatisfy({ $0.instrument.expiry >= expiryMin }) else { throw Rejection(.badTime) }
    let value: Appraisal = try house.appraise(portfolio)
    guard value.equity >= Parcel.equityMin(initialMargin: value.initialMargin) else {
      throw Rejection(.insufficientMargin)
    }
    return Parcel.charge(equity: value.equity, initialMargin: value.initialMargin)
  }

  // MARK: Settling

  /// LINK-4: settles the oldest packet by a proven answer. Needs no price and no margin, and so cannot fail.
  mutating func settle(_ answer: PacketAnswer, over link: inout Link, id: LinkID, house: inout HousePort) {
    let number: UInt64 = link.settled
    invariant(answer.number == number, "an answer settles another packet than its own")
    guard let record = packets.remove(PacketKey(id, number)) else {
      return invariant(false, "an unsettled packet has no record")
    }
    let reason: RejectionCode? = answer.reason ?? (answer.packet == record.packet.hash ? nil : .unknownPacket)
    let winner: AccountID = reason == nil ? link.local.account : record.packet.sender
    link.settled += 1
    if house.rules.provesMissedCommittees {
      if link.unsettled == 0 {
        waits.remove(LinkIDKey(id))
      } else {
        waits.put(Wait(since: house.time), for: LinkIDKey(id))
      }
    }
    if reason != nil {
      link.returned += 1
      link.limits.outbound.restore(record.charge)
    }
    house.emit(Self.event(.packetSettled, of: record, id: id, number: number, to: winner, reason: reason))
    release(record, to: winner, over: &link, house: &house)
    // LINK-7: if P2 or P3 forbids this now, the parcel waits for its owner.
    if let parcel = record.parcel { try? parcels.collect(parcel, into: winner, house: &house) }
  }

  /// LINK-10. The parcel is not emptied, or either party could force unhedged positions on the other.
  mutating func concede(
    _ number: UInt64, over link: inout Link, id: LinkID, by account: AccountID, house: inout HousePort
  ) throws(Rejection) {
    guard var record = packet(number, of: id) else { throw Rejection(.unknownPacket) }
    let isSender: Bool = house.owner(of: account) == house.owner(of: record.packet.sender)
    guard isSender || house.owner(of: account) == house.owner(of: link.local.account) else {
      throw Rejection(.notAuthorized)
    }
    guard !record.isConceded else { throw Rejection(.alreadyDecided) }
    let winner: AccountID = isSender ? link.local.account : record.packet.sender
    house.emit(Self.event(.packetConceded, of: record, id: id, number: number, to: winner, reason: nil))
    release(record, to: winner, over: &link, house: &house)
    (record.escrow, record.parcel) = (0, nil)
    packets.put(record, for: PacketKey(id, number))
  }

  private mutating func release(
    _ record: PacketRecord, to winner: AccountID, over link: inout Link, house: inout HousePort
  ) {
    invariant(record.escrow <= link.escrow, "a packet releases another link's escrow")
    house.release(record.escrow, to: winner)
    link.escrow -= record.escrow
    if let parcel = record.parcel { parcels.assign(parcel, to: winner) }
  }

  private static func event(
    _ kind: InterchainEvent.Kind, of record: PacketRecord, id: LinkID, number: UInt64, to winner: AccountID,
    reason: RejectionCode?
  ) -> InterchainEvent {
    InterchainEvent(
      kind, subject: id, number: number, account: winner, amount: record.escrow,
      detail: Digest(words: (record.parcel ?? .zero).words), reason: reason)
  }
}

// MARK: - Audit

extension Outbox {
  /// `links` are all of the network's.
  func inconsistency(with links: [(LinkID, Link)]) -> String? {
    var (unsettled, inTransit) = (0, 0)
    for (id, link) in links {
      var escrow: Int128 = 0
      for number in link.settled..<link.sent {
        guard let record = packet(number, of: id) else { return "link \(id.hex) lacks packet \(number)" }
        escrow += Int128(record.escrow)
        unsettled += 1
        guard let account = record.parcel else { continue }
        guard parcels[account] == Parcel(link: id, number: number) else {
          return "packet \(number) of link \(id.hex) has lost its parcel"
        }
        inTransit += 1
      }
      guard escrow == Int128(link.escrow) else { return "link \(id.hex) has another escrow than its packets" }
      guard link.unsettled > 0 || !waits.contains(LinkIDKey(id)) else { return "link \(id.hex) waits for nothing" }
    }
    guard unsettled == packets.count else { return "a settled packet still has its record" }
    return parcels.inconsistency(inTransit: inTransit)
  }
}
